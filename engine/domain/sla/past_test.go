package sla_test

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/sla"
)

// See story_test.go for the notation of stories, times and pauses.

// replacedFourTimes misses two limits. Its steps 2 to 5 each replace a limit.
const replacedFourTimes = "Mon 2 10:00 start 1 day" + // due on Tuesday 3
	"; Wed 4 10:00 extend 2 days" + // too late; now due on Thursday 5
	"; Thu 5 10:00 start 4 days" + // in time; now due on Monday 9
	"; Tue 10 10:00 extend 3 days" + // too late; now due on Thursday 12
	"; Wed 11 10:00 extend 5 days" // in time

func added(limits []sla.PastLimit) (amounts []string) {
	for _, past := range limits {
		amounts = append(amounts, past.Added.String())
	}
	return amounts
}

// The list of past limits has spare capacity, so a plain append to each copy would write to the same place.
func TestCopiesOfATimerKeepTheirOwnPastLimits(t *testing.T) {
	first := play(t, dueAtNoon)
	first.Past = slices.Grow(first.Past, 2)
	second := *first

	first.KeepLimit(&sla.Change{Kind: sla.Start}, "restart", 2, at("Mon 2 11:00"))
	second.KeepLimit(&sla.Change{Kind: sla.Start}, "restart", 2, at("Mon 2 15:00"))
	checkTime(t, "the end of the first copy's limit", first.Past[0].Stopped, "Mon 2 11:00")
}

// The latest run started with 4 days, and was extended by 3 and by 5. Its limit is then replaced for another reason,
// which is no extension.
func TestExtensionsAreThoseOfTheLatestRun(t *testing.T) {
	timer := play(t, replacedFourTimes)
	timer.KeepLimit(&sla.Change{Kind: sla.Follow}, "follow", 6, at("Thu 12 10:00"))

	checkEqual(t, "Extensions()", added(timer.Extensions()), []string{"3 days", "5 days"})
	checkEqual(t, "Limit", timer.Limit, limit("12 days"))
	checkEqual(t, "UnextendedLimit()", timer.UnextendedLimit(), limit("4 days"))
}

// Entries 1 and 2 give run 1 a limit of 1 day, and add 2. Entries 3 to 5 give run 2 a limit of 4 days, and add 3 and 5.
func TestPastLimitOfFindsTheLimitThatAppliedAfterAnEntry(t *testing.T) {
	timer := play(t, replacedFourTimes)
	for _, tt := range []struct {
		run  int
		seq  int64
		want string // "" if no limit of the run was replaced after the entry
	}{
		{1, 1, "1 day"},
		{1, 2, "3 days"},
		{1, 3, ""},
		{2, 1, "4 days"},
		{2, 3, "4 days"},
		{2, 4, "7 days"},
		{2, 5, ""},
	} {
		var got sla.Limit
		if past := timer.PastLimitOf(tt.run, tt.seq); past != nil {
			got = past.Limit
		}
		checkEqual(t, fmt.Sprintf("PastLimitOf(%d, %d)", tt.run, tt.seq), got, limit(tt.want))
	}
}

// In run 2, the limit that step 3 set was missed, and those of steps 4 and 5 were not.
func TestClearLatenessForgetsOnlyTheDueDateOfAMissedLimit(t *testing.T) {
	const run = 2
	for step, isMissed := range map[int64]bool{3: true, 4: false, 5: false} {
		want := play(t, replacedFourTimes)
		if isMissed {
			want.PastLimitOf(run, step).Due = time.Time{}
		}

		timer := play(t, replacedFourTimes)
		timer.ClearLateness(run, step)
		checkEqual(t, fmt.Sprint("the timer after clearing the limit of step ", step), timer, want)
	}
}

// recalculateFirstLimit moves the due date of the timer's first limit from Tuesday to Wednesday.
func recalculateFirstLimit(timer *sla.Timer) {
	timer.Apply(&sla.Change{Kind: sla.Recalculate, Past: 1, Due: at("Wed 4 24:00")}, at("Thu 12 10:00"))
}

func TestRecalculationOfAReplacedLimitChangesOnlyThatDueDate(t *testing.T) {
	want := play(t, replacedFourTimes)
	want.PastLimitOf(1, 1).Due = at("Wed 4 24:00")

	timer := play(t, replacedFourTimes)
	recalculateFirstLimit(timer)
	checkEqual(t, "the timer", timer, want)
}

// A copy of a timer shares the list of past limits with the original.
func TestCorrectingACopyOfATimerLeavesTheOriginalUnchanged(t *testing.T) {
	for name, correct := range map[string]func(*sla.Timer){
		"Recalculate":          recalculateFirstLimit,
		"ClearLateness":        func(timer *sla.Timer) { timer.ClearLateness(2, 3) },
		"CorrectPastExtension": func(timer *sla.Timer) { timer.CorrectPastExtension(limit("2 days").Limit) },
		"MoveStart":            func(timer *sla.Timer) { timer.MoveStart(1, at("Mon 2 09:00")) },
	} {
		original := play(t, replacedFourTimes)
		copied := *original
		correct(&copied)
		checkEqual(t, "the original after "+name, original, play(t, replacedFourTimes))
	}
}

// The latest run was extended by 3 days and then by 5.
func TestOnlyTheLatestExtensionOfTheLatestRunIsCorrected(t *testing.T) {
	for _, tt := range []struct {
		name        string
		corrections []string // "" withdraws an extension
		want        []string
	}{
		{"corrected", []string{"2 days"}, []string{"3 days", "2 days"}},
		{"withdrawn", []string{""}, []string{"3 days"}},
		{"withdrawn, and the one before corrected", []string{"", "2 days"}, []string{"2 days"}},
		{"both withdrawn, so that none is left to correct", []string{"", "", "9 days"}, nil},
	} {
		timer := play(t, replacedFourTimes)
		for _, amount := range tt.corrections {
			timer.CorrectPastExtension(limit(amount).Limit)
		}

		checkEqual(t, tt.name+": Extensions()", added(timer.Extensions()), tt.want)
	}
}

// The timer is due at noon, and is extended an hour later.
func TestLimitThatWasExtendedTooLateStaysMissedIfTheExtensionIsWithdrawn(t *testing.T) {
	timer := play(t, dueAtNoon+"; Mon 2 13:00 extend 8 working hours")
	timer.CorrectPastExtension(calendar.Limit{})
	checkEqual(t, "WasLate()", timer.WasLate(), true)
}

func TestExtensionFromBeforeARestartIsNotCorrected(t *testing.T) {
	const story = dueAtNoon + "; Mon 2 11:00 extend 8 working hours; Tue 3 10:00 start 1 day"
	timer := play(t, story)
	timer.CorrectPastExtension(limit("1 working hour").Limit)
	checkEqual(t, "the timer", timer, play(t, story))
}
