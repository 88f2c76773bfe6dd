package finding_test

import (
	"slices"
	"testing"

	"github.com/motcua/motcua/engine/domain/attribution"
	"github.com/motcua/motcua/engine/domain/finding"
	"github.com/motcua/motcua/engine/domain/organisation"
)

// See [world.do] for the notation of stories.

// void has the desk void the case, which a head confirms.
func (w *world) void(when, head string) {
	w.t.Helper()
	w.do(when + " desk2 correction.void reason")
	w.do(when + " " + head + " correction.confirm")
}

// replace opens the case that replaces a voided one.
func (w *world) replace(when string) {
	w.t.Helper()
	w.follow()
	w.do(when + " desk open")
}

// claimedPermit returns a case that is due on 25 May at 17:00. The step of its appraiser is due on the 20th.
func claimedPermit(t *testing.T) *world {
	w := newWorld(t, "permit", standard(t))
	w.play(`
		04/05/2026 08:00 desk open
		04/05/2026 08:00 appraiser2 claim`)
	return w
}

func TestReplacementCaseTakesOverOverdueFindingOfVoidedCaseWithoutDuplicatingIt(t *testing.T) {
	shelver := []string{"held appraiser/appraiser2"}
	for _, c := range []struct {
		name                    string
		voids                   []string
		inVoided, inReplacement []string
	}{
		{"the timer runs out in the replacement", []string{"25/05/2026 16:00"}, nil, shelver},
		{"it had run out before", []string{"26/05/2026 16:00"}, shelver, shelver},
		{"voided twice", []string{"22/05/2026 16:00", "25/05/2026 16:00"}, nil, shelver},
	} {
		t.Run(c.name, func(t *testing.T) {
			w := claimedPermit(t)
			for _, when := range c.voids {
				w.void(when, "appraiser")
				w.wantParties("overdue", c.inVoided...)
				if left := finding.Replaced(w.findings()); slices.ContainsFunc(left, isOverdue) {
					t.Errorf("the replacement takes the delay over, but the voided case keeps %+v", left)
				}
				w.replace(when)
			}
			w.do(c.voids[len(c.voids)-1] + " appraiser submit")
			w.do("27/05/2026 09:00 signer sign")
			w.wantParties("overdue", c.inReplacement...)
			w.wantLateResult()
			if largest := attribution.Of(w.historyNow()).Shares[0]; largest.Party.Officer != "appraiser2" {
				t.Errorf("the largest share is %+v", largest)
			}
		})
	}
}

func TestVoidingLateCaseChargesUnitThatOverranNotLastAssignee(t *testing.T) {
	w := claimedPermit(t)
	w.play(`
		26/05/2026 09:00 appraiser2 ask reason lacks=title
		27/05/2026 09:00 desk supplied title
		27/05/2026 10:00 appraiser2 submit`)
	w.void("27/05/2026 11:00", "signer")
	w.replace("27/05/2026 11:00")
	w.play(`
		27/05/2026 11:00 appraiser submit
		28/05/2026 11:00 signer sign`)
	w.wantLateResult()
	w.wantShares("appraiser 25") // its first run took 129 hours of 104
}

func TestDelayBetweenVoidingCaseAndOpeningReplacementIsChargedToVoidingUnit(t *testing.T) {
	w := claimedPermit(t)
	w.void("15/05/2026 09:00", "appraiser")
	w.replace("25/05/2026 09:00")
	w.do("26/05/2026 09:00")
	w.wantParties("overdue", "held desk")
}

// With the closure, the appraiser's step is due on 22 May and the case on the 27th.
func TestOfficeClosureEnteredLaterAlsoMovesStepDueDatesOfVoidedCase(t *testing.T) {
	w := claimedPermit(t)
	w.void("21/05/2026 16:00", "appraiser")
	w.replace("21/05/2026 16:00")
	w.do("21/05/2026 16:00 appraiser submit")
	w.close("22/05/2026 09:00", "2026-05-12", "2026-05-13")
	w.do("28/05/2026 09:00 signer sign")
	if shares := attribution.Of(w.historyNow()).Shares; len(shares) != 1 || shares[0].Party.Unit != "signer" {
		t.Errorf("want a share only for the signer: %+v", shares)
	}
}

