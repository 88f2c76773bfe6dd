package casefile

import (
	"slices"
	"testing"
	"time"

	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
)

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

func TestFirstRefusalStandsUntilItIsWithdrawnOrAResultIsIssued(t *testing.T) {
	refusal, result := []procedure.IssuedDocument{procedure.Refusal}, []procedure.IssuedDocument{procedure.Result}
	refused := march(3, 9)
	for _, tt := range []struct {
		name string
		e    journal.Entry
		want time.Time
	}{
		{"a second refusal", journal.Entry{Kind: journal.Moved, Issued: refusal}, refused},
		{"a result", journal.Entry{Kind: journal.Moved, Issued: result}, time.Time{}},
		{"a reissue", journal.Entry{Kind: journal.Moved, Event: procedure.ReissueEvent}, time.Time{}},
		{"a refused reissue", journal.Entry{Kind: journal.RefusedByPolicy, Event: procedure.ReissueEvent}, refused},
	} {
		var c Case
		c.Fold.trackRefusal(&journal.Entry{At: refused, Kind: journal.Moved, Issued: refusal})
		tt.e.At = march(4, 9)
		c.Fold.trackRefusal(&tt.e)
		if got := c.RefusedAt(); !got.Equal(tt.want) {
			t.Errorf("after %s: RefusedAt() = %v, want %v", tt.name, got, tt.want)
		}
	}
}
