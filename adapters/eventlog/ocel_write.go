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

// ObjectKey says that an attribute of events names an object: of which type,
// and what it is to the event.
type ObjectKey struct{ Key, Type, Qualifier string }

// OCELWriter writes a log in OCEL 2.0 (JSON), case by case. The cases are
// objects of type "case"; other objects are what attributes of events name.
// Memory grows with the names that occur, not with the cases or events.
//
// An event keeps the attributes that name objects, so that the log reads like
// the same one in XES.
type OCELWriter struct {
	events  arrayEncoder
	objects arrayEncoder // of cases, in the spool
	spool   io.ReadWriteSeeker
	keys    []ObjectKey
	named   map[ocelObject]bool // objects that are no cases

	eventTypes, objectTypes ocelTypes
}

// NewOCELWriter begins a log. Objects stand behind the events, so the cases
// are kept in the spool, an empty temporary file, until the log is closed.
func NewOCELWriter(w io.Writer, spool io.ReadWriteSeeker, keys ...ObjectKey) *OCELWriter {
	o := &OCELWriter{
		events: newArrayEncoder(w), objects: newArrayEncoder(spool), spool: spool, keys: keys,
		named: map[ocelObject]bool{}, eventTypes: ocelTypes{}, objectTypes: ocelTypes{},
	}
	o.events.raw("{\"events\": [\n")
	return o
}

// caseType is the type of the objects that are cases, unless a log says
// otherwise.
const caseType = "case"

// What is written beyond what is read.
type (
	ocelWholeEvent struct {
		ID string `json:"id"`
		ocelEvent
	}
	ocelWholeObject struct {
		ocelObject
		Attributes    []ocelTimed `json:"attributes"`
		Relationships []Relation  `json:"relationships"`
	}
	ocelTimed struct {
		ocelValue
		Time string `json:"time"`
	}
)

// unixEpoch is the instant of a value that never changes.
const unixEpoch = "1970-01-01T00:00:00Z"

// Write adds a case. Its ids and those of all other cases must differ; relatives are
// cases that are written to this log, too. OCEL has no lists, nor attributes of
// attributes.
func (o *OCELWriter) Write(t *Trace, relatives ...Relation) error {
	if err := checkComplete(t); err != nil {
		return err
	}
	id := t.ID()
	c := ocelWholeObject{ocelObject: ocelObject{id, caseType}, Attributes: []ocelTimed{}, Relationships: append([]Relation{}, relatives...)}
	values, err := o.objectTypes.values(caseType, t.Attrs, "concept:name")
	if err != nil {
		return err
	}
	for _, v := range values {
		c.Attributes = append(c.Attributes, ocelTimed{v, unixEpoch})
	}
	if err := o.objects.add(c); err != nil {
		return err
	}
	for i := range t.Events {
		if err := o.event(id, i, t.Events[i].Attrs); err != nil {
			return err
		}
	}
	return nil
}

// event writes the event at a place of a case.
func (o *OCELWriter) event(id string, place int, attrs []Attribute) (err error) {
	e := ocelWholeEvent{ID: id + "." + strconv.Itoa(place+1)}
	e.Type, e.Time = toValidUTF8(textOf(attrs, "concept:name")), textOf(attrs, "time:timestamp")
	if e.Attributes, err = o.eventTypes.values(e.Type, attrs, "concept:name", "time:timestamp"); err != nil {
		return err
	}
	e.Relationships = []Relation{{id, "of"}}
	for _, k := range o.keys {
		if name := textOf(attrs, k.Key); name != "" {
			object := ocelObject{k.Type + ":" + toValidUTF8(name), k.Type}
			o.named[object] = true
			e.Relationships = append(e.Relationships, Relation{object.ID, k.Qualifier})
		}
	}
	return o.events.add(e)
}

// Close writes the objects and what types there are, and ends the log. The
// files below stay open.
func (o *OCELWriter) Close() error {
	for _, object := range slices.SortedFunc(maps.Keys(o.named), func(a, b ocelObject) int { return cmp.Compare(a.ID, b.ID) }) {
		o.objectTypes.of(object.Type)
		if err := o.objects.add(ocelWholeObject{object, []ocelTimed{}, []Relation{}}); err != nil {
			return err
		}
	}
	if err := o.objects.b.Flush(); err != nil {
		return err
	}
	if _, err := o.spool.Seek(0, io.SeekStart); err != nil {
		return err
	}
	o.events.raw("],\n\"objects\": [\n")
	if _, err := io.Copy(o.events.b, o.spool); err != nil {
		return err
	}
	o.events.raw("],\n\"eventTypes\": ")
	if err := o.events.json.Encode(o.eventTypes.declared()); err != nil {
		return err
	}
	o.events.raw(",\"objectTypes\": ")
	if err := o.events.json.Encode(o.objectTypes.declared()); err != nil {
		return err
	}
	o.events.raw("}\n")
	return o.events.b.Flush()
}

// ocelTypes are the types of events or objects met so far, with what their
// attributes are.
type ocelTypes map[string]map[string]string

// ocelKinds are the names that OCEL has for kinds; what it cannot hold has
// none.
var ocelKinds = map[Kind]string{String: "string", ID: "string", Date: "time", Int: "integer", Float: "float", Boolean: "boolean"}

func (t ocelTypes) of(name string) map[string]string {
	if t[name] == nil {
		t[name] = map[string]string{}
	}
	return t[name]
}

// values turns the attributes of something of a type into values, but for some
// that are said elsewhere. All are written as text, as the schema of the
// standard wants it; so an attribute that is met in two kinds is a string.
func (t ocelTypes) values(name string, attrs []Attribute, but ...string) ([]ocelValue, error) {
	known, values := t.of(name), []ocelValue{}
	for i := range attrs {
		a := &attrs[i]
		if a.NoValue || slices.Contains(but, a.Key) {
			continue
		}
		kind := ocelKinds[a.Kind]
		if kind == "" || len(a.Children) > 0 {
			return nil, newError("OCEL không ghi được %q, là một danh sách", "OCEL cannot hold %q, which is a list", a.Key)
		}
		key := toValidUTF8(a.Key)
		if before := known[key]; before != "" && before != kind {
			kind = "string"
		}
		known[key] = kind
		values = append(values, ocelValue{key, a.Text})
	}
	return values, nil
}

// toValidUTF8 is a name as JSON will have it, so that two that become one are
// declared once.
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

// declared lists the types and their attributes by name.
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

// arrayEncoder writes the elements of an array, a line each.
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

// raw writes what is JSON already. The buffer remembers an error.
func (e *arrayEncoder) raw(s string) { _, _ = e.b.WriteString(s) }
