package casefile

import (
	"slices"
	"testing"

	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
)

// The applicant brought the deed, and the office made the permit.
func TestReissueWithdrawsOnlyTheNumberAndTheOfficesOwnDocumentsOfAResult(t *testing.T) {
	m := procedure.Machine{
		Open:   &procedure.Transition{Needs: []procedure.Need{{Name: "deed"}}},
		States: []*procedure.State{{Transitions: []*procedure.Transition{{Needs: []procedure.Need{{Name: "permit"}}}}}},
	}
	for _, tt := range []struct {
		name      string
		kind      journal.Kind
		hasResult bool
		want      []string
	}{
		{"a result is reissued", journal.Moved, true, []string{"permit", procedure.ResultNumber}},
		{"there is no result", journal.Moved, false, nil},
		{"the reissue is skipped", journal.NotTaken, true, nil},
	} {
		c := Case{
			Data:      []journal.FieldValue{{Name: procedure.ResultNumber}},
			Documents: []journal.Document{{Name: "deed"}, {Name: "permit"}},
			Fold:      FoldState{HasResult: tt.hasResult},
		}
		c.ApplyData(&journal.Entry{Kind: tt.kind, Event: procedure.ReissueEvent})
		isValid := func(name string) bool { return !c.IsWithdrawn(&m, name) }
		got := slices.DeleteFunc([]string{"deed", "permit", procedure.ResultNumber}, isValid)
		if !slices.Equal(got, tt.want) {
			t.Errorf("%s: %q are withdrawn, want %q", tt.name, got, tt.want)
		}
	}
}
