package finding_test

import (
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/finding"
	"github.com/motcua/motcua/engine/domain/organisation"
)

// See [world.do] for the notation of stories.

// The expert claims the case on Monday 4 May at 08:00, and the period ends 24 working hours later.
func TestOwnersTimeIsSplitIntoWorkedWatchedAndOthers(t *testing.T) {
	waits := func(w *world) { w.play("04/05/2026 17:00 expert ask\n05/05/2026 17:00 expert answered") }
	isAway := func(w *world) {
		day := calendar.DateOf(2026, 5, 5)
		w.reorganise("04/05/2026 17:30", func(f *organisation.File) {
			f.Leave = []organisation.Leave{{Officer: "expert", From: day, To: day}}
		})
	}
	isExcused := func(w *world) {
		w.entries = withRuling(w.entries, "06/05/2026 09:00", "05/05/2026 08:00", "05/05/2026 17:00")
	}
	unit, officer := finding.Owner{Unit: "expert"}, finding.Owner{Officer: "expert"}

	type hours struct{ worked, watched, others float64 }
	for _, c := range []struct {
		name    string
		tuesday func(*world)
		owner   finding.Owner
		want    hours
	}{
		{"a unit waits for another body", waits, unit, hours{worked: 16, watched: 8}},
		{"an officer is on leave", isAway, officer, hours{worked: 16, others: 8}},
		{"a unit's officer is on leave", isAway, unit, hours{worked: 24}},
		{"an officer is excused", isExcused, officer, hours{worked: 16, watched: 8}},
		{"another unit is excused", func(w *world) {
			w.do("04/05/2026 17:00 expert submit")
			isExcused(w)
		}, unit, hours{worked: 8, others: 16}},
		{"a unit that never had the case is charged", func(w *world) {
			isExcused(w)
			w.entries[len(w.entries)-1].Ruling.Charge = "leader"
		}, finding.Owner{Unit: "leader"}, hours{worked: 8, others: 16}},
	} {
		w := newWorld(t, "licence", standard(t))
		w.play("04/05/2026 08:00 desk open\n04/05/2026 08:00 expert claim")
		c.tuesday(w)

		b := w.runSurvey(&finding.Survey{ConfigLog: w, To: at("06/05/2026 17:00"), Owner: c.owner}).Breakdowns[0]
		if got := (hours{b.Worked.Hours(), b.Watched.Hours(), b.Others.Hours()}); got != c.want {
			t.Errorf("%s on Tuesday: the hours are %+v, want %+v", c.name, got, c.want)
		}
	}
}

// The expert has the case for 2 hours. For the other 6 of the day, it waits at the desk for the applicant.
func TestUnitThatOnlyWaitedForApplicantHasWatchedCase(t *testing.T) {
	w := newTown(t)
	w.open("c", "permit", at("02/03/2026 08:00"))
	w.do("c", at("02/03/2026 10:00"), "expert", "request", "reason=x", "lacks=plan")
	got := w.survey(finding.Survey{To: at("02/03/2026 17:00"), Owner: finding.Owner{Unit: "desk"}}).Breakdowns
	want := []finding.Breakdown{{
		Watched: 6 * time.Hour, Others: 2 * time.Hour, District: "d1", Case: "c", Procedure: "permit", Open: true,
	}}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("time of the desk (-want +got):\n%s", diff)
	}
}
