package sla_test

import (
	"testing"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/sla"
)

// See story_test.go for the notation of stories, times and pauses.

type dueTest struct{ name, story, due string }

func checkDues(t *testing.T, tests []dueTest) {
	t.Helper()
	for _, tt := range tests {
		checkTime(t, tt.name+": Due", play(t, tt.story).Due, tt.due)
	}
}

func TestStartSetsTheDueDate(t *testing.T) {
	checkDues(t, []dueTest{
		{"working hours may end at closing time", "Mon 2 10:00 start 7 working hours", "Mon 2 17:00"},
		{"working hours skip nights and weekends", "Thu 5 10:00 start 16 working hours", "Mon 9 10:00"},
		{"working hours wait for the office to open", "Sat 7 10:00 start 2 working hours", "Mon 9 11:00"},
		{"hours run through the night", "Fri 6 16:00 start 24 hours", "Sat 7 16:00"},
		{"working days begin the next day", "Thu 5 10:00 start 3 working days", "Tue 10 17:00"},
		{"days end at midnight", "Mon 2 10:00 start 3 days", "Thu 5 24:00"},
		{"days that end on a Saturday end on Monday", "Wed 4 10:00 start 3 days", "Mon 9 24:00"},
		{"same day, before the cut-off", "Fri 6 14:59 start same day cut-off 15:00", "Fri 6 17:00"},
		{"same day, at the cut-off", "Fri 6 15:00 start same day cut-off 15:00", "Mon 9 17:00"},
		{"a date in a field", "Mon 2 10:00 start until hearing", "Wed 4 17:00"},
		{"a date that has passed keeps its day", "Fri 6 10:00 start until hearing", "Wed 4 17:00"},
		{"a field without a date", "Mon 2 10:00 start until unset", ""},
		{"no limit", "Mon 2 10:00 start", ""},
		{"beyond the end of the calendar", "Mon 2 10:00 start 1 year", ""},
		{"a restart counts from zero", dueAtNoon + "; Mon 2 11:00 start 2 working hours", "Mon 2 13:00"},
	})
}

func TestPauseDefersTheDueDate(t *testing.T) {
	const oneDay, hearing = "Mon 2 10:00 start 1 working day", "Mon 2 10:00 start until hearing"
	checkDues(t, []dueTest{
		{"no due date during the pause", dueAtNoon + "; Mon 2 11:00 pause", ""},
		{"the remaining hour runs afterwards", dueAtNoon + "; Mon 2 11:00 pause; Wed 4 14:00 resume", "Wed 4 15:00"},
		{
			"two pauses add up",
			dueAtNoon + "; Mon 2 10:30 pause; Mon 2 11:30 resume; Mon 2 12:00 pause; Mon 2 14:00 resume", "Mon 2 15:00",
		},
		{"a missed date stays during a pause", dueAtNoon + "; Mon 2 13:00 pause", "Mon 2 12:00"},
		{"a missed date stays after a pause", dueAtNoon + "; Mon 2 13:00 pause; Wed 4 14:00 resume", "Mon 2 12:00"},
		{"a pause within a day adds no day", oneDay + "; Tue 3 10:00 pause; Tue 3 16:00 resume", "Tue 3 17:00"},
		{"a pause over closing time adds a day", oneDay + "; Tue 3 16:00 pause; Wed 4 10:00 resume", "Wed 4 17:00"},

		{"a fixed date is not due during a pause", hearing + "; Tue 3 10:00 pause", ""},
		{"a fixed date does not move", hearing + "; Tue 3 10:00 pause; Wed 4 10:00 resume", "Wed 4 17:00"},
		{"a fixed date that passes waits", hearing + "; Tue 3 10:00 pause; Fri 6 10:00 resume", "Fri 6 10:00"},
		{"a fixed date that was reached stays", hearing + "; Wed 4 17:00 pause; Fri 6 10:00 resume", "Wed 4 17:00"},
	})
}

