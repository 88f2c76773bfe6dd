package casefile

import (
	"slices"
	"testing"

	"github.com/motcua/motcua/engine/domain/journal"
)

func TestRulingMustCoverAPastPeriodOrRevokeAnEarlierEntry(t *testing.T) {
	from, now := march(2, 9), march(4, 9)
	for _, tt := range []struct {
		name    string
		kind    journal.Kind
		ruling  *journal.Ruling
		isValid bool
	}{
		{"a note", journal.Noted, nil, true},
		{"a note with a ruling", journal.Noted, &journal.Ruling{From: from, To: now}, false},
		{"a ruling that says nothing", journal.Ruled, nil, false},
		{"a period that has just ended", journal.Ruled, &journal.Ruling{From: from, To: now}, true},
		{"a period without a start", journal.Ruled, &journal.Ruling{To: now}, false},
		{"an empty period", journal.Ruled, &journal.Ruling{From: from, To: from}, false},
		{"a period that is not over", journal.Ruled, &journal.Ruling{From: from, To: march(4, 10)}, false},
		{"a revocation of the first entry", journal.Ruled, &journal.Ruling{Revokes: 1}, true},
		{"a revocation of no entry", journal.Ruled, &journal.Ruling{Revokes: -1}, false},
		{"a revocation of itself", journal.Ruled, &journal.Ruling{Revokes: 5}, false},
		{"a revocation that blames a unit", journal.Ruled, &journal.Ruling{Revokes: 4, Charge: "works"}, false},
	} {
		problem := checkRulingEntry(&journal.Entry{Seq: 5, At: now, Kind: tt.kind, Ruling: tt.ruling})
		if (problem == "") != tt.isValid {
			t.Errorf("%s: the problem is %q, want valid = %v", tt.name, problem, tt.isValid)
		}
	}
}

func TestReminderEndsWhenTheCaseChangesHandsAndARepeatedPromptReplacesTheEarlierOne(t *testing.T) {
	holder := journal.Assignee{Unit: "works", Officer: "an"}
	vacant, merged := journal.Assignee{Unit: "works"}, journal.Assignee{Unit: "land", Officer: "an"}
	for name, tt := range map[string]struct {
		entry journal.Entry
		want  []int64 // 1 is a reminder to An, 2 a question to An, and 3 a question to Ba
	}{
		"a warning":               {journal.Entry{Kind: journal.Warned, Assignee: holder}, []int64{1, 2, 3}},
		"an automatic move":       {journal.Entry{Kind: journal.Moved, Assignee: holder}, []int64{2, 3}},
		"the officer left":        {journal.Entry{Kind: journal.Reorganised, Assignee: vacant}, []int64{2, 3}},
		"the unit merged":         {journal.Entry{Kind: journal.Reorganised, Assignee: merged}, []int64{2, 3}},
		"a reminder to Ba":        {journal.Entry{Seq: 4, Kind: journal.Reminded, Officer: "ba"}, []int64{2, 3, 4}},
		"a second question to An": {journal.Entry{Seq: 4, Kind: journal.Asked, Officer: "an"}, []int64{1, 3, 4}},
	} {
		c := Case{Assignee: holder, Prompts: []Prompt{
			{Seq: 1, Kind: journal.Reminded, Officer: "an"},
			{Seq: 2, Kind: journal.Asked, Officer: "an"},
			{Seq: 3, Kind: journal.Asked, Officer: "ba"},
		}}
		c.applySupervision(&tt.entry)
		var got []int64
		for _, prompt := range c.Prompts {
			got = append(got, prompt.Seq)
		}
		if !slices.Equal(got, tt.want) {
			t.Errorf("after %s, the open prompts are %v, want %v", name, got, tt.want)
		}
	}
}

func TestReminderAsksNobodyForAnExplanation(t *testing.T) {
	c := Case{Prompts: []Prompt{{Kind: journal.Reminded, Officer: "an"}}}
	if c.IsAsked("an") {
		t.Error("an officer who was only reminded counts as asked to explain")
	}
}

func TestAnswerToAFindingInvolvesItsAuthorsAndTheOfficersThatItNames(t *testing.T) {
	var c Case
	finding := journal.Question{Parties: []journal.Assignee{{Unit: "works"}, {Unit: "land", Officer: "chi"}}}
	c.applySupervision(&journal.Entry{
		Seq: 4, Kind: journal.Answered, Actor: "ba", For: "an", Questions: []journal.Question{finding},
	})
	want := []OpenAnswer{{4, journal.Answered, "an"}, {4, journal.Answered, "ba"}, {4, journal.Answered, "chi"}}
	if !slices.Equal(c.Fold.Answers, want) {
		t.Errorf("the open answers are %v, want %v", c.Fold.Answers, want)
	}
}
