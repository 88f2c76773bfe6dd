package eventlog

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"iter"
	"maps"
	"slices"
	"strings"

	"golang.org/x/text/unicode/norm"
)

// ocelReader reads OCEL 2.0 in JSON, where events relate to objects of many types. The
// cases are the objects of one type, in file order, and an event related to several of
// them appears in each. An event's other parts become attributes too: concept:name is
// its type and time:timestamp its time, and each related object's id appears under the
// keys "type" and "type:qualifier".
//
// Objects may follow the events that name them, so both are buffered.
type ocelReader struct {
	o        Options
	limiter  *recordLimiter
	json     *json.Decoder
	names    interner
	keys     *keySet
	types    map[string]string  // object types by id
	order    []string           // object ids in file order
	events   []ocelEvent        // in file order
	cases    map[string][]int32 // indexes in events, by case id
	buffered int64
	orphans  int
	trace    Trace
}

type ocelEvent struct {
	Type          string      `json:"type"`
	Time          string      `json:"time"`
	Attributes    []ocelValue `json:"attributes"`
	Relationships []relation  `json:"relationships"`
}

type ocelValue struct {
	Name  string `json:"name"`
	Value any    `json:"value"`
}

// relation is a qualified reference from an event or an object to an object.
type relation struct {
	Object    string `json:"objectId"`
	Qualifier string `json:"qualifier"`
}

type ocelObject struct {
	ID   string `json:"id"`
	Type string `json:"type"`
}

func newOCEL(r io.Reader, o Options) *ocelReader {
	s := &ocelReader{o: o, names: interner{}, keys: newKeySet(o.Only), types: map[string]string{}, cases: map[string][]int32{}}
	s.limiter = &recordLimiter{r: r, limit: o.Limits.Token}
	s.json = json.NewDecoder(s.limiter)
	s.json.UseNumber()
	return s
}

// Orphans returns the number of events that relate to no case.
func (s *ocelReader) Orphans() int { return s.orphans }

// Keys returns the sorted keys of event attributes.
func (s *ocelReader) Keys() []string { return s.keys.sorted() }

// Has reports whether some event has the key.
func (s *ocelReader) Has(key string) bool { return s.keys.has(key) }

// Dates returns "": OCEL uses the standard form.
func (s *ocelReader) Dates() DateOrder { return "" }

// Traces reads the whole file, then yields its cases.
func (s *ocelReader) Traces() iter.Seq2[*Trace, error] {
	return func(yield func(*Trace, error) bool) {
		kind, err := s.read()
		if err != nil {
			yield(nil, err)
			return
		}
		for _, id := range s.order {
			if s.types[id] != kind {
				continue
			}
			if err := s.assemble(id); err != nil {
				yield(nil, err)
				return
			}
			if !yield(&s.trace, nil) {
				return
			}
			s.trace.Index++
		}
	}
}

// read reads the file and returns the object type of the cases.
func (s *ocelReader) read() (kind string, err error) {
	if err := s.expect('{'); err != nil {
		return "", err
	}
	for s.json.More() {
		key, err := s.token()
		if err != nil {
			return "", err
		}
		switch name, _ := key.(string); {
		case name == "events":
			err = s.readArray(s.readEvent)
		case name == "objects":
			err = s.readArray(s.readObject)
		case strings.HasPrefix(name, "ocel:"):
			return "", newError("this is OCEL 1.0; only OCEL 2.0 is supported")
		default: // type declarations, which hold no values
			var skipped json.RawMessage
			err = s.decode(&skipped)
		}
		if err != nil {
			return "", err
		}
	}
	if err := s.expect('}'); err != nil {
		return "", err
	}
	return s.groupByCase()
}

// groupByCase assigns the events to cases and returns the cases' object type: the
// requested one, the only one, or caseType.
func (s *ocelReader) groupByCase() (string, error) {
	kinds := slices.Compact(slices.Sorted(maps.Values(s.types)))
	kind := cmp.Or(s.o.Case, caseType)
	if s.o.Case == "" && len(kinds) == 1 {
		kind = kinds[0]
	}
	if !slices.Contains(kinds, kind) {
		return "", newError("use --case-column TYPE to say which objects are the cases; the log has: %s", strings.Join(kinds, ", "))
	}
	for i, e := range s.events {
		orphan := true
		for _, r := range e.Relationships {
			t, ok := s.types[r.Object]
			if !ok {
				return "", newError("event %d refers to an unknown object: %q", i+1, r.Object)
			}
			of := s.cases[r.Object]
			if t == kind && (len(of) == 0 || of[len(of)-1] != int32(i)) {
				s.cases[r.Object] = append(of, int32(i))
				orphan = false
			}
		}
		if orphan {
			s.orphans++
		}
	}
	return kind, nil
}

