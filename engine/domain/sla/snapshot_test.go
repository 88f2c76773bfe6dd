package sla_test

import (
	"slices"
	"testing"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/sla"
)

// frozen is a snapshot, and the pauses that its timer had at the time.
type frozen struct {
	sla.Timer
	want []calendar.Pause
}

// manySnapshots pauses and resumes a timer 400 times, for 7 minutes each, and takes a snapshot after each change. Along
// the way, the end of an early pause is corrected, and later the timer is restarted.
func manySnapshots() (all []*frozen) {
	var timer sla.Timer
	var previous *sla.Timer
	now := march(2, 10)
	apply := func(change sla.Change) {
		timer.Apply(&change, now)
		now = now.Add(7 * time.Minute)

		snapshot := &frozen{timer, slices.Clone(timer.Pauses)}
		snapshot.Freeze(previous)
		all, previous = append(all, snapshot), &snapshot.Timer
	}

	apply(sla.Change{Kind: sla.Start, Run: 1})
	for i := range 400 {
		apply(sla.Change{Kind: sla.Pause})
		apply(sla.Change{Kind: sla.Resume})
		switch i {
		case 150:
			timer.MoveResumption(1, timer.Pauses[1].To, timer.Pauses[1].To.Add(-time.Minute))
		case 300:
			apply(sla.Change{Kind: sla.Start, Run: 2})
		}
	}
	return all
}

func TestSnapshotKeepsThePausesThatItsTimerHad(t *testing.T) {
	for i, snapshot := range manySnapshots() {
		if got := snapshot.PausesSince(time.Time{}); !slices.Equal(got, snapshot.want) {
			t.Fatalf("snapshot %d has the pauses %v, want %v", i, got, snapshot.want)
		}
		if want := slices.ContainsFunc(snapshot.want, calendar.Pause.Open); snapshot.Paused() != want {
			t.Fatalf("snapshot %d: Paused is %v, want %v", i, !want, want)
		}
		if len(snapshot.want) == 0 {
			continue
		}

		later := snapshot.want[len(snapshot.want)/2:]
		got := snapshot.PausesSince(later[0].From.Add(time.Minute))
		if len(got) < len(later) || !slices.Equal(got[len(got)-len(later):], later) {
			t.Fatalf("since the middle, snapshot %d has the pauses %v, want at least %v", i, got, later)
		}
	}
}

func TestStopwatchMeasuresSnapshotsWithAllTheirPauses(t *testing.T) {
	running := func(cal *calendar.Calendar, from, to time.Time, pauses []calendar.Pause) time.Duration {
		sum := cal.Between(from, to)
		for _, pause := range pauses {
			sum -= cal.Between(pause.From, calendar.Earliest(pause.To, to))
		}
		return sum
	}

	cal := office()
	for _, end := range []time.Time{march(2, 15), march(4, 12), march(20, 12)} { // during the pauses, and after them
		var stopwatch sla.Stopwatch
		for i, snapshot := range manySnapshots() {
			to := end.Add(time.Duration(i) * time.Second) // as a due date does, it moves with each pause
			want := running(cal, snapshot.Started, to, snapshot.want)
			if got := stopwatch.Until(running, cal, &snapshot.Timer, to); got != want {
				t.Fatalf("snapshot %d ran for %v until %v, want %v", i, got, to, want)
			}
		}
	}
}
