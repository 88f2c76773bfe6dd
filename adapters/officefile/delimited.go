package officefile

import (
	"errors"
	"io"
	"regexp"
	"strings"

	"golang.org/x/text/encoding"

	"github.com/motcua/motcua/engine/i18n"
)

// maxRow is the maximum length of a row of delimited text, in bytes.
const maxRow = 1 << 20

// TextReader reads delimited text row by row: CSV (RFC 4180) with commas, semicolons or tabs, a pasted table, or a
// Markdown table. It needs a few megabytes of memory, however long the text is.
//
// Unlike encoding/csv, it never lets a quotation mark that was typed as text swallow the rows after it.
type TextReader struct {
	in        io.Reader // nil once everything has been read
	text      string    // not parsed yet; longer than maxRow, unless the input ends sooner
	separator byte
	row       Row
	line      int // the line on which the latest row begins
	nextLine  int
}

var (
	// otherFormat matches the start of a PDF, RTF, HTML or XML file, and binary data.
	otherFormat = regexp.MustCompile(`^\s*(?:%PDF|\{\\rtf|<[?!]|<\w+[\s>])|\x00`)
	// declaredSeparator matches a first line such as "sep=;", by which Excel learns the separator.
	declaredSeparator = regexp.MustCompile(`^"?(?i:sep)=([,;:|\t])"?(?:\r\n?|\n)`)
	markdown          = strings.NewReplacer("**", "", "<br>", " ")
)

// NewTextReader returns a reader for the text in r, which it decodes with [i18n.NewReader]. isHeading reports whether
// cells are column headings that the caller knows, and helps to find the separator.
func NewTextReader(r io.Reader, isHeading func(cells []string) bool) (*TextReader, error) {
	t := &TextReader{in: i18n.NewReader(r), nextLine: 1}
	err := t.fill()
	if otherFormat.MatchString(t.text[:min(len(t.text), 32)]) {
		return nil, ErrFormat
	}
	if err != nil {
		return nil, err
	}

	if declared := declaredSeparator.FindStringSubmatch(t.text); declared != nil {
		t.separator = declared[1][0]
		t.text = t.text[len(declared[0]):]
		t.nextLine++
	} else {
		t.separator = findSeparator(t.text[:min(len(t.text), maxRow)], isHeading)
	}
	return t, nil
}

// findSeparator returns the separator under which text looks most like tables. The best evidence is a row that has as
// many cells as the headings above it, because prose that is split at its commas can resemble headings too. In a tie, a
// separator that is rare in prose wins.
func findSeparator(text string, isHeading func([]string) bool) (best byte) {
	const fits, heads, splits = 2 * maxRow, maxRow, 1 // text has fewer rows than maxRow
	bestScore := -1
	for _, separator := range []byte("\t;|,") {
		trial := &TextReader{text: text, separator: separator}
		score, headings := 0, 0
		for row, err := trial.Read(); err == nil; row, err = trial.Read() {
			switch width := len(row.Cells); {
			case width == 1:
			case width == headings:
				score += fits
			case isHeading(row.Cells[:min(width, maxColumns)]):
				score += heads
				headings = width
			default:
				score += splits
			}
		}
		if score > bestScore {
			best, bestScore = separator, score
		}
	}
	return best
}

// fill reads more input unless t.text is certain to hold a whole row.
func (t *TextReader) fill() error {
	if t.in == nil || len(t.text) > maxRow {
		return nil
	}

	var more strings.Builder
	_, err := io.CopyN(&more, t.in, 2*maxRow)
	t.text += more.String()
	switch {
	case errors.Is(err, encoding.ErrInvalidUTF8):
		return i18n.NewError("line %d is not UTF-8 text, so its letters cannot be read; save the file as .xlsx or “CSV UTF-8”",
			t.nextLine+strings.Count(t.text, "\n"))
	case err == io.EOF: //nolint:errorlint // a wrapped EOF is a read that failed, not the end
		t.in = nil
		return nil
	}
	return err
}

// Line returns the line of the text on which the latest row begins. It is greater than Row.Line, the number that a
// spreadsheet program shows, if an earlier cell spans several lines.
func (t *TextReader) Line() int { return t.line }