func (s *ocelReader) readEvent() error {
	var e ocelEvent
	if err := s.decode(&e); err != nil {
		return err
	}
	s.buffered += int64(len(e.Time) + 256)
	e.Type = s.names.fromString(e.Type)
	for i, v := range e.Attributes {
		e.Attributes[i].Name = s.names.fromString(v.Name)
		s.keys.note([]byte(e.Attributes[i].Name))
		if text, ok := v.Value.(string); ok {
			e.Attributes[i].Value = s.names.fromString(text)
			s.buffered += int64(len(text))
		}
		s.buffered += 64
	}
	for i, r := range e.Relationships {
		e.Relationships[i] = relation{s.names.fromString(r.Object), s.names.fromString(r.Qualifier)}
		s.buffered += int64(len(r.Object) + 64)
	}
	s.events = append(s.events, e)
	return s.checkBuffered()
}

func (s *ocelReader) readObject() error {
	var o ocelObject
	if err := s.decode(&o); err != nil {
		return err
	}
	o.ID = norm.NFC.String(o.ID) // references in events are normalised too
	if _, twice := s.types[o.ID]; twice {
		return newError("two objects have the id %q", o.ID)
	}
	s.types[o.ID] = s.names.fromString(o.Type)
	s.order = append(s.order, o.ID)
	s.buffered += int64(2*len(o.ID) + 96)
	return s.checkBuffered()
}

func (s *ocelReader) checkBuffered() error {
	if s.buffered > s.o.Limits.Buffered {
		return errLogTooLarge(s.o.Limits.Buffered)
	}
	return nil
}

// readArray calls read for every element of an array.
func (s *ocelReader) readArray(read func() error) error {
	if err := s.expect('['); err != nil {
		return err
	}
	for s.json.More() {
		if err := read(); err != nil {
			return err
		}
	}
	return s.expect(']')
}

func (s *ocelReader) decode(to any) error {
	s.limiter.left = s.limiter.limit
	return s.decodeError(s.json.Decode(to))
}

func (s *ocelReader) token() (json.Token, error) {
	s.limiter.left = s.limiter.limit
	t, err := s.json.Token()
	return t, s.decodeError(err)
}

func (s *ocelReader) expect(want json.Delim) error {
	t, err := s.token()
	if err == nil && t != want {
		return newError("not OCEL 2.0: at byte %d, expected %s", s.json.InputOffset(), want)
	}
	return err
}

// decodeError converts an error of the JSON decoder to an *Error.
func (s *ocelReader) decodeError(err error) error {
	var logErr *Error
	switch {
	case err == nil:
		return nil
	case errors.As(err, &logErr):
		return logErr
	case errors.Is(err, io.EOF), errors.Is(err, io.ErrUnexpectedEOF):
		return newError("the JSON file ends unexpectedly")
	}
	return newError("invalid JSON after byte %d: %s", s.json.InputOffset(), err.Error())
}

// assemble builds the trace of one object.
func (s *ocelReader) assemble(id string) error {
	t := &s.trace
	*t = Trace{Index: t.Index, Events: t.Events[:0], Attrs: append(t.Attrs[:0], Attribute{Key: "concept:name", Text: id})}
	size := 0
	for i, index := range s.cases[id] {
		e := Event{Seq: i, Attrs: s.attributes(&s.events[index])}
		if !s.o.SkipTimes {
			e.At, _ = parseTime(s.events[index].Time, s.o.Zone)
		}
		for _, a := range e.Attrs {
			size += len(a.Key) + len(a.Text) + 64
		}
		if size += 64; size > s.o.Limits.Trace {
			return errTraceTooLong(s.o.Limits.Trace)
		}
		t.Events = append(t.Events, e)
	}
	return nil
}

// attributes flattens an event to its wanted attributes.
func (s *ocelReader) attributes(e *ocelEvent) []Attribute {
	var attrs []Attribute
	add := func(a Attribute) {
		s.keys.note([]byte(a.Key))
		if s.o.Only == nil || slices.Contains(s.o.Only, a.Key) {
			attrs = append(attrs, a)
		}
	}
	for _, v := range e.Attributes {
		a := Attribute{Key: v.Name}
		switch value := v.Value.(type) {
		case nil:
			a.NoValue = true
		case string:
			a.Text = value
		default:
			a.Text = fmt.Sprint(value)
		}
		add(a)
	}
	for _, r := range e.Relationships {
		kind := s.types[r.Object]
		add(Attribute{Key: kind, Text: r.Object})
		if r.Qualifier != "" {
			add(Attribute{Key: kind + ":" + r.Qualifier, Text: r.Object})
		}
	}
	add(Attribute{Key: "concept:name", Text: e.Type})
	add(Attribute{Key: "time:timestamp", Kind: Date, Text: e.Time})
	return attrs
}
