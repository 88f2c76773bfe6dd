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

// objectKey says which event attribute an [ocelWriter] should turn into OCEL objects, the entities to which events
// refer. For example, {"org:resource", "officer", "actor"} makes each value of org:resource an object of type
// "officer", and links it to the event as the "actor".
type objectKey struct{ Key, Type, Qualifier string }

// ocelWriter writes an event log in the OCEL 2.0 JSON format, one case at a time. Each case becomes an object of type
// "case". Other objects, such as units and officers, are derived from event attributes; see [objectKey]. Events also
// keep those attributes, so that the log gives the same analysis as its XES form.
//
// Memory use grows with the number of distinct names, not with the number of cases or events.
type ocelWriter struct {
	events  arrayEncoder
	objects arrayEncoder // writes to spool
	spool   io.ReadWriteSeeker
	keys    []objectKey
	named   map[ocelObject]bool // the objects, other than cases, that events have referred to

	eventTypes, objectTypes ocelTypes
}

// newOCELWriter returns a writer that writes an OCEL log to w. In OCEL, events refer to objects, such as units and
// officers. Each of the keys names an event attribute whose values become such objects. The caller must call Close to
// complete the log.
//
// The log lists its objects after all its events. Until Close, the objects are therefore stored in spool, which must be
// an empty temporary file.
func newOCELWriter(w io.Writer, spool io.ReadWriteSeeker, keys ...objectKey) *ocelWriter {
	o := &ocelWriter{
		events: newArrayEncoder(w), objects: newArrayEncoder(spool), spool: spool, keys: keys,
		named: map[ocelObject]bool{}, eventTypes: ocelTypes{}, objectTypes: ocelTypes{},
	}
	o.events.raw("{\"events\": [\n")
	return o
}

// caseType is the OCEL object type that the writer gives to cases, and that the reader looks for by default.
const caseType = "case"

// These types are the complete JSON forms that the writer produces. They extend the reader's types with the fields that
// the reader ignores.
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

// unixEpoch is the time that the writer gives to an object's attribute. OCEL records a time for each value, and this
// time marks a value that never changes.
const unixEpoch = "1970-01-01T00:00:00Z"

// Write adds a case and its events to the log. The case's ID must be unique within the log. Any further arguments link
// the case to related cases, such as its parent, which must also be written to this log.
//
// Write returns an error if the case has no ID, or if an event has no name or time. It also rejects lists and nested
// attributes, which OCEL cannot represent.
func (o *ocelWriter) Write(trace *Trace, relatives ...relation) error {
	// OCEL requires an ID for every object, and a type (the activity name) and a time for every event.
	if err := checkComplete(trace); err != nil {
		return err
	}
	// Omit concept:name from the attributes, because it becomes the object's ID.
	values, err := o.objectTypes.values(caseType, trace.Attrs, "concept:name")
	if err != nil {
		return err
	}

	// Use non-nil slices, so that an empty list is written as [] rather than null.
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

// event writes one OCEL event. It takes the case's ID, the event's index in that case, and the event's attributes. For
// example, index 0 of case "c7" gets the event ID "c7.1". The event is linked to its case, and to any unit, officer or
// other object that its attributes name; see [objectKey].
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

// Close completes the log by writing the objects and the type declarations. It does not close the underlying writer or
// the temporary file.
func (o *ocelWriter) Close() error {
	byID := func(a, b ocelObject) int { return cmp.Compare(a.ID, b.ID) }
	for _, object := range slices.SortedFunc(maps.Keys(o.named), byID) {
		o.objectTypes.of(object.Type) // adds the type to the declarations
		if err := o.objects.add(ocelWholeObject{object, []ocelTimed{}, []relation{}}); err != nil {
			return err
		}
	}

	// The events are already in the output. Copy the objects from the temporary file after them.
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

// ocelTypes collects the event types or the object types that an OCEL file must declare. It maps a type's name to its
// attributes, and each attribute to its data type, such as "string".
type ocelTypes map[string]map[string]string

// ocelKinds maps each [Kind] of attribute to its data type in OCEL. Lists and containers have no OCEL data type.
var ocelKinds = map[Kind]string{
	String:  "string",
	ID:      "string",
	Date:    "time",
	Int:     "integer",
	Float:   "float",
	Boolean: "boolean",
}

// of returns the map of attributes for the named event or object type. It adds an empty map to t if the type is new.
func (t ocelTypes) of(name string) map[string]string {
	if t[name] == nil {
		t[name] = map[string]string{}
	}
	return t[name]
}

// values converts the attributes of one event or object to their OCEL form. It omits attributes that have no value, or
// whose keys are listed in except. It returns an error for a list or a nested attribute, which OCEL cannot represent.
//
// An OCEL file must also declare the attributes of each type of event or object. name identifies that type, and its
// declaration in t is updated. An attribute that occurs with two data types is declared as a string, which is safe
// because OCEL writes all values as text.
func (t ocelTypes) values(name string, attrs []Attribute, except ...string) ([]ocelValue, error) {
	declared := t.of(name)
	values := []ocelValue{}
	for i := range attrs {
		attr := &attrs[i]
		if attr.NoValue || slices.Contains(except, attr.Key) {
			continue
		}
		kind := ocelKinds[attr.Kind]
		// A list or a container has no OCEL data type. Other attributes can have children too, so check both.
		if kind == "" || len(attr.Children) > 0 {
			return nil, newError("cannot write the attribute %q in OCEL, because its value is a list", attr.Key)
		}

		key := toValidUTF8(attr.Key)
		if before := declared[key]; before != "" && before != kind {
			kind = "string"
		}
		declared[key] = kind
		values = append(values, ocelValue{key, new(ocelText(attr.Text))})
	}
	return values, nil
}

// toValidUTF8 replaces each invalid byte in a name with U+FFFD, as the JSON encoder would. Call it before using a name
// as a map key. Otherwise two keys that differ only in invalid bytes would appear as duplicates in the output.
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

// declared returns the contents of t as the "eventTypes" or "objectTypes" array of an OCEL file. The types and their
// attributes are sorted by name.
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

// arrayEncoder writes the elements of a JSON array, one per line, with commas between them. The caller writes the
// brackets.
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

// raw writes s without encoding it. Any error is reported by a later Flush of e.b.
func (e *arrayEncoder) raw(s string) { _, _ = e.b.WriteString(s) }
