package render

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/engine/view/alphabet"
)

// CatalogueGrid shows which version of each procedure the districts run. It leaves out the districts that are not
// meant to agree with the others: provinces, departments, and those that run no procedure.
type CatalogueGrid struct {
	// Columns has one element for each district. If that would be more than maxGridColumns, districts that run the same
	// versions share a column, and the largest group comes first.
	Columns []GridColumn
	// Rows has the procedures in which the districts differ first.
	Rows []GridRow
	// Districts counts the compared districts. Omitted counts those for which even the shared columns have no room.
	Districts, Omitted int
}

// GridColumn is a group of districts that run the same versions.
type GridColumn struct {
	IDs, Titles []string
}

// GridRow is one procedure in a [CatalogueGrid].
type GridRow struct {
	Procedure, Title string
	Cells            []GridCell // parallel to the grid's Columns
	Differs          bool
}

// GridCell says which version some districts run. Version is 0 if they do not run the procedure.
type GridCell struct {
	Version int
	// IsUnusual reports that the districts differ in the procedure, and that no majority of them runs Version.
	IsUnusual bool
}

const maxGridColumns = 8

// NewCatalogueGrid compares the districts of c. lang decides the order of titles.
func NewCatalogueGrid(c *view.Catalogue, lang i18n.Lang) CatalogueGrid {
	runs := versionsByDistrict(c)
	title := func(id string) string { return titleOf(c.Titles, id) }
	districts := slices.Sorted(maps.Keys(runs))
	alphabet.Sort(lang, districts, title)

	grid := CatalogueGrid{Districts: len(districts)}
	for i, group := range groupDistricts(districts, runs) {
		if i < maxGridColumns {
			grid.Columns = append(grid.Columns, GridColumn{IDs: group, Titles: mapSlice(group, title)})
		} else {
			grid.Omitted += len(group)
		}
	}

	for name, usual := range sortedByKey(c.Usual()) {
		runBy := map[int]int{} // the number of districts, by version
		for _, id := range districts {
			runBy[runs[id][name]]++
		}
		if runBy[0] == len(districts) {
			continue
		}

		row := GridRow{Procedure: name, Title: usual.Title, Differs: len(runBy) > 1}
		for _, column := range grid.Columns {
			version := runs[column.IDs[0]][name]
			row.Cells = append(row.Cells, GridCell{Version: version, IsUnusual: 2*runBy[version] <= len(districts)})
		}
		grid.Rows = append(grid.Rows, row)
	}

	byTitle := alphabet.Order(lang)
	slices.SortStableFunc(grid.Rows, func(a, b GridRow) int {
		switch {
		case a.Differs == b.Differs:
			return byTitle(a.Title, b.Title)
		case a.Differs:
			return -1
		}
		return 1
	})
	return grid
}

// versionsByDistrict returns, for each district that a [CatalogueGrid] compares, its version of each procedure.
func versionsByDistrict(c *view.Catalogue) map[string]map[string]int {
	runs := map[string]map[string]int{}
	for _, version := range c.Procedures {
		for _, id := range version.Districts {
			if runs[id] == nil {
				runs[id] = map[string]int{}
			}
			runs[id][version.Procedure] = version.Version
		}
	}
	for _, id := range slices.Concat(c.Provinces, c.Departments) {
		delete(runs, id)
	}
	return runs
}

// groupDistricts returns the groups of districts that share a column; see [CatalogueGrid.Columns].
func groupDistricts(districts []string, runs map[string]map[string]int) (groups [][]string) {
	if len(districts) <= maxGridColumns {
		return slices.Collect(slices.Chunk(districts, 1))
	}

	indexOf := map[string]int{}
	for _, id := range districts {
		versions := fmt.Sprint(runs[id]) // a map is printed in the order of its keys
		if _, isKnown := indexOf[versions]; !isKnown {
			indexOf[versions] = len(groups)
			groups = append(groups, nil)
		}
		groups[indexOf[versions]] = append(groups[indexOf[versions]], id)
	}
	slices.SortStableFunc(groups, func(a, b []string) int { return cmp.Compare(len(b), len(a)) })
	return groups
}

// Differences returns the number of procedures in which the districts differ.
func (g CatalogueGrid) Differences() (n int) {
	for _, row := range g.Rows {
		if row.Differs {
			n++
		}
	}
	return n
}

// Verdict says in a sentence whether the districts agree. The grid must have at least two districts.
func (g CatalogueGrid) Verdict(lang i18n.Lang) string {
	if n := g.Differences(); n > 0 {
		return i18n.T("The %d districts differ in %d of %s.", g.Districts, n,
			i18n.T("%d {procedure|procedures}", len(g.Rows))).In(lang)
	}
	return i18n.T("Identical: the %d districts run the same version of %s.", g.Districts,
		i18n.T("%d {procedure|procedures}", len(g.Rows))).In(lang)
}

// Text returns the version, such as "v2", or a dash if the procedure is not run.
func (c GridCell) Text() string {
	if c.Version == 0 {
		return noFigure
	}
	return fmt.Sprintf("v%d", c.Version)
}

// writeGrid prints grid under its verdict. A shared column is headed by its first district, and explained below.
func (p *Printer) writeGrid(grid *CatalogueGrid) {
	heading := []string{p.Tr("procedure")}
	for _, column := range grid.Columns {
		heading = append(heading, column.IDs[0]+textIf(len(column.IDs) > 1, fmt.Sprintf(" +%d", len(column.IDs)-1)))
	}
	rows := Table{heading}
	for _, row := range grid.Rows {
		cells := append([]string{row.Procedure}, mapSlice(row.Cells, GridCell.Text)...)
		rows.Row(append(cells, textIf(row.Differs, p.Tr("grid::DIFFERS")))...)
	}

	p.Line("%s\n", grid.Verdict(p.Lang))
	p.Table("  ", len(heading)+1, rows...)
	for i, column := range grid.Columns {
		if len(column.IDs) > 1 {
			p.Line("%s: %s", heading[i+1], p.places(column.Titles))
		}
	}
	if grid.Omitted > 0 {
		p.Line("%s", p.Tr("Not shown: %d {district|districts} with yet other versions.", grid.Omitted))
	}
}
