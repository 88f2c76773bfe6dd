package annex

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/i18n"
)

// This file reuses the answers that hold beyond one procedure: the meanings of columns, titles, and actors. Those about
// the other rows are in reuse_rows.go.

// answers collects the answers that earlier imports gave, by the key of the question.
type answers map[string][]Row

// agreed returns the answer to a question, if there is one and all that were given are the same. It is checked if any
// of them is.
func (a answers) agreed(key string) (answer Row, ok bool) {
	given := a[key]
	if len(given) == 0 {
		return Row{}, false
	}

	answer = given[0]
	for _, other := range given[1:] {
		// The cells of an actor are only one of its spellings.
		hasSameCells := answer.Kind == KindActor || slices.Equal(trimCells(other.Cells), trimCells(answer.Cells))
		if other.At != answer.At || other.Owner != answer.Owner || !hasSameCells {
			return Row{}, false
		}
		answer.IsChecked = answer.IsChecked || other.IsChecked
	}
	return answer, true
}

// knownColumns returns the columns rows of some procedures, by the keys of their headings.
func knownColumns(procedures []*published) answers {
	known := answers{}
	for _, p := range procedures {
		var seen *entry
		for _, step := range p.table.steps() {
			if heading := step.heading; heading != nil && heading != seen {
				known[heading.Key] = append(known[heading.Key], *heading.columns.Row)
				seen = heading
			}
		}
	}
	return known
}

// reuseHeadings marks the rows that are headings in the catalogue, which the guess may not recognise.
func (c Catalogue) reuseHeadings(w *Worksheet) {
	known := knownColumns(c.imported())
	if len(known) == 0 {
		return
	}

	for i := range w.Rows {
		if row := &w.Rows[i]; known[headingKey(row)] != nil {
			row.Kind = KindHeading
		}
	}
}

// reuseColumns gives each heading the columns row that the catalogue has under the same heading.
func (c Catalogue) reuseColumns(w *Worksheet) { knownColumns(c.imported()).applyColumns(w) }

// applyColumns sets the columns rows of a worksheet for which the answers agree.
func (a answers) applyColumns(w *Worksheet) {
	for i, row := range w.Rows {
		if answer, ok := a.agreed(row.Key); ok && w.hasColumnsUnder(i) {
			w.Rows[i+1].Cells = slices.Clone(answer.Cells)
			w.Rows[i+1].IsChecked = answer.IsChecked
		}
	}
}

// reuseTitles makes a title of a row that is one in the catalogue, with its office and its corrected words, if the
// procedures that have it agree on those. It does not set IsChecked: that accepts a total or an amendment, and so holds
// only for one procedure.
func (c Catalogue) reuseTitles(w *Worksheet) {
	known := answers{}
	examples := map[string]*entry{}
	for _, p := range c.imported() {
		for _, title := range p.table.titles() {
			if title.Key == "" { // the officer has added it: see [Catalogue.restoreTitles]
				continue
			}

			// The number of a title may change from one annex to the next, so only its words have to agree.
			answer := Row{At: title.At, Cells: []string{title.plainText()}}
			// A key depends on the meanings of the columns. If those were corrected, only the words find the row again.
			// An empty text is not listed, because it would match each note without words.
			for _, key := range []string{title.Key, cmp.Or(title.plainText(), title.Key)} {
				known[key] = append(known[key], answer)
				examples[key] = title
			}
		}
	}

	for _, row := range w.entries() {
		key := row.Key
		// Only a note is looked up by its words, so that a step or a total with the same words keeps its kind.
		if known[key] == nil && row.Kind == KindNote {
			key = row.plainText()
		}
		answer, ok := known.agreed(key)
		if !ok {
			continue
		}

		row.Kind = KindTitle
		row.At = answer.At

		// Only the key shows that the annex prints the same times as before. A row that was found by its words alone
		// keeps its cells, which may have a new total.
		isUnchanged := key == row.Key
		// The example's cells have the officer's corrections. They are not copied if only the spelling differs: the
		// example may be of another procedure, and its number would replace this row's.
		if example := examples[key]; isUnchanged && !row.readsLike(example) {
			row.Cells = example.cellsUnder(row.heading)
		}
	}
}

// reuseActors gives each actor that names a body the office and the role that the catalogue has for it. Words such as
// "lãnh đạo" mean somebody else in each procedure, and are left to [Catalogue.reuseRows].
func (c Catalogue) reuseActors(w *Worksheet) {
	known := answers{}
	for _, p := range c.imported() {
		for key, actor := range p.table.actors {
			known[key] = append(known[key], *actor.Row)
		}
	}

	for key, actor := range w.actors() {
		if answer, ok := known.agreed(key); ok && namesBody(actor.actor) {
			actor.takeRole(answer)
		}
	}
}

