package sla_test

import (
	"reflect"
	"testing"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/sla"
)

func workingHours(n int64) sla.Limit {
	return sla.Limit{Limit: calendar.Limit{N: n * 60, Unit: calendar.WorkingMinute}}
}

func checkTime(t *testing.T, what string, got, want time.Time) {
	t.Helper()
	if !got.Equal(want) {
		t.Errorf("%s = %v, want %v", what, got, want)
	}
}

func TestReplayingRecordedChangesRebuildsTimerWithoutCalendar(t *testing.T) {
	counter := sla.Counter{Calendar: office()}
	var timer, replayed sla.Timer
	check := func(change sla.Change, at, due time.Time) {
		t.Helper()
		checkTime(t, "Due after "+string(change.Kind), timer.Due, due)

		replayed.Apply(&change, at)
		if !reflect.DeepEqual(replayed, timer) {
			t.Errorf("Apply(%s) gives %+v, want %+v", change.Kind, replayed, timer)
		}
	}

	// Thursday has 7 hours left, Friday has 8, and the last is on Monday.
	at := march(5, 10)
	check(must(counter.Start(&timer, sla.Change{Limit: workingHours(16)}, sla.Terms{}, at)), at, march(9, 10))

	// A pause of three hours defers the due date.
	at = march(5, 12)
	check(must(counter.Pause(&timer, at)), at, time.Time{})
	at = march(5, 15)
	check(must(counter.Resume(&timer, at)), at, march(9, 13))

	// An extension adds 4 hours on Monday, and 2 on Tuesday.
	check(must(counter.Extend(&timer, workingHours(6).Limit, at)), at, march(10, 11))
	checkTime(t, "FirstDue", timer.FirstDue, march(9, 10))
}

func TestRestartResetsOriginalDueDateOfStepTimerButNotOfLegalTimer(t *testing.T) {
	counter := sla.Counter{Calendar: office()}
	start := sla.Change{Limit: workingHours(8)}
	for name, want := range map[string]time.Time{"legal": march(3, 10), sla.StepTimer: march(5, 10)} {
		timer := sla.Timer{Name: name}
		must(counter.Start(&timer, start, sla.Terms{}, march(2, 10)))
		timer.Apply(&sla.Change{Kind: sla.Stop}, march(2, 12))
		must(counter.Start(&timer, start, sla.Terms{}, march(4, 10)))

		checkTime(t, "FirstDue of "+name+" after a second Start", timer.FirstDue, want)
	}
}

func TestNextAlarmReturnsAlarmsInTimeOrder(t *testing.T) {
	counter := sla.Counter{Calendar: office()}
	var timer sla.Timer
	must(counter.Start(&timer, sla.Change{Limit: workingHours(16)}, sla.Terms{}, march(2, 10)))

	warnings := []sla.Warning{{Limit: workingHours(2).Limit}, {Limit: workingHours(3).Limit, After: true}, {Percent: 50}}
	isGiven := map[int]bool{}
	given := func(i int) (forDue, inRun bool) { return isGiven[i], isGiven[i] }

	for _, want := range []sla.Alarm{
		{Kind: sla.Warn, At: march(3, 10), Warning: 2},
		{Kind: sla.Warn, At: march(3, 16), Warning: 0},
		{Kind: sla.Expiry, At: march(4, 10).Add(calendar.Tick)},
		{Kind: sla.Warn, At: march(4, 13), Warning: 1},
		{Kind: sla.NoAlarm},
	} {
		got := must(counter.NextAlarm(&timer, warnings, given, time.Time{}))
		if got.Kind != want.Kind || !got.At.Equal(want.At) || got.Warning != want.Warning {
			t.Fatalf("NextAlarm() = %+v, want %+v", got, want)
		}

		switch got.Kind {
		case sla.Expiry:
			timer.Expired = true
		case sla.Warn:
			isGiven[got.Warning] = true
		}
	}
}

// fieldDates implements sla.Fields.
type fieldDates map[string]time.Time

func (f fieldDates) FieldDue(field string, _ calendar.Ending) (time.Time, error) {
	return f[field], nil
}

func TestTimerWhoseFixedDatePassesWhilePausedIsDueOnResume(t *testing.T) {
	counter := sla.Counter{Calendar: office(), Fields: fieldDates{"hearing": march(4, 17)}}
	var timer sla.Timer

	must(counter.Start(&timer, sla.Change{Limit: sla.Limit{Until: "hearing"}}, sla.Terms{}, march(2, 10)))
	checkTime(t, "Due after Start", timer.Due, march(4, 17))
	must(counter.Pause(&timer, march(3, 10)))
	checkTime(t, "Due after Pause", timer.Due, time.Time{})
	must(counter.Resume(&timer, march(6, 10)))
	checkTime(t, "Due after Resume", timer.Due, march(6, 10))
}

func TestTimerExtendedAfterItsDueTimeStillCountsAsLate(t *testing.T) {
	counter := sla.Counter{Calendar: office()}
	for hour, want := range map[int]bool{12: false, 13: true} {
		var timer sla.Timer
		must(counter.Start(&timer, sla.Change{Limit: workingHours(2)}, sla.Terms{}, march(2, 10)))

		at := march(2, hour)
		extended := timer
		change := must(counter.Extend(&extended, workingHours(8).Limit, at))
		timer.KeepLimit(&change, "extend", 2, at)
		timer.Apply(&change, at)

		if got := timer.WasLate(); got != want {
			t.Errorf("WasLate() of a timer due at 12:00 and extended at %d:00 = %v, want %v", hour, got, want)
		}
	}
}
