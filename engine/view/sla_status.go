package view

import (
	"cmp"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/calendar/timetext"
	"github.com/motcua/motcua/engine/i18n"
)

// Urgency says how soon somebody must act on a case.
type Urgency uint8

// The urgencies, the most urgent first.
const (
	Overdue     Urgency = iota // the applicant's due date has passed
	StepLate                   // an office has missed an internal limit, but the result is not overdue
	DueToday                   // to be finished today
	DueTomorrow                // to be finished on the next working day; only reports tell it from OnTime
	OnTime                     // the next deadline is later
	NoDeadline                 // the case has ended, or no time limit is running
)

// SLAStatus is how a case stands against its time limits, in the words that every list uses.
type SLAStatus struct {
	Urgency Urgency
	// Headline is "Overdue by 16 h", "Step late by 3 h" or "4 h left", in working time. It is zero for a
	// case that has ended.
	Headline i18n.Text
	// Due is "Result due 16/03", followed by any promised date. It is zero if the case has neither.
	Due i18n.Text
}

// IsStepLate reports whether an office has missed an internal limit of a case whose result is not overdue.
func (c *Case) IsStepLate() bool { return c.AnyOverdue && !c.Result.Overdue }

// Deadline returns the date that determines how urgent the case is at a given time: the earliest date of its step and
// its timers, or the zero time.
//
// For an overdue case it is the applicant's due date.
func (c *Case) Deadline(now time.Time) time.Time {
	if c.Result.Overdue {
		return deref(c.Result.Due)
	}
	return c.DueAt(now)
}

// CompareUrgency orders cases as lists show them. Overdue cases come first, the longest overdue at the top. The
// others follow by their earliest deadline, and those without one come last.
func CompareUrgency(a, b *Case, now time.Time) int {
	first, second := a.Deadline(now), b.Deadline(now)
	switch {
	case a.Result.Overdue && !b.Result.Overdue:
		return -1
	case b.Result.Overdue && !a.Result.Overdue:
		return 1
	case first.IsZero() || second.IsZero():
		return second.Compare(first)
	}
	return first.Compare(second)
}

// Urgency returns how urgent the case is, as [Case.Standing] does, but builds no text.
func (c *Case) Urgency(cal *calendar.Calendar, now time.Time) Urgency {
	switch deadline := c.Deadline(now); {
	case c.Result.Overdue:
		return Overdue
	case c.Outcome != nil || c.Suspended || deadline.IsZero():
		return NoDeadline
	case c.AnyOverdue:
		return StepLate
	// If the time of somebody outside has run out, no office is late, so the case ranks with today's work.
	case deadline.Before(now) || cal.DueDate(deadline) == cal.DateOf(now):
		return DueToday
	}
	return OnTime
}

// SLAStatus describes the case at the time of the response that contains it. cal is its district's calendar.
func (c *Case) SLAStatus(cal *calendar.Calendar, now time.Time) SLAStatus {
	status := SLAStatus{Urgency: c.Urgency(cal, now), Due: c.describeResultDue(cal, now)}
	if c.Outcome != nil {
		return status
	}
	if c.Result.Promised != nil {
		date := cal.Zone().FormatDate(cal.DueDate(*c.Result.Promised))
		status.Due = i18n.T("%s; promised for %s", cmp.Or(status.Due, i18n.T("No due date")), date)
	}

	deadline := c.Deadline(now)

	// The first match wins: a suspension does not hide a result that is already overdue, but it does hide a late step,
	// on which nobody can work meanwhile.
	switch {
	case c.HasLeft: // this database cannot know how much time is left or lost
		status.Headline = i18n.T("Moved to another system")
	case c.Result.Overdue:
		status.Headline = i18n.T("Overdue %s", timetext.Overrun(cal, deadline, now))
	case c.Suspended:
		status.Headline = i18n.T("of_case::Suspended")
	case c.AnyOverdue && !deadline.IsZero():
		// Without a deadline, the headline would measure the excess from the zero time.
		status.Headline = i18n.T("Step late %s", timetext.Overrun(cal, deadline, now))
	case deadline.IsZero() && c.WaitsFor != nil:
		status.Headline = i18n.T("Waiting")
	case deadline.IsZero():
		status.Headline = i18n.T("No due date")
	case deadline.Before(now):
		status.Headline = i18n.T("Time is up")
	default:
		status.Headline = c.describeTimeLeft(cal, deadline, now)
	}
	return status
}

// describeTimeLeft says what the time is left for, if deadline is that of a wait, or of a step in a case whose result
// has another due date. It could otherwise be taken for the applicant's due date.
func (c *Case) describeTimeLeft(cal *calendar.Calendar, deadline, now time.Time) i18n.Text {
	span := calendar.DurationText(cal.Between(now, deadline))
	switch {
	case deadline.Equal(deref(c.Result.RunningDue())):
	case c.WaitsFor != nil: // a wait may last months, and is nobody's working time
		return i18n.T("Waiting until %s", cal.Zone().FormatDate(cal.DueDate(deadline)))
	case c.Result.RunningDue() != nil:
		return i18n.T("%s left for the step", span)
	}
	return i18n.T("countdown::%s left", span)
}

// describeResultDue names the applicant's due date, with its year if that is not obvious.
func (c *Case) describeResultDue(cal *calendar.Calendar, now time.Time) i18n.Text {
	if c.Result.RunningDue() == nil { // as when no timer runs, or the timer is paused
		return i18n.Text{}
	}

	day := cal.DueDate(*c.Result.Due)
	today := cal.DateOf(now)
	date := cal.Zone().Format(cal.Midnight(day), "{day}")
	if day == today {
		return i18n.T("Result due today, %s", date)
	}

	// Within half a year either way, a reader takes a day and a month to mean the nearest such date.
	const halfYear = 182
	if day > today+halfYear || day < today-halfYear {
		date = cal.Zone().FormatDate(day)
	}

	return i18n.T("Result due %s%s", date, timetext.ProvisionalNote(timetext.IsProvisional(cal, *c.Result.Due)))
}
