package sla_test

import (
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/engine/domain/sla"
)

// See story_test.go for the notation of stories, times and pauses.

// twoDays begins a story with a timer that is due on Wednesday at 10:00.
const twoDays = "Mon 2 10:00 start 16 working hours"

// warnings parses warnings such as "50%", "2 working hours before" and "1 day after".
func warnings(texts ...string) (list []sla.Warning) {
	for _, text := range texts {
		if percent, ok := strings.CutSuffix(text, "%"); ok {
			list = append(list, sla.Warning{Percent: must(strconv.Atoi(percent))})
			continue
		}
		amount, isAfter := strings.CutSuffix(strings.TrimSuffix(text, " before"), " after")
		list = append(list, sla.Warning{Limit: limit(amount).Limit, After: isAfter})
	}
	return list
}

// alarms returns all the alarms of timer, if nobody acts on the case but each alarm is handled.
func alarms(timer *sla.Timer, list []sla.Warning, notBefore string) (all []sla.Alarm) {
	isGiven := map[int]bool{}
	given := func(i int) (forDue bool, last time.Time) { return isGiven[i], lastGiven(isGiven[i]) }

	for range len(list) + 2 { // one more than can be pending, so that a repeated alarm shows
		alarm := must(counter.NextAlarm(timer, list, given, at(notBefore)))
		switch alarm.Kind {
		case sla.NoAlarm:
			return all
		case sla.Expiry:
			timer.Expired = true
		case sla.Warn:
			isGiven[alarm.Warning] = true
		}
		all = append(all, alarm)
	}
	return all
}

// lastGiven returns a time before all the stories if a warning was given, and otherwise zero.
func lastGiven(wasGiven bool) time.Time {
	if wasGiven {
		return at("Mon 2 08:00")
	}
	return time.Time{}
}

func expiry(when string) sla.Alarm { return sla.Alarm{Kind: sla.Expiry, At: at(when)} }

// warn returns the alarm of the warning with index i in the list that was given to alarms.
func warn(i int, when string) sla.Alarm { return sla.Alarm{Kind: sla.Warn, At: at(when), Warning: i} }

// The timer is due on Wednesday at 10:00. Half of its 16 hours are over on Tuesday at 10:00, when 8 are left.
func TestAlarmsComeInTimeOrderAndOnlyOnce(t *testing.T) {
	list := warnings("2 working hours before", "3 working hours after", "50%", "8 working hours before")
	const twoBefore, threeAfter, half, eightBefore = 0, 1, 2, 3 // indexes in list
	for _, tt := range []struct {
		name, story, notBefore string
		want                   []sla.Alarm
	}{
		{"running", twoDays, "", []sla.Alarm{
			warn(half, "Tue 3 10:00"), warn(eightBefore, "Tue 3 10:00"), warn(twoBefore, "Tue 3 16:00"),
			expiry("Wed 4 10:00+"), warn(threeAfter, "Wed 4 13:00"),
		}},
		{
			"overdue, so too late to warn", twoDays, "Fri 6 10:00",
			[]sla.Alarm{expiry("Fri 6 10:00"), warn(threeAfter, "Fri 6 10:00")},
		},
		{"paused with time left", twoDays + "; Mon 2 11:00 pause", "", nil},
		{"paused when overdue", twoDays + "; Wed 4 10:00+ expire; Wed 4 11:00 pause", "", nil},
		{"no limit", "Mon 2 10:00 start", "", nil},
	} {
		checkEqual(t, tt.name+": alarms", alarms(play(t, tt.story), list, tt.notBefore), tt.want)
	}
}

