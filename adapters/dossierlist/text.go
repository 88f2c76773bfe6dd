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

	"github.com/motcua/motcua/engine/i18n"
)

// readBook reads a file, detecting the format from its content, not its name.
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
		return nil, i18n.NewError("tệp không phải danh sách; hãy xuất lại thành .xlsx hoặc .csv", "the file is not a list; export it again as .xlsx or .csv")
	case strings.HasPrefix(start, "<") && strings.Contains(start, "urn:schemas-microsoft-com:office:spreadsheet") &&
		!strings.Contains(start, "<html"):
		return readXML(text)
	case strings.HasPrefix(start, "<"):
		return readHTML(text)
	}
	return readCSV(text)
}

// decode returns the text of a file in UTF-8, UTF-16 or, failing that, Windows-1258, the
// old Vietnamese code page.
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
		b, _ = charmap.Windows1258.NewDecoder().Bytes(b) // cannot fail: every byte decodes
		return string(b)
	}
	b, _ = xunicode.UTF16(order, xunicode.UseBOM).NewDecoder().Bytes(b) // invalid input becomes U+FFFD
	return string(b)
}

// partialRuneLen returns the length of an incomplete UTF-8 sequence at the end of b.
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

// readCSV reads delimited text. It uses the separator that "sep=" declares, or else the
// first of semicolon, comma, tab and bar that yields a header row.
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
			if b.truncated { // the missing dossiers would be reported as closed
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
		out.truncated = len(cells) < width &&
			(slices.ContainsFunc(cells, codePattern.MatchString) || cells[0] != "" && strings.Trim(cells[0], "0123456789") == "")
		width = len(cells)
		line, _ := r.FieldPos(0)
		for i, c := range cells {
			if inner, ok := strings.CutPrefix(c, `="`); ok { // Excel's way to keep text from becoming a number
				c = strings.TrimSuffix(inner, `"`)
			}
			if err := out.put(line, i, c); err != nil {
				return nil, err
			}
		}
	}
}

// clean normalises a text for display and comparison: NFC, single spaces, none at the
// ends, and no control characters, invisible ones or look-alikes.
func clean(s string) string {
	simple := true // the common case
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
	return strings.Join(strings.Fields(i18n.Plain(s)), " ")
}

// fold reduces a heading to its lower-case letters and digits.
func fold(s string) string {
	return strings.Map(func(r rune) rune {
		if unicode.IsLetter(r) || unicode.IsDigit(r) {
			return unicode.ToLower(r)
		}
		return -1
	}, i18n.Plain(s))
}
