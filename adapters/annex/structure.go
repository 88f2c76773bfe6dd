package annex

import (
	"cmp"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/i18n"
)

// structure is a worksheet divided into procedures, by the kinds of its rows alone. It points into the worksheet, and
// is out of date once a row is inserted or removed, or a title, a heading or a meaning changes.
type structure struct {
	entries []*entry          // the rows of the annex
	actors  map[string]*entry // the rows of KindActor, by actorKey
	tables  []*table          // the procedures, each of which has a step
	// emptyTitles are the titles that have neither steps nor cases.
	emptyTitles []*entry
}

// table is the rows of one procedure.
type table struct {
	// title is the row of its title or, if that is missing, its first step.
	title *entry
	// parents are the titles of which it is a case, the outermost first.
	parents []*entry
	// rows are those after the title, up to the next title, with at most maxClosingNotes notes at their end.
	rows []*entry
	// actors are those of the whole worksheet.
	actors map[string]*entry
	// spellers has, for each office, the first of those actors whose words name it.
	spellers map[string]*entry

	// level is commune or province. isLevelGuessed is set if neither the options nor a line of the annex gave it.
	level          string
	isLevelGuessed bool

	// sector is that of the last heading before its first step that names one, or "".
	sector string

	// amends is the procedure of which it is the next version, or nil. amendsQuestion asks about that, or is zero.
	amends         *published
	amendsQuestion i18n.Text
	// splits is the procedure of a catalogue sheet of which it is a further case, or nil.
	splits *published
}

// The levels of a procedure. In a worksheet, commune is also the office of a commune's committee.
const (
	commune  = "commune"
	province = "province"
)

// structure divides the worksheet into procedures. level is that of all of them, or "".
func (w *Worksheet) structure(level string) *structure {
	result := &structure{entries: w.entries(), actors: w.actors()}

	all := result.divide(level)
	isParent := map[*entry]bool{}
	for _, t := range all {
		for _, parent := range t.parents {
			isParent[parent] = true
		}
	}

	for _, t := range all {
		switch {
		case len(t.steps()) > 0:
			t.dropDistantNotes() // pages of forms after the last table must not make it too long
			result.tables = append(result.tables, t)
		case !isParent[t.title]: // a title with cases needs no steps, because each case has its own
			result.emptyTitles = append(result.emptyTitles, t.title)
		}
	}

	spellers := spellersOf(result.actors)
	for _, t := range result.tables {
		t.spellers = spellers
		if t.isLevelGuessed {
			t.level = t.levelOfSteps()
		}
	}
	return result
}

// actors reads the rows of KindActor. Of several with the same words, the first counts.
func (w *Worksheet) actors() map[string]*entry {
	actors := map[string]*entry{}
	for i := range w.Rows {
		if w.Rows[i].Kind != KindActor {
			continue
		}
		written := w.Rows[i].cell(0)
		if key := actorKey(written); key != "" && actors[key] == nil {
			actors[key] = &entry{Row: &w.Rows[i], index: i, actor: written, proposal: propose(written)}
		}
	}
	return actors
}

// spellersOf returns, for each office, the first of the actors whose words name it.
func spellersOf(actors map[string]*entry) map[string]*entry {
	spellers := map[string]*entry{}
	for _, actor := range actors {
		office := actor.proposal.at
		if first := spellers[office]; first == nil || actor.index < first.index {
			spellers[office] = actor
		}
	}
	return spellers
}

// actorKey returns the same text for actors that differ only in case, accents and punctuation.
func actorKey(written string) string { return i18n.Fold(written) }

// divide returns a table for each title, even one without steps, and one for the steps before the first title.
func (s *structure) divide(givenLevel string) (tables []*table) {
	var current *table
	var open []*entry // the latest title and its parents
	statedLevel := ""
	sector := ""
	hasStep := map[*table]bool{}

	for _, e := range s.entries {
		// A level that a line states holds for the tables after it, until another is stated. A phase may name a level
		// too, but only to say where its own steps are done.
		if e.Kind == KindNote || e.Kind == KindTitle {
			statedLevel = cmp.Or(levelIn(e.duty), statedLevel)
		}
		begin := func(parents []*entry) {
			level := cmp.Or(givenLevel, statedLevel)
			current = &table{title: e, parents: parents, actors: s.actors, level: level, isLevelGuessed: level == ""}
			tables = append(tables, current)
		}

		switch {
		case e.Kind == KindTitle:
			// A title ends the open ones that are nested as deeply or more, as "3" ends "2" and "2.1". The others are
			// its parents.
			isClosed := func(earlier *entry) bool { return titleDepth(earlier) >= titleDepth(e) }
			open = slices.DeleteFunc(open, isClosed)
			begin(slices.Clone(open))
			open = append(open, e)
		case current != nil:
			current.rows = append(current.rows, e)
		case e.Kind == KindStep:
			// No title has come yet, so the step stands in for one. The rows before it belong to no table.
			begin(nil)
			current.rows = []*entry{e}
		}

		sector = cmp.Or(sectorIn(e), sector)
		if e.Kind == KindStep && !hasStep[current] {
			hasStep[current] = true
			current.sector = sector
		}
	}
	return tables
}

