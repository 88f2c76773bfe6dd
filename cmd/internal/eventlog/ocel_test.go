package eventlog

import (
	"errors"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

const ocelDoc = `{
 "objectTypes": [{"name": "case", "attributes": []}, {"name": "office", "attributes": []}],
 "eventTypes": [{"name": "look", "attributes": [{"name": "cost", "type": "integer"}]}],
 "events": [
  {"id": "e1", "type": "look", "time": "2020-01-01T08:00:00Z", "attributes": [{"name": "cost", "value": 12}, {"name": "ok", "value": true}, {"name": "who", "value": "an"}],
   "relationships": [{"objectId": "c2", "qualifier": ""}, {"objectId": "north", "qualifier": "assigned to"}, {"objectId": "c1", "qualifier": "also"}, {"objectId": "c1", "qualifier": "again"}]},
  {"id": "e2", "type": "rest", "time": "2020-01-01T09:00:00Z", "relationships": [{"objectId": "north", "qualifier": ""}]}
 ],
 "objects": [
  {"id": "c1", "type": "case", "attributes": [{"name": "due", "time": "1970-01-01T00:00:00Z", "value": "x"}]},
  {"id": "c2", "type": "case"}, {"id": "north", "type": "office"}, {"id": "c3", "type": "case"}
 ]
}`

func TestOCELReaderGroupsEventsIntoTracesAndCountsOrphans(t *testing.T) {
	got, log, err := openAll(strings.NewReader(byteOrderMark+ocelDoc), "-", Options{Case: "case"})
	if err != nil {
		t.Fatal(err)
	}
	event := Event{Attrs: []Attribute{
		{Key: "cost", Text: "12"}, {Key: "ok", Text: "true"}, {Key: "who", Text: "an"},
		{Key: "case", Text: "c2"}, {Key: "office", Text: "north"}, {Key: "office:assigned to", Text: "north"},
		{Key: "case", Text: "c1"}, {Key: "case:also", Text: "c1"}, {Key: "case", Text: "c1"}, {Key: "case:again", Text: "c1"},
		{Key: "concept:name", Text: "look"}, {Key: "time:timestamp", Kind: Date, Text: "2020-01-01T08:00:00Z"},
	}}
	id := func(s string) []Attribute { return []Attribute{{Key: "concept:name", Text: s}} }
	want := []*Trace{
		{Index: 0, Attrs: id("c1"), Events: []Event{event}},
		{Index: 1, Attrs: id("c2"), Events: []Event{event}},
		{Index: 2, Attrs: id("c3"), Events: []Event{}},
	}
	if diff := cmp.Diff(want, got, lines); diff != "" {
		t.Errorf("traces of the OCEL file (-want +got):\n%s", diff)
	}
	if log.Orphans() != 1 {
		t.Errorf("%d events outside cases, want 1", log.Orphans())
	}
	if !log.Has("office") || log.Has("cost:") {
		t.Errorf("keys %v", log.Keys())
	}
}

func TestOCELReaderRejectsMalformedOrOversizedFiles(t *testing.T) {
	for _, c := range []struct{ doc, want string }{
		{`{`, "the JSON file ends unexpectedly"},
		{`{"events": [{}`, "the JSON file ends unexpectedly"},
		{`[]`, "not OCEL 2.0: at byte 1, expected {"},
		{`{"events": {}}`, "not OCEL 2.0: at byte 12, expected ["},
		{`{"events": [7]}`, "invalid JSON"},
		{`{"events" 7}`, "invalid JSON"},
		{`{"ocel:events": {}}`, "this is OCEL 1.0"},
		{`{"events": []}`, "use --case-column TYPE"},
		{`{"objects": [{"id": "a", "type": "b"}, {"id": "a", "type": "b"}]}`, `two objects have the id "a"`},
		{`{"objects": [{"id": "a", "type": "b"}], "events": [{"relationships": [{"objectId": "c"}]}]}`, `event 1 refers to an unknown object: "c"`},
		{`{"objects": [{"id": "a", "type": "b"}, {"id": "c", "type": "d"}]}`, "the log has: b, d"},
		{`{"objects": [{"id": "` + strings.Repeat("a", 1<<21) + `"}]}`, "a line is longer"},
		{`{"objects": [` + strings.Repeat(`{"id": "b", "type": "b"},`, 1) + strings.Repeat("[", 20000), "invalid JSON"},
	} {
		_, _, err := openAll(strings.NewReader(c.doc), "x.json", Options{})
		var where *Error
		if !errors.As(err, &where) || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%.60s: %.200v, want %q", c.doc, err, c.want)
		}
	}
}

func TestOCELReaderCountsEveryValueAgainstMemoryLimit(t *testing.T) {
	array := "[" + strings.Repeat(`{"a":0},`, 1000) + "0]"
	for _, value := range []string{array, `{"a":` + array + "}", strings.Repeat("9", 8000)} {
		doc := strings.Replace(ocelDoc, "12", value, 1)
		traces, _, err := openAll(strings.NewReader(doc), "x.json", Options{Limits: Limits{Buffered: 16_000}})
		if err != nil {
			t.Fatal(err)
		}
		if got := textOf(traces[0].Events[0].Attrs, "cost"); got != value {
			t.Errorf("the value %.20s was read as %.20s", value, got)
		}

		if _, _, err := openAll(strings.NewReader(doc), "x.json", Options{Limits: Limits{Buffered: 8000}}); err == nil {
			t.Errorf("the value %.20s has %d bytes, but fits in a limit of 8000", value, len(value))
		}
	}
}