// takeRole gives an actor row the answer of another.
func (r *Row) takeRole(answer Row) {
	r.At = answer.At
	r.Owner = answer.Owner
	r.IsChecked = answer.IsChecked
}

// reuseOwnColumns gives the headings of an annex the columns rows of the procedures that it amends. Those may agree
// where the whole catalogue does not.
func reuseOwnColumns(w *Worksheet, tables []*table) {
	var amended []*published
	for _, t := range filter(tables, (*table).amendsImport) {
		amended = append(amended, t.amends)
	}
	knownColumns(amended).applyColumns(w)
}

// reuseOwnActors gives the steps of each table the roles that their actors have in the procedure that it amends.
func reuseOwnActors(tables []*table) {
	known := answers{}
	isUnanswered := map[string]bool{} // by actorKey: some table uses the actor, but has no former row for it
	for _, t := range tables {
		for _, step := range filter(t.rows, (*entry).isWork) {
			key := actorKey(step.actor)
			if former := t.formerActor(key); former != nil {
				known[key] = append(known[key], *former.Row)
			} else {
				isUnanswered[key] = true
			}
		}
	}

	for _, t := range tables {
		for _, step := range filter(t.rows, (*entry).isWork) {
			key := actorKey(step.actor)
			actor := t.actors[key]
			former := t.formerActor(key)
			// actor is nil if the step names nobody, or if its actor has no row yet, as may be so in a restored step.
			// former is nil if the table amends no imported procedure, or the actor is new in it.
			if actor == nil || former == nil {
				continue
			}

			// One actor row serves all tables. If the answer does not hold for them all, it becomes an exception of the
			// step.
			if answer, ok := known.agreed(key); ok && !isUnanswered[key] {
				actor.takeRole(answer)
			} else {
				step.except(actor.Row, former.Row, t.amends.table.home())
			}
		}
	}
}

// formerActor returns the actor row with a key in the procedure that the table amends, or nil.
func (t *table) formerActor(key string) *entry {
	if !t.amendsImport() {
		return nil
	}
	return t.amends.table.actors[key]
}

// except gives a step the role that its actor had in a former row, if the present row says something else. The step's
// own exceptions stay. home is the own office of the amended procedure.
func (r *Row) except(actor, former *Row, home string) {
	losesCheck := former.IsChecked && !actor.IsChecked
	if former.At == actor.At && former.Owner == actor.Owner && !losesCheck {
		return
	}

	// A step with an owner of its own raises no doubt about its actor.
	r.Owner = cmp.Or(r.Owner, former.Owner)
	if former.At != actor.At {
		r.At = cmp.Or(r.At, former.At, home) // an empty cell would stand for the actor's office
	}
}

// plainText returns the duty and the actor of a row without their number, case, accents and punctuation, or "" if it
// has neither.
func (e *entry) plainText() string {
	duty := i18n.Fold(unnumbered(e.duty))
	return strings.TrimSpace(duty + " " + actorKey(e.actor))
}

// readsLike reports whether the cells of two rows have the same words and times.
func (e *entry) readsLike(other *entry) bool {
	return maps.EqualFunc(e.times, other.times, strings.EqualFold) && e.plainText() == other.plainText()
}

// isSameAs reports whether a row is unchanged since a former annex. The keys tell that even if the officer has
// corrected the cells. The cells tell it for a row without a key, and if the officer has corrected the meanings of the
// columns, on which the key depends.
func (e *entry) isSameAs(former *entry) bool {
	hasSameKey := e.Key != "" && e.Key == former.Key
	return hasSameKey || e.readsLike(former)
}

// takeCorrections gives an unchanged row the cells of the former one, if the two differ in their times or in the
// spelling of their words. Otherwise the row keeps its own, whose number may be another.
func (e *entry) takeCorrections(former *entry) {
	// Neither a key nor readsLike sees accents, which are what an officer corrects most often.
	isSpelledAlike := unnumbered(e.duty) == unnumbered(former.duty) && e.actor == former.actor
	if !isSpelledAlike || !e.readsLike(former) {
		e.Cells = former.cellsUnder(e.heading)
	}
}

// cellsUnder returns the cells of a row, moved to the columns that have their meanings under another heading, which may
// be nil.
func (e *entry) cellsUnder(heading *entry) []string {
	if e.isParagraph() || heading == nil {
		return slices.Clone(e.Cells)
	}

	free := slices.Clone(heading.columns.Cells) // a column loses its meaning here once it is filled
	cells := make([]string, len(free))
	for i, meaning := range e.heading.columns.Cells {
		if column := slices.Index(free, meaning); meaning != "" && column >= 0 {
			cells[column] = e.cell(i)
			free[column] = ""
		}
	}
	return trimCells(cells)
}
