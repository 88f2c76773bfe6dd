package finding_test

import (
	"testing"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/finding"
	"github.com/motcua/motcua/engine/domain/procedure"
)

func TestOpenCaseIsLoopingIfItKeepsComingBackOrHasUnsettledLoop(t *testing.T) {
	const round = "\n03/03/2026 09:00 a forward unit=e reason\n03/03/2026 09:00 e forward unit=a reason"
	const returned = "\n03/03/2026 09:00 a not_ours reason\n03/03/2026 09:00 office place unit=a"
	const shown = "\n03/03/2026 09:00 a show\n03/03/2026 09:00 a redo reason"
	for _, c := range []struct {
		name, story     string
		change          func(*casefile.Case)
		isSettled, want bool
	}{
		{"never passed", "", nil, false, false},
		{"one loop", round, nil, false, true},
		{"one settled loop", round, nil, true, false},
		{"returned twice without progress", returned + returned, nil, true, true},
		{"shown twice without progress", shown + shown, nil, true, true},
		{"ended", round, func(c *casefile.Case) { c.Outcome = procedure.Withdrawn }, false, false},
		{"in a step with a result", round, func(c *casefile.Case) { c.State = "done" }, false, false},
	} {
		w := newTask(t)
		w.play(begun + c.story)
		if c.change != nil {
			c.change(w.c)
		}
		find := func() []finding.Finding { return []finding.Finding{{Indicator: "ping-pong", IsSettled: c.isSettled}} }
		if got := finding.IsLooping(w.machine, w.c, find); got != c.want {
			t.Errorf("%s: looping is %t, want %t", c.name, got, c.want)
		}
	}
}
