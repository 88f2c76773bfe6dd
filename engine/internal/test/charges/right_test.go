package charges

import (
	"fmt"
	"slices"
	"testing"

	"github.com/motcua/motcua/engine/domain/attribution"
	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
)

// See [ward.play] and [describe] for the notation of stories and breakdowns.

func rulingOnHours(from, to int) *journal.Ruling {
	return &journal.Ruling{From: instant(from * 60), To: instant(to * 60)}
}

// refusalCode returns the code with which an author's ruling is refused, or "" if it is allowed.
func refusalCode(a *attribution.Breakdown, author string, ruling *journal.Ruling) casefile.Code {
	if refusal := a.CheckRuling(author, ruling); refusal != nil {
		return refusal.Code
	}
	return ""
}

func TestOnlyStandingRulingCanBeRevoked(t *testing.T) {
	w := newWard(t, licence, wardFile)
	w.play(reachesBinh + "\n10 chair rule from=5 to=7 reason")
	ruling := w.history().Rulings[0].Seq
	w.play(fmt.Sprintf("11 chair rule revoke=%d reason", ruling))
	w.play("12 chair rule from=8 to=9 reason")

	a := attribution.Of(w.history())
	for _, c := range []struct {
		name string
		seq  int64
		want casefile.Code
	}{
		{"a standing ruling", ruling + 2, ""},
		{"a revoked ruling", ruling, casefile.CodeFinal},
		{"its revocation", ruling + 1, casefile.CodeNeeds},
		{"the opening", 1, casefile.CodeNeeds},
		{"an entry after the last", ruling + 3, casefile.CodeNeeds},
	} {
		if got := refusalCode(a, "chair", &journal.Ruling{Revokes: c.seq}); got != c.want {
			t.Errorf("revoking %s is refused with %q, want %q", c.name, got, c.want)
		}
	}
}

// Pho is above Land, but not above Works.
func TestRevocationNeedsAuthorityOverUnitThatEarlierRulingWouldChargeAgain(t *testing.T) {
	for earlier, want := range map[string]casefile.Code{"land": "", "works": casefile.CodeNotYours} {
		w := newWard(t, licence, wardWithEconomy)
		w.play(reachesBinh + "\n10 chair rule from=5 to=7 reason charge=" + earlier)
		w.play("11 chair rule from=5 to=7 reason")

		h := w.history()
		if got := refusalCode(attribution.Of(h), "pho", &journal.Ruling{Revokes: h.Rulings[1].Seq}); got != want {
			t.Errorf("after a charge to %s, the revocation is refused with %q, want %q", earlier, got, want)
		}
	}
}

// The replacement is opened at hour 9. Without the voided case's journal, nobody knows whose time the earlier hours
// were, and so who may rule on them.
func TestRulingCannotBeginInReplacedCaseThatCannotBeRead(t *testing.T) {
	w := newWard(t, licence, wardFile)
	w.play(reachesBinh + "\n6 em correction.void reason\n6 head correction.confirm\n9 em open\n11")
	h := w.history()
	h.Relatives = nil

	for from, want := range map[int]casefile.Code{8: casefile.CodeTimer, 9: ""} {
		if got := refusalCode(attribution.Of(h), "chair", rulingOnHours(from, 11)); got != want {
			t.Errorf("a ruling from hour %d is refused with %q, want %q", from, got, want)
		}
	}
}

