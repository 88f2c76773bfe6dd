package casefile

import (
	"slices"
	"testing"

	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/domain/sla"
)

func TestCaseHasOnlyTheExtraDocumentsThatWereRequested(t *testing.T) {
	c := Case{ExtraDocuments: 2}
	for name, want := range map[string]bool{"item-1": true, "item-2": true, "item-3": false, "deed": false} {
		if got := c.HasExtraDocument(name); got != want {
			t.Errorf("after two requests, HasExtraDocument(%s) = %v, want %v", name, got, want)
		}
	}
}

func TestDocumentIsNoLongerLackedOnceItArrivesOrTheProcedureDropsIt(t *testing.T) {
	m := procedure.Machine{Documents: []procedure.Document{{Name: "deed"}, {Name: "plan"}}}
	c := Case{Documents: []journal.Document{{Name: "deed"}}}
	c.Fold.LackedAtOpening = []string{"deed", "photo", "plan"}
	if got := c.StillLacked(&m); !slices.Equal(got, []string{"plan"}) {
		t.Errorf("StillLacked() = %q, want only the plan", got)
	}
}

func TestOnlyTheApplicantsOwnDocumentsCountAsUploaded(t *testing.T) {
	for actor, want := range map[string][]string{journal.Applicant: {"deed"}, journal.Program: nil, "an": nil} {
		c := Case{Wait: procedure.WaitsForApplicant, Lacks: []string{"deed", "plan"}}
		sent := []journal.Document{{Name: "deed"}}
		c.recordUploads(&journal.Entry{Kind: journal.Stayed, Actor: actor, Documents: sent})
		if !slices.Equal(c.Fold.Uploaded, want) {
			t.Errorf("sent by %s: %q count as uploaded, want %q", actor, c.Fold.Uploaded, want)
		}
	}
}

func TestRequestIsRepeatedOnlyIfItAsksForUploadedDocumentsAlone(t *testing.T) {
	request := []procedure.IssuedDocument{procedure.SupplementRequest}
	c := Case{Fold: FoldState{Uploaded: []string{"deed"}}}
	for _, tt := range []struct {
		name string
		e    journal.Entry
		want bool
	}{
		{"the uploaded document", journal.Entry{Issued: request, Lacks: []string{"deed"}}, true},
		{"another document too", journal.Entry{Issued: request, Lacks: []string{"deed", "plan"}}, false},
		{"no document is named", journal.Entry{Issued: request}, false},
		{"no request is issued", journal.Entry{Lacks: []string{"deed"}}, false},
	} {
		if got := c.IsRepeatedRequest(&tt.e); got != tt.want {
			t.Errorf("%s: IsRepeatedRequest() = %v, want %v", tt.name, got, tt.want)
		}
	}
}

func TestSupplyListsOnlyTheTimersThatStartedWhenTheDocumentsCame(t *testing.T) {
	legal := sla.Change{Timer: "legal", Kind: sla.Start, Run: 2}
	c := Case{Wait: procedure.WaitsForApplicant}
	c.recordSupply(&journal.Entry{Seq: 3, At: march(5, 9), Kind: journal.Supplied, TimerChanges: []sla.Change{
		legal,
		{Timer: "total", Kind: sla.Start, Run: 1, KeptStart: march(2, 9)},
		{Timer: sla.StepTimer, Kind: sla.Start, Run: 3},
	}})

	supply := c.supplyCorrectedBy(&journal.Entry{Correction: &journal.Correction{Supply: 3}})
	if supply == nil || !slices.Equal(supply.Timers, []sla.Change{legal}) {
		t.Errorf("the supply is %+v, want one with the legal timer only", supply)
	}
	if got := c.supplyCorrectedBy(new(journal.Entry)); got != nil {
		t.Errorf("an entry that is no correction corrects %+v", got)
	}
}
