package render

import (
	"encoding/csv"
	"io"
	"regexp"
	"strings"
)

// CSV writes a table that is safe to open in a spreadsheet: no cell can be a formula. Every table
// that motcua exports goes through it.
type CSV struct{ w *csv.Writer }

// NewCSV returns a table that writes to out. The caller must flush it.
func NewCSV(out io.Writer) *CSV { return &CSV{csv.NewWriter(out)} }

var (
	// formulaStart matches where a spreadsheet may see a formula begin. With Vietnamese settings Excel
	// splits a line at semicolons and ignores our quotes, so that is not only at the start of a cell.
	formulaStart = regexp.MustCompile(`(^|[;\t\r\n])([\pZ"]*[-=+@＝＋－＠])`)
	plainNumber  = regexp.MustCompile(`^-[0-9]+(\.[0-9]+)?$`)
)

// isFormulaSign reports whether formulaStart can end in a character. Most cells have none, and that is quick to see.
func isFormulaSign(c rune) bool {
	return c == '-' || c == '=' || c == '+' || c == '@' || c == '＝' || c == '＋' || c == '－' || c == '＠'
}

// Write writes a row, with an apostrophe before whatever could begin a formula. An error is also
// returned by Flush.
func (t *CSV) Write(cells ...string) error {
	row := make([]string, len(cells))
	for i, cell := range cells {
		if row[i] = cell; strings.ContainsFunc(cell, isFormulaSign) && !plainNumber.MatchString(cell) {
			row[i] = formulaStart.ReplaceAllString(cell, "$1'$2")
		}
	}
	return t.w.Write(row)
}

// Flush writes what is buffered, and returns the first error of the table.
func (t *CSV) Flush() error {
	t.w.Flush()
	return t.w.Error()
}
