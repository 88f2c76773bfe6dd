package decider

import (
	"errors"
	"slices"
	"testing"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/organisation"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/domain/sla"
)

// For the notation of times and commands, see world_test.go.

// stall is the version from which the tests migrate. Whoever drafts a case may not approve it.
const stall = `
language: 1
procedure: stall
version: 1
title: Stall
legal: {basis: [Law]}
roles: {desk: Desk, expert: Expert, signer: Signer}
data:
  area: {type: integer, title: Area}
  goods: {type: enum, values: [fruit, fish], title: Goods}
documents: {plan: Plan}
timers:
  legal: {title: Limit, basis: [Law], within: 5 working days}
open: {title: File, by: desk, needs: [area, goods, plan], issues: receipt, to: draft}
states:
  draft: {owner: desk, duty: Draft, within: 2 working days, transitions: {submit: {title: Submit, to: review}}}
` + stallReview + `
  sign:
    owner: signer
    duty: Sign
    within: 1 working day
    transitions:
      sign: {title: Sign, choose: [{when: data.area > 100, to: refused}, {to: done}]}
  done: {title: Done, outcome: done}
  refused: {title: Refused, outcome: refused}
`

const stallReview = `  review:
    owner: expert
    duty: Review
    within: 1 working day
    transitions: {approve: {title: Approve, not_by: submit, to: sign}}`

// newStall returns a case that is being drafted since Monday 2 March.
func newStall(t *testing.T) *world {
	w := newWorld(t, stall)
	w.do(t, "2026-03-02 09:00", "duc open area=4 goods=fruit plan")
	return w
}

// migrate adopts text as version 2 at a time of March, and migrates the case to it with the given mappings and waivers.
// The command comes from the command line. migrate returns the obstacle that the refusal names, or "" if the case has
// migrated.
func (w *world) migrate(t *testing.T, when, text string, input MigrationInput) (obstacle string) {
	t.Helper()
	input.From, input.To = 1, machine(t, edited(t, text, "version: 1", "version: 2"))
	w.correctDistrict(t, "01 08:00", func(f *organisation.File, _ correctedUnits) {
		f.Procedures = []organisation.Procedure{{Name: w.m.Name, Version: 2}}
	})

	reason := journal.Input{Name: procedure.NeedReason, Commitment: committed("x")}
	cmd := &Command{Migration: &input, Inputs: []journal.Input{reason}, Channel: journal.ChannelCommandLine}
	err := w.send(t, cmd, inMarch(when))
	if refusal, ok := errors.AsType[*casefile.Refusal](err); ok && refusal.Code == casefile.CodeNotMigrated {
		return refusal.Args["obstacle"]
	}
	if err != nil {
		t.Fatal(err)
	}
	w.m = input.To
	return ""
}

