package annex

import (
	"slices"
)

// This file reuses the answers that hold only within the amended procedure, because equal words mean different things
// elsewhere.

// reuseRows gives each table of a worksheet the answers of the procedure that it amends, if that has kept its rows.
func (c Catalogue) reuseRows(sheet *Worksheet, level string) {
	if len(c.imported()) == 0 { // no procedure has kept its rows, so there are no answers
		return
	}

	matchedTables := func() []*table {
		tables := sheet.structure(level).tables
		c.match(tables)
		return tables
	}

	// Each of these may change how the worksheet is read, so the next one needs a new structure.
	reuseOwnColumns(sheet, matchedTables())
	c.restoreTitles(sheet, matchedTables())
	dropFalseTitles(matchedTables())

	tables := matchedTables()
	changes := rowChanges{before: map[int][]Row{}, isRemoved: map[int]bool{}}
	isOpen := map[*entry]bool{} // the parent titles whose check lapses for some case
	for _, t := range tables {
		keepsSum := false
		// Pairing compares each row with each former one, which would be too much work for a table that is too long.
		if t.amendsImport() && !t.isTooLong() {
			keepsSum = newContinuation(t).reuse(changes)
		}

		// A parent title may state the total of all its cases. So it is checked only if each of them has unchanged
		// steps, and had it checked in the procedure that it amends.
		for _, parent := range t.parents {
			isOpen[parent] = isOpen[parent] || !keepsSum || !t.hadChecked(parent)
			parent.IsChecked = !isOpen[parent]
		}
	}
	sheet.Rows = changes.apply(sheet.Rows)

	// The actors come last, because a row may only now have become a step, or have been restored. Its actor may have no
	// row yet to take the former answer.
	sheet.addActors(sheet.entries())
	reuseOwnActors(matchedTables())
}

// amendsImport reports whether the table amends a procedure that has kept its rows.
func (t *table) amendsImport() bool { return t.amends != nil && t.amends.table != nil }

// hadChecked reports whether a parent title is checked in the procedure that the table amends.
func (t *table) hadChecked(parent *entry) bool {
	return slices.ContainsFunc(t.amends.table.parents, func(p *entry) bool { return p.IsChecked && parent.isSameAs(p) })
}

// restoreTitles gives a table without a title the one that the officer added to the same steps. Nothing else could
// tell which procedure it amends.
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

// dropFalseTitles joins the tables that the guess has split at a row to which the officer had given another kind.
func dropFalseTitles(tables []*table) {
	var above *table // the nearest table above that stays one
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

// rowChanges are rows to insert and to remove, by their index in the worksheet. They are applied together, because the
// entries of a structure point into the worksheet's rows.
type rowChanges struct {
	before    map[int][]Row // the index after the last row stands for the end
	isRemoved map[int]bool
}

// insert adds a row with the given cells before an index.
func (c rowChanges) insert(index int, row Row, cells []string) {
	row.Cells = cells
	c.before[index] = append(c.before[index], row)
}

// apply returns the rows with the changes.
func (c rowChanges) apply(rows []Row) (changed []Row) {
	for i, row := range rows {
		changed = append(changed, c.before[i]...)
		if !c.isRemoved[i] {
			changed = append(changed, row)
		}
	}
	return append(changed, c.before[len(rows)]...)
}
