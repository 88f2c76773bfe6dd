package behaviour

import (
	"slices"
	"testing"
	"time"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/domain/finding"
	. "github.com/motcua/motcua/engine/internal/test/testcity"
	"github.com/motcua/motcua/engine/report"
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/procedures"
)

// stalledAt is 17:00 on Wednesday, when a case has been untouched for two working days after a reminder on Monday.
var stalledAt = time.Date(2026, 3, 4, 10, 0, 0, 0, time.UTC)

func TestStalledCaseFlagReachesSubscribersOnce(t *testing.T) {
	c, ctx := VirtualCity(t), t.Context()
	inbox := c.Subscribe("alerts", nil)
	id := c.Open("").Case
	c.MustDo(id, engine.Remind, "an", Monday)
	Must(t, c.Advance(ctx, stalledAt.Add(-time.Hour)))
	Must(t, c.RunOnce(ctx))
	Must(t, c.Store.Advance(ctx, stalledAt.Add(time.Minute))) // only the clock moves, so nothing is flagged yet

	shown := c.CaseOf("ward", id).Findings
	if len(shown) != 1 || len(c.Entries("ward", id)) != 3 {
		t.Fatalf("a query shows %+v and leaves %s, want one finding and no flag", shown, EntryKinds(c.Entries("ward", id)))
	}

	nodes := []*City{AnotherNode(t, c.Store, nil), AnotherNode(t, c.Store, nil), AnotherNode(t, c.Store, nil)}
	_, failures := Together(len(nodes), func(i int) (engine.Result, error) { return engine.Result{}, nodes[i].RunOnce(ctx) })
	for _, err := range failures {
		Must(t, err)
	}
	for day := range 4 {
		Must(t, c.Advance(ctx, stalledAt.AddDate(0, 0, day+1)))
		Must(t, c.RunOnce(ctx))
	}
	c.MustDo(id, engine.Claim, "an", stalledAt.AddDate(0, 0, 4))
	Must(t, c.RunOnce(ctx))

	events := inbox.Want(t, id, "opened reminded expired flagged claimed")
	if got := events[3].Findings; len(got) != 1 || got[0].ID != shown[0].ID {
		t.Errorf("the flag carries %+v, want %s", got, shown[0].ID)
	}
	if got := events[4].Findings; len(got) > 0 {
		t.Errorf("the claim carries %+v, want nothing", got)
	}

	detail := c.CaseOf("ward", id)
	if slices.ContainsFunc(detail.ForApplicant(nil).History, func(e view.Entry) bool { return e.Kind == view.EntryFlagged }) {
		t.Error("the applicant sees the flag")
	}
	c.CheckAudit()
}

// impatientIndicators is an indicator set that flags a late step five minutes after its last transition, while that
// transition can still be taken back.
const impatientIndicators = `
language: 1
framework: impatient
edition: "1"
title: Impatient
indicators:
  idle: {title: Idle, detector: idle, with: {after: 5 minutes}, says: "{holder} | {holder}", severity: note}
`

func TestJournalFlagForStalledCaseDoesNotBlockOfficersNextCommand(t *testing.T) {
	// Without its extension, the transition "more" leaves the case in the same step, and the step stays late.
	permit := Replaced(ProcedureTexts["permit"], ", at_most: 1, extends: {legal: 3 working days}", "")
	stepDue := stalledAt.AddDate(0, 0, -1)

	for _, event := range []string{engine.TakeBack, "pass"} {
		ctx := t.Context()
		c := OpenCity(t, engine.Config{
			Store:     memory.New(memory.Config{Virtual: true}),
			Calendars: procedures.Calendar,
			Procedures: func(name string) ([]byte, error) {
				if name == "permit" {
					return []byte(permit), nil
				}
				return ProcedureFile(name)
			},
			Indicators: func() (*finding.IndicatorSet, error) {
				return report.ReadIndicatorSet("impatient.yaml", []byte(impatientIndicators))
			},
		})
		c.Load(Ward)
		id := c.Open("").Case
		for _, at := range []time.Time{stepDue.Add(-time.Minute), stepDue.Add(time.Minute)} {
			Must(t, ErrOf(c.Do(ctx, id, because("more", "an", at))))
		}
		seen := c.CaseOf("ward", id).ETag

		Must(t, c.Advance(ctx, stepDue.Add(7*time.Minute)))
		Must(t, c.RunOnce(ctx))
		if entries := c.Entries("ward", id); entries[len(entries)-1].Kind != view.EntryFlagged {
			t.Fatalf("the journal is %s, want a flag at its end", EntryKinds(entries))
		}
		Must(t, ErrOf(c.Do(ctx, id, engine.Command{Event: event, Actor: "an", IfMatch: seen})))
		c.CheckAudit()
	}
}
