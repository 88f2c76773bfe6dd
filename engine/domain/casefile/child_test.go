package casefile

import (
	"testing"

	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
)

// The unit works entered its step with entry 2, and chose to ask the fire office with entry 3. Each row changes one
// thing about that request.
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

// The fire office objects in entry 5. A second request, made in entry 3, is agreed to in entry 7. Each row changes the
// objection (o) or the agreement (a).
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
