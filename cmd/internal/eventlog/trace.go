package eventlog

import (
	"slices"
	"strings"
)

// Trace is one case of an event log, with its attributes and its events. A [Log] reuses the same Trace for each case,
// so a caller that keeps a trace must copy it.
type Trace struct {
	Index  int // the case's position in the file, from 0
	Attrs  []Attribute
	Events []Event
}

// ID returns the case's ID, which is its concept:name attribute, or "" if it has no ID.
func (t *Trace) ID() string { return textOf(t.Attrs, "concept:name") }

// clone returns a deep copy of t, which stays valid after the reader has moved on to the next trace.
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

// Event is one event of a case in an event log. Its activity, time and unit are among its attributes.
type Event struct {
	Seq   int // the event's position within its case, in file order, from 0
	Line  int // the line number in the file, or 0 if unknown
	Attrs []Attribute
}

// Kind is the type of an attribute, as the file declares it.
type Kind uint8

// The attribute types that XES defines. A List holds ordered elements, and a Container holds unordered attributes.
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

// Attribute is a key and value that describes an event or a case. Children holds the elements of a list or a container.
// For other kinds, Children holds attributes that describe this attribute. A child never counts as an attribute of the
// event itself.
type Attribute struct {
	Key      string
	Kind     Kind
	Text     string // the value as written, empty for lists and containers
	NoValue  bool   // the file gives no value, which differs from an empty value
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

// lastText returns the value of the last attribute with the given key. ok is false if there is no such attribute, or if
// that attribute has no value.
func lastText(attrs []Attribute, key string) (text string, ok bool) {
	for _, attr := range slices.Backward(attrs) {
		if attr.Key == key {
			return attr.Text, !attr.NoValue
		}
	}
	return "", false
}

// textOf returns the value of the first attribute with the given key, or "" if there is no such attribute.
func textOf(attrs []Attribute, key string) string {
	a, _ := find(attrs, key)
	return a.Text
}

// isMissing reports whether text is empty, or is a placeholder that event logs use when a unit or a person is unknown.
func isMissing(text string) bool {
	switch strings.TrimSpace(text) {
	case "", "-", "EMPTY", "UNKNOWN", "MISSING", "NA", "NaN", "nan", "?":
		return true
	}
	return false
}
