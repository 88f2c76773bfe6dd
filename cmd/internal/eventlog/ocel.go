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

func newOCEL(in io.Reader, opts Options) *ocelReader {
	limiter := &recordLimiter{r: in, limit: opts.Limits.Token}
	decoder := json.NewDecoder(limiter)
	decoder.UseNumber()

	return &ocelReader{
		o:       opts,
		limiter: limiter,
		json:    decoder,
		names:   interner{},
		keys:    newKeySet(opts.Only),
		types:   map[string]string{},
		cases:   map[string][]int32{},
	}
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
		typeOfCases, err := s.read()
		if err != nil {
			yield(nil, err)
			return
		}

		for _, id := range s.order {
			if s.types[id] != typeOfCases {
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
		case strings.HasPrefix(name, "ocel:"): // skipping the keys of 1.0 would make the log seem to have no objects
			return "", newError("this is OCEL 1.0; only OCEL 2.0 is supported")
		default: // type declarations, which hold no values, or an unknown key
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
	allTypes := slices.Compact(slices.Sorted(maps.Values(s.types)))
	typeOfCases := cmp.Or(s.o.Case, caseType)
	if s.o.Case == "" && len(allTypes) == 1 {
		typeOfCases = allTypes[0]
	}
	if !slices.Contains(allTypes, typeOfCases) {
		return "", newError("use --case-column TYPE to say which objects are the cases; the log has: %s", strings.Join(allTypes, ", "))
	}

	for i, event := range s.events {
		isOrphan := true
		for _, related := range event.Relationships {
			objectType, known := s.types[related.Object]
			if !known {
				return "", newError("event %d refers to an unknown object: %q", i+1, related.Object)
			}

			// An event may relate to one case under several qualifiers, and still appears in it once.
			listed := s.cases[related.Object]
			isListed := len(listed) > 0 && listed[len(listed)-1] == int32(i)
			if objectType == typeOfCases && !isListed {
				s.cases[related.Object] = append(listed, int32(i))
				isOrphan = false
			}
		}
		if isOrphan {
			s.orphans++
		}
	}
	return typeOfCases, nil
}

// readEvent buffers the next event, and adds an estimate of its memory to s.buffered. The fixed amounts are the bytes
// allowed for an event, an attribute and a relationship besides their text.
func (s *ocelReader) readEvent() error {
	var event ocelEvent
	if err := s.decode(&event); err != nil {
		return err
	}
	event.Type = s.names.intern(event.Type)
	s.buffered += int64(len(event.Time) + 256)

	for i := range event.Attributes {
		attr := &event.Attributes[i]
		attr.Name = s.names.intern(attr.Name)
		s.keys.note(attr.Name) // s.attributes notes keys too, but does not see an event that belongs to no case
		// Only a string can be interned. The estimate gives any other value just the flat amount below.
		if text, ok := attr.Value.(string); ok {
			attr.Value = s.names.intern(text)
			s.buffered += int64(len(text))
		}
		s.buffered += 64
	}

	for i, related := range event.Relationships {
		event.Relationships[i] = relation{s.names.intern(related.Object), s.names.intern(related.Qualifier)}
		s.buffered += int64(len(related.Object) + 64)
	}

	s.events = append(s.events, event)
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
	s.types[o.ID] = s.names.intern(o.Type)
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

// expect reads the next token, which must be the given bracket or brace.
func (s *ocelReader) expect(want json.Delim) error {
	got, err := s.token()
	if err != nil {
		return err
	}
	if got != want {
		return newError("not OCEL 2.0: at byte %d, expected %s", s.json.InputOffset(), want)
	}
	return nil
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
	trace := &s.trace
	name := Attribute{Key: "concept:name", Text: id}
	*trace = Trace{Index: trace.Index, Events: trace.Events[:0], Attrs: append(trace.Attrs[:0], name)}

	size := 0
	for seq, index := range s.cases[id] {
		source := &s.events[index]
		event := Event{Seq: seq, Attrs: s.attributes(source)}

		size += traceItemOverhead
		for _, attr := range event.Attrs {
			size += len(attr.Key) + len(attr.Text) + traceItemOverhead
		}
		if size > s.o.Limits.Trace {
			return errTraceTooLong(s.o.Limits.Trace)
		}
		trace.Events = append(trace.Events, event)
	}
	return nil
}

// attributes flattens an event to its wanted attributes. It passes the keys of the unwanted ones to s.keys too, for
// Keys and Has.
func (s *ocelReader) attributes(event *ocelEvent) []Attribute {
	var attrs []Attribute
	add := func(attr Attribute) {
		s.keys.note(attr.Key)
		if s.o.Only == nil || slices.Contains(s.o.Only, attr.Key) {
			attrs = append(attrs, attr)
		}
	}

	for _, given := range event.Attributes {
		attr := Attribute{Key: given.Name}
		switch value := given.Value.(type) {
		case nil: // null, or no value at all
			attr.NoValue = true
		case string:
			attr.Text = value
		default: // such as a number or a boolean, since JSON values need not be strings
			attr.Text = fmt.Sprint(value)
		}
		add(attr)
	}

	// An object with a qualifier appears under two keys, so that a unit rule can select by type alone or by both.
	for _, related := range event.Relationships {
		objectType := s.types[related.Object]
		add(Attribute{Key: objectType, Text: related.Object})
		if related.Qualifier != "" {
			add(Attribute{Key: objectType + ":" + related.Qualifier, Text: related.Object})
		}
	}

	// If the event has attributes of its own with these keys, both are kept. The analysis reads the last of a repeated
	// key, and so gets the event's type and time.
	add(Attribute{Key: "concept:name", Text: event.Type})
	add(Attribute{Key: "time:timestamp", Kind: Date, Text: event.Time})
	return attrs
}