// Pho is above Land only, and the chair is above all. Each line has the hours, step and reason of a span, and the heads
// who may rule on it. The desk's 4 hours are charged to Land, and 4 of Land's to Works.
func TestSpanMayBeExcusedOnlyByHeadAboveBothItsOriginalAndItsRuledParty(t *testing.T) {
	w := newWard(t, licence, wardWithEconomy)
	w.play(reachesBinh + `
		10 binh ask lacks=plan reason
		12 em supplied plan
		12 binh refer
		14 binh assessed
		14 chair rule from=0 to=4 charge=land reason
		14 chair rule from=6 to=10 charge=works reason`)

	a := attribution.Of(w.history())
	var got []string
	for i := range a.Spans {
		span := &a.Spans[i]
		if span.Time == 0 {
			continue
		}
		mayNot := func(officer string) bool { return !a.MayRuleOn(officer, span) }
		heads := slices.DeleteFunc([]string{"an", "pho", "chair"}, mayNot)
		got = append(got, fmt.Sprint(hours(span.Time), " ", span.Step(), " ", span.Reason, " ", heads))
	}
	wantLines(t, got, `
		4 check ruled [chair]
		2 examine held [pho chair]
		4 examine ruled [chair]
		2 lacking waiting []
		2 tax outside [chair]`)
}

// Binh has the case on the hours 4 to 10. Land is then succeeded by Estates, which An heads too. The time stays the own
// time of Binh and of his head, but no longer of his colleague Cuc. Pho is above both units.
func TestRightsOverTimeOfDissolvedUnitFollowItsSuccessor(t *testing.T) {
	w := newWard(t, licence, wardWithEconomy)
	w.play(reachesBinh + "\n10 binh submit")
	ruling := rulingOnHours(5, 10)
	wantInterested := func(when string, want ...string) {
		t.Helper()
		a := attribution.Of(w.history())
		isImpartial := func(author string) bool { return !a.IsOnOwnTime(author, ruling) }
		if got := slices.DeleteFunc([]string{"an", "binh", "cuc", "pho"}, isImpartial); !slices.Equal(got, want) {
			t.Errorf("%s, the time is the own time of %v, want %v", when, got, want)
		}
	}
	wantInterested("at first", "an", "binh", "cuc")

	w.play("11")
	w.load(edited(wardWithEconomy, "land: {", "estates: {succeeds: [land], ", "land, works", "estates, works"))
	w.play("12")
	wantInterested("afterwards", "an", "binh")
	for author, want := range map[string]casefile.Code{"pho": "", "an": casefile.CodeNotYours} {
		if got := refusalCode(attribution.Of(w.history()), author, ruling); got != want {
			t.Errorf("a ruling by %s is refused with %q, want %q", author, got, want)
		}
	}
}

// Binh is 20 hours late. The chair excuses 1, 2 and 4 of his hours, and then revokes the last of those rulings.
func TestBreakdownWithoutEntryKeepsAllOtherRulings(t *testing.T) {
	w := newWard(t, licence, wardFile)
	w.play(reachesBinh + `
		56 chair rule from=9 to=10 reason
		56 chair rule from=13 to=15 reason
		56 chair rule from=16 to=20 reason`)
	w.play(fmt.Sprintf("56 chair rule revoke=%d reason", w.history().Rulings[2].Seq))

	h := w.history()
	a, revocation := attribution.Of(h), h.Entries[len(h.Entries)-1].Entry
	wantBreakdown(t, a.Without(h.Rulings[0]), "check 4/8\nexamine 52/32: binh 18, excused 2")
	wantBreakdown(t, a.Without(revocation), "check 4/8\nexamine 52/32: binh 13, excused 7")
	wantBreakdown(t, a, "check 4/8\nexamine 52/32: binh 17, excused 3")
}

// Between the wait for the applicant and the wait for opinions, Binh has the case for no time at all. His last hour of
// work is hour 9 to 10.
func TestRulingOnPeriodWithOnlyInstantOfWorkIsRefused(t *testing.T) {
	w := newWard(t, licence, wardFile)
	w.play(reachesBinh + "\n10 binh ask lacks=plan reason\n13 em supplied plan\n13 binh consult\n15")

	a := attribution.Of(w.history())
	for from, want := range map[int]casefile.Code{9: "", 11: casefile.CodeTimer} {
		if got := refusalCode(a, "chair", rulingOnHours(from, 15)); got != want {
			t.Errorf("a ruling from hour %d is refused with %q, want %q", from, got, want)
		}
	}
}
