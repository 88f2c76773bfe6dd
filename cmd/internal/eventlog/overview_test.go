package eventlog_test

import (
	"bytes"
	"context"
	"encoding/xml"
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"
	"testing/fstest"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/cmd/internal/eventlog"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/report"
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/procedures"
)

// licenceFiles describes a ward in which each step of the licence has its own unit with one officer.
var licenceFiles = fstest.MapFS{
	"ward.yaml": {Data: []byte(`language: 1
district: ward
calendar: vietnam
units:
  trade: {title: Trade, head: mai, officers: {mai: [examiner]}}
  leaders: {title: Leaders, head: son, officers: {son: [signer]}}
roles: {examiner: [trade], signer: [leaders]}
procedures: {licence: {version: 1}}
`)},
	"licence.yaml": {Data: []byte(`language: 1
procedure: licence
version: 1
title: Licence
legal: {basis: [Law]}
roles: {examiner: Examiner, signer: Signer}
timers:
  legal: {title: Limit, basis: [Law], within: 5 working days}
open: {title: Apply, by: examiner, to: examine}
states:
  examine: {owner: examiner, duty: Examine, within: 3 working days, transitions: {submit: {title: Submit, to: sign}}}
  sign: {owner: signer, duty: Sign, within: 2 working days, transitions: {grant: {title: Grant, issues: result, to: done}}}
  done: {title: Granted, outcome: done}
`)},
}

var hanoi = time.FixedZone("", 7*3600)

// isOfficeHour reports whether the hour that begins at an instant is worked. March and early April have no holiday.
func isOfficeHour(at time.Time) bool {
	at = at.In(hanoi)
	isWeekend := at.Weekday() == time.Saturday || at.Weekday() == time.Sunday
	return !isWeekend && at.Hour() >= 8 && at.Hour() < 17 && at.Hour() != 12
}

// runLicences opens licence cases and makes their transitions, at random office hours between two instants.
func runLicences(t *testing.T, eng *engine.Engine, from, until time.Time) {
	ctx := t.Context()
	random := rand.New(rand.NewPCG(7, 7))
	mai := eng.As(view.Identity{District: "ward", Officer: "mai"})
	son := eng.As(view.Identity{District: "ward", Officer: "son"})

	var examined, submitted []string
	moveSome := func(ids []string, by *engine.Client, event string) (stayed, moved []string) {
		for _, id := range ids {
			if random.IntN(24) > 0 {
				stayed = append(stayed, id)
				continue
			}
			if _, err := by.Do(ctx, id, engine.Command{Event: event}); err != nil {
				t.Fatal(err)
			}
			moved = append(moved, id)
		}
		return stayed, moved
	}

	for at := from; !at.After(until); at = at.Add(time.Hour) {
		if !isOfficeHour(at) {
			continue
		}
		if err := eng.Advance(ctx, at); err != nil {
			t.Fatal(err)
		}

		var moved []string
		submitted, _ = moveSome(submitted, son, "grant")
		examined, moved = moveSome(examined, mai, "submit")
		submitted = append(submitted, moved...)

		if isMorning := at.In(hanoi).Hour() < 12; isMorning && random.IntN(2) == 0 {
			opened, err := mai.OpenCase(ctx, engine.Opening{Procedure: "licence"})
			if err != nil {
				t.Fatal(err)
			}
			examined = append(examined, opened.Case)
		}
	}
}

// loggedStep is an event that brought a case into a state.
type loggedStep struct {
	state, unit string
	at, due     time.Time
}

// loggedSteps returns the steps of each trace of an XES file.
func loggedSteps(t *testing.T, file []byte) (traces [][]loggedStep) {
	var log struct {
		Traces []struct {
			Events []struct {
				Attributes []struct {
					Key   string `xml:"key,attr"`
					Value string `xml:"value,attr"`
				} `xml:",any"`
			} `xml:"event"`
		} `xml:"trace"`
	}
	if err := xml.Unmarshal(file, &log); err != nil {
		t.Fatal(err)
	}

	for _, trace := range log.Traces {
		var steps []loggedStep
		for _, event := range trace.Events {
			values := map[string]string{}
			for _, a := range event.Attributes {
				values[a.Key] = a.Value
			}

			step := loggedStep{state: values["motcua:state"], unit: strings.TrimPrefix(values["org:group"], "ward/")}
			step.at, _ = time.Parse(time.RFC3339, values["time:timestamp"])
			step.due, _ = time.Parse(time.RFC3339, values["motcua:due"])
			if len(steps) == 0 || steps[len(steps)-1].state != step.state {
				steps = append(steps, step)
			}
		}
		traces = append(traces, steps)
	}
	return traces
}

