package city

import (
	"testing"
	"time"

	"github.com/motcua/motcua/engine/sla"
)

// A script means to overrun a clock, which no longer runs by the time that the case is taken on.
func TestAScriptGivesUpIfItsClockHasStopped(t *testing.T) {
	stopped := sla.Timer{Name: "legal", Due: Start.Add(time.Hour), Active: false}
	p := &process{}
	p.latest.Clocks = []sla.Timer{stopped}

	overrun := func(p *process) { p.idlePast(p.firstClockDue(), 1, 30) }
	if p.tryScript(overrun) {
		t.Error("the script reached its end")
	}
}
