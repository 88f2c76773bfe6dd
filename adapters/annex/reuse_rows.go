package annex

import (
	"slices"
)

// This file carries the user's corrections to individual rows over from the previous import of the same procedure.
// These corrections are never applied to other procedures, where the same words may mean something else.

// reuseRows applies the user's corrections from earlier imports to the worksheet. It matches each table with the
// published procedure that the table amends, and copies the corrections that are stored in that procedure's file. Rows
// may be inserted or removed. The level parameter is [Options.Level].
func (c Catalogue) reuseRows(sheet *Worksheet, level string) {
	if len(c.imported()) == 0 { // no published procedure has stored rows to reuse
		return
	}

	matchedTables := func() []*table {
		tables := sheet.structure(level).tables
		c.match(tables)
		return tables
	}

	// Each of these calls may change how the worksheet divides into tables, so compute the tables again for each call.
	reuseOwnColumns(sheet, matchedTables())
	c.restoreTitles(sheet, matchedTables())
	dropFalseTitles(matchedTables())

	tables := matchedTables()
	changes := rowChanges{before: map[int][]Row{}, isRemoved: map[int]bool{}}
	isOpen := map[*entry]bool{} // the parent titles that the user must check again
	for _, t := range tables {
		keepsSum := false
		// Skip a table that is too long, because each of its rows would be compared with each earlier row.
		if t.amendsImport() && !t.isTooLong() {
			keepsSum = newContinuation(t).reuse(changes)
		}

		// A parent title stands above a group of tables, and may state their total time. The user need not confirm it
		// again if, for every table in the group, the steps are unchanged and the title was confirmed in the previous
		// import.
		for _, parent := range t.parents {
			isOpen[parent] = isOpen[parent] || !keepsSum || !t.hadChecked(parent)
			parent.IsChecked = !isOpen[parent]
		}
	}
	sheet.Rows = changes.apply(sheet.Rows)

	// Restore the roles last. The code above may have added steps, and each new description of who does a step needs a
	// KindActor row to hold its role.
	sheet.addActors(sheet.entries())
	reuseOwnActors(matchedTables())
}

// amendsImport reports whether the table amends a published procedure whose file stores the worksheet rows of an
// earlier import.
func (t *table) amendsImport() bool { return t.amends != nil && t.amends.table != nil }

// hadChecked reports whether the user marked the given title as checked when the table's procedure was last imported.
// The title is one that stands above a group of related tables. Call hadChecked only if [table.amendsImport] is true.
func (t *table) hadChecked(parent *entry) bool {
	return slices.ContainsFunc(t.amends.table.parents, func(p *entry) bool { return p.IsChecked && parent.isSameAs(p) })
}

// restoreTitles inserts a title into the worksheet for each table that lacks one, if the user added a title for the
// same steps in an earlier import. Without the title, the importer could not tell which procedure the table amends.
// Nothing is inserted if several published procedures match.
func (c Catalogue) restoreTitles(w *Worksheet, tables []*table) {
	changes := rowChanges{before: map[int][]Row{}}
	for _, t := range tables {
		if t.hasTitle() {
			continue
		}

		same := filter(c.imported(), func(p *published) bool {
			hasAddedTitle := p.table.hasTitle() && p.table.title.Key == ""
			return hasAddedTitle && t.hasStepsOf(p.table)
		})
		if len(same) == 1 {
			title := same[0].table.title
			changes.insert(t.title.index, *title.Row, title.cellsUnder(t.title.heading))
		}
	}
	w.Rows = changes.apply(w.Rows)
}

// dropFalseTitles rejoins a table that the importer has wrongly split in two, by mistaking one of its rows for a title.
// The previous import reveals the mistake: there, the supposed title was an ordinary row of the preceding table. The
// row gets back the kind that it had then, such as KindNote.
func dropFalseTitles(tables []*table) {
	var above *table // the nearest preceding table whose title is real
	for _, t := range tables {
		if above == nil || !above.amendsImport() || t.amendsImport() {
			above = t
			continue
		}

		formerRows := above.amends.table.rows
		if i := slices.IndexFunc(formerRows, t.title.isSameAs); i >= 0 {
			t.title.Kind = formerRows[i].Kind
		} else {
			above = t
		}
	}
}

// rowChanges is a batch of row insertions and removals for a worksheet, keyed by row index. The changes are applied
// together at the end, because parsed tables hold indexes and pointers into Worksheet.Rows that each change would
// invalidate.
type rowChanges struct {
	before    map[int][]Row // the rows to insert before each index; the index len(Rows) appends
	isRemoved map[int]bool
}

// insert schedules a copy of the row, with its cells replaced, for insertion before the given index.
func (c rowChanges) insert(index int, row Row, cells []string) {
	row.Cells = cells
	c.before[index] = append(c.before[index], row)
}

// apply returns a new slice of the rows with the scheduled insertions and removals applied.
func (c rowChanges) apply(rows []Row) (changed []Row) {
	for i, row := range rows {
		changed = append(changed, c.before[i]...)
		if !c.isRemoved[i] {
			changed = append(changed, row)
		}
	}
	return append(changed, c.before[len(rows)]...)
}
