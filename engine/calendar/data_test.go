package calendar_test

import (
	"encoding"
	"encoding/json"
	"reflect"
	"slices"
	"testing"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
)

func TestVersionDependsOnlyOnCalendarData(t *testing.T) {
	d := shipped(t, "vietnam").Data()
	version := must(t, d).Version()
	shuffled := d
	shuffled.Closures = slices.Clone(d.Closures)
	slices.Reverse(shuffled.Closures)
	if got := must(t, shuffled).Version(); got != version {
		t.Errorf("another order is another version: %s, %s", got, version)
	}
	b, err := json.Marshal(d)
	if err != nil {
		t.Fatal(err)
	}
	var back calendar.Data
	if err := json.Unmarshal(b, &back); err != nil {
		t.Fatal(err)
	}
	if got := must(t, back).Version(); got != version {
		t.Errorf("through JSON: %s, %s", got, version)
	}
	for name, change := range map[string]func(*calendar.Data){
		"edition": func(d *calendar.Data) { d.Edition += "x" },
		"closure": func(d *calendar.Data) { d.Closures = d.Closures[1:] },
		"basis":   func(d *calendar.Data) { d.Closures = slices.Clone(d.Closures); d.Closures[0].Basis = nil },
		"hours": func(d *calendar.Data) {
			d.Sessions = slices.Clone(d.Sessions)
			d.Sessions[0].Hours = []calendar.Session{{From: 480, To: 720}}
		},
		"offset": func(d *calendar.Data) { d.Offset = 60 },
	} {
		changed := d
		change(&changed)
		if got := must(t, changed).Version(); got == version {
			t.Errorf("changed %s, same version %s", name, got)
		}
	}
}

func TestNewRejectsInvalidData(t *testing.T) {
	good := shipped(t, "weekdays").Data()
	first := good.From
	for name, change := range map[string]func(*calendar.Data){
		"no name":         func(d *calendar.Data) { d.Name = "" },
		"name with #":     func(d *calendar.Data) { d.Name = "a#b" },
		"no edition":      func(d *calendar.Data) { d.Edition = "" },
		"to before from":  func(d *calendar.Data) { d.To = d.From - 1 },
		"too long":        func(d *calendar.Data) { d.To = d.From + 400_000 },
		"offset of a day": func(d *calendar.Data) { d.Offset = 1440 },
		"no days": func(d *calendar.Data) {
			d.Sessions = []calendar.Sessions{{Hours: []calendar.Session{{From: 0, To: 1}}}}
		},
		"session backwards": func(d *calendar.Data) {
			d.Sessions = []calendar.Sessions{{Days: 2, Hours: []calendar.Session{{From: 9, To: 8}}}}
		},
		"session empty": func(d *calendar.Data) {
			d.Sessions = []calendar.Sessions{{Days: 2, Hours: []calendar.Session{{From: 8, To: 8}}}}
		},
		"session past 24:00": func(d *calendar.Data) {
			d.Sessions = []calendar.Sessions{{Days: 2, Hours: []calendar.Session{{From: 8, To: 1441}}}}
		},
		"sessions overlap": func(d *calendar.Data) {
			d.Sessions = []calendar.Sessions{{Days: 2, Hours: []calendar.Session{{From: 8, To: 20}, {From: 19, To: 30}}}}
		},
		"closure outside": func(d *calendar.Data) { d.Closures = []calendar.Closure{{Date: first - 1}} },
		"closure twice":   func(d *calendar.Data) { d.Closures = []calendar.Closure{{Date: first}, {Date: first}} },
		"worked outside":  func(d *calendar.Data) { d.Worked = []calendar.WorkedDay{{Date: first - 1}} },
		"worked and closed": func(d *calendar.Data) {
			d.Worked, d.Closures = []calendar.WorkedDay{{Date: first}}, []calendar.Closure{{Date: first}}
		},
		"closed hours overlap": func(d *calendar.Data) {
			d.Closures = []calendar.Closure{{Date: first, Hours: []calendar.Session{{From: 8, To: 20}, {From: 19, To: 30}}}}
		},
		"provisional outside": func(d *calendar.Data) { d.Provisional = []int{1969} },
		"provisional twice":   func(d *calendar.Data) { d.Provisional = []int{1971, 1971} },
		"edition with @":      func(d *calendar.Data) { d.Edition = "1@2" },
		"too many days":       func(d *calendar.Data) { d.To = d.From + 366_000 },
		"a day behind UTC":    func(d *calendar.Data) { d.Offset = -1440 },
	} {
		d := good
		change(&d)
		if _, err := calendar.New(d); !refused(err) {
			t.Errorf("%s: New = %v; want an InputError", name, err)
		}
	}
}

