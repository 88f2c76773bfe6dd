package finding_test

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/finding"
	"github.com/motcua/motcua/engine/domain/organisation"
)

// See [world.do] for the notation of stories.

// Nothing else can change the findings on the first day of the case. A change of staff takes effect after one tick.
func TestCachedFindingsOfPunctualCaseExpireWhenStaffChanges(t *testing.T) {
	changed := at("04/05/2026 15:00").Add(calendar.Tick)
	w := claimedPermit(t)
	if _, next := finding.FindWithNext(w, w.historyNow()); !next.After(changed) {
		t.Fatalf("without a change, the findings expire at %s, want after %s", next, changed)
	}

	w.reorganise("04/05/2026 15:00", func(f *organisation.File) { f.Unit("signer").Head = "signer2" })
	if _, next := finding.FindWithNext(w, w.historyNow()); next.IsZero() || next.After(changed) {
		t.Errorf("the findings expire at %s, want no later than %s", next, changed)
	}
}

// A day of leave on 5 May is entered only on the 8th. Appraiser2 had the case on that day, and the signer never had it.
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
