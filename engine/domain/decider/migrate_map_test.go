package decider

import (
	"testing"

	"github.com/motcua/motcua/engine/domain/journal"
)

func TestOnlyAMigrationSinceEdition9WaivesTheConditionsOfAStep(t *testing.T) {
	waiving := func(step string) *Command {
		return &Command{Migration: &MigrationInput{WaivedConditions: []string{step}}}
	}
	for _, tt := range []struct {
		name string
		d    env
		want bool
	}{
		{"the step is named", env{cmd: waiving("review")}, true},
		{"another step is named", env{cmd: waiving("sign")}, false},
		{"edition 8", env{cmd: waiving("review"), edition: journal.Edition8}, false},
		{"another command", env{cmd: &Command{}}, false},
		{"no command", env{}, false},
	} {
		if got := tt.d.waivesConditionsOf("review"); got != tt.want {
			t.Errorf("%s: the review's conditions are waived = %v, want %v", tt.name, got, tt.want)
		}
		if got := tt.d.stateMap(); got != nil {
			t.Errorf("%s: states are mapped as %v, want no mapping", tt.name, got)
		}
	}
}
