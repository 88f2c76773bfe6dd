package city

import (
	"testing"
	"time"

	"github.com/motcua/motcua/engine/domain/sla"
)

// The script wants to wait until a timer expires, but that timer has already stopped.
func TestScenarioScriptAbortsWhenWaitingForExpiryOfStoppedTimer(t *testing.T) {
	stopped := sla.Timer{Name: "legal", Due: Start.Add(time.Hour), Active: false}
	p := &process{}
	p.latest.Timers = []sla.Timer{stopped}

	overrun := func(p *process) { p.idlePast(p.firstTimerDue(), 1, 30) }
	if p.tryScript(overrun) {
		t.Error("the script reached its end")
	}
}