func TestWithOverridesAppliesDistrictHoursAndKeepsBaseUnchanged(t *testing.T) {
	base := shipped(t, "vietnam")
	days, _ := calendar.ParseWeekdays("mon-fri")
	hours := []calendar.Session{{From: 450, To: 690}, {From: 810, To: 1020}}
	title := i18n.Text{VI: "Mất điện", EN: "Power cut"}
	swap, tet := calendar.DateOf(2026, 8, 22), calendar.DateOf(2026, 2, 16)
	d, err := base.WithOverrides(calendar.Overrides{
		District: "d1",
		Sessions: []calendar.Sessions{{Days: days, Hours: hours}},
		Closures: []calendar.Closure{{Date: calendar.DateOf(2026, 12, 24), Title: title}, {Date: swap, Title: title}, {Date: tet, Title: title}},
	})
	if err != nil {
		t.Fatal(err)
	}
	if got := d.Hours(calendar.DateOf(2026, 12, 23)); !reflect.DeepEqual(got, hours) {
		t.Errorf("hours of the district: %v", got)
	}
	for _, closed := range []calendar.Date{calendar.DateOf(2026, 12, 24), swap, tet, calendar.DateOf(2026, 11, 24)} {
		if got := d.Hours(closed); len(got) != 0 {
			t.Errorf("%v is open: %v", closed, got)
		}
	}
	if got := d.Hours(calendar.DateOf(2026, 1, 10)); !reflect.DeepEqual(got, hours) {
		t.Errorf("the other worked Saturday has %v", got)
	}
	if len(base.Hours(swap)) == 0 || d.Version() == base.Version() || d.Name() != "vietnam+d1" {
		t.Errorf("base or version is wrong: %s", d.Version())
	}
	plain, err := base.WithOverrides(calendar.Overrides{District: "d2"})
	if err != nil || !reflect.DeepEqual(plain.Hours(calendar.DateOf(2026, 12, 23)), base.Hours(calendar.DateOf(2026, 12, 23))) {
		t.Errorf("empty overrides change hours: %v", err)
	}
	if _, err := base.WithOverrides(calendar.Overrides{District: "d3", Closures: []calendar.Closure{{Date: calendar.DateOf(2040, 1, 1)}}}); !refused(err) {
		t.Errorf("closure outside the validity: %v", err)
	}
}

// The first matching sessions apply, and a season may span the new year.
func TestFirstMatchingSeasonSetsOfficeHours(t *testing.T) {
	d := shipped(t, "weekdays").Data()
	winter, ok := parseSeason("10-16..04-15")
	if !ok {
		t.Fatal("no season")
	}
	days, _ := calendar.ParseWeekdays("mon-fri")
	late := []calendar.Session{{From: 510, To: 1020}}
	d.Sessions = append([]calendar.Sessions{{Days: days, Hours: late, Season: winter}}, d.Sessions...)
	c := must(t, d)
	for date, want := range map[calendar.Date]int{
		calendar.DateOf(2026, 4, 15): 510, calendar.DateOf(2026, 4, 16): 480, calendar.DateOf(2026, 10, 15): 480,
		calendar.DateOf(2026, 10, 16): 510, calendar.DateOf(2026, 12, 31): 510, calendar.DateOf(2027, 1, 1): 510,
	} {
		if got := c.Hours(date); len(got) == 0 || got[0].From != want {
			t.Errorf("%v opens %v, want %d", date, got, want)
		}
	}
}

