package sla_test

import (
	"fmt"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/sla"
	"github.com/motcua/motcua/engine/i18n"
)

// A limit of 16 working hours starts on Monday, is paused for a day, and is extended by 12 hours.
func Example() {
	counter := sla.Counter{Calendar: office()}
	const layout = "Mon 2 15:04"

	var timer sla.Timer
	limit := sla.Limit{Limit: must(calendar.ParseLimit("16 working hours"))}
	must(counter.Start(&timer, sla.Change{Limit: limit}, sla.Terms{}, march(2, 10)))
	fmt.Println("started:", timer.Due.Format(layout))

	must(counter.Pause(&timer, march(3, 10)))
	must(counter.Resume(&timer, march(4, 10)))
	fmt.Println("resumed:", timer.Due.Format(layout))

	must(counter.Extend(&timer, must(calendar.ParseLimit("12 working hours")), march(4, 10)))
	alarm := must(counter.NextAlarm(&timer, nil, nil, time.Time{}))
	fmt.Println("expires:", alarm.At.Format(layout))
	// Output:
	// started: Wed 4 10:00
	// resumed: Thu 5 10:00
	// expires: Fri 6 14:00
}

// office returns a calendar for 2026 that is open from Monday to Friday, 09:00 to 17:00 UTC.
func office() *calendar.Calendar {
	days, _ := calendar.ParseWeekdays("mon-fri")
	hours, _ := calendar.ParseSession("09:00-17:00")
	return must(calendar.New(calendar.Data{
		Name:     "office",
		Edition:  "1",
		Title:    i18n.Verbatim("Office"),
		From:     calendar.DateOf(2026, 1, 1),
		To:       calendar.DateOf(2026, 12, 31),
		Sessions: []calendar.Sessions{{Days: days, Hours: []calendar.Session{hours}}},
	}))
}

// march returns an hour in March 2026, whose second day is a Monday.
func march(day, hour int) time.Time { return time.Date(2026, 3, day, hour, 0, 0, 0, time.UTC) }

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}
