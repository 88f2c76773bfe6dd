package decider

import (
	"maps"
	"testing"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/i18n"
)

// For the notation of times and commands, see world_test.go.

func TestRefusalAsksToChooseADocumentIfARequestNamesNone(t *testing.T) {
	r := opened(t, "floors=3").refused(t, "2026-03-02 10:00", "han request", casefile.CodeNeeds)
	got := map[string]i18n.Text{}
	for _, bad := range r.Fields {
		got[bad.Key] = bad.Reason
	}
	want := map[string]i18n.Text{"lacks": i18n.T("choose at least one document"), "reason": textMissing(labelReason)}
	if !maps.Equal(got, want) {
		t.Errorf("the messages are %v, want %v", got, want)
	}
}
