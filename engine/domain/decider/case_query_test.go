package decider

import (
	"testing"

	"github.com/motcua/motcua/engine/domain/journal"
)

// The case is voided on Tuesday 3 March, so the period ends at closing time on Tuesday the 17th.
func TestVoidedCaseMayBeReplacedForTenWorkingDays(t *testing.T) {
	w := newWorld(t, revisited)
	w.do(t, "2026-03-02 09:00", "duc open deed")
	if w.c.MayBeReplaced(w.cal, inMarch("02 10:00")) {
		t.Error("the case may be replaced before it is voided")
	}

	w.doAll(t, "03 09:00 duc correction.void reason=x", "03 09:00 dao correction.confirm")
	for now, want := range map[string]bool{"17 17:00": true, "17 17:01": false} {
		if got := w.c.MayBeReplaced(w.cal, inMarch(now)); got != want {
			t.Errorf("MayBeReplaced() on %s = %v, want %v", now, got, want)
		}
	}
}

func TestCaseHasATaskOnlyWhileItWaitsForAProgram(t *testing.T) {
	w := newWorld(t, `
language: 1
procedure: lookup
version: 1
title: Lookup
legal: {basis: [Law]}
roles: {desk: Desk}
open: {title: File, by: desk, to: check}
states:
  check: {owner: desk, duty: Check, within: 1 working day, transitions: {send: {title: Send, to: search}}}
  search:
    owner: desk
    duty: Wait for the register
    task: search_register
    within: 1 working day
    transitions:
      found: {title: Found, by: program, to: done}
      hold: {title: Hold, by: desk, suspends: 10 days}
      drop: {title: Drop, by: desk, to: done}
  done: {title: Done, outcome: done}
`)
	for _, step := range []struct{ command, wantTask string }{
		{"open", ""},
		{"send", "search_register"},
		{"hold", ""},
		{journal.EventResume, "search_register"},
		{"correction.void reason=x", "search_register"}, // the void still awaits confirmation
	} {
		w.do(t, "2026-03-02 09:00", "duc "+step.command)
		if got := w.c.Task(w.m); got != step.wantTask {
			t.Errorf("after %s: Task() = %q, want %q", step.command, got, step.wantTask)
		}
	}

	w.do(t, "2026-03-02 10:00", "dao correction.confirm")
	if got := w.c.Task(w.m); got != "" {
		t.Errorf("after the case has ended: Task() = %q, want none", got)
	}
}
