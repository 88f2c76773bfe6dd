package casefile

import (
	"testing"

	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/loop"
	"github.com/motcua/motcua/engine/domain/procedure"
)

func TestCaseStartsWithTheLoopsThatItsApplicationMadeBetweenDistricts(t *testing.T) {
	c := Case{District: "ward"}
	c.Predecessor.EarlierCases = []journal.EarlierCase{
		{CaseRef: journal.CaseRef{District: "ward"}, Outcome: procedure.Transferred},
		{CaseRef: journal.CaseRef{District: "town"}, Outcome: procedure.Transferred},
	}
	c.followPath(&journal.Entry{Kind: journal.Opened, To: "check"})
	if c.Path.Loops != 1 {
		t.Errorf("%d loops, want 1", c.Path.Loops)
	}
}

func TestCaseIsOutForASupplementOnlyAfterATransitionThatWaitsForDocuments(t *testing.T) {
	const applicant = procedure.WaitsForApplicant
	lacks, request := []string{"deed"}, []procedure.IssuedDocument{procedure.SupplementRequest}
	for _, tt := range []struct {
		name string
		e    journal.Entry
		want bool
	}{
		{"documents are named", journal.Entry{Kind: journal.Moved, Wait: applicant, Lacks: lacks}, true},
		{"a request is issued", journal.Entry{Kind: journal.Moved, Wait: applicant, Issued: request}, true},
		{"a wait for something else", journal.Entry{Kind: journal.Moved, Wait: applicant}, false},
		{"the work goes on", journal.Entry{Kind: journal.Moved, Lacks: lacks}, false},
		{"incomplete at the opening", journal.Entry{Kind: journal.Opened, Wait: applicant, Lacks: lacks}, false},
	} {
		var c Case
		c.followPath(&tt.e)
		if got := c.Fold.isOutForSupplement; got != tt.want {
			t.Errorf("%s: out for a supplement = %v, want %v", tt.name, got, tt.want)
		}
	}
}

func TestWayBackToAnEarlierUnitIsALoopUnlessAReorganisationOrASupplementCausesIt(t *testing.T) {
	for _, tt := range []struct {
		name  string
		kind  journal.Kind
		isOut bool // for a supplement
		want  int
	}{
		{"a transition", journal.Moved, false, 1},
		{"a reorganisation", journal.Reorganised, false, 0},
		{"a transition that brings a supplement", journal.Moved, true, 0},
		{"a forward while a supplement is on its way", journal.Forwarded, true, 1},
	} {
		c := Case{State: "check", Fold: FoldState{isOutForSupplement: tt.isOut}}
		c.Path.Places = []loop.Place{{Step: "check", Unit: "land"}, {Step: "check", Unit: "works"}}
		c.followPath(&journal.Entry{Kind: tt.kind, To: "check", Assignee: journal.Assignee{Unit: "land"}})
		if c.Path.Loops != tt.want {
			t.Errorf("%s: %d loops, want %d", tt.name, c.Path.Loops, tt.want)
		}
	}
}

func TestCaseKeepsComingBackUntilItGainsANewValueOtherThanByAReturn(t *testing.T) {
	area := func(n int64) []journal.FieldValue {
		return []journal.FieldValue{{Name: "area", Value: procedure.Value{Int: n}}}
	}
	rehashed := []journal.FieldValue{{Name: "owner", Commitment: journal.Commitment{2}}}
	for _, tt := range []struct {
		name string
		e    journal.Entry
		want bool
	}{
		{"a new value", journal.Entry{Data: area(60)}, false},
		{"the same value", journal.Entry{Data: area(50)}, true},
		{"the same personal value with a new salt", journal.Entry{Data: rehashed, Unchanged: []string{"owner"}}, true},
		{"a new value with a return", journal.Entry{Data: area(60), Handover: journal.Handover{ReturnNumber: 1}}, true},
	} {
		c := Case{Data: area(50), Fold: FoldState{bareLoops: 2}}
		c.followProgress(&tt.e)
		if got := c.KeepsComingBack(); got != tt.want {
			t.Errorf("%s: KeepsComingBack() = %v, want %v", tt.name, got, tt.want)
		}
	}
}

func TestOnlyAHeadHandsACaseDownAndOnlyToOfficersOfTheSameDivision(t *testing.T) {
	for _, tt := range []struct {
		from, to string
		want     bool
	}{
		{"head@land", "officer@land", true},
		{"head@land", "officer@works", false},
		{"head@land", "signer@land", false},
		{"signer@land", "officer@land", false},
		{"head", "officer", false},
	} {
		c := Case{Assignee: journal.Assignee{Role: tt.from}}
		if got := c.HandsDownTo(tt.to); got != tt.want {
			t.Errorf("from %s: HandsDownTo(%s) = %v, want %v", tt.from, tt.to, got, tt.want)
		}
	}
}
