package decider

import (
	"slices"
	"strings"
	"testing"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/organisation"
	"github.com/motcua/motcua/engine/i18n"
)

func TestRefusalToCorrectSaysWhoMayAsk(t *testing.T) {
	for _, tt := range []struct {
		event    string
		supplies int
		want     i18n.Text
	}{
		{journal.EventReceivedEarlier, 0, textNotReceiver},
		{journal.EventReceivedEarlier, 1, textMayNotCorrect},
		{journal.EventVoid, 0, textMayNotCorrect},
	} {
		d := opened(t, "floors=3").commandDecider("02 10:00", "sy "+tt.event)
		d.c.Fold.Supplies = make([]casefile.Supply, tt.supplies)
		d.c.Fold.FinalUnit = "north" // its members may ask only while the case is ended
		if _, err := d.authoriseCorrection(inMarch("02 10:00")); refusalReason(err) != tt.want.EN {
			t.Errorf("%s after %d supplements: got %v, want %q", tt.event, tt.supplies, err, tt.want.EN)
		}
	}
}

func TestPendingCorrectionNeedsItsConfirmerUnlessItIsWithdrawnOrIsAnExpiredRollback(t *testing.T) {
	const confirm, decline = " " + journal.EventConfirm, " " + journal.EventDecline
	for _, tt := range []struct {
		name, by, child, when, line string
		want                        []string // the confirmers whom the refusal names, or nil
	}{
		{"the desk declines an expired rollback", "", "fire", "16 17:01", "duc" + decline, nil},
		{"the rollback has not quite expired", "", "fire", "16 17:00", "duc" + decline, []string{"han"}},
		{"a stranger declines an expired rollback", "", "fire", "17 09:00", "phuc" + decline, []string{"han"}},
		{"an officer's request never expires", "dao", "", "17 09:00", "duc" + decline, []string{"han"}},
		{"the requester withdraws", "dao", "", "03 09:00", "dao" + decline, nil},
		{"the requester acts for the head", "dao", "", "03 09:00", "dao" + decline + " for=han", []string{"han"}},
		{"the requester has left", "gone", "", "03 09:00", "gone" + decline, []string{"han"}},
		{"the top head confirms alone", "head", "", "03 09:00", "head" + confirm, nil},
		{"a subordinate confirms for the top head", "head", "", "03 09:00", "han" + confirm, []string{"head"}},
	} {
		d := opened(t, "floors=3").commandDecider(tt.when, tt.line)
		d.c.Pending = &casefile.PendingCorrection{At: inMarch("02 10:00"), Child: tt.child}
		d.c.Pending.By = tt.by
		var want error
		if tt.want != nil {
			want = d.refuseWithNames(casefile.CodeNotYours, textNotConfirmer(tt.want))
		}
		if _, err := d.authoriseConfirmer(inMarch(tt.when)); refusalReason(err) != refusalReason(want) {
			t.Errorf("%s: got %v, want %v", tt.name, err, want)
		}
	}
}

func TestRefusalForLackOfAConfirmerMentionsAskersOnlyInARequest(t *testing.T) {
	for askers, want := range []i18n.Text{textNoHead, textNoOtherHead} {
		d := opened(t, "floors=3").commandDecider("02 10:00", "dao correction.void")
		d.c.Askers = slices.Repeat([]string{"han"}, askers)
		if got := refusalReason(d.refuseWithoutConfirmer()); got != want.EN {
			t.Errorf("with %d askers, the refusal is %q, want %q", askers, got, want.EN)
		}
	}
}

func TestConfirmersAreTheHeadsAboveTheRequesterUpToTheFirstWhoIsAtWork(t *testing.T) {
	for _, tt := range []struct{ name, by, top, away, substitute, want string }{
		{"the head has a substitute", "duc", "head", "han", "hoa", "han"},
		{"the requester is that substitute", "hoa", "head", "han", "hoa", "han head"},
		{"the head's superior is away", "han", "head", "head", "", "head"},
		{"one absent head leads both units", "duc", "han", "han", "", "han"},
		{"the requester is the top head", "head", "head", "le", "", ""},
	} {
		w := opened(t, "floors=3")
		w.correctDistrict(t, "02 10:00", func(f *organisation.File, u correctedUnits) {
			u["board"].Head, u["board"].Officers = tt.top, officers(tt.top+":")
			f.Leave = []organisation.Leave{leave(tt.away, "2026-03-03", "2026-03-04", tt.substitute)}
		})
		d := w.commandDecider("03 09:00", tt.by+" correction.void")
		// An unrelated request does not affect who confirms this one.
		d.c.Pending = &casefile.PendingCorrection{Correction: journal.Correction{Request: 2}, Unit: "south"}

		heads, isTop := d.confirmers(&journal.Correction{By: tt.by}, inMarch("03 09:00"))
		if got := strings.Join(heads, " "); got != tt.want || isTop != (tt.want == "") {
			t.Errorf("%s: the confirmers are %q, and alone = %v; want %q", tt.name, got, isTop, tt.want)
		}
	}
}
