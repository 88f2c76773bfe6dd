package decider

import (
	"testing"

	"github.com/motcua/motcua/engine/domain/casefile"
)

func TestTrialMakesTheChecksThatAFormWaives(t *testing.T) {
	d := env{c: &casefile.Case{}, waive: WaiveNeeds}
	if got := d.fork().waive; got != 0 {
		t.Errorf("the trial waives %v, want nothing", got)
	}
}
