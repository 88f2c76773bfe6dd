package source_test

import (
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/source"
)

const goodCalendar = `language: 1
calendar: office
edition: "1"
title: Lịch cơ quan | Office calendar
offset: "+01:00"
from: "2026-01-01"
to: "2026-12-31"
sessions:
  - {days: mon-fri, hours: ["08:30-12:00"], season: "06-01..08-31"}
  - days: mon-fri
    hours: ["08:00-12:00", "13:00-17:00"]
closures:
  - {date: "2026-02-16", to: "2026-02-18", title: Tết | Lunar New Year, basis: [12/TB]}
worked:
  - {date: "2026-02-21", for: "2026-02-16", title: Làm bù | Worked instead}
provisional: [2026]
source: [Thông báo 12]
`

func TestCalendarParsesZoneHoursAndClosures(t *testing.T) {
	c, err := source.Calendar("office.yaml", []byte(goodCalendar))
	if err != nil {
		t.Fatal(err)
	}
	if c.Name() != "office" || c.Zone().String() != "+01:00" || !strings.HasPrefix(c.Version(), "office@1#") || len(c.Data().Source) != 1 {
		t.Errorf("%s, offset %v", c.Version(), c.Zone())
	}
	for date, hours := range map[string]string{
		"2026-02-13": "08:00-12:00 13:00-17:00", "2026-02-16": "", "2026-02-18": "", "2026-02-19": "08:00-12:00 13:00-17:00",
		"2026-02-21": "08:00-12:00 13:00-17:00", "2026-02-28": "", "2026-07-01": "08:30-12:00",
	} {
		d, _ := calendar.ParseDate(date)
		var got []string
		for _, h := range c.Hours(d) {
			got = append(got, h.String())
		}
		if strings.Join(got, " ") != hours {
			t.Errorf("%s: %v, want %q", date, got, hours)
		}
	}
}

func TestCalendarRollsDueDatesForwardByDefaultUnlessItNamesNonVietnameseTimeZone(t *testing.T) {
	for keys, want := range map[string]bool{
		`offset: "+01:00"`: true, "zone: Asia/Ho_Chi_Minh": true, "zone: Asia/Bangkok": false,
		"zone: Europe/Berlin\nroll_forward: true": true, "offset: \"+07:00\"\nroll_forward: false": false,
	} {
		c, err := source.Calendar("office.yaml", []byte(strings.NewReplacer(`offset: "+01:00"`, keys, "2026-12-31", "2100-12-31").Replace(goodCalendar)))
		if err != nil || c.Data().NoRollForward == want {
			t.Errorf("%s: want %v; %v", keys, want, err)
		}
	}
}

// All diagnostics are reported together, each with its line and in both languages.
func TestCalendarReportsAllDiagnosticsWithLines(t *testing.T) {
	for _, x := range []struct{ old, new, en, vi string }{
		{"language: 1", "language: 2", "office.yaml:1:1 language: C01 ", "office.yaml:1:1 language: C01 "},
		{"calendar: office\n", "", "office.yaml:1:1 calendar: C04 ", ""},
		{
			"calendar: office",
			"calendar: a b",
			"office.yaml:2:1 calendar: C04 a calendar needs a name without",
			"office.yaml:2:1 calendar: C04 lịch phải có tên",
		},
		{"calendar: office", "calendar:", "office.yaml:2:1 calendar: C04 ", ""},
		{"offset:", "ofset:", "office.yaml:5:1 ofset: C01 ", ""},
		{`offset: "+01:00"`, "", "office.yaml:1:1 zone: C04 give either a time zone", ""},
		{"offset:", "zone: Europe/Paris\noffset:", "office.yaml:5:1 zone: C04 give either a time zone", ""},
		{`offset: "+01:00"`, "zone: Europe/Londn", "office.yaml:5:1 zone: C04 “Europe/Londn” is not valid here; expected the IANA name", ""},
		{`offset: "+01:00"`, "zone: Local", "office.yaml:5:1 zone: C04 “Local”", ""},
		{"offset: \"+01:00\"\nfrom: \"2026", "zone: Africa/Monrovia\nfrom: \"1970", "office.yaml:6:1 from: C04 on the calendar's first date, the time zone's offset from UTC was not a whole number of minutes", ""},
		{
			"offset: \"+01:00\"\nfrom: \"2026-01-01\"\nto: \"2026-12-31\"\nsessions:\n",
			"zone: Europe/London\nfrom: \"2026-01-01\"\nto: \"2026-12-31\"\nsessions:\n  - {days: sun, hours: [\"00:00-24:00\"]}\n",
			"office.yaml:2:1 calendar: C04 the clocks of Europe/London change during the office hours 00:00-24:00 on 2026-03-29",
			"",
		},
		{"offset:", "colour:", "office.yaml:5:1 colour: C01 ", ""},
		{"from: \"2026-01-01\"", "edition: \"2\"", "office.yaml:1:1 from: C04 ", ""},
		{
			"\"+01:00\"",
			"\"1\"",
			"office.yaml:5:1 offset: C04 “1” is not valid here; expected the offset from UTC",
			"office.yaml:5:1 offset: C04 “1” không hợp lệ ở đây; cần độ lệch với UTC",
		},
		{"\"2026-12-31\"", "\"2026-02-30\"", "office.yaml:7:1 to: C04 “2026-02-30”", ""},
		{"days: mon-fri\n", "days: mo-fr\n", "office.yaml:10:5 sessions.2.days: C04 “mo-fr”", ""},
		{"13:00-17:00", "13:00-12:00", "office.yaml:11:28 sessions.2.hours.2: C04 “13:00-12:00”", ""},
		{"\"13:00-17:00\"", "\"11:00-17:00\"", "office.yaml:2:1 calendar: C04 the office hours 11:00-17:00 are invalid or out of order", ""},
		{"Tết | Lunar New Year", "Tết|New Year", "office.yaml:13:44 closures.1.title: C05 ", ""},
		{"to: \"2026-02-18\"", "to: \"2026-02-15\"", "office.yaml:13:26 closures.1.to: C04 ", ""},
		{"for: \"2026-02-16\", ", "", "office.yaml:15:5 worked.1.for: C04 ", ""},
		{"\"2026-02-21\"", "\"2026-02-17\"", "office.yaml:2:1 calendar: C04 date 2026-02-17 appears twice", ""},
		{"[2026]", "[next]", "office.yaml:16:15 provisional.1: C04 “next”", ""},
		{"[2026]", "[2027]", "office.yaml:2:1 calendar: C04 provisional year 2027 is outside", ""},
		{"[Thông báo 12]", "Thông báo 12", "office.yaml:17:1 source: C04 ", ""},
		{"[Thông báo 12]", "[x", "office.yaml:17:", ""},
		{"language: 1", "---\nlanguage: 1\n---\nx: 1", "office.yaml:", ""},
		{"language: 1", "- 1", "office.yaml:", ""},
	} {
		text := strings.Replace(goodCalendar, x.old, x.new, 1)
		if text == goodCalendar {
			t.Fatalf("%q is not in the file", x.old)
		}
		_, err := source.Calendar("office.yaml", []byte(text))
		var e *source.Error
		if !errors.As(err, &e) {
			t.Errorf("%q for %q: %v", x.new, x.old, err)
			continue
		}
		if said := "\n" + e.Text().EN; !strings.Contains(said, "\n"+x.en) {
			t.Errorf("%q for %q:%s\nwant %s", x.new, x.old, said, x.en)
		}
		if said := "\n" + e.Text().VI; !strings.Contains(said, "\n"+x.vi) {
			t.Errorf("%q for %q:%s\nwant %s", x.new, x.old, said, x.vi)
		}
	}
	two := strings.Replace(strings.Replace(goodCalendar, "\"+01:00\"", "\"1\"", 1), "[2026]", "[next]", 1)
	var e *source.Error
	if _, err := source.Calendar("office.yaml", []byte(two)); !errors.As(err, &e) || len(e.Diagnostics) != 2 {
		t.Errorf("two faults: %v", err)
	}
}

