package casefile_test

import (
	"cmp"
	"errors"
	"testing"
	"time"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/domain/sla"
)

// The timers of consultingCase are due on Friday 6 March.
var friday = march(6, 17)

// consultingCase returns the case 0010 after its first three entries. It is a child of the case "parent". Its request
// "open" is unanswered, and its request "ended" has an answer. Its timer "legal" is running, and "draft" has stopped.
func consultingCase(t *testing.T) *casefile.Case {
	t.Helper()
	c := new(casefile.Case)
	for _, e := range []journal.Entry{
		{
			Kind: journal.Opened, To: "consult",
			Opening:       &journal.Opening{Case: "0010", Version: 1, Parent: journal.CaseRef{Case: "parent"}},
			ChildRequests: []journal.ChildRequest{{ID: "open", Name: "fire"}, {ID: "ended", Name: "tax"}},
			TimerChanges: []sla.Change{
				{Timer: "legal", Kind: sla.Start, Run: 1, Due: friday},
				{Timer: "draft", Kind: sla.Start, Run: 1, Due: friday},
			},
		},
		{Kind: journal.ChildEnded, Child: journal.RelativeEvent{ID: "ended"}},
		{Kind: journal.Stayed, TimerChanges: []sla.Change{{Timer: "draft", Kind: sla.Stop}}},
	} {
		if err := applyNext(c, e); err != nil {
			t.Fatal(err)
		}
	}
	return c
}

// applyNext applies e as the next entry of c, on 3 March at 09:00.
func applyNext(c *casefile.Case, e journal.Entry) error {
	e.Seq, e.At = c.Seq+1, march(3, 9)
	return casefile.Apply(c, &e)
}

// An entryTest is an entry for consultingCase, and whether Apply must accept it.
type entryTest struct {
	name    string
	entry   journal.Entry
	isValid bool
}

func checkEntries(t *testing.T, tests []entryTest) {
	t.Helper()
	for _, tt := range tests {
		err := applyNext(consultingCase(t), tt.entry)
		if _, isRejected := errors.AsType[*casefile.FoldError](err); isRejected == tt.isValid {
			t.Errorf("%s: Apply() = %v, want valid = %v", tt.name, err, tt.isValid)
		}
	}
}

func TestApplyRejectsTheOpeningOfAnotherCase(t *testing.T) {
	for _, tt := range []struct {
		id, district string
		isValid      bool
	}{{"0010", "ward", true}, {"0011", "ward", false}, {"0010", "town", false}} {
		opening := journal.Entry{
			Kind: journal.Opened, To: "check", Opening: &journal.Opening{Case: tt.id, District: tt.district},
		}
		if err := applyNext(&casefile.Case{ID: "0010", District: "ward"}, opening); (err == nil) != tt.isValid {
			t.Errorf("opening %s of %s as 0010 of ward: Apply() = %v, want valid = %v",
				tt.id, tt.district, err, tt.isValid)
		}
	}
}

func TestApplyRejectsAMessageThatItsSenderCannotHaveSent(t *testing.T) {
	from := func(sender string, kind journal.Kind) journal.Entry {
		return journal.Entry{Kind: kind, Child: journal.RelativeEvent{ID: sender}}
	}
	checkEntries(t, []entryTest{
		{"an open child ends", from("open", journal.ChildEnded), true},
		{"a child ends twice", from("ended", journal.ChildEnded), false},
		{"a stranger ends", from("stranger", journal.ChildEnded), false},
		{"an ended child is reopened", from("ended", journal.ChildReopened), true},
		{"an open child is reopened", from("open", journal.ChildReopened), false},
		{"a stranger is reopened", from("stranger", journal.ChildReopened), false},
		{"the parent sends a notice", from("parent", journal.Notified), true},
		{"a child replies to a notice", from("open", journal.Notified), true},
		{"a stranger sends a notice", from("stranger", journal.Notified), false},
		{"nobody sends a notice", from("", journal.Notified), false},
	})
}