func TestExtensionCountsFromTheSameStart(t *testing.T) {
	checkDues(t, []dueTest{
		{"working hours", dueAtNoon + "; Mon 2 11:00 extend 6 working hours", "Tue 3 10:00"},
		{"beyond the end of the calendar", dueAtNoon + "; Mon 2 11:00 extend 3000 working hours", ""},
		{"granted late", dueAtNoon + "; Fri 6 11:00 extend 6 working hours", "Tue 3 10:00"},
		{"working days", "Mon 2 10:00 start 3 working days; Tue 3 10:00 extend 2 working days", "Mon 9 17:00"},
		// Three days end on Saturday, and so on Monday. The added days count from Saturday.
		{"days", "Wed 4 10:00 start 3 days; Thu 5 10:00 extend 3 days", "Tue 10 24:00"},
		{"same day, once", "Fri 6 10:00 start same day; Fri 6 11:00 extend same day", "Mon 9 17:00"},
		{
			"same day, twice", "Fri 6 10:00 start same day; Fri 6 11:00 extend same day; Fri 6 12:00 extend same day",
			"Tue 10 17:00",
		},
		// Three days after Monday end on Thursday at midnight, when the office has closed.
		{"days added to working hours", dueAtNoon + "; Mon 2 11:00 extend 3 days", "Thu 5 17:00"},
		{"no due date during a pause", dueAtNoon + "; Mon 2 11:00 pause; Mon 2 12:00 extend 1 working day", ""},
		// The day adds the 13 hours from Monday 12:00 to Tuesday 17:00, and the pause adds 2.
		{
			"a day added to working hours during a pause",
			dueAtNoon + "; Mon 2 11:00 pause; Mon 2 12:00 extend 1 working day; Mon 2 13:00 resume", "Wed 4 11:00",
		},
	})
}

func TestExpiredTimerCanExpireAgainOnlyIfItsDueDateMovesIntoTheFuture(t *testing.T) {
	for then, isExpired := range map[string]bool{
		"Mon 2 14:00 extend 3 working hours":    false,
		"Mon 2 15:00 extend 3 working hours":    true,
		"Mon 2 14:00 start 1 working hour":      false,
		"Mon 2 14:00 pause; Mon 2 15:00 resume": true,
		"Mon 2 14:00 stop":                      true,
	} {
		checkEqual(t, "Expired after "+then, play(t, dueAtNoon+"; Mon 2 12:00+ expire; "+then).Expired, isExpired)
	}
}

func TestOriginalDueDateSurvivesPausesExtensionsAndRestarts(t *testing.T) {
	for _, then := range []string{
		"Mon 2 11:00 pause; Tue 3 10:00 resume",
		"Mon 2 11:00 extend 8 working hours",
		"Mon 2 11:00 stop; Wed 4 10:00 start 1 day",
	} {
		timer := play(t, dueAtNoon+"; "+then)
		checkTime(t, "FirstStarted after "+then, timer.FirstStarted, "Mon 2 10:00")
		checkTime(t, "FirstDue after "+then, timer.FirstDue, "Mon 2 12:00")
	}
}

// Each timer starts on Wednesday at 10:00. first is the limit that the case originally had, if that was a different
// one. A timer that has run before was originally due on Monday at noon.
func TestStartSetsTheOriginalDueDateOfAFirstRunAndOfEveryStep(t *testing.T) {
	earlier := sla.Timer{Name: "legal", Run: 1, FirstStarted: at("Mon 2 10:00"), FirstDue: at("Mon 2 12:00")}
	earlierStep := earlier
	earlierStep.Name = sla.StepTimer

	for _, tt := range []struct {
		name, limit, first string
		timer              sla.Timer
		run, wantRun       int
		wantFirstDue       string
	}{
		{name: "first run", limit: "2 working days", wantRun: 1, wantFirstDue: "Fri 6 17:00"},
		{
			name: "a shorter original limit", limit: "2 working days", first: "1 day", wantRun: 1,
			wantFirstDue: "Thu 5 24:00",
		},
		{name: "a fixed date", limit: "until hearing", first: "1 day", wantRun: 1, wantFirstDue: "Wed 4 17:00"},
		{name: "second run", limit: "2 working days", timer: earlier, wantRun: 2, wantFirstDue: "Mon 2 12:00"},
		{name: "a given run", limit: "2 working days", timer: earlier, run: 5, wantRun: 5, wantFirstDue: "Mon 2 12:00"},
		{name: "second step", limit: "2 working days", timer: earlierStep, wantRun: 2, wantFirstDue: "Fri 6 17:00"},
	} {
		change := sla.Change{Limit: limit(tt.limit), Run: tt.run}
		must(counter.Start(&tt.timer, change, sla.Terms{First: limit(tt.first)}, at("Wed 4 10:00")))
		checkEqual(t, tt.name+": Run", tt.timer.Run, tt.wantRun)
		checkTime(t, tt.name+": FirstDue", tt.timer.FirstDue, tt.wantFirstDue)
	}
}