func TestMigrationIsRefusedIfTheCaseDoesNotFitTheNewVersion(t *testing.T) {
	const newFirstStep = `to: intake}
states:
  intake: {owner: desk, duty: Take in, within: 1 working hour, transitions: {take: {title: Take, to: draft}}}`
	const period = "timers:\n  comment: {title: Comments, basis: [Law], within: 3 days, deadline: false}"
	for _, tt := range []struct {
		name     string
		edits    []string // pairs of an old and a new text
		obstacle string
	}{
		{"it becomes confidential", []string{"title: Stall", "title: Stall\nconfidential: true"}, "other_readers"},
		{"it becomes internal", []string{
			"title: Stall", "title: Stall\ninternal: true", "issues: receipt, ", "",
		}, "internal"},

		{"the step has another owner", []string{"draft: {owner: desk", "draft: {owner: expert"}, "current_step"},
		{"a step comes before the current one", []string{"to: draft}\nstates:", newFirstStep}, "earlier_step"},
		{"a later step has another owner", []string{"owner: expert", "owner: signer"}, "later_step"},
		{"a later step can be skipped", []string{"{submit:", "{skip: {title: Skip, to: sign}, submit:"}, "later_step"},
		{"another role may do a later step", []string{"not_by:", "by: [expert, desk], not_by:"}, "later_step"},
		{"a later step names its own role", []string{"not_by:", "by: expert, not_by:"}, ""},

		{"the drafter may approve", []string{"not_by: submit, ", ""}, "transition"},
		{"the drafter may approve, renamed", []string{"not_by: submit, ", "", "approve:", "pass:"}, "transition"},
		{"the drafter's action is renamed", []string{"submit", "send"}, ""},
		{"the opener is barred too", []string{"not_by: submit", "not_by: [submit, open]"}, ""},
		{"a condition changes", []string{"> 100", "> 200"}, "condition"},
		{"a condition is reversed", []string{"to: refused}, {to: done}", "to: done}, {to: refused}"}, "condition"},

		{"the timer is renamed", []string{"legal: {title", "total: {title"}, "timer"},
		{"the timer stops earlier", []string{"5 working days", "5 working days, stops: [sign]"}, "timer"},
		{"the timer starts later", []string{"5 working days", "5 working days, starts: [review]"}, "timer"},
		{"the timer is no deadline", []string{"5 working days", "5 working days, deadline: false"}, "timer"},
		{"a new period would have started", []string{"timers:", period}, "timer"},

		{"a choice is added", []string{"[fruit, fish]", "[fruit, fish, meat]"}, ""},
		{"a choice is removed", []string{"[fruit, fish]", "[fruit, meat]"}, "data"},
		{"a field has another type", []string{"type: integer", "type: money"}, "data"},
		{"a field becomes personal", []string{"title: Goods", "personal: true, title: Goods"}, "data"},
		{"a document is renamed", []string{"plan", "sketch"}, "data"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			got := newStall(t).migrate(t, "02 10:00", edited(t, stall, tt.edits...), MigrationInput{})
			if got != tt.obstacle {
				t.Errorf("the obstacle is %q, want %q", got, tt.obstacle)
			}
		})
	}
}

// An audit counts the entries that were made from the command line, where a caller can act under any name.
func TestJournalRecordsThatAMigrationCameFromTheCommandLine(t *testing.T) {
	w := newStall(t)
	if got := w.migrate(t, "02 10:00", stall, MigrationInput{}); got != "" {
		t.Fatalf("the obstacle is %q, want none", got)
	}
	if last := w.journal[len(w.journal)-1]; last.Kind != journal.Migrated || last.Channel != journal.ChannelCommandLine {
		t.Errorf("the last entry is %q from %q, want a migration from the command line", last.Kind, last.Channel)
	}
}

func TestMigrationFollowsARenamedStepOnlyIfItIsMapped(t *testing.T) {
	w, renamed := newStall(t), edited(t, stall, "draft", "prepare")
	if got := w.migrate(t, "02 10:00", renamed, MigrationInput{}); got != "current_step" {
		t.Errorf("without a mapping, the obstacle is %q, want current_step", got)
	}
	mapped := MigrationInput{States: journal.StateMap{{From: "draft", To: "prepare"}}}
	if got := w.migrate(t, "02 10:00", renamed, mapped); got != "" || w.c.State != "prepare" {
		t.Errorf("with a mapping, the obstacle is %q and the state %s, want none and prepare", got, w.c.State)
	}
}

func TestMigrationDropsAStepOrChangesAConditionOnlyWithAWaiverThatTheJournalRecords(t *testing.T) {
	w := newStall(t)
	lenient := edited(t, stall, stallReview, "", "to: review", "to: sign", "> 100", "> 200")

	var input MigrationInput
	if got := w.migrate(t, "02 10:00", lenient, input); got != "later_step" {
		t.Errorf("without waivers, the obstacle is %q, want later_step", got)
	}
	input.States = journal.StateMap{{From: "review"}}
	if got := w.migrate(t, "02 10:00", lenient, input); got != "condition" {
		t.Errorf("with the review waived, the obstacle is %q, want condition", got)
	}
	input.WaivedConditions = []string{"draft", "sign"} // only the second is needed
	if got := w.migrate(t, "02 10:00", lenient, input); got != "" {
		t.Fatalf("with both waivers, the obstacle is %q, want none", got)
	}

	got := w.journal[len(w.journal)-1].Migration
	if !slices.Equal(got.Waived, []string{"review"}) || !slices.Equal(got.WaivedConditions, []string{"sign"}) {
		t.Errorf("the journal waives the steps %q and the conditions of %q, want review and sign",
			got.Waived, got.WaivedConditions)
	}
}

