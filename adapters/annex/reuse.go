package annex

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/i18n"
)

// This file carries the user's corrections from earlier imports over to a new import, so that the user need not repeat
// them. An imported procedure stores its corrected worksheet rows in its own file, and those rows are the source.
//
// The code here handles corrections that can apply to many procedures: the meanings of columns, titles, and the roles
// of actors. See reuse_rows.go for corrections to the other rows.

// answers holds worksheet rows from earlier imports, including the user's corrections, so that a new import can reuse
// them. The map key identifies the text that the rows describe, such as a heading. Several procedures can contribute a
// row for the same key.
type answers map[string][]Row

// agreed returns the row that earlier imports stored for a key, so that the user's corrections to it can be reused.
// Several imports may each have stored one. The second result is false if there is none, or if they disagree on the
// office, role or cells. The returned row has IsChecked set if the user confirmed any of them.
func (a answers) agreed(key string) (answer Row, ok bool) {
	given := a[key]
	if len(given) == 0 {
		return Row{}, false
	}

	answer = given[0]
	for _, other := range given[1:] {
		// A KindActor row assigns a role to a job title. Ignore its cells, which may spell the same title differently.
		hasSameCells := answer.Kind == KindActor || slices.Equal(trimCells(other.Cells), trimCells(answer.Cells))
		if other.At != answer.At || other.Owner != answer.Owner || !hasSameCells {
			return Row{}, false
		}
		answer.IsChecked = answer.IsChecked || other.IsChecked
	}
	return answer, true
}

// knownColumns collects the column meanings (step number, description, time limit and so on) that were used when the
// given procedures were imported. The result maps the key of each heading row to the rows of [KindColumns] that gave
// its meanings.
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

// reuseHeadings marks a row of the worksheet as a heading row if an earlier import used a heading with the same words.
// This finds unusual headings that the importer would not recognise by itself.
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

// reuseColumns replaces the guessed column meanings in the worksheet with the meanings that earlier imports used for
// the same heading.
func (c Catalogue) reuseColumns(w *Worksheet) { knownColumns(c.imported()).applyColumns(w) }

// applyColumns copies column meanings (step number, description, time limit and so on) from earlier imports into the
// worksheet. A worksheet keeps these meanings in a [KindColumns] row below each table's header. That row is left
// unchanged if the earlier imports had no such header, or disagree about its meanings.
func (a answers) applyColumns(w *Worksheet) {
	for i, row := range w.Rows {
		if answer, ok := a.agreed(row.Key); ok && w.hasColumnsUnder(i) {
			w.Rows[i+1].Cells = slices.Clone(answer.Cells)
			w.Rows[i+1].IsChecked = answer.IsChecked
		}
	}
}

// reuseTitles marks a row of the worksheet as a procedure title if the same row was a title in earlier imports. It also
// restores the user's corrections to that title: its text, and the office that runs the procedure. If the earlier
// imports disagree, the row is left alone.
//
// It does not restore the user's confirmation of the title (IsChecked). That confirmation applied to one procedure, and
// this row may be the title of another.
func (c Catalogue) reuseTitles(w *Worksheet) {
	known := answers{}
	examples := map[string]*entry{}
	for _, p := range c.imported() {
		for _, title := range p.table.titles() {
			if title.Key == "" { // the user added this title; see [Catalogue.restoreTitles]
				continue
			}

			// Compare only the words, because a title's number may change from one annex to the next.
			answer := Row{At: title.At, Cells: []string{title.plainText()}}
			// Index the title by its words as well as by its Key, a hash of its original text and time limits. The hash
			// can change if the user corrects which column holds what. Never index by "", which would match unrelated
			// rows that have no words.
			for _, key := range []string{title.Key, cmp.Or(title.plainText(), title.Key)} {
				known[key] = append(known[key], answer)
				examples[key] = title
			}
		}
	}

	for _, row := range w.entries() {
		key := row.Key
		// Match by words only if the row is free text (KindNote), so that a step or a total with the same words does
		// not become a title.
		if known[key] == nil && row.Kind == KindNote {
			key = row.plainText()
		}
		answer, ok := known.agreed(key)
		if !ok {
			continue
		}

		row.Kind = KindTitle
		row.At = answer.At

		// Key covers the time limits, so only a match by Key proves that the row is unchanged. A row that matched by
		// its words alone keeps its own cells, because they may state a new total time.
		isUnchanged := key == row.Key
		// Copy the earlier row's cells, which contain the user's corrections. Skip this if the rows have the same words
		// and times anyway, because the earlier row may belong to another procedure and have a different number.
		if example := examples[key]; isUnchanged && !row.readsLike(example) {
			row.Cells = example.cellsUnder(row.heading)
		}
	}
}

// reuseActors restores the office and role that earlier imports assigned to each actor in the worksheet. An actor is a
// text that names who performs a step.
//
// Only actors that name a specific office or division are restored here. A generic actor such as "lãnh đạo" (the
// leader) means a different person in each procedure, and is handled by [Catalogue.reuseRows].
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

// takeRole copies the office, the role and IsChecked from a row of an earlier import.
func (r *Row) takeRole(answer Row) {
	r.At = answer.At
	r.Owner = answer.Owner
	r.IsChecked = answer.IsChecked
}

