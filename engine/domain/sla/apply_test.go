package sla_test

import (
	"testing"

	"github.com/motcua/motcua/engine/domain/sla"
)

// See story_test.go for the notation of stories, times and pauses.

// The timer was first due on Monday at noon, and restarts on Tuesday. A correction of the calendar then moves its due
// date to Wednesday.
func TestCorrectedCalendarLeavesTheOriginalDueDateOfARestartedTimer(t *testing.T) {
	timer := play(t, dueAtNoon+"; Tue 3 10:00 start 2 working hours")
	change := sla.Change{Kind: sla.Recompute, Due: at("Wed 4 11:00"), FirstDue: at("Wed 4 11:00")}
	timer.Apply(&change, at("Tue 3 11:00"))
	checkTime(t, "Due", timer.Due, "Wed 4 11:00")
	checkTime(t, "FirstDue", timer.FirstDue, "Mon 2 12:00")
}

func TestStoppedTimerStaysExpiredUnlessItsCorrectedDueDateWasMet(t *testing.T) {
	const (
		expired = dueAtNoon + "; Mon 2 12:00+ expire"
		stop    = "; Mon 2 14:00 stop"
	)
	recalculate := func(due string) sla.Change { return sla.Change{Kind: sla.Recalculate, Due: at(due)} }
	receiveLater := func(due string) sla.Change {
		return sla.Change{Kind: sla.Backdate, Due: at(due), Later: true}
	}

	for _, tt := range []struct {
		name, story string
		change      sla.Change
		isExpired   bool
	}{
		{"recalculated to the stop", expired + stop, recalculate("Mon 2 14:00"), false},
		{"recalculated to before the stop", expired + stop, recalculate("Mon 2 13:59"), true},
		{"recalculated, but no expiry was recorded", dueAtNoon + stop, recalculate("Mon 2 13:59"), false},
		{"received later, and due at the stop", expired + stop, receiveLater("Mon 2 14:00"), false},
		{"received later, and due before the stop", expired + stop, receiveLater("Mon 2 13:59"), true},
		{"received later, but no expiry was recorded", dueAtNoon + stop, receiveLater("Mon 2 13:59"), false},
		{"received later, but still running", expired, receiveLater("Mon 2 13:00"), true},
	} {
		timer := play(t, tt.story)
		timer.Apply(&tt.change, at("Fri 6 10:00"))
		checkEqual(t, tt.name+": Due", timer.Due, tt.change.Due)
		checkEqual(t, tt.name+": Expired", timer.Expired, tt.isExpired)
	}
}

func TestStoppedTimerIsJudgedByItsEarlierStop(t *testing.T) {
	const (
		expired = dueAtNoon + "; Mon 2 12:00+ expire"
		stop    = "; Mon 2 15:00 stop"
	)
	for _, tt := range []struct {
		name, story, earlier, wantStopped string
		isLate, isExpired                 bool
	}{
		{"ready at the due time", expired + stop, "Mon 2 12:00", "Mon 2 12:00", false, false},
		{"ready earlier, but still late", expired + stop, "Mon 2 13:00", "Mon 2 13:00", true, true},
		{"still late, but no expiry was recorded", dueAtNoon + stop, "Mon 2 13:00", "Mon 2 13:00", true, false},
		{"a running timer is left alone", expired, "Mon 2 12:00", "", false, true},
	} {
		timer := play(t, tt.story)
		timer.Apply(&sla.Change{Kind: sla.StopEarlier}, at(tt.earlier))
		checkTime(t, tt.name+": Stopped", timer.Stopped, tt.wantStopped)
		checkTime(t, tt.name+": Due", timer.Due, "Mon 2 12:00")
		checkEqual(t, tt.name+": EndedLate()", timer.EndedLate(), tt.isLate)
		checkEqual(t, tt.name+": Expired", timer.Expired, tt.isExpired)
	}
}

// The original has used 1 of its 3 hours when it is paused, so the heir has 2 left when it resumes at 14:00.
func TestInheritedTimerContinuesTheOriginalWithoutChangingIt(t *testing.T) {
	const story = dueAtNoon + "; Mon 2 10:30 extend 1 working hour; Mon 2 11:00 pause"
	original := play(t, story)

	var heir sla.Timer
	heir.Inherit(original, &sla.Change{Kind: sla.Inherit, Due: at("Tue 3 10:00")})
	want := play(t, story)
	want.Due = at("Tue 3 10:00")
	checkEqual(t, "the inherited timer", &heir, want)

	must(counter.Resume(&heir, at("Mon 2 14:00")))
	checkTime(t, "Due after resuming", heir.Due, "Mon 2 16:00")
	checkEqual(t, "the original timer", original, play(t, story))
}

