package procedure

import (
	"strings"
	"testing"
)

// See [licence] for the procedure that these tests change, and [reported] for the notation of diagnostics.

// The bounds of a string's length lie between 1 and 4000. A pattern has at most 400 characters, however many bytes.
func TestFieldNeedsValidFillerBoundsAndPattern(t *testing.T) {
	for _, c := range []struct {
		name  string
		field Field
		key   string // the key at fault, if any
	}{
		{"an unknown filler", Field{Type: String, By: "desk"}, "by"},
		{"the shortest and longest lengths", Field{Type: String, Min: "1", Max: "4000"}, ""},
		{"a length of zero", Field{Type: String, Min: "0"}, "min"},
		{"a length with a sign", Field{Type: String, Min: "+5"}, "min"},
		{"too great a length", Field{Type: String, Max: "4001"}, "max"},
		{"a single date", Field{Type: Date, Min: "2026-03-02", Max: "2026-03-02"}, ""},
		{"only a first date", Field{Type: Date, Min: "2026-03-02"}, ""},
		{"only a last date", Field{Type: Date, Max: "1900-01-01"}, ""},
		{"dates in reverse", Field{Type: Date, Min: "2026-03-02", Max: "2026-03-01"}, "max"},
		{"the longest pattern", Field{Type: String, Help: someText, Pattern: strings.Repeat("ế", 400)}, ""},
		{"too long a pattern", Field{Type: String, Help: someText, Pattern: strings.Repeat("a", 401)}, "pattern"},
	} {
		l, want := newLicence(), ""
		c.field.Name, c.field.Title = "extra", someText
		l.Data = append(l.Data, c.field)
		if c.key != "" {
			want = "C04 data.extra." + c.key
		}
		if got := reported()(l); got != want {
			t.Errorf("%s: got %q, want %q", c.name, got, want)
		}
	}
}

func TestUploadsAreLimitedToKnownTypesAndWholeKilobytesUpTo200MB(t *testing.T) {
	runLicence(t, reported("C04"), []licenceCase{
		{"an unknown type", func(l *licence) {
			l.Documents[0].Accept = []FileType{"exe"}
		}, "C04 documents.form.accept"},
		{"the largest size", func(l *licence) { l.Documents[0].MaxSize = 200 * MB }, ""},
		{"too large", func(l *licence) { l.Documents[0].MaxSize = 200*MB + KB }, "C04 documents.form.max_size"},
		{"below zero", func(l *licence) { l.Documents[0].MaxSize = -KB }, "C04 documents.form.max_size"},
		{"part of a kilobyte", func(l *licence) { l.Documents[0].MaxSize = 1000 }, "C04 documents.form.max_size"},
	})
}
