package finding_test

import (
	"testing"

	"github.com/motcua/motcua/engine/domain/finding"
	"github.com/motcua/motcua/engine/domain/indicator"
	"github.com/motcua/motcua/engine/i18n"
)

// A district may have recorded an indicator set of its own, and its configuration log must stay readable.
func TestIndicatorSetWithRetiredDetectorLoadsWithoutErrorAndDropsThatIndicator(t *testing.T) {
	indicatorSet, diags := finding.NewIndicatorSet(indicator.Data{Name: "own", Edition: "1", Indicators: []indicator.Indicator{
		{ID: "refiled", Detector: "refiled", Severity: indicator.Warning, Message: i18n.Verbatim("{steps}")},
		{
			ID: "passed-on", Detector: "passed-on", Severity: indicator.Warning,
			Parameters: []indicator.Parameter{{Name: "units", Value: "2"}},
			Message:    i18n.Verbatim("{sender} to {receiver}"),
		},
	}})
	if len(diags) > 0 {
		t.Fatalf("NewFramework: got the faults %v, want none", diags)
	}
	if got := indicatorSet.Data().Indicators; len(got) != 1 || got[0].ID != "passed-on" {
		t.Errorf("Data: got the indicators %v, want only passed-on", got)
	}
}
