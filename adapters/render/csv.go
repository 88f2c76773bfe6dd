package render

import (
	"encoding/csv"
	"io"
	"regexp"
	"strings"
)

// CSV writes comma-separated values that are safe to open in a spreadsheet, because no cell can be read as
// a formula. Every CSV file that motcua exports is written with it.
type CSV struct{ w *csv.Writer }

// NewCSV returns a CSV that writes to out. Rows are buffered, so the caller must call [CSV.Flush].
func NewCSV(out io.Writer) *CSV { return &CSV{csv.NewWriter(out)} }

var (
	// formulaStart matches where a spreadsheet may see a formula begin. With Vietnamese settings Excel
	// splits a line at semicolons and ignores our quotes, so that is not only at the start of a cell.
	formulaStart = regexp.MustCompile(`(^|[;\t\r\n])([\pZ"]*[-=+@＝＋－＠])`)
	plainNumber  = regexp.MustCompile(`^-[0-9]+(\.[0-9]+)?$`)
)

// isFormulaSign reports whether c is one of the signs that formulaStart looks for. Most cells contain
// none, so this check saves running the regular expression.
func isFormulaSign(c rune) bool {
	switch c {
	case '-', '=', '+', '@', '＝', '＋', '－', '＠':
		return true
	}
	return false
}

// Write writes one row. It puts an apostrophe before any text that could start a formula, but leaves
// negative numbers unchanged. Flush also returns any error that Write returns, so checking Flush is
// enough.
func (t *CSV) Write(cells ...string) error {
	row := make([]string, len(cells))
	for i, cell := range cells {
		if strings.ContainsFunc(cell, isFormulaSign) && !plainNumber.MatchString(cell) {
			cell = formulaStart.ReplaceAllString(cell, "$1'$2")
		}
		row[i] = cell
	}
	return t.w.Write(row)
}

// Flush writes the buffered rows and returns the first error of any write.
func (t *CSV) Flush() error {
	t.w.Flush()
	return t.w.Error()
}
