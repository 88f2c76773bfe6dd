package decider

import (
	"testing"

	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
)

func TestDocumentMayBeBackdatedOnlyWithAnActionThatEndsTheWait(t *testing.T) {
	suspends := supplementAction("", "plan")
	suspends.Suspends = &procedure.Suspension{}
	for _, tt := range []struct {
		name, suspendedBy string
		trans             *procedure.Transition
		want              bool
	}{
		{"it takes the missing plan", "", supplementAction("", "plan"), true},
		{"it ends the case", "", supplementAction("withdrawn", "plan"), false},
		{"it suspends the case", "", suspends, false},
		{"the case is suspended", "suspend", supplementAction("", "plan"), false},
	} {
		d := supplementWait(t, "plan")
		d.cmd.Actor, d.c.Suspension.Event = "dao", tt.suspendedBy
		if got := d.takesStatedSupply(tt.trans); got != tt.want {
			t.Errorf("%s: it may be backdated = %v, want %v", tt.name, got, tt.want)
		}
	}
}

func TestBackdatedDocumentMustEndAWaitForDocuments(t *testing.T) {
	for _, tt := range []struct {
		name, suspendedBy          string
		awaitsDocuments, isRefused bool
	}{
		{"the last document", "", true, false},
		{"the wait is not for documents", "", false, true},
		{"the case is suspended", "suspend", true, true},
	} {
		d := supplementWait(t, "plan")
		d.cmd.Documents = []journal.Document{{Name: "plan"}}
		d.c.Fold.AwaitsDocuments, d.c.Suspension.Event = tt.awaitsDocuments, tt.suspendedBy
		if err := d.checkCompletesSupply(); isRefusal(err) != tt.isRefused {
			t.Errorf("%s: got %v, want a refusal = %v", tt.name, err, tt.isRefused)
		}
	}
}
