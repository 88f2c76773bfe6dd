package annex

import (
	"cmp"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/i18n"
)

// structure is a worksheet divided into one table for each procedure, according to the Kind of each row.
//
// It holds pointers into Worksheet.Rows. Build a new structure after inserting or removing a row, or after changing a
// title, a heading or a column's meaning.
type structure struct {
	entries []*entry          // all rows except those of KindActor and KindColumns
	actors  map[string]*entry // the rows of KindActor, keyed by actorKey
	tables  []*table          // one for each procedure; every table has at least one step
	// emptyTitles holds the titles that have neither steps nor subtitles below them.
	emptyTitles []*entry
}

// table holds the worksheet rows that describe one procedure.
type table struct {
	// title is the title row, or the first step if the table has no title.
	title *entry
	// parents holds the enclosing titles, outermost first. For example, a variant numbered "2.1" has the parent "2".
	parents []*entry
	// rows holds the rows up to the next title, with at most maxClosingNotes trailing notes.
	rows []*entry
	// actors holds the whole worksheet's rows of KindActor, which say who performs the steps. It is keyed by actorKey.
	actors map[string]*entry
	// spellers maps an office's identifier to the first KindActor row that names the office. That row can supply the
	// office's display title.
	spellers map[string]*entry

	// level is the level of government: commune or province. isLevelGuessed is true if neither the options nor the
	// document state the level.
	level          string
	isLevelGuessed bool

	// sector is the field of administration, such as land, from the nearest heading that names one. It may be "".
	sector string

	// amends points to the published procedure that the table updates, or is nil. If the match is uncertain,
	// amendsQuestion asks the user to confirm it.
	amends         *published
	amendsQuestion i18n.Text
	// splits is nil unless the table is a new variant (such as a renewal) of a published procedure. It then points to
	// that procedure, whose documents and fee the variant inherits. Only a procedure that was imported without steps
	// can get variants in this way.
	splits *published
}

// The levels of government that can run a procedure. In a worksheet, commune is also the name of an office: the
// commune's own administration.
const (
	commune  = "commune"
	province = "province"
)

// structure divides the worksheet into one table for each procedure. The level parameter sets the level of government,
// commune or province, for all tables. If it is "", each table's level is taken from the document or guessed from its
// steps.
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
			t.dropDistantNotes() // pages of forms after the last table must not count towards its row limit
			result.tables = append(result.tables, t)
		case !isParent[t.title]: // a parent title needs no steps, because the tables below it have their own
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

// actors returns the worksheet's rows of [KindActor], keyed by [actorKey]. An imported table says in free text who
// performs each step. Each KindActor row gives the office and the role for one such text. If several rows have the same
// key, the first row wins.
func (w *Worksheet) actors() map[string]*entry {
	actors := map[string]*entry{}
	for i := range w.Rows {
		if w.Rows[i].Kind != KindActor {
			continue
		}
		written := w.Rows[i].Cell(0)
		if key := actorKey(written); key != "" && actors[key] == nil {
			actors[key] = &entry{Row: &w.Rows[i], index: i, actor: written, proposal: propose(written)}
		}
	}
	return actors
}

// spellersOf maps each office to the first actor row that refers to it. An actor row is a worksheet row that says who
// performs a step, such as "Director of the Health Department". Its text provides the office's display title when an
// imported procedure's own steps do not name the office.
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

// actorKey returns the lookup key for a text that names who performs a step. Texts have the same key if they differ
// only in letter case, accents, spaces and punctuation.
func actorKey(written string) string { return i18n.Fold(written) }