// titleDepth returns how deeply a title is nested: 1 for "2" or no number, 2 for "2.1", and most for a letter.
func titleDepth(title *entry) int {
	const ofLetter = 9
	switch {
	case title.number == "":
		return 1
	case beginsWithDigit(title.number):
		// A label such as "Bước 1.1.1" can have any depth, and so could give a case thousands of parents.
		return min(strings.Count(title.number, ".")+1, ofLetter-1)
	}
	return ofLetter
}

// levelIn returns the level that a text names in capitals, or "" if it names none or both.
//
//i18n:keep vocabulary
func levelIn(text string) string {
	ofCommune := strings.Contains(text, "CẤP XÃ")
	ofProvince := strings.Contains(text, "CẤP TỈNH")
	switch {
	case ofCommune == ofProvince:
		return ""
	case ofCommune:
		return commune
	}
	return province
}

// hasTitle reports whether a row of KindTitle stands before the table.
func (t *table) hasTitle() bool { return t.title.Kind == KindTitle }

// line returns the line of the table's title.
func (t *table) line() int { return t.title.Line }

// steps returns the rows of KindStep.
func (t *table) steps() []*entry {
	return filter(t.rows, func(e *entry) bool { return e.Kind == KindStep })
}

// stepSpan returns the positions in t.rows of the first step and of the last.
func (t *table) stepSpan() (first, last int) {
	steps := t.steps()
	return slices.Index(t.rows, steps[0]), slices.Index(t.rows, steps[len(steps)-1])
}

// ownRows returns the title and the rows up to the last that is no note or heading. What follows those introduces the
// next procedure, or closes the annex.
func (t *table) ownRows() []*entry {
	own := t.rows[:t.ownEnd()]
	if !t.hasTitle() {
		return own
	}
	return slices.Concat([]*entry{t.title}, own)
}

// ownEnd returns the position in t.rows after the last row that is no note or heading.
func (t *table) ownEnd() int {
	end := len(t.rows)
	for t.rows[end-1].Kind == KindNote || t.rows[end-1].Kind == KindHeading {
		end--
	}
	return end
}

// closingNotes returns the notes after ownRows that look like a step or a total. The guess would take them for one
// again, so the next import needs to know that the officer has not.
func (t *table) closingNotes() []*entry {
	own := t.ownRows()
	last := own[len(own)-1]
	return filter(t.rows, func(e *entry) bool {
		looksCounted := e.actor != "" || e.hasLabel || isTotal(e.filled())
		return e.index > last.index && e.Kind == KindNote && looksCounted
	})
}

// actorOf returns the row of the actor that a step names, or nil.
func (t *table) actorOf(step *entry) *entry { return t.actors[actorKey(step.actor)] }

// keptRows returns copies of the rows of a worksheet that builds just this table, without their lines and doubts. The
// procedure's file keeps them, so that the next import can reuse the officer's answers.
func (t *table) keptRows() []Row {
	var actors, rows []*entry
	if t.sector != "" {
		rows = append(rows, &entry{Row: &Row{Kind: KindNote, Cells: []string{sectorLabel + t.sector}}})
	}

	var heading *entry // the last one in rows
	for _, e := range slices.Concat(t.parents, t.ownRows(), t.closingNotes()) {
		if e.Kind == KindHeading { // it is added with the first row that needs it
			continue
		}
		// A paragraph is read without the meanings of the columns, so it needs no heading.
		if !e.isParagraph() && e.heading != heading {
			heading = e.heading
			rows = append(rows, heading, heading.columns)
		}
		rows = append(rows, e)

		// Only steps and alternatives take a role from their actor. actor is nil for one that names nobody.
		if actor := t.actorOf(e); e.isWork() && actor != nil && !slices.Contains(actors, actor) {
			actors = append(actors, actor)
		}
	}

	// If the steps at an office give it no title, an actor of another table may. Without that actor's row, the kept
	// rows would build another title.
	plan := t.plan()
	for _, office := range plan.offices() {
		if speller := plan.borrowedSpeller(office.Name); speller != nil && !slices.Contains(actors, speller) {
			actors = append(actors, speller)
		}
	}

	var kept []Row
	for _, e := range slices.Concat(actors, rows) {
		copied := *e.Row
		copied.Line = 0
		copied.Question = ""
		copied.Cells = slices.Clone(copied.Cells)
		kept = append(kept, copied)
	}
	return kept
}
