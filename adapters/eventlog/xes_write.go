package eventlog

import (
	"bufio"
	"encoding/xml"
	"io"
	"slices"
)

// Extension says where the keys that begin with a prefix are defined.
type Extension struct{ Name, Prefix, URI string }

// standardExtensions are the extensions that every log declares.
var standardExtensions = []Extension{
	{"Concept", "concept", "http://www.xes-standard.org/concept.xesext"},
	{"Lifecycle", "lifecycle", "http://www.xes-standard.org/lifecycle.xesext"},
	{"Organizational", "org", "http://www.xes-standard.org/org.xesext"},
	{"Time", "time", "http://www.xes-standard.org/time.xesext"},
}

// XESWriter writes a log in XES (IEEE 1849), case by case, and keeps nothing
// of a case that is written. It promises a name to every case, and a name and
// an instant to every event.
type XESWriter struct {
	b       *bufio.Writer
	scratch []byte
}

// NewXESWriter begins a log. Keys under other prefixes than those of the
// standard need the extensions that define them. An error shows at the latest
// when the log is closed.
func NewXESWriter(w io.Writer, more ...Extension) *XESWriter {
	x := &XESWriter{b: bufio.NewWriterSize(w, 64<<10)}
	x.raw("<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n" +
		"<log xes.version=\"1849.2016\" xes.features=\"nested-attributes\" xmlns=\"http://www.xes-standard.org/\">\n")
	for _, e := range slices.Concat(standardExtensions, more) {
		x.raw("\t<extension name=\"", e.Name, "\" prefix=\"", e.Prefix, "\" uri=\"", e.URI, "\"/>\n")
	}
	// The values are those of events that lack them, which no event does.
	x.raw("\t<global scope=\"trace\">\n\t\t<string key=\"concept:name\" value=\"UNKNOWN\"/>\n\t</global>\n" +
		"\t<global scope=\"event\">\n\t\t<string key=\"concept:name\" value=\"UNKNOWN\"/>\n" +
		"\t\t<date key=\"time:timestamp\" value=\"1970-01-01T00:00:00Z\"/>\n\t</global>\n" +
		"\t<classifier name=\"Activity\" keys=\"concept:name\"/>\n" +
		"\t<string key=\"lifecycle:model\" value=\"standard\"/>\n")
	return x
}

// Write adds a case: its attributes, then its events in their order. Values
// stand as they are, but for characters that XML cannot hold, in whose place
// stands U+FFFD; an attribute without a value is left out. Of an event only
// Attrs count.
func (x *XESWriter) Write(t *Trace) error {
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

// Close ends the log. The file below stays open.
func (x *XESWriter) Close() error {
	x.raw("</log>\n")
	return x.b.Flush()
}

// checkComplete checks that a case has what writers promise of every case.
func checkComplete(t *Trace) error {
	if t.ID() == "" {
		return newError("hồ sơ thứ %d không có concept:name", "case %d has no concept:name", t.Index+1)
	}
	for i := range t.Events {
		for _, key := range []string{"concept:name", "time:timestamp"} {
			if textOf(t.Events[i].Attrs, key) == "" {
				return newError("sự kiện %d của hồ sơ %q không có %s", "event %d of case %q has no %s", i+1, t.ID(), key)
			}
		}
	}
	return nil
}

// attribute writes one attribute with what it holds.
func (x *XESWriter) attribute(indent string, a *Attribute) {
	if a.NoValue {
		return
	}
	kind := a.Kind.String()
	x.raw(indent, "<", kind, " key=\"")
	x.text(a.Key)
	if a.Kind != List && a.Kind != Container {
		x.raw("\" value=\"")
		x.text(a.Text)
	}
	if len(a.Children) == 0 && a.Kind != List {
		x.raw("\"/>\n")
		return
	}
	x.raw("\">")
	if a.Kind == List {
		x.raw("<values>")
	}
	x.raw("\n")
	for i := range a.Children {
		x.attribute(indent+"\t", &a.Children[i])
	}
	x.raw(indent)
	if a.Kind == List {
		x.raw("</values>")
	}
	x.raw("</", kind, ">\n")
}

// raw writes what is XML already. The buffer remembers an error.
func (x *XESWriter) raw(parts ...string) {
	for _, p := range parts {
		_, _ = x.b.WriteString(p)
	}
}

// text writes a value between quotes.
func (x *XESWriter) text(s string) {
	x.scratch = append(x.scratch[:0], s...)
	_ = xml.EscapeText(x.b, x.scratch) // the buffer remembers an error
}
