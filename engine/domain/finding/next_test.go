package finding_test

import (
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"pgregory.net/rapid"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/finding"
	"github.com/motcua/motcua/engine/domain/history"
	"github.com/motcua/motcua/engine/domain/organisation"
	"github.com/motcua/motcua/engine/enginetest/testenv"
)

// See [world.do] for the notation of stories.

// A case is left alone, while its officers go on leave. The findings must not change before the next time that
// FindWithNext returns. This test fails for a detector that waits for a time without calling hasCome.
func TestFindingsDoNotChangeBeforeNextCheckTime(t *testing.T) {
	all, changes := machines(t), map[string]int{}
	rapid.Check(t, func(r *rapid.T) {
		w := newWalk(r, rapid.SampledFrom(all).Draw(r, "procedure"))
		for range rapid.IntRange(1, 8).Draw(r, "steps") {
			w.step()
		}
		if !w.c.Started() {
			return
		}
		w.sendOnLeave()
		type statement struct {
			Found      []finding.Finding
			Settlement finding.Settlement
		}
		stateAt := func(at time.Time) (statement, time.Time) {
			h, err := history.Of(w.configLog, w.machine, w.entries, at)
			if err != nil {
				r.Fatal(err)
			}
			found, next := finding.FindWithNext(w.configLog, h)
			if !next.IsZero() && !next.After(at) || !reflect.DeepEqual(found, finding.Find(w.configLog, h)) {
				r.Fatalf("at %v the next instant is %v, with %+v", at, next, found)
			}
			for i := range found {
				if isOverdue(found[i]) {
					found[i].Lost, found[i].Shares, found[i].Lateness = 0, nil, 0 // they grow with the time breakdown
				}
				isStillIdle := strings.Contains(found[i].Condition.EN, "There is still no action")
				if isStillIdle && found[i].To.Equal(h.Until) {
					found[i].Lost, found[i].To = 0, time.Time{} // so do these
				}
			}
			return statement{found, finding.RowOf(h, finding.NotReplaced, time.Time{}, h.Until).Result}, next
		}
		now, end := w.now, w.now.AddDate(0, 2, 0)
		for i := 0; i < 40 && now.Before(end); i++ {
			stored, next := stateAt(now)
			next = calendar.Earliest(next, end)
			for _, at := range []time.Time{now.Add(next.Sub(now) / 2).Truncate(calendar.Tick), next.Add(-calendar.Tick)} {
				if fresh, _ := stateAt(at); !reflect.DeepEqual(stored, fresh) {
					r.Fatalf("from %v nothing should change before %v, but at %v: %s", now, next, at, cmp.Diff(stored, fresh))
				}
			}
			for _, f := range stored.Found {
				if i > 0 && f.Since.Equal(now) {
					changes[f.Indicator]++
				}
			}
			now = next
		}
	})
	if testenv.Full() && (changes["idle"] == 0 || changes["overdue"] == 0) { // the everyday run draws too few cases
		t.Errorf("time alone caused only %v", changes)
	}
}

// The expert's share stays at exactly eight hours, which is the threshold, while the leader's share grows.
func TestDelayExactlyAtReportingThresholdIsNotRecheckedEverySecond(t *testing.T) {
	w := newWorld(t, "licence", standard(t))
	w.play(`
		04/05/2026 08:00 desk open
		04/05/2026 08:00 expert claim
		19/05/2026 17:00 expert submit draft
		19/05/2026 17:00 leader claim
		03/06/2026 09:00`)
	h, err := history.Of(w, w.machine, w.entries, w.now)
	if err != nil {
		t.Fatal(err)
	}

	found, next := finding.FindWithNext(w, h)
	wantHoursOverdue(t, found, "expert 8", "leader 73")
	if next.Sub(w.now) < time.Hour {
		t.Errorf("the case is to be judged again after %v", next.Sub(w.now))
	}
}

func TestClaimingOverdueCaseSchedulesFindingsRecheckOneSecondLater(t *testing.T) {
	w := newWorld(t, "licence", standard(t))
	w.play(`
		04/05/2026 08:00 desk open
		03/06/2026 09:00 expert claim`)
	h, err := history.Of(w, w.machine, w.entries, w.now)
	if err != nil {
		t.Fatal(err)
	}

	if _, next := finding.FindWithNext(w, h); !next.Equal(w.now.Add(time.Second)) {
		t.Errorf("the case is to be judged again after %v", next.Sub(w.now))
	}
}

func TestFindingsOfCaseThatEndedLateAreRecheckedAtLaterOfficeClosure(t *testing.T) {
	w := newOpinion(t, "expert")
	w.do("08/05/2026 08:00")
	closed := at("08/05/2026 09:00")
	configLog := correctedWorld{w, w.calendar, closed}
	w.close("08/05/2026 09:00", "2026-05-06", "2026-05-07")

	h, err := history.Of(configLog, w.machine, w.entries, closed.Add(-calendar.Tick))
	if err != nil {
		t.Fatal(err)
	}
	if found, next := finding.FindWithNext(configLog, h); len(found) == 0 || !next.Equal(closed) {
		t.Errorf("the findings %+v may change at %v, want %v", found, next, closed)
	}
}

// sendOnLeave gives some officers of the holding unit a leave without a substitute.
func (w *walk) sendOnLeave() {
	today := w.configLog.LatestCalendar().DateOf(w.now)
	for _, suffix := range []string{"-a", "-b", "-c"}[:rapid.IntRange(0, 3).Draw(w.T, "absent")] {
		if from := today + calendar.Date(rapid.IntRange(0, 3).Draw(w.T, "from")); !w.c.Ended() {
			until := from + calendar.Date(rapid.IntRange(0, 12).Draw(w.T, "days"))
			w.file.Leave = append(w.file.Leave, organisation.Leave{Officer: w.c.Assignee.Unit + suffix, From: from, To: until})
		}
	}
	w.load(w.now)
}
