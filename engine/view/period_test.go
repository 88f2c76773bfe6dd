package view_test

import (
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/engine/view"
)

func TestPeriodGivesDatesAndTitleOnlyIfValid(t *testing.T) {
	for period, want := range map[view.Period]string{
		"2028-02": "2028-02-01 2028-02-29 tháng 2/2028", "2026-Q4": "2026-10-01 2026-12-31 quý IV/2026", "2026": "2026-01-01 2026-12-31 năm 2026",
		"2026-W10": "2026-03-02 2026-03-08 tuần 10/2026", "2026-W01": "2025-12-29 2026-01-04 tuần 1/2026", "2026-W53": "2026-12-28 2027-01-03 tuần 53/2026",
		"2026-W38..2026-W50": "2026-09-14 2026-12-13 giai đoạn từ tuần 38 đến tuần 50/2026",
		"2026-W53..2027-W01": "2026-12-28 2027-01-10 giai đoạn từ tuần 53/2026 đến tuần 1/2027",

		"2025-W53": "", "2026-W00": "", "2026-W5": "", "2026-W11..2026-W10": "", "2026-W10..": "", "2026-10..2026-11": "",
		"": "", "2026-13": "", "2026-Q0": "", "2026-1": "", "11/2026": "", "2026-11\n": "",
	} {
		got := ""
		if first, last, ok := period.Dates(); ok {
			got = first.String() + " " + last.String() + " " + period.Title().VI
		}
		if got != want {
			t.Errorf("%q is %q, want %q", period, got, want)
		}
	}
}

// A period that can be read is the month, the quarter or the year of both its ends, or runs from a Monday to a Sunday.
func FuzzPeriod(f *testing.F) {
	for _, seed := range []string{"2026-11", "2026-Q1", "2026", "0000", "2026-W53", "2026-W38..2026-W50"} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, text string) {
		p := view.Period(text)
		first, last, ok := p.Dates()
		if ok && strings.Contains(text, "W") {
			if first.Weekday() != time.Monday || int(last-first+1) != 7*len(p.Weeks()) || !strings.HasSuffix(text, string(view.WeekOf(last))) {
				t.Errorf("%q is from %s to %s", text, first, last)
			}
			return
		}
		if ok && !(view.MonthOf(first) == p && view.MonthOf(last) == p || view.QuarterOf(first) == p && view.QuarterOf(last) == p ||
			first.String() == text+"-01-01" && last.String() == text+"-12-31") {
			t.Errorf("%q is from %s to %s", text, first, last)
		}
	})
}
