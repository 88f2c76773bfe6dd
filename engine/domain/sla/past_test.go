package sla_test

import (
	"fmt"
	"slices"
	"testing"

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

func TestCopiesOfATimerKeepTheirOwnPastLimits(t *testing.T) {
	first := play(t, dueAtNoon)
	first.Past = slices.Grow(first.Past, 2)
	second := *first

	first.KeepLimit(&sla.Change{Kind: sla.Start}, "restart", 2, at("Mon 2 11:00"))
	second.KeepLimit(&sla.Change{Kind: sla.Start}, "restart", 2, at("Mon 2 15:00"))
	checkTime(t, "the end of the first copy's limit", first.Past[0].Stopped, "Mon 2 11:00")
}

func TestExtensionsAreThoseOfTheLatestRun(t *testing.T) {
	timer := play(t, replacedFourTimes)
	timer.KeepLimit(&sla.Change{Kind: sla.Follow}, "follow", 6, at("Thu 12 10:00"))

	checkEqual(t, "Extensions()", added(timer.Extensions()), []string{"3 days", "5 days"})
	checkEqual(t, "Limit", timer.Limit, limit("12 days"))
	checkEqual(t, "UnextendedLimit()", timer.UnextendedLimit(), limit("4 days"))
}

func TestPastLimitOfFindsTheLimitThatAppliedAfterAnEntry(t *testing.T) {
	timer := play(t, replacedFourTimes)
	for _, tt := range []struct {
		run  int
		seq  int64
		want string // "" if that limit still applies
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

func TestClearLatenessForgetsOnlyTheDueDateOfAMissedLimit(t *testing.T) {
	for _, tt := range []struct {
		name    string
		seq     int64
		cleared int // the index in Past, or -1
	}{
		{"a missed limit", 3, 2},
		{"a limit that was met", 4, -1},
		{"the current limit", 5, -1},
	} {
		original := play(t, replacedFourTimes)
		timer := *original
		timer.ClearLateness(2, tt.seq)

		want := play(t, replacedFourTimes)
		checkEqual(t, tt.name+": a copy of the timer", original, want)
		if tt.cleared >= 0 {
			want.Past[tt.cleared].Due = at("")
		}
		checkEqual(t, tt.name+": the timer", &timer, want)
	}
}

func TestRecalculationOfAReplacedLimitChangesOnlyThatDueDate(t *testing.T) {
	original := play(t, replacedFourTimes)
	timer := *original
	timer.Apply(&sla.Change{Kind: sla.Recalculate, Past: 1, Due: at("Wed 4 24:00")}, at("Thu 12 10:00"))

	want := play(t, replacedFourTimes)
	checkEqual(t, "a copy of the timer", original, want)
	want.Past[0].Due = at("Wed 4 24:00")
	checkEqual(t, "the timer", &timer, want)
}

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
		original := play(t, replacedFourTimes)
		timer := *original
		for _, amount := range tt.corrections {
			timer.CorrectPastExtension(limit(amount).Limit)
		}

		checkEqual(t, tt.name+": Extensions()", added(timer.Extensions()), tt.want)
		checkEqual(t, tt.name+": the limits of run 1", timer.Past[:2], original.Past[:2])
		checkEqual(t, tt.name+": a missed limit is still missed", timer.Past[2].EndedLate(), true)
		checkEqual(t, tt.name+": a copy of the timer", original, play(t, replacedFourTimes))
	}
}
