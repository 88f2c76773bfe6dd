package casefile_test

import (
	"testing"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/procedure"
)

// The fire office is asked in entry 2, and again in entry 3. It objects to the first request in entry 5, and agrees to
// the second in entry 7. Each row changes that agreement.
func TestObjectionStandsUntilItsAuthorOrAUnitAskedAfterwardsAgrees(t *testing.T) {
	for name, tt := range map[string]struct {
		edit   func(agreement *casefile.Child)
		stands bool
	}{
		"the same unit agrees":           {func(*casefile.Child) {}, false},
		"another unit, asked earlier":    {func(a *casefile.Child) { a.Unit = "roads" }, true},
		"another district's unit":        {func(a *casefile.Child) { a.District = "hill" }, true},
		"asked as the objection arrived": {func(a *casefile.Child) { a.Unit, a.Requested = "roads", 5 }, true},
		"asked after the objection":      {func(a *casefile.Child) { a.Unit, a.Requested = "roads", 6 }, false},
		"the agreement was dropped":      {func(a *casefile.Child) { a.Standing = casefile.ChildDropped }, true},
		"the second request is recalled": {func(a *casefile.Child) { a.Progress = casefile.ChildRecalled }, true},
	} {
		c := casefile.Case{Children: []casefile.Child{
			{ID: "1", Name: "safety", Unit: "fire", Requested: 2, EndedSeq: 5, Outcome: procedure.Refused},
			{ID: "2", Name: "safety", Unit: "fire", Requested: 3, EndedSeq: 7, Outcome: procedure.Done},
		}}
		c.Children[0].Progress, c.Children[1].Progress = casefile.ChildFinished, casefile.ChildFinished
		tt.edit(&c.Children[1])
		if got := c.Objection("safety") != nil; got != tt.stands {
			t.Errorf("%s: the objection stands = %v, want %v", name, got, tt.stands)
		}
	}
}