// Read returns the next row, or [io.EOF] after the last. An empty line is a row with one empty cell. The next call
// reuses the row's Cells.
func (t *TextReader) Read() (Row, error) {
	if err := t.fill(); err != nil {
		return Row{}, err
	}
	if t.text == "" {
		return Row{}, io.EOF
	}

	t.row = Row{Line: t.row.Line + 1, Cells: t.row.Cells[:0]}
	t.line = t.nextLine
	for rest := t.text; ; rest = rest[1:] {
		cell, after, ok := t.cutCell(rest)
		if !ok {
			return Row{}, i18n.NewError("row %d has a quotation mark that is not closed; remove the mark, or save the file as .xlsx", t.row.Line)
		}
		if len(t.text)-len(after) > maxRow {
			return Row{}, ErrLarge
		}
		t.row.Cells = append(t.row.Cells, cell)

		rest = after
		if rest == "" || rest[0] != t.separator {
			t.nextLine += 1 + strings.Count(t.text[:len(t.text)-len(rest)], "\n")
			t.text = strings.TrimPrefix(strings.TrimPrefix(rest, "\r"), "\n")
			break
		}
	}

	if t.separator == '|' && len(t.row.Cells) > 1 && strings.TrimSpace(t.row.Cells[0]) == "" {
		return Row{Line: t.row.Line, Cells: markdownCells(t.row.Cells[1:])}, nil
	}
	return t.row, nil
}

// markdownCells removes the formatting from a row of a Markdown table, in place. The rule below the headings becomes an
// empty row.
func markdownCells(cells []string) []string {
	if strings.Trim(strings.Join(cells, ""), "-: ") == "" {
		return []string{""}
	}
	for i, cell := range cells {
		cells[i] = markdown.Replace(cell)
	}
	return cells
}

// endsCell reports whether text is empty, or begins with the separator or a line break.
func (t *TextReader) endsCell(text string) bool {
	return text == "" || text[0] == t.separator || text[0] == '\n' || text[0] == '\r'
}

// cutCell returns the first cell of text, and the text from the separator or line break after it. Quotation marks are
// ordinary characters unless they enclose the whole cell. ok is false if the cell opens a quotation and never ends it.
func (t *TextReader) cutCell(text string) (cell, rest string, ok bool) {
	end := 0
	for !t.endsCell(text[end:]) {
		end++
	}
	// A file may write ="007", which keeps Excel from reading the text as a number.
	opened, isQuoted := strings.CutPrefix(strings.TrimLeft(text, " ="), `"`)
	if !isQuoted {
		return text[:end], text[end:], true
	}

	inner, after, isClosed := cutQuoted(opened)
	after = strings.TrimLeft(after, " ")
	if isClosed && t.endsCell(after) && !t.liesBetweenDittos(inner) {
		return strings.ReplaceAll(inner, `""`, `"`), after, true
	}
	return text[:end], text[end:], IsDitto(text[:end]) || strings.Count(text[:end], `"`) > 1
}

// cutQuoted splits text around its first quotation mark that is not doubled.
func cutQuoted(text string) (inner, after string, found bool) {
	for after = text; ; after = after[1:] {
		_, after, found = strings.Cut(after, `"`)
		if !found {
			return "", "", false
		}
		if !strings.HasPrefix(after, `"`) {
			return text[:len(text)-len(after)-1], after, true
		}
	}
}

// liesBetweenDittos reports whether inner, the text between two quotation marks, shows that each mark is a cell of its
// own, and so a ditto mark.
func (t *TextReader) liesBetweenDittos(inner string) bool {
	inner = strings.Trim(inner, " ")
	if inner == "" || !t.endsCell(inner) || !t.endsCell(inner[len(inner)-1:]) {
		return false
	}
	// A real cell may be just a comma, or may begin and end with a line break.
	touchesSeparator := inner[0] == t.separator || inner[len(inner)-1] == t.separator
	return touchesSeparator && strings.ContainsAny(inner, "\t\r\n")
}
