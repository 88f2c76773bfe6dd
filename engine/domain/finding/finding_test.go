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

// The leader has only just got the late case. Who is named may change as soon as any of that time has passed, and time
// is counted in whole seconds.
func TestCachedFindingsOfLateCaseExpireOneSecondAfterItChangesHands(t *testing.T) {
	w := lateForSigning(t)
	if _, next := finding.FindWithNext(w, w.historyNow()); !next.Equal(w.now.Add(time.Second)) {
		t.Errorf("the findings expire at %s, want a second after %s", next, w.now)
	}
}

func TestCachedFindingsOfPunctualCaseExpireWhenStaffChanges(t *testing.T) {
	w := claimedPermit(t)
	w.reorganise("04/05/2026 15:00", func(f *organisation.File) { f.Unit("signer").Head = "signer2" })
	if _, next := finding.FindWithNext(w, w.historyNow()); !next.Equal(at("04/05/2026 15:00").Add(calendar.Tick)) {
		t.Errorf("the findings expire at %s, want just after the change", next)
	}
}

// The appraiser's leave on 5 May is entered only on the 8th.
func TestLeaveEnteredAfterwardsIsNotedInFindingOfDelayButNotOfMissingApology(t *testing.T) {
	for officer, want := range map[string]int{"appraiser2": 1, "signer": 0} {
		w := claimedPermit(t)
		day := calendar.DateOf(2026, 5, 5)
		w.reorganise("08/05/2026 08:00", func(f *organisation.File) {
			f.Leave = []organisation.Leave{{Officer: officer, From: day, To: day}}
		})
		w.do("27/05/2026 09:00")

		got := map[string]int{}
		for _, f := range w.findings() {
			got[f.Indicator] = len(f.AwayUnrecorded)
		}
		if diff := cmp.Diff(map[string]int{"overdue": want, "missing-apology": 0}, got); diff != "" {
			t.Errorf("officers noted as away if %s had leave (-want +got):\n%s", officer, diff)
		}
	}
}
