package finding

import (
	"testing"
	"time"

	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/sla"
)

// The apology is due on 12 March at 17:00, and the timer a day later.
func TestReplacementInheritsApologyThatVoidedCaseOwedButWasNotBlamedFor(t *testing.T) {
	timer := sla.Timer{Name: "legal", Run: 1, Started: march(2, 8), Due: march(13, 17)}
	type voided = journal.Predecessor
	for _, c := range []struct {
		name   string
		change func(*voided)
		want   bool
	}{
		{"voided after the deadline", func(*voided) {}, true},
		{"voided at the deadline", func(v *voided) { v.Ended = march(12, 17) }, true},
		{"voided before the deadline", func(v *voided) { v.Ended = march(12, 16) }, false},
		{"voided when late", func(v *voided) { v.Ended = march(16, 9) }, false},
		{"voided when paused", func(v *voided) { v.Ended, v.Due = march(16, 9), time.Time{} }, true},
		{"voided at an extended due date", func(v *voided) { v.Ended, v.Due = march(16, 17), march(16, 17) }, true},
		{"only another timer was late", func(v *voided) { v.Ended, v.Due = march(13, 17), march(9, 17) }, true},
		{"another timer", func(v *voided) { v.Timers[0].Name = "inner" }, false},
		{"another run", func(v *voided) { v.Timers[0].Run = 2 }, false},
		{"another start", func(v *voided) { v.Timers[0].Started = march(3, 8) }, false},
		{"another limit", func(v *voided) { v.Timers[0].Limit.Limit = workingDays(20) }, false},
	} {
		s := searchIn(t, "missing-apology")
		s.Case.Predecessor = voided{Timers: []sla.Timer{timer}, Due: timer.Due, Ended: march(13, 9)}
		c.change(&s.Case.Predecessor)
		wantEqual(t, c.name, s.wasApologyOwedBeforeVoid(&timer, march(12, 17)), c.want)
	}
}
