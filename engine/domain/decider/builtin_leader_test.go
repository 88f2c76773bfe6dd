package decider

import (
	"slices"
	"testing"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
)

func TestLeaderCannotAskThePersonTheyStandInForOrSomebodyWithoutAccess(t *testing.T) {
	w := opened(t, "floors=3")
	w.do(t, "2026-03-02 10:00", "hoa claim")
	if got := w.commandDecider("02 11:00", "sy ask").askable("han"); !slices.Equal(got, []string{"hoa"}) {
		t.Errorf("the substitute of han may ask %q, want only hoa", got)
	}

	w = newWorld(t, complaint)
	w.do(t, "2026-03-02 09:00", "duc open")
	w.do(t, "2026-03-02 09:01", "duc "+journal.EventExclude+" officer=dao reason=accused")
	if got := w.commandDecider("02 11:00", "head ask").askable(""); !slices.Equal(got, []string{"duc"}) {
		t.Errorf("in a confidential case the head may ask %q, want only duc", got)
	}
}

func TestReminderGoesOnlyToOtherHeadsWhoMayReadTheCase(t *testing.T) {
	w := newWorld(t, complaint)
	w.do(t, "2026-03-02 09:00", "duc open")
	w.do(t, "2026-03-02 09:01", "duc pass")
	d := w.commandDecider("02 10:00", "lam remind")
	d.cmd.Heads = []string{"lam", "dao", "phuc", "le"}
	e := d.draft(inMarch("02 10:00"), journal.Reminded)
	d.stampCommand(e, "dao")
	if err := d.remind(e); err != nil || !slices.Equal(e.Heads, []string{"le"}) {
		t.Errorf("the reminder of lam for dao goes to %q (%v), want only le", e.Heads, err)
	}
}

func TestOfficerWhoHasLeftCannotExplain(t *testing.T) {
	d := opened(t, "floors=3").commandDecider("02 10:00", "retired explain")
	d.c.Prompts = []casefile.Prompt{{Kind: journal.Asked, Officer: "retired"}}
	if _, err := d.authoriseExplain(d.c.At); !isRefusal(err) {
		t.Errorf("got %v, want a refusal", err)
	}
}

func TestReviewMustNameOneOfSeveralAnswersAndNotThatOfTheAbsentLeader(t *testing.T) {
	d := opened(t, "floors=3").commandDecider("02 10:00", "head "+journal.EventAcceptAnswer)
	d.c.Fold.Answers = []casefile.OpenAnswer{{Seq: 2, Person: "han"}, {Seq: 3, Person: "hoa"}}
	if got := d.reviewable("han"); !slices.Equal(got, []int64{3}) {
		t.Errorf("the substitute of han may review the entries %v, want only 3", got)
	}
	if err := d.acceptAnswer(d.draft(d.c.At, journal.Noted)); !isRefusal(err) {
		t.Errorf("accepting without naming an answer gives %v, want a refusal", err)
	}
}

func TestRefusalOfAQuestionToOneselfWithoutAReasonListsBothFaults(t *testing.T) {
	w := opened(t, "floors=3")
	w.do(t, "2026-03-02 10:00", "hoa claim")
	for officer, want := range map[string]int{"hoa": 1, "han": 2} {
		got := w.refused(t, "2026-03-02 11:00", "han "+journal.EventAsk+" officer="+officer, casefile.CodeNeeds).Fields
		if len(got) != want {
			t.Errorf("han asks %s: the bad inputs are %+v, want %d", officer, got, want)
		}
	}
}
