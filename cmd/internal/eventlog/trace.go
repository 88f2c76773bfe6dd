package eventlog

import (
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/calendar"
)

// Trace is one case with its events. The reader reuses it, so a caller that keeps a
// trace must Clone it.
type Trace struct {
	Index  int // position in the file, from 0
	Line   int // where it begins
	Attrs  []Attribute
	Events []Event
}

// Clone returns a copy that the reader does not overwrite.
func (t *Trace) Clone() *Trace {
	c := &Trace{Index: t.Index, Line: t.Line, Attrs: slices.Clone(t.Attrs), Events: slices.Clone(t.Events)}
	for i := range c.Events {
		c.Events[i].Attrs = slices.Clone(c.Events[i].Attrs)
	}
	return c
}

// Sort orders the events by time. Ties keep file order, which is the only evidence, and an event
// without a time stays after the event that precedes it in the file.
func (t *Trace) Sort() {
	type keyed struct {
		at    time.Time
		event Event
	}
	order := make([]keyed, len(t.Events))
	var last time.Time
	for i, event := range t.Events {
		if !event.At.IsZero() {
			last = event.At
		}
		order[i] = keyed{last, event}
	}

	slices.SortStableFunc(order, func(a, b keyed) int { return a.at.Compare(b.at) })
	for i, sorted := range order {
		t.Events[i] = sorted.event
	}
}

// ID returns the case id byte for byte, or "" if the file has none.
func (t *Trace) ID() string { return textOf(t.Attrs, "concept:name") }

// Get returns a top-level attribute of the case, the first if the key is repeated.
func (t *Trace) Get(key string) (Attribute, bool) { return find(t.Attrs, key) }

// Event is one event of a trace.
type Event struct {
	Seq   int       // position in the trace in file order, from 0
	Line  int       // in the file; 0 if unknown
	At    time.Time // time:timestamp in UTC; zero if the file has none
	Attrs []Attribute
}

// Get returns a top-level attribute, the first if the key is repeated.
func (e *Event) Get(key string) (Attribute, bool) { return find(e.Attrs, key) }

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

func kindOf(element []byte) (Kind, bool) {
	for k, name := range kindNames {
		if string(element) == name {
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

// Int parses the value as an integer. 12.0 and 1.2E1 count as 12.
func (a Attribute) Int() (int64, bool) {
	text := strings.TrimSpace(a.Text)
	if n, err := strconv.ParseInt(text, 10, 64); err == nil {
		return n, true
	}

	f, err := strconv.ParseFloat(text, 64)
	if err != nil {
		return 0, false
	}
	const maxExact = 1 << 53 // beyond it, a float64 cannot hold every integer
	n := int64(f)
	if f < -maxExact || f > maxExact || float64(n) != f {
		return 0, false
	}
	return n, true
}

// Bool parses the value as true or false, ignoring case, or as 1 or 0.
func (a Attribute) Bool() (value, ok bool) {
	switch strings.ToLower(strings.TrimSpace(a.Text)) {
	case "true", "1":
		return true, true
	case "false", "0":
		return false, true
	}
	return false, false
}

// Time parses the value as a time in UTC. A value without an offset is local time, or invalid if
// local is nil.
func (a Attribute) Time(local *calendar.Zone) (time.Time, bool) {
	at, err := parseTime(strings.TrimSpace(a.Text), local)
	if err != nil {
		return time.Time{}, false
	}
	return at, true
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

// isMissing reports whether the text of a unit, a role or a person is one of the markers
// that logs use for "none".
func isMissing(text string) bool {
	switch strings.TrimSpace(text) {
	case "", "-", "EMPTY", "UNKNOWN", "MISSING", "NA", "NaN", "nan", "?":
		return true
	}
	return false
}
