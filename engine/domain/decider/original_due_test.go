package decider

import (
	"slices"
	"testing"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
)

// For the notation of times and commands, see world_test.go.

func TestDueDateLedgerTreatsApplicantEntrySentWithReceiptCodeAsAttestedByOffice(t *testing.T) {
	for channel, want := range map[journal.Channel]journal.Attester{journal.ChannelService: journal.AttestedByApplicant, journal.ChannelReceipt: journal.AttestedByOffice} {
		var ledger casefile.OriginalDueLedger
		sent := journal.Entry{Kind: journal.Stayed, Actor: journal.Applicant, Channel: channel, At: at("2026-03-02 10:00")}
		complete := journal.Entry{Kind: journal.Supplied, Actor: journal.Engine, At: sent.At}
		for _, e := range []*journal.Entry{&sent, &complete} {
			if got := ledger.Step(&casefile.Case{}, e); got != want {
				t.Errorf("%s through %s is vouched for by %s, want %s", e.Kind, channel, got, want)
			}
		}
	}
}

// permitWithWaits pauses its timer in three kinds of wait.
const permitWithWaits = `
language: 1
procedure: waits
version: 1
title: Permit
legal: {basis: [Law]}
roles: {desk: Desk}
data: {place: {type: district, title: Place}}
documents: {plan: Plan}
timers: {legal: {title: Limit, basis: [Law], within: 10 working days, paused_in: [asked, posting, consult]}}
open: {title: File, by: desk, needs: [place], to: work}
states:
  work:
    owner: desk
    duty: Examine
    within: 10 working days
    transitions:
      ask: {title: Ask, needs: [reason, lacks], at_most: 1, issues: supplement_request, to: asked}
      post: {title: Post, to: posting}
      consult: {title: Consult, to: consult}
      extend: {title: Extend, at_most: 1, extends: {legal: 2 working days}}
      sign: {title: Sign, issues: result, to: done}
  asked:
    owner: desk
    duty: Wait for documents
    waits_for: applicant
    within: 30 days
    transitions: {supplied: {title: Supplied, by: [applicant, desk], needs: [plan], to: work}}
  posting:
    owner: desk
    duty: Keep the notice posted
    waits_for: date
    within: 2 working days
    transitions: {posted: {title: Posted, after: expiry, to: work}, resume_work: {title: Resume work, to: work}}
  consult:
    owner: desk
    duty: Wait for the other district
    waits_for: child
    within: 3 working days
    opens: {inquiry: {at: place, within: 2 working days}}
    transitions:
      answered: {title: Answered, after: all children, to: work}
      go_on: {title: No answer, after: expiry, to: work}
  done: {title: Done, outcome: done}
`

// attesters returns who vouches for each postponement of the case's original due date.
func (w *world) attesters(t *testing.T) (all []journal.Attester) {
	t.Helper()
	var c casefile.Case
	var ledger casefile.OriginalDueLedger
	for i := range w.journal {
		if err := casefile.Apply(&c, &w.journal[i]); err != nil {
			t.Fatal(err)
		}
		ledger.Step(&c, &w.journal[i])
	}
	for _, postponement := range ledger.OriginalDues[0].Postponements {
		all = append(all, postponement.AttestedBy)
	}
	return all
}

func TestPostponementIsAttestedByWhoeverCanConfirmThatItWasReal(t *testing.T) {
	const ask = "03 09:00 duc ask reason=x lacks=plan"
	const applicant, office = journal.AttestedByApplicant, journal.AttestedByOffice
	type attesters = []journal.Attester
	for _, tt := range []struct {
		name     string
		commands []string
		want     attesters
	}{
		{"the applicant sends a document", []string{ask, "04 09:00 applicant supplied plan"}, attesters{applicant}},
		{"the desk records a document", []string{ask, "04 09:00 duc supplied plan"}, attesters{office}},
		{
			"the office asks for the document again",
			[]string{
				ask, "04 09:00 applicant supplied plan",
				"04 10:00 duc ask reason=x lacks=plan", "05 09:00 applicant supplied plan",
			},
			attesters{applicant, office},
		},
		{"the office extends the limit", []string{"03 09:00 duc extend"}, attesters{office}},
		{"a posting runs out", []string{"03 09:00 duc post"}, attesters{journal.AttestedByProcedure}},
		{"a posting is cut short", []string{"03 09:00 duc post", "04 09:00 duc resume_work"}, attesters{office}},
		{"another district stays silent", []string{"03 09:00 duc consult"}, attesters{journal.AttestedByProcedure}},
	} {
		w := newWorld(t, permitWithWaits)
		w.do(t, "2026-03-02 09:00", "duc open place=hill")
		w.doAll(t, tt.commands...)
		w.sweep(t, "2026-03-10 09:00")
		if got := w.attesters(t); !slices.Equal(got, tt.want) {
			t.Errorf("%s: the postponements are attested by %q, want %q", tt.name, got, tt.want)
		}
	}
}

func TestAnswerAttestsAPostponementOnlyIfItComesFromAnotherDistrict(t *testing.T) {
	for place, want := range map[string]journal.Attester{
		"hill": journal.AttestedByOtherDistrict,
		"d1":   journal.AttestedByOffice,
	} {
		w := newWorld(t, permitWithWaits)
		w.doAll(t, "02 09:00 duc open place="+place, "03 09:00 duc consult")
		w.answer(t, "2026-03-04 09:00", "inquiry", procedure.Done)
		if got := w.attesters(t); !slices.Equal(got, []journal.Attester{want}) {
			t.Errorf("%s answers: the postponements are attested by %q, want %s", place, got, want)
		}
	}
}
