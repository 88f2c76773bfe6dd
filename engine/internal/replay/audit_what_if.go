package replay

import (
	"cmp"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/decider"
	"github.com/motcua/motcua/engine/journal"
	"github.com/motcua/motcua/engine/sla"
)

// whatIf counts one case again without some of its acts.
type whatIf struct {
	*caseAudit
	entries []journal.Entry // with those that have fallen due, but are not written yet
	now     time.Time
	err     error // the first
}

func (ca *caseAudit) newWhatIf() *whatIf {
	w := &whatIf{caseAudit: ca, entries: ca.entries, now: calendar.Later(ca.state.KnownUntil(ca.now), ca.c.At)}

	// The result must not depend on whether timers have been processed (law 5). An ended case can only have entries
	// due from a corrected calendar.
	if !ca.c.Ended() || len(ca.history.Recalculations) > 0 {
		var due decider.Decision
		w.err = decider.DecideIn(ca.m, ca.state, ca.state.Timeline, ca.c, nil, w.now, &due)
		w.entries = slices.Concat(ca.entries, due.Entries)
	}
	return w
}

// decisiveActs returns the acts for which isWorseWithout holds, with at most one of versions, which are the acts that
// chose the case's version. If no act worsens the result when it is undone alone, it returns several that do so
// together, or nil if it finds none.
func (w *whatIf) decisiveActs(versions, others []act) []act {
	var decisive []act
	for _, other := range others {
		if w.isWorseWithout(other) {
			decisive = append(decisive, other)
		}
	}

	// Undoing any of these gives the case another version, so they are alternatives, and only the first that matters is
	// named. versionActs puts the latest first.
	for _, versionAct := range versions {
		if w.isWorseWithout(versionAct) {
			decisive = append(decisive, versionAct)
			break
		}
	}
	// Without other acts there is nothing to combine, and each version has been tried alone.
	if len(decisive) > 0 || len(others) == 0 {
		return decisive
	}

	// No act matters alone, but two may each have been enough to save the case, so that undoing one changes nothing.
	// Try all the others together, unless there is just one, and then those with one version at a time.
	if len(others) > 1 && w.isWorseWithout(others...) {
		return others
	}
	for _, versionAct := range versions {
		together := append(slices.Clip(others), versionAct)
		if w.isWorseWithout(together...) {
			return together
		}
	}
	return nil
}

// result is how a case counts in the figures, from the best to the worst.
type result int

const (
	onTime      result = iota // or uncounted
	stepOverdue               // it is on the overdue list for its present step alone
	late
)

// isWorseWithout reports whether the case would have a worse result without some acts. If the what-if fails, the
// error is kept in w.err.
func (w *whatIf) isWorseWithout(acts ...act) bool {
	var assumptions decider.Assumptions
	for _, undone := range acts {
		undone.undo(&assumptions)
	}

	runs, err := decider.WhatIf(assumptions, w.state, w.history.Case, w.entries, w.now)
	w.err = cmp.Or(w.err, err)

	// Any late run of a case timer makes the case late, and so does a late step if the procedure has no timers.
	// Otherwise only the present step of an open case counts, which is the last one.
	var actual, supposed, actualStep, supposedStep result
	for _, run := range runs {
		switch {
		case run.Timer != sla.StepTimer || len(w.m.Deadlines()) == 0:
			actual = max(actual, resultIf(run.WasLate, late))
			supposed = max(supposed, resultIf(run.WouldBeLate, late))
		case !w.c.Ended():
			actualStep = resultIf(run.WasLate, stepOverdue)
			supposedStep = resultIf(run.WouldBeLate, stepOverdue)
		}
	}
	actual = max(actual, actualStep, resultIf(w.history.Case.HasMissedLimit(), late))
	supposed = max(supposed, supposedStep)

	// No shared figure counts a confidential case, so an act that made the case confidential hides its lateness.
	becameConfidential := w.m.Confidential && assumptions.Machine != nil && !assumptions.Machine.Confidential
	if becameConfidential {
		actual = onTime
	}
	return supposed > actual
}

func resultIf(isLate bool, then result) result {
	if isLate {
		return then
	}
	return onTime
}
