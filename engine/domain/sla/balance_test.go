package sla_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/motcua/motcua/engine/domain/sla"
)

// See story_test.go for the notation of stories, times and pauses.

var (
	ann   = sla.Holder{Unit: "planning", Officer: "ann"}
	bob   = sla.Holder{Unit: "planning", Officer: "bob"}
	queue = sla.Holder{Unit: "planning"}
)

// stay builds an [sla.StateVisit].
type stay sla.StateVisit

// held returns a stay of the case with holder in the step "check", during a period such as "Mon 2 10:00..Mon 2 12:00".
// within is the limit that the stay was given. The method after says how many minutes were spent before the stay, and
// takenBy names the officer who ended it by taking the case from the queue.
func held(holder sla.Holder, within, period string) stay {
	from, to, _ := strings.Cut(period, "..")
	return stay{Step: "check", Holder: holder, Limit: limit(within).Limit, Started: at(from), Stopped: at(to)}
}

func (s stay) inStep(step string) stay     { s.Step = step; return s }
func (s stay) after(spent int64) stay      { s.Spent = spent; return s }
func (s stay) paused(periods string) stay  { s.Pauses = pauses(periods); return s }
func (s stay) extendedTo(due string) stay  { s.ExtendedTo = at(due); return s }
func (s stay) takenBy(officer string) stay { s.TakenBy = officer; return s }

func visits(stays []stay) (list []sla.StateVisit) {
	for _, s := range stays {
		list = append(list, sla.StateVisit(s))
	}
	return list
}

const hour = 60 // in minutes

// A day has 8 working hours, so tenHours has 7 on Monday and 3 on Tuesday. allowed and used are in minutes.
func TestBalanceAddsUpTheEarlierVisitsToAStep(t *testing.T) {
	const whole = "16 working hours"
	tenHours := held(ann, whole, "Mon 2 10:00..Tue 3 12:00")

	for _, tt := range []struct {
		name, whole   string
		stays         []stay
		allowed, used int64
	}{
		{"one visit", whole, []stay{tenHours}, 16 * hour, 10 * hour},
		{"a late visit", whole, []stay{held(ann, whole, "Mon 2 10:00..Wed 4 12:00")}, 16 * hour, 18 * hour},
		{"a pause", whole, []stay{tenHours.paused("Mon 2 16:00..Tue 3 11:00")}, 16 * hour, 7 * hour},
		{
			"another step", whole,
			[]stay{tenHours, held(bob, "40 working hours", "Tue 3 12:00..Tue 3 15:00").inStep("sign")},
			16 * hour, 10 * hour,
		},
		{
			"two visits", whole,
			[]stay{tenHours, held(ann, "6 working hours", "Wed 4 10:00..Wed 4 12:00").after(10 * hour)},
			16 * hour, 12 * hour,
		},
		{
			"the second visit was extended by 4 hours", whole,
			[]stay{tenHours, held(ann, "10 working hours", "Wed 4 10:00..Wed 4 12:00").after(10 * hour)},
			20 * hour, 12 * hour,
		},
		{
			"another office was given a day more", whole, []stay{tenHours.extendedTo("Thu 5 10:00")}, 24 * hour,
			10 * hour,
		},
		{"the limit has grown since", "20 working hours", []stay{tenHours}, 20 * hour, 10 * hour},
		{
			"a day has the hours that the first visit had", "1 working day",
			[]stay{held(ann, "1 working day", "Mon 2 10:00..Mon 2 14:00")},
			15 * hour, 4 * hour,
		},
		{
			"a second is charged as a minute", whole, []stay{held(ann, whole, "Mon 2 10:00..Mon 2 10:00:01")},
			16 * hour, 1,
		},
		{"a tick is not", whole, []stay{held(ann, whole, "Mon 2 10:00..Wed 4 10:00+")}, 16 * hour, 16 * hour},
		{
			// The visit ends at its due time. In whole seconds it lasted an hour and a second.
			"rounding does not make a punctual visit late", "1 working hour",
			[]stay{held(ann, "1 working hour", "Mon 2 10:00:00.9..Mon 2 11:10:01.8").
				paused("Mon 2 10:10..Mon 2 10:20:00.9")},
			hour + 1, hour + 1,
		},
	} {
		want := sla.Balance{Since: tt.stays[0].Started, Whole: limit(tt.whole), Allowed: tt.allowed, Used: tt.used}
		checkEqual(t, tt.name+": Balance()", counter.Balance(visits(tt.stays), limit(tt.whole)), want)
	}
}

