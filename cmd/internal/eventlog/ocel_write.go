package eventlog

import (
	"bufio"
	"cmp"
	"encoding/json"
	"io"
	"maps"
	"slices"
	"strconv"
	"unicode/utf8"
)

// objectKey declares that the event attribute Key names an object of a Type, related to
// the event by Qualifier.
type objectKey struct{ Key, Type, Qualifier string }

// ocelWriter writes a log in OCEL 2.0 JSON, case by case. Cases are objects of type
// "case", and event attributes name the other objects. Memory grows with the number of
// distinct names, not of cases or events.
//
// Events keep the attributes that name objects, so that the log reads the same as in
// XES.
type ocelWriter struct {
	events  arrayEncoder
	objects arrayEncoder // writes to spool
	spool   io.ReadWriteSeeker
	keys    []objectKey
	named   map[ocelObject]bool // the objects other than cases

	eventTypes, objectTypes ocelTypes
}

// newOCELWriter starts a log. Objects follow the events, so the cases are kept in spool,
// an empty temporary file, until Close.
func newOCELWriter(w io.Writer, spool io.ReadWriteSeeker, keys ...objectKey) *ocelWriter {
	o := &ocelWriter{
		events: newArrayEncoder(w), objects: newArrayEncoder(spool), spool: spool, keys: keys,
		named: map[ocelObject]bool{}, eventTypes: ocelTypes{}, objectTypes: ocelTypes{},
	}
	o.events.raw("{\"events\": [\n")
	return o
}

// caseType is the default object type of cases.
const caseType = "case"

// These types add the fields that the reader ignores.
type (
	ocelWholeEvent struct {
		ID string `json:"id"`
		ocelEvent
	}
	ocelWholeObject struct {
		ocelObject
		Attributes    []ocelTimed `json:"attributes"`
		Relationships []relation  `json:"relationships"`
	}
	ocelTimed struct {
		ocelValue
		Time string `json:"time"`
	}
)

// unixEpoch is the time of an attribute value that never changes.
const unixEpoch = "1970-01-01T00:00:00Z"

// Write adds a case. Case ids must be unique, and relatives must be written to this log
// too. OCEL cannot hold lists or nested attributes.
func (o *ocelWriter) Write(trace *Trace, relatives ...relation) error {
	// The case needs a name for the id of its object, and each event a name and a time for its type and its time.
	if err := checkComplete(trace); err != nil {
		return err
	}
	// concept:name is left out of the attributes, because it becomes the id of the object.
	values, err := o.objectTypes.values(caseType, trace.Attrs, "concept:name")
	if err != nil {
		return err
	}

	// The lists are not nil, so that an empty one is written as [] and not as null.
	id := trace.ID()
	object := ocelWholeObject{
		ocelObject:    ocelObject{ID: id, Type: caseType},
		Attributes:    []ocelTimed{},
		Relationships: append([]relation{}, relatives...),
	}
	for _, value := range values {
		object.Attributes = append(object.Attributes, ocelTimed{value, unixEpoch})
	}
	if err := o.objects.add(object); err != nil {
		return err
	}

	for i := range trace.Events {
		if err := o.event(id, i, trace.Events[i].Attrs); err != nil {
			return err
		}
	}
	return nil
}

// event writes the event with an index in a case.
func (o *ocelWriter) event(id string, index int, attrs []Attribute) (err error) {
	e := ocelWholeEvent{ID: id + "." + strconv.Itoa(index+1)}
	e.Type = toValidUTF8(textOf(attrs, "concept:name"))
	e.Time = textOf(attrs, "time:timestamp")
	if e.Attributes, err = o.eventTypes.values(e.Type, attrs, "concept:name", "time:timestamp"); err != nil {
		return err
	}
	e.Relationships = []relation{{id, "of"}}
	for _, k := range o.keys {
		if name := textOf(attrs, k.Key); name != "" {
			object := ocelObject{k.Type + ":" + toValidUTF8(name), k.Type}
			o.named[object] = true
			e.Relationships = append(e.Relationships, relation{object.ID, k.Qualifier})
		}
	}
	return o.events.add(e)
}

