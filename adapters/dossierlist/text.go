package dossierlist

import (
	"bytes"
	"encoding/csv"
	"errors"
	"io"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"golang.org/x/text/encoding/charmap"
	xunicode "golang.org/x/text/encoding/unicode"
	"golang.org/x/text/unicode/norm"
)

// readBook finds out by its content what a file is, whatever its name says.
func readBook(b []byte) (*book, error) {
	switch {
	case len(b) > maxFile:
		return nil, errLarge
	case bytes.HasPrefix(b, []byte("PK")):
		return readXLSX(b)
	case bytes.HasPrefix(b, []byte("\xD0\xCF\x11\xE0")):
		return readXLS(b)
	}
	text := decode(b)
	start := strings.ToLower(strings.TrimSpace(text[:min(len(text), 4096)]))
	switch {
	case strings.ContainsRune(start, 0):
		return nil, newError("tệp không phải danh sách; hãy xuất lại thành .xlsx hoặc .csv", "the file is no list; export it again as .xlsx or .csv")
	case strings.HasPrefix(start, "<") && strings.Contains(start, "urn:schemas-microsoft-com:office:spreadsheet") && !strings.Contains(start, "<html"):
		return readXML(text)
	case strings.HasPrefix(start, "<"):
		return readHTML(text)
	}
	return readCSV(text)
}

// decode gives the text of a file in UTF-8, UTF-16 or, failing that, the old
// code page of Windows for Vietnamese.
func decode(b []byte) string {
	order := xunicode.LittleEndian
	half := len(b) / 2
	switch {
	case bytes.HasPrefix(b, []byte("\xEF\xBB\xBF")):
		return string(b[3:])
	case bytes.HasPrefix(b, []byte("\xFE\xFF")), half > 0 && b[0] == 0 && b[1] != 0:
		order = xunicode.BigEndian
	case bytes.HasPrefix(b, []byte("\xFF\xFE")), half > 0 && b[1] == 0 && b[0] != 0:
	case utf8.Valid(b[:len(b)-partialRuneLen(b)]):
		return string(b)
	default:
		b, _ = charmap.Windows1258.NewDecoder().Bytes(b) // every byte is a letter of it
		return string(b)
	}
	b, _ = xunicode.UTF16(order, xunicode.UseBOM).NewDecoder().Bytes(b) // what is none becomes U+FFFD
	return string(b)
}

// partialRuneLen gives the length of a letter at the end that is not whole.
func partialRuneLen(b []byte) int {
	for i := 1; i <= min(len(b), utf8.UTFMax-1); i++ {
		if utf8.RuneStart(b[len(b)-i]) {
			if utf8.FullRune(b[len(b)-i:]) {
				return 0
			}
			return i
		}
	}
	return 0
}

// readCSV reads text whose cells are parted by whatever makes a list of it:
// what "sep=" says, else semicolons, commas, tabs or bars.
func readCSV(text string) (*book, error) {
	separators := ";,\t|"
	if first, rest, _ := strings.Cut(text, "\n"); len(first) >= 5 && strings.EqualFold(first[:4], "sep=") {
		separators, text = first[4:5], rest
	}
	if !strings.Contains(text, "\n") {
		text = strings.ReplaceAll(text, "\r", "\n")
	}
	for line := range strings.Lines(text) {
		if len(line) > maxLine {
			return nil, errLarge
		}
	}
	var best *book
	for _, separator := range separators {
		b, err := splitCSV(text, separator)
		if err != nil {
			return nil, err
		}
		if best == nil || b.cells > best.cells {
			best = b
		}
		if b.hasHeadings() {
			if b.truncated { // what is missing would be said to have left the list
				return nil, errDamaged
			}
			return b, nil
		}
	}
	return best, nil
}

func splitCSV(text string, separator rune) (*book, error) {
	out := &book{}
	r := csv.NewReader(strings.NewReader(text))
	r.Comma, r.FieldsPerRecord, r.LazyQuotes, r.ReuseRecord = separator, -1, true, true
	width := 0
	for {
		cells, err := r.Read()
		if errors.Is(err, io.EOF) {
			out.truncated = out.truncated && !strings.HasSuffix(text, "\n")
			return out, nil
		}
		if err != nil {
			return nil, errDamaged
		}
		out.truncated = len(cells) < width && (slices.ContainsFunc(cells, codePattern.MatchString) || cells[0] != "" && strings.Trim(cells[0], "0123456789") == "")
		width = len(cells)
		line, _ := r.FieldPos(0)
		for i, c := range cells {
			if inner, ok := strings.CutPrefix(c, `="`); ok { // a text that must not become a number
				c = strings.TrimSuffix(inner, `"`)
			}
			if err := out.put(line, i, c); err != nil {
				return nil, err
			}
		}
	}
}

// clean gives a text as it is repeated and compared: letters composed, blanks
// of every kind single, none at the ends, nothing that a screen would obey.
func clean(s string) string {
	simple := true // and most are
	for i := 0; i < len(s) && simple; i++ {
		simple = s[i] > ' ' && s[i] < 0x7f || s[i] == ' ' && i > 0 && i < len(s)-1 && s[i-1] != ' '
	}
	if simple {
		return s
	}
	s = strings.Map(func(r rune) rune {
		if unicode.In(r, unicode.Cc, unicode.Cf) && !unicode.IsSpace(r) {
			return -1
		}
		return r
	}, s)
	return norm.NFC.String(strings.Join(strings.Fields(s), " "))
}

// fold gives a heading as headings are compared: letters and figures, small.
func fold(s string) string {
	return strings.Map(func(r rune) rune {
		if unicode.IsLetter(r) || unicode.IsDigit(r) {
			return unicode.ToLower(r)
		}
		return -1
	}, norm.NFC.String(s))
}
