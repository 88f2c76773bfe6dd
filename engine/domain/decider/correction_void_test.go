package decider

import (
	"testing"

	"github.com/motcua/motcua/engine/domain/journal"
)

func TestMissedInnerTimerBarsAVoidForAnotherApplicantOnlyUnderEdition7(t *testing.T) {
	for _, tt := range []struct {
		edition              int
		isExpired, isRefused bool
	}{{journal.Edition7, true, true}, {journal.Edition7, false, false}, {journal.Edition8, true, false}} {
		d := opened(t, "floors=3").commandDecider("17 09:00", "han correction.confirm")
		d.edition, d.cmd.HasOtherApplicant = tt.edition, true
		d.c.Timer("legal").Expired = tt.isExpired // the total encloses it
		e := d.draft(inMarch("17 09:00"), journal.Voided)
		e.Correction = &journal.Correction{Event: journal.EventVoid}
		if err := d.void(e); (err != nil) != tt.isRefused {
			t.Errorf("%+v: voiding gave %v", tt, err)
		}
	}
}
