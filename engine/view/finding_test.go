package view_test

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/motcua/motcua/engine/domain/finding"
	"github.com/motcua/motcua/engine/view"
)

func TestFindingGroupPutsGravestFindingFirst(t *testing.T) {
	found := func(id string, severity finding.Severity, seconds float64, unit string) view.Finding {
		return view.Finding{
			ID: id, Title: id, Message: id + " at " + unit, Severity: severity, WorkingSeconds: seconds,
			Parties: []finding.Party{{Part: finding.Held, Unit: unit}}, Asked: []string{unit},
		}
	}
	got := view.FindingGroupOf([]view.Finding{
		found("missing-apology", finding.Warning, 120, "desk"),
		found("idle", finding.Warning, 180, "office"),
		found("ping-pong", finding.Serious, 60, "desk"),
	})
	want := &view.FindingGroup{
		Findings: []string{"ping-pong", "idle", "missing-apology"}, Title: "ping-pong", Severity: finding.Serious, Message: "ping-pong at desk",
		Also: []string{"missing-apology"}, Further: []string{"idle at office"}, Asked: []string{"desk", "office"}, Answers: []view.Entry{},
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("FindingGroupOf (-want +got):\n%s", diff)
	}
}
