package attribution

import (
	"testing"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/history"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/loop"
	"github.com/motcua/motcua/engine/domain/procedure"
)

func TestOnlyOfficersReturnOfOpenCaseIsPass(t *testing.T) {
	for _, c := range []struct {
		name   string
		entry  journal.Entry
		before casefile.Case
	}{
		{name: "by a timeout", entry: journal.Entry{Actor: journal.Engine}},
		{name: "for the applicant", entry: journal.Entry{Actor: "em", For: journal.Applicant}},
		{name: "that ends the case", entry: journal.Entry{Actor: "em", Outcome: procedure.Refused}},
		{name: "of an ended case", entry: journal.Entry{Actor: "em"}, before: casefile.Case{Outcome: procedure.Done}},
	} {
		c.entry.Kind = journal.Moved
		r := passReader{History: &history.History{}}
		if r.read(&history.Entry{Entry: &c.entry, Before: &c.before, Route: history.SentBack}); len(r.list) > 0 {
			t.Errorf("a return %s is the pass %+v", c.name, r.list)
		}
	}
}

func TestOnlyStandingAgreementOrObjectionAnswersRequest(t *testing.T) {
	h := &history.History{Case: &casefile.Case{Children: []casefile.Child{
		{ID: "opinion", EndedSeq: 5}, {ID: "steps", EndedSeq: 5, IsSteps: true}, {ID: "reopened"},
	}}}

	for _, c := range []struct {
		name, id                         string
		kind                             journal.Kind
		outcome                          procedure.Outcome
		isSilence, isAnswer, isObjection bool
	}{
		{"an agreement", "opinion", journal.ChildEnded, procedure.Done, false, true, false},
		{"an objection", "opinion", journal.ChildEnded, procedure.Refused, false, true, true},
		{"a refusal in delegated steps", "steps", journal.ChildEnded, procedure.Refused, false, true, false},
		{"silence", "opinion", journal.ChildEnded, procedure.Done, true, false, false},
		{"a withdrawal", "opinion", journal.ChildEnded, procedure.Withdrawn, false, false, false},
		{"an ending that was undone", "reopened", journal.ChildEnded, procedure.Refused, false, false, false},
		{"the transition that follows", "opinion", journal.Moved, procedure.Refused, false, false, false},
	} {
		e := &history.Entry{Entry: &journal.Entry{
			Seq: 5, Kind: c.kind, IsSilence: c.isSilence, Child: journal.RelativeEvent{ID: c.id, Outcome: c.outcome},
		}}
		isAnswer, isObjection := answeredBy(h, e) != nil, objectedBy(h, e) != nil
		if isAnswer != c.isAnswer || isObjection != c.isObjection {
			t.Errorf("%s is an answer: %t, and an objection: %t; want %t and %t",
				c.name, isAnswer, isObjection, c.isAnswer, c.isObjection)
		}
	}
}

func TestOptionalOpinionsAreComparedByOfficeAndOthersByName(t *testing.T) {
	const optional = "licence--" + procedure.AdvisoryRequest
	ask := func(procedure, name, unit string) *casefile.Child {
		return &casefile.Child{Procedure: procedure, Name: name, District: "ward", Unit: unit}
	}
	r := passReader{History: &history.History{Case: &casefile.Case{District: "ward"}}}

	for _, c := range []struct {
		name string
		a, b *casefile.Child
		want bool
	}{
		{"two names for one unit", ask(optional, "works", "works"), ask(optional, "ward:works", "works"), true},
		{
			"a required opinion of another unit",
			ask("licence--fire", "fire", "fire"), ask("licence--fire", "fire", "police"), true,
		},
		{
			"an optional and a required one",
			ask(optional, "police", "police"), ask("licence--fire", "fire", "police"), false,
		},
	} {
		if r.isSameQuestion(c.a, c.b) != c.want || r.isSameQuestion(c.b, c.a) != c.want {
			t.Errorf("%s: the question is the same: %t, want %t", c.name, !c.want, c.want)
		}
	}
}

