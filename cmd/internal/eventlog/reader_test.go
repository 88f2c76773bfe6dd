package eventlog

import (
	"io"
	"iter"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
)

const byteOrderMark = "\ufeff"

// openXES opens a log as XES. If Open refuses the log, the error is the first thing that the result yields.
func openXES(r io.Reader, o Options) iter.Seq2[*Trace, error] {
	log, _, err := Open(r, "log.xes", o)
	if err != nil {
		return func(yield func(*Trace, error) bool) { yield(nil, err) }
	}
	return log.Traces()
}

// readAll reads a whole document; the traces are copies.
func readAll(doc string, o Options) ([]*Trace, error) {
	var traces []*Trace
	for trace, err := range openXES(strings.NewReader(doc), o) {
		if err != nil {
			return traces, err
		}
		traces = append(traces, trace.Clone())
	}
	return traces, nil
}

func TestXESReaderParsesNamespacesEntitiesAndTypedAndNestedAttributes(t *testing.T) {
	const doc = "\xef\xbb\xbf" + `<?xml version="1.0" encoding="utf-8" standalone='yes'?>
<!-- a comment with <tags> and quotes ' " -->
<x:log xes.version="1849.2016" xmlns:x="http://www.xes-standard.org">
 <x:extension name="Concept" prefix="concept" uri="http://www.xes-standard.org/concept.xesext"/>
 <x:global scope="event"><x:string key="org:resource" value="UNKNOWN"/></x:global>
 <x:classifier name="Activity" keys="concept:name"/>
 <x:float key="meta_org:x" value="1.5"><x:float key="Resource01" value="2"/></x:float>
 <x:trace>
  <x:string key="concept:name" value="0010"/>
  <x:int key="amount" value="4.248252E8"/>
  <x:event>
   <x:string key="concept:name" value="A &lt;&#xe9;&#10;&amp;&gt; &quot;&apos;"><x:string key="nested" value="not of the event"/></x:string>
   <x:date key="time:timestamp" value='2011-10-11T13:45:40.276+02:00'/>
   <x:boolean key="ok" value="True"></x:boolean>
   <x:list key="cost:drivers"><x:values><x:string key="d" value="1"/><x:string value="2"/></x:values></x:list>
   <x:container key="bag"><x:int key="n" value="3"/></x:container>
   <x:id key="identity:id" value="f81d4fae-7dec-11d0-a765-00a0c91e6bf6"/>
   <x:unknown key="z"><x:string key="concept:name" value="no"/></x:unknown>
  </x:event>
  <x:event><x:string key="concept:name" value="B"/></x:event>
 </x:trace>
 <x:trace><x:string key="concept:name" value="10"/></x:trace>
 <x:event><x:string key="concept:name" value="loose"/></x:event>
 <x:trace/>
</x:log>
<!-- end -->
`
	r := newXESReader(i18n.NewReader(strings.NewReader(doc)), Options{})
	var got []*Trace
	for trace, err := range r.Traces() {
		if err != nil {
			t.Fatal(err)
		}
		got = append(got, trace.Clone())
	}
	want := []*Trace{
		{Index: 0, Attrs: []Attribute{
			{Key: "concept:name", Text: "0010"},
			{Key: "amount", Kind: Int, Text: "4.248252E8"},
		}, Events: []Event{
			{Seq: 0, Attrs: []Attribute{
				{Key: "concept:name", Text: "A <é\n&> \"'", Children: []Attribute{{Key: "nested", Text: "not of the event"}}},
				{Key: "time:timestamp", Kind: Date, Text: "2011-10-11T13:45:40.276+02:00"},
				{Key: "ok", Kind: Boolean, Text: "True"},
				{Key: "cost:drivers", Kind: List, Children: []Attribute{{Key: "d", Text: "1"}, {Text: "2"}}},
				{Key: "bag", Kind: Container, Children: []Attribute{{Key: "n", Kind: Int, Text: "3"}}},
				{Key: "identity:id", Kind: ID, Text: "f81d4fae-7dec-11d0-a765-00a0c91e6bf6"},
			}},
			{Seq: 1, Attrs: []Attribute{{Key: "concept:name", Text: "B"}}},
		}},
		{Index: 1, Attrs: []Attribute{{Key: "concept:name", Text: "10"}}},
		{Index: 2},
	}
	for _, trace := range append(got, want...) {
		if len(trace.Attrs) == 0 {
			trace.Attrs = nil
		}
		if len(trace.Events) == 0 {
			trace.Events = nil
		}
	}
	if diff := cmp.Diff(want, got, lines); diff != "" {
		t.Errorf("traces of the XES file (-want +got):\n%s", diff)
	}
	if r.Orphans() != 1 {
		t.Errorf("%d loose events, want 1", r.Orphans())
	}
	if _, ok := find(got[0].Events[1].Attrs, "org:resource"); ok {
		t.Error("the global default became a value")
	}
}

func TestXESReaderAcceptsUTF8AndASCIIDeclarations(t *testing.T) {
	for _, head := range []string{
		"",
		byteOrderMark,
		`<?xml version="1.0" encoding="UTF-8"?>`,
		`<?xml version='1.0' encoding='US-ASCII'?>`,
		byteOrderMark + `<?xml version="1.0" encoding="us-ascii"?>`,
	} {
		traces, err := readAll(head+`<log><trace><string key="concept:name" value="Hu&#x1EBF;"/></trace></log>`, Options{})
		if err != nil {
			t.Fatalf("readAll after %q: %v", head, err)
		}
		if got := traces[0].ID(); got != "Huế" {
			t.Errorf("ID of the trace after %q = %q; want Huế", head, got)
		}
	}
}

// A literal line end in a value becomes a line feed; a character reference stays.
func TestXESReaderNormalisesLiteralLineEndsInValues(t *testing.T) {
	traces, err := readAll("<log><trace><string key='concept:name' value='a\r\nb\tc\rd&#13;&#10;e'/></trace></log>", Options{})
	if err != nil || traces[0].ID() != "a\nb\tc\nd\r\ne" {
		t.Errorf("ID of the trace = %q, %v; want %q", traces[0].ID(), err, "a\nb\tc\nd\r\ne")
	}
}

// Clone returns a copy that the reader does not overwrite.
func (t *Trace) Clone() *Trace {
	c := &Trace{Index: t.Index, Attrs: slices.Clone(t.Attrs), Events: slices.Clone(t.Events)}
	for i := range c.Events {
		c.Events[i].Attrs = slices.Clone(c.Events[i].Attrs)
	}
	return c
}

// timeOf returns the time in an attribute, as UTC unless it has an offset. It is zero if it cannot be read.
func timeOf(attrs []Attribute, key string) time.Time {
	micros, ok := parseInstant(textOf(attrs, key), calendar.Zone{})
	if !ok {
		return time.Time{}
	}
	return time.UnixMicro(micros)
}
