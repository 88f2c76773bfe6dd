package finding_test

import (
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/attribution"
	"github.com/motcua/motcua/engine/domain/history"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/organisation"
)

// See [world.do] and [world.wantFindings] for the notation of stories and findings.

// late returns who held the case after its timer was due, and for how long.
func (w *world) late(timer, until string) map[string]string {
	h, err := history.Of(w, w.machine, w.entries, at(until))
	if err != nil {
		w.t.Fatal(err)
	}

	due := w.c.DeclaredTimer(timer).Due
	held := map[string]time.Duration{}
	late := map[string]string{}
	for _, span := range attribution.Of(h).Spans {
		if unit := span.Assignee.Unit; span.To.After(due) {
			held[unit] += w.calendar.Between(calendar.Later(span.From, due), span.To)
			late[unit] = held[unit].String()
		}
	}
	return late
}

// The specialist shelves the case until its last minutes. The leader, who gets it at 16:40 and signs the next morning,
// is not to blame.
func TestOverdueFindingBlamesOfficerWhoSatOnCaseNotSignerWhoGotItAtLastMinute(t *testing.T) {
	w := newWorld(t, "licence", standard(t))
	w.play(`
		04/05/2026 08:00 desk open
		05/05/2026 08:10 expert claim
		25/05/2026 16:40 expert submit
		26/05/2026 08:10 leader sign`)
	w.wantFindings("overdue", "1,2,4,6,7 25/05/2026 17:00 39h40m0s")
	w.wantParties("overdue", "held expert/expert") // he took over the date of the queue
	if diff := cmp.Diff(map[string]string{"leader": "10m0s"}, w.late("legal", "01/06/2026 08:00")); diff != "" {
		t.Errorf("time held after the legal due date (-want +got):\n%s", diff)
	}
	for _, f := range w.findings() {
		if f.Parties[0].Unit != "expert" {
			t.Errorf("%s of %v", f.Indicator, f.Parties)
		}
	}
}

// The case is late over Tết, by three working days and not by twelve.
func TestLatenessOverHolidaysCountsOnlyWorkingDays(t *testing.T) {
	w := newWorld(t, "licence", standard(t))
	w.play(`
		15/01/2026 09:00 desk open complex=true
		15/01/2026 10:00 expert claim
		24/02/2026 17:00`)
	w.wantFindings("overdue", "1,2,4,6 24/02/2026 00:00 104h0m0s")
	if diff := cmp.Diff(map[string]string{"expert": "24h0m0s"}, w.late("legal", "24/02/2026 17:00")); diff != "" {
		t.Errorf("time held after the legal due date (-want +got):\n%s", diff)
	}
	if n, _ := w.calendar.OpenDays(w.c.DeclaredTimer("legal").Due, at("24/02/2026 17:00")); n != 3 {
		t.Errorf("%d working days late", n)
	}
}

// A unit is abolished overnight and its cases are handed on, which is not buck-passing. The step is 232 hours over its
// 48. The units had it for 168 and 112 hours, so their officers were 120 and 64 hours late. The first unit
// also bears the 48 hours of the unfinished turn.
func TestAbolishedUnitAndSuccessorEachBearTheirOwnTurn(t *testing.T) {
	w := newWorld(t, "land", standard(t))
	w.play(`
		02/06/2025 08:00 ward open
		02/06/2025 09:00 ward claim`)
	w.reorganise("30/06/2025 20:00", func(f *organisation.File) {
		f.Units = append(f.Units, organisation.Unit{ID: "commune", Head: "an", Officers: []organisation.Officer{{ID: "an", Roles: []string{"ward"}}}})
		for i := range f.Roles {
			if f.Roles[i].Role == "ward" {
				f.Roles[i].Units = []string{"commune"}
			}
		}
	})
	w.play(`
		01/07/2025 00:00 ward forward unit=commune reason=x
		18/07/2025 17:00`)
	w.wantParties("overdue", "held ward/ward, held ward", "held commune/an")
	w.wantFindings("overdue", "1,2,3,4,5 18/07/2025 00:00 168h0m0s", "4,5,6 18/07/2025 00:00 64h0m0s")
	w.nothingBut("overdue")
	if diff := cmp.Diff(map[string]string{"ward": "40h0m0s", "commune": "112h0m0s"}, w.late("legal", "18/07/2025 17:00")); diff != "" {
		t.Errorf("time held after the legal due date (-want +got):\n%s", diff)
	}
}

// A leader signs the week's cases on Friday, each within its limit.
func TestWeeklyBatchSigningWithinLimitsHasNoFinding(t *testing.T) {
	w := newWorld(t, "licence", standard(t))
	w.play(`
		04/05/2026 08:00 desk open
		05/05/2026 08:10 expert claim
		07/05/2026 16:00 expert submit draft
		08/05/2026 15:30 leader sign
		30/06/2026 08:00`)
	w.nothingBut()
}

// Another body answers four working days late. The unit that waits for it has shelved
// nothing.
func TestUnitWaitingForLateConsultationIsNotBlamed(t *testing.T) {
	w := newWorld(t, "reply", standard(t))
	w.c.Parent = journal.CaseRef{Case: "p1", District: "d1"}
	w.play(`
		04/05/2026 09:00 parent open
		05/05/2026 09:00 asked claim
		15/05/2026 17:00 asked answer`)
	w.wantFindings("overdue", "1,2,3,4,5 15/05/2026 17:00 32h0m0s")
	w.wantParties("overdue", "held asked/asked") // he took over the date of the queue

	lead := newWorld(t, "licence", standard(t))
	lead.play(`
		04/05/2026 08:00 desk open
		04/05/2026 08:10 expert claim
		04/05/2026 09:00 expert ask
		15/05/2026 17:00 expert answered
		18/05/2026 10:00 expert submit draft
		18/05/2026 15:00 leader sign`)
	lead.nothingBut()
}

// The case is unassigned for 31 working hours, but its step is done within the limit.
func TestUnassignedCaseFinishedWithinLimitHasNoFinding(t *testing.T) {
	w := newWorld(t, "licence", standard(t))
	w.play(`
		05/10/2026 08:00 desk open
		08/10/2026 16:00 expert claim
		13/10/2026 10:00 expert submit draft`)
	w.nothingBut()
}

// A copy asked for on Friday after the cut-off is due on the Saturday that is
// worked by swap; on an ordinary weekend, on Monday.
func TestOverdueFindingStartsOnSaturdayWhenCalendarMakesItAWorkingDay(t *testing.T) {
	for _, c := range []struct{ received, due string }{
		{"21/08/2026 15:20", "22/08/2026 17:00"},
		{"14/08/2026 15:20", "17/08/2026 17:00"},
	} {
		w := newWorld(t, "certified-copy", standard(t))
		w.do(c.received + " one_stop open original copy requester=An copies=2")
		w.do("24/08/2026 08:00")
		f := w.findings()[0]
		for _, g := range w.findings() {
			if g.Indicator == "overdue" {
				f = g
			}
		}
		if f.Indicator != "overdue" || !f.Since.Equal(at(c.due).Add(calendar.Tick)) || f.Since.Sub(f.To) != time.Microsecond {
			t.Errorf("received %s: finding = %+v; want overdue since one tick after %s, with To at that due date", c.received, f, c.due)
		}
	}
}