// The new version replaces the review with a new step, and the administrator waives the review.
func TestWaiverOfAStepDoesNotWaiveItsSeparationOfDuties(t *testing.T) {
	for _, tt := range []struct{ name, action, obstacle string }{
		{"the new step keeps the rule", "approve: {title: Approve, not_by: submit,", ""},
		{"the new step drops the rule", "approve: {title: Approve,", "transition"},
		{"the new step drops the rule and the name", "pass: {title: Pass,", "transition"},
	} {
		replaced := edited(t, stall, "review", "inspect", "approve: {title: Approve, not_by: submit,", tt.action)
		waiver := MigrationInput{States: journal.StateMap{{From: "review"}}}
		if got := newStall(t).migrate(t, "02 10:00", replaced, waiver); got != tt.obstacle {
			t.Errorf("%s: the obstacle is %q, want %q", tt.name, got, tt.obstacle)
		}
	}
}

// The case was received on Monday 2 March with 5 working days, so it is due on the 9th.
func TestMigrationRecalculatesARunningTimerButNeitherHidesNorCreatesLateness(t *testing.T) {
	for _, tt := range []struct{ name, limit, migrated, obstacle, wantDue string }{
		{"a longer limit", "7 working days", "03 09:00", "", "11 17:00"},
		{"a longer limit after the due date", "7 working days", "10 09:00", "", "09 17:00"},
		{"a shorter limit that is just ending", "3 working days", "05 17:00", "", "05 17:00"},
		{"a shorter limit that has passed", "3 working days", "05 17:01", "due_passed", "09 17:00"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			w := newStall(t)
			next := edited(t, stall, "5 working days", tt.limit)
			if got := w.migrate(t, tt.migrated, next, MigrationInput{}); got != tt.obstacle {
				t.Errorf("the obstacle is %q, want %q", got, tt.obstacle)
			}
			w.due(t, "legal", "2026-03-"+tt.wantDue)
		})
	}
}

// The applicant was given 10 working days to pay, until 16 March.
func TestMigrationMayGiveTheApplicantMoreTimeButNotLess(t *testing.T) {
	for limit, wantDue := range map[string]string{
		"12 working days": "2026-03-18 17:00",
		"8 working days":  "2026-03-16 17:00",
	} {
		w := newWorld(t, edited(t, accepted, "60 days", "10 working days"))
		w.doAll(t, "02 09:00 duc open", "02 09:00 duc accept", "02 10:00 duc bill")
		if got := w.migrate(t, "03 09:00", edited(t, accepted, "60 days", limit), MigrationInput{}); got != "" {
			t.Fatalf("%s: the obstacle is %q, want none", limit, got)
		}
		w.due(t, sla.StepTimer, wantDue)
	}
}

// The case is received on Monday 2 March at 09:00.
func TestMigrationRecomputesStepDueDateDerivedFromTotalTimeLimit(t *testing.T) {
	const rest = "rest of the total"
	for _, tt := range []struct {
		name, step       string
		oldDays, newDays string // the total, in working days
		isExtended       bool   // by 10 working days
		wantDue          string
	}{
		{"a longer total", rest, "2", "20", false, "30 17:00"},
		{"a shorter total", rest, "20", "2", false, "04 17:00"},
		{"the same total", rest, "2", "2", false, "04 17:00"},
		{"an extended total", rest, "2", "5", true, "23 17:00"},
		{"a shrunken share", "40 of 80 working hours", "2", "20", false, "09 09:00"},
		{"a fixed limit", "1 working day", "2", "20", false, "03 17:00"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			withTotal := func(days string) string {
				return edited(t, accepted, "3 working days", tt.step,
					"5 working days, starts", days+" working days, starts")
			}
			w := newWorld(t, withTotal(tt.oldDays))
			w.doAll(t, "02 09:00 duc open", "02 09:00 duc accept")
			if tt.isExtended {
				w.do(t, "2026-03-02 09:00", "duc verify")
			}
			if got := w.migrate(t, "02 11:00", withTotal(tt.newDays), MigrationInput{}); got != "" {
				t.Fatalf("the obstacle is %q, want none", got)
			}
			w.due(t, sla.StepTimer, "2026-03-"+tt.wantDue)
		})
	}
}
