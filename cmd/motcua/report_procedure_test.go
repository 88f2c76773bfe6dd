package main

import (
	"encoding/json"
	"encoding/xml"
	"fmt"
	"math"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/motcua/motcua/engine/report"
)

// signboardProcedure allows 12 working hours in all, which some cases keep and others miss.
const signboardProcedure = `language: 1
procedure: signboard
version: 1
title: Biển hiệu | Signboard
legal: {basis: [Quy chế]}
roles: {clerk: Văn thư | Clerk, head: Trưởng phòng | Head}
timers:
  legal: {title: Thời hạn | Time limit, basis: [Quy chế], within: 12 working hours}
open: {title: Nhận | Receive, by: [clerk], to: check}
states:
  check:
    owner: clerk
    duty: Kiểm tra | Check
    within: 8 working hours
    transitions:
      submit: {title: Trình | Submit, to: decide}
  decide:
    owner: head
    duty: Quyết định | Decide
    within: 4 working hours
    transitions:
      grant: {title: Cấp | Grant, issues: result, to: granted}
      send_back: {title: Trả lại | Send back, needs: [reason], sends_back: true, to: check}
  granted: {title: Đã cấp | Granted, outcome: done}
`

const signboardWard = `language: 1
district: town
calendar: weekdays
units:
  office: {title: Văn phòng | Office, head: kim, officers: {kim: [head], loc: [clerk]}}
roles: {clerk: [office], head: [office]}
procedures: {signboard: {version: 1}}
`

var townZone = time.FixedZone("", 7*60*60)

// signboardEnd is when the last case of newSignboardTown is opened, on the Thursday of week 11.
var signboardEnd = time.Date(2026, time.March, 12, 10, 0, 0, 0, townZone)

// newSignboardTown returns a database in which cases have taken random transitions from 2 March until signboardEnd.
func newSignboardTown(t *testing.T) (db string) {
	dir := t.TempDir()
	db = filepath.Join(dir, "town.db")
	must(t, os.WriteFile(filepath.Join(dir, "signboard.yaml"), []byte(signboardProcedure), 0o600))
	must(t, os.WriteFile(filepath.Join(dir, "town.yaml"), []byte(signboardWard), 0o600))
	mustRun(t, db, "migrate", "--virtual-clock")
	mustRun(t, db, "district", "load", filepath.Join(dir, "town.yaml"), "--at", "2026-03-02T07:00")

	type command struct {
		at   time.Time
		line string
	}
	commands := []command{{signboardEnd, "case open signboard --as loc"}}
	dice := rand.New(rand.NewPCG(1, 2))
	for n := range 14 {
		at := time.Date(2026, time.March, 2+n*2/3, 8, 0, 0, 0, townZone)
		plan := func(format string) {
			at = at.Add(time.Duration(1+dice.IntN(20*60)) * time.Minute)
			if at.Before(signboardEnd) {
				commands = append(commands, command{at, fmt.Sprintf(format, n)})
			}
		}

		plan("case open signboard --as loc --key k%d")
		plan("case do k%d submit --as loc")
		for range n % 3 {
			plan("case do k%d send_back --as kim --reason unclear")
			plan("case do k%d submit --as loc")
		}
		if n%5 != 4 { // the others are shelved
			plan("case do k%d grant --as kim")
		}
	}

	slices.SortStableFunc(commands, func(a, b command) int { return a.at.Compare(b.at) })
	for _, c := range commands {
		mustRun(t, db, append(strings.Fields(c.line), "--at", c.at.Format("2006-01-02T15:04"))...)
	}
	return db
}

// mustRun runs a command on a database in English, and returns its output.
func mustRun(t *testing.T, db string, args ...string) string {
	t.Helper()
	status, out, errs := runEnglish("", append(args, "--db", db)...)
	if status != 0 {
		t.Fatalf("%v: exit %d: %s%s", args, status, out, errs)
	}
	return out
}

// arrival is an event of a log at which a case entered a state.
type arrival struct {
	at    time.Time
	state string
}

// arrivalsIn reads the arrivals of each case from an XES file.
func arrivalsIn(t *testing.T, xes []byte) (cases [][]arrival) {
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
	must(t, xml.Unmarshal(xes, &log))

	for _, trace := range log.Traces {
		var arrivals []arrival
		for _, event := range trace.Events {
			values := map[string]string{}
			for _, attribute := range event.Attributes {
				values[attribute.Key] = attribute.Value
			}
			at, err := time.Parse(time.RFC3339, values["time:timestamp"])
			must(t, err)
			if state := values["motcua:state"]; len(arrivals) == 0 || state != arrivals[len(arrivals)-1].state {
				arrivals = append(arrivals, arrival{at, state})
			}
		}
		cases = append(cases, arrivals)
	}
	return cases
}

