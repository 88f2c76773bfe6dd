package history

import (
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/sla"
)

// leastDelayedStart is the smallest overrun before the first timer's start that moves the original due date. Without
// it, accepting an application two hours late could move that date by a whole day.
const leastDelayedStart = 8 * time.Hour

// withDelayedStart moves the original due date of a case's first timer back to the date that the applicant would have
// got if the office had done the earlier steps in time. The difference becomes the first postponement, on the office's
// word. Any other date is returned unchanged.
//
// For example, an application arrives at 09:00 on Monday 2 March. The desk has 8 working hours to accept it, and the
// result is due 3 working days later. If the desk accepts on Wednesday at 09:00, the applicant is told Monday the 9th,
// but the original due date is Friday the 6th.
//
// The ledger cannot do this, because a later case stores the ledger's dates in its journal, where they must replay
// unchanged.
func (h *History) withDelayedStart(given journal.OriginalDue) journal.OriginalDue {
	i := slices.IndexFunc(h.Entries, func(e Entry) bool { return e.Starts(given.Timer) })
	timer := h.Case.DeclaredTimer(given.Timer)
	if i < 0 || timer == nil || len(h.Entries[i].Before.Timers) > 0 {
		return given
	}

	lost, cause := h.overrunUntil(h.Entries[:i+1], timer.FirstStarted)
	if lost < leastDelayedStart {
		return given
	}
	minutes := calendar.Limit{N: int64(lost / time.Minute), Unit: calendar.WorkingMinute}
	start, err := h.Calendar.BeforeDue(minutes, timer.FirstStarted)
	if err != nil { // before the calendar's range
		return given
	}
	due, _, err := h.Calendar.Due(h.Entries[i].TimerChange(given.Timer, sla.Start).Limit.Limit, start, nil)
	if err != nil { // the limit is a date, for example, which no delay moves
		return given
	}
	if !due.Before(given.Due) {
		return given
	}

	first := journal.Postponement{Entry: cause, To: given.Due, AttestedBy: journal.AttestedByOffice}
	given.Postponements = append([]journal.Postponement{first}, given.Postponements...)
	given.Due = due
	return given
}

// overrunUntil adds up the working time, until end, that the office's steps in entries took beyond their limits. Waits
// and suspensions do not count. cause is the sequence number of the entry that ended the step with the longest overrun.
func (h *History) overrunUntil(entries []Entry, end time.Time) (lost time.Duration, cause int64) {
	var longest time.Duration
	began := &entries[0]
	from := h.Case.CountsFrom() // so that a replacement answers for the voided case's time too
	for i := 1; i < len(entries); i++ {
		e := &entries[i]
		if !e.Kind.ChangesState() {
			continue
		}

		overrun := h.overrunOfStep(began, e, from, calendar.Earliest(e.EffectiveAt(), end))
		lost += overrun
		if overrun > longest {
			longest = overrun
			cause = e.Seq
		}
		began = e
		from = e.EffectiveAt()
	}
	return lost, cause
}

// overrunOfStep returns how much of the working time in [from, to) exceeded the limit of the step that lasted from the
// entry began to the entry ended. A handover does not renew the limit. The result is 0 for a wait, and for a step
// without a limit.
func (h *History) overrunOfStep(began, ended *Entry, from, to time.Time) time.Duration {
	step := began.TimerChange(sla.StepTimer, sla.Start)
	if began.Wait != "" || step == nil || step.Due.IsZero() {
		return 0
	}

	used := h.Calendar.Between(from, to)
	for _, pause := range ended.Before.StepTimer.PausesSince(time.Time{}) {
		used -= h.Calendar.Between(pause.From, calendar.Earliest(pause.To, to))
	}
	return max(0, used-began.DayCalendar.Between(began.EffectiveAt(), step.Due))
}