// Close writes the objects and type declarations and ends the log. It does not close the
// underlying files.
func (o *ocelWriter) Close() error {
	byID := func(a, b ocelObject) int { return cmp.Compare(a.ID, b.ID) }
	for _, object := range slices.SortedFunc(maps.Keys(o.named), byID) {
		o.objectTypes.of(object.Type) // declares the type
		if err := o.objects.add(ocelWholeObject{object, []ocelTimed{}, []relation{}}); err != nil {
			return err
		}
	}

	// The events went straight to the log. The objects follow them, from the spool.
	out := &o.events
	if err := o.objects.b.Flush(); err != nil {
		return err
	}
	if _, err := o.spool.Seek(0, io.SeekStart); err != nil {
		return err
	}
	out.raw("],\n\"objects\": [\n")
	if _, err := io.Copy(out.b, o.spool); err != nil {
		return err
	}

	out.raw("],\n\"eventTypes\": ")
	if err := out.json.Encode(o.eventTypes.declared()); err != nil {
		return err
	}
	out.raw(",\"objectTypes\": ")
	if err := out.json.Encode(o.objectTypes.declared()); err != nil {
		return err
	}
	out.raw("}\n")
	return out.b.Flush()
}

// ocelTypes maps each event or object type seen so far to the OCEL kinds of its
// attributes.
type ocelTypes map[string]map[string]string

// ocelKinds has the OCEL name of each kind that OCEL can hold.
var ocelKinds = map[Kind]string{
	String:  "string",
	ID:      "string",
	Date:    "time",
	Int:     "integer",
	Float:   "float",
	Boolean: "boolean",
}

// of returns the attribute kinds of a type, and records the type if it is new.
func (t ocelTypes) of(name string) map[string]string {
	if t[name] == nil {
		t[name] = map[string]string{}
	}
	return t[name]
}

// values converts the attributes of an event or object of the named type, and records their kinds. It leaves out the
// listed keys, and attributes without a value. All values are written as text, as the standard's schema requires, so
// an attribute that occurs with two kinds can be declared a string.
func (t ocelTypes) values(name string, attrs []Attribute, except ...string) ([]ocelValue, error) {
	declared := t.of(name)
	values := []ocelValue{}
	for i := range attrs {
		attr := &attrs[i]
		if attr.NoValue || slices.Contains(except, attr.Key) {
			continue
		}
		kind := ocelKinds[attr.Kind]
		// A list or a container has no OCEL kind. An attribute of another kind may still have nested attributes.
		if kind == "" || len(attr.Children) > 0 {
			return nil, newError("cannot write the attribute %q in OCEL, because its value is a list", attr.Key)
		}

		key := toValidUTF8(attr.Key)
		if before := declared[key]; before != "" && before != kind {
			kind = "string"
		}
		declared[key] = kind
		values = append(values, ocelValue{key, attr.Text})
	}
	return values, nil
}

// toValidUTF8 replaces invalid bytes as the JSON encoder will, so that two names that
// become equal are declared once.
func toValidUTF8(name string) string {
	if utf8.ValidString(name) {
		return name
	}
	return string([]rune(name))
}

type (
	ocelDeclared struct {
		Name       string          `json:"name"`
		Attributes []ocelAttribute `json:"attributes"`
	}
	ocelAttribute struct {
		Name string `json:"name"`
		Type string `json:"type"`
	}
)

// declared returns the type declarations, sorted by name.
func (t ocelTypes) declared() []ocelDeclared {
	list := []ocelDeclared{}
	for _, name := range slices.Sorted(maps.Keys(t)) {
		d := ocelDeclared{name, []ocelAttribute{}}
		for _, key := range slices.Sorted(maps.Keys(t[name])) {
			d.Attributes = append(d.Attributes, ocelAttribute{key, t[name][key]})
		}
		list = append(list, d)
	}
	return list
}

// arrayEncoder writes the elements of a JSON array, one per line.
type arrayEncoder struct {
	b       *bufio.Writer
	json    *json.Encoder
	started bool
}

func newArrayEncoder(w io.Writer) arrayEncoder {
	b := bufio.NewWriterSize(w, 64<<10)
	e := arrayEncoder{b: b, json: json.NewEncoder(b)}
	e.json.SetEscapeHTML(false)
	return e
}

func (e *arrayEncoder) add(v any) error {
	if e.started {
		e.raw(",")
	}
	e.started = true
	return e.json.Encode(v)
}

// raw writes literal JSON. The buffer keeps any error until Flush.
func (e *arrayEncoder) raw(s string) { _, _ = e.b.WriteString(s) }
