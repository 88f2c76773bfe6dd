package source_test

import (
	"strings"
	"testing"

	"github.com/motcua/motcua/engine/domain/source"
	"github.com/motcua/motcua/engine/i18n"
)

const copyProcedure = `language: 1
procedure: copy
version: 1
title: Copy
legal: {basis: [Bylaw 7]}
roles: {clerk: Clerk}
data:
  pages: {type: integer, title: Pages}
  shop: {type: string, title: Shop}
  fee_due: {type: money, title: Fee, computed: "FORMULA"}
timers: {decision: {title: Time, within: 7 working days, basis: [Bylaw 7]}}
open: {title: Receive, by: clerk, needs: [pages, shop], to: check}
states:
  check:
    owner: clerk
    duty: Check
    within: 2 working days
    transitions:
      grant: {title: Grant, to: granted}
      waive: {title: Waive, when: "CONDITION", to: granted}
  granted: {title: Granted, outcome: done}
`

func TestNumberThatCouldBeThousandsRefusesOnlyANewVersion(t *testing.T) {
	for _, c := range []struct{ formula, condition, want string }{
		{"data.pages * 8.000", "true", "8.000 can be read in two ways; write 8000 if you mean thousands, or 8.0000"},
		{"data.pages * 8", "data.pages * 2 > 100.500", "write 100500 if you mean thousands, or 100.5000"},
		{"data.pages * 0.005 + 8000 + 8.0000 + 1.25 + 1234.567", "data.shop == 'No. 1.250'", ""},
	} {
		text := []byte(strings.NewReplacer("FORMULA", c.formula, "CONDITION", c.condition).Replace(copyProcedure))
		if m, _, diags := source.Procedure("copy.yaml", text, nil); m == nil {
			t.Errorf("%+v: a published version would stop: %v", c, diags)
		}

		_, _, diags := source.Lint("copy.yaml", text, nil)
		if err := diags.Err(); (err == nil) != (c.want == "") || (err != nil && !strings.Contains(err.Error(), c.want)) {
			t.Errorf("%+v: the linter says %v", c, err)
		}
	}
}

const closedWard = `language: 1
district: ward
calendar: vietnam
closures:
  - {date: 2026-12-02, title: Festival}
units:
  desk:
    title: Desk
    officers: {nam: [clerk]}
roles: {clerk: [desk]}
`

func TestDateNeedsNoQuotes(t *testing.T) {
	file := source.District("ward.yaml", []byte(closedWard))
	if err := file.Diagnostics().Err(); err != nil {
		t.Fatal(err)
	}
	if got := file.Closures[0].Date.String(); got != "2026-12-02" {
		t.Errorf("the closure is on %s", got)
	}
}

func TestNoBreakSpaceBesideAKeyIsNamedWithItsLine(t *testing.T) {
	for _, c := range []struct {
		old, new string
		line     int
	}{
		{"language: 1", "language:\u00a01", 1},
		{"calendar: vietnam", "calendar:\u00a0vietnam", 3},
		{"calendar: vietnam", "calendar\u00a0: vietnam", 3},
		{"  desk:", "  desk:\u00a0", 7},
		{"    title: Desk", "\u00a0\u00a0\u00a0\u00a0title: Desk", 8},
		{"{nam: [clerk]}", "{nam\u00a0: [clerk]}", 9},
	} {
		diags := source.District("ward.yaml", []byte(strings.Replace(closedWard, c.old, c.new, 1))).Diagnostics()
		isNamed := false
		for _, d := range diags {
			isNamed = isNamed || (d.Line == c.line && strings.Contains(d.Hint.In(i18n.EN), "no-break space"))
		}
		if !isNamed {
			t.Errorf("%q: got %v, want the no-break space in line %d", c.new, diags, c.line)
		}
	}
}
