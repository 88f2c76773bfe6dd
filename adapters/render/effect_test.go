package render_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/motcua/motcua/adapters/render"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/i18n"
)

func TestConfigChangePreviewGroupsDistrictsWithIdenticalChangesIntoOneSummary(t *testing.T) {
	effect := admin.Effect{IsDryRun: true}
	for i := 1; i <= 130; i++ {
		due := admin.RecomputedDue{Case: fmt.Sprint(i), Number: fmt.Sprint("N", i), Message: "Later"}
		effect.Districts = append(effect.Districts, admin.DistrictEffect{
			Title:     fmt.Sprint("Ward ", i),
			Status:    admin.EffectChanged,
			Changes:   []string{"closed on Monday"},
			MovedDues: []admin.RecomputedDue{due, due}, // of the step and of the case
			Versions:  []admin.VersionChange{{Procedure: "permit", Title: "Permit", From: 1, To: 2, OpenCases: 2}},
		})
	}
	effect.Districts[6].Changes = []string{"closed on Tuesday"}
	effect.Districts[7] = admin.DistrictEffect{Title: "Far", Status: admin.EffectBehind, IsOnlyNamed: true}
	effect.Districts[8] = admin.DistrictEffect{Title: "Foreign", Status: admin.EffectChanged, IsOnlyNamed: true}

	text := render.Text(effect, i18n.EN)
	for _, want := range []string{
		"127 districts (Ward 1, Ward 2, …): 1 change, in force from now\n  closed on Monday\n",
		"  Open cases that are affected: 127\n",
		"the JSON output lists all cases\nWard 7: 1 change, in force from now\n  closed on Tuesday\n",
		"Far: not updated yet",
		"Foreign: also affected",
		"Open cases of Permit that stay on a version other than 2: 256\nThis was only a check",
	} {
		if !strings.Contains(text, want) {
			t.Errorf("%q is missing from\n%s", want, text)
		}
	}
	if lines := strings.Count(text, "\n"); lines > 24 {
		t.Errorf("the text has %d lines:\n%s", lines, text)
	}
}

func TestProcedureWithdrawalPreviewSumsOpenCasesOfAllVersions(t *testing.T) {
	effect := admin.Effect{Districts: []admin.DistrictEffect{
		{Versions: []admin.VersionChange{{Title: "Permit", From: 1, OpenCases: 2}}},
		{Versions: []admin.VersionChange{{Title: "Permit", From: 2, OpenCases: 3}}},
	}}

	got := strings.Join(render.EffectNotes(effect, i18n.EN), "\n")
	if want := "Open cases of Permit that must still be finished: 5"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
