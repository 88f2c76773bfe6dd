package calendar_test

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
)

// See [row] for the notation of examples.

// sessions parses items such as "mon-fri 08:00-12:00 13:00-17:00". An item may end in a season.
func sessions(t *testing.T, items ...string) (list []calendar.Sessions) {
	t.Helper()
	for _, item := range items {
		words := strings.Fields(item)
		days, ok := calendar.ParseWeekdays(words[0])
		if !ok {
			t.Fatalf("no days in %q", item)
		}
		s := calendar.Sessions{Days: days}
		for _, word := range words[1:] {
			if span, ok := calendar.ParseSession(word); ok {
				s.Hours = append(s.Hours, span)
			} else if s.Season, ok = parseSeason(word); !ok {
				t.Fatalf("cannot read %q", word)
			}
		}
		list = append(list, s)
	}
	return list
}

func withOverrides(t *testing.T, base *calendar.Calendar, o calendar.Overrides) *calendar.Calendar {
	t.Helper()
	o.District = "ward"
	c, err := base.WithOverrides(o)
	if err != nil {
		t.Fatal(err)
	}
	return c
}

// However a district file writes its Saturday hours, they count towards no time limit.
func TestWeekendServiceDeskHoursDoNotCountTowardsTimeLimits(t *testing.T) {
	for name, items := range map[string][]string{
		"a line of its own": {"mon-fri 08:00-12:00 13:00-17:00", "sat 08:00-12:00"},
		"one line":          {"mon-sat 08:00-12:00 13:00-17:00"},
		"only Saturday":     {"sat 08:00-12:00"},
		"the whole weekend": {"sat-sun 08:00-12:00"},
		"in one season":     {"sat 08:00-12:00 03-01..08-31", "mon-fri 08:00-12:00 13:00-17:00"},
	} {
		t.Run(name, func(t *testing.T) {
			c := withOverrides(t, shipped(t, "vietnam"), calendar.Overrides{Sessions: sessions(t, items...)})
			check(t, c, []row{
				{"over a weekend", "5 working days", "2026-03-02T09:00", "", "2026-03-09T17:00"},
				{"received on Saturday", "5 working days", "2026-03-07T09:00", "", "2026-03-13T17:00"},
				{"hours", "4 working hours", "2026-03-06T15:00", "", "2026-03-09T10:00"},
				{"the same day, on Saturday", "same day cut-off 15:00", "2026-03-07T09:00", "", "2026-03-09T17:00"},
				{"days that end on Saturday", "5 days", "2026-03-02T09:00", "", "2026-03-10T00:00"},
				{"a swapped Saturday", "1 working day", "2026-08-21T09:00", "", "2026-08-22T17:00"},
			})
			if got := c.Between(at("2026-03-06T16:00"), at("2026-03-09T09:00")); got != 2*time.Hour {
				t.Errorf("the working time over the weekend is %v", got)
			}
			if len(c.CounterHours(calendar.DateOf(2026, 3, 7))) == 0 {
				t.Error("the counter hours are lost")
			}
		})
	}
}

func TestWeekendServiceDeskHoursVaryBySeasonAndExcludeClosures(t *testing.T) {
	c := withOverrides(t, shipped(t, "vietnam"), calendar.Overrides{
		Sessions: sessions(t, "sat 07:00-11:00 06-01..08-31", "sat 08:00-12:00"),
		Closures: []calendar.Closure{
			{Date: calendar.DateOf(2026, 3, 14), Title: someWords},
			{Date: calendar.DateOf(2026, 3, 21), Title: someWords, Hours: []calendar.Session{{From: 600, To: 720}}},
		},
	})
	for _, x := range []struct {
		why  string
		date calendar.Date
		want string
	}{
		{"a Saturday", calendar.DateOf(2026, 3, 7), "[08:00-12:00]"},
		{"a Saturday in summer", calendar.DateOf(2026, 6, 6), "[07:00-11:00]"},
		{"a Friday", calendar.DateOf(2026, 3, 6), "[]"},
		{"a Sunday", calendar.DateOf(2026, 3, 8), "[]"},
		{"a closed Saturday", calendar.DateOf(2026, 3, 14), "[]"},
		{"a Saturday that is closed in part", calendar.DateOf(2026, 3, 21), "[08:00-10:00]"},
		{"a swapped Saturday", calendar.DateOf(2026, 8, 22), "[]"},
		{"a Saturday outside the validity", calendar.DateOf(2000, 1, 1), "[]"},
	} {
		if got := fmt.Sprint(c.CounterHours(x.date)); got != x.want {
			t.Errorf("%s has %s, want %s", x.why, got, x.want)
		}
	}
}

