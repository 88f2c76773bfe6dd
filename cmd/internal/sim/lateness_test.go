package sim

import (
	"slices"
	"time"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/sla"
	"github.com/motcua/motcua/engine/view"
)

// lateness is the invariant that no correction or migration hides that a case or a step was late. A correction gains
// time only if a head has confirmed it and the record of the original due date shows it. A migration makes no
// transition. A closure never makes an ended case late, and does not change its original due dates.
type lateness struct {
	lateSteps int // in the time breakdowns after the previous step
}

// isDelay reports whether a finding says that a case was late. Its period ends at the missed due date.
func isDelay(f view.Finding) bool { return f.Indicator == "overdue" }

// isLastingDelay reports whether a finding blames one party for at least eight hours of delay. A finding about a
// smaller share may disappear, because it is reported only while that share is at least a fifth of the total.
func isLastingDelay(f view.Finding) bool {
	return isDelay(f) && len(f.Parties) == 1 && f.WorkingSeconds >= 8*3600
}

func (l *lateness) afterStep(w *world) {
	var isCorrected, isAnyExcused bool
	for _, label := range sortedKeys(w.cases) {
		before, after, entries := w.before[label], w.cases[label], w.newEntries(label)
		if before == nil || before.ID != after.ID || len(entries) == 0 {
			continue
		}
		has := func(kind journal.Kind) bool {
			return slices.ContainsFunc(entries, func(e view.Entry) bool { return e.Kind == kind })
		}
		// A voided duplicate counts nowhere, and a closure, a later receipt or an earlier result may refute a delay.
		isExcused := has(journal.Voided) || has(journal.Retracted) ||
			after.History[len(after.History)-1].Calendar != before.History[len(before.History)-1].Calendar
		isExcused = isExcused || (has(journal.ReceivedEarlier) || has(journal.ReadyEarlier)) && shortensWork(w, after.ID, entries[0].Seq)
		// An office that reopens its answer takes over the overrun that the requesting case has had since that answer.
		// An overrun that was nobody's may become part of the wait for that office.
		isPassedToOffice := has(journal.ChildReopened) && chargedOverrunOf(after) >= chargedOverrunOf(before)
		// Any answer, even a mistaken one, lets the step count an extension that was granted during the wait.
		isFreedByAnswer := has(journal.ChildEnded) && isOverrunOnlyNobodys(before)
		isAnyExcused = isAnyExcused || isExcused || isPassedToOffice || isFreedByAnswer
		isCorrected = isCorrected || slices.ContainsFunc(entries, func(e view.Entry) bool { return e.Correction != nil || e.Migration != nil })
		if !isExcused && len(before.Breakdown.Shares) > 0 && len(after.Breakdown.Shares) == 0 {
			w.fail("case %s is no longer late by its account", label)
		}
		for _, f := range filter(before.Findings, isLastingDelay) {
			// A parent that returns to its wait counts its timers again, and records in new entries those that have run
			// out.
			isRecounted := has(journal.Reopened)
			isSame := func(g view.Finding) bool {
				isItsLoop := g.Indicator == "ping-pong" && !g.From.After(f.From)
				return isItsLoop || isDelay(g) && (isRecounted || !g.To.After(f.To))
			}
			if !isExcused && !slices.ContainsFunc(after.Findings, isSame) {
				w.fail("the delay that entry %d of case %s records is no longer reported", slices.Max(f.Entries), label)
			}
		}
		if w.step().action() == "migrate" {
			isMoved := before.StateTitle != after.StateTitle || before.Assignee.Unit != after.Assignee.Unit
			if isMoved || before.AnyOverdue && !after.AnyOverdue {
				w.fail("a migration moves case %s, or makes it punctual", label)
			}
		}
	}
	lateSteps := countLateSteps(w)
	if isCorrected && !isAnyExcused && lateSteps < l.lateSteps {
		w.fail("a correction or migration lowers the number of late steps from %d to %d", l.lateSteps, lateSteps)
	}
	l.lateSteps = lateSteps
}

// shortensWork reports whether the entry seq of a case, or a later one, corrects a time of receipt to a later one, or
// the time of the result to an earlier one.
func shortensWork(w *world, id string, seq int64) (found bool) {
	w.fold(id, func(e *journal.Entry, _ *casefile.Case) {
		found = found || e.Seq >= seq && (e.PostponesReceipt() || !e.StatedReady().IsZero())
	})
	return found
}

// overrunOf returns the total overrun of a case's steps, in seconds.
func overrunOf(c *view.CaseDetail) (seconds int64) {
	for _, row := range c.Breakdown.Steps {
		seconds += row.OverrunSeconds
	}
	return seconds
}

// chargedOverrunOf returns the part of [overrunOf] that is charged to somebody.
func chargedOverrunOf(c *view.CaseDetail) (seconds int64) {
	for _, row := range c.Breakdown.Steps {
		seconds += row.OverrunSeconds
		for _, charge := range row.Charges {
			if charge.Party.Kind == view.PartyProcedure {
				seconds -= charge.Seconds
			}
		}
	}
	return seconds
}

// isOverrunOnlyNobodys reports whether a case has an overrun, none of which is charged to anybody.
func isOverrunOnlyNobodys(c *view.CaseDetail) bool {
	return overrunOf(c) > 0 && chargedOverrunOf(c) == 0
}

