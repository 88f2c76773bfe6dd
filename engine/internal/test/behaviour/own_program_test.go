package behaviour

import (
	"context"
	"database/sql"
	"encoding/json"
	"maps"
	"path/filepath"
	"strings"
	"testing"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/adapters/sqlite"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/applicant"
	. "github.com/motcua/motcua/engine/internal/test/testcity"
	"github.com/motcua/motcua/engine/view"
)

// pricedPermit has a fee of 50 for each square metre.
const pricedPermit = `language: 1
procedure: permit
version: 1
title: Stall
legal: {basis: [Bylaw 7]}
roles: {desk: Desk, boss: Boss, police: Police}
data:
  owner: {type: string, personal: true, title: Owner}
  area: {type: integer, title: Area}
  roofed: {type: boolean, title: Roofed}
  fee_due: {type: money, title: Fee, computed: data.area * 50}
open: {title: Apply, by: desk, needs: [owner, area, roofed], to: check}
states:
  check:
    owner: desk
    duty: Check
    within: 1 working day
    transitions:
      measure: {title: Measure, needs: [area, "owner?", "roofed?"]}
      grant: {title: Grant, to: done}
  done: {title: Done, outcome: done}
`

func TestInTxReadsValuesThatItsCommandLeavesExceptPersonalOnes(t *testing.T) {
	ctx := t.Context()
	s, err := sqlite.Open(ctx, sqlite.Config{Path: filepath.Join(t.TempDir(), "city.db"), Mode: sqlite.Create, Virtual: true})
	Must(t, err)
	defer s.Close()
	c := CityWith(t, engine.Config{Store: s}, pricedPermit)
	Must(t, c.Advance(ctx, Monday))

	want := func(area, fee int64) func(context.Context, *sql.Tx, view.EntryRef) error {
		values := view.Values{"area": area, "roofed": false, "fee_due": fee}
		isCalled := false
		t.Cleanup(func() {
			if !isCalled {
				t.Errorf("InTx never got %v", values)
			}
		})
		return func(_ context.Context, _ *sql.Tx, entry view.EntryRef) error {
			isCalled = true
			if !maps.Equal(entry.Values, values) {
				t.Errorf("in entry %d, InTx gets %v, want %v", entry.Seq, entry.Values, values)
			}
			return nil
		}
	}

	opening := awning("an", map[string]any{"area": 10, "roofed": false})
	opening.InTx = want(10, 500)
	opened, err := c.InDistrict("ward").OpenCase(ctx, opening)
	Must(t, err)
	for _, cmd := range []engine.Command{
		{Event: "measure", Input: map[string]any{"area": 12}, InTx: want(12, 600)},
		{Event: "grant", InTx: want(12, 600)},
	} {
		cmd.Actor = "an"
		Must(t, ErrOf(c.Do(ctx, opened.Case, cmd)))
	}
}

func TestFormKeepsCurrentValuesInJSON(t *testing.T) {
	c := CityWith(t, engine.Config{Store: memory.New(memory.Config{Virtual: true})}, pricedPermit)
	Must(t, c.Advance(t.Context(), Monday))
	opened, err := c.InDistrict("ward").OpenCase(t.Context(), awning("an", map[string]any{"area": 2000000, "roofed": false}))
	Must(t, err)

	detail, err := c.AsOfficer("ward", "an").Case(t.Context(), opened.Case)
	Must(t, err)
	listed, err := c.AsOfficer("ward", "an").Cases(t.Context(), view.Query{Details: true})
	Must(t, err)

	// A list reads no personal values unless it is asked to, because each such read is logged.
	for owner, next := range map[string][]view.Option{"Mai Lan": detail.Next, "": listed.Cases[0].Next} {
		encoded, err := json.Marshal(next)
		Must(t, err)
		for _, typed := range []string{`"x-current":2000000`, `"x-current":false`} {
			if !strings.Contains(string(encoded), typed) {
				t.Errorf("the options lack %s:\n%s", typed, encoded)
			}
		}

		var decoded []view.Option
		Must(t, json.Unmarshal(encoded, &decoded))
		got := map[string]string{}
		for _, option := range decoded {
			if option.Event == "measure" {
				for _, field := range option.Form {
					got[field.Name] = field.Current
				}
			}
		}
		if want := map[string]string{"area": "2000000", "roofed": "false", "owner": owner}; !maps.Equal(got, want) {
			t.Errorf("the current values are %v, want %v", got, want)
		}
	}
}

func TestApplicantsFormShowsNoCurrentValues(t *testing.T) {
	permit := strings.NewReplacer(
		"title: Measure,", "title: Measure, by: [applicant, desk],",
		"roofed], to: check", "roofed], issues: receipt, to: check",
	).Replace(pricedPermit)
	c := CityWith(t, engine.Config{Store: memory.New(memory.Config{Virtual: true})}, permit)
	Must(t, c.Advance(t.Context(), Monday))
	opened, err := c.InDistrict("ward").OpenCase(t.Context(), awning("an", map[string]any{"area": 10, "roofed": false}))
	Must(t, err)
	receipt, err := c.AsOfficer("ward", "an").ReceiptCode(t.Context(), opened.Case)
	Must(t, err)

	holder, err := applicant.WithReceipt(t.Context(), c.Engine, receipt.Number, receipt.Code)
	Must(t, err)
	own, err := holder.Case(t.Context(), receipt.Number)
	Must(t, err)
	if len(own.Actions) != 1 || own.Actions[0].Form.Field("owner") == nil {
		t.Fatalf("the actions are %+v, want one that asks for the owner", own.Actions)
	}
	for _, field := range own.Actions[0].Form {
		if field.Current != "" {
			t.Errorf("a receipt is enough to read that %s is %s", field.Name, field.Current)
		}
	}
}
