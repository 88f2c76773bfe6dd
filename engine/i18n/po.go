package i18n

import (
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"
)

// key identifies a message, and its entry in a catalogue.
type key struct {
	context string // msgctxt
	id      string // msgid
}

// entry is one entry of a PO file. The header is the entry with the zero key.
type entry struct {
	key
	plural   string   // msgid_plural, or ""
	forms    []string // msgstr, or msgstr[0], msgstr[1] and so on
	comments []string // the lines above the entry, each with its "#"
	line     int      // where msgid stands; 0 until it has been read
}

// isFuzzy reports whether a translator or a tool has marked the entry as needing review.
func (e *entry) isFuzzy() bool {
	for _, comment := range e.comments {
		flags, ok := strings.CutPrefix(comment, "#,")
		if !ok {
			continue
		}
		for flag := range strings.SplitSeq(flags, ",") {
			if strings.TrimSpace(flag) == "fuzzy" {
				return true
			}
		}
	}
	return false
}

// isTranslated reports whether every form of the entry has been filled in.
func (e *entry) isTranslated() bool { return !slices.Contains(e.forms, "") }

// lineError is a mistake in a PO file. Its message is translated only when it is shown, because
// the built-in catalogue cannot be used while it is being read.
type lineError struct {
	line int
	msg  Msg
	args []any
}

func errorAt(line int, msg Msg, args ...any) error {
	return &lineError{line: line, msg: msg, args: args}
}

func (e *lineError) Error() string { return e.Text().EN }
func (e *lineError) Text() Text    { return T("line %d: %s", e.line, T(e.msg, e.args...)) }

// readPO returns the entries of a PO file in their order, without the obsolete ones. It checks only the syntax.
func readPO(po string) ([]*entry, error) {
	r := poReader{entry: &entry{}}
	for line := range strings.Lines(po) {
		r.line++
		if err := r.readLine(strings.TrimSpace(line)); err != nil {
			return nil, err
		}
	}

	r.finishEntry()
	if r.keyword != "" {
		return nil, errorAt(r.keywordLine, "the entry has no msgstr")
	}
	return r.entries, nil
}

// poReader reads a PO file line by line.
type poReader struct {
	entries []*entry // the finished entries
	line    int      // the number of the current line

	entry       *entry  // the entry that is being read
	keyword     string  // its latest keyword, or "" before the first
	keywordLine int     // where that keyword stands
	value       *string // the field of that keyword, which further strings continue
}

func (r *poReader) readLine(line string) error {
	switch {
	case line == "":
		return nil
	case line[0] == '#':
		r.readComment(line)
		return nil
	case line[0] == '"' && r.value != nil: // it continues a value; without a keyword before it, it is refused below
		return r.readString(line)
	}

	// Any other line is a keyword followed by a string.
	end := strings.IndexAny(line, " \t\"")
	if end < 0 { // the string is missing, which readString reports if the keyword is valid
		end = len(line)
	}

	if err := r.readKeyword(line[:end]); err != nil {
		return err
	}
	return r.readString(strings.TrimSpace(line[end:]))
}

func (r *poReader) readComment(line string) {
	r.finishEntry()
	if strings.HasPrefix(line, "#~") {
		r.entry.comments = nil // they belong to this obsolete entry, and so does a fuzzy mark
		return
	}
	r.entry.comments = append(r.entry.comments, line)
}

// readKeyword selects the field that the following strings fill. The keywords of an entry have a fixed order.
func (r *poReader) readKeyword(keyword string) error {
	// Either keyword may begin the next entry. A msgid after a msgctxt does not, because that entry has no msgstr yet.
	if keyword == "msgctxt" || keyword == "msgid" {
		r.finishEntry()
	}

	e := r.entry
	switch {
	case keyword == "msgctxt" && r.keyword == "":
		r.value = &e.context
	case keyword == "msgid" && e.line == 0:
		e.line = r.line
		r.value = &e.id
	case keyword == "msgid_plural" && r.keyword == "msgid":
		r.value = &e.plural
	case keyword == r.expected(): // the one msgstr that may come next; an expected msgid was taken above
		e.forms = append(e.forms, "")
		r.value = &e.forms[len(e.forms)-1]
	default:
		return errorAt(r.line, "expected %s at the start of the line", r.expected())
	}

	r.keyword = keyword
	r.keywordLine = r.line
	return nil
}

// expected returns the keyword that usually comes next.
func (r *poReader) expected() string {
	switch r.keyword {
	case "", "msgctxt", "msgstr":
		return "msgid"
	case "msgid":
		return "msgstr"
	}
	return "msgstr[" + strconv.Itoa(len(r.entry.forms)) + "]"
}

// readString appends a quoted string to the value of the current keyword.
func (r *poReader) readString(quoted string) error {
	if !utf8.ValidString(quoted) {
		return errorAt(r.line, "the text is not in UTF-8; save the file in that encoding")
	}

	s, ok := unquotePO(quoted)
	if !ok {
		return errorAt(r.line, `expected a text in double quotes; inside it, write \" for a quote and \\ for a backslash`)
	}
	*r.value += s
	return nil
}

// unquotePO returns the text of a string in double quotes, and whether it is valid.
func unquotePO(quoted string) (string, bool) {
	s, err := strconv.Unquote(quoted)
	if err != nil {
		return "", false
	}

	// Unquote also accepts single quotes and backquotes, and escapes that make invalid UTF-8.
	return s, quoted[0] == '"' && utf8.ValidString(s)
}

// finishEntry begins a new entry if the current one has a msgstr.
func (r *poReader) finishEntry() {
	if len(r.entry.forms) == 0 {
		return
	}
	r.entries = append(r.entries, r.entry)
	r.entry = &entry{}
	r.keyword = ""
	r.value = nil
}