// countLateSteps returns the number of steps with an overrun in the time breakdowns of all cases.
func countLateSteps(w *world) (n int) {
	for _, c := range w.cases {
		for _, row := range c.Breakdown.Steps {
			if row.Step != nil && row.AllowedSeconds != nil && row.OverrunSeconds > 0 {
				n++
			}
		}
	}
	return n
}

func (*lateness) atEnd(w *world) {
	for _, label := range sortedKeys(w.cases) {
		// open becomes the last state in which the case was open
		c, open := w.readCase(w.cases[label].ID), &casefile.Case{}
		last := open
		var ledger casefile.OriginalDueLedger
		w.fold(c.ID, func(e *journal.Entry, after *casefile.Case) {
			ledger.Step(after, e)
			if e.Correction != nil && e.Child.ID == "" && !last.Ended() && hidesLaterDue(&ledger, e, last, after) {
				w.fail("the later due date in entry %d of case %s is not deducted", e.Seq, label)
			}
			if e.Correction != nil && !e.Kind.IsAnnotation() && e.Child.ID == "" { // what a relative passes on is checked there
				checkCorrection(w, &c, e, open, after)
			}
			if e.Kind == journal.Recomputed && last.Ended() {
				checkRecount(w, label, e, last, after)
			}
			if last = after.Clone(); !last.Ended() {
				open = last
			}
		})
	}
}

// hidesLaterDue reports whether an entry has postponed the legal due date without the ledger recording a postponement
// attested by the office.
func hidesLaterDue(ledger *casefile.OriginalDueLedger, e *journal.Entry, before, after *casefile.Case) bool {
	was, is := before.Timer("legal"), after.Timer("legal")
	if was == nil || is == nil || was.Due.IsZero() || !is.Due.After(was.Due) || replacesFirstDue(before, was, is) {
		return false
	}

	isOfEntry := func(d journal.Postponement) bool {
		return d.Entry == e.Seq && d.To.Equal(is.Due) && d.AttestedBy == journal.AttestedByOffice
	}
	return !slices.ContainsFunc(ledger.OriginalDues, func(p journal.OriginalDue) bool {
		return slices.ContainsFunc(p.Postponements, isOfEntry)
	})
}

// replacesFirstDue reports whether a timer of c has a new first due date in place of one that preceded the receipt.
func replacesFirstDue(c *casefile.Case, was, is *sla.Timer) bool {
	return was.Limit.IsDated() && was.FirstDue.Before(c.Arrived) && !is.FirstDue.Equal(was.FirstDue)
}

// expiredAtOnce reports whether t depends on a date that had passed when it was entered in c.
func expiredAtOnce(c *casefile.Case, t *sla.Timer) bool {
	expiry := c.Fold.OwnExpiry(t)
	return t.Limit.IsDated() && expiry != nil && expiry.At.Sub(expiry.Due) > time.Second
}

// checkRecount checks what a corrected calendar did to the timers of an ended case.
func checkRecount(w *world, label string, e *journal.Entry, before, after *casefile.Case) {
	if !before.HasLateWork() {
		w.fail("entry %d recounts case %s, which was never late", e.Seq, label)
	}
	for i, was := range before.Timers {
		if is := &after.Timers[i]; is.Due.Before(was.Due) || is.Expired && !was.Expired || !is.FirstDue.Equal(was.FirstDue) {
			w.fail("entry %d of case %s changes the timer %s from %+v to %+v", e.Seq, label, was.Name, was, *is)
		}
	}
}

// checkCorrection checks what an entry that carries out a correction did to the time limits.
func checkCorrection(w *world, c *view.CaseDetail, e *journal.Entry, before, after *casefile.Case) {
	label, x := w.labels[c.ID], e.Correction
	isConfirmed := x.Request > 0 && e.Actor != x.By || x.Alone
	switch {
	case !isConfirmed && e.Kind != journal.Corrected:
		w.fail("no head confirmed entry %d of case %s", e.Seq, label)
	case x.Alone && !x.Ready.IsZero():
		w.fail("no second person confirmed the time of the result in entry %d of case %s", e.Seq, label)
	case after.Ended(), e.PostponesReceipt(), !x.Ready.IsZero(), e.Kind == journal.Reopened && shortensWork(w, c.ID, e.TakesBack):
		return
	}
	isBackdated := after.Arrived.Before(before.Arrived) // by this entry or, if it reopens the case, by one after the end
	for _, name := range []string{"legal", sla.StepTimer} {
		was, is := before.Timer(name), after.Timer(name)
		if was == nil || is == nil {
			continue
		}
		isLater := !was.Due.IsZero() && (is.Due.IsZero() || is.Due.After(was.Due)) || is.Limit.N > was.Limit.N
		movesFirstDue := is.FirstDue.After(was.FirstDue) || !isBackdated && !is.FirstDue.Equal(was.FirstDue)
		switch {
		case movesFirstDue && !replacesFirstDue(before, was, is):
			w.fail("entry %d of case %s moves the first due date of %s from %v to %v", e.Seq, label, name, was.FirstDue, is.FirstDue)
		case was.Expired && (isLater || !is.Expired) && !expiredAtOnce(before, was):
			w.fail("entry %d of case %s gives the expired limit %s more time", e.Seq, label, name)
		case isLater && (e.Kind != journal.Corrected || !isConfirmed):
			w.fail("entry %d of case %s moves the due date of %s later, unconfirmed", e.Seq, label, name)
		}
	}
}
