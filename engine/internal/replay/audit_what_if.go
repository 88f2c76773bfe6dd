package replay

import (
	"cmp"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/decider"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/sla"
)

// whatIf finds out whether a case would have been late without certain acts. An act is an intervention that can give a
// case more time, such as a calendar change, a data correction or a switch to another procedure version. The audit
// reports such an act only if it made a difference.
type whatIf struct {
	caseAudit *caseAudit
	entries   []journal.Entry // the journal, followed by entries that are due but not written yet
	now       time.Time
	err       error // the first error of any recalculation
}

func (ca *caseAudit) newWhatIf() *whatIf {
	w := &whatIf{caseAudit: ca, entries: ca.entries, now: calendar.Later(ca.state.KnownUntil(ca.now), ca.c.At)}

	// Add the entries that are due, because the result must not depend on whether timers have been processed yet (law
	// 5). For an ended case, only a corrected calendar can make entries due.
	if !ca.c.Ended() || len(ca.history.Recalculations) > 0 {
		var due decider.Decision
		w.err = decider.DecideIn(ca.m, ca.state, ca.state.Timeline, ca.c, nil, w.now, &due)
		w.entries = slices.Concat(ca.entries, due.Entries)
	}
	return w
}

// decisiveActs returns the acts that saved the case from counting as late. versions holds the candidates that
// determined the case's procedure version, and others holds the rest. The result has at most one act from versions.
//
// It tests each act by checking how the case would have fared without it. If no single act made a difference, it
// returns a group of acts that did so together, or nil if it finds no such group.
func (w *whatIf) decisiveActs(versions, others []act) []act {
	var decisive []act
	for _, other := range others {
		if w.isWorseWithout(other) {
			decisive = append(decisive, other)
		}
	}

	// Undoing any of these acts gives the case a different version, so they are alternatives. Report only the first
	// that matters. versionActs puts the latest first.
	for _, versionAct := range versions {
		if w.isWorseWithout(versionAct) {
			decisive = append(decisive, versionAct)
			break
		}
	}
	// A group can include only one choice of version, so without other acts there is no group to try.
	if len(decisive) > 0 || len(others) == 0 {
		return decisive
	}

	// Undoing any single act made no difference. But if two acts were each enough to save the case, only undoing both
	// shows it. So undo the whole second list at once: first alone, and then together with each choice of version.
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

// result says how late a case is for the purpose of statistics. A greater value is worse.
type result int

const (
	onTime      result = iota // on time, or excluded from statistics
	stepOverdue               // only the current step is overdue
	late
)

// isWorseWithout reports whether the case would count as more seriously late if the given acts had not happened. For
// example, it returns true if the case is on time only because a holiday was added. Errors are saved in w.err, which
// the caller must check.
func (w *whatIf) isWorseWithout(acts ...act) bool {
	var assumptions decider.Assumptions
	for _, undone := range acts {
		undone.undo(&assumptions)
	}

	runs, err := decider.WhatIf(assumptions, w.caseAudit.state, w.caseAudit.history.Case, w.entries, w.now)
	w.err = cmp.Or(w.err, err)

	// Rate the case twice: as it is (actual), and without the acts (supposed).
	//
	//   - If the procedure has no time limit for the whole case, any late step makes the case late.
	//   - If it has one, missing that limit makes the case late. An open case also gets a rating for its current step,
	//     which comes last in this loop and overwrites the earlier steps.
	var actual, supposed, actualStep, supposedStep result
	for _, run := range runs {
		switch {
		case run.IsInner: // missing it would not have made the case late
		case run.Timer != sla.StepTimer || len(w.caseAudit.m.Deadlines()) == 0:
			actual = max(actual, resultIf(run.WasLate, late))
			supposed = max(supposed, resultIf(run.WouldBeLate, late))
		case !w.caseAudit.c.Ended():
			actualStep = resultIf(run.WasLate, stepOverdue)
			supposedStep = resultIf(run.WouldBeLate, stepOverdue)
		}
	}
	actual = max(actual, actualStep, resultIf(w.caseAudit.history.Case.HasMissedLimit(), late))
	supposed = max(supposed, supposedStep)

	// Ordinary statistics exclude confidential cases, so an act that made the case confidential has hidden any
	// lateness.
	becameConfidential := w.caseAudit.m.Confidential && assumptions.Machine != nil && !assumptions.Machine.Confidential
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