func TestDistrictHoursDoNotChangeWhichDaysCountAsWorkingDays(t *testing.T) {
	for _, x := range []struct {
		base []string
		due  string
	}{
		{[]string{"mon-sat 08:00-17:00"}, "2026-03-07T12:00"},
		{[]string{"mon-fri 08:00-17:00", "sat-sun"}, "2026-03-09T12:00"},
		{[]string{"sat", "mon-sat 08:00-17:00"}, "2026-03-09T12:00"},
		{[]string{"sat 07-01..08-31", "mon-sat 08:00-17:00"}, "2026-03-07T12:00"},
	} {
		d := shipped(t, "weekdays").Data()
		d.Sessions = sessions(t, x.base...)
		c := withOverrides(t, must(t, d), calendar.Overrides{Sessions: sessions(t, "mon-sat 08:00-12:00")})
		check(t, c, []row{{fmt.Sprint(x.base), "1 working day", "2026-03-06T09:00", "", x.due}})
	}
}

func TestWeekendServiceDeskHoursSurviveJSONRoundTrip(t *testing.T) {
	c := withOverrides(t, shipped(t, "weekdays"), calendar.Overrides{Sessions: sessions(t, "mon-sat 08:00-12:00")})
	if want := `"counter":[{"days":"sat","hours":["08:00-12:00"]}]`; !strings.Contains(c.JSON(), want) {
		t.Errorf("%s lacks %s", c.JSON(), want)
	}
	var back calendar.Data
	if err := json.Unmarshal([]byte(c.JSON()), &back); err != nil {
		t.Fatal(err)
	}
	if got := must(t, back).Version(); got != c.Version() {
		t.Errorf("%s is read back as %s", c.Version(), got)
	}
	if len(withOverrides(t, c, calendar.Overrides{}).Data().Counter) != 1 {
		t.Error("overrides without sessions drop the counter hours")
	}
	back.Counter[0].Hours = []calendar.Session{{From: 720, To: 480}}
	if _, err := calendar.New(back); !refused(err) {
		t.Errorf("counter hours that end before they begin: %v", err)
	}
}

// A district that only says that it is closed at weekends keeps the version of its calendar.
func TestAClosedWeekendHasNoCounterHours(t *testing.T) {
	own := sessions(t, "sat-sun", "mon-fri 08:00-12:00")
	d := shipped(t, "weekdays").Data()
	d.Name = "weekdays+ward"
	d.Sessions = own
	c := withOverrides(t, shipped(t, "weekdays"), calendar.Overrides{Sessions: own})
	if c.Version() != must(t, d).Version() || strings.Contains(c.JSON(), "counter") {
		t.Errorf("calendar with a closed weekend = %s; want no counter hours, and the version of one written with these sessions", c.JSON())
	}
}

func TestDueDateExplanationSaysDeskOnlyHoursDoNotCount(t *testing.T) {
	c := withOverrides(t, shipped(t, "weekdays"), calendar.Overrides{Sessions: sessions(t, "sat 08:00-12:00")})
	for _, words := range []string{"2 working days", "16 working hours"} {
		p, err := c.Proof(calendar.Question{Limit: limit(t, words), Start: at("2026-03-06T09:00")})
		if err != nil {
			t.Fatal(err)
		}
		const want = "  Sat 07 Mar 2026  weekly day off: only the desk is open, so these hours do not count\n  Sun 08 Mar 2026  weekly day off\n"
		if text := p.Text(i18n.EN); !strings.Contains(text, want) {
			t.Errorf("proof of %s:\n%s\nwant it to contain:\n%s", words, text, want)
		}
	}
}
