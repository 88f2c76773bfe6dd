package authz

import (
	"slices"
	"testing"

	"github.com/motcua/motcua/engine/domain/procedure"
)

func TestDocumentIsIssuedByThoseWhoMakeTransitionThatPrintsIt(t *testing.T) {
	receipt := []procedure.IssuedDocument{procedure.Receipt}
	request := []procedure.IssuedDocument{procedure.SupplementRequest}
	desk, assignee := []string{"desk"}, []string{procedure.ByAssignee}
	for name, c := range map[string]struct {
		transition *procedure.Transition
		want       []string
	}{
		"a role":       {&procedure.Transition{By: desk, Issues: receipt}, desk},
		"a branch":     {&procedure.Transition{By: desk, Branches: []procedure.Branch{{}, {Issues: receipt}}}, desk},
		"the assignee": {&procedure.Transition{By: assignee, Issues: receipt}, append(assignee, "boss")},
		"nobody":       {&procedure.Transition{By: desk, Issues: request}, nil},
	} {
		state := &procedure.State{Owner: "boss", Transitions: []*procedure.Transition{c.transition}}
		machine := &procedure.Machine{States: []*procedure.State{state}}
		if got := issuersOf(machine, procedure.Receipt); !slices.Equal(got, c.want) {
			t.Errorf("a receipt from %s has the issuers %q, want %q", name, got, c.want)
		}
	}
}
