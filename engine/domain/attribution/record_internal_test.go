package attribution

import (
	"testing"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/history"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/domain/sla"
)

func TestOnlyTimeoutOfRequestThatWasNotWaitingIsLateSilence(t *testing.T) {
	parent := journal.CaseRef{Case: "parent"}
	for _, c := range []struct {
		name, actor string
		file        casefile.Case
	}{
		{"an ending by the parent", journal.Parent, casefile.Case{Parent: parent}},
		{"the timeout of an application", journal.Engine, casefile.Case{}},
		{"that of a waiting request", journal.Engine, casefile.Case{Parent: parent, Wait: procedure.WaitsForApplicant}},
	} {
		c.file.Timers = []sla.Timer{{Active: true, Due: atHour(1)}}
		ending := &history.Entry{Entry: &journal.Entry{Actor: c.actor, At: atHour(2)}, Before: &c.file}
		if new(recorder).isLateSilence(ending) {
			t.Errorf("%s counts as an office's late silence", c.name)
		}
	}
}