func TestWeekdaysSessionsSeasonsAndOffsetsParseAndFormat(t *testing.T) {
	tests := map[string]string{
		"mon-fri":      "mon-fri",
		"sat":          "sat",
		"tue, thu":     "tue, thu",
		"sun,mon, tue": "mon-tue, sun",
		"mon-wed, thu": "mon-thu",
	}
	for in, want := range tests {
		if w, ok := calendar.ParseWeekdays(in); !ok || w.String() != want {
			t.Errorf("ParseWeekdays(%q) = %q, %v; want %q, true", in, w, ok, want)
		}
	}
	for _, bad := range []string{"", "fri-mon", "mon-mon", "mon, mon", "mon-fri, wed", "monday", "Mon", "-fri"} {
		if w, ok := calendar.ParseWeekdays(bad); ok {
			t.Errorf("%q is %v", bad, w)
		}
	}
	for _, good := range []string{"00:00-24:00", "08:00-12:00"} {
		if s, ok := calendar.ParseSession(good); !ok || s.String() != good {
			t.Errorf("ParseSession(%q) = %v, %v; want the same text, true", good, s, ok)
		}
	}
	for _, bad := range []string{"", "08:00", "12:00-08:00", "08:00-08:00", "8:00-12:00", "08:00-24:01", "08:00-12:60", "08:00 - 12:00"} {
		if s, ok := calendar.ParseSession(bad); ok {
			t.Errorf("%q is %v", bad, s)
		}
	}
	for _, bad := range []string{"04-31..10-15", "4-16..10-15", "04-16", "04-16..10-15 ", "00-01..01-01"} {
		if s, ok := parseSeason(bad); ok {
			t.Errorf("%q is %v", bad, s)
		}
	}
	for _, good := range []string{"+07:00", "-03:30", "+00:00"} {
		if o, ok := calendar.ParseOffset(good); !ok || o.String() != good {
			t.Errorf("ParseOffset(%q) = %v, %v; want the same text, true", good, o, ok)
		}
	}
}

func TestYearCountsWorkingDaysAndMinutes(t *testing.T) {
	c := shipped(t, "vietnam")
	y, err := c.Year(2026)
	if err != nil {
		t.Fatal(err)
	}
	minutes := 0
	for _, m := range y.Months {
		minutes += m.OpenMinutes
	}
	if y.WorkingDays != 249 || minutes != 249*480 || len(y.Worked) != 2 || len(y.Months[1].Days) != 28 || y.Months[1].WorkingDays != 15 {
		t.Errorf("2026: %d days, %d minutes, %v", y.WorkingDays, minutes, y.Worked)
	}
	for _, year := range []int{-1, 0, 2019, 2031, 99999} {
		if _, err := c.Year(year); !outside(err) {
			t.Errorf("Year(%d) = %v; want a RangeError", year, err)
		}
	}
}

func TestWorkedDayMayBeClosedForSomeHours(t *testing.T) {
	c := newFortnight(t, worked(7), closed(7, oClock(9, 11)))
	if got, want := c.Hours(inMarch(7)), []calendar.Session{oClock(11, 17)}; !slices.Equal(got, want) {
		t.Errorf("the worked Saturday has the hours %v, want %v", got, want)
	}
}

func TestSeasonIncludesItsFirstAndLastDay(t *testing.T) {
	for text, want := range map[string][]int{"03-03..03-05": {3, 4, 5}, "03-04..03-04": {4}, "": {2, 3, 4, 5, 6}} {
		var season calendar.Season
		if err := season.UnmarshalText([]byte(text)); err != nil {
			t.Fatal(err)
		}
		c := newFortnight(t, func(d *calendar.Data) { d.Sessions[0].Season = season })
		open := slices.DeleteFunc([]int{2, 3, 4, 5, 6}, func(day int) bool { return c.Hours(inMarch(day)) == nil })
		if !slices.Equal(open, want) {
			t.Errorf("with the season %q, the open days of March are %v, want %v", text, open, want)
		}
	}
}

func TestEveryPartOfASessionSeasonOrOffsetMustBeWellFormed(t *testing.T) {
	for value, texts := range map[encoding.TextUnmarshaler][]string{
		new(calendar.Session): {"08.00-12:00", "hh:00-12:00", "08:mm-12:00"},
		new(calendar.Season):  {"04-16--10-15", "04-16..10-32"},
		new(calendar.Offset):  {"+hh:00", "+07:60", "+24:00"},
	} {
		for _, text := range texts {
			if err := value.UnmarshalText([]byte(text)); !refused(err) {
				t.Errorf("%q is read as %v, %v; want an InputError", text, value, err)
			}
		}
	}
}

func parseSeason(text string) (season calendar.Season, ok bool) {
	err := season.UnmarshalText([]byte(text))
	return season, err == nil
}
