package behaviour

import (
	"context"
	"maps"
	"slices"
	"testing"
	"testing/fstest"
	"time"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/engine"
	. "github.com/motcua/motcua/engine/internal/test/testcity"
	"github.com/motcua/motcua/engine/view"
)

// unhurriedPermit has one short step, so a case stalls days after its last timer has fired.
const unhurriedPermit = `language: 1
procedure: permit
version: 1
title: Permit
legal: {basis: [Bylaw 7]}
roles: {clerk: Clerk}
open: {title: Receive, by: clerk, to: check}
states:
  check: {owner: clerk, duty: Check, within: 1 working day, transitions: {grant: {title: Grant, to: granted}}}
  granted: {title: Granted, outcome: done}
`

// unhurriedBorough has two clerks, so that a case is unassigned until one of them claims it.
const unhurriedBorough = `language: 1
district: borough
calendar: england
units: {desk: {title: Desk, head: alice, officers: {alice: [clerk], ben: [clerk]}}}
roles: {clerk: desk}
procedures: {permit: {}}
`

// stallsHeard opens three cases and then advances the clock by 15 days, divided into the given number of equal calls of
// Advance. It returns, by case key, the time at which a handler first received the finding "idle".
func stallsHeard(t *testing.T, calls int) map[string]string {
	t.Helper()
	ctx := t.Context()
	files := fstest.MapFS{
		"permit.yaml":  {Data: []byte(unhurriedPermit)},
		"borough.yaml": {Data: []byte(unhurriedBorough)},
		"england.yaml": {Data: []byte(readText(t, "../../../examples/first/england.yaml"))},
	}
	db := memory.New(memory.Config{Virtual: true})
	eng, err := engine.Open(ctx, engine.Config{Store: db, Files: files, Builtins: engine.AllBuiltins()})
	Must(t, err)
	start := time.Date(2026, time.November, 9, 10, 0, 0, 0, time.UTC) // a Monday
	Must(t, eng.Advance(ctx, start.Add(-time.Hour)))

	heard := map[string]string{}
	Must(t, eng.On(ctx, "alerts", func(ctx context.Context, event view.Event) error {
		isIdle := slices.ContainsFunc(event.Findings, func(f view.Finding) bool { return f.Indicator == "idle" })
		if !isIdle || heard[event.Application.Key] != "" {
			return nil
		}
		now, err := eng.Now(ctx)
		heard[event.Application.Key] = now.UTC().Format("2 Jan 15:04")
		return err
	}))

	alice := eng.As(view.Identity{District: "borough", Officer: "alice"})
	open := func(key string, after time.Duration) {
		Must(t, eng.Advance(ctx, start.Add(after)))
		Must(t, ErrOf(alice.OpenCase(ctx, engine.Opening{Procedure: "permit", Key: key})))
	}
	open("first", 0)
	open("second", 24*time.Hour)
	const lastOpening = 174*time.Hour + 55*time.Minute // the next Monday, 16:55
	open("third", lastOpening)

	stride := 15 * 24 * time.Hour / time.Duration(calls)
	for call := 1; call <= calls; call++ {
		Must(t, eng.Advance(ctx, start.Add(lastOpening+time.Duration(call)*stride)))
	}
	return heard
}

func TestAlertTimesForStalledCasesDoNotDependOnClockStepSize(t *testing.T) {
	// A case that nobody touches stalls at the end of the fifth working day after its opening. The first is flagged
	// later, because the third opening has renewed the summaries at 16:55, and renewals are 15 minutes apart.
	want := map[string]string{"first": "16 Nov 17:10", "second": "17 Nov 17:00", "third": "23 Nov 17:00"}
	for _, calls := range []int{1, 15, 30} {
		if got := stallsHeard(t, calls); !maps.Equal(got, want) {
			t.Errorf("with %d calls the handler heard of stalls at %v, want %v", calls, got, want)
		}
	}
}
