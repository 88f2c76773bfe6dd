package decider

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/domain/sla"
)

// The steps of a small procedure, as migrationSource takes them.
const (
	migrationDraft  = "draft desk submit: {to: review}"
	migrationReview = "review expert approve: {to: sign}"
	migrationSign   = "sign signer sign: {to: done}"
)

// migrationSource returns the text of a procedure with the given steps, each written as "name owner transitions". A
// case starts in the first step, and every step has two working days.
func migrationSource(steps ...string) string {
	first, _, _ := strings.Cut(steps[0], " ")
	text := `language: 1
procedure: licence
version: 1
title: Licence
legal: {basis: [Law]}
roles: {desk: Desk, expert: Expert, signer: Signer}
data: {area: {type: integer, title: Area}}
open: {title: File, by: desk, needs: [area], to: ` + first + `}
states:
`
	event := regexp.MustCompile(`(\w+): \{`)
	for _, step := range steps {
		parts := strings.SplitN(step, " ", 3)
		text += fmt.Sprintf("  %s: {owner: %s, duty: Work, within: 2 working days, transitions: {%s}}\n",
			parts[0], parts[1], event.ReplaceAllString(parts[2], "$1: {title: $1, "))
	}
	return text + "  done: {title: Done, outcome: done}\n"
}

func migrationVersion(t *testing.T, steps ...string) *procedure.Machine {
	t.Helper()
	return machine(t, migrationSource(steps...))
}

// migrationFrom returns the env for migrating a case that has just reached the step "draft" of m. waived is a step
// that the case may do without, or "".
func migrationFrom(m *procedure.Machine, waived string) *env {
	c := &casefile.Case{Seq: 1, State: "draft", StateCounts: []journal.Tally{{Name: "draft", N: 1}}}
	c.Data = []journal.FieldValue{{Name: "area"}}
	request := &MigrationInput{}
	if waived != "" {
		request.States = journal.StateMap{{From: waived}}
	}
	return &env{m: m, c: c, cmd: &Command{Migration: request}}
}

func migrationEvents(transitions []*procedure.Transition) string {
	var events []string
	for _, trans := range transitions {
		events = append(events, trans.Event)
	}
	return strings.Join(events, " ")
}

func TestMigrationMayNotChangeWhoReadsACase(t *testing.T) {
	version := func(isConfidential bool, opener string) *procedure.Machine {
		m := *migrationVersion(t, migrationDraft, migrationReview, migrationSign)
		open := *m.Open
		open.By = []string{opener}
		m.Confidential, m.Open = isConfidential, &open
		return &m
	}
	for _, tt := range []struct {
		name     string
		from, to *procedure.Machine
		want     string
	}{
		{"it stays confidential", version(true, "desk"), version(true, "desk"), ""},
		{"it becomes confidential", version(false, "desk"), version(true, "desk"), "other_readers"},
		{"it is no longer confidential", version(true, "desk"), version(false, "desk"), "other_readers"},
		{"others open a confidential case", version(true, "desk"), version(true, "expert"), "other_readers"},
		{"others open an ordinary case", version(false, "desk"), version(false, "expert"), ""},
	} {
		if got, _ := migrationFrom(tt.from, "").obstacle(tt.to); got != tt.want {
			t.Errorf("%s: the obstacle is %q, want %q", tt.name, got, tt.want)
		}
	}
}

func TestMigrationMayNotTurnAnApplicationIntoAnInternalTask(t *testing.T) {
	text := migrationSource(migrationDraft, migrationReview, migrationSign)
	plain, internal := machine(t, text), machine(t, text+"internal: true\n")
	application := machine(t, strings.Replace(text, "by: desk", "by: [applicant, desk]", 1))
	for _, tt := range []struct {
		name       string
		from, to   *procedure.Machine
		hasReceipt bool
		edition    int
		want       bool
	}{
		{"an application", application, internal, false, journal.Edition9, true},
		{"an application under the rules of edition 8", application, internal, false, journal.Edition8, false},
		{"an application that stays one", application, application, true, journal.Edition9, false},
		{"a case without an applicant", plain, internal, false, journal.Edition9, false},
		{"a case with a receipt from an earlier version", plain, internal, true, journal.Edition9, true},
		{"a case that is already internal", internal, internal, true, journal.Edition9, false},
	} {
		d := migrationFrom(tt.from, "")
		d.edition, d.c.Fold.HasReceipt = tt.edition, tt.hasReceipt
		if got := d.becomesInternal(tt.to); got != tt.want {
			t.Errorf("%s: becomes internal = %v, want %v", tt.name, got, tt.want)
		}
	}
}

