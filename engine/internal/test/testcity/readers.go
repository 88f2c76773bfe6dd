package testcity

import (
	"cmp"
	"context"
	"slices"
	"testing"
	"time"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/decider"
	"github.com/motcua/motcua/engine/domain/finding"
	"github.com/motcua/motcua/engine/domain/history"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/sla"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/convert/presenter"
	"github.com/motcua/motcua/engine/internal/storage/record"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
)

// ReadCase is a function that loads a case in the form that queries use to build their responses.
type ReadCase func(context.Context, store.Key) (*presenter.Case, error)

// CompareReaders fails the test if different parts of the engine disagree on when a case is due, or on whether it was
// late. It compares the case's own state, its time breakdown, the explanations of its due dates, the overdue list,
// reports and printed forms. It then does the same for each child case.
func CompareReaders(ctx context.Context, t testing.TB, read ReadCase, district, id string) {
	c, err := read(ctx, record.CaseKey(district, id))
	Must(t, err)

	r := readers{t: t, Case: c}
	r.compareVerdicts()
	r.compareProofs()
	r.compareOverdueList()
	r.compareControlSheet()
	if len(c.File.Timers) > 0 { // these two checks need a timer that the procedure declares
		r.compareReports()
		r.compareWhatIf()
	}

	for _, child := range c.File.Children {
		if isOpened := c.History.Relatives[child.ID].History != nil; isOpened {
			CompareReaders(ctx, t, read, cmp.Or(child.District, district), child.ID)
		}
	}
}

// readers holds one case while [CompareReaders] checks it. A reader is a part of the engine that says when the case is
// due or whether it is late, such as a report or a printed form. Each compare method checks that one reader agrees with
// the others.
type readers struct {
	Case *presenter.Case
	t    testing.TB
}

// agrees fails the test if one part of the engine is wrong about whether the case was late at the given time. The
// reader argument names that part, and isLate is its answer. The right answer comes from the case's time breakdown, the
// record of who used how much time.
func (r readers) agrees(reader string, isLate bool, at time.Time) {
	missed := r.Case.Breakdown().Missed
	if want := len(missed) > 0 && missed[0].Due.Before(at); isLate != want {
		r.t.Errorf("%s: late by %v is %t, but %t in the time breakdown", reader, at, isLate, want)
	}
}

// compareVerdicts checks that three parts of the engine agree on whether the case is late. They are the case's own
// state, its time breakdown, and the status of the first due date given to the applicant. It also checks that the
// applicant and the office are shown the same first due date.
func (r readers) compareVerdicts() {
	h := r.Case.History
	r.agrees("the case", h.Case.HasMissedLimit(), h.Until)
	if original := h.OriginalDue(); original != nil {
		r.agrees("the original due date", original.Status == casefile.OriginalDueLate, h.Until)
		if shown := r.Case.Progress().OriginalDue; shown == nil || !shown.Equal(original.Given) {
			r.t.Errorf("the original due date is %v for the applicant, but %v for the office", shown, original.Given)
		}
	}
}

// compareReports checks that reports agree with the case's time breakdown on whether the case was late. It tries a
// reporting period that ends now, and periods that end one second before each journal entry.
func (r readers) compareReports() {
	ends := []time.Time{r.Case.History.Until}
	for _, entry := range r.Case.History.Entries {
		ends = append(ends, entry.At.Add(-time.Second))
	}

	for _, end := range ends {
		if row := finding.RowOf(r.Case.History, finding.NotReplaced, time.Time{}, end); row.IsCounted() {
			r.agrees("the report", row.IsLate || row.RemainsLate(), end)
		}
	}
}

