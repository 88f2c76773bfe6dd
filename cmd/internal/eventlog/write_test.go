package eventlog

import (
	"bytes"
	"io"
	"os"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"
	"golang.org/x/text/unicode/norm"
	"pgregory.net/rapid"
)

// awkwardText generates awkward text: Vietnamese, quotes, markup, characters that XML cannot
// hold, invalid UTF-8.
var awkwardText = rapid.Custom(func(t *rapid.T) string {
	odd := rapid.SampledFrom([]string{
		"Nguyễn Thị Ánh", `"`, "'", "<a&b>", "&#x1;", "\x01", "\x7f", "\t", "\n", "\r", "\u2028", "\ufffe", "\xff",
		"😀", "]]>", " ",
	})
	return strings.Join(rapid.SliceOfN(rapid.OneOf(odd, rapid.String()), 0, 4).Draw(t, "text"), "")
})

// instants generates timestamps in the format of a log.
var instants = rapid.Custom(func(t *rapid.T) string {
	return time.UnixMicro(rapid.Int64Range(0, 4e15).Draw(t, "at")).UTC().Format(time.RFC3339Nano)
})

// attributes generates up to four attributes with distinct keys. If flat is set, they have no children.
func attributes(t *rapid.T, flat bool) []Attribute {
	var attrs []Attribute
	for i := range rapid.IntRange(0, 4).Draw(t, "attributes") {
		kind := rapid.SampledFrom([]Kind{String, String, Date, Int, Float, Boolean, ID, List, Container}).Draw(t, "kind")
		a := Attribute{Key: "k" + strconv.Itoa(i) + strings.ReplaceAll(awkwardText.Draw(t, "key"), ":", ""), Kind: kind}
		switch kind {
		case String:
			a.Text = awkwardText.Draw(t, "value")
		case Date:
			a.Text = instants.Draw(t, "value")
		case Int:
			a.Text = strconv.FormatInt(rapid.Int64().Draw(t, "value"), 10)
		case Float:
			a.Text = strconv.FormatFloat(rapid.Float64().Draw(t, "value"), 'g', -1, 64)
		case Boolean:
			a.Text = strconv.FormatBool(rapid.Bool().Draw(t, "value"))
		case ID:
			a.Text = "01990000-0000-7000-8000-00000000000" + strconv.Itoa(i)
		default:
			if flat {
				continue
			}
			a.Children = attributes(t, false)
		}
		attrs = append(attrs, a)
	}
	return attrs
}

// traces generates the traces of a random log.
func traces(t *rapid.T, flat bool) []*Trace {
	var all []*Trace
	for c := range rapid.IntRange(0, 4).Draw(t, "cases") {
		trace := &Trace{Index: c}
		trace.Attrs = append([]Attribute{{Key: "concept:name", Text: strconv.Itoa(c) + awkwardText.Draw(t, "id")}}, attributes(t, flat)...)
		for e := range rapid.IntRange(0, 5).Draw(t, "events") {
			name, at := "n"+awkwardText.Draw(t, "name"), instants.Draw(t, "at")
			trace.Events = append(trace.Events, Event{Seq: e, Attrs: append(
				[]Attribute{{Key: "concept:name", Text: name}, {Key: "time:timestamp", Kind: Date, Text: at}}, attributes(t, flat)...)})
		}
		all = append(all, trace)
	}
	return all
}

// representable returns attributes reduced to the characters that a format can hold.
func representable(attrs []Attribute, holds func(rune) bool) []Attribute {
	text := func(s string) string {
		return strings.Map(func(r rune) rune {
			if holds(r) {
				return r
			}
			return '\ufffd'
		}, s)
	}
	attrs = slices.Clone(attrs)
	for i := range attrs {
		attrs[i].Key, attrs[i].Text, attrs[i].Children = text(attrs[i].Key), text(attrs[i].Text), representable(attrs[i].Children, holds)
	}
	return attrs
}

func inXML(r rune) bool {
	return r == '\t' || r == '\n' || r == '\r' || r >= ' ' && r != '\ufffe' && r != '\uffff'
}