// A limit of 1 year ends beyond the calendar, so its working minutes are unknown.
func TestLimitThatCannotBeConvertedToWorkingMinutesGivesNoBalance(t *testing.T) {
	earlier := visits([]stay{held(ann, "", "Mon 2 10:00..Tue 3 12:00")})
	for _, whole := range []string{"", "until hearing", "1 year"} {
		if balance := counter.Balance(earlier, limit(whole)); !balance.IsZero() {
			t.Errorf("Balance() with the limit %q = %+v, want none", whole, balance)
		}
	}
}

// The budget is 960 minutes, or 16 hours. After an overrun, Spent is 959, so that it adds up to the budget with the one
// minute that is left.
func TestReturningCaseGetsTheRestOfTheBudgetAndAtLeastAMinute(t *testing.T) {
	for _, tt := range []struct {
		used, spent int64
		left        string
	}{
		{used: 600, spent: 600, left: "6 working hours"},
		{used: 960, spent: 960, left: "1 working minute"},
		{used: 961, spent: 959, left: "1 working minute"},
	} {
		balance := sla.Balance{Since: at("Mon 2 10:00"), Allowed: 960, Used: tt.used}
		checkEqual(t, fmt.Sprintf("Left() after %d of 960 minutes", tt.used), balance.Left(), limit(tt.left))
		checkEqual(t, fmt.Sprintf("Spent() after %d of 960 minutes", tt.used), balance.Spent(), tt.spent)
	}
}

// The step had 16 working hours from Monday 10:00, of which 10 are used.
func TestCorrectedLimitOfAStepKeepsTheUsedTimeAndTheExtensions(t *testing.T) {
	for _, tt := range []struct {
		name, corrected string
		allowed         int64
		want            string
	}{
		{"shorter", "12 working hours", 16 * hour, "2 working hours"},
		{"shorter, after an extension by 4 hours", "12 working hours", 20 * hour, "6 working hours"},
		{"used up", "8 working hours", 16 * hour, "1 working minute"},
		{"in days", "2 working days", 16 * hour, "13 working hours"}, // 23 hours until Wednesday 17:00
		{"a fixed date", "until hearing", 16 * hour, "until hearing"},
		{"no budget", "2 working days", 0, "2 working days"},
	} {
		balance := sla.Balance{
			Since: at("Mon 2 10:00"), Whole: limit("16 working hours"), Allowed: tt.allowed, Used: 10 * hour,
		}
		checkEqual(t, tt.name+": LeftOf()", counter.LeftOf(limit(tt.corrected), balance), limit(tt.want))
	}
}

// The office closes at 17:00, so Bob's turn of "same day" gets 2 working hours instead of 30 minutes.
func TestCorrectedLimitOfAShortSameDayTurnDoesNotAddTheMinimum(t *testing.T) {
	earlier := visits([]stay{held(ann, "same day", "Mon 2 10:00..Mon 2 14:00")})
	balance := counter.Balance(earlier, limit("same day"))
	balance.Used = counter.UsedBy(bob, "check", earlier)
	_, balance = counter.OfTurn(balance, bob, at("Mon 2 16:30"), earlier)

	for corrected, want := range map[string]string{
		"4 working hours": "4 working hours",
		"1 working day":   "510 working minutes", // until closing time on Tuesday
		"same day":        "2 working hours",
	} {
		checkEqual(t, "LeftOf("+corrected+")", counter.LeftOf(limit(corrected), balance), limit(want))
	}
}

