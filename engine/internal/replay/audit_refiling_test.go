package replay

import (
	"testing"
	"time"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/domain/sla"
)

// The new case was finished on 16 March at 17:00.
func TestRefilingGainsIfAnUngrantedCaseWasDueSoonerOrMetAnObjection(t *testing.T) {
	sooner := marchHour(13, 17)
	for name, c := range map[string]struct {
		earlier casefile.Case
		due     time.Time
		want    bool
	}{
		"withdrawn, and due sooner":  {casefile.Case{Outcome: procedure.Withdrawn}, sooner, true},
		"due when the new case ends": {casefile.Case{Outcome: procedure.Withdrawn}, marchHour(16, 17), false},
		"due later":                  {casefile.Case{Outcome: procedure.Withdrawn}, marchHour(17, 17), false},
		"never due":                  {casefile.Case{Outcome: procedure.Withdrawn}, time.Time{}, false},
		"still open":                 {casefile.Case{}, sooner, false},
		"granted":                    {casefile.Case{Outcome: procedure.Done}, sooner, false},
		"transferred": {
			casefile.Case{Outcome: procedure.Transferred, TransferredTo: journal.CaseRef{Case: "other"}}, sooner, false,
		},
		"refused after an objection": {
			casefile.Case{
				Outcome: procedure.Refused, Predecessor: journal.Predecessor{Objections: make([]journal.Objection, 1)},
			},
			marchHour(17, 17), true,
		},
	} {
		ca := sketchCase(t)
		ca.history.Resolved = marchHour(16, 17)
		var similar casefile.PredecessorBuilder
		*similar.Case() = c.earlier
		similar.Case().Timers = []sla.Timer{{Name: "legal", FirstDue: c.due}}
		if got := ca.gainsByRepeating(&similar); got != c.want {
			t.Errorf("%s: the office gains: %t, want %t", name, got, c.want)
		}
	}
}
