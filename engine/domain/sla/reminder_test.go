package sla_test

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/sla"
)

// repeats returns all the times of a reminder that comes after every period.
func repeats(c sla.Counter, period sla.Limit, start time.Time, pauses []calendar.Pause) (all []time.Time) {
	var last time.Time
	for {
		last = must(c.NextRepeat(period, start, pauses, last))
		if last.IsZero() {
			return all
		}
		all = append(all, last)
	}
}

func TestRepeatsEndAtTheCeiling(t *testing.T) {
	all := repeats(counter, limit("1 hour"), at("Mon 2 10:00"), nil)
	checkEqual(t, "number of repeats", len(all), sla.MaxRepeats)
	checkTime(t, "last repeat", all[len(all)-1], "Fri 6 14:00+")
}

func TestMonthlyRepeatsDoNotDriftAfterAShortMonth(t *testing.T) {
	var got []string
	for _, repeat := range repeats(counter, limit("1 month"), time.Date(2026, 3, 31, 10, 0, 0, 0, time.UTC), nil)[:4] {
		got = append(got, counter.Calendar.DueDate(repeat.Add(-calendar.Tick)).String())
	}
	// 31 May is a Sunday.
	checkEqual(t, "days of the repeats", got, []string{"2026-04-30", "2026-06-01", "2026-06-30", "2026-07-31"})
}

func TestLastCallLeavesThreeWorkingDaysButNotMoreThanHalfTheTime(t *testing.T) {
	for story, want := range map[string]string{
		"Mon 2 10:00 start 30 days":        "Fri 27 09:00",
		"Mon 2 10:00 start 2 days":         "Tue 3 17:00",
		"Fri 6 16:00 start 1 working day":  "Mon 9 09:00", // half way is on Sunday
		"Mon 2 10:00 start 4 working days": "Wed 4 13:30",
		"Mon 2 10:00 start 24 hours":       "",
	} {
		checkTime(t, story, must(counter.LastCall(play(t, story))), want)
	}
}

// The test walks through random calendars one day at a time, and counts the days on which the timer was running.
func TestRepeatsMatchNaiveCount(t *testing.T) {
	for seed := range uint64(300) {
		random := rand.New(rand.NewPCG(seed, 0))
		w := newNaiveOffice(random)
		period := calendar.Limit{N: 1 + random.Int64N(7), Unit: calendar.Day}
		if random.IntN(2) == 0 {
			period.Unit = calendar.WorkingDay
		}
		c := sla.Counter{Calendar: w.calendar}
		name := fmt.Sprintf("seed %d, every %v", seed, period)

		var want []time.Time
		for _, day := range w.everyNth(period, w.start) {
			for !w.isOpen(day) || w.isPausedAt(w.endOf(day, period.Unit)) { // as a due date rolls forward
				day = day.Add(wholeDay)
			}
			want = append(want, w.endOf(day, period.Unit).Add(calendar.Tick))
		}
		checkEqual(t, name+": transitions", repeats(c, sla.Limit{Limit: period}, w.start, w.pauses), slices.Compact(want))

		// A reminder of lateness waits for the office to open.
		due := w.endOf(w.nextOpen(w.start), calendar.WorkingDay)
		want = nil
		for _, day := range w.everyNth(period, due) {
			if period.Unit == calendar.WorkingDay {
				want = append(want, w.endOf(day, period.Unit))
			} else {
				want = append(want, w.nextOpen(day.AddDate(0, 0, 1)).Add(opensAt))
			}
		}
		timer := &sla.Timer{Active: true, Expired: true, Due: due, Pauses: w.pauses}
		checkEqual(t, name+": warnings", reminders(c, timer, period), slices.Compact(want))
	}
}

// reminders returns the times of all the warnings "every period after" of an overdue timer.
func reminders(c sla.Counter, timer *sla.Timer, period calendar.Limit) (all []time.Time) {
	var last time.Time
	given := func(int) (bool, time.Time) { return !last.IsZero(), last }
	for {
		alarm := must(c.NextAlarm(timer, []sla.Warning{{Limit: period, After: true, Repeats: true}}, given, timer.Due))
		if alarm.Kind == sla.NoAlarm {
			return all
		}
		last = alarm.At
		all = append(all, last)
	}
}

const opensAt, closesAt, wholeDay = 9 * time.Hour, 17 * time.Hour, 24 * time.Hour

// naiveOffice is an office in UTC that works on weekdays, with random closures, and a timer with random pauses. A day is
// given as its first instant.
type naiveOffice struct {
	calendar *calendar.Calendar
	closed   map[time.Time]bool
	start    time.Time
	pauses   []calendar.Pause
}

func newNaiveOffice(random *rand.Rand) *naiveOffice {
	first := time.Date(2026, 3, 2, 0, 0, 0, 0, time.UTC)
	w := &naiveOffice{closed: map[time.Time]bool{}}
	w.start = first.Add(time.Duration(random.IntN(14*24))*time.Hour + time.Minute)

	for range random.IntN(40) {
		w.closed[first.AddDate(0, 0, random.IntN(200))] = true
	}
	end := w.start
	for range random.IntN(5) {
		from := end.Add(time.Duration(1+random.IntN(400)) * time.Hour)
		end = from.Add(time.Duration(1+random.IntN(200)) * time.Hour)
		w.pauses = append(w.pauses, calendar.Pause{From: from, To: end})
	}

	data := office().Data()
	data.To = calendar.DateOf(2030, 12, 31)
	for _, day := range slices.SortedFunc(maps.Keys(w.closed), time.Time.Compare) {
		data.Closures = append(data.Closures, calendar.Closure{Date: calendar.DateOf(day.Date()), Title: data.Title})
	}
	w.calendar = must(calendar.New(data))
	return w
}

func (w *naiveOffice) isOpen(day time.Time) bool {
	return day.Weekday() != time.Saturday && day.Weekday() != time.Sunday && !w.closed[day]
}

func (w *naiveOffice) isPausedAt(t time.Time) bool {
	return slices.ContainsFunc(w.pauses, func(p calendar.Pause) bool { return p.From.Before(t) && p.To.After(t) })
}

// nextOpen returns the first working day from the day of t on.
func (w *naiveOffice) nextOpen(t time.Time) time.Time {
	day := t.Truncate(wholeDay)
	for !w.isOpen(day) {
		day = day.Add(wholeDay)
	}
	return day
}

func (*naiveOffice) endOf(day time.Time, unit calendar.Unit) time.Time {
	if unit == calendar.WorkingDay {
		return day.Add(closesAt)
	}
	return day.Add(wholeDay)
}

// everyNth returns the day on which each period after from is complete, up to the ceiling.
func (w *naiveOffice) everyNth(period calendar.Limit, from time.Time) (days []time.Time) {
	counted := int64(0)
	for day := from.Truncate(wholeDay).Add(wholeDay); len(days) < sla.MaxRepeats; day = day.Add(wholeDay) {
		if w.isPausedAt(w.endOf(day, period.Unit)) || (period.Unit == calendar.WorkingDay && !w.isOpen(day)) {
			continue
		}

		counted++
		if counted%period.N == 0 {
			days = append(days, day)
		}
	}
	return days
}
