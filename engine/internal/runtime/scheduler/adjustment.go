package scheduler

import (
	"slices"
	"time"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/history"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/organisation"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/domain/sla"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/store"
)

// Adjustment describes how a change to a district's configuration, such as a reorganisation or a new holiday, affects
// one case.
type Adjustment struct {
	District     string           // the district that stores the case
	Case, Number string           // the case's id and its public number
	From, To     journal.Assignee // the assignee before and after; equal if the case was not reassigned
	// Dues lists the running timers whose due dates have changed.
	Dues []MovedDue
	// Retracted lists the time limits that the case had missed, but meets under the corrected calendar.
	Retracted []MovedDue
	// IsConfidential reports whether the case's procedure version is confidential.
	IsConfidential bool

	// The remaining fields are set only in a dry run.

	// Leave is a newly recorded leave of absence that will delay the case, or nil.
	Leave *organisation.Leave
	// Blocked is a transition that nobody can take during that leave, or nil.
	Blocked *procedure.Transition
	// IsVacant reports that the assigned unit loses its last officer in the case's role, or its last officer who can
	// take one of the case's transitions.
	IsVacant bool
	// Due is the case's next due date after the change, or zero.
	Due time.Time
}

// MovedDue describes a timer whose due date was recalculated, for example because a holiday was added to the calendar.
// From is the old due date, and To is the new due date.
type MovedDue struct {
	Timer    string    // the timer's name, or sla.StepTimer for the time limit of the current step
	Title    i18n.Text // the timer's title; empty for sla.StepTimer
	From, To time.Time
}

// Adjustments reports how configuration changes have affected a case, by examining the case's new journal entries. It
// finds reassignments, moved due dates, and missed deadlines that now count as met. Pass the case as it was before
// those entries.
//
// Entries dated before the given time are not reported. That lets a dry run report only its proposed change, even if
// the case is catching up on earlier changes too.
func Adjustments(
	m *procedure.Machine, row *store.Row, c *casefile.Case, entries []journal.Entry, since time.Time,
) (adjustments []Adjustment) {
	assignee := c.Assignee
	for i := range entries {
		entry := &entries[i]
		previous := assignee
		assignee = entry.Assignee

		// Only a Reorganised or Recomputed entry records a configuration change. It may be followed by Retracted
		// entries, which withdraw missed deadlines; retractedDues examines those.
		isByConfigLog := entry.Kind == journal.Reorganised || entry.Kind == journal.Recomputed
		if !isByConfigLog || entry.At.Before(since) {
			continue
		}

		a := Adjustment{
			District:       row.District,
			Case:           row.Case.String(),
			Number:         row.Number.String(),
			From:           previous,
			To:             assignee,
			Dues:           movedDues(m, entry),
			Retracted:      retractedDues(m, c, entry, entries[i+1:]),
			IsConfidential: m.Confidential,
		}
		// A case records a new calendar even if no due date changes. That is not worth reporting.
		if a.From != a.To || len(a.Dues) > 0 || len(a.Retracted) > 0 {
			adjustments = append(adjustments, a)
		}
	}
	return adjustments
}

// movedDues returns the running timers whose due dates a journal entry has changed because of a calendar correction.
func movedDues(m *procedure.Machine, e *journal.Entry) (dues []MovedDue) {
	for _, t := range e.TimerChanges {
		if t.Kind != sla.Recompute || t.Due.Equal(t.OldDue) {
			continue
		}
		dues = append(dues, movedDue(m, &t))
	}
	return dues
}

// retractedDues returns the deadlines that a case had missed, but meets after a calendar correction. For example, a
// past day is declared a holiday, which moves a due date by one day.
//
// Pass the case as it was before the correction, the journal entry that records the correction, and the entries after
// that one.
func retractedDues(
	m *procedure.Machine, c *casefile.Case, e *journal.Entry, following []journal.Entry,
) (dues []MovedDue) {
	for _, change := range e.TimerChanges {
		if history.EndsLateness(c, &change) || isExpiryRetracted(e, &change, following) {
			dues = append(dues, movedDue(m, &change))
		}
	}
	return dues
}

// isExpiryRetracted reports whether a calendar correction has made a timer no longer overdue. Pass the journal entry
// that records the correction, its effect on the timer, and the entries after it.
//
// The correction is followed by a Retracted entry, with the same timestamp, if it withdraws the timer's expiry. If the
// new due date has passed too, a further entry records the expiry again. So the last of these entries decides the
// result.
func isExpiryRetracted(e *journal.Entry, change *sla.Change, following []journal.Entry) (isRetracted bool) {
	for i := range following {
		later := &following[i]
		deadline := &later.Deadline
		// Only an Overdue event makes a case late. A warning or the end of a waiting period does not.
		isAboutExpiry := deadline.Timer == change.Timer && deadline.Class == journal.Overdue
		if !isAboutExpiry || !later.At.Equal(e.At) {
			continue
		}

		// A timer can run several times in one case. Skip events about any run but the changed one:
		//
		//   - sla.Recalculate changes the finished run numbered change.Run.
		//   - sla.Recompute changes the run in progress, so skip any finished runs that the same entry corrects.
		if change.Kind == sla.Recalculate && deadline.Run != change.Run {
			continue
		}
		if change.Kind == sla.Recompute && recalculatesRun(e, deadline) {
			continue
		}
		isRetracted = later.Kind == journal.Retracted
	}
	return isRetracted
}

// recalculatesRun reports whether a journal entry recalculates the due date of the finished timer run that d refers to.
// A timer can run several times in one case, so both the timer's name and its run number must match.
func recalculatesRun(e *journal.Entry, d *journal.DeadlineEvent) bool {
	return slices.ContainsFunc(e.TimerChanges, func(t sla.Change) bool {
		return t.Kind == sla.Recalculate && t.Timer == d.Timer && t.Run == d.Run
	})
}

func movedDue(m *procedure.Machine, change *sla.Change) MovedDue {
	due := MovedDue{Timer: change.Timer, From: change.OldDue, To: change.Due}
	if timer := m.Timer(change.Timer); timer != nil {
		due.Title = timer.Title
	}
	return due
}
