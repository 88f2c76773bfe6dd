package i18n

import (
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"
)

// key identifies a message in a catalogue of translations.
type key struct {
	context string // msgctxt
	id      string // msgid
}

// entry is one message with its translation, as read from a gettext PO file. The entry with the zero key is the file's
// header.
type entry struct {
	key
	plural   string   // msgid_plural, or ""
	forms    []string // msgstr, or msgstr[0], msgstr[1] and so on
	comments []string // the lines above the entry, each with its "#"
	line     int      // the line number of msgid; 0 until msgid has been read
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

// isTranslated reports whether the entry has a non-empty translation for each of its plural forms.
func (e *entry) isTranslated() bool { return !slices.Contains(e.forms, "") }

// lineError is a mistake at a given line of a PO file. Its message is translated only when it is shown, because the
// error may occur while the built-in translations are still being loaded.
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

// readPO parses a gettext PO file, and returns its entries in order. It skips obsolete entries, which are marked "#~".
// It checks only the syntax.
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

// poReader holds the state of parsing a gettext PO file line by line.
type poReader struct {
	entries []*entry // the finished entries
	line    int      // the number of the current line

	entry       *entry  // the entry that is being read
	keyword     string  // the entry's latest keyword, such as "msgid", or "" before the first
	keywordLine int     // the line number of that keyword
	value       *string // the field for that keyword, to which continuation lines are appended
}

// readLine parses one line of a PO file: a comment, a keyword followed by a string, or a string that continues the
// previous line. The line must already be trimmed.
func (r *poReader) readLine(line string) error {
	switch {
	case line == "":
		return nil
	case line[0] == '#':
		r.readComment(line)
		return nil
	case line[0] == '"' && r.value != nil: // a continuation line; if no keyword came before it, it is rejected below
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

// readComment finishes the current entry if it is complete, and saves the comment line for the entry that follows.
func (r *poReader) readComment(line string) {
	r.finishEntry()
	if strings.HasPrefix(line, "#~") {
		r.entry.comments = nil // the comments so far, including any fuzzy flag, belong to this obsolete entry
		return
	}
	r.entry.comments = append(r.entry.comments, line)
}

// readKeyword handles a keyword of a PO file, such as msgid or msgstr. It points r.value to the field that will receive
// the strings that follow. It returns an error if the keyword is unknown or out of order.
func (r *poReader) readKeyword(keyword string) error {
	// Either keyword can begin a new entry. For a msgid that follows a msgctxt, finishEntry does nothing, because the
	// entry has no msgstr yet.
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
	case keyword == r.expected(): // the next msgstr or msgstr[N]; an expected msgid was handled above
		e.forms = append(e.forms, "")
		r.value = &e.forms[len(e.forms)-1]
	default:
		return errorAt(r.line, "expected %s at the start of the line", r.expected())
	}

	r.keyword = keyword
	r.keywordLine = r.line
	return nil
}

// expected returns the next keyword that the PO file requires, such as "msgstr" after "msgid", or "msgstr[1]" after
// "msgstr[0]". It never returns the optional keywords "msgctxt" and "msgid_plural".
func (r *poReader) expected() string {
	switch r.keyword {
	case "", "msgctxt", "msgstr":
		return "msgid"
	case "msgid":
		return "msgstr"
	}
	return "msgstr[" + strconv.Itoa(len(r.entry.forms)) + "]"
}

// readString unquotes a string from a PO file, and appends it to the value of the current keyword, such as msgid or
// msgstr.
func (r *poReader) readString(quoted string) error {
	s, ok := unquotePO(quoted)
	if !ok {
		return errorAt(r.line, `expected a text in double quotes; inside it, write \" for a quote and \\ for a backslash`)
	}
	*r.value += s
	return nil
}

// unquotePO removes the double quotes from a string in a PO file, and decodes its escapes. It returns false if the
// string is malformed or is not valid UTF-8.
func unquotePO(quoted string) (string, bool) {
	s, err := strconv.Unquote(quoted)
	if err != nil {
		return "", false
	}

	// Unquote also accepts single quotes and backquotes, and escapes that make invalid UTF-8.
	return s, quoted[0] == '"' && utf8.ValidString(s)
}

// finishEntry appends the current entry to r.entries, and begins a new entry. It does nothing if the current entry is
// incomplete because it has no msgstr yet.
func (r *poReader) finishEntry() {
	if len(r.entry.forms) == 0 {
		return
	}
	r.entries = append(r.entries, r.entry)
	r.entry = &entry{}
	r.keyword = ""
	r.value = nil
}