// compareWhatIf tests [decider.WhatIf], which recomputes a case's timers as if some entries had not happened. It asks
// WhatIf to leave out only an entry that does not exist. Nothing is undone, so the result must agree with the case's
// real lateness.
func (r readers) compareWhatIf() {
	h := r.Case.History
	var entries []journal.Entry
	for _, entry := range h.Entries {
		entries = append(entries, *entry.Recorded)
	}
	runs, err := decider.WhatIf(decider.Assumptions{Without: []int64{0}}, r.Case.ConfigLog, h.Case, entries, h.Until)
	Must(r.t, err)

	var wasLate, wouldBeLate bool
	var lastStep decider.WhatIfRun
	for _, run := range runs {
		if run.Timer == sla.StepTimer {
			lastStep = run
			continue
		}
		if run.IsInner {
			continue
		}
		wasLate = wasLate || run.WasLate
		wouldBeLate = wouldBeLate || run.WouldBeLate
	}

	// If the case replaces a voided case, it may be late because of a timer run in the voided case. WhatIf cannot see
	// that run, because it is not in this journal.
	if isReplacement := len(h.Case.Predecessor.Timers) > 0; wasLate || !isReplacement {
		r.agrees("the what-if", wasLate, h.Until)
	}
	if r.Case.Breakdown().IsLate() {
		return
	}
	if wouldBeLate {
		r.t.Error("what-if analysis: the on-time case would be late, although nothing was undone")
	}
	if !h.Case.Ended() && lastStep.WasLate != lastStep.WouldBeLate {
		r.t.Errorf("the what-if: the step is %+v, although nothing was undone", lastStep)
	}
}

// compareProofs checks that, for each of the case's timers, the step-by-step calculation shown to users arrives at the
// due date that is displayed.
func (r readers) compareProofs() {
	dues, err := r.Case.Dues("")
	Must(r.t, err)

	for _, due := range dues {
		if due.Proof == nil {
			continue
		}
		shown := cmp.Or(due.Due, &time.Time{})
		proved := cmp.Or(due.Proof.Due, &time.Time{})
		if !shown.Equal(*proved) {
			r.t.Errorf("the proof: %s is due at %v, but %v is shown", due.Name, proved, shown)
		}
	}
}

// compareOverdueList checks that the engine shows a case as overdue only for a due date that has really passed:
//
//   - The summary of a top-level case says "overdue" exactly when its result is past due.
//   - The summary of a child case never says so.
//   - The list of overdue cases shows a timer and a date. The date is a past due date of that timer.
func (r readers) compareOverdueList() {
	summary := r.Case.Summary()
	due := summary.Result.RunningDue()
	if due != nil && summary.Result.Overdue != (due.Before(r.Case.Now) && summary.Parent == nil) {
		r.t.Errorf("the summary: overdue is %t at %v, but the case is due at %v", summary.Result.Overdue, r.Case.Now, due)
	}
	if !summary.AnyOverdue {
		return
	}

	listed := r.Case.Overdue()
	timer := r.Case.File.Timer(listed.Limit)
	isListed := func(past sla.PastLimit) bool {
		isOfStep := past.Run == timer.Run || past.Seq == Deref(r.Case.File.MissedTurn()).Seq
		return isOfStep && past.Due.Equal(listed.PassedAt)
	}
	isOfTimer := timer != nil && (timer.Due.Equal(listed.PassedAt) || slices.ContainsFunc(timer.Past, isListed))
	if !isOfTimer || listed.PassedAt.After(r.Case.Now) {
		r.t.Errorf("the overdue list: %v is no passed due date of the timer %q", listed.PassedAt, listed.Limit)
	}
}

// compareControlSheet checks the case's control sheet, a printed form that lists each handover between units. The sheet
// must not mark a handover as "Early" if the case's time breakdown shows that the step was already overdue.
func (r readers) compareControlSheet() {
	h := r.Case.History
	sheet, _ := r.Case.Slip(view.SlipControl, 0) // every case has a control sheet
	for i, row := range sheet.Handovers {
		if early := i18n.T("Early"); row.Result != early.EN && row.Result != early.VI {
			continue
		}

		to := h.HoldingPeriods[history.Units][i+1]
		for _, span := range r.Case.Breakdown().Spans {
			isHandedOver := span.Visit != nil && span.Visit.Case == h.Case.ID && span.Entry == to.Seq-1
			if isHandedOver && !span.Visit.Due.IsZero() && to.At.After(span.Visit.Due) {
				r.t.Errorf("the control sheet: early at %v, but due at %v", to.At, span.Visit.Due)
			}
		}
	}
}