// officeMinutes counts, one by one, the minutes for which the town's office is open between two times.
func officeMinutes(from, to time.Time) (minutes int) {
	for at := from.In(townZone).Truncate(time.Minute); at.Before(to.Truncate(time.Minute)); at = at.Add(time.Minute) {
		isWeekend := at.Weekday() == time.Saturday || at.Weekday() == time.Sunday
		if hour := at.Hour(); !isWeekend && 8 <= hour && hour < 17 && hour != 12 {
			minutes++
		}
	}
	return minutes
}

// signboardDue returns when the 12 working hours of a case run out.
func signboardDue(received time.Time) time.Time {
	due := received
	for left := 12 * 60; left > 0; due = due.Add(time.Minute) {
		left -= officeMinutes(due, due.Add(time.Minute))
	}
	return due
}

// figuresFromLog calculates the figures of a week of March 2026, by name. It shares no code with the time breakdown.
func figuresFromLog(cases [][]arrival, week int) map[string]int {
	_, thisWeek := signboardEnd.ISOWeek()
	figures := map[string]int{"check excess": 0, "decide excess": 0}
	times := map[string][]int{}
	for _, arrivals := range cases {
		last := arrivals[len(arrivals)-1]
		isOpen := last.state != "granted"
		if isOpen {
			figures[last.state+" here"]++
		}

		// A late case counts in the week of its due date, and a punctual one in the week of its result.
		due := signboardDue(arrivals[0].at)
		isLate := last.at.After(due) || (isOpen && signboardEnd.After(due))
		countsIn := 0
		if isLate {
			_, countsIn = due.In(townZone).ISOWeek()
		} else if !isOpen {
			_, countsIn = last.at.In(townZone).ISOWeek()
		}
		if isMeasured := countsIn == week || (isOpen && week == thisWeek); !isMeasured {
			continue
		}

		allowed := map[string]int{"check": 8 * 60, "decide": 4 * 60}
		used := map[string]int{}
		from := ""
		for i, a := range arrivals {
			figures[from+">"+a.state]++
			from = a.state
			if i+1 < len(arrivals) {
				used[a.state] += officeMinutes(a.at, arrivals[i+1].at)
			} else if isOpen {
				used[a.state] += officeMinutes(a.at, signboardEnd)
			}
		}
		for step, minutes := range used {
			times[step] = append(times[step], minutes)
			if isLate && countsIn == week {
				figures[step+" excess"] += max(minutes-allowed[step], 0)
			}
		}
	}

	for step, all := range times {
		slices.Sort(all)
		figures[step+" measured"] = len(all)
		figures[step+" median"] = all[int(math.Ceil(float64(len(all))/2))-1]
		figures[step+" p90"] = all[int(math.Ceil(float64(len(all)*9)/10))-1]
	}
	return figures
}

func TestProcedureReportFiguresMatchThoseComputedFromExportedEventLog(t *testing.T) {
	t.Parallel()
	db := newSignboardTown(t)
	cases := arrivalsIn(t, export(t, db, "town.xes"))

	for _, week := range []int{10, 11} {
		var doc report.ProcedureMap
		period := fmt.Sprintf("2026-W%d", week)
		must(t, json.Unmarshal([]byte(mustRun(t, db, "report", "procedure", "signboard", "--period", period, "--json")), &doc))

		got := map[string]int{}
		for _, step := range doc.Steps {
			got[step.Step+" here"] = step.Here
			got[step.Step+" measured"] = step.Measured
			got[step.Step+" median"] = int(*step.MedianSeconds / 60)
			got[step.Step+" p90"] = int(*step.P90Seconds / 60)
			got[step.Step+" excess"] = int(step.OverrunSeconds / 60)
		}
		for _, transition := range doc.Transitions {
			from := ""
			if transition.From != nil {
				from = *transition.From
			}
			got[from+">"+transition.To] = transition.Count
		}

		want := figuresFromLog(cases, week)
		if want["decide>check"] == 0 || want["decide excess"] == 0 {
			t.Errorf("%s is too quiet: %v", period, want)
		}
		if diff := cmp.Diff(want, got); diff != "" {
			t.Errorf("%s (-log +report):\n%s", period, diff)
		}
	}

	text := mustRun(t, db, "report", "procedure", "Signboard")
	for _, want := range []string{"Signboard, ", "The bottleneck is step ", "1 Check (sent back)"} {
		if !strings.Contains(text, want) {
			t.Errorf("nothing says %q:\n%s", want, text)
		}
	}
	for _, args := range [][]string{{"nothing"}, {"signboard", "--period", "2026-W54"}} {
		if status, _, _ := runEnglish("", append([]string{"report", "procedure", "--db", db}, args...)...); status != 2 {
			t.Errorf("%v: exit %d, want 2", args, status)
		}
	}
}
