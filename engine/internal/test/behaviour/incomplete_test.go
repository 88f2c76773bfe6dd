package behaviour

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/domain/procedure"
	. "github.com/motcua/motcua/engine/internal/test/testcity"
	"github.com/motcua/motcua/procedures"
)

// stallPermit is received by the desk, and examined by an officer of another unit.
const stallPermit = `
language: 1
procedure: permit
version: 1
title: Stall
legal: {basis: [Law]}
follows: one-stop-3
online: %t
within: 3 working days
documents: {form: Form, plan: Plan}
needs: [form, plan]
steps:
  check: {owner: officer, duty: Check, within: 2 working days}
  sign: {owner: signer, duty: Sign, within: 1 working day, decides: true}
`

const stallWard = `
language: 1
district: ward
calendar: vietnam
units:
  desk: {title: Desk, head: an, officers: {an: [one_stop], binh: [one_stop]}}
  office: {title: Office, head: dung, officers: {chi: [officer], dung: [signer]}}
roles: {one_stop: [desk], officer: [office], signer: [office]}
procedures: {permit: {version: 1}}
`

func cityRunningStalls(t *testing.T, permit string) *City {
	c := OpenCity(t, engine.Config{
		Store:      memory.New(memory.Config{Virtual: true}),
		Calendars:  procedures.Calendar,
		Procedures: func(string) ([]byte, error) { return []byte(permit), nil },
	})
	Must(t, c.Advance(t.Context(), Monday.Add(-3*time.Hour)))
	c.Load(stallWard)
	Must(t, c.Advance(t.Context(), Monday))
	return c
}

// withoutThePlan is an opening of a stall that lacks its plan.
func withoutThePlan() engine.Opening {
	input := map[string]any{"form": engine.OnPaper, engine.KeyLacks: "plan", engine.KeyReason: "Left at home"}
	return engine.Opening{Procedure: "permit", Command: engine.Command{ID: "visit", Input: input}}
}

func TestOpeningIncompleteApplicationIssuesRequestForMissingDocuments(t *testing.T) {
	for _, isOnline := range []bool{false, true} {
		c := cityRunningStalls(t, fmt.Sprintf(stallPermit, isOnline))
		desk := c.AsOfficer("ward", "binh")

		opened, err := desk.OpenCase(t.Context(), withoutThePlan())
		Must(t, err)
		entries := c.Entries("ward", opened.Case)
		request := entries[len(entries)-1]
		if !slices.Contains(request.Issued, procedure.SupplementRequest) || !slices.Equal(request.Lacks, []string{"plan"}) {
			t.Fatalf("online %t: the last entry is %+v", isOnline, request)
		}

		again, err := desk.OpenCase(t.Context(), withoutThePlan())
		if err != nil || !again.Replayed || len(c.Entries("ward", opened.Case)) != len(entries) {
			t.Errorf("online %t: a retry: %v", isOnline, err)
		}

		supplied := engine.Command{Event: "supplied"}
		if got := badInputs(ErrOf(desk.Do(t.Context(), opened.Case, supplied))); got != "plan:missing" {
			t.Errorf("online %t: without the plan: %s", isOnline, got)
		}
		Must(t, ErrOf(desk.Do(t.Context(), opened.Case, WithInput(supplied, "plan", engine.OnPaper))))
		if state := c.Row("ward", opened.Case).State; state != "check" {
			t.Errorf("online %t: the case is in %s", isOnline, state)
		}
		c.CheckAudit()
	}
}

func TestIncompleteApplicationCanBeOpenedWithBackdatedTimeOfReceipt(t *testing.T) {
	c := cityRunningStalls(t, fmt.Sprintf(stallPermit, false))
	opening := withoutThePlan()
	opening.Received = "2026-03-02T08:00"

	opened, err := c.AsOfficer("ward", "binh").OpenCase(t.Context(), opening)
	Must(t, err)
	if row := c.Row("ward", opened.Case); row.State != "supplement" {
		t.Errorf("the case is in %s", row.State)
	}
	c.CheckAudit()
}

func TestIncompleteCaseIsNotOpenedIfMissingDocumentsCannotBeRequested(t *testing.T) {
	c := cityRunningStalls(t, `
language: 1
procedure: permit
version: 1
title: Stall
legal: {basis: [Law]}
roles: {one_stop: Desk}
documents: {form: Form, plan: Plan}
open: {title: File, by: one_stop, needs: [form, plan], to: check}
states:
  check:
    owner: one_stop
    duty: Check
    within: 1 working day
    transitions:
      look: {title: Look}
      ask: {title: Ask, when: count.look > 0, needs: [reason, lacks], issues: supplement_request, to: wait}
      pass: {title: Pass, to: done}
  wait:
    owner: one_stop
    duty: Wait
    waits_for: applicant
    within: 5 days
    transitions:
      supplied: {title: Supplied, to: check}
      lapse: {title: Lapse, after: expiry, to: lapsed}
  done: {title: Done, outcome: done}
  lapsed: {title: Lapsed, outcome: lapsed}
`)

	if _, err := c.AsOfficer("ward", "binh").OpenCase(t.Context(), withoutThePlan()); RefusalCode(err) != "guard" {
		t.Errorf("got %v", err)
	}
	if cases := c.Rows("ward"); len(cases) != 0 {
		t.Errorf("there are %d cases", len(cases))
	}
}

func TestFormForIncompleteApplicationRequiresMissingDocumentListAndReason(t *testing.T) {
	c := cityRunningStalls(t, fmt.Sprintf(stallPermit, false))
	options, err := c.AsOfficer("ward", "binh").OpeningOptions(t.Context(), withoutThePlan())
	Must(t, err)

	var required []string
	for _, field := range options.Options[0].Form {
		if field.Required {
			required = append(required, field.Name)
		}
	}
	if got := strings.Join(required, " "); got != "form lacks reason" || !options.Options[0].Possible {
		t.Errorf("it requires %q, and has the refusal %+v", got, options.Options[0].Refusal)
	}
}

func TestOpeningCaseRejectsReasonLongerThan4000Characters(t *testing.T) {
	c := cityRunningStalls(t, fmt.Sprintf(stallPermit, false))
	desk := c.AsOfficer("ward", "binh")
	opening := withoutThePlan()

	opening.Input[engine.KeyReason] = strings.Repeat("ế", 4001)
	if got := badInputs(ErrOf(desk.OpenCase(t.Context(), opening))); got != "reason:invalid" {
		t.Errorf("got %q", got)
	}
	opening.Input[engine.KeyReason] = strings.Repeat("ế", 4000)
	Must(t, ErrOf(desk.OpenCase(t.Context(), opening)))
	c.CheckAudit()
}
