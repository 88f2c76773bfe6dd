package decider_test

import (
	"fmt"
	"log"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/decider"
	"github.com/motcua/motcua/engine/domain/organisation"
	"github.com/motcua/motcua/engine/domain/source"
)

const certificate = `
language: 1
procedure: certificate
version: 1
title: Xác nhận | Certificate
legal: {basis: [Văn bản thử | A test text]}
roles:
  desk: Một cửa | Desk
open: {title: Nộp | Submit, by: desk, to: check}
states:
  check:
    owner: desk
    duty: Kiểm tra, trả kết quả | Check and hand over
    within: 4 working hours
    transitions:
      give: {title: Trả | Hand over, issues: result, to: done}
  done: {title: Xong | Done, outcome: done}
`

// This example opens a case on a Monday afternoon. The desk hands over the result half an hour late.
func ExampleDecide() {
	machine, _, fieldErrs := source.Procedure("certificate.yaml", []byte(certificate), nil)
	if machine == nil {
		log.Fatal(fieldErrs)
	}
	weekdays := weekdayCalendar()
	office := officeWithOneDesk()

	// Decide only says which entries follow from a command. Apply changes the case.
	file := &casefile.Case{ID: "0010", District: "d1"}
	var decision decider.Decision
	send := func(event string, now time.Time) {
		command := &decider.Command{Event: event, Actor: "dao"}
		refusal := decider.Decide(machine, weekdays, office, file, command, now, &decision)

		// Even a refused command may produce entries, for the timers that have become due.
		for i := range decision.Entries {
			entry := &decision.Entries[i]
			if err := casefile.Apply(file, entry); err != nil {
				log.Fatal(err)
			}
			fmt.Println(entry.Seq, weekdays.Local(entry.At).Format("Mon 15:04:05.999999"), entry.Kind)
		}
		if refusal != nil {
			fmt.Println(refusal)
		}
	}

	send("open", time.Date(2026, 3, 2, 8, 0, 0, 0, time.UTC))
	fmt.Println("due", weekdays.Local(file.StepTimer.Due).Format("Mon 15:04"))

	send("sign", time.Date(2026, 3, 2, 9, 0, 0, 0, time.UTC))  // the procedure has no such transition
	send("give", time.Date(2026, 3, 3, 3, 30, 0, 0, time.UTC)) // the expiry is recorded before the transition
	// Output:
	// 1 Mon 15:00:00 opened
	// due Tue 10:00
	// no_such_transition: there is no action “sign” in the state “Check and hand over”
	// 2 Tue 10:00:00.000001 expired
	// 3 Tue 10:30:00 moved
}

// weekdayCalendar returns a calendar for 2026 in UTC+7. Work is from Monday to Friday, with an hour for lunch.
func weekdayCalendar() *calendar.Calendar {
	const hour = 60 // a calendar counts in minutes
	days, ok := calendar.ParseWeekdays("mon-fri")
	if !ok {
		log.Fatal("the weekdays cannot be read")
	}
	hours := []calendar.Session{{From: 8 * hour, To: 12 * hour}, {From: 13 * hour, To: 17 * hour}}

	weekdays, err := calendar.New(calendar.Data{
		Name:     "weekdays",
		Edition:  "1",
		Offset:   7 * hour,
		From:     calendar.DateOf(2026, 1, 1),
		To:       calendar.DateOf(2026, 12, 31),
		Sessions: []calendar.Sessions{{Days: days, Hours: hours}},
	})
	if err != nil {
		log.Fatal(err)
	}
	return weekdays
}

// officeWithOneDesk returns an organisation in which the officer "dao" has worked at the desk since 1 January 2026.
func officeWithOneDesk() *organisation.Timeline {
	dao := organisation.Officer{ID: "dao", Roles: []string{"desk"}}
	file := organisation.File{
		Units: []organisation.Unit{{ID: "desk", Officers: []organisation.Officer{dao}}},
		Roles: []organisation.Binding{{Role: "desk", Units: []string{"desk"}}},
	}

	var empty *organisation.Timeline
	newYear := time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)
	office, err := empty.With(1, newYear, calendar.Vietnam.Zone(), file.Facts())
	if err != nil {
		log.Fatal(err)
	}
	return office
}