// reuseOwnColumns works out what each column of the worksheet holds, such as the task or the time limit. It finds the
// published procedures that the given tables amend, and reuses the column meanings from their last import.
//
// [Catalogue.reuseColumns] has already tried this with all published procedures, but gives up on a heading if they
// disagree about it. Consulting only the amended procedures can resolve that disagreement.
func reuseOwnColumns(w *Worksheet, tables []*table) {
	var amended []*published
	for _, t := range filter(tables, (*table).amendsImport) {
		amended = append(amended, t.amends)
	}
	knownColumns(amended).applyColumns(w)
}

// reuseOwnActors carries role assignments over from the previous import of the same procedures. In an imported table,
// each step has a text that says who performs it, called the actor. reuseOwnActors gives each actor the office and role
// that it had last time.
//
// All tables in a worksheet share one row for each actor. If the earlier role is the same for every table that uses the
// actor, that shared row is updated. Otherwise the earlier role is set on the individual steps.
func reuseOwnActors(tables []*table) {
	known := answers{}
	isUnanswered := map[string]bool{} // keyed by actorKey; true if a table uses the actor but has no earlier row for it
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
			// Skip the step unless both this import and the previous one have a row for its actor. The step may name
			// nobody, or the actor or the whole procedure may be new.
			if actor == nil || former == nil {
				continue
			}

			if answer, ok := known.agreed(key); ok && !isUnanswered[key] {
				actor.takeRole(answer)
			} else {
				step.overrideRole(actor.Row, former.Row, t.amends.table.home())
			}
		}
	}
}

// formerActor looks up an actor in the previous import of the same procedure. An actor is the text that says who
// performs a step, and [actorKey] computes its key. The result is the row that determined the actor's role, or nil if
// there was no such import or row.
func (t *table) formerActor(key string) *entry {
	if !t.amendsImport() {
		return nil
	}
	return t.amends.table.actors[key]
}

// overrideRole makes step r keep the office and role that it had in the previous import, without affecting other steps.
//
// A step normally inherits these values from a KindActor row, which all tables in the worksheet share. actor and former
// are the new and old versions of that row. home is the office that runs the procedure.
//
// The old values are copied to the step if the row has changed, or is no longer marked as checked by the user. Values
// that the step already has are kept.
func (r *Row) overrideRole(actor, former *Row, home string) {
	losesCheck := former.IsChecked && !actor.IsChecked
	if former.At == actor.At && former.Owner == actor.Owner && !losesCheck {
		return
	}

	// Setting Owner on the step also stops checkActor from asking about the actor again.
	r.Owner = cmp.Or(r.Owner, former.Owner)
	if former.At != actor.At {
		r.At = cmp.Or(r.At, former.At, home) // fall back on home, because an empty At would inherit the actor's office
	}
}

// plainText returns the row's description and performer in a normalised form for comparing rows. It drops the row's
// number, letter case, accents and punctuation. The result is "" if the row has neither a description nor a performer.
func (e *entry) plainText() string {
	duty := i18n.Fold(unnumbered(e.duty))
	return strings.TrimSpace(duty + " " + actorKey(e.actor))
}

// readsLike reports whether two rows have the same words and the same time limits. Differences in the numbering, letter
// case, accents and punctuation of the words are ignored.
func (e *entry) readsLike(other *entry) bool {
	return maps.EqualFunc(e.times, other.times, strings.EqualFold) && e.plainText() == other.plainText()
}

// isSameAs reports whether e matches a row that an earlier import stored.
//
// Two rows match if they have the same Key. The Key is a hash of the original text, so it survives the user's
// corrections. They also match if their words and time limits agree. This second test is needed because some rows have
// no Key, and the hash depends on how the columns were interpreted.
func (e *entry) isSameAs(former *entry) bool {
	hasSameKey := e.Key != "" && e.Key == former.Key
	return hasSameKey || e.readsLike(former)
}

// takeCorrections reapplies the corrections that the user made to a row in an earlier import. former is that earlier
// row, and e is the same row in the new import. They must match according to [entry.isSameAs].
//
// The cells are copied only if the text or the time limits differ. Otherwise e keeps its own cells, because it may have
// been renumbered.
func (e *entry) takeCorrections(former *entry) {
	// Compare the exact text too, because the other comparisons (Key and readsLike) ignore accents, which are what
	// users correct most often.
	isSpelledAlike := unnumbered(e.duty) == unnumbered(former.duty) && e.actor == former.actor
	if !isSpelledAlike || !e.readsLike(former) {
		e.Cells = former.cellsUnder(e.heading)
	}
}

// cellsUnder returns a copy of the row's cells, rearranged to fit the columns of another table. The heading parameter
// is that table's header row. The method is used to copy a row from an earlier import, whose columns may have been in
// another order. A cell is dropped if the other table has no column with the same meaning.
//
// The cells are not rearranged if the heading is nil, or if the row is a paragraph of text without columns.
func (e *entry) cellsUnder(heading *entry) []string {
	if e.isParagraph() || heading == nil {
		return slices.Clone(e.Cells)
	}

	free := slices.Clone(heading.columns.Cells) // the meanings of the columns that are not filled yet
	cells := make([]string, len(free))
	for i, meaning := range e.heading.columns.Cells {
		if column := slices.Index(free, meaning); meaning != "" && column >= 0 {
			cells[column] = e.Cell(i)
			free[column] = ""
		}
	}
	return trimCells(cells)
}
