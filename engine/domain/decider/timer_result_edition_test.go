package decider

import (
	"testing"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/sla"
)

func TestRestartedInnerTimerGivesResultDateOnlyUnderEdition7(t *testing.T) {
	received := at("2026-03-02 10:00")
	c := &casefile.Case{Timers: []sla.Timer{
		{Name: "answer", Active: true, FirstStarted: received, FirstDue: at("2026-03-30 17:00"), Due: at("2026-03-30 17:00")},
		{Name: "draft", Active: true, FirstStarted: received, FirstDue: at("2026-03-16 17:00"), Due: at("2026-04-06 17:00")},
	}}
	for edition, want := range map[journal.Edition]string{7: "draft", 8: "answer"} {
		d := env{edition: edition, c: c}
		if got := d.resultTimer().Name; got != want {
			t.Errorf("the result timer under edition %d is %q, want %q", edition, got, want)
		}
	}
}
