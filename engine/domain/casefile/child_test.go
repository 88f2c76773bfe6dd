package casefile

import (
	"testing"

	"github.com/motcua/motcua/engine/domain/procedure"
)

// The fire office is asked in entry 2, and again in entry 3. It objects to the first request in entry 5, and agrees to
// the second in entry 7. Each row changes the objection (o) or the agreement (a).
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
