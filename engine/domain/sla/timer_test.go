package sla_test

import (
	"testing"

	"github.com/motcua/motcua/engine/domain/sla"
)

// See story_test.go for the notation of stories, times and pauses.

// dueAtNoon begins a story with a timer that is due on Monday at 12:00.
const dueAtNoon = "Mon 2 10:00 start 2 working hours"

// EndedLate concerns only the latest limit, once the timer has stopped. WasLate also includes limits that were
// replaced.
func TestTimerIsLateOnlyFromOneTickAfterItsDueTime(t *testing.T) {
	for _, tt := range []struct {
		name, story        string
		endedLate, wasLate bool
	}{
		{"stopped early", dueAtNoon + "; Mon 2 11:00 stop", false, false},
		{"stopped at the due time", dueAtNoon + "; Mon 2 12:00 stop", false, false},
		{"stopped a tick later", dueAtNoon + "; Mon 2 12:00+ stop", true, true},
		{"expired but still running", dueAtNoon + "; Mon 2 12:00+ expire", false, false},
		{"stopped without a limit", "Mon 2 10:00 start; Fri 27 10:00 stop", false, false},
		{"paused in time and stopped", dueAtNoon + "; Mon 2 11:00 pause; Fri 6 10:00 stop", false, false},
		{"paused too late and stopped", dueAtNoon + "; Mon 2 13:00 pause; Fri 6 10:00 stop", true, true},
		{"extended at the due time", dueAtNoon + "; Mon 2 12:00 extend 8 working hours", false, false},
		{"extended a tick later", dueAtNoon + "; Mon 2 12:00+ extend 8 working hours", false, true},
		{"extended during a pause", dueAtNoon + "; Mon 2 11:00 pause; Fri 6 10:00 extend 1 working hour", false, false},
		{"restarted while overdue", dueAtNoon + "; Mon 2 13:00 start 8 working hours", false, true},
		{"stopped in time and restarted", dueAtNoon + "; Mon 2 11:00 stop; Fri 6 10:00 start 1 day", false, false},
	} {
		timer := play(t, tt.story)
		checkEqual(t, tt.name+": EndedLate()", timer.EndedLate(), tt.endedLate)
		checkEqual(t, tt.name+": WasLate()", timer.WasLate(), tt.wasLate)
	}
}

func TestMissedListsEveryLimitThatRanOutByTheGivenTime(t *testing.T) {
	// miss describes a limit of a run, which was due at one time and counted until another.
	miss := func(run int, started, due, stopped, paused string) sla.Miss {
		return sla.Miss{
			Timer: "legal", Run: run, Started: at(started), Due: at(due), Stopped: at(stopped), Pauses: pauses(paused),
		}
	}
	for _, tt := range []struct {
		name, story, now string
		want             []sla.Miss
	}{
		{"at the due time", dueAtNoon, "Mon 2 12:00", nil},
		{
			"a tick later", dueAtNoon, "Mon 2 12:00+",
			[]sla.Miss{miss(1, "Mon 2 10:00", "Mon 2 12:00", "Mon 2 12:00+", "")},
		},
		{"paused with time left", dueAtNoon + "; Mon 2 11:00 pause", "Fri 6 10:00", nil},
		{"stopped in time", dueAtNoon + "; Mon 2 12:00 stop", "Fri 6 10:00", nil},
		{"before a late stop was late", dueAtNoon + "; Mon 2 15:00 stop", "Mon 2 11:00", nil},
		{
			"stopped late after a pause", dueAtNoon + "; Mon 2 11:00 pause; Mon 2 12:00 resume; Mon 2 15:00 stop",
			"Fri 6 10:00",
			[]sla.Miss{miss(1, "Mon 2 10:00", "Mon 2 13:00", "Mon 2 15:00", "Mon 2 11:00..Mon 2 12:00")},
		},
		{
			"missed before an extension, after it, and after a restart",
			dueAtNoon + "; Mon 2 13:00 extend 2 working hours; Mon 2 15:00 start 1 working hour", "Tue 3 10:00",
			[]sla.Miss{
				miss(1, "Mon 2 10:00", "Mon 2 12:00", "Mon 2 13:00", ""),
				miss(1, "Mon 2 10:00", "Mon 2 14:00", "Mon 2 15:00", ""),
				miss(2, "Mon 2 15:00", "Mon 2 16:00", "Tue 3 10:00", ""),
			},
		},
	} {
		got := play(t, tt.story).Missed(at(tt.now))
		for i := range got {
			if len(got[i].Pauses) == 0 {
				got[i].Pauses = nil
			}
		}
		checkEqual(t, tt.name+": Missed()", got, tt.want)
	}
}

