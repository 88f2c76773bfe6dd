package decider

import (
	"maps"
	"testing"

	"github.com/motcua/motcua/engine/domain/casefile"
)

// For the notation of times and commands, see world_test.go.

func TestRefusalAsksToChooseADocumentIfARequestNamesNone(t *testing.T) {
	r := opened(t, "floors=3").refused(t, "2026-03-02 10:00", "han request", casefile.CodeNeeds)
	got := map[string]string{}
	for _, bad := range r.Fields {
		got[bad.Key] = bad.Reason.EN
	}
	want := map[string]string{"lacks": "choose at least one document", "reason": "missing: Reason"}
	if !maps.Equal(got, want) {
		t.Errorf("the messages are %v, want %v", got, want)
	}
}