func TestMigrationNeedsAWaiverForAStepThatIsRemovedReassignedOrBypassed(t *testing.T) {
	const shortcut = migrationDraft + ", skip: {to: sign}"
	reviewed := func(review string) []string { return []string{migrationDraft, review, migrationSign} }
	mandatory, optional := reviewed(migrationReview), []string{shortcut, migrationReview, migrationSign}
	for _, tt := range []struct {
		name     string
		from, to []string
		isLost   bool
	}{
		{"unchanged", mandatory, mandatory, false},
		{"removed", mandatory, []string{"draft desk submit: {to: sign}", migrationSign}, true},
		{"given to another role", mandatory, reviewed("review desk approve: {to: sign}"), true},
		{"made optional", mandatory, optional, true},
		{"already optional", optional, optional, false},
		{"opened to another role", mandatory, reviewed("review expert approve: {by: [expert, desk], to: sign}"), true},
		{"opened to its own role", mandatory, reviewed("review expert approve: {by: expert, to: sign}"), false},
		{"passed by silence", mandatory, reviewed(migrationReview + ", pass: {after: expiry, to: sign}"), true},
	} {
		t.Run(tt.name, func(t *testing.T) {
			from, to := migrationVersion(t, tt.from...), migrationVersion(t, tt.to...)
			if why := migrationFrom(from, "").futureObstacle(to); why.IsZero() == tt.isLost {
				t.Errorf("without a waiver the obstacle is %q, want one = %v", why.EN, tt.isLost)
			}

			d := migrationFrom(from, "review")
			if why := d.futureObstacle(to); !why.IsZero() {
				t.Errorf("with a waiver the obstacle is %q, want none", why.EN)
			}
			if got := d.waivedSteps(to); slices.Equal(got, []string{"review"}) != tt.isLost {
				t.Errorf("the steps recorded as waived are %q, want the review = %v", got, tt.isLost)
			}
		})
	}
}

func TestMigrationKeepsConditionsAndSeparationOfDutiesOfStepsAhead(t *testing.T) {
	const (
		free    = "approve: {to: sign}"
		barred  = "approve: {not_by: submit, to: sign}"
		ifLarge = ", quick: {when: data.area > 100, to: sign}"
	)
	for _, tt := range []struct{ name, from, to, want string }{
		{"a condition is kept", free + ifLarge, free + ifLarge, ""},
		{"a condition is added", free + ", quick: {to: sign}", free + ifLarge, ""},
		{"a condition is removed", free + ifLarge, free + ", quick: {to: sign}", "condition"},
		{"a condition is changed", free + ifLarge, free + ", quick: {when: data.area > 5, to: sign}", "condition"},
		{"the drafter is now barred", free, barred, ""},
		{"the drafter is no longer barred", barred, free, "transition"},
		{"two actions are merged, and each loses its rule", barred + ifLarge, "pass: {to: sign}", "condition"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			d := migrationFrom(migrationVersion(t, migrationDraft, "review expert "+tt.from, migrationSign), "")
			to := migrationVersion(t, migrationDraft, "review expert "+tt.to, migrationSign)
			if got, why := d.obstacle(to); got != tt.want {
				t.Errorf("the obstacle is %q (%s), want %q", got, why.EN, tt.want)
			}
		})
	}
}

