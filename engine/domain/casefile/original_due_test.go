package casefile

import (
	"slices"
	"testing"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/domain/sla"
)

// Each entry is a transition on 5 March at 09:00, which the engine makes unless the row names an actor.
func TestOfficeVouchesForATransitionUnlessTheApplicantOrAPrescribedWaitCausedIt(t *testing.T) {
	const office, law = journal.AttestedByOffice, journal.AttestedByProcedure
	const applicant = journal.AttestedByApplicant
	past, now, ahead := march(4, 17), march(5, 9), march(5, 17)
	justCaused := OriginalDueLedger{cause: applicant, causeAt: now}
	afterRepeatedWait := OriginalDueLedger{cause: applicant, causeAt: now, isWaitRepeated: true}
	waitOver, answerOverdue := OriginalDueLedger{waitDue: past}, OriginalDueLedger{answerDue: past}

	for _, tt := range []struct {
		name   string
		ledger OriginalDueLedger
		e      journal.Entry
		want   journal.Attester
	}{
		{"the applicant has just acted", justCaused, journal.Entry{}, applicant},
		{"the applicant has just acted, long after a repeated wait", afterRepeatedWait, journal.Entry{}, applicant},
		{"the applicant acted yesterday", OriginalDueLedger{cause: applicant, causeAt: past}, journal.Entry{}, office},

		{"a wait is over", waitOver, journal.Entry{}, law},
		{"a wait ends in a grant", waitOver, journal.Entry{Outcome: procedure.Done}, law},
		{"a wait ends without a decision", waitOver, journal.Entry{Outcome: procedure.Withdrawn}, office},
		{"a repeated wait is over", OriginalDueLedger{waitDue: past, isWaitRepeated: true}, journal.Entry{}, office},

		{"another district's time is up", answerOverdue, journal.Entry{}, law},
		{"another district is at its due time", OriginalDueLedger{answerDue: now}, journal.Entry{}, office},
		{"another district still has time", OriginalDueLedger{answerDue: ahead}, journal.Entry{}, office},
		{"an officer stops waiting for it", answerOverdue, journal.Entry{Actor: "an"}, office},
		{"an old answer moves the case", answerOverdue, journal.Entry{Child: journal.RelativeEvent{ID: "tax"}}, office},
		{"the timeout ends the case undecided", answerOverdue, journal.Entry{Outcome: procedure.Cancelled}, office},
	} {
		tt.e.Kind, tt.e.At = journal.Moved, now
		if got := tt.ledger.Step(new(Case), &tt.e); got != tt.want {
			t.Errorf("%s: attested by %q, want %q", tt.name, got, tt.want)
		}
	}
}

func TestPostponementHasTheDatesOfAWaitOnlyIfAPrescribedWaitCausedIt(t *testing.T) {
	const law = journal.AttestedByProcedure
	past, now, newDue := march(4, 17), march(5, 9), march(9, 17)
	for _, tt := range []struct {
		name   string
		ledger OriginalDueLedger
		want   journal.Postponement
	}{
		{
			"a wait is over", OriginalDueLedger{waitDue: past},
			journal.Postponement{AttestedBy: law, WaitDue: past, WaitEnded: now},
		},
		{
			"a wait is cut short", OriginalDueLedger{waitDue: march(6, 17)},
			journal.Postponement{AttestedBy: journal.AttestedByOffice},
		},
		{"another district's time is up", OriginalDueLedger{answerDue: past}, journal.Postponement{AttestedBy: law}},
	} {
		c := Case{Timers: []sla.Timer{{Name: "legal", FirstDue: march(6, 17), Due: newDue}}}
		tt.ledger.Step(&c, &journal.Entry{Seq: 3, At: now, Kind: journal.Moved})
		tt.want.Entry, tt.want.To = 3, newDue
		if got := tt.ledger.OriginalDues[0].Postponements; !slices.Equal(got, []journal.Postponement{tt.want}) {
			t.Errorf("%s: the postponements are %+v, want %+v", tt.name, got, tt.want)
		}
	}
}

func TestOfficeAnswersForAPauseThatItsOwnTransitionLeavesRunning(t *testing.T) {
	paused := sla.Timer{Name: "legal", Active: true, FirstDue: march(4, 17)}
	paused.Pauses = []calendar.Pause{{From: march(3, 9)}}
	for actor, want := range map[string]journal.Attester{"an": journal.AttestedByOffice, journal.Applicant: ""} {
		var ledger OriginalDueLedger
		ledger.Step(&Case{Timers: []sla.Timer{paused}}, &journal.Entry{Kind: journal.Moved, Actor: actor})
		if got := ledger.OriginalDues[0].NextAttester; got != want {
			t.Errorf("after a transition by %s, the pause is attested by %q, want %q", actor, got, want)
		}
	}
}

func TestAnswerIsNoLongerDueFromADistrictWhoseRequestWasWithdrawn(t *testing.T) {
	c := Case{District: "ward", Wait: procedure.WaitsForChild, Children: []Child{
		{ID: "1", Name: "fire", District: "town", Due: march(4, 17), IsWithdrawn: true},
		{ID: "2", Name: "tax", District: "town", Due: march(6, 17)},
	}}
	if got := c.answerDueFromOtherDistrict(); !got.Equal(march(6, 17)) {
		t.Errorf("the first answer is due at %v, want 6 March", got)
	}
}
