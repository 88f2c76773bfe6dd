package render

import (
	"strings"

	"github.com/jedib0t/go-pretty/v6/table"
	"github.com/jedib0t/go-pretty/v6/text"

	"github.com/motcua/motcua/engine/i18n"
)

// Table holds rows of cells for [Printer.Table].
type Table [][]string

// Row appends a row.
func (t *Table) Row(cells ...string) { *t = append(*t, cells) }

// truncate shortens s to at most n terminal columns. If it removes any text, the result ends with an ellipsis.
func truncate(s string, n int) string {
	if text.StringWidth(s) <= n {
		return s
	}
	return strings.TrimRight(text.Trim(s, n-1), " ,;") + "…"
}

// Table writes rows in aligned columns without borders, and starts each line with the given indent. leftColumns is the
// number of leading columns that are left-aligned; the remaining columns are right-aligned, for numbers.
//
// Cells pass through [i18n.Sanitise], so they may contain user input. Table writes nothing if there are no rows.
func (p *Printer) Table(indent string, leftColumns int, rows ...[]string) {
	w := table.NewWriter()
	w.SetStyle(table.Style{Box: table.BoxStyle{PaddingRight: "  "}, Options: table.OptionsNoBordersAndSeparators})
	w.SuppressTrailingSpaces()

	columnCount := 0
	for _, row := range rows {
		cells := make(table.Row, len(row))
		for i, cell := range row {
			cells[i] = i18n.Sanitise(cell)
		}
		w.AppendRow(cells)
		columnCount = max(columnCount, len(row))
	}

	var numberColumns []table.ColumnConfig
	for i := leftColumns; i < columnCount; i++ {
		numberColumns = append(numberColumns, table.ColumnConfig{Number: i + 1, Align: text.AlignRight})
	}
	w.SetColumnConfigs(numberColumns)

	// Trim and end each line here, because Render omits the last newline and an empty line must not keep the indent.
	for line := range strings.Lines(w.Render()) {
		p.WriteString(strings.TrimRight(indent+line, " \n") + "\n")
	}
}