func TestSeparationOfDutiesFollowsAnActionOutOfAWaivedStep(t *testing.T) {
	const barred, toCheck = "review expert approve: {not_by: submit, to: sign}", "draft desk submit: {to: check}"
	moved := []string{toCheck, "check expert approve: {to: sign}", migrationSign}
	for _, tt := range []struct {
		name, review, waived string
		to                   []string
		want                 string
	}{
		{"moved to a new step", barred, "review", moved, "approve"},
		{"the step is not waived", barred, "", moved, ""},
		{"the action barred nobody", migrationReview, "review", moved, ""},
		{"renamed", barred, "review", []string{toCheck, "check expert pass: {to: sign}", migrationSign}, "pass"},
		{"it now leads elsewhere", barred, "review", []string{toCheck, "check expert approve: {to: done}"}, "approve"},
		{"in an old step", barred, "review", []string{"draft desk approve: {to: sign}", migrationSign}, "approve"},
		{"an old step has a new action", barred, "review", []string{"draft desk skip: {to: sign}", migrationSign}, ""},
	} {
		t.Run(tt.name, func(t *testing.T) {
			d := migrationFrom(migrationVersion(t, migrationDraft, tt.review, migrationSign), tt.waived)
			got := migrationEvents(d.relocatedTransitions(migrationVersion(t, tt.to...), d.m.State("review")))
			if got != tt.want {
				t.Errorf("the actions that must keep the rule are %q, want %q", got, tt.want)
			}
		})
	}
}

func TestMigrationRecognisesAnActionByItsNameOrElseItsDestination(t *testing.T) {
	from := migrationVersion(t, migrationDraft+", measure: {needs: [area]}", migrationReview, migrationSign)
	kept := migrationVersion(t, "draft desk submit: {to: sign}", migrationSign)
	renamed := migrationVersion(t, "draft desk send: {to: sign}", migrationSign)
	withoutDraft := migrationVersion(t, migrationSign)
	for _, tt := range []struct {
		name                       string
		to                         *procedure.Machine
		event, destination, waived string
		want                       string
	}{
		{"the same name", kept, "submit", "sign", "", "submit"},
		{"the same destination", renamed, "send", "review", "", "submit"},
		{"a new action that stays in the step", kept, "count", "", "", ""},
		{"a new name and destination", renamed, "send", "sign", "", ""},
		{"the old destination is waived", renamed, "send", "sign", "review", "submit"},
		{"the action that led to the waived step remains", kept, "send", "sign", "review", ""},
		{"the action's own step is gone", withoutDraft, "send", "sign", "review", ""},
	} {
		trans := &procedure.Transition{Event: tt.event, Branches: []procedure.Branch{{To: tt.destination}}}
		got := migrationEvents(migrationFrom(from, tt.waived).formerTransitions(tt.to, from.State("draft"), trans))
		if got != tt.want {
			t.Errorf("%s: %s stands for %q, want %q", tt.name, tt.event, got, tt.want)
		}
	}
}

func TestMigrationKeepsWhatEachBranchConditionDecides(t *testing.T) {
	m := migrationVersion(t, migrationDraft, migrationReview, migrationSign)
	large := &procedure.Guard{Source: "data.area > 100"}
	choice := func(to string, otherwise *procedure.Guard) *procedure.Transition {
		return &procedure.Transition{Branches: []procedure.Branch{{When: large, To: to}, {When: otherwise, To: "sign"}}}
	}
	for _, tt := range []struct {
		name   string
		trans  *procedure.Transition
		waived string
		want   bool
	}{
		{"the same destinations", choice("review", nil), "", true},
		{"another old step", choice("done", nil), "", false},
		{"no destination", choice("", nil), "", false},
		{"a new step", choice("survey", nil), "", true},
		{"the old destination is waived", choice("done", nil), "review", true},
		{"a branch gains a condition", choice("review", &procedure.Guard{Source: "data.area > 5"}), "", false},
	} {
		if got := migrationFrom(m, tt.waived).keepsConditions(choice("review", nil), tt.trans); got != tt.want {
			t.Errorf("%s: the conditions are kept = %v, want %v", tt.name, got, tt.want)
		}
	}
}

