package presenter

import (
	"testing"

	"github.com/motcua/motcua/engine/store"
)

func TestIsLoopingIsTrueOnlyForGroupsWithBackAndForthFinding(t *testing.T) {
	for found, want := range map[string]bool{
		"passed-on": false, "idle overdue": false,
		"passed-on ping-pong": true, "ping-pong-officers": true,
	} {
		if got := IsLooping(store.Group{Found: found}); got != want {
			t.Errorf("%s: %v", found, got)
		}
	}
}
