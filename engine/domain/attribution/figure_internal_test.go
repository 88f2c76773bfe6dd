package attribution

import (
	"slices"
	"testing"
	"time"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/history"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/domain/sla"
)

func TestCaseCountsAsRefusedIfItLeavesApplicantWithoutResult(t *testing.T) {
	for _, c := range []struct {
		name                   string
		file                   casefile.Case
		hasRefusal, isResolved bool
		want                   int64
	}{
		{"refused", casefile.Case{Outcome: procedure.Refused}, true, true, 1},
		{"withdrawn", casefile.Case{Outcome: procedure.Withdrawn}, false, true, 1},
		{"transferred", casefile.Case{TransferredTo: journal.CaseRef{Case: "next"}}, false, true, 1},
		{"a refusal awaits collection", casefile.Case{}, true, true, 1},
		{"work goes on after a refusal", casefile.Case{}, true, false, 0},
		{"granted after a refusal", casefile.Case{Outcome: procedure.Done}, true, true, 0},
	} {
		h := &history.History{Case: &c.file}
		if c.hasRefusal {
			h.Entries = []history.Entry{{Entry: &journal.Entry{Issued: []procedure.IssuedDocument{procedure.Refusal}}}}
		}
		if c.isResolved {
			h.Resolved = atHour(1)
		}
		if got := (&Breakdown{history: h}).caseAmounts(); got != (Amounts{Count: 1, Refused: c.want}) {
			t.Errorf("%s: the case counts as %+v, want %d refused", c.name, got, c.want)
		}
	}
}

func TestOnlyChargesOfLateRequestsAreReportedForPunctualCase(t *testing.T) {
	row := Row{Requests: []*Request{
		{Number: "unread"},
		{Number: "punctual", Breakdown: &Breakdown{}},
		{Number: "late", Breakdown: &Breakdown{Missed: []sla.Miss{{}}}},
	}}
	for _, request := range row.Requests {
		row.Charges.Add(Party{Unit: "roads", Request: request.Number}, time.Hour)
	}
	if got, want := row.chargesOfLateRequests(), row.Charges[2:]; !slices.Equal(got, want) {
		t.Errorf("the reported charges are %v, want %v", got, want)
	}
}

func TestTimeThatOfficeLostInRequestCountsHereOnlyIfOfficeIsInDistrict(t *testing.T) {
	abroad := &journal.ChildRequest{InOtherDistrict: true}
	row := Row{
		Spans: []*Span{{}},
		Requests: []*Request{
			{ChildRequest: &journal.ChildRequest{}, Number: "local"},
			{ChildRequest: abroad, Number: "provincial"},
			{ChildRequest: abroad}, // it cannot be read, and so has no number
		},
		Charges: Charges{
			{Party{Unit: "land"}, time.Hour},
			{Party{Unit: "fire", Request: "local"}, 2 * time.Hour},
			{Party{Unit: "highways", Request: "provincial"}, 4 * time.Hour},
		},
	}
	want := Charges{{Party{Unit: "land"}, time.Hour}, {Party{Unit: "fire"}, 2 * time.Hour}}
	if got := row.ChargesHere(); !slices.Equal(got, want) {
		t.Errorf("the charges here are %v, want %v", got, want)
	}
}

func TestAmountsOfOneStepAndPartyAddUpInOneFigure(t *testing.T) {
	var all figures
	all.add("examine", Party{Unit: "land"}, Amounts{Count: 1})
	all.add("examine", Party{Unit: "land"}, Amounts{Overrun: time.Hour})
	want := figures{{"examine", Party{Unit: "land"}, Amounts{Count: 1, Overrun: time.Hour}}}
	if !slices.Equal(all, want) {
		t.Errorf("the figures are %v, want %v", all, want)
	}
}
