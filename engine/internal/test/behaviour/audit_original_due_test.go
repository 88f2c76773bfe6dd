package behaviour

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/audit"
	. "github.com/motcua/motcua/engine/internal/test/testcity"
	"github.com/motcua/motcua/engine/report"
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/engine/view/auditview"
)

// listedUnder returns the numbers of the cases that a successful audit lists under a check.
func listedUnder(c *City, check auditview.Check) (numbers []string) {
	c.T.Helper()
	verdict, err := audit.Replay(c.T.Context(), c.Store, audit.Options{})
	if Must(c.T, err); !verdict.OK {
		c.T.Fatal(verdict.Verdict.EN)
	}
	for _, found := range verdict.Findings {
		if found.Check == check {
			numbers = append(numbers, found.Cases...)
		}
	}
	return numbers
}

const fairProcedure = `language: 1
procedure: fair
version: 1
title: Fair
legal: {basis: [A decree]}
roles: {one_stop: Desk}
open: {title: Receive, by: one_stop, to: wait}
states:
  wait:
    owner: one_stop
    duty: Wait
    waits_for: child
    within: 40 working days
    opens: {part: {procedure: tent, at: one_stop}}
    transitions:
      answered: {title: Answered, after: all children, to: granted}
      rest: {title: Suspend, needs: [reason], suspends: 30 working days}
      drop: {title: Drop, to: dropped}
  granted: {title: Granted, outcome: done}
  dropped: {title: Dropped, outcome: withdrawn}
`

const tentProcedure = `language: 1
procedure: tent
version: 1
title: Tent
legal: {basis: [A decree]}
roles: {one_stop: Desk}
documents: {plan: Plan}
timers:
  legal: {title: Legal, basis: [A decree], within: 4 working days, paused_in: [lacking]}
open: {title: Receive, by: parent, to: check}
everywhere:
  recall: {title: Recall, by: parent, to: recalled}
states:
  check:
    owner: one_stop
    duty: Check
    within: 4 working days
    transitions:
      ask: {title: Ask, needs: [reason, lacks], at_most: 1, issues: supplement_request, to: lacking}
      grant: {title: Grant, to: granted}
  lacking:
    owner: one_stop
    duty: Wait
    waits_for: applicant
    within: 30 days
    transitions:
      supplied: {title: Supplied, needs: ["plan?"], to: check}
  granted: {title: Granted, outcome: done}
  recalled: {title: Recalled, outcome: cancelled}
`

// The child is opened on Monday, and is due on Friday.
func TestAuditListsChildThatPostponedItsOwnDueDate(t *testing.T) {
	waits := map[string]time.Duration{"day": 24 * time.Hour, "week": 7 * 24 * time.Hour}
	inputs := map[string]map[string]any{
		"ask":  {engine.KeyReason: "No plan", engine.KeyLacks: []string{"plan"}},
		"rest": {engine.KeyReason: "A dispute"},
	}

	for story, isListed := range map[string]bool{
		"day ask week supplied grant":              true,
		"day ask week":                             true,
		"rest week resume ask week supplied grant": true,
		"rest week resume ask day supplied grant":  false,
		"day ask day supplied grant week":          false,
		"day drop week":                            false,
		"day rest week":                            false,
		"day rest week drop week":                  false,
		"day rest week resume grant":               false,
	} {
		withKiosks(t, func(t *testing.T, k kiosks) {
			adoptIn(k.City, "east", tentProcedure)
			adoptIn(k.City, "east", fairProcedure)
			time.Sleep(time.Second)
			parent, err := k.AsOfficer("east", "mai").OpenCase(t.Context(), engine.Opening{Procedure: "fair"})
			Must(t, err)
			child := k.Row("east", parent.Case).Children[0].ID

			for step := range strings.FieldsSeq(story) {
				Must(t, k.RunOnce(t.Context()))
				switch step {
				case "day", "week":
					time.Sleep(waits[step])
				case "rest", "resume", "drop":
					Must(t, k.do("east", parent.Case, step, inputs[step]))
				default:
					Must(t, k.do("east", child, step, inputs[step]))
				}
			}

			shown := k.CaseOf("east", child)
			listed := listedUnder(k.City, auditview.CheckOwnWord)
			if slices.Contains(listed, shown.Number) != isListed || shown.OriginalDue != nil {
				t.Errorf("%s: the audit lists %q, and the child's promise is %+v", story, listed, shown.OriginalDue)
			}
		})
	}
}

func TestQuickTransferOfCaseThereAndBackIsNotCountedAsBuckPassing(t *testing.T) {
	withKiosks(t, func(t *testing.T, k kiosks) {
		second := k.transfer("east", k.open("east", k.upload("plan")), "west")
		time.Sleep(time.Minute)
		k.transfer("west", second, "east")

		verdict, err := audit.Replay(t.Context(), k.Store, audit.Options{})
		Must(t, err)
		if verdict.Passed.BuckPassing != 0 || verdict.Figures[0].BuckPassing+verdict.Figures[1].BuckPassing != 0 {
			t.Errorf("the audit has %+v in all, and %+v", verdict.Passed, verdict.Figures)
		}

		for _, district := range []string{"", "east", "west"} {
			client := k.InDistrict(district)
			doc, err := report.For(client).Overview(t.Context(), report.OverviewQuery{})
			Must(t, err)
			list, err := client.Cases(t.Context(), view.Query{Report: view.ReportFilter{PassedIn: doc.Period}})
			Must(t, err)
			if doc.Total().BuckPassing != 0 || len(list.Cases) != 0 {
				t.Errorf("%q counts %d and lists %d, want 0", district, doc.Total().BuckPassing, len(list.Cases))
			}
		}
	})
}

func TestAuditCountsSlowCaseTransferAsBuckPassingOnlyForSendingDistrict(t *testing.T) {
	withKiosks(t, func(t *testing.T, k kiosks) {
		first := k.open("east", k.upload("plan"))
		time.Sleep(3 * 24 * time.Hour)
		if second := k.transfer("east", first, "west"); len(k.CaseOf("west", second).Findings) != 0 {
			t.Error("the successor repeats the finding of the transferred case")
		}

		verdict, err := audit.Replay(t.Context(), k.Store, audit.Options{})
		Must(t, err)
		counts := map[string]int64{}
		for _, figures := range verdict.Figures {
			counts[figures.District] = figures.BuckPassing
		}
		if counts["east"] != 1 || counts["west"] != 0 {
			t.Errorf("buck-passing is counted as %v, want it once, in the east", counts)
		}
	})
}
