package eventlog

import (
	"cmp"
	"encoding/json"
	"errors"
	"io"
	"iter"
	"maps"
	"slices"
	"strings"

	"golang.org/x/text/encoding"
	"golang.org/x/text/unicode/norm"
)

// ocelReader is the [Log] for the OCEL 2.0 JSON format. OCEL has no cases. Instead, each event refers to objects of
// various types, such as orders and invoices. ocelReader treats each object of one chosen type as a case. An event that
// refers to several such objects appears in each of those cases.
//
// Objects may come after the events that refer to them, so the whole file is buffered. [ocelReader.attributes]
// describes the attributes that each event gets.
type ocelReader struct {
	o        Options
	limiter  *limitedReader // limits one value, because the decoder would buffer any amount
	json     *json.Decoder
	names    interner
	keys     *keySet
	types    map[string]string  // the type of each object, by object ID
	order    []string           // object IDs, in file order
	events   []ocelEvent        // in file order
	cases    map[string][]int32 // for each case ID, the indexes of its events in events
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
	Name  string    `json:"name"`
	Value *ocelText `json:"value"` // nil for null
}

// ocelText is the value of an attribute. A value that is not a string keeps its JSON text, because a decoded array or
// object takes many times the memory that Limits.Buffered would count for it.
type ocelText string

// UnmarshalJSON implements [json.Unmarshaler].
func (t *ocelText) UnmarshalJSON(data []byte) error {
	if data[0] == '"' {
		return json.Unmarshal(data, (*string)(t))
	}
	*t = ocelText(data)
	return nil
}

// relation is a reference from an OCEL event or object to another object. Qualifier describes the relationship, such as
// "child of".
type relation struct {
	Object    string `json:"objectId"`
	Qualifier string `json:"qualifier"`
}

type ocelObject struct {
	ID   string `json:"id"`
	Type string `json:"type"`
}

func newOCEL(in io.Reader, opts Options) *ocelReader {
	// The limit is approximate, because the decoder reads ahead.
	limiter := &limitedReader{r: in, total: int64(opts.Limits.Token)}
	limiter.tooLong = newError("a line is longer than %d bytes", limiter.total)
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

// Orphans implements [Log]. It returns the number of events that refer to no case.
func (s *ocelReader) Orphans() int { return s.orphans }

// Keys implements [Log].
func (s *ocelReader) Keys() []string { return sortedKeys(s.keys.seen) }

// Has implements [Log].
func (s *ocelReader) Has(key string) bool { return s.keys.seen[key] }

// Dates implements [Log]. It always returns the standard order, yyyy-mm-dd, which OCEL requires.
func (s *ocelReader) Dates() DateOrder { return "" }

// Traces implements [Log]. It reads the whole file first, and then yields the cases in the order in which the file
// declares them.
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

// read buffers all events and objects of the OCEL file, and groups the events by case. It returns the type of the
// objects that are treated as cases.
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
		// report OCEL 1.0, because skipping its keys would make the log seem to have no objects
		case strings.HasPrefix(name, "ocel:"):
			return "", newError("this is OCEL 1.0; only OCEL 2.0 is supported")
		default: // skip type declarations, which hold no values, and unknown keys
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

// groupByCase chooses which type of OCEL object represents a case, and returns that type. It lists the events of each
// such object in s.cases, and counts the remaining events in s.orphans.
//
// The type is Options.Case if that is set. Otherwise it is the log's only object type, or "case" if there are several
// types. It is an error if no object has the type, or if an event refers to an unknown object.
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

			// An event may refer to the same case several times, with different qualifiers. Add the event only once.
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

// readEvent decodes the next element of the "events" array and appends it to s.events. It adds an estimate of the
// event's memory to s.buffered, and fails if the total exceeds Limits.Buffered. The estimate allows 256 bytes for the
// event and 64 for each attribute and relationship, in addition to their text.
func (s *ocelReader) readEvent() error {
	var event ocelEvent
	if err := s.decode(&event); err != nil {
		return err
	}
	event.Type = s.names.intern(event.Type)
	s.buffered += int64(len(event.Type) + len(event.Time) + 256)

	for i := range event.Attributes {
		attr := &event.Attributes[i]
		attr.Name = s.names.intern(attr.Name)
		s.keys.note(attr.Name) // s.attributes also notes keys, but never sees an event that belongs to no case
		if attr.Value != nil {
			*attr.Value = ocelText(s.names.intern(string(*attr.Value)))
			s.buffered += int64(len(*attr.Value))
		}
		s.buffered += int64(len(attr.Name) + 64)
	}

	for i, related := range event.Relationships {
		event.Relationships[i] = relation{s.names.intern(related.Object), s.names.intern(related.Qualifier)}
		s.buffered += int64(len(related.Object) + len(related.Qualifier) + 64)
	}

	s.events = append(s.events, event)
	return s.checkBuffered()
}

// readObject decodes the next element of the "objects" array, and records the object's ID and type. It fails if the ID
// is a duplicate, or if the buffered log exceeds Limits.Buffered.
func (s *ocelReader) readObject() error {
	var o ocelObject
	if err := s.decode(&o); err != nil {
		return err
	}
	o.ID = norm.NFC.String(o.ID) // to match the references in events, which the interner has normalised
	if _, twice := s.types[o.ID]; twice {
		return newError("two objects have the id %q", o.ID)
	}
	s.types[o.ID] = s.names.intern(o.Type)
	s.order = append(s.order, o.ID)
	s.buffered += int64(2*len(o.ID) + len(o.Type) + 96)
	return s.checkBuffered()
}

func (s *ocelReader) checkBuffered() error {
	if s.buffered > s.o.Limits.Buffered {
		return errLogTooLarge(s.o.Limits.Buffered)
	}
	return nil
}

// readArray consumes a JSON array. It calls the read function once for each element, and that function must decode the
// element.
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
	s.limiter.n = 0
	return s.decodeError(s.json.Decode(to))
}