func TestHoldingBeginsWhenCaseReachesAnotherUnitOrOffice(t *testing.T) {
	tax := journal.Office{Name: "tax"}
	for _, c := range []struct {
		name     string
		from, to journal.Assignee
		want     bool
	}{
		{"a colleague", journal.Assignee{Unit: "land", Officer: "an"}, journal.Assignee{Unit: "land"}, false},
		{"an office", journal.Assignee{Unit: "land"}, journal.Assignee{Unit: "land", Office: tax}, true},
		{
			"another unit that waits for the office",
			journal.Assignee{Unit: "land", Office: tax}, journal.Assignee{Unit: "works", Office: tax}, true,
		},
	} {
		e := &history.Entry{Entry: &journal.Entry{Assignee: c.to}, Before: &casefile.Case{Assignee: c.from}}
		if got := new(Pass).beginsWith(e); got != c.want {
			t.Errorf("handing the case to %s begins a holding: %t, want %t", c.name, got, c.want)
		}
	}
}

func TestDisputeConsistsOfOneUnitsReturns(t *testing.T) {
	by := func(kind loop.Kind, unit string) *Pass { return &Pass{Kind: kind, By: Participant{Unit: unit}} }
	if by(loop.SendBack, "board").isSameDispute(by(loop.SendBack, "land")) {
		t.Error("the returns of two units are one dispute")
	}
	if by(loop.Forward, "land").isSameDispute(by(loop.Forward, "land")) {
		t.Error("two forwards are a dispute")
	}
}

// The case already has a public area and a personal number.
func TestOnlyNewFileOrChangedValueProvesWork(t *testing.T) {
	number := func(hash byte) []journal.FieldValue {
		return []journal.FieldValue{{Name: "number", Commitment: journal.Commitment{hash}}}
	}
	area := []journal.FieldValue{{Name: "area"}}
	plan := []journal.Document{{Name: "plan", Files: "plan.pdf"}}
	onPaper := []journal.Document{{Name: "plan"}}

	for _, c := range []struct {
		name                    string
		entry                   journal.Entry
		isPass, isNew, isProven bool
	}{
		{name: "a file", entry: journal.Entry{Documents: plan}, isNew: true, isProven: true},
		{name: "the same file", entry: journal.Entry{Documents: plan, Unchanged: []string{"plan"}}},
		{name: "a document on paper", entry: journal.Entry{Documents: onPaper}, isNew: true},
		{name: "a file with a pass", entry: journal.Entry{Documents: plan}, isPass: true},
		{
			name:  "a file with an apology",
			entry: journal.Entry{Documents: plan, Issued: []procedure.IssuedDocument{procedure.Apology}},
		},
		{name: "a file with a refused action", entry: journal.Entry{Documents: plan, Kind: journal.RefusedByPolicy}},
		{name: "a file in an erasure", entry: journal.Entry{Documents: plan, Kind: journal.Erased}},
		{
			name:  "a file from delegated steps",
			entry: journal.Entry{Documents: plan, Child: journal.RelativeEvent{IsSteps: true}},
		},
		{name: "the same value", entry: journal.Entry{Data: area}},
		{
			name:  "a first value",
			entry: journal.Entry{Data: []journal.FieldValue{{Name: "plot"}}}, isNew: true, isProven: true,
		},
		{
			name:  "a personal value",
			entry: journal.Entry{Data: number(2), Rules: journal.Edition8}, isNew: true, isProven: true,
		},
		{
			name:  "a personal value in an old journal",
			entry: journal.Entry{Data: number(2), Rules: journal.Edition7}, isNew: true,
		},
		{
			name:  "a personal value and a file in an old journal",
			entry: journal.Entry{Data: number(2), Documents: plan}, isNew: true, isProven: true,
		},
	} {
		opening := &journal.Entry{Data: append(number(1), area...)}
		r := passReader{History: &history.History{Entries: []history.Entry{{Entry: opening}, {Entry: &c.entry}}}}
		if c.isPass {
			r.list = []Pass{{Seq: 2}}
		}
		if isNew, isProven := r.news(); isNew[1] != c.isNew || isProven[1] != c.isProven {
			t.Errorf("%s is new: %t, and proves work: %t; want %t and %t",
				c.name, isNew[1], isProven[1], c.isNew, c.isProven)
		}
	}
}

func TestEntryWithValueOrDocumentCouldShowWork(t *testing.T) {
	for name, entry := range map[string]*journal.Entry{
		"a value":    {Data: []journal.FieldValue{{Name: "area"}}},
		"a document": {Documents: []journal.Document{{Name: "plan"}}},
	} {
		if !takesInput(history.Entry{Entry: entry}) {
			t.Errorf("an entry with %s could not show any work", name)
		}
	}
}