// Earlier visits used 1 hour of the step's 3, so this visit has a limit of 2 hours.
func TestVisitEndsThePauseButLeavesTheTimerAlone(t *testing.T) {
	const paused = dueAtNoon + "; Mon 2 11:00 pause"
	for _, tt := range []struct{ name, story, end, wantPauses string }{
		{"resumed", paused + "; Mon 2 12:00 resume", "Mon 2 14:00", "Mon 2 11:00..Mon 2 12:00"},
		{"paused", paused, "Mon 2 14:00", "Mon 2 11:00..Mon 2 14:00"},
		{
			"ended before the last pause began", paused + "; Mon 2 12:00 resume; Mon 2 12:30 pause", "Mon 2 12:15",
			"Mon 2 11:00..Mon 2 12:00",
		},
	} {
		timer := play(t, tt.story)
		before := fmt.Sprint(timer.Pauses)
		timer.Balance = sla.Balance{Since: at("Sun 1 10:00"), Allowed: 3 * hour, Used: hour}

		want := held(sla.Holder{}, "2 working hours", "Mon 2 10:00.."+tt.end).paused(tt.wantPauses).after(hour)
		checkEqual(t, tt.name+": AsVisit()", timer.AsVisit("check", at(tt.end)), sla.StateVisit(want))
		checkEqual(t, tt.name+": the timer's pauses", fmt.Sprint(timer.Pauses), before)
	}
}

// The step has 16 working hours, so a stay of up to 4 hours in the queue is brief.
func TestEachHolderUsesOnlyTheirOwnTimeAndABriefStayInTheQueue(t *testing.T) {
	const whole = "16 working hours"
	annsHour := held(ann, whole, "Mon 2 09:00..Mon 2 10:00")
	brief := held(queue, whole, "Mon 2 10:00..Mon 2 14:00")

	type used = map[sla.Holder]int64 // a holder who is not listed has used nothing
	for _, tt := range []struct {
		name  string
		stays []stay
		want  used
	}{
		{
			"turns in one step",
			[]stay{
				annsHour, held(bob, whole, "Mon 2 10:00..Mon 2 15:00"), held(ann, whole, "Mon 2 15:00..Mon 2 17:00"),
			},
			used{ann: 3 * hour, bob: 5 * hour},
		},
		{"another step", []stay{annsHour, brief.takenBy("ann").inStep("sign")}, used{ann: hour}},
		{"nobody took the case from the queue", []stay{brief}, used{queue: 4 * hour}},
		{"taken after a brief stay", []stay{brief.takenBy("ann")}, used{ann: 4 * hour}},
		{
			"taken a minute later", []stay{held(queue, whole, "Mon 2 10:00..Mon 2 14:01").takenBy("ann")},
			used{queue: 4*hour + 1},
		},
		{"taken by somebody who has a turn", []stay{annsHour, brief.takenBy("ann")}, used{ann: hour, queue: 4 * hour}},
		{
			"taken after two stays that are brief together",
			[]stay{
				held(queue, whole, "Mon 2 09:00..Mon 2 11:00"),
				held(queue, "14 working hours", "Tue 3 09:00..Tue 3 11:00").after(2 * hour).takenBy("bob"),
			},
			used{bob: 4 * hour},
		},
	} {
		for _, holder := range []sla.Holder{ann, bob, queue} {
			checkEqual(t, fmt.Sprintf("%s: UsedBy(%v)", tt.name, holder),
				counter.UsedBy(holder, "check", visits(tt.stays)), tt.want[holder])
		}
	}
}