// Run 1 starts on Monday at 10:00, with entry 1. Run 2 starts on Tuesday at 10:00, with entry 2, and is then extended.
func TestCorrectedStartMovesOnlyItsOwnRun(t *testing.T) {
	const story = dueAtNoon + "; Tue 3 10:00 start 2 working hours; Tue 3 11:00 extend 1 working hour"
	for _, tt := range []struct {
		run                     int
		start, first, secondRun string
	}{
		{run: 1, start: "Mon 2 09:00", first: "Mon 2 09:00", secondRun: "Tue 3 10:00"},
		{run: 2, start: "Tue 3 09:00", first: "Mon 2 10:00", secondRun: "Tue 3 09:00"},
	} {
		timer := play(t, story)
		timer.MoveStart(tt.run, at(tt.start))

		checkTime(t, "FirstStarted", timer.FirstStarted, tt.first)
		checkTime(t, "the start of run 1", timer.PastLimitOf(1, 1).Started, tt.first)
		checkTime(t, "the start of run 2 before its extension", timer.PastLimitOf(2, 2).Started, tt.secondRun)
		checkTime(t, "Started", timer.Started, tt.secondRun)
	}
}

// The timer was recorded as resumed on Monday at 13:00. If it was paused again at that instant, the two pauses are
// stored as one.
func TestCorrectedResumptionMovesTheEndOfThePause(t *testing.T) {
	for _, tt := range []struct{ name, pauses, corrected, want string }{
		{"earlier", "Mon 2 11:00..Mon 2 13:00", "Mon 2 12:00", "Mon 2 11:00..Mon 2 12:00"},
		{"later", "Mon 2 11:00..Mon 2 13:00", "Mon 2 14:00", "Mon 2 11:00..Mon 2 14:00"},
		{"back to the start of the pause", "Mon 2 11:00..Mon 2 13:00", "Mon 2 11:00", ""},
		{"later, after an empty pause", "", "Mon 2 14:00", "Mon 2 13:00..Mon 2 14:00"},
		{"up to the next pause", "Mon 2 11:00..Mon 2 13:00, Mon 2 14:00..", "Mon 2 14:00", "Mon 2 11:00.."},
		{
			"earlier, when the next pause began at once", "Mon 2 11:00..Mon 2 15:00", "Mon 2 12:00",
			"Mon 2 11:00..Mon 2 12:00, Mon 2 13:00..Mon 2 15:00",
		},
		{
			"earlier, when the next pause began at once and is open", "Mon 2 11:00..", "Mon 2 12:00",
			"Mon 2 11:00..Mon 2 12:00, Mon 2 13:00..",
		},
		{
			"earlier, between other pauses",
			"Mon 2 10:00..Mon 2 10:30, Mon 2 11:00..Mon 2 13:00, Mon 2 15:00..Mon 2 16:00", "Mon 2 12:00",
			"Mon 2 10:00..Mon 2 10:30, Mon 2 11:00..Mon 2 12:00, Mon 2 15:00..Mon 2 16:00",
		},
	} {
		timer := sla.Timer{Run: 1, Pauses: pauses(tt.pauses)}
		timer.MoveResumption(1, at("Mon 2 13:00"), at(tt.corrected))
		checkPauses(t, tt.name+": Pauses", timer.Pauses, tt.want)
	}
}

// The first run is paused from 11:00 to 13:00, and its limit is replaced once.
func TestCorrectedResumptionAlsoCorrectsTheLimitsThatAppliedThen(t *testing.T) {
	const (
		paused   = dueAtNoon + "; Mon 2 11:00 pause"
		during   = paused + "; Mon 2 12:00 extend 1 working hour; Mon 2 13:00 resume"
		after    = paused + "; Mon 2 13:00 resume; Mon 2 15:00 extend 1 working hour"
		atOnce   = paused + "; Mon 2 13:00 resume; Mon 2 13:00 extend 1 working hour"
		nextRun  = paused + "; Mon 2 13:00 resume; Mon 2 15:00 start 1 day; Mon 2 16:00 extend 1 day"
		from1100 = "Mon 2 11:00..Mon 2 "
	)
	for _, tt := range []struct{ name, story, corrected, wantLastPast, wantCurrent string }{
		{"extended after the pause", after, "Mon 2 14:00", from1100 + "14:00", from1100 + "14:00"},
		{"extended as the pause ended", atOnce, "Mon 2 14:00", from1100 + "13:00", from1100 + "14:00"},
		{"extended during the pause", during, "Mon 2 14:00", from1100 + "12:00", from1100 + "14:00"},
		{"extended after the corrected end", during, "Mon 2 11:30", from1100 + "11:30", from1100 + "11:30"},
		{"extended in the next run", nextRun, "Mon 2 14:00", "", ""},
	} {
		original := play(t, tt.story)
		timer := *original
		timer.MoveResumption(1, at("Mon 2 13:00"), at(tt.corrected))

		checkPauses(t, tt.name+": the pauses of the replaced limit", timer.Past[len(timer.Past)-1].Pauses,
			tt.wantLastPast)
		checkPauses(t, tt.name+": Pauses", timer.Pauses, tt.wantCurrent)
		checkEqual(t, tt.name+": a copy of the timer", original, play(t, tt.story))
	}
}
