package facts

import (
	"slices"
	"testing"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/audit"
	"github.com/motcua/motcua/engine/view"
)

const appeal = `language: 1
procedure: licence
version: 1
title: Appeal
legal: {basis: [Act]}
roles: {one_stop: Desk}
data: {hearing: {type: date, title: Hearing}}
timers: {decision: {title: Decision, basis: [Act], within: 5 working days, paused_in: [listed]}}
open: {title: Receive, by: one_stop, needs: [hearing], issues: receipt, to: examine}
states:
  listed:
    owner: one_stop
    duty: Wait for the hearing
    waits_for: applicant
    within: 90 days
    transitions:
      summon: {title: Summons, after: 7 days before hearing, issues: notice}
      move: {title: Move the hearing, needs: [hearing]}
      concede: {title: Concede, issues: result, to: granted}
      hear: {title: Hear, to: examine}
  examine:
    owner: one_stop
    duty: Decide
    within: 2 working days
    transitions: {list: {title: List, to: listed}, grant: {title: Grant, issues: result, to: granted}}
  granted: {title: Granted, outcome: done}
`

func TestNoticeBeforeAHearingIsGivenOnceForEachDate(t *testing.T) {
	// The hearing is first on 20 March, so its notice is given when the 13th ends. It is moved on the 16th.
	const first = "14/03 00:00"
	for hearing, want := range map[string][]string{
		"2026-03-31": {first, "25/03 00:00"},
		"2026-03-21": {first, "16/03 09:00"},
		"2026-03-18": {first, "16/03 09:00"},
		"2026-03-20": {first},
		"2026-03-10": {first},
	} {
		p := newProvince(t, map[string]string{"licence": appeal})
		p.load(borough)
		number := p.openIn("borough", "licence", "cleo", input{"hearing": "2026-03-20"})
		p.do(number, "cleo", "list", nil)
		p.at("16/03 09:00")
		p.do(number, "cleo", "move", input{"hearing": hearing})
		p.at("10/04 09:00")

		var got []string
		shown := p.show(number)
		for _, e := range shown.History {
			if e.Event == "summon" {
				got = append(got, shown.Calendar.Local(e.At).Format("02/01 15:04"))
			}
		}
		if !slices.Equal(got, want) {
			t.Errorf("a hearing on %s has notices at %q, want %q", hearing, got, want)
		}
		if report, err := audit.For(p.in("borough")).Audit(t.Context(), "", audit.ClientOptions{}); err != nil || !report.OK {
			t.Errorf("the audit says %q and %v", report.Verdict.EN, err)
		}
	}
}

// The 5 working days would end on Monday 9 March. The pause lasts until Wednesday the 4th, so Tuesday does not count.
func TestCaseThatEndsInAPauseHasTheDueDateOfOneThatResumesFirst(t *testing.T) {
	for _, events := range [][]string{{"concede"}, {"hear", "grant"}} {
		p := newProvince(t, map[string]string{"licence": appeal})
		p.load(borough)
		number := p.openIn("borough", "licence", "cleo", input{"hearing": "2026-03-20"})
		p.do(number, "cleo", "list", nil)
		p.at("04/03 09:00")
		for _, event := range events {
			p.do(number, "cleo", event, nil)
		}

		shown := p.show(number)
		places := map[string]view.Deadline{
			"case": shown.Result, "list": p.row(number).Result, "timer": shown.Timers[0].Deadline, "count": shown.Dues[0].Deadline,
		}
		for place, got := range places {
			if got.LastDay == nil || got.LastDay.String() != "2026-03-10" || got.Missed {
				t.Errorf("after %v, the %s has %+v, want 10 March", events, place, got)
			}
		}
		if proof := shown.Dues[0].Proof; proof == nil || proof.Due == nil || !proof.Due.Equal(*shown.Result.Due) {
			t.Errorf("after %v, the count is %+v", events, proof)
		}
		sheet, err := p.in("borough").Slip(t.Context(), engine.SlipQuery{Case: number, Kind: view.SlipControl})
		p.must(err)
		says(t, sheet.Due, "10/03/2026")
	}
}
