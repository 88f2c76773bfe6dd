package source

import (
	"regexp"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/procedure"
)

// Procedure reads and compiles a procedure. The machine is nil when some fault
// is not a warning; the definition is what could be read, never nil. file only
// names the file in faults.
//
// lookup returns the file of another procedure, which this one opens or whose
// result it needs, by its name; its error means that there is none. It is asked
// for slugs only, once for each name. A nil lookup knows no procedure.
func Procedure(file string, b []byte, lookup func(name string) ([]byte, error)) (*procedure.Machine, *procedure.Definition, Faults) {
	return Read(b).Compile(file, func(name string) *Parsed {
		if lookup == nil {
			return nil
		}
		other, err := lookup(name)
		if err != nil {
			return nil
		}
		return Read(other)
	})
}

// Parsed is the text of a procedure, read without looking at its meaning. It never
// changes, so a caller with many files may keep it and share it between goroutines.
type Parsed struct {
	// Definition is never nil; of a text that is no procedure it is empty.
	Definition *procedure.Definition

	reader      *reader
	isProcedure bool // reading got as far as the keys of a procedure
}

// Read parses the text of a procedure. Its faults are told by [Parsed.Compile].
func Read(b []byte) *Parsed {
	r, root := parseYAML("", b)
	p := &Parsed{Definition: &procedure.Definition{}, reader: r}
	switch {
	case root == nil:
	case root.kind != mapNode:
		r.expected(root, "", wantMap)
	case !slices.ContainsFunc(root.pairs, func(p pair) bool { return p.key.text == "open" || p.key.text == "states" }):
		r.expected(root, "", wantProcedure) // a district's file, say, has all keys wrong
	default:
		r.sections, p.isProcedure = sections, true
		procedureKeys(p.Definition).decode(r, root, "")
	}
	return p
}

// Compile is [Procedure] for texts that are parsed already. lookup returns nil for a
// procedure that it does not know.
func (p *Parsed) Compile(file string, lookup func(name string) *Parsed) (*procedure.Machine, *procedure.Definition, Faults) {
	r, d := p.reader, p.Definition
	faults := r.faultsOf(file)
	if !p.isProcedure {
		return nil, d, faults.sorted()
	}
	found := make([]procedure.Fault, 0, len(faults)+len(r.misspelt))
	for _, f := range faults {
		found = append(found, f.Fault)
	}
	for _, path := range r.misspelt {
		found = append(found, procedure.Fault{Code: "C04", Path: path})
	}
	others := &related{lookup: lookup, definitions: map[string]*procedure.Definition{}, broken: map[string]bool{}}
	m, more := procedure.Compile(d, others.find, found...)
	for _, f := range more {
		f.Hint = hintFor(d, f, others.broken)
		pos := r.positions.At(f.Path)
		faults = append(faults, Fault{File: file, Line: pos.Line, Col: pos.Col, Fault: f})
	}
	return m, d, faults.sorted()
}

// Parse reads a procedure without looking at its meaning. The definition is
// never nil; of a file that is no YAML it is empty.
func Parse(file string, b []byte) (*procedure.Definition, Positions, Faults) {
	p := Read(b)
	return p.Definition, p.reader.positions, p.reader.faultsOf(file).sorted()
}

// faultsOf are the faults of the text as those of a file that has it.
func (r *reader) faultsOf(file string) Faults {
	faults := slices.Clone(r.faults)
	for i := range faults {
		faults[i].File = file
	}
	return faults
}

// related finds the procedures that one names and reads each once.
type related struct {
	lookup      func(string) *Parsed
	definitions map[string]*procedure.Definition
	broken      map[string]bool // there, but with faults of its own
}

func (k *related) find(name string) *procedure.Definition {
	if d, known := k.definitions[name]; known {
		return d
	}
	k.definitions[name] = nil
	if !validProcedureName.MatchString(name) {
		return nil
	}
	switch p := k.lookup(name); {
	case p == nil:
	case p.reader.faults.ErrorCount() > 0:
		k.broken[name] = true
	default:
		k.definitions[name] = p.Definition
	}
	return k.definitions[name]
}

// validProcedureName matches the names that may be looked up as procedures, and so may become part of a file name.
var validProcedureName = regexp.MustCompile(`^[a-z][a-z0-9-]{0,63}$`)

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
