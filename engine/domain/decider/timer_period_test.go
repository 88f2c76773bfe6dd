package decider

import (
	"strings"
	"testing"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
)

// For the notation of times and commands, see world_test.go.

// noticeProcedure takes objections for 7 days, and grants nothing before they are over.
const noticeProcedure = `language: 1
procedure: notice
version: 1
title: Close a footpath
legal: {basis: [Sample]}
roles: {desk: Desk}
timers:
  legal: {title: Time limit, basis: [Sample], within: 28 days}
  comment: {title: Time to comment, basis: [Sample], within: 7 days, deadline: false}
open: {title: File, by: desk, to: work}
states:
  work:
    owner: desk
    duty: Examine
    within: 28 days
    transitions:
      object: {title: Take an objection, when: "!clocks.comment.expired"}
      prolong: {title: Allow more comments, at_most: 1, extends: {comment: 7 days}}
      grant: {title: Grant, when: clocks.comment.expired, to: done}
      drop: {title: Drop, to: dropped}
  done: {title: Done, outcome: done}
  dropped: {title: Dropped, outcome: refused}
`

func TestExpiryOfPublicCommentPeriodDoesNotMakeCaseLate(t *testing.T) {
	w := newWorld(t, noticeProcedure)
	w.do(t, "2026-03-02 09:00", "dao open")
	end := w.c.DeclaredTimer("comment").Due
	if status := casefile.StatusOf(w.m, w.c); status.DueTimer == "comment" || w.c.ResultTimer().Name != "legal" {
		t.Errorf("the case is due by %q, and its result by %q", status.DueTimer, w.c.ResultTimer().Name)
	}

	w.refused(t, "2026-03-09 16:00", "dao grant", casefile.CodeGuard)
	w.do(t, "2026-03-09 16:00", "dao object")
	w.refused(t, "2026-03-10 09:00", "dao object", casefile.CodeGuard)

	expiry := w.journal[len(w.journal)-1]
	if expiry.Kind != journal.Expired || expiry.Deadline.Class != journal.WaitOver || !expiry.Deadline.Due.Equal(end) {
		t.Errorf("the end of the period is recorded as %s %+v", expiry.Kind, expiry.Deadline)
	}
	if w.c.IsOverdue(w.m) {
		t.Error("the case is overdue")
	}

	w.do(t, "2026-03-10 09:00", "dao grant")
	if w.c.HasMissedLimit() || w.c.HasLateWork() {
		t.Error("the case ended late")
	}
}

func TestExtendingWaitingPeriodDoesNotMoveStepDueDate(t *testing.T) {
	w := newWorld(t, noticeProcedure)
	w.do(t, "2026-03-02 09:00", "dao open")
	stepDue := w.c.StepTimer.Due

	w.do(t, "2026-03-10 09:00", "dao prolong")
	if !w.c.StepTimer.Due.Equal(stepDue) {
		t.Errorf("the step is due %v, and was due %v", w.c.StepTimer.Due, stepDue)
	}
	w.refused(t, "2026-03-16 16:00", "dao grant", casefile.CodeGuard)
	w.do(t, "2026-03-17 09:00", "dao grant")
}

func TestExtendingWaitingPeriodDoesNotLengthenLaterStep(t *testing.T) {
	w := newWorld(t, surveyedWithPeriod("comment: 10 working days"))
	w.do(t, "2026-03-02 09:00", "duc open")
	w.do(t, "2026-03-02 10:00", "duc more")

	w.do(t, "2026-03-03 09:00", "duc pass")
	w.due(t, "visit", "2026-03-09 17:00") // its own four days from Tuesday
}

func TestStepDueDateIgnoresWaitingPeriodWhenExtensionIsCorrected(t *testing.T) {
	w := extended(t, surveyedWithPeriod("legal: 10 working days, comment: 10 working days"))
	w.replaceExtension(t, "2026-03-03 09:00", workingDaysOf("legal", 1))
	w.due(t, "visit", "2026-03-09 17:00")
}

// surveyedWithPeriod returns the procedure surveyed, with a period that is as long as its steps. Its transition "more"
// extends the given timers.
func surveyedWithPeriod(extends string) string {
	const period = "  comment: {title: Comments, basis: [Law], within: 4 working days, deadline: false}\n"
	return strings.NewReplacer("open: {", period+"open: {", "legal: 10 working days", extends).Replace(surveyed)
}
