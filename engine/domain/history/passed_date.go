package history

import (
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/sla"
)

// This file says how figures count a due date that had passed when it was entered. Somebody typed the date on which it
// depends, so it must neither count against an office that could not meet it, nor let an office hide its own delay.

// ArrivedOverdue reports whether the case is late only by due dates that had passed before it was received, and the
// office has since kept the limit of every step. Such a case is in no rate of punctuality.
func (h *History) ArrivedOverdue() bool {
	if h.FirstMissedDue().IsZero() || !h.Case.FirstAvoidableMiss(h.Until).IsZero() {
		return false
	}
	return !slices.ContainsFunc(h.Entries, func(e Entry) bool {
		return e.IsOverdue() && !e.Refuted && e.Deadline.Timer == sla.StepTimer && e.Deadline.Due.After(h.Case.Arrived)
	})
}

// DayOfMiss returns the day on which figures count that the named timer missed due. That is the day of due, but for a
// limit that depends on a date, it is not before the journal first showed the timer as overdue.
//
// For example, a case misses 12 October. An officer then enters an earlier date, which makes it due on 11 September. It
// still counts on 12 October.
func (h *History) DayOfMiss(timer string, due time.Time) calendar.Date {
	if !h.Case.Timer(timer).Limit.IsDated() {
		return h.Calendar.DueDate(due)
	}

	i := slices.IndexFunc(h.Entries, func(e Entry) bool {
		setsPassedDate := func(change sla.Change) bool {
			return change.Timer == timer && !change.Due.IsZero() && change.Due.Before(e.EffectiveAt())
		}
		return (e.IsOverdue() && e.Deadline.Timer == timer) || slices.ContainsFunc(e.TimerChanges, setsPassedDate)
	})
	switch {
	case i < 0 || !h.Entries[i].Rules.KeepsPassedDates():
	case h.Entries[i].TimerChange(timer, sla.Inherit) != nil: // the voided case showed it first
		due = calendar.Later(due, h.Case.CountsFrom())
	default:
		due = calendar.Later(due, h.Entries[i].EffectiveAt().Add(-calendar.Tick))
	}
	return h.Calendar.DueDate(due)
}
