package source

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/i18n"
)

// Diagnostic is an error or a warning at a position in a file.
type Diagnostic struct {
	File string // the file name that the caller supplied
	Line int    // counted from 1
	Col  int    // counted from 1, in characters
	procedure.Diagnostic
	// Message, if set, replaces the standard message for the diagnostic's Code.
	Message i18n.Text
}

// Text returns the message, which describes the problem and how to fix it. The message does not include the code or
// position.
func (f Diagnostic) Text() i18n.Text {
	if f.Message.IsZero() {
		return f.Diagnostic.Text()
	}
	return f.Message
}

// Generated is the file name to use for YAML that a program generated and that the user cannot open. Diagnostics for
// such a file omit the position and code, and are formatted as "path: message".
const Generated = "(generated)"

// In formats the diagnostic in the given language, as "file:line:col path: code message". A warning about a whole file
// has no code, and is formatted as "file: message".
func (f Diagnostic) In(l i18n.Lang) string { return f.line(f.Text().In(l)) }

// line formats the diagnostic as one line of output, such as "permit.yaml:3:1 title: C05 message". text is the message,
// already translated.
//
// For a generated file, the position and code are omitted, because the user cannot open the file. They are also omitted
// from a warning about a whole file.
func (f Diagnostic) line(text string) string {
	if f.File == Generated {
		return sanitise(strings.TrimPrefix(f.Path+": ", ": ") + text)
	}
	if f.Code == "" {
		return sanitise(f.File + ": " + text)
	}

	at := fmt.Sprintf("%s:%d:%d", f.File, f.Line, f.Col)
	if f.Path != "" {
		at += " " + f.Path
	}
	return sanitise(at + ": " + f.Code + " " + text)
}

// sanitise replaces newlines and invisible characters with U+FFFD. Diagnostics quote text from the file, and such
// characters could otherwise split, hide or reorder parts of the message.
func sanitise(s string) string {
	return strings.Map(func(c rune) rune {
		if c == '\n' || isInvisible(c) {
			return '\ufffd'
		}
		return c
	}, s)
}

// String formats the error or warning in English.
func (f Diagnostic) String() string { return f.In(i18n.EN) }

// Diagnostics are the errors and warnings of a file, sorted by position, code and path.
type Diagnostics []Diagnostic

// ErrorCount returns the number of errors, without the warnings.
func (fs Diagnostics) ErrorCount() int {
	n := 0
	for _, f := range fs {
		if !f.Warning {
			n++
		}
	}
	return n
}

// Err returns the list as an *[Error], or nil if there are only warnings.
func (fs Diagnostics) Err() error {
	if fs.ErrorCount() == 0 {
		return nil
	}
	return &Error{Diagnostics: fs}
}

// Error is returned for a file that has errors. It holds all of the file's diagnostics, including warnings.
type Error struct{ Diagnostics Diagnostics }

// Error lists the errors and warnings in English, one per line.
func (e *Error) Error() string { return e.Text().EN }

// Text lists the errors and warnings in both languages, one per line.
func (e *Error) Text() i18n.Text {
	return i18n.Compose(e.Diagnostics.lines)
}

func (fs Diagnostics) lines(in func(i18n.Text) string) string {
	lines := make([]string, len(fs))
	for i, f := range fs {
		lines[i] = f.line(in(f.Text()))
	}
	return strings.Join(lines, "\n")
}

// sorted sorts the diagnostics by their position in the file, and returns them without duplicates. It modifies the
// receiver's elements in place.
func (fs Diagnostics) sorted() Diagnostics {
	slices.SortStableFunc(fs, compareDiagnostics)
	return slices.CompactFunc(fs, func(a, b Diagnostic) bool {
		return compareDiagnostics(a, b) == 0 && a.Message.Equal(b.Message)
	})
}

func compareDiagnostics(a, b Diagnostic) int {
	return cmp.Or(
		cmp.Compare(a.Line, b.Line),
		cmp.Compare(a.Col, b.Col),
		cmp.Compare(a.Code, b.Code),
		cmp.Compare(a.Path, b.Path),
		slices.Compare(a.Args, b.Args),
	)
}

// Position is a line and a column, both counted from 1. Col counts characters.
type Position struct{ Line, Col int }

// Positions maps each path in a YAML file, such as "states.sign.owner", to the position at which its key or list item
// begins. The paths have the same format as in [procedure.Diagnostic].
type Positions map[string]Position

// At returns the position of path. If the file lacks that path, At returns the position of the nearest enclosing key,
// or otherwise the start of the file.
func (p Positions) At(path string) Position {
	for path != "" {
		if at, ok := p[path]; ok {
			return at
		}
		path = parentPath(path)
	}
	return Position{Line: 1, Col: 1}
}

// has reports whether the file contains exactly this path.
func (p Positions) has(path string) bool { return p[path] != Position{} }

// parentPath removes the last key from a path, so "a.b.c" yields "a.b", and "a" yields "".
func parentPath(path string) string { return path[:max(strings.LastIndexByte(path, '.'), 0)] }

func joinPath(path, name string) string {
	if path == "" {
		return name
	}
	return path + "." + name
}

// indexPath returns the path of the item with index i in the list at path. Paths number items from 1, so
// indexPath("leave", 0) is "leave.1".
func indexPath(path string, i int) string { return joinPath(path, strconv.Itoa(i+1)) }

func lastKey(path string) string { return path[strings.LastIndexByte(path, '.')+1:] }

// excerpt prepares text from a file for quoting in a diagnostic. It replaces control characters with spaces, and
// truncates the text after 80 characters.
func excerpt(s string) string {
	s = strings.Map(func(c rune) rune {
		if unicode.IsControl(c) {
			return ' '
		}
		return c
	}, s)

	const maxRunes = 80
	if runes := []rune(s); len(runes) > maxRunes {
		return string(runes[:maxRunes]) + "…"
	}
	return s
}