// Written XES conforms to the standard and reads back the same.
func TestXESWriterOutputIsValidAndReadsBackAsSameTraces(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		var b bytes.Buffer
		want := traces(t, false)
		w := newXESWriter(&b)
		for _, trace := range want {
			if err := w.Write(trace); err != nil {
				t.Fatal(err)
			}
		}
		if err := w.Close(); err != nil {
			t.Fatal(err)
		}
		if err := ValidateXES(b.Bytes()); err != nil {
			t.Fatalf("%v in\n%s", err, b.String())
		}
		got, err := readAll(b.String(), Options{})
		if err != nil {
			t.Fatal(err)
		}
		for _, trace := range want {
			trace.Attrs = representable(trace.Attrs, inXML)
			for i := range trace.Events {
				trace.Events[i].Attrs = representable(trace.Events[i].Attrs, inXML)
			}
		}
		if diff := cmp.Diff(want, got, cmpopts.EquateEmpty(), lines, composed); diff != "" {
			t.Fatalf("want, got: %s\n%s", diff, b.String())
		}
	})
}

// spool returns a temporary file that is removed when the test ends.
func spool(t testing.TB) *os.File {
	f, err := os.CreateTemp(t.TempDir(), "")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = f.Close() })
	return f
}

func empty(t interface{ Fatal(...any) }, f *os.File) *os.File {
	if err := f.Truncate(0); err != nil {
		t.Fatal(err)
	}
	if _, err := f.Seek(0, io.SeekStart); err != nil {
		t.Fatal(err)
	}
	return f
}

// OCEL differs from XES in that every value is text, and that events refer to objects.
func TestOCELWriterOutputIsValidAndReadsBackAsSameTraces(t *testing.T) {
	f := spool(t)
	rapid.Check(t, func(t *rapid.T) {
		var b bytes.Buffer
		want := traces(t, true)
		office := Attribute{Key: "org:group", Text: "Một cửa"}
		w := newOCELWriter(&b, empty(t, f), objectKey{"org:group", "office", "assignee"})
		for i, trace := range want {
			for e := range trace.Events {
				if rapid.Bool().Draw(t, "held") {
					trace.Events[e].Attrs = append(trace.Events[e].Attrs, office)
				}
			}
			var kin []relation
			if i > 0 {
				kin = []relation{{want[i-1].ID(), "follows"}}
			}
			if err := w.Write(trace, kin...); err != nil {
				t.Fatal(err)
			}
		}
		if err := w.Close(); err != nil {
			t.Fatal(err)
		}
		if err := ValidateOCEL(b.Bytes()); err != nil {
			t.Fatalf("%v in\n%s", err, b.String())
		}
		if len(want) == 0 {
			return // a log without objects has no cases to read
		}
		got, _, err := openAll(&b, "x.json", Options{Case: "case"})
		if err != nil {
			t.Fatal(err)
		}
		for _, trace := range want {
			trace.Attrs = representable(trace.Attrs[:1], func(rune) bool { return true })
			for i := range trace.Events {
				trace.Events[i].Attrs = asOCEL(trace.ID(), trace.Events[i].Attrs)
			}
		}
		if diff := cmp.Diff(want, got, cmpopts.EquateEmpty(), lines, composed); diff != "" {
			t.Fatalf("want, got: %s", diff)
		}
	})
}

// composed compares texts in NFC, as the readers return them.
var composed = cmp.Comparer(func(a, b string) bool { return norm.NFC.String(a) == norm.NFC.String(b) })

// asOCEL returns the attributes that an event is expected to have after a round trip through OCEL.
func asOCEL(id string, attrs []Attribute) []Attribute {
	attrs = representable(attrs, func(rune) bool { return true })
	for i := range attrs {
		attrs[i].Kind = String
	}
	attrs[1].Kind = Date
	out := append(slices.Clone(attrs[2:]), Attribute{Key: "case", Text: id}, Attribute{Key: "case:of", Text: id})
	if last := attrs[len(attrs)-1]; last.Key == "org:group" {
		out = append(out, Attribute{Key: "office", Text: "office:" + last.Text}, Attribute{Key: "office:assignee", Text: "office:" + last.Text})
	}
	return append(out, attrs[:2]...)
}

