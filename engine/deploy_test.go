package engine_test

import (
	"errors"
	"fmt"
	"testing"
	"testing/fstest"
	"time"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/procedures"
)

// This test follows the section "Deploy while old instances run" of the Go guide.
func TestRequiredFieldIsDeployedInTwoStepsWhileOldInstancesRun(t *testing.T) {
	const permit = `{language: 1, procedure: permit, version: %d, title: Permit, legal: {basis: [Bylaw 7]},
  roles: {clerk: Clerk}, %s,
  states: {check: {owner: clerk, duty: Check, within: 2 working days, transitions: {grant: {title: Grant, to: done}}},
    done: {title: Granted, outcome: done}}}`
	const borough = `
language: 1
district: borough
revision: %d
calendar: weekdays
units: {desk: {title: Desk, head: alice, officers: {alice: [clerk]}}}
roles: {clerk: desk}
procedures: {permit: {version: %d}}`
	const phone = "data: {phone: {type: string, personal: true, title: Phone}}, "
	const without, optional, required = 1, 2, 3 // the versions of the procedure
	openings := map[int]string{
		without:  `open: {title: Receive, by: clerk, to: check}`,
		optional: phone + `open: {title: Receive, by: clerk, needs: ["phone?"], to: check}`,
		required: phone + `open: {title: Receive, by: clerk, needs: [phone], to: check}`,
	}

	db := memory.New(memory.Config{Virtual: true})
	start := func(revision, version int) *engine.Engine {
		t.Helper()
		eng, err := engine.Open(t.Context(), engine.Config{Store: db, Calendars: procedures.Calendar, Files: fstest.MapFS{
			"permit.yaml":  {Data: fmt.Appendf(nil, permit, version, openings[version])},
			"borough.yaml": {Data: fmt.Appendf(nil, borough, revision, version)},
		}})
		if err != nil {
			t.Fatal(err)
		}
		if err := eng.Advance(t.Context(), time.Date(2026, time.June, revision, 10, 0, 0, 0, time.UTC)); err != nil {
			t.Fatal(err)
		}
		return eng
	}
	var oldInput, newInput map[string]any = nil, map[string]any{"phone": "02079460000"}
	expect := func(story string, eng *engine.Engine, input map[string]any, want error) {
		t.Helper()
		alice := eng.As(view.Identity{District: "borough", Officer: "alice"})
		_, err := alice.OpenCase(t.Context(), engine.Opening{Procedure: "permit", Command: engine.Command{Input: input}})
		if !errors.Is(err, want) {
			t.Errorf("%s: got %v, want %v", story, err, want)
		}
	}

	old := start(1, without)
	expect("the old code alone", old, oldInput, nil)

	first := start(2, optional)
	expect("the old code after the first step", old, oldInput, nil)
	expect("the new code after the first step", first, newInput, nil)

	second := start(3, required)
	expect("the old code after the second step", old, oldInput, errs.ErrRefused)
	expect("the new code after the second step", first, newInput, nil)
	expect("the old build, started again", start(1, without), oldInput, errs.ErrRefused)

	start(4, optional)
	expect("the old code after the rollback", old, oldInput, nil)
	expect("the new code after the rollback", second, newInput, nil)

	start(5, without)
	expect("the new code after a rollback too far", second, newInput, errs.ErrRefused)
}
