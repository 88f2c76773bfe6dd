package charges

import (
	"slices"
	"strings"
	"testing"

	"github.com/motcua/motcua/engine/domain/attribution"
	"github.com/motcua/motcua/engine/view"
)

// See [ward.play] and [describe] for the notation of stories and breakdowns.

// datedLicence is due on a stated date, which the chair may change. The examiner has until that date.
const datedLicence = `language: 1
procedure: licence
version: 1
title: Licence
legal: {basis: [Decree 1]}
roles: {desk: Desk, expert: Expert, signer: Signer, clerk: Clerk, fire: Fire service, roads: Roads office}
data: {due: {type: date, title: Due date}}
timers: {legal: {title: Time limit, basis: [Decree 1], within: until due}}
open: {title: Receive, by: desk, needs: [due], to: check}
everywhere:
  set_date: {title: Change the date, by: signer, needs: [due]}
states:
  check: {owner: desk, duty: Check, within: 8 working hours, transitions: {pass: {title: Pass on, to: examine}}}
  examine:
    owner: expert
    duty: Examine
    within: until due
    transitions: {issue: {title: Issue, needs: ["due?"], issues: result, to: granted}}
  granted: {title: Granted, outcome: done}
`

// The case is due on 6 March, which ends at hour 40. The 11th ends at hour 64, and the 20th at hour 120.
func TestNewDateAppliesOnlyFromWhenItWasSet(t *testing.T) {
	for _, c := range []struct{ name, story, want string }{
		{"before the old date", "30 chair set_date due=2026-03-20\n100 binh issue", "examine 96/116"},
		{"after it", "60 chair set_date due=2026-03-20\n100 binh issue", `
			examine 56/36: binh 20
			examine 40/60
			late 20: binh 20 (100%)`,
		},
		{
			"after it, twice",
			"50 chair set_date due=2026-03-11\n70 chair set_date due=2026-03-20\n100 binh issue", `
			examine 46/36: binh 10
			examine 20/14: binh 6
			examine 30/50
			late 16: binh 16 (100%)`,
		},
		{"as the step ends", "60 binh issue due=2026-03-20", `
			examine 56/36: binh 20
			late 20: binh 20 (100%)`,
		},
		{"to a day that has passed", "30 chair set_date due=2026-03-03\n30 binh issue", `
			examine 26/36
			examine 0/0
			late 14: procedure 14 (100%)`,
		},
		{
			"by a correction, to a day that has passed",
			"30 em correction.replace due=2026-03-03 reason\n30 head correction.confirm\n50 binh issue", `
			examine 26/36
			examine 20/0: binh 20
			late 34: binh 20 (59%), procedure 14 (41%)`,
		},
	} {
		t.Run(c.name, func(t *testing.T) {
			w := newWard(t, datedLicence, wardFile)
			w.play(edited(reachesBinh, "em open", "em open due=2026-03-06") + "\n" + c.story)

			a := attribution.Of(w.history())
			checkSums(t, a)
			wantLines(t, describe(a)[1:], c.want)

			shown, err := w.engine.Operator().InDistrict("ward").Case(t.Context(), w.id)
			w.must(err)
			isFound := slices.ContainsFunc(shown.Findings, func(f view.Finding) bool { return f.Indicator == "overdue" })
			if want := strings.Contains(c.want, "binh"); isFound != want {
				t.Errorf("the case has a finding of delay: %t, want %t", isFound, want)
			}
		})
	}
}

// Binh has until 20 March, and does nothing for 56 hours. The date is then corrected, and he finishes within 2 hours.
func TestOfficerIsNotIdleBeforeTheirDateIsCorrectedIntoThePast(t *testing.T) {
	w := newWard(t, datedLicence, wardFile)
	w.play(edited(reachesBinh, "em open", "em open due=2026-03-20") + `
		60 em correction.replace due=2026-03-05 reason
		60 head correction.confirm
		62 binh issue`)

	shown, err := w.engine.Operator().InDistrict("ward").Case(t.Context(), w.id)
	w.must(err)
	if slices.ContainsFunc(shown.Findings, func(f view.Finding) bool { return f.Indicator == "idle" }) {
		t.Errorf("the case has a finding of idleness: %+v", shown.Findings)
	}
}

func TestCorrectionOfAMistypedMonthChargesNobody(t *testing.T) {
	w := newWard(t, datedLicence, wardFile)
	w.play(edited(reachesBinh, "em open", "em open due=2026-02-06") + `
		10 em correction.replace due=2026-03-06 reason
		10 head correction.confirm
		30 binh issue`)
	w.want(`
		check 4/8
		examine 26/36`)
}
