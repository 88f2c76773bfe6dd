package source

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/procedure"
)

// Diagnostic is an error or a warning at a position in a file.
type Diagnostic struct {
	File string // as the caller named it
	Line int    // from 1
	Col  int    // from 1, in characters
	procedure.Diagnostic
	// Message, if set, replaces the standard message of the code.
	Message i18n.Text
}

// Text returns the problem and its remedy, without the code or position.
func (f Diagnostic) Text() i18n.Text {
	if f.Message.IsZero() {
		return f.Diagnostic.Text()
	}
	return f.Message
}

// Generated is the name of a file that was made from Go values, and that nobody can open. Its errors are formatted
// without a line, as "path: problem; remedy".
const Generated = "(generated)"

// In formats the error or warning in one language, as "file:line:col path: Cnn problem; remedy". A warning about a
// whole file has no code, and is formatted as "file: text".
func (f Diagnostic) In(l i18n.Lang) string { return f.line(f.Text().In(l)) }

// line puts the position and the code before the text of the fault, in any language.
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

// sanitise replaces characters that would break the line, or hide or reorder parts of it.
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

// Error is the error of a file that cannot be used.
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

// sorted sorts the faults in file order, in place, and removes duplicates.
func (fs Diagnostics) sorted() Diagnostics {
	slices.SortStableFunc(fs, compareDiagnostics)
	return slices.CompactFunc(fs, func(a, b Diagnostic) bool {
		return compareDiagnostics(a, b) == 0 && a.Message.Equal(b.Message)
	})
}

// compareDiagnostics orders faults by position, code, path and arguments.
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

// Positions maps each path of a file to the first character of its key or list item. Paths are
// those of [procedure.Fault].
type Positions map[string]Position

// At returns the position of path, or of its longest prefix that is in the file. If there is
// none, it returns the start of the file.
func (p Positions) At(path string) Position {
	for path != "" {
		if at, ok := p[path]; ok {
			return at
		}
		path = parentPath(path)
	}
	return Position{Line: 1, Col: 1}
}

// has reports whether path itself is in the file.
func (p Positions) has(path string) bool { return p[path] != Position{} }

// parentPath returns a path without its last key, or "" if it has only one.
func parentPath(path string) string { return path[:max(strings.LastIndexByte(path, '.'), 0)] }

func joinPath(path, name string) string {
	if path == "" {
		return name
	}
	return path + "." + name
}

// indexPath returns the path of item i (from 0) of a list. Paths count from 1.
func indexPath(path string, i int) string { return joinPath(path, strconv.Itoa(i+1)) }

func lastKey(path string) string { return path[strings.LastIndexByte(path, '.')+1:] }

// excerpt shortens s and puts it on one line, for quoting in a fault.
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
