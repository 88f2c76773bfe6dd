package behaviour

import (
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/errs"
	. "github.com/motcua/motcua/engine/internal/test/testcity"
	"github.com/motcua/motcua/engine/view"
)

func (l *led) reassign(leader string, r engine.Reassignment, moved, refused int) view.Reassignment {
	l.T.Helper()
	doc, err := l.AsOfficer("ward", leader).Reassign(l.T.Context(), r)
	Must(l.T, err)
	if len(doc.Moved) != moved || len(doc.Refused) != refused {
		l.T.Fatalf("%s, %+v: %d moved and %d refused, want %d and %d", leader, r, len(doc.Moved), len(doc.Refused), moved, refused)
	}
	return doc
}

// An also signs in the office, where Binh has no role. The chair's reassignment moves only the case that Binh can take.
func TestBulkReassignmentByManagerMovesOnlyCasesThatNewAssigneeHasRoleFor(t *testing.T) {
	l := newLed(t)
	l.Load(Replaced(ledWard, "{chi: [boss]}", "{chi: [boss], an: [boss]}"))
	Must(t, l.Advance(t.Context(), Monday.AddDate(0, 0, 15)))
	o := PermitOpening("")
	o.At = time.Time{}
	signing, err := l.OpenCase(t.Context(), o)
	Must(t, err)
	l.MustDo(signing.Case, "pass", "binh", time.Time{})
	l.MustDo(signing.Case, engine.Claim, "an", time.Time{})

	for _, isDryRun := range []bool{true, false} {
		r := engine.Reassignment{From: "an", To: "binh", DryRun: isDryRun}
		if doc := l.reassign("binh", r, 0, 2); doc.Refused[0].Refusal.Code != casefile.CodeNotYours {
			t.Errorf("a colleague is told %+v", doc.Refused[0].Refusal)
		}
		doc := l.reassign("son", r, 1, 1)
		if stays := doc.Refused[0]; doc.Moved[0].ID != l.id || stays.ID != signing.Case || stays.Refusal.Code != casefile.CodeNeeds {
			t.Errorf("%s stays: %+v", stays.Number, stays.Refusal)
		}
		if assignee := *l.seenBy("son").Assignee.Officer; (assignee == "an") != isDryRun {
			t.Errorf("dry run %v: %s holds the case", isDryRun, assignee)
		}
	}
	seq := l.seenBy("son").Seq
	if l.reassign("son", engine.Reassignment{From: "an", To: "binh"}, 0, 1); l.seenBy("son").Seq != seq {
		t.Error("a repeat wrote an entry")
	}
	if _, err := l.AsOfficer("ward", "son").Reassign(t.Context(), engine.Reassignment{From: "an", To: "an"}); !errors.Is(err, errs.ErrInvalid) {
		t.Errorf("to the holder: %v", err)
	}
	l.CheckAudit()
}

func TestNewAssigneeIsNotChargedWithEarlierDelay(t *testing.T) {
	l := newLed(t)
	before := l.seenBy("son")
	l.reassign("son", engine.Reassignment{From: "an", To: "binh"}, 1, 0)
	Must(t, l.Advance(t.Context(), Monday.AddDate(0, 0, 14).Add(time.Hour)))
	after := l.seenBy("son")
	if !after.AnyOverdue || !after.Result.Due.Equal(*before.Result.Due) || !after.Step.Due.After(after.AsOf.At) {
		t.Errorf("overdue %v, result due %v, step due %v; want only a new date for the step",
			after.AnyOverdue, after.Result.Due, after.Step.Due)
	}
	if charges := asJSON(t, after.Breakdown.Steps[0].Charges); !strings.Contains(charges, `"an"`) || strings.Contains(charges, `"binh"`) {
		t.Errorf("want a charge for An, and none for Binh: %s", charges)
	}

	held := map[string]time.Duration{}
	for _, span := range after.Breakdown.Spans {
		held[Deref(Deref(span.Party).Officer)] += time.Duration(span.Seconds) * time.Second
	}
	if held["an"].Microseconds() != before.WorkingMicroseconds || held["binh"] != time.Hour {
		t.Errorf("of %d microseconds, they held it for %v", after.WorkingMicroseconds, held)
	}
	if ids := after.Findings[0].RespondentIDs; slices.Contains(ids, "binh") || !slices.Contains(ids, "an") {
		t.Error("the question about the delay went with the case")
	}
}

// The operator reassigns only the cases that the leader named as the actor may see.
func TestBulkReassignmentHidesConfidentialCasesAndSkipsExcludedOfficer(t *testing.T) {
	p := newConfidential(t, true)
	p.MustDo(p.id, engine.Claim, "an", time.Time{})
	for leader, want := range map[string]int{"son": 0, "an": 1} { // An may see it, but Binh is excluded
		doc, err := p.InDistrict("ward").Reassign(t.Context(), engine.Reassignment{Actor: leader, From: "an", To: "binh"})
		if Must(t, err); len(doc.Moved) > 0 || len(doc.Refused) != want {
			t.Errorf("%s gets %+v", leader, doc)
		}
	}
}