// The apology is owed by 22 May.
func TestReplacementCaseInheritsOwedAndGivenApologiesOfVoidedCase(t *testing.T) {
	w := claimedPermit(t)
	w.void("25/05/2026 09:00", "appraiser")
	w.replace("25/05/2026 09:00")
	w.do("26/05/2026 09:00")
	w.wantParties("missing-apology", "held appraiser/appraiser2")

	w = claimedPermit(t)
	w.do("18/05/2026 09:00 appraiser2 apologise reason promised=2026-05-29")
	w.void("19/05/2026 09:00", "appraiser")
	w.replace("19/05/2026 09:00")
	w.do("26/05/2026 09:00")
	w.wantParties("missing-apology")
}

// The case is due on 11 May, and the opinion on the 7th.
func TestWaitForOtherOfficeBeforeVoidIsNotChargedInReplacementCase(t *testing.T) {
	w := newWorld(t, "papers", standard(t))
	w.play(`
		04/05/2026 08:00 desk open
		04/05/2026 09:00 expert consult`)
	w.void("11/05/2026 09:00", "expert")
	w.replace("11/05/2026 09:00")
	w.do("12/05/2026 09:00 expert sign")
	w.wantParties("overdue")
}

// backlogCase returns a case that was received on a date, and is entered on Monday 11 May, the day of the adoption.
func backlogCase(t *testing.T, received string) *world {
	w := newWorld(t, "papers", standard(t))
	w.reorganise("11/05/2026 07:00", func(f *organisation.File) {
		f.Procedures = []organisation.Procedure{{Name: "papers", Version: 1}}
	})
	w.do("11/05/2026 08:00 desk open")
	w.do("11/05/2026 08:00 desk correction.received_earlier reason stated=" + received + "_09:00")
	return w
}

// Counted from its opening, the case would be due on Monday 18 May at 17:00.
func TestVoidedBacklogCaseIsCountedOnlyIfItBecameLateAfterDataEntry(t *testing.T) {
	for _, c := range []struct {
		received, voided string
		isCounted        bool
	}{
		{"20/04/2026", "18/05/2026 16:00", false},
		{"20/04/2026", "19/05/2026 09:00", true},
		{"05/05/2026", "13/05/2026 09:00", true}, // due on 12 May
	} {
		w := backlogCase(t, c.received)
		w.void(c.voided, "expert")

		h := w.historyNow()
		if row := finding.RowOf(h, finding.NotReplaced, h.Case.Arrived, h.Until); row.IsCounted() != c.isCounted {
			t.Errorf("the case of %s that was voided on %s counts as %+v", c.received, c.voided, row.Flow)
		}
	}
}

func TestReplacementOfBacklogCaseBlamesNobodyForDelayBeforeDataEntry(t *testing.T) {
	for _, received := range []string{"20/04/2026", "04/05/2026"} { // late when it is entered, and due on that day
		w := backlogCase(t, received)
		w.void("11/05/2026 09:00", "expert")
		w.replace("11/05/2026 09:00")
		w.do("12/05/2026 09:00 expert sign")
		w.nothingBut()
		w.wantLateResult()
	}
}

func TestLateReplacementCaseBlamesNobodyIfVoidedCaseCannotBeRead(t *testing.T) {
	w := claimedPermit(t)
	w.void("25/05/2026 09:00", "appraiser")
	w.follow()
	clear(w.followed)
	w.play(`
		25/05/2026 15:00 desk open
		25/05/2026 15:10 appraiser submit
		26/05/2026 08:10 signer sign`)
	w.nothingBut()
	w.wantLateResult()
}