func TestApplyRejectsAChangeThatATimerCannotHaveHad(t *testing.T) {
	change := func(timer string, kind sla.Kind) journal.Entry {
		return journal.Entry{Kind: journal.Stayed, TimerChanges: []sla.Change{{Timer: timer, Kind: kind}}}
	}
	checkEntries(t, []entryTest{
		{"a running timer pauses", change("legal", sla.Pause), true},
		{"a stopped timer pauses", change("draft", sla.Pause), false},
		{"an unknown timer pauses", change("other", sla.Pause), false},
		{"a stopped timer is recounted", change("draft", sla.Recalculate), true},
		{"a running timer is recounted", change("legal", sla.Recalculate), false},
		{"a timer is inherited from no case", change("other", sla.Inherit), false},
		{"a timer migrates without its case", change("legal", sla.Migrate), false},
	})
}

func TestApplyRejectsACorrectionThatIsMalformedOrWasNotRequested(t *testing.T) {
	const request, thisEntry = journal.CorrectionRequested, 4
	correction := func(kind journal.Kind, event string, requestSeq int64) journal.Entry {
		return journal.Entry{Kind: kind, Correction: &journal.Correction{Event: event, Request: requestSeq}}
	}
	checkEntries(t, []entryTest{
		{"a request", correction(request, journal.EventVoid, thisEntry), true},
		{"a request with another entry's number", correction(request, journal.EventVoid, thisEntry-1), false},
		{"a request for a transition", correction(request, "sign", thisEntry), false},
		{"a correction that needs no request", correction(journal.Corrected, journal.EventCorrect, 0), true},
		{"an answer to no request", correction(journal.Corrected, journal.EventCorrect, 2), false},
		{"a correction that says nothing", journal.Entry{Kind: journal.Corrected}, false},
		{"a reopening of an open case", correction(journal.Reopened, journal.EventReopen, 0), false},
	})
}

func TestApplyRejectsAMigrationThatChangesMoreThanTheVersionAndItsOpenLimits(t *testing.T) {
	migration := func(e journal.Entry) journal.Entry {
		e.Kind, e.Migration = journal.Migrated, cmp.Or(e.Migration, &journal.Migration{From: 1, Version: 2})
		return e
	}
	due := func(timer string, due time.Time) journal.Entry {
		return migration(journal.Entry{TimerChanges: []sla.Change{{Timer: timer, Kind: sla.Migrate, Due: due}}})
	}
	checkEntries(t, []entryTest{
		{"only the version", migration(journal.Entry{}), true},
		{"from another version", migration(journal.Entry{Migration: &journal.Migration{From: 3}}), false},
		{"a running timer gets a new date", due("legal", march(9, 17)), true},
		{"a stopped timer keeps its date", due("draft", friday), true},
		{"a stopped timer gets a new date", due("draft", march(9, 17)), false},
		{"the state", migration(journal.Entry{To: "sign"}), false},
		{"the outcome", migration(journal.Entry{Outcome: procedure.Done}), false},
		{"a value", migration(journal.Entry{Data: []journal.FieldValue{{Name: "area"}}}), false},
		{"a document", migration(journal.Entry{Documents: []journal.Document{{Name: "deed"}}}), false},
		{"a result", migration(journal.Entry{Issued: []procedure.IssuedDocument{procedure.Result}}), false},
		{"the unit", migration(journal.Entry{Assignee: journal.Assignee{Unit: "works"}}), false},
		{"the role", migration(journal.Entry{Assignee: journal.Assignee{Role: "head"}}), false},
		{"the officer", migration(journal.Entry{Assignee: journal.Assignee{Officer: "binh"}}), false},
	})
}

func TestApplyRejectsARulingUnlessItCoversAPastPeriodOrRevokesAnEarlierEntry(t *testing.T) {
	yesterday, now := march(2, 9), march(3, 9)
	ruling := func(r journal.Ruling) journal.Entry { return journal.Entry{Kind: journal.Ruled, Ruling: &r} }
	checkEntries(t, []entryTest{
		{"a period that has just ended", ruling(journal.Ruling{From: yesterday, To: now}), true},
		{"a period that is not over", ruling(journal.Ruling{From: yesterday, To: march(3, 10)}), false},
		{"a period without a start", ruling(journal.Ruling{To: now}), false},
		{"an empty period", ruling(journal.Ruling{From: now, To: now}), false},
		{"a revocation of the first entry", ruling(journal.Ruling{Revokes: 1}), true},
		{"a revocation of itself", ruling(journal.Ruling{Revokes: 4}), false},
		{"a revocation that charges a unit", ruling(journal.Ruling{Revokes: 3, Charge: "works"}), false},
		{"a ruling that says nothing", journal.Entry{Kind: journal.Ruled}, false},
	})
}