// A limit of 1 working day has 15 hours if it starts on Monday at 10:00, and 16 if it starts on Tuesday at 09:00. A
// limit of 2 working days from Monday has 23. For example, Ann has 11 of her 15 hours left after annsFour.
func TestTurnGetsTheWholeLimitLessTheHoldersOwnTime(t *testing.T) {
	const day = "1 working day"
	annsFour := held(ann, day, "Mon 2 10:00..Mon 2 14:00")
	bobsHour := held(bob, day, "Tue 3 09:00..Tue 3 10:00")
	inHours := held(ann, "16 working hours", "Mon 2 10:00..Mon 2 14:00")

	for _, tt := range []struct {
		name, whole string
		stays       []stay
		holder      sla.Holder
		want        string
	}{
		{"a new turn in hours", "16 working hours", []stay{inHours}, bob, "16 working hours"},
		{"a resumed turn in hours", "16 working hours", []stay{inHours}, ann, "12 working hours"},
		{"a new turn in working days", day, []stay{annsFour}, bob, day},
		{"a new turn in days", "2 days", []stay{held(ann, "2 days", "Mon 2 10:00..Mon 2 14:00")}, bob, "2 days"},
		{
			"a new turn on the same day", "same day", []stay{held(ann, "same day", "Mon 2 10:00..Mon 2 14:00")}, bob,
			"same day",
		},
		{"a new turn in months", "1 month", []stay{held(ann, "1 month", "Mon 2 10:00..Mon 2 14:00")}, bob, "1 month"},
		{"a resumed turn keeps its own hours", day, []stay{annsFour, bobsHour}, ann, "11 working hours"},
		{
			"a turn resumed twice keeps them too", day,
			[]stay{annsFour, held(ann, "11 working hours", "Tue 3 09:00..Tue 3 10:00").after(4 * hour), bobsHour},
			ann, "10 working hours",
		},
		{
			"a turn resumed twice keeps a small extension", day,
			[]stay{annsFour, bobsHour, held(ann, "12 working hours", "Tue 3 10:00..Tue 3 11:00").after(4 * hour)},
			ann, "11 working hours",
		},
		{
			"a longer turn of the queue does not count", day,
			[]stay{annsFour, held(queue, day, "Tue 3 09:00..Tue 3 10:00")},
			ann, "11 working hours",
		},
		{
			"a turn that was taken from the queue has the queue's hours", day,
			[]stay{held(queue, day, "Mon 2 10:00..Mon 2 11:00").takenBy("ann"), bobsHour},
			ann, "14 working hours",
		},
		{
			"a longer limit in another step does not count", day,
			[]stay{annsFour, held(ann, "5 working days", "Tue 3 09:00..Tue 3 10:00").inStep("sign")},
			ann, "11 working hours",
		},
		{"a resumed turn gains if the limit has grown", "2 working days", []stay{annsFour}, ann, "19 working hours"},
		{
			"a new turn keeps an extension by a day", day,
			[]stay{held(ann, "2 working days", "Mon 2 10:00..Mon 2 14:00")},
			bob, "23 working hours",
		},
		{
			"the minute after a used-up turn is no extension", day,
			[]stay{
				held(ann, day, "Mon 2 10:00..Tue 3 17:00"),
				held(ann, "1 working minute", "Wed 4 09:00..Wed 4 09:01").after(15 * hour),
			},
			bob, day,
		},
	} {
		earlier, start := visits(tt.stays), at("Thu 5 10:00")
		balance := counter.Balance(earlier, limit(tt.whole))
		balance.Used = counter.UsedBy(tt.holder, "check", earlier)

		got, next := counter.OfTurn(balance, tt.holder, start, earlier)
		checkEqual(t, tt.name+": the limit", got, limit(tt.want))
		if sla.IsInDays(got.Limit) {
			checkEqual(t, tt.name+": the balance", next, sla.Balance{Since: start, Whole: got})
		} else {
			checkEqual(t, tt.name+": the rest of the balance", next.Left(), got)
		}
	}
}