func TestSeparationOfDutiesSurvivesRenamingOnlyIfNobodyHasActedUnderTheOldName(t *testing.T) {
	from := migrationVersion(t, migrationDraft, migrationReview, migrationSign)
	to := migrationVersion(t, "draft desk send: {to: review}", migrationReview, migrationSign)
	for _, tt := range []struct {
		name, oldRule, newRule string
		submitted              int64
		want                   bool
	}{
		{"the rule has the new name", "submit", "send", 0, true},
		{"the rule names another action", "submit", "approve", 0, false},
		{"somebody has submitted", "submit", "send", 1, false},
		{"the opener is still barred", "open", "open", 0, true},
		{"the opener is no longer barred", "open", "send", 0, false},
	} {
		d := migrationFrom(from, "")
		d.c.EventCounts = []journal.Tally{{Name: "submit", N: tt.submitted}}
		if got := d.stillBars(to, &procedure.Transition{NotBy: []string{tt.newRule}}, tt.oldRule); got != tt.want {
			t.Errorf("%s: the rule survives = %v, want %v", tt.name, got, tt.want)
		}
	}
}

// The case has been submitted and is under review. The new version has no step "sign".
func TestTimerRunsAlikeAfterMigrationUnlessItsRulesDifferForThisCase(t *testing.T) {
	from := migrationVersion(t, migrationDraft, migrationReview, migrationSign)
	to := migrationVersion(t, migrationDraft, "review expert approve: {to: done}")
	type timer = procedure.Timer
	draft, review, both := []string{"draft"}, []string{"review"}, []string{"draft", "review"}
	submit, approve := []string{"submit"}, []string{"approve"}
	for _, tt := range []struct {
		name           string
		was, is        timer
		isActive, want bool
	}{
		{"a pause in a removed step", timer{PausedIn: []string{"sign"}}, timer{}, true, true},
		{"a pause is removed", timer{PausedIn: review}, timer{}, true, false},
		{"running, with another start", timer{Starts: draft}, timer{Starts: both}, true, true},
		{"stopped, with the same start", timer{Starts: draft}, timer{Starts: draft}, false, true},
		{"stopped, with another start", timer{Starts: draft}, timer{Starts: both}, false, false},
		{"stopped by this step", timer{Starts: draft, Stops: review}, timer{Stops: review}, false, true},
		{
			"stopped, and an action would have restarted it",
			timer{Starts: draft}, timer{Starts: draft, StartTransitions: submit}, false, false,
		},
		{"not started yet", timer{StartTransitions: submit}, timer{StartTransitions: approve}, true, false},
	} {
		d := migrationFrom(from, "")
		d.c.State = "review"
		d.c.StateCounts = casefile.Increment(d.c.StateCounts, "review")
		d.c.EventCounts = casefile.Increment(nil, "submit")
		d.c.Timers = []sla.Timer{{Name: "legal", Active: tt.isActive}}
		tt.was.Name, tt.is.Name = "legal", "legal"
		if got := d.runsAlike(&tt.was, &tt.is, to); got != tt.want {
			t.Errorf("%s: the timer runs alike = %v, want %v", tt.name, got, tt.want)
		}
	}
}

func TestFieldKeepsItsValuesInMigrationOnlyIfTheNewDeclarationAcceptsThem(t *testing.T) {
	kinds := func(values ...string) *procedure.Field { return &procedure.Field{Type: procedure.Enum, Values: values} }
	text := &procedure.Field{Type: procedure.String}
	for _, tt := range []struct {
		name    string
		was, is *procedure.Field
		want    bool
	}{
		{"a choice is added", kinds("shop"), kinds("shop", "house"), true},
		{"a choice is removed", kinds("shop", "house"), kinds("shop"), false},
		{"another type", text, &procedure.Field{Type: procedure.Integer}, false},
		{"it becomes personal data", text, &procedure.Field{Type: procedure.String, Personal: true}, false},
		{"the new version lacks it", text, nil, false},
		{"the old version lacks it", nil, text, false},
	} {
		if got := acceptsOldValues(tt.was, tt.is); got != tt.want {
			t.Errorf("%s: the values are accepted = %v, want %v", tt.name, got, tt.want)
		}
	}
}
