package casefile

import (
	"reflect"
	"slices"
	"testing"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/domain/sla"
)

func TestParentRemembersTheChangesThatItSendsToARequest(t *testing.T) {
	limit := sla.Limit{Limit: calendar.Limit{N: 2, Unit: calendar.WorkingDay}}
	suspended, now, oldDue, newDue := march(3, 9), march(4, 9), march(4, 17), march(5, 17)

	for _, tt := range []struct {
		name       string
		change     journal.NoticeChange
		have, want Child
	}{
		{"a recall is no change", "", Child{Due: oldDue}, Child{Due: oldDue}},
		{
			"a suspension awaits its resumption", journal.NoticeSuspends,
			Child{Due: oldDue}, Child{Due: oldDue, Changes: 1, AwaitsResumption: true},
		},
		{
			"a resumption adds a pause to an open request", journal.NoticeResumes,
			Child{Due: oldDue, Changes: 1, AwaitsResumption: true},
			Child{Due: newDue, Changes: 2, Pauses: []calendar.Pause{{From: suspended, To: now}}},
		},
		{
			"the pause begins no earlier than the request", journal.NoticeResumes, Child{RequestedAt: march(3, 12)},
			Child{RequestedAt: march(3, 12), Due: newDue, Changes: 1, Pauses: []calendar.Pause{{From: march(3, 12), To: now}}},
		},
		{
			"a request made at the resumption has no pause", journal.NoticeResumes,
			Child{RequestedAt: now}, Child{RequestedAt: now, Due: newDue, Changes: 1},
		},
		{
			"an answered request has no pause", journal.NoticeResumes,
			Child{EndedSeq: 3, Due: newDue, AwaitsResumption: true}, Child{EndedSeq: 3, Due: newDue, Changes: 1},
		},
		{
			"an extension replaces the limit with a date", journal.NoticeExtends,
			Child{Limit: limit, Due: oldDue}, Child{Due: newDue, Changes: 1},
		},
	} {
		tt.have.ID, tt.want.ID, tt.want.SuspendedUntil = "request", "request", now
		c := Case{Children: []Child{tt.have}}
		c.Suspension.Event, c.Suspension.Since = "suspend", suspended
		notice := journal.ChildNotice{ID: "request", Change: tt.change, Due: newDue}
		c.recordChanges(&journal.Entry{At: now, Notices: []journal.ChildNotice{notice}})
		if got := c.Children[0]; !reflect.DeepEqual(got, tt.want) {
			t.Errorf("%s:\ngot  %+v\nwant %+v", tt.name, got, tt.want)
		}
	}
}

func TestReopenedRequestKeepsNothingOfItsEndingAndItsValuesStayOnlyIfTheParentHasMovedOn(t *testing.T) {
	fee := func(amount int64) []journal.FieldValue {
		return []journal.FieldValue{{Name: "fee", Value: procedure.Value{Int: amount}}}
	}
	for entered, wantFee := range map[int64]int64{4: 10, 5: 20, 6: 20} {
		c := Case{Data: fee(20), Children: []Child{{
			ID: "request", EndedSeq: 5, EndState: "silent", Outcome: procedure.Cancelled, EndedAt: march(4, 17),
			IsSilent: true, IsRecalled: true, IsCrossed: true, Answer: new(StepsAnswer), replaced: fee(10), withheld: fee(30),
		}}}
		c.Fold.VisitSeq = entered
		c.Fold.UsedTransitions = []UsedTransition{{Child: "request"}, {Child: "other"}}

		c.undoEnding(&c.Children[0])
		if got, want := c.Children[0], (Child{ID: "request", WasReopened: true}); !reflect.DeepEqual(got, want) {
			t.Errorf("the reopened request is %+v, want %+v", got, want)
		}
		if got := c.Fold.UsedTransitions; !slices.Equal(got, []UsedTransition{{Child: "other"}}) {
			t.Errorf("the used transitions are %+v, want only that of the other request", got)
		}
		if got := c.Value("fee").Int; got != wantFee {
			t.Errorf("answered in entry 5, step entered in entry %d: the fee is %d, want %d", entered, got, wantFee)
		}
	}
}

func TestStepAwaitsOnlyAnOpenOptionalOpinionThatItAskedOfAnotherUnit(t *testing.T) {
	for _, tt := range []struct {
		name string
		edit func(*Child)
		want bool
	}{
		{"another unit", func(*Child) {}, true},
		{"a unit with the same id in another district", func(ch *Child) { ch.District, ch.Unit = "hill", "works" }, true},
		{"the unit that has the case", func(ch *Child) { ch.Unit = "works" }, false},
		{"an answer that the desk records", func(ch *Child) { ch.AtDesk = "any" }, false},
		{"an opinion that no officer chose to ask for", func(ch *Child) { ch.IsBinding = false }, false},
		{"a request made on entering the step", func(ch *Child) { ch.Requested = 2 }, false},
		{"an answered request", func(ch *Child) { ch.EndedSeq = 4 }, false},
	} {
		c := Case{District: "town", Assignee: journal.Assignee{Unit: "works"}, Fold: FoldState{VisitSeq: 2}}
		c.Children = []Child{{ID: "request", District: "town", Unit: "fire", IsBinding: true, Requested: 3}}
		tt.edit(&c.Children[0])
		if got := c.AwaitsOpinion(&c.Children[0]); got != tt.want {
			t.Errorf("%s: AwaitsOpinion() = %v, want %v", tt.name, got, tt.want)
		}
	}
}

func TestObjectionStandsUntilItsAuthorOrAUnitAskedAfterwardsAgrees(t *testing.T) {
	for name, tt := range map[string]struct {
		edit   func(objection, agreement *Child)
		stands bool
	}{
		"the same unit agrees":           {func(_, _ *Child) {}, false},
		"another unit, asked earlier":    {func(_, a *Child) { a.Unit = "roads" }, true},
		"another district's unit":        {func(_, a *Child) { a.District = "hill" }, true},
		"asked as the objection arrived": {func(_, a *Child) { a.Unit, a.Requested = "roads", 5 }, true},
		"asked after the objection":      {func(_, a *Child) { a.Unit, a.Requested = "roads", 6 }, false},
		"the agreement was dropped":      {func(_, a *Child) { a.IsDropped = true }, true},
		"the second request is recalled": {func(_, a *Child) { a.IsRecalled = true }, true},
		"a step that an office refused":  {func(o, a *Child) { o.IsSteps, a.Outcome = true, "" }, false},
	} {
		c := Case{Children: []Child{
			{ID: "1", Name: "safety", Unit: "fire", Requested: 2, EndedSeq: 5, Outcome: procedure.Refused},
			{ID: "2", Name: "safety", Unit: "fire", Requested: 3, EndedSeq: 7, Outcome: procedure.Done},
		}}
		tt.edit(&c.Children[0], &c.Children[1])
		if got := c.Objection("safety") != nil; got != tt.stands {
			t.Errorf("%s: the objection stands = %v, want %v", name, got, tt.stands)
		}
	}
}
