package eventlog

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"golang.org/x/text/unicode/norm"

	"github.com/motcua/motcua/engine/calendar"
)

const full = `
mapping: 1
calendar: weekdays
offset: "-03:30"
attributes:
  activity: [concept:name, step]
  instant: when
  lifecycle: phase
transitions: [Complete, DONE]
units:
  office: {from: who, values: {Group 1: desk, 0010: archive}}
`

// A mapping file means the same whatever program saved it.
func TestParseMappingAcceptsByteOrderMarkCRLFAndDecomposedUnicode(t *testing.T) {
	text := strings.Replace(full, "Group 1", "Tổ một cửa", 1)
	got, err := ParseMapping("permit.mapping.yaml", []byte("\ufeff"+strings.ReplaceAll(norm.NFD.String(text), "\n", "\r\n")))
	if err != nil || got.Units[0].Values["Tổ một cửa"] != "desk" {
		t.Errorf("%+v, %v", got, err)
	}
}

func TestParseMappingReadsEveryField(t *testing.T) {
	got, err := ParseMapping("permit.mapping.yaml", []byte(full))
	if err != nil {
		t.Fatal(err)
	}
	offset := calendar.Offset(-210)
	want := &Mapping{
		Calendar: "weekdays", Offset: &offset,
		Activity: []string{"concept:name", "step"}, Instant: "when", Lifecycle: "phase", Transitions: []string{"complete", "done"},
		Units: []UnitRule{
			{Name: "office", From: []string{"who"}, Values: map[string]string{"Group 1": "desk", "0010": "archive"}},
		},
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("ParseMapping (-want +got):\n%s", diff)
	}
}

func TestParseMappingRejectsInvalidFiles(t *testing.T) {
	head := "mapping: 1\n"
	for _, c := range []struct{ text, want string }{
		{"", "expected exactly one YAML document"},
		{head + "calendar: a\ncalendar: b\n", "the key appears twice"},
		{"- a\n", "expected “key: value” pairs"},
		{"a: [\n", "C00"},
		{"mapping: 2\n", "m.yaml:1:1 mapping: the key “mapping” gives the format version, and must be 1"},
		{"calendar: weekdays\n", "m.yaml:1:1 “mapping: 1” is missing"},
		{head + "activities: {}\n", "m.yaml:2:1 activities: unknown key in the mapping file"},
		{head + "attributes: {officers: x}\n", "m.yaml:2:14 attributes.officers: unknown key"},
		{head + "offset: 1\n", "m.yaml:2:1 offset: write the UTC offset like"},
		{head + "units:\n  A:\n", "m.yaml:3:3 units.A: the value is missing"},
		{head + "units:\n  A: [[x]]\n", "m.yaml:3:3 units.A: expected a string"},
		{head + "units: [office]\n", "m.yaml:2:1 units: expected “key: value” pairs"},
		{strings.Repeat("[", 20_000), "at most 16 levels"},
		{strings.Repeat("[\n", 100), "at most 16 levels"},
		{strings.Repeat(`["]", `, 100), "at most 16 levels"},
		{strings.Repeat("- ", 100) + "a", "at most 16 levels"},
		{"a: " + strings.Repeat("x", 300<<10), "at most 256 KB"},
		{strings.Repeat("k", 1025) + ": [a, b]", "C04"},
		{strings.Repeat("k", 600) + ":\n- " + strings.Repeat("k", 600) + ": a", "C04"},
		{strings.Repeat("{"+strings.Repeat("k", 600)+":\n", 2) + "a}}", "C04"},
		{strings.Repeat("a", 200) + ": x\n" + strings.Repeat("b", 200) + ": x", "“mapping: 1” is missing"},
	} {
		_, err := ParseMapping("m.yaml", []byte(c.text))
		if err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%.60q: %v\nwant %s", c.text, err, c.want)
		}
	}
}
