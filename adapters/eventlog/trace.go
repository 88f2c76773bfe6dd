package eventlog

import (
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/calendar"
)

// Trace is one case. It belongs to the reader and is overwritten by the next:
// a caller that keeps it makes a Clone.
type Trace struct {
	Index  int // place in the file, from 0
	Line   int // where it begins
	Attrs  []Attribute
	Events []Event
}

// Clone is a copy that the reader does not overwrite.
func (t *Trace) Clone() *Trace {
	c := &Trace{Index: t.Index, Line: t.Line, Attrs: slices.Clone(t.Attrs), Events: slices.Clone(t.Events)}
	for i := range c.Events {
		c.Events[i].Attrs = slices.Clone(c.Events[i].Attrs)
	}
	return c
}

// Sort orders the events by their instants. Events of one instant keep the
// order of the file, which is the only evidence there is, and an event
// without an instant stays behind the one it follows in the file.
func (t *Trace) Sort() {
	type placed struct {
		at    time.Time
		event Event
	}
	order := make([]placed, len(t.Events))
	var last time.Time
	for i, e := range t.Events {
		if !e.At.IsZero() {
			last = e.At
		}
		order[i] = placed{last, e}
	}
	byInstant := func(a, b placed) int { return a.at.Compare(b.at) }
	if slices.IsSortedFunc(order, byInstant) {
		return
	}
	slices.SortStableFunc(order, byInstant)
	for i, p := range order {
		t.Events[i] = p.event
	}
}

// ID is the case's id, byte for byte; empty when the file gives none.
func (t *Trace) ID() string { return textOf(t.Attrs, "concept:name") }

// Get finds a direct attribute of the case.
func (t *Trace) Get(key string) (Attribute, bool) { return find(t.Attrs, key) }

// Event is one line of a case's history.
type Event struct {
	Seq   int       // place in the trace as the file has it, from 0
	Line  int       // of the file; 0: not known
	At    time.Time // its time:timestamp in UTC; zero: the file gives none
	Attrs []Attribute
}

// Get finds a direct attribute; the first one if the file repeats the key.
func (e *Event) Get(key string) (Attribute, bool) { return find(e.Attrs, key) }

// Kind is the type of an attribute, as the file declares it.
type Kind uint8

// The kinds of XES. A list keeps an order, a container is a bag of keys.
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

// String is the name of the kind in XES.
func (k Kind) String() string { return kindNames[k] }

func kindOf(element []byte) (Kind, bool) {
	for k, name := range kindNames {
		if string(element) == name {
			return Kind(k), true
		}
	}
	return 0, false
}

// Attribute is one key with its value, as the file writes it. Children are
// the elements of a list or container, or what the file says about the
// attribute itself; they are never attributes of the event.
type Attribute struct {
	Key      string
	Kind     Kind
	Text     string // the value as written, empty for lists and containers
	NoValue  bool   // the file gives no value, not even an empty one
	Children []Attribute
}

// Int is the value as a whole number; 12.0 and 1.2E1 count as 12.
func (a Attribute) Int() (int64, bool) {
	s := strings.TrimSpace(a.Text)
	if n, err := strconv.ParseInt(s, 10, 64); err == nil {
		return n, true
	}
	f, err := strconv.ParseFloat(s, 64)
	if n := int64(f); err == nil && f >= -1<<53 && f <= 1<<53 && float64(n) == f {
		return n, true
	}
	return 0, false
}

// Bool is the value as true or false, whatever its case; 1 and 0 count.
func (a Attribute) Bool() (value, ok bool) {
	switch strings.ToLower(strings.TrimSpace(a.Text)) {
	case "true", "1":
		return true, true
	case "false", "0":
		return false, true
	}
	return false, false
}

// Time is the value as an instant in UTC. A value without an offset is local;
// with nil it is none.
func (a Attribute) Time(local *calendar.Offset) (time.Time, bool) {
	t, err := parseTime(strings.TrimSpace(a.Text), local)
	return t, err == nil
}

func find(attrs []Attribute, key string) (Attribute, bool) {
	for _, a := range attrs {
		if a.Key == key {
			return a, true
		}
	}
	return Attribute{}, false
}

// LastText finds a direct attribute among those of an event or a case: the last one
// if the key is repeated, and false if that one has no value.
func LastText(attrs []Attribute, key string) (text string, ok bool) {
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

// IsMissing says whether the text of a unit, a role or a person means that
// there is none. Which of these a log uses differs; the raw text is kept.
func IsMissing(text string) bool {
	switch strings.TrimSpace(text) {
	case "", "-", "EMPTY", "UNKNOWN", "MISSING", "NA", "NaN", "nan", "?":
		return true
	}
	return false
}
