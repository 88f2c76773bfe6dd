package attribution_test

import (
	"cmp"
	"fmt"
	"log"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/attribution"
	"github.com/motcua/motcua/engine/domain/decider"
	"github.com/motcua/motcua/engine/domain/history"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/organisation"
	"github.com/motcua/motcua/engine/domain/source"
	"github.com/motcua/motcua/procedures"
)

const licence = `
language: 1
procedure: licence
version: 1
title: Licence
legal: {basis: [Decree 1]}
roles: {expert: Expert}
timers:
  legal: {title: Time limit, basis: [Decree 1], within: 84 working hours}
open: {title: Receive, by: expert, issues: receipt, to: examine}
states:
  examine:
    owner: expert
    duty: Examine
    within: 32 working hours
    transitions:
      issue: {title: Issue, issues: result, to: granted}
  granted: {title: Granted, outcome: done}
`

// Binh keeps a case for 60 working hours in a step with a time budget of 32, and Cuc then has it for 30. Binh is
// charged the hours by which he missed his due date. Cuc meets hers. Their unit is charged the rest of the overrun,
// because it changed officers.
func Example() {
	machine, _, fieldErrs := source.Procedure("licence.yaml", []byte(licence), nil)
	if machine == nil {
		log.Fatal(fieldErrs)
	}
	ward := newDistrict()

	h := history.New(ward, machine)
	h.Case.ID, h.Case.District = "0010", "ward"
	send := func(day, hour int, command decider.Command) {
		now := time.Date(2026, time.March, day, hour, 0, 0, 0, time.FixedZone("", 7*60*60)).UTC()
		var decision decider.Decision
		if err := decider.Decide(machine, ward.hours, ward.staff, h.Case, &command, now, &decision); err != nil {
			log.Fatal(err)
		}
		if err := h.Continue(decision.Entries, now); err != nil {
			log.Fatal(err)
		}
	}
	send(2, 7, decider.Command{Actor: "an", Event: journal.EventOpen})
	send(2, 8, decider.Command{Actor: "binh", Event: journal.EventClaim})
	send(11, 13, decider.Command{Actor: "an", Event: journal.EventAssign, Officer: "cuc"})
	send(17, 10, decider.Command{Actor: "cuc", Event: "issue"})

	b := attribution.Of(h)
	fmt.Println("late by", b.Lateness)
	for _, share := range b.Shares {
		name := cmp.Or(share.Party.Officer, share.Party.Unit)
		percent := 100 * float64(share.Fraction) / attribution.Whole
		fmt.Printf("%s %s: %v, %.0f%%\n", share.Party.Kind, name, share.Time, percent)
	}
	// Output:
	// late by 6h0m0s
	// unit land: 30h0m0s, 52%
	// officer binh: 28h0m0s, 48%
}

// district is a [history.ConfigLog] whose calendar never changes.
type district struct {
	hours *calendar.Calendar
	staff *organisation.Timeline
}

func (d district) Calendar(string) *calendar.Calendar      { return d.hours }
func (d district) CalendarAt(time.Time) *calendar.Calendar { return d.hours }
func (d district) Organisation() *organisation.Timeline    { return d.staff }

// newDistrict returns a district that works eight hours on each weekday. An heads its only unit.
func newDistrict() district {
	hours, err := procedures.Calendar("weekdays")
	if err != nil {
		log.Fatal(err)
	}

	land := organisation.Unit{ID: "land", Head: "an"}
	for _, id := range []string{"an", "binh", "cuc"} {
		land.Officers = append(land.Officers, organisation.Officer{ID: id, Roles: []string{"expert"}})
	}
	file := organisation.File{
		Units: []organisation.Unit{land},
		Roles: []organisation.Binding{{Role: "expert", Units: []string{"land"}}},
	}

	var empty *organisation.Timeline
	newYear := time.Date(2026, time.January, 1, 0, 0, 0, 0, time.UTC)
	staff, err := empty.With(1, newYear, calendar.Vietnam.Zone(), file.Facts())
	if err != nil {
		log.Fatal(err)
	}
	return district{hours: hours, staff: staff}
}