func TestPromisedDateCountsOnlyIfItIsKnownToBeAfterTheDueDate(t *testing.T) {
	const promise = "; Mon 2 10:30 promise Tue 3 17:00"
	for _, tt := range []struct{ name, story, want string }{
		{"no promise", dueAtNoon, ""},
		{"after the due date", dueAtNoon + promise, "Tue 3 17:00"},
		{"on the due date", "Mon 2 10:00 start 1 working day" + promise, ""},
		{"overtaken by an extension", dueAtNoon + promise + "; Mon 2 11:00 extend 16 working hours", ""},
		{"no limit", "Mon 2 10:00 start" + promise, "Tue 3 17:00"},
		{"paused with time left", dueAtNoon + promise + "; Mon 2 11:00 pause", ""},
		{"paused when overdue", dueAtNoon + promise + "; Mon 2 13:00 pause", "Tue 3 17:00"},
		{"resumed", dueAtNoon + promise + "; Mon 2 11:00 pause; Mon 2 14:00 resume", "Tue 3 17:00"},
		{"restarted", dueAtNoon + promise + "; Mon 2 11:00 start 2 working hours", "Tue 3 17:00"},
	} {
		checkTime(t, tt.name+": PromisedAfterDue()", play(t, tt.story).PromisedAfterDue(), tt.want)
	}

	var none *sla.Timer
	checkTime(t, "PromisedAfterDue() of a nil timer", none.PromisedAfterDue(), "")
}

func TestTimerRecordsPausesWithoutEmptyOrAdjacentOnes(t *testing.T) {
	const paused = dueAtNoon + "; Mon 2 11:00 pause"
	for _, tt := range []struct {
		name, story, want string
		isPaused          bool
	}{
		{"never paused", dueAtNoon, "", false},
		{"paused", paused, "Mon 2 11:00..", true},
		{"resumed", paused + "; Mon 2 13:00 resume", "Mon 2 11:00..Mon 2 13:00", false},
		{"resumed at once", paused + "; Mon 2 11:00 resume", "", false},
		{"paused again at once", paused + "; Mon 2 13:00 resume; Mon 2 13:00 pause", "Mon 2 11:00..", true},
		{
			"paused again later", paused + "; Mon 2 13:00 resume; Mon 2 13:30 pause",
			"Mon 2 11:00..Mon 2 13:00, Mon 2 13:30..", true,
		},
		{"stopped during the pause", paused + "; Mon 2 15:00 stop", "Mon 2 11:00..Mon 2 15:00", false},
		{
			"stopped after the pause", paused + "; Mon 2 13:00 resume; Mon 2 15:00 stop", "Mon 2 11:00..Mon 2 13:00",
			false,
		},
		{"restarted", paused + "; Mon 2 15:00 start 1 day", "", false},
	} {
		timer := play(t, tt.story)
		checkPauses(t, tt.name+": Pauses", timer.Pauses, tt.want)
		checkEqual(t, tt.name+": Paused()", timer.Paused(), tt.isPaused)
	}
}

func TestTimerStoppedDuringAPauseWithTimeLeftIsCountedAsStillPaused(t *testing.T) {
	for _, tt := range []struct{ name, story, wantPauses, wantDue string }{
		{"never paused", dueAtNoon + "; Mon 2 15:00 stop", "", "Mon 2 12:00"},
		{"time left", dueAtNoon + "; Mon 2 11:00 pause; Mon 2 15:00 stop", "Mon 2 11:00..", ""},
		{
			"overdue before the pause", dueAtNoon + "; Mon 2 13:00 pause; Mon 2 15:00 stop",
			"Mon 2 13:00..Mon 2 15:00", "Mon 2 12:00",
		},
		{
			"resumed without a limit", "Mon 2 10:00 start; Mon 2 11:00 pause; Mon 2 13:00 resume; Mon 2 15:00 stop",
			"Mon 2 11:00..Mon 2 13:00", "",
		},
	} {
		timer := play(t, tt.story)
		checkPauses(t, tt.name+": CountedPauses()", timer.CountedPauses(), tt.wantPauses)
		checkTime(t, tt.name+": Due()", must(counter.Due(timer)), tt.wantDue)
		checkEqual(t, tt.name+": the timer afterwards", timer, play(t, tt.story))
	}
}

func TestRunIncludesItsStartButNotItsStop(t *testing.T) {
	const twoRuns = dueAtNoon + "; Mon 2 11:00 stop; Tue 3 10:00 start 1 day"
	running, stopped := play(t, twoRuns), play(t, twoRuns+"; Tue 3 11:00 stop")
	for _, tt := range []struct {
		when                 string
		ifRunning, ifStopped bool
	}{
		{"Mon 2 09:59", false, false},
		{"Mon 2 10:00", true, true},
		{"Mon 2 11:00", false, false},
		{"Tue 3 10:00", true, true},
		{"Tue 3 11:00", true, false},
	} {
		checkEqual(t, "still running: WasActiveAt("+tt.when+")", running.WasActiveAt(at(tt.when)), tt.ifRunning)
		checkEqual(t, "stopped: WasActiveAt("+tt.when+")", stopped.WasActiveAt(at(tt.when)), tt.ifStopped)
	}
}
