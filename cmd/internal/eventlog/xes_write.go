package eventlog

import (
	"bufio"
	"encoding/xml"
	"io"
	"slices"
)

// extension declares where the keys with a prefix are defined.
type extension struct{ Name, Prefix, URI string }

// standardExtensions are the extensions that every log declares.
var standardExtensions = []extension{
	{"Concept", "concept", "http://www.xes-standard.org/concept.xesext"},
	{"Lifecycle", "lifecycle", "http://www.xes-standard.org/lifecycle.xesext"},
	{"Organizational", "org", "http://www.xes-standard.org/org.xesext"},
	{"Time", "time", "http://www.xes-standard.org/time.xesext"},
}

// xesWriter streams a log in XES (IEEE 1849), case by case. Its globals declare that every case has
// a name, and every event a name and a time.
type xesWriter struct {
	b       *bufio.Writer
	scratch []byte
}

// newXESWriter starts a log. Keys with non-standard prefixes need extensions that define
// them. A write error is returned by Close at the latest.
func newXESWriter(w io.Writer, more ...extension) *xesWriter {
	x := &xesWriter{b: bufio.NewWriterSize(w, 64<<10)}
	x.raw("<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n" +
		"<log xes.version=\"1849.2016\" xes.features=\"nested-attributes\" xmlns=\"http://www.xes-standard.org/\">\n")
	for _, e := range slices.Concat(standardExtensions, more) {
		x.raw("\t<extension name=\"", e.Name, "\" prefix=\"", e.Prefix, "\" uri=\"", e.URI, "\"/>\n")
	}
	// The values of globals are defaults, which are never needed: see checkComplete.
	x.raw("\t<global scope=\"trace\">\n\t\t<string key=\"concept:name\" value=\"UNKNOWN\"/>\n\t</global>\n" +
		"\t<global scope=\"event\">\n\t\t<string key=\"concept:name\" value=\"UNKNOWN\"/>\n" +
		"\t\t<date key=\"time:timestamp\" value=\"1970-01-01T00:00:00Z\"/>\n\t</global>\n" +
		"\t<classifier name=\"Activity\" keys=\"concept:name\"/>\n" +
		"\t<string key=\"lifecycle:model\" value=\"standard\"/>\n")
	return x
}

// Write adds a case: its attributes, then its events in order. Characters that XML
// cannot hold become U+FFFD, and an attribute without a value is omitted. Only the Attrs
// of an event are written.
func (x *xesWriter) Write(t *Trace) error {
	if err := checkComplete(t); err != nil {
		return err
	}
	x.raw("\t<trace>\n")
	for i := range t.Attrs {
		x.attribute("\t\t", &t.Attrs[i])
	}
	for i := range t.Events {
		x.raw("\t\t<event>\n")
		for k := range t.Events[i].Attrs {
			x.attribute("\t\t\t", &t.Events[i].Attrs[k])
		}
		x.raw("\t\t</event>\n")
	}
	_, err := x.b.WriteString("\t</trace>\n")
	return err
}

// Close ends the log. It does not close the underlying writer.
func (x *xesWriter) Close() error {
	x.raw("</log>\n")
	return x.b.Flush()
}

// checkComplete checks that a case has a name, and its events a name and an instant.
func checkComplete(t *Trace) error {
	if t.ID() == "" {
		return newError("case %d has no concept:name", t.Index+1)
	}
	for i := range t.Events {
		for _, key := range []string{"concept:name", "time:timestamp"} {
			if textOf(t.Events[i].Attrs, key) == "" {
				return newError("event %d of case %q has no %s", i+1, t.ID(), key)
			}
		}
	}
	return nil
}

// attribute writes an attribute and its children. One that is marked NoValue is left out, because XES has no null, and
// an empty value would be a different statement, or an invalid number or date.
func (x *xesWriter) attribute(indent string, attr *Attribute) {
	if attr.NoValue {
		return
	}
	kind := attr.Kind.String()
	isList := attr.Kind == List

	x.raw(indent, "<", kind, " key=\"")
	x.text(attr.Key)
	if !isList && attr.Kind != Container { // these two have children instead of a value
		x.raw("\" value=\"")
		x.text(attr.Text)
	}
	if len(attr.Children) == 0 && !isList { // even an empty list has its <values>
		x.raw("\"/>\n")
		return
	}

	x.raw("\">")
	if isList {
		x.raw("<values>")
	}
	x.raw("\n")
	for i := range attr.Children {
		x.attribute(indent+"\t", &attr.Children[i])
	}

	x.raw(indent)
	if isList {
		x.raw("</values>")
	}
	x.raw("</", kind, ">\n")
}

// raw writes literal XML. The buffer keeps any error until Flush.
func (x *xesWriter) raw(parts ...string) {
	for _, p := range parts {
		_, _ = x.b.WriteString(p)
	}
}

// text writes an escaped attribute value.
func (x *xesWriter) text(s string) {
	x.scratch = append(x.scratch[:0], s...)
	_ = xml.EscapeText(x.b, x.scratch) // the buffer keeps the error
}