// divide splits the rows into tables, starting a new table at each title row. The result includes tables without steps.
// Steps before the first title form a table of their own.
//
// The givenLevel parameter sets the level of government for all tables. If it is "", each table gets the level that the
// document most recently stated, if any.
func (s *structure) divide(givenLevel string) (tables []*table) {
	var current *table
	var open []*entry // the most recent title and its parents
	statedLevel := ""
	sector := ""
	hasStep := map[*table]bool{}

	for _, e := range s.entries {
		// If a note or title names a level of government, use it for the following tables, until another is named.
		// Ignore subheadings within a table (KindPhase), where a level only says who performs that group of steps.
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
			// A title closes the earlier titles at the same or a greater depth: "3" closes "2" and "2.1". The titles
			// that stay open are its parents.
			isClosed := func(earlier *entry) bool { return titleDepth(earlier) >= titleDepth(e) }
			open = slices.DeleteFunc(open, isClosed)
			begin(slices.Clone(open))
			open = append(open, e)
		case current != nil:
			current.rows = append(current.rows, e)
		case e.Kind == KindStep:
			// There is no title yet, so use the first step in its place. The rows before that step belong to no table.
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

// titleDepth returns the nesting depth of a title, judged by its number. The depth is 1 for "2" or for no number, and 2
// for "2.1". A title with a letter, such as "a)", is deeper than any title with digits.
func titleDepth(title *entry) int {
	const ofLetter = 9
	switch {
	case title.number == "":
		return 1
	case beginsWithDigit(title.number):
		// Cap the depth. A label such as "Bước 1.1.1" can have any number of parts, so titles could otherwise nest
		// thousands of levels deep.
		return min(strings.Count(title.number, ".")+1, ofLetter-1)
	}
	return ofLetter
}

// levelIn returns [commune] if the text contains "CẤP XÃ" (commune level), and [province] if it contains "CẤP TỈNH"
// (provincial level). Only capitals match. The result is "" if the text contains neither phrase or both.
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

// hasTitle reports whether the table has a title row. If it does not, t.title is the first step.
func (t *table) hasTitle() bool { return t.title.Kind == KindTitle }

// line returns the line number of the table's title in the imported file.
func (t *table) line() int { return t.title.Line }

// steps returns the table's rows of [KindStep], which do not include alternatives or waits.
func (t *table) steps() []*entry {
	return filter(t.rows, func(e *entry) bool { return e.Kind == KindStep })
}

// stepSpan returns the indexes in t.rows of the first and the last step. The table must have a step.
func (t *table) stepSpan() (first, last int) {
	steps := t.steps()
	return slices.Index(t.rows, steps[0]), slices.Index(t.rows, steps[len(steps)-1])
}

// ownRows returns the table's title and rows, without any trailing notes and headings. Those trailing rows usually
// introduce the next procedure or end the document.
func (t *table) ownRows() []*entry {
	own := t.rows[:t.ownEnd()]
	if !t.hasTitle() {
		return own
	}
	return slices.Concat([]*entry{t.title}, own)
}

// ownEnd returns the length of t.rows without its trailing notes and headings.
func (t *table) ownEnd() int {
	end := len(t.rows)
	for t.rows[end-1].Kind == KindNote || t.rows[end-1].Kind == KindHeading {
		end--
	}
	return end
}

// closingNotes returns the notes at the end of the table that could be mistaken for a step or a total. The user
// probably had to mark them as notes by hand. The caller stores them in the procedure's file, so that the next import
// can repeat that correction.
func (t *table) closingNotes() []*entry {
	own := t.ownRows()
	last := own[len(own)-1]
	return filter(t.rows, func(e *entry) bool {
		looksCounted := e.actor != "" || e.hasLabel || isTotal(e.filled())
		return e.index > last.index && e.Kind == KindNote && looksCounted
	})
}

// actorOf returns the row of [KindActor] that gives the office and role of the step's performer, or nil if there is no
// such row.
func (t *table) actorOf(step *entry) *entry { return t.actors[actorKey(step.actor)] }

// keptRows returns the worksheet rows to store in the procedure's file, so that the next import can reuse the user's
// corrections. The rows are enough to rebuild this table alone: they include its parent titles, its headings, and the
// actor rows that say who performs its steps. The rows are copies, with Line and Question cleared.
func (t *table) keptRows() []Row {
	var actors, rows []*entry
	if t.sector != "" {
		rows = append(rows, &entry{Row: &Row{Kind: KindNote, Cells: []string{sectorLabel + t.sector}}})
	}

	var heading *entry // the heading that was most recently added to rows
	for _, e := range slices.Concat(t.parents, t.ownRows(), t.closingNotes()) {
		if e.Kind == KindHeading { // a heading is added below, before the first row that needs it
			continue
		}
		// A paragraph needs no heading, because it is not divided into columns.
		if !e.isParagraph() && e.heading != heading {
			heading = e.heading
			rows = append(rows, heading, heading.columns)
		}
		rows = append(rows, e)

		// Only a row that describes work needs its actor row. actorOf returns nil if the row names nobody.
		if actor := t.actorOf(e); e.isWork() && actor != nil && !slices.Contains(actors, actor) {
			actors = append(actors, actor)
		}
	}

	// An office's display title may come from a row that only another table uses, such as "Director of the Health
	// Department". Keep that row too, or rebuilding this table would give the office a different title.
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
