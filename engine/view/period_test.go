package view_test

import (
	"testing"

	"github.com/motcua/motcua/engine/view"
)

func TestPeriods(t *testing.T) {
	for period, want := range map[view.Period]string{
		"2028-02": "2028-02-01 2028-02-29 tháng 2/2028", "2026-Q4": "2026-10-01 2026-12-31 quý IV/2026", "2026": "2026-01-01 2026-12-31 năm 2026",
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

// A period that can be read is the month, the quarter or the year of both its ends.
func FuzzPeriod(f *testing.F) {
	for _, seed := range []string{"2026-11", "2026-Q1", "2026", "0000"} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, text string) {
		p := view.Period(text)
		first, last, ok := p.Dates()
		if ok && !(view.MonthOf(first) == p && view.MonthOf(last) == p || view.QuarterOf(first) == p && view.QuarterOf(last) == p ||
			first.String() == text+"-01-01" && last.String() == text+"-12-31") {
			t.Errorf("%q is from %s to %s", text, first, last)
		}
	})
}
