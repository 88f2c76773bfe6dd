package decider

import (
	"slices"
	"testing"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/organisation"
)

// For the notation of times and commands, see world_test.go.

// The case is with the unit north. Han heads that unit, and Head is above Han.
func TestCorrectionIsConfirmedByTheNearestHeadAboveItsAuthorWhoIsAtWork(t *testing.T) {
	hanIsAway := func(substitute string) []organisation.Leave {
		return []organisation.Leave{leave("han", "2026-03-03", "2026-03-03", substitute)}
	}
	for _, tt := range []struct {
		name, author string
		leave        []organisation.Leave
		want         []string
	}{
		{"the desk asks", "duc", nil, []string{"han"}},
		{"Han asks", "han", nil, []string{"head"}},
		{"Han is away", "duc", hanIsAway(""), []string{"han", "head"}},
		{"Han is away, and has a substitute", "duc", hanIsAway("hoa"), []string{"han"}},
		{"Han's substitute asks", "hoa", hanIsAway("hoa"), []string{"han", "head"}},
	} {
		w := opened(t, "floors=3")
		w.correctDistrict(t, "02 10:00", func(f *organisation.File, _ correctedUnits) { f.Leave = tt.leave })
		w.do(t, "2026-03-03 09:00", tt.author+" correction.void reason=x")
		if got := Confirmers(w.m, w.org, w.c, inMarch("03 09:00")); !slices.Equal(got, tt.want) {
			t.Errorf("%s: the confirmers are %q, want %q", tt.name, got, tt.want)
		}
	}
}

func TestAuthorOfACorrectionMayWithdrawItButNotConfirmIt(t *testing.T) {
	w := opened(t, "floors=3")
	w.do(t, "2026-03-02 10:00", "duc correction.void reason=x")
	w.refused(t, "2026-03-02 11:00", "duc correction.confirm", casefile.CodeNotYours)
	w.refused(t, "2026-03-02 11:00", "dao correction.decline reason=x", casefile.CodeNotYours) // a colleague

	w.do(t, "2026-03-02 11:00", "duc correction.decline reason=x")
	if w.c.Pending != nil || w.c.Ended() {
		t.Errorf("the case has the outcome %q and awaits %+v, want neither", w.c.Outcome, w.c.Pending)
	}
}

func TestHeadWithNobodyAboveCorrectsAloneAndTheJournalSaysSo(t *testing.T) {
	w := opened(t, "floors=3")
	w.correctDistrict(t, "02 09:30", func(_ *organisation.File, u correctedUnits) { u["board"].Head = "" })
	e := w.do(t, "2026-03-02 10:00", "han correction.void reason=x")
	if e.Kind != journal.Voided || !e.Correction.Alone {
		t.Errorf("got a %s entry with %+v, want a void that was decided alone", e.Kind, e.Correction)
	}
}
