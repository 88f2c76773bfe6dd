package eventlog

import (
	"bufio"
	"encoding/xml"
	"io"
	"slices"
)

// extension is an XES extension: a named set of attribute keys that share a prefix, such as "org" in org:group.
type extension struct{ Name, Prefix, URI string }

// standardExtensions lists the extensions that xesWriter declares in every log.
var standardExtensions = []extension{
	{"Concept", "concept", "http://www.xes-standard.org/concept.xesext"},
	{"Lifecycle", "lifecycle", "http://www.xes-standard.org/lifecycle.xesext"},
	{"Organizational", "org", "http://www.xes-standard.org/org.xesext"},
	{"Time", "time", "http://www.xes-standard.org/time.xesext"},
}

// xesWriter writes an event log in the XES format (IEEE 1849), one case at a time. The log's header declares that every
// case has a name, and that every event has a name and a time.
type xesWriter struct {
	b       *bufio.Writer
	scratch []byte
}

// newXESWriter returns a writer for an XES event log, and writes the log's header. Pass an extension for each
// non-standard prefix that the attribute keys use, such as "motcua". Output is buffered, so a write error may not be
// reported until Close.
func newXESWriter(w io.Writer, more ...extension) *xesWriter {
	x := &xesWriter{b: bufio.NewWriterSize(w, 64<<10)}
	x.raw("<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n" +
		"<log xes.version=\"1849.2016\" xes.features=\"nested-attributes\" xmlns=\"http://www.xes-standard.org/\">\n")
	for _, e := range slices.Concat(standardExtensions, more) {
		x.raw("\t<extension name=\"", e.Name, "\" prefix=\"", e.Prefix, "\" uri=\"", e.URI, "\"/>\n")
	}
	// Declare the attributes that every case and event has. The default values given here are never used, because Write
	// rejects a case that lacks these attributes.
	x.raw("\t<global scope=\"trace\">\n\t\t<string key=\"concept:name\" value=\"UNKNOWN\"/>\n\t</global>\n" +
		"\t<global scope=\"event\">\n\t\t<string key=\"concept:name\" value=\"UNKNOWN\"/>\n" +
		"\t\t<date key=\"time:timestamp\" value=\"1970-01-01T00:00:00Z\"/>\n\t</global>\n" +
		"\t<classifier name=\"Activity\" keys=\"concept:name\"/>\n" +
		"\t<string key=\"lifecycle:model\" value=\"standard\"/>\n")
	return x
}

// Write adds a case to the log, with its attributes and its events in order. It returns an error if the case has no ID,
// or if an event has no name or time. Characters that XML does not allow become U+FFFD, and attributes without a value
// are omitted.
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

// Close writes the end of the log and flushes the buffer. It does not close the underlying writer.
func (x *xesWriter) Close() error {
	x.raw("</log>\n")
	return x.b.Flush()
}

// checkComplete returns an error if a case has no ID, or if any of its events has no activity name or no time. The XES
// and OCEL writers require these attributes.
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

// attribute writes attr and its nested attributes as XES elements. It writes nothing if attr.NoValue is set, because
// XES has no null. An empty value would mean something else, and would be invalid for a number or a date.
func (x *xesWriter) attribute(indent string, attr *Attribute) {
	if attr.NoValue {
		return
	}
	kind := attr.Kind.String()
	isList := attr.Kind == List

	x.raw(indent, "<", kind, " key=\"")
	x.text(attr.Key)
	if !isList && attr.Kind != Container { // lists and containers have children instead of a value
		x.raw("\" value=\"")
		x.text(attr.Text)
	}
	if len(attr.Children) == 0 && !isList { // a list needs a <values> element even if it is empty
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

// raw writes the parts without escaping them. Any error is reported by a later Flush of x.b.
func (x *xesWriter) raw(parts ...string) {
	for _, p := range parts {
		_, _ = x.b.WriteString(p)
	}
}

// text writes s with XML escaping, for use inside a quoted attribute value.
func (x *xesWriter) text(s string) {
	x.scratch = append(x.scratch[:0], s...)
	_ = xml.EscapeText(x.b, x.scratch) // a later Flush reports any error
}
