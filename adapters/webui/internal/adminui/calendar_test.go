package adminui_test

import (
	"net/url"
	"slices"
	"testing"

	"github.com/motcua/motcua/adapters/webui/internal/adminui"
	"github.com/motcua/motcua/adapters/webui/internal/forms"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
)

// FuzzReadClosures checks that a typed list of days off is either refused, or parsed into days of the given year that
// survive a round trip.
func FuzzReadClosures(f *testing.F) {
	for _, typed := range []string{
		"1/1 Tết", "04/02/2027 – 08/02/2027 Tết\n2.9 đến 3.9: Quốc khánh 2/9", "31/2 x", "1/1 - 31/12 x", "1/1/2028 x",
		"1/1", "1/1 a|b", "1/1  31/\xa92 x", "30/4 “30 tháng 4”", "1/1: đến 5/1 x", "1/1 ““x””",
	} {
		f.Add(typed)
	}
	f.Fuzz(func(t *testing.T, typed string) {
		form := &forms.Inputs{Language: i18n.VI, Posted: url.Values{"days": {typed}}}
		in := form.Ask("days", "long", "", "")
		list := adminui.ReadClosures(in, 2027, nil, calendar.Zone{})
		if in.Problem != "" {
			return
		}
		written := form.Ask("none", "long", "", adminui.FormatClosures(list, i18n.VI, calendar.Zone{}))
		if back := adminui.ReadClosures(written, 2027, list, calendar.Zone{}); !slices.EqualFunc(back, list, func(a, b calendar.Closure) bool {
			return a.Date == b.Date && a.Title.VI == b.Title.VI
		}) {
			t.Errorf("%q is written as %q: %s", typed, written.Value(), written.Problem)
		}
	})
}

func TestTypedDaysOffAreParsedInCalendarsDayFirstMonthFirstOrYearFirstFormat(t *testing.T) {
	closed := []calendar.Closure{
		{Date: calendar.DateOf(2027, 7, 4), Title: i18n.Verbatim("Fair")},
		{Date: calendar.DateOf(2027, 7, 5), Title: i18n.Verbatim("Fair")},
	}
	for order, typed := range map[calendar.DateOrder]string{
		calendar.DayFirst: "4/7 - 5/7 Fair", calendar.MonthFirst: "7/4 - 7/5 Fair", calendar.YearFirst: "2027-07-04 - 2027-07-05 Fair",
	} {
		local := (&calendar.Data{Dates: order}).LocalZone()
		for _, line := range []string{typed, adminui.FormatClosures(closed, i18n.EN, local)} {
			if from, to, words := adminui.ReadDays(line, 2027, local); from != closed[0].Date || to != closed[1].Date || words != "Fair" {
				t.Errorf("%q is read as %s to %s, %q", line, from, to, words)
			}
		}
	}
}