// Invalid names that become equal in JSON are declared once.
func TestOCELWriterDeclaresInvalidUTF8NamesOnceWhenTheyCollideInJSON(t *testing.T) {
	var b bytes.Buffer
	w := newOCELWriter(&b, spool(t), objectKey{"org:group", "office", "assignee"})
	trace := &Trace{Attrs: []Attribute{{Key: "concept:name", Text: "1"}}}
	for _, odd := range []string{"\xff", "\ufffd", "\xfe"} {
		trace.Events = append(trace.Events, Event{Attrs: []Attribute{
			{Key: "concept:name", Text: odd}, {Key: "time:timestamp", Kind: Date, Text: unixEpoch}, {Key: odd, Text: "x"}, {Key: "org:group", Text: odd},
		}})
	}
	if err := w.Write(trace); err != nil {
		t.Fatal(err)
	}
	if err := w.Close(); err != nil {
		t.Fatal(err)
	}
	if err := ValidateOCEL(b.Bytes()); err != nil {
		t.Errorf("%v in\n%s", err, b.String())
	}
}

func TestWritersRejectIncompleteTraces(t *testing.T) {
	at := Attribute{Key: "time:timestamp", Kind: Date, Text: "2020-01-01T00:00:00Z"}
	id, name := Attribute{Key: "concept:name", Text: "1"}, Attribute{Key: "concept:name", Text: "look"}
	for want, trace := range map[string]*Trace{
		"case 1 has no concept:name":                                          {},
		`event 1 of case "1" has no concept:name`:                             {Attrs: []Attribute{id}, Events: []Event{{Attrs: []Attribute{at}}}},
		`event 2 of case "1" has no time:timestamp`:                           {Attrs: []Attribute{id}, Events: []Event{{Attrs: []Attribute{name, at}}, {Attrs: []Attribute{name}}}},
		`cannot write the attribute "l" in OCEL, because its value is a list`: {Attrs: []Attribute{id, {Key: "l", Kind: List}}},
		`cannot write the attribute "s" in OCEL, because its value is a list`: {
			Attrs:  []Attribute{id},
			Events: []Event{{Attrs: []Attribute{name, at, {Key: "s", Children: []Attribute{name}}}}},
		},
	} {
		err := newOCELWriter(io.Discard, spool(t)).Write(trace)
		if err == nil || err.Error() != want {
			t.Errorf("OCEL: %v, want %s", err, want)
		}
		if err := newXESWriter(io.Discard).Write(trace); (err != nil) != !strings.Contains(want, "in OCEL") {
			t.Errorf("XES: %v, want %s", err, want)
		}
	}
}

func TestWritersRetainNoMemoryOfWrittenCases(t *testing.T) {
	f := spool(t)
	for name, write := range map[string]func() func(*Trace) error{
		"XES": func() func(*Trace) error { return newXESWriter(io.Discard).Write },
		"OCEL": func() func(*Trace) error {
			w := newOCELWriter(io.Discard, empty(t, f))
			return func(t *Trace) error { return w.Write(t) }
		},
	} {
		held := func(cases int) int64 {
			var before, after runtime.MemStats
			runtime.GC()
			runtime.ReadMemStats(&before)
			w := write()
			for i := range cases {
				e := Event{Attrs: []Attribute{{Key: "concept:name", Text: "look"}, {Key: "time:timestamp", Kind: Date, Text: "2020-01-01T00:00:00Z"}}}
				if err := w(&Trace{Attrs: []Attribute{{Key: "concept:name", Text: strconv.Itoa(i)}}, Events: []Event{e, e}}); err != nil {
					t.Fatal(err)
				}
			}
			runtime.GC()
			runtime.ReadMemStats(&after)
			runtime.KeepAlive(w)
			return int64(after.HeapAlloc) - int64(before.HeapAlloc)
		}
		held(10)
		if small, large := held(100), held(20_100); large-small > 20_000 {
			t.Errorf("%s: 20,000 cases more hold %d bytes more", name, large-small)
		}
	}
}
