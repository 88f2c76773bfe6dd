package report_test

import (
	"slices"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/motcua/motcua/engine/domain/finding"
	. "github.com/motcua/motcua/engine/internal/test/testcity"
	"github.com/motcua/motcua/engine/report"
)

// march returns an hour of a day in March 2026 in Viet Nam. Days after the 31st are in April.
func march(day, hour int) time.Time { return time.Date(2026, 3, day, hour-7, 0, 0, 0, time.UTC) }

// storms closes the ward on 9, 10, 30 and 31 March.
const storms = `closures:
  - {date: "2026-03-09", to: "2026-03-10", title: Bão | Storm}
  - {date: "2026-03-30", to: "2026-03-31", title: Bão | Storm}
units:`

// findingsOf returns the findings of one indicator in a report.
func findingsOf(r report.DistrictReport, indicator string) []report.CaseFinding {
	return slices.DeleteFunc(slices.Clone(r.Findings), func(f report.CaseFinding) bool { return f.Indicator != indicator })
}

// The permits of Monday 2 March were due on the 9th, and are due on the 11th with the storm. The permit of 23 March was
// due on the 30th, and is due on 1 April.
func TestOfficeClosureRecordedLaterUpdatesLateCaseCountsInEarlierMonthsReport(t *testing.T) {
	c := VirtualCity(t)
	signed, withdrawn, hopeless := c.Open("").Case, c.Open("").Case, c.Open("").Case
	c.MustDo(signed, "pass", "an", march(6, 9)) // the signature was due on the 9th, too
	c.MustDo(hopeless, "pass", "an", march(6, 9))
	c.MustDo(signed, "sign", "chi", march(11, 9))
	c.MustDo(signed, "give", "an", march(11, 10))
	c.MustDo(withdrawn, "withdraw", "applicant", march(11, 10))
	c.MustDo(hopeless, "sign", "chi", march(13, 9))
	c.MustDo(hopeless, "give", "an", march(13, 10))
	Must(t, c.Advance(t.Context(), march(23, 9)))
	c.OpenNow()
	Must(t, c.Advance(t.Context(), march(31+28, 9))) // nothing can be reopened any more
	Must(t, c.RunOnce(t.Context()))

	month := report.ReportQuery{From: "2026-03-01", To: "2026-03-31"}
	before := c.WardReport(month)
	if want := (finding.Outcomes{Late: 3, Overdue: 1}); before.Cases.Due != want {
		t.Fatalf("before the closure: %+v, want %+v", before.Cases.Due, want)
	}
	Must(t, c.Advance(t.Context(), march(31+29, 9)))
	c.Load(Replaced(Ward, "units:", storms))

	after := c.WardReport(month)
	if want := (finding.Outcomes{InTime: 1, Stopped: 1, Late: 1, Within: 1}); after.Cases.Due != want {
		t.Errorf("by the due date: %+v, want %+v", after.Cases.Due, want)
	}
	if want := (finding.OriginalDueCounts{Confirmed: 1, Unconfirmed: 1, Late: 2}); after.Cases.OriginalDues != want {
		t.Errorf("by the first promise: %+v, want %+v", after.Cases.OriginalDues, want)
	}
	i := slices.IndexFunc(after.Units, func(u report.UnitReport) bool { return u.Unit == "office" })
	if office := after.Units[i]; office.Steps != (report.Steps{Count: 2, Over: 1, OverrunSeconds: 9 * 3600}) {
		t.Errorf("the steps of the office: %+v", office)
	}
	// The desk was 17 hours over in that case, and the office 9.
	isOfOther := func(f report.CaseFinding) bool { return f.Case != hopeless || !f.To.Equal(march(11, 17)) }
	if found := findingsOf(after, "overdue"); len(found) != 2 || slices.ContainsFunc(found, isOfOther) {
		t.Errorf("overdue: %+v", found)
	}

	then := c.AsOf(march(31+28, 10)).WardReport(month)
	if diff := cmp.Diff(before.Cases, then.Cases); diff != "" {
		t.Errorf("the report as it was known before the closure has changed: %s", diff)
	}

	overview, err := report.For(c.Client).Overview(t.Context(), report.OverviewQuery{Period: "2026-03"})
	Must(t, err)
	if got, want := overview.Districts[0].Counts, (report.Counts{Received: 4, OnTime: 2, Postponed: 2, Missed: 1, OriginalDueCases: 3}); got != want {
		t.Errorf("the overview has %+v, want %+v", got, want)
	}
	c.CheckAudit()
}
