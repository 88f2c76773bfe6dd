package decider

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/domain/sla"
)

// timerProcedure has a step and a wait with limits of their own, and a step and a wait that get the rest of the total.
const timerProcedure = `language: 1
procedure: timers
version: 2
title: Thử | Test
legal: {basis: [A law]}
roles: {desk: Desk, expert: Expert}
data:
  heard_on: {type: date, title: Date of the hearing}
  large: {type: boolean, title: Large}
timers:
  legal: {title: Time limit, basis: [A law], within: 10 working days}
open: {title: File, by: desk, needs: [large, "heard_on?"], to: work}
states:
  work:
    owner: expert
    duty: Examine
    within: 2 working days
    warn_at: [1 working day before]
    transitions:
      extend: {title: Extend, at_most: 1, extends: {legal: 5 working days}}
      drop: {title: Drop, to: dropped}
      ask: {title: Ask, to: wait}
  wait:
    owner: desk
    duty: Wait
    waits_for: agency
    within: 2 working days
    transitions: {hear: {title: Hear, to: rest}}
  rest: {owner: expert, duty: Decide, within: rest of the total, transitions: {post: {title: Post, to: rest_wait}}}
  rest_wait:
    owner: desk
    duty: Wait
    waits_for: agency
    within: rest of the total
    transitions: {close: {title: Close, to: done}}
  done: {title: Done, outcome: done}
  dropped: {title: Dropped, outcome: refused}
`

// timerDecider returns a decider for a case that han has held in state since Monday 2 March at 8:00. The step is due on
// 4 March and the timer "legal" on 16 March. Tests may replace the procedure's timers.
func timerDecider(t *testing.T, definition, state string) *decider {
	t.Helper()
	w := newWorld(t, definition)
	c := &casefile.Case{
		District: "d1", Seq: 5, Visits: 1, State: state, At: inMarch("02 08:00"),
		Assignee:  journal.Assignee{Unit: "north", Role: "expert", Officer: "han"},
		StepTimer: timerSince(sla.StepTimer, "2 working days", "02 08:00", "04 17:00"),
		Timers:    []sla.Timer{timerSince("legal", "10 working days", "02 08:00", "16 17:00")},
	}
	if declared := w.m.State(state); declared != nil {
		c.Wait = declared.WaitsFor
	}
	c.Fold.VisitSeq = 3
	c.Fold.Turn = casefile.Turn{Holder: sla.Holder{Unit: "north", Officer: "han"}, Rules: journal.RulesEdition}

	d := new(Decision).begin(env{m: new(*w.m), cal: w.cal, org: w.org, c: c, cmd: &Command{}})
	d.setView(c.At)
	return d
}

// timerSince returns an active timer in its first run. For the arguments, see timerLimit, timerTime and timerPauses.
func timerSince(name, limit, started, due string, pauses ...string) sla.Timer {
	return sla.Timer{
		Name: name, Active: true, Run: 1, Limit: timerLimit(limit), Pauses: timerPauses(pauses...),
		Started: timerTime(started), FirstStarted: timerTime(started), Due: timerTime(due),
	}
}

// timerLimit parses a limit such as "2 working days" or "until heard_on". The empty text is no limit.
func timerLimit(text string) sla.Limit {
	if field, isDate := strings.CutPrefix(text, "until "); isDate || text == "" {
		return sla.Limit{Until: field}
	}
	limit, err := calendar.ParseLimit(text)
	if err != nil {
		panic(err)
	}
	return sla.Limit{Limit: limit}
}

// timerTime is like inMarch, but returns the zero time for "".
func timerTime(s string) time.Time {
	if s == "" {
		return time.Time{}
	}
	return inMarch(s)
}

// timerPauses pairs up times in March. The last pause is open if it has no end.
func timerPauses(times ...string) (pauses []calendar.Pause) {
	for pair := range slices.Chunk(times, 2) {
		pause := calendar.Pause{From: inMarch(pair[0])}
		if len(pair) == 2 {
			pause.To = inMarch(pair[1])
		}
		pauses = append(pauses, pause)
	}
	return pauses
}

// timerDate returns data that sets field to a day of March 2026, such as "09".
func timerDate(field, day string) []journal.FieldValue {
	return []journal.FieldValue{{Name: field, Value: procedure.Value{Type: procedure.Date, Text: "2026-03-" + day}}}
}

// timerBudget returns a budget with one limit.
func timerBudget(limit string) procedure.Budget {
	return procedure.Budget{Limits: []procedure.GuardedLimit{{Limit: timerLimit(limit)}}}
}

func TestLimitWithoutExtensionsComesFromTheProcedureOnlyIfItStillDeclaresIt(t *testing.T) {
	budget := timerBudget("5 days")
	for _, tt := range []struct {
		name, current, kept string
		index               int
		want                string
	}{
		{"the declared limit", "8 days", "", 0, "5 days"},
		{"an alternative that a migration removed", "8 days", "6 days", 1, "6 days"},
		{"a timer that started without a limit", "", "", 0, ""},
	} {
		got := declaredLimit(&budget, &sla.Timer{Limit: timerLimit(tt.current)}, timerLimit(tt.kept), tt.index)
		if got != timerLimit(tt.want) {
			t.Errorf("%s: the limit is %v, want %q", tt.name, got, tt.want)
		}
	}
}
