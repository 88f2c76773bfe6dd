package casefile

import (
	"slices"
	"testing"

	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
)

func TestDocumentIsNoLongerLackedOnceItArrivesOrTheProcedureDropsIt(t *testing.T) {
	m := procedure.Machine{Documents: []procedure.Document{{Name: "deed"}, {Name: "plan"}}}
	c := Case{Documents: []journal.Document{{Name: "deed"}}}
	c.Fold.LackedAtOpening = []string{"deed", "photo", "plan"}
	if got := c.StillLacked(&m); !slices.Equal(got, []string{"plan"}) {
		t.Errorf("StillLacked() = %q, want only the plan", got)
	}
}

// The applicant has just uploaded the deed. Asking for it again, because it is unreadable, does not use up a request.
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
