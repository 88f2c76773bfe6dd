package decider

import (
	"testing"

	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/organisation"
	"github.com/motcua/motcua/engine/domain/procedure"
)

func TestOnlyAReissueOfACompletedCaseIsReferredToReopening(t *testing.T) {
	for event, want := range map[string]bool{procedure.ReissueEvent: true, "checked": false} {
		d := opened(t, "floors=3").commandDecider("02 10:00", "han "+event)
		d.c.Outcome, d.c.State = procedure.Done, "granted"
		if _, err := d.resolveEvent(inMarch("02 10:00")); (refusalReason(err) == textReopenToReissue.EN) != want {
			t.Errorf("%s gave %v, want the advice to reopen = %v", event, err, want)
		}
	}
}

func TestDistrictThatWasTakenOverOpensOnlyChildCases(t *testing.T) {
	w := newWorld(t, "opinion")
	w.correctDistrict(t, "02 09:00", func(f *organisation.File, _ correctedUnits) { f.ContinuedBy = "d2" })
	for actor, isRefused := range map[string]bool{journal.Parent: false, "dao": true} {
		if _, err := w.commandDecider("02 10:00", actor+" open").resolveOpening(); (err != nil) != isRefused {
			t.Errorf("an opening by %s gave %v, want refused = %v", actor, err, isRefused)
		}
	}
}

func TestCaseThatIsNotOpenedIsNotFlagged(t *testing.T) {
	d := newWorld(t, lean).commandDecider("02 10:00", "engine flag")
	if err := d.flag(inMarch("02 10:00")); err != nil || len(d.out.Entries) > 0 {
		t.Errorf("flagging gave %d entries and the error %v, want neither", len(d.out.Entries), err)
	}
}