func (s *ocelReader) token() (json.Token, error) {
	s.limiter.n = 0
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

// decodeError converts an error from the JSON decoder to an [*Error]. It returns nil if err is nil.
func (s *ocelReader) decodeError(err error) error {
	switch {
	case err == nil:
		return nil
	case errors.As(err, new(*Error)), errors.Is(err, encoding.ErrInvalidUTF8):
		return logError(err)
	// If Decoder.More met the end, the error is a json.SyntaxError that only its text identifies.
	case errors.Is(err, io.EOF), errors.Is(err, io.ErrUnexpectedEOF), err.Error() == "unexpected end of JSON input":
		return newError("the JSON file ends unexpectedly")
	}
	return newError("invalid JSON after byte %d: %s", s.json.InputOffset(), err.Error())
}

// assemble fills s.trace with the buffered events of the case with the given ID. It returns an error if the case is
// larger than Limits.Trace.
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

// attributes converts an OCEL event to a flat list of attributes, like those of an XES event. The event's type becomes
// concept:name, and its time becomes time:timestamp. The ID of each related object is added under the object's type,
// such as "officer", and under the type and qualifier, such as "officer:actor".
//
// The result has only the attributes that Options.Only selects, but every key is recorded in s.keys.
func (s *ocelReader) attributes(event *ocelEvent) []Attribute {
	var attrs []Attribute
	add := func(attr Attribute) {
		s.keys.note(attr.Key)
		if s.o.Only == nil || slices.Contains(s.o.Only, attr.Key) {
			attrs = append(attrs, attr)
		}
	}

	for _, given := range event.Attributes {
		attr := Attribute{Key: given.Name, NoValue: given.Value == nil}
		if given.Value != nil {
			attr.Text = string(*given.Value)
		}
		add(attr)
	}

	// Add an object that has a qualifier under two keys, so that a UnitRule can select it by type alone or by type and
	// qualifier.
	for _, related := range event.Relationships {
		objectType := s.types[related.Object]
		add(Attribute{Key: objectType, Text: related.Object})
		if related.Qualifier != "" {
			add(Attribute{Key: objectType + ":" + related.Qualifier, Text: related.Object})
		}
	}

	// Add these two last. The event may have its own attributes with the same keys, and the analysis uses the last of a
	// repeated key.
	add(Attribute{Key: "concept:name", Text: event.Type})
	add(Attribute{Key: "time:timestamp", Kind: Date, Text: event.Time})
	return attrs
}
