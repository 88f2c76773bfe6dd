package report_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/engine"
	. "github.com/motcua/motcua/engine/internal/test/testcity"
	"github.com/motcua/motcua/procedures"
)

// acceptedPermit gives the desk 8 working hours to accept an application, which is then due in 3 working days.
const acceptedPermit = `
language: 1
procedure: permit
version: 1
title: Permit
legal: {basis: [Act]}
roles: {desk: Desk, boss: Boss}
timers: {legal: {title: Limit, basis: [Act], within: 3 working days, starts: [sign]}}
open: {title: File, by: desk, to: arrived}
states:
  arrived:
    owner: desk
    duty: Check
    within: 8 working hours
    transitions:
      accept: {title: Accept, issues: receipt, to: sign}
      ask: {title: Ask for a paper, to: lacking}
      decline: {title: Decline, needs: [reason], issues: refusal, to: declined}
  lacking: {owner: desk, duty: Wait, waits_for: applicant, within: At any time, transitions: {bring: {title: Brought, to: sign}}}
  sign: {owner: boss, duty: Sign, within: 3 working days, transitions: {grant: {title: Grant, issues: result, to: done}}}
  done: {title: Done, outcome: done}
  declined: {title: Declined, outcome: refused}
`

const acceptingWard = `
language: 1
district: ward
calendar: vietnam
units:
  desk: {title: Desk, head: an, officers: {an: [desk], binh: [desk]}}
  office: {title: Office, head: chi, officers: {chi: [boss], em: [boss]}}
roles: {desk: desk, boss: office}
procedures: {permit: {}}
`

// Every ward has 20 punctual permits, and all are on time. A story lists a case's actions by day of March, at 09:00.
// "ready" states that the result was ready on the afternoon of the given earlier day, and has the head confirm that.
func TestOverviewTellsAnOutageFromBackdatingAndFromLateAcceptance(t *testing.T) {
	wards := map[string][]string{
		"tidy":   {"2 open, 2 ask, 6 bring, 6 grant", "2 open, 3 accept, 6 grant"},
		"outage": slices.Repeat([]string{"2 open, 2 accept, 6 grant, 6 ready 5"}, 3),
		"habit":  {"2 open, 2 accept, 6 grant, 6 ready 5", "5 open, 5 accept, 11 grant, 11 ready 10", "9 open, 9 accept, 13 grant, 13 ready 12"},
		"drawer": {"2 open, 4 accept, 9 grant", "2 open, 4 accept, 9 grant"},
		"sleepy": {"2 open, 6 decline"},
	}
	c := OpenCity(t, engine.Config{
		Store: memory.New(memory.Config{Virtual: true}), Calendars: procedures.Calendar,
		Procedures: func(string) ([]byte, error) { return []byte(acceptedPermit), nil },
	})
	Must(t, c.Advance(t.Context(), march(2, 8)))
	var days [14][]func()
	for name, stories := range wards {
		ward := addWard(c, acceptingWard, name)
		for _, story := range slices.Concat(stories, slices.Repeat([]string{"2 open, 2 accept, 2 grant"}, 20)) {
			id := new(string)
			for step := range strings.SplitSeq(story, ", ") {
				var day, readyOn int
				var event string
				_, _ = fmt.Sscan(step, &day, &event, &readyOn)
				days[day] = append(days[day], func() { act(ward, id, event, march(readyOn, 15)) })
			}
		}
	}
	for day := 2; day < len(days); day++ {
		Must(t, c.Advance(t.Context(), march(day, 9)))
		for _, do := range days[day] {
			do()
		}
	}
	Must(t, c.RunOnce(t.Context()))
	c.CheckAudit()

	province := overviewIn(c, "", "2026-03")
	wantText(t, province,
		"outage · · · 23/23 100.0% · · 3 entered late (all due on the same day)",
		"habit · · · 23/23 100.0% · · 3 entered late (due on 3 different days)",
		"drawer · · · 22/22 100.0% 2 · 2 accepted late",
		"tidy · · · 22/22 100.0% · · Well done")
	if got := fmt.Sprint(province.Praised); got != "[tidy]" {
		t.Errorf("the province praises %s, want only the ward without a statement, a late acceptance or a finding", got)
	}

	for name, want := range map[string]string{"tidy": "[desk office]", "outage": "[desk]", "drawer": "[office]", "sleepy": "[office]"} {
		own := overviewIn(c, name, "2026-03")
		if got := fmt.Sprint(slices.Sorted(slices.Values(own.Praised))); got != want {
			t.Errorf("%s praises the units %s, want %s", name, got, want)
		}
		if got, want := own.Total(), province.District(name); got.AcceptedLate != want.AcceptedLate || !slices.Equal(got.ReadyDues, want.ReadyDues) {
			t.Errorf("%s has the figures %+v, but the province shows %+v", name, got, want)
		}
	}
}

// act does one step of a story in the case *id, or opens that case.
func act(c *City, id *string, event string, ready time.Time) {
	c.T.Helper()
	cmd := engine.Command{Event: event, Actor: "binh"}
	switch event {
	case "open":
		opened, err := c.OpenCase(c.T.Context(), engine.Opening{Procedure: "permit", Command: engine.Command{Actor: "binh"}})
		Must(c.T, err)
		*id = opened.Case
		return
	case "grant":
		cmd.Actor = "em"
	case "decline":
		cmd.Input = map[string]any{engine.KeyReason: "Not ours"}
	case "ready":
		cmd.Event = engine.ReadyEarlier
		cmd.Input = map[string]any{engine.KeyReason: "On paper", engine.KeyStated: ready.Format(time.RFC3339)}
	}

	_, err := c.Do(c.T.Context(), *id, cmd)
	Must(c.T, err)
	if event == "ready" {
		c.MustDo(*id, engine.Confirm, "chi", time.Time{})
	}
}