// figuresFromLog counts the figures of an overview from the steps of a log. It shares no code with the engine.
func figuresFromLog(traces [][]loggedStep, now time.Time) map[string]int {
	figures := map[string]int{}
	weekOf := func(at time.Time) string {
		year, week := at.In(hanoi).ISOWeek()
		return fmt.Sprintf("%d-W%02d", year, week)
	}

	for _, steps := range traces {
		received, last := steps[0].at.In(hanoi), steps[len(steps)-1]
		// Five working days after a morning end at 17:00 on the same day of the next week.
		due := time.Date(received.Year(), received.Month(), received.Day()+7, 17, 0, 0, 0, hanoi)
		isPending, end := last.state != "done", last.at
		if isPending {
			end = now
		}

		figures[weekOf(received)+" received"]++
		switch {
		case end.After(due):
			figures[weekOf(due)+" missed"]++
		case !isPending:
			figures[weekOf(end)+" on time"]++
		}

		hold := func(what string) {
			figures[what+" pending"]++
			if now.After(due) {
				figures[what+" overdue"]++
			}
		}
		if isPending {
			hold("step " + last.state)
			hold("unit " + last.unit)
		}

		for i, step := range steps {
			if !end.After(due) || step.state == "done" { // only the overrun of a late case counts
				continue
			}
			left := now
			if i+1 < len(steps) {
				left = steps[i+1].at
			}
			for at := step.due; at.Before(left); at = at.Add(time.Hour) {
				if isOfficeHour(at) {
					figures["unit "+step.unit+" excess"] += 3600
				}
			}
		}
	}
	return figures
}

// figuresOfOverview names the figures of an overview as figuresFromLog does.
func figuresOfOverview(doc *report.City) map[string]int {
	figures := map[string]int{}
	add := func(what string, named map[string]int) {
		for name, n := range named {
			if n != 0 {
				figures[what+" "+name] = n
			}
		}
	}

	for _, w := range doc.Weeks {
		add(string(w.Week), map[string]int{
			"received": w.Received, "on time": w.OnTime, "missed": w.Missed,
		})
	}
	for _, q := range doc.Queues {
		add("step "+q.Step, map[string]int{"pending": q.Here, "overdue": q.ResultOverdue})
	}
	for _, u := range doc.Units {
		add("unit "+u.Unit, map[string]int{"pending": u.Pending, "overdue": u.ResultOverdue, "excess": int(u.OverrunSeconds)})
	}
	return figures
}

func TestOverviewFiguresMatchCountsFromExportedEventLog(t *testing.T) {
	ctx := t.Context()
	check := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}

	st := memory.New(memory.Config{Virtual: true})
	eng, err := engine.Open(ctx, engine.Config{
		Store:     st,
		Files:     licenceFiles,
		Calendars: procedures.Calendar,
		Builtins:  engine.AllBuiltins(),
	})
	check(err)
	monday := time.Date(2026, time.March, 2, 0, 0, 0, 0, hanoi)
	now := time.Date(2026, time.April, 8, 14, 0, 0, 0, hanoi)
	runLicences(t, eng, monday, now)
	check(eng.RunOnce(ctx))

	findMachine := func(ctx context.Context, name string, version int) (*procedure.Machine, error) {
		doc, err := eng.Operator().Procedure(ctx, name, version)
		return doc.Machine, err
	}
	var file bytes.Buffer
	check((&eventlog.Export{Store: st, Machine: findMachine}).XES(ctx, &file))
	want := figuresFromLog(loggedSteps(t, file.Bytes()), now)
	if want["2026-W13 missed"] == 0 || want["2026-W13 on time"] == 0 || want["step examine overdue"]+want["step sign overdue"] == 0 {
		t.Fatalf("the cases show too little: %v", want)
	}

	// The units' figures are added up from the journals for a range of weeks, but come from stored totals for a year.
	for _, query := range []report.OverviewQuery{{Period: "2026-W10..2026-W15"}, {Period: "2026"}} {
		doc, err := report.For(eng.Operator()).Overview(ctx, query)
		check(err)
		if diff := cmp.Diff(want, figuresOfOverview(&doc)); diff != "" {
			t.Errorf("Overview of %s (-want +got):\n%s", query.Period, diff)
		}
	}
}
