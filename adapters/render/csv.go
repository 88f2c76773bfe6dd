package render

import (
	"encoding/csv"
	"io"
	"regexp"
	"strings"
)

// ByteOrderMark begins every CSV file that motcua exports. Without it, Excel does not recognise the text as UTF-8, and
// garbles Vietnamese letters.
const ByteOrderMark = "\ufeff"

// CSV is a CSV writer whose output is safe to open in a spreadsheet program. It escapes any text that could be run as a
// formula (CSV injection). Every CSV file that motcua exports is written with it.
type CSV struct{ w *csv.Writer }

// NewCSV returns a CSV that writes to out. Rows are buffered, so the caller must call [CSV.Flush].
func NewCSV(out io.Writer) *CSV { return &CSV{csv.NewWriter(out)} }

var (
	// formulaStart matches the places in a cell where a spreadsheet program could see the start of a formula. These are
	// not only at the start of the cell: with Vietnamese settings, Excel splits a line at semicolons and ignores the
	// quotes.
	formulaStart = regexp.MustCompile(`(^|[;\t\r\n])([\pZ"]*[-=+@＝＋－＠])`)
	plainNumber  = regexp.MustCompile(`^-[0-9]+(\.[0-9]+)?$`)
)

// isFormulaSign reports whether c can start a spreadsheet formula. It is a fast check that lets most cells skip the
// regular expression formulaStart, so both must list the same characters.
func isFormulaSign(c rune) bool {
	switch c {
	case '-', '=', '+', '@', '＝', '＋', '－', '＠':
		return true
	}
	return false
}

// Write writes one row. It puts an apostrophe before any text that could start a formula, so "=A1" becomes "'=A1".
// Negative numbers are left unchanged. [CSV.Flush] reports any error from Write again, so it is enough to check Flush.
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