// Hostile files quickly give an error, and never a panic.
func TestCalendarRejectsHostileFilesQuickly(t *testing.T) {
	for name, text := range map[string]string{
		"empty":      "",
		"blank":      "\n\n",
		"a comment":  "# nothing\n",
		"brackets":   strings.Repeat("[", 20_000),
		"braces":     "x: " + strings.Repeat("{a: ", 20_000),
		"not UTF-8":  "language: \xff\xfe",
		"binary":     "\x00\x01\x02",
		"large":      "source: [" + strings.Repeat("x, ", 1<<20) + "]",
		"anchors":    "a: &a [x]\nb: [*a, *a]\n",
		"a scalar":   "calendar",
		"long block": "source:\n" + strings.Repeat("  - x\n", 20_000),
	} {
		start := time.Now()
		_, err := source.Calendar("hostile.yaml", []byte(text))
		if _, ok := errors.AsType[*source.Error](err); !ok {
			t.Errorf("%s: Calendar = %v; want a source.Error", name, err)
		}
		if took := time.Since(start); took > 10*time.Second {
			t.Errorf("%s took %v", name, took)
		}
	}
}

func FuzzCalendar(f *testing.F) {
	f.Add([]byte(goodCalendar))
	f.Add([]byte(strings.Replace(goodCalendar, `offset: "+01:00"`, "zone: Australia/Lord_Howe\nroll_forward: true", 1)))
	f.Fuzz(func(t *testing.T, b []byte) {
		c, err := source.Calendar("fuzz.yaml", b)
		if (c == nil) == (err == nil) {
			t.Fatalf("Calendar = %v, %v; want either a calendar or an error", c, err)
		}
	})
}

func TestCalendarWithForeignTimeZoneButNoDateFormatGivesWarning(t *testing.T) {
	versions := map[string]string{}
	for lines, warnings := range map[string]int{
		"zone: America/Chicago":             1,
		"zone: America/Chicago\ndates: dmy": 0,
		"zone: America/Chicago\ndates: mdy": 0,
		"zone: Asia/Ho_Chi_Minh":            0,
		`offset: "+01:00"`:                  0,
	} {
		file := []byte(strings.Replace(goodCalendar, `offset: "+01:00"`, lines, 1))
		c, err := source.Calendar("office.yaml", file)
		if got := source.CalendarWarnings("office.yaml", file); err != nil || len(got) != warnings || got.Err() != nil {
			t.Fatalf("with %q: CalendarWarnings = %v, error of Calendar = %v; want %d warnings and no error", lines, got, err, warnings)
		}
		versions[lines] = c.Version()
	}
	unstated := versions["zone: America/Chicago"]
	if versions["zone: America/Chicago\ndates: dmy"] != unstated ||
		versions["zone: America/Chicago\ndates: mdy"] == unstated {
		t.Errorf("only another order may change the version: %v", versions)
	}
}
