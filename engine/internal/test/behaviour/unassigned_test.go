package behaviour

import (
	"os"
	"testing"
	"testing/fstest"
	"time"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/engine"
	. "github.com/motcua/motcua/engine/internal/test/testcity"
	"github.com/motcua/motcua/engine/view"
)

const recordsRequest = `
language: 1
procedure: records
version: 1
title: Request for information
legal: {basis: [Information Act]}
roles: {clerk: Clerk}
timers: {legal: {title: Time to answer, basis: [Information Act], within: 20 working days}}
open: {title: Receive, by: clerk, to: search}
states:
  search:
    owner: clerk
    duty: Search the records
    within: 10 working days
    transitions:
      disclose: {title: Disclose, issues: result, to: disclosed}
  disclosed: {title: Disclosed, outcome: done}
`

const recordsCouncil = `
language: 1
district: ash
calendar: england
units:
  desk: {title: Records, head: fay, officers: {fay: [clerk], gus: [clerk]}}
roles: {clerk: [desk]}
procedures: {records: {}}
`

// With the default Config.Builtins nobody can claim or assign a case, so every case of a unit of two is unassigned.
func TestUnassignedCaseFinishedOnTimeProducesNoFinding(t *testing.T) {
	ctx := t.Context()
	england, err := os.ReadFile("../../../examples/first/england.yaml")
	Must(t, err)
	eng, err := engine.Open(ctx, engine.Config{
		Store: memory.New(memory.Config{Virtual: true}),
		Files: fstest.MapFS{
			"england.yaml": {Data: england},
			"records.yaml": {Data: []byte(recordsRequest)},
			"ash.yaml":     {Data: []byte(recordsCouncil)},
		},
	})
	Must(t, err)
	gus := eng.As(view.Identity{District: "ash", Officer: "gus"})

	monday := time.Date(2026, time.June, 1, 9, 0, 0, 0, time.UTC)
	Must(t, eng.Advance(ctx, monday))
	opened, err := gus.OpenCase(ctx, engine.Opening{Procedure: "records"})
	Must(t, err)
	Must(t, eng.Advance(ctx, monday.AddDate(0, 0, 4)))
	Must(t, ErrOf(gus.Do(ctx, opened.Number, engine.Command{Event: "disclose"})))

	answered, err := gus.Case(ctx, opened.Number)
	Must(t, err)
	if len(answered.Findings) > 0 {
		t.Errorf("findings after an answer on day 4 of 10 = %+v, want none", answered.Findings)
	}
}
