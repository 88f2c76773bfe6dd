package report_test

import (
	"slices"
	"testing"

	"github.com/motcua/motcua/engine"
	. "github.com/motcua/motcua/engine/internal/test/testcity"
	"github.com/motcua/motcua/engine/report"
	"github.com/motcua/motcua/engine/view"
)

// Gấm takes two drafts on Monday of week 11, each of which is allowed 4 hours. She submits one after 6 hours. The other
// misses its due date in week 12, and she gives it up after 48 hours.
func TestOverrunStaysWithOfficerWhenAssigneeChanges(t *testing.T) {
	m := newKioskMarket(t)
	ids := m.fileKiosks(9, 2)
	submitted, shelved := ids[0], ids[1]
	m.MustDo(submitted, engine.Claim, "gam", on(3, 9, 8))
	m.MustDo(shelved, engine.Claim, "gam", on(3, 9, 8))
	m.MustDo(submitted, "submit", "gam", on(3, 9, 15))
	m.withReason(submitted, "send_back", "dao", on(3, 9, 16))
	m.MustDo(submitted, "submit", "gam", on(3, 9, 16))
	m.MustDo(submitted, "grant", "dao", on(3, 9, 17))
	Must(t, m.Advance(t.Context(), on(3, 17, 8)))

	logOf := func(officer, period string) report.WorkLog {
		t.Helper()
		log, err := report.For(m.Client).WorkLog(t.Context(), officer, period)
		Must(t, err)
		return log
	}
	lastWeeks := []report.OfficerWeek{
		{Week: "2026-W10"},
		{Week: "2026-W11", Steps: 2, Worked: report.WorkedCases{All: 1}}, // 2 hours over, but the case was on time
		{Week: "2026-W12", Steps: 1, Cases: 1, OverrunSeconds: 44 * 3600, Worked: report.WorkedCases{All: 1}},
	}
	check := func(held report.Workload) {
		t.Helper()
		log := logOf("gam", "2026-W12")
		if log.Workload != held || log.OverrunSeconds != 44*3600 || len(log.Weeks) != 13 || !slices.Equal(log.Weeks[10:], lastWeeks) {
			t.Errorf("Gấm holds %+v, has %d seconds of excess, and the weeks %+v", log.Workload, log.OverrunSeconds, log.Weeks)
		}

		for _, week := range []view.Period{"2026-W11", "2026-W12"} {
			city, err := report.For(m.Client).Overview(t.Context(), report.OverviewQuery{Period: week})
			Must(t, err)
			officers := city.Unit("town", "market").Officers
			row := officers[slices.IndexFunc(officers, func(o report.OfficerCount) bool { return o.Officer == "gam" })]
			if log := logOf("gam", string(week)); row.Workload != log.Workload {
				t.Errorf("%s: the overview has %+v, and the log %+v", week, row, log.Workload)
			}
		}
	}

	check(report.Workload{Pending: 1, ResultOverdue: 1})
	m.MustDo(shelved, engine.Release, "gam", on(3, 17, 8))
	check(report.Workload{})

	if log := logOf("gam", "2026-03"); log.OverrunSeconds != 44*3600 || log.Month != "2026-03" {
		t.Errorf("the month %q has %d seconds of excess", log.Month, log.OverrunSeconds)
	}
	if log := logOf("dao", "2026-W11"); log.Steps != 2 || log.Returns != 1 || log.ByStep[0].Returns != 1 || log.Month != "" {
		t.Errorf("Đào has %+v", log)
	}
}
