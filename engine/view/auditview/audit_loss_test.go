package auditview_test

import (
	"strings"
	"testing"

	"github.com/motcua/motcua/engine/view/auditview"
)

func TestAuditVerdictListsOnlyDataLossesNotYetAccepted(t *testing.T) {
	v := auditview.Audit{Losses: []auditview.Loss{
		{Code: "1", Districts: []string{"east"}, Entries: 6},
		{Code: "2", Districts: []string{"north"}, Entries: 1},
		{Code: "3", Districts: []string{"west"}, Entries: 2},
	}}
	v, _ = v.Accept("2")
	for text, want := range map[string]bool{"east (journal entries lost: 6;": true, "north": false, "west (journal entries lost: 2;": true} {
		if strings.Contains(v.Verdict.EN, text) != want {
			t.Errorf("%q is in the verdict: %t, want %t: %s", text, !want, want, v.Verdict.EN)
		}
	}
}
