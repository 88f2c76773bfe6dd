package finding

import (
	"testing"
	"time"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/sla"
)

func TestUnitsDelaysFormOneFindingForEachRunOfTimer(t *testing.T) {
	s := searchIn(t, "idle", make([]journal.Entry, 6)...)
	s.Entries[1].Before.Assignee.Unit = "works" // who had the case after the first entry
	add := func(run int, since, at time.Time, evidence ...int64) {
		f := findingOn("idle", "land", evidence...)
		f.Since, f.At, f.Lost = since, at, time.Hour
		s.addDelay(f, &casefile.Case{Timers: []sla.Timer{{Name: "legal", Active: true, Run: run}}})
	}
	add(1, march(9, 9), march(10, 9), 3, 4)
	add(1, march(4, 9), march(12, 9), 1, 5)
	add(2, march(16, 9), march(17, 9), 6)

	first, second := findingOn("idle", "land", 1, 3, 4, 5), findingOn("idle", "land", 6)
	first.Seq, first.Since, first.At, first.Lost, first.Indirect = 5, march(4, 9), march(12, 9), time.Hour, true
	second.Seq, second.Since, second.At, second.Lost = 6, march(16, 9), march(17, 9), time.Hour
	wantEqual(t, "findings", s.found, []Finding{first, second})
}

func TestTwoMomentsAreInSameRunIfOneTimerRanThroughBoth(t *testing.T) {
	legal, inner := sla.Timer{Name: "legal", Run: 1, Active: true}, sla.Timer{Name: "inner", Run: 1, Active: true}
	stopped := sla.Timer{Name: "legal", Run: 1}
	for _, c := range []struct {
		name string
		a, b []sla.Timer
		want bool
	}{
		{"running", []sla.Timer{legal}, []sla.Timer{legal}, true},
		{"stopped since", []sla.Timer{legal}, []sla.Timer{stopped}, false},
		{"stopped at first", []sla.Timer{stopped, inner}, []sla.Timer{legal}, false},
		{"another timer", []sla.Timer{legal}, []sla.Timer{inner}, false},
	} {
		wantEqual(t, c.name, isSameRun(&casefile.Case{Timers: c.a}, &casefile.Case{Timers: c.b}), c.want)
	}
}

// The loop lasts from 3 March at 09:00 to the 4th, so it covers delays until the 18th at 17:00. One more entry follows
// on the 6th at 09:00.
func TestLoopCoversDelayOfItsPartyForTenWorkingDaysOrUntilProgress(t *testing.T) {
	for _, c := range []struct {
		name, unit       string
		arose, until     time.Time
		isProgress, want bool
	}{
		{"as the loop begins", "land", march(3, 9), march(5, 9), false, true},
		{"before the loop", "land", march(3, 8), march(5, 9), false, false},
		{"another unit", "works", march(5, 9), march(5, 9), false, false},
		{"on the tenth day", "land", march(9, 9), march(18, 16), false, true},
		{"when the tenth day ends", "land", march(9, 9), march(18, 17), false, false},
		{"after progress", "land", march(9, 9), march(9, 9), true, false},
		{"at the moment of progress", "land", march(6, 9), march(9, 9), true, true},
	} {
		s := searchIn(t, "idle", journal.Entry{}, journal.Entry{At: march(6, 9)})
		s.Entries[1].IsProgress = c.isProgress
		s.loops = []Finding{{Seq: 1, From: march(3, 9), To: march(4, 9), Parties: []Party{{Unit: "land"}}}}
		wantEqual(t, c.name, s.isInLoop(c.unit, c.arose, c.until), c.want)
	}
}
