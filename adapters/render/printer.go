package render

import (
	"fmt"
	"strings"
	"time"

	"github.com/jedib0t/go-pretty/v6/table"
	"github.com/jedib0t/go-pretty/v6/text"

	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
)

// Printer builds text for a terminal in one language. It adds tables and numbers to the sentences
// of [view.Printer]. A front end uses it to print results of its own in the same style as responses.
type Printer struct{ view.Printer }

// NewPrinter returns an empty printer for a language.
func NewPrinter(lang i18n.Lang) *Printer { return &Printer{view.Printer{Lang: lang}} }

// decimal formats f with one decimal place and the language's separator.
func (p *Printer) decimal(f float64) string {
	return strings.Replace(fmt.Sprintf("%.1f", f), ".", p.Say(",", "."), 1)
}

// Percent formats part/whole as a percentage with one decimal place, or "-" if whole is 0.
func (p *Printer) Percent(part, whole int64) string {
	if whole == 0 {
		return "-"
	}
	return FormatPoints(int((part*2000+whole)/(2*whole)), p.Lang) + "%"
}

// Table writes rows in columns, starting each line with indent. The first left columns are
// left-aligned; the others hold numbers and are right-aligned.
func (p *Printer) Table(indent string, left int, rows ...[]string) {
	w := table.NewWriter()
	w.SetStyle(table.Style{Box: table.BoxStyle{PaddingRight: "  "}, Options: table.OptionsNoBordersAndSeparators})
	w.SuppressTrailingSpaces()
	var columns []table.ColumnConfig
	for _, row := range rows {
		cells := make(table.Row, len(row))
		for i, cell := range row {
			cells[i] = view.Sanitise(cell)
			if i >= left && i >= len(columns)+left {
				columns = append(columns, table.ColumnConfig{Number: i + 1, Align: text.AlignRight})
			}
		}
		w.AppendRow(cells)
	}
	w.SetColumnConfigs(columns)
	for line := range strings.Lines(w.Render()) {
		p.WriteString(strings.TrimRight(indent+line, " \n") + "\n")
	}
}

// Table holds rows of cells for [Printer.Table].
type Table [][]string

// Row appends a row.
func (t *Table) Row(cells ...string) { *t = append(*t, cells) }

// FormatCount formats n for a table, with a dot for zero.
func FormatCount(n int) string {
	if n == 0 {
		return "·"
	}
	return fmt.Sprint(n)
}

// truncate shortens s to n columns, ending with an ellipsis.
func truncate(s string, n int) string {
	if text.StringWidth(s) <= n {
		return s
	}
	return strings.TrimRight(text.Trim(s, n-1), " ,;") + "…"
}

// FormatHours formats a duration as hours and minutes: "7:05".
func FormatHours(d time.Duration) string {
	return fmt.Sprintf("%d:%02d", d/time.Hour, d%time.Hour/time.Minute)
}

// FormatPoints formats a number given in tenths: "18,6" in Vietnamese, "18.6" in English.
func FormatPoints(n int, lang i18n.Lang) string {
	return fmt.Sprintf(i18n.Text{VI: "%d,%d", EN: "%d.%d"}.In(lang), n/10, n%10)
}

func (p *Printer) keyword(name string) string { return view.Keyword(name).In(p.Lang) }

// writeIndented writes text with indent before each line.
func (p *Printer) writeIndented(indent, text string) {
	for line := range strings.Lines(text) {
		p.WriteString(indent + line)
	}
}
