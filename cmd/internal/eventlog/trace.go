package eventlog

import (
	"slices"
	"strings"
)

// Trace is one case with its events. The reader reuses it, so a caller that keeps a
// trace must copy it.
type Trace struct {
	Index  int // position in the file, from 0
	Attrs  []Attribute
	Events []Event
}

// ID returns the case id byte for byte, or "" if the file has none.
func (t *Trace) ID() string { return textOf(t.Attrs, "concept:name") }

// clone returns a copy of t that stays valid when the reader goes on to the next trace.
func (t *Trace) clone() *Trace {
	events := slices.Clone(t.Events)
	for i := range events {
		events[i].Attrs = cloneAttributes(events[i].Attrs)
	}
	return &Trace{Index: t.Index, Attrs: cloneAttributes(t.Attrs), Events: events}
}

func cloneAttributes(attrs []Attribute) []Attribute {
	attrs = slices.Clone(attrs)
	for i := range attrs {
		attrs[i].Children = cloneAttributes(attrs[i].Children)
	}
	return attrs
}

// Event is one event of a trace.
type Event struct {
	Seq   int // position in the trace in file order, from 0
	Line  int // in the file; 0 if unknown
	Attrs []Attribute
}

// Kind is the type of an attribute, as the file declares it.
type Kind uint8

// The kinds of XES. A list is ordered; a container is a bag of keys.
const (
	String Kind = iota
	Date
	Int
	Float
	Boolean
	ID
	List
	Container
)

var kindNames = [...]string{"string", "date", "int", "float", "boolean", "id", "list", "container"}

// String returns the XES name of the kind.
func (k Kind) String() string { return kindNames[k] }

func kindOf(element string) (Kind, bool) {
	for k, name := range kindNames {
		if element == name {
			return Kind(k), true
		}
	}
	return 0, false
}

// Attribute is a key and its value as written in the file. Children are the elements of
// a list or container, or meta-attributes of the attribute itself. They are never
// attributes of the event.
type Attribute struct {
	Key      string
	Kind     Kind
	Text     string // the value as written, empty for lists and containers
	NoValue  bool   // the file has no value, not even an empty one
	Children []Attribute
}

func find(attrs []Attribute, key string) (Attribute, bool) {
	for _, a := range attrs {
		if a.Key == key {
			return a, true
		}
	}
	return Attribute{}, false
}

// lastText returns the text of the last attribute with a key. ok is false if there is
// none or it has no value.
func lastText(attrs []Attribute, key string) (text string, ok bool) {
	for i := len(attrs) - 1; i >= 0; i-- {
		if attrs[i].Key == key {
			return attrs[i].Text, !attrs[i].NoValue
		}
	}
	return "", false
}

func textOf(attrs []Attribute, key string) string {
	a, _ := find(attrs, key)
	return a.Text
}

// isMissing reports whether the text of a unit or a person is one of the markers
// that logs use for "none".
func isMissing(text string) bool {
	switch strings.TrimSpace(text) {
	case "", "-", "EMPTY", "UNKNOWN", "MISSING", "NA", "NaN", "nan", "?":
		return true
	}
	return false
}