func TestWarningFallsAtItsShareOrDistanceFromTheDueDateInOfficeHours(t *testing.T) {
	const (
		fiveDays = "Mon 2 10:00 start 5 working days"                  // due on Monday 9 at 17:00
		paused   = twoDays + "; Tue 3 16:00 pause; Wed 4 11:00 resume" // due on Wednesday at 13:00
		hearing  = "Mon 2 10:00 start until hearing"                   // due on Wednesday at 17:00
		inDays   = "Mon 2 10:00 start 3 days"                          // due on Thursday at 24:00
	)
	for _, tt := range []struct{ name, story, warning, want string }{
		{"a share of hours", twoDays, "25%", "Mon 2 14:00"},
		{"a share of days is rounded down", fiveDays, "50%", "Wed 4 09:00"},
		{"a share after a pause", paused, "90%", "Wed 4 11:24"},

		{"working days before", fiveDays, "2 working days before", "Thu 5 09:00"},
		{"the time that is left, not counting a pause", paused, "3 working hours before", "Tue 3 15:00"},
		{"as long as the limit", twoDays, "16 working hours before", ""},
		{"Sunday moves back to Friday", "Wed 4 10:00 start 5 days", "1 day before", "Fri 6 09:00"},
		{"working hours before working days", fiveDays, "2 working hours before", "Mon 9 15:00"},
		{"hours before a fixed date", hearing, "2 hours before", "Wed 4 15:00"},
		{"a day before a fixed date", hearing, "1 day before", "Tue 3 09:00"},
		{"midnight belongs to the day that ends", inDays, "1 working day before", "Wed 4 09:00"},
		{"days before the end of a month", "Mon 2 10:00 start 1 month", "3 days before", "Mon 30 09:00"},
		{"the whole of a limit in days", fiveDays, "100%", "Mon 9 17:00"},
		{"no due date to count back from", hearing + "; Mon 2 11:00 pause", "2 hours before", ""},

		{"working days after", fiveDays, "1 working day after", "Tue 10 17:00"},
		{"Saturday moves on to Monday", inDays, "2 days after", "Mon 9 09:00"},
		{"a pause before the due date delays nothing more", paused, "2 working hours after", "Wed 4 15:00"},
		{
			"a pause after the due date delays a reminder", twoDays + "; Wed 4 11:00 pause; Wed 4 14:00 resume",
			"2 working hours after", "Wed 4 15:00",
		},
		{"beyond the end of the calendar", twoDays, "300 working days after", ""},
	} {
		var got time.Time
		for _, alarm := range alarms(play(t, tt.story), warnings(tt.warning), "") {
			if alarm.Kind == sla.Warn {
				got = alarm.At
				checkEqual(t, tt.name+": a warning has a time", !got.IsZero(), true)
			}
		}
		checkTime(t, tt.name+": "+tt.warning, got, tt.want)
	}
}

// The warning falls on Tuesday at 10:00. forDue says that it was given for the current due date, and inRun that it was
// given for any due date since the timer started.
func TestWarningIsRepeatedForANewDueDateOnlyIfItsTimeIsStillAhead(t *testing.T) {
	for _, tt := range []struct {
		name, now     string
		forDue, inRun bool
		want          sla.Alarm
	}{
		{"never given", "Mon 2 12:00", false, false, warn(0, "Tue 3 10:00")},
		{"never given, and its time has passed", "Tue 3 12:00", false, false, warn(0, "Tue 3 12:00")},
		{"given for this date", "Mon 2 12:00", true, true, expiry("Wed 4 10:00+")},
		{"given for an earlier date", "Tue 3 10:00", false, true, warn(0, "Tue 3 10:00")},
		{"given for an earlier date, and its time has passed", "Tue 3 10:00+", false, true, expiry("Wed 4 10:00+")},
	} {
		given := func(int) (forDue bool, last time.Time) { return tt.forDue, lastGiven(tt.inRun) }
		got := must(counter.NextAlarm(play(t, twoDays), warnings("50%"), given, at(tt.now)))
		checkEqual(t, tt.name+": NextAlarm()", got, tt.want)
	}
}

// The timer starts on Friday at 10:00, and is due on Monday. A day before that is Sunday, so the warning belongs to
// Friday, whose morning has passed.
func TestMorningWarningComesAtOnceIfItsDayHasBegun(t *testing.T) {
	const threeDays = "Fri 6 10:00 start 3 days"
	closing := counter
	closing.WarnsAtClose = true

	for _, tt := range []struct {
		name, now string
		counter   sla.Counter
		inRun     bool
		want      sla.Alarm
	}{
		{"not before the timer starts", "Fri 6 10:00", counter, false, warn(0, "Fri 6 10:00")},
		{"again, for a date that was changed that day", "Fri 6 14:00", counter, true, warn(0, "Fri 6 14:00")},
		{"under older rules", "Fri 6 10:00", closing, false, warn(0, "Fri 6 17:00")},
	} {
		given := func(int) (forDue bool, last time.Time) { return false, lastGiven(tt.inRun) }
		got := must(tt.counter.NextAlarm(play(t, threeDays), warnings("1 day before"), given, at(tt.now)))
		checkEqual(t, tt.name+": NextAlarm()", got, tt.want)
	}
}

func TestPausesAfterDropsThePausesThatAreOver(t *testing.T) {
	const closed, open = "Mon 2 10:00..Mon 2 12:00", "Tue 3 10:00.."
	for _, tt := range []struct{ pauses, when, want string }{
		{closed + ", " + open, "Mon 2 11:59", closed + ", " + open},
		{closed + ", " + open, "Mon 2 12:00", open},
		{closed + ", " + open, "Fri 6 10:00", open},
		{closed, "Fri 6 10:00", ""},
	} {
		checkPauses(t, "PausesAfter("+tt.when+")", sla.PausesAfter(pauses(tt.pauses), at(tt.when)), tt.want)
	}
}
