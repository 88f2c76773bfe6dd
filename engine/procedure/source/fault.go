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

// Fault is one thing wrong, or with Warning doubtful, at a place in a file.
type Fault struct {
	File string // as the caller named it
	Line int    // from 1
	Col  int    // from 1, in characters
	procedure.Fault
	// Message are what is said in place of the words of the code, in district files.
	Message i18n.Text
}

// Text says what is wrong and what to do, without code and place.
func (f Fault) Text() i18n.Text {
	if f.Message.IsZero() {
		return f.Fault.Text()
	}
	return f.Message
}

// In writes the fault in one language, as "file:line:col path: Cnn what is
// wrong; what to do".
func (f Fault) In(l i18n.Lang) string {
	at := fmt.Sprintf("%s:%d:%d", f.File, f.Line, f.Col)
	if f.Path != "" {
		at += " " + f.Path
	}
	return sanitise(at + ": " + f.Code + " " + f.Text().In(l))
}

// sanitise replaces what would break the line, or hide or turn parts of it.
func sanitise(s string) string {
	return strings.Map(func(c rune) rune {
		if c == '\n' || isInvisible(c) {
			return '\ufffd'
		}
		return c
	}, s)
}

// String writes the fault in English.
func (f Fault) String() string { return f.In(i18n.EN) }

// Faults are all faults of a file, sorted by position, then code, then path.
type Faults []Fault

// ErrorCount counts the faults that are not warnings.
func (fs Faults) ErrorCount() int {
	n := 0
	for _, f := range fs {
		if !f.Warning {
			n++
		}
	}
	return n
}

// Err returns the faults as one error, nil when there are only warnings. The
// error has Text() i18n.Text, one fault a line.
func (fs Faults) Err() error {
	if fs.ErrorCount() == 0 {
		return nil
	}
	return &Error{Faults: fs}
}

// Error is a file that cannot be used.
type Error struct{ Faults Faults }

// Error writes all faults in English, one a line.
func (e *Error) Error() string { return e.Faults.lines(i18n.EN) }

// Text writes all faults in both languages, one a line.
func (e *Error) Text() i18n.Text {
	return i18n.Text{VI: e.Faults.lines(i18n.VI), EN: e.Faults.lines(i18n.EN)}
}

func (fs Faults) lines(l i18n.Lang) string {
	lines := make([]string, len(fs))
	for i, f := range fs {
		lines[i] = f.In(l)
	}
	return strings.Join(lines, "\n")
}

// sorted puts the faults in the order of the file and drops what is said twice.
func (fs Faults) sorted() Faults {
	slices.SortStableFunc(fs, func(a, b Fault) int {
		return cmp.Or(cmp.Compare(a.Line, b.Line), cmp.Compare(a.Col, b.Col),
			cmp.Compare(a.Code, b.Code), cmp.Compare(a.Path, b.Path), slices.Compare(a.Args, b.Args))
	})
	return slices.CompactFunc(fs, func(a, b Fault) bool {
		return a.Line == b.Line && a.Col == b.Col && a.Code == b.Code && a.Path == b.Path && slices.Equal(a.Args, b.Args) && a.Message == b.Message
	})
}

// Position is a place in a file, both from 1; Col counts characters.
type Position struct{ Line, Col int }

// Positions says where each path of a file stands: a key at its first
// character, an item of a list at its own. Paths are those of
// [procedure.Fault].
type Positions map[string]Position

// At returns the place of the path, or of the nearest thing around it that the
// file says; the beginning of the file if there is none.
func (p Positions) At(path string) Position {
	for path != "" {
		if at, ok := p[path]; ok {
			return at
		}
		path = path[:max(strings.LastIndexByte(path, '.'), 0)]
	}
	return Position{Line: 1, Col: 1}
}

func joinPath(path, name string) string {
	if path == "" {
		return name
	}
	return path + "." + name
}

// indexPath is the path of item i (from 0) of a list.
func indexPath(path string, i int) string { return joinPath(path, strconv.Itoa(i+1)) }

func lastKey(path string) string { return path[strings.LastIndexByte(path, '.')+1:] }

// excerpt shortens what is quoted in a fault and puts it on one line.
func excerpt(s string) string {
	s = strings.Map(func(c rune) rune {
		if unicode.IsControl(c) {
			return ' '
		}
		return c
	}, s)
	if r := []rune(s); len(r) > 80 {
		return string(r[:80]) + "…"
	}
	return s
}
