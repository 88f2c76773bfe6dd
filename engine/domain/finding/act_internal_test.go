package finding

import (
	"testing"
	"time"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/history"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/domain/sla"
)

func TestMergedFindingKeepsGravestMessageAndDatesFromItsFirstPart(t *testing.T) {
	s := searchIn(t, "missing-apology")
	land := []Party{{Part: Held, Unit: "land"}}
	s.add(march(5, 9), Finding{Condition: apologyOmitted, Evidence: []int64{4}, Parties: land, Lost: time.Hour})
	s.add(march(3, 9), Finding{Condition: apologyLate, Evidence: []int64{2}, Parties: land, Lost: time.Minute})
	s.mergeEpisode(apologiesBySeveral)
	wantEqual(t, "findings", s.found, []Finding{{
		Indicator: "missing-apology", Family: Applicants, Condition: apologyOmitted, Parties: land, Lost: time.Hour,
		Seq: 4, Evidence: []int64{2, 4}, At: march(5, 9), Since: march(3, 9),
	}})
}

func TestOnlyStoppingOrPausingDeadlineGainsTime(t *testing.T) {
	e := history.Entry{
		Machine: &procedure.Machine{Timers: []*procedure.Timer{{Name: "legal"}, {Name: "validity", IsPeriod: true}}},
		Before:  &casefile.Case{Timers: []sla.Timer{{Name: "legal"}}, Periods: []sla.Timer{{Name: "validity"}}},
	}
	for _, c := range []struct {
		name   string
		change sla.Change
		want   int
	}{
		{"a deadline is stopped", sla.Change{Timer: "legal", Kind: sla.Stop}, 1},
		{"a deadline is paused", sla.Change{Timer: "legal", Kind: sla.Pause}, 1},
		{"a new date is promised", sla.Change{Timer: "legal", Kind: sla.Promise}, 0},
		{"a period is stopped", sla.Change{Timer: "validity", Kind: sla.Stop}, 0},
		{"the step ends", sla.Change{Timer: sla.StepTimer, Kind: sla.Stop}, 0},
	} {
		e.Entry = &journal.Entry{TimerChanges: []sla.Change{c.change}}
		wantEqual(t, c.name, len(timersStoppedBy(&e)), c.want)
	}
}