// The timer first started on Monday at 10:00, with 2 working hours. Its second run is paused for 3 hours, and so is due
// on Tuesday at 15:00.
func TestOriginalDueDateIsRecomputedFromTheFirstStartWithoutPauses(t *testing.T) {
	timer := play(t, dueAtNoon+"; Tue 3 10:00 start 2 working hours; Tue 3 11:00 pause; Tue 3 14:00 resume")
	for first, want := range map[string]string{"": "Mon 2 12:00", "16 working hours": "Wed 4 10:00"} {
		dates := must(counter.Dates(timer, sla.Terms{First: limit(first)}))
		checkTime(t, "First with the original limit “"+first+"”", dates.First, want)
		checkTime(t, "Due", dates.Due, "Tue 3 15:00")
	}
}

func TestUnpausedDueIgnoresOnlyTheCurrentPause(t *testing.T) {
	const resumed = dueAtNoon + "; Mon 2 11:00 pause; Mon 2 14:00 resume"
	checkTime(t, "UnpausedDue() while running", must(counter.UnpausedDue(play(t, resumed))), "Mon 2 15:00")
	checkTime(t, "UnpausedDue() while paused", must(counter.UnpausedDue(play(t, resumed+"; Mon 2 14:30 pause"))),
		"Mon 2 15:00")
}

func TestLimitInWorkingMinutesKeepsTheWorkingTimeOfTheOriginal(t *testing.T) {
	const oneDay = "Mon 2 10:00 start 1 working day" // 7 hours on Monday, and 8 on Tuesday
	for _, tt := range []struct{ name, story, want string }{
		{"working days", oneDay, "15 working hours"},
		{"days", "Thu 5 10:00 start 4 days", "23 working hours"}, // Thursday 7, Friday 8, Monday 8
		{"part of a minute is rounded up", "Mon 2 10:00:59 start 1 working day", "15 working hours"},
		{"a pause is deducted", oneDay + "; Mon 2 11:00 pause; Mon 2 13:00 resume", "13 working hours"},
		// Wednesday adds 8 hours to the 15, and the pause takes away 2.
		{"a pause that adds a day", oneDay + "; Tue 3 16:00 pause; Wed 4 10:00 resume", "21 working hours"},
		{"a pause after the due date", oneDay + "; Wed 4 10:00 pause; Wed 4 12:00 resume", "15 working hours"},
		{"an open pause", oneDay + "; Mon 2 11:00 pause", "15 working hours"},
		{"no working time at all", "Sat 7 10:00 start 2 hours", "1 working minute"},
	} {
		timer := play(t, tt.story)
		if err := counter.ConvertToMinutes(timer); err != nil {
			t.Fatalf("%s: %v", tt.name, err)
		}
		checkEqual(t, tt.name+": Limit", timer.Limit, limit(tt.want))
		checkEqual(t, tt.name+": BaseLimit", timer.BaseLimit, limit(tt.want))
	}
}

func TestLimitWithoutADueDateOrAlreadyInWorkingMinutesIsNotConverted(t *testing.T) {
	for _, story := range []string{dueAtNoon, "Mon 2 10:00 start", "Mon 2 10:00 start 1 year"} {
		timer := play(t, story)
		if err := counter.ConvertToMinutes(timer); err != nil {
			t.Fatalf("%s: %v", story, err)
		}
		checkEqual(t, story+": the timer afterwards", timer, play(t, story))
	}
}

func TestWorkingMinutesAreRoundedDownAndNeverNegative(t *testing.T) {
	for _, tt := range []struct {
		from, to string
		want     int64
	}{
		{"Fri 6 16:00", "Mon 9 09:30:59", 90},
		{"Mon 9 10:00", "Fri 6 10:00", 0},
		{"", "Fri 6 10:00", 0},
		{"Fri 6 10:00", "", 0},
	} {
		checkEqual(t, "WorkingMinutes("+tt.from+", "+tt.to+")", counter.WorkingMinutes(at(tt.from), at(tt.to)), tt.want)
	}
}

func TestDateIsDueAtTheEndOfTheNextOpenDay(t *testing.T) {
	for _, tt := range []struct {
		date   calendar.Date
		ending calendar.Ending
		want   string
	}{
		{calendar.DateOf(2026, 3, 6), calendar.Ending{}, "Fri 6 17:00"},
		{calendar.DateOf(2026, 3, 7), calendar.Ending{}, "Mon 9 17:00"},
		{calendar.DateOf(2026, 3, 6), calendar.Ending{AtMidnight: true}, "Fri 6 24:00"},
		{calendar.DateOf(2027, 3, 5), calendar.Ending{}, ""}, // beyond the end of the calendar
	} {
		checkTime(t, "DateDue("+tt.date.String()+")", must(counter.DateDue(tt.date, tt.ending)), tt.want)
	}
}
