package presenter

import (
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/finding"
)

// IsCounted reports whether the case is included in statistics. Only voided cases can be excluded. c.History and
// c.Replacement must be loaded.
//
// Voiding must not hide a delay, so a case that was already late still counts. There are exceptions, as when the case
// was a duplicate, or a new case has replaced it and is counted instead; see [finding.RowOf].
func (c *Case) IsCounted() bool {
	return !c.File.Voided || finding.RowOf(c.History, c.Replacement, time.Time{}, c.History.Until).IsCounted()
}

// IsTask reports whether the case is an internal task, which the figures on applications leave out.
func (c *Case) IsTask() bool { return c.File.IsInternalTask(c.Machine) }

// IsPending reports whether the case is still open and has no result yet. c.History must be loaded.
func (c *Case) IsPending() bool { return !c.File.Ended() && c.History.Resolved.IsZero() }

// CountsOn returns the date that decides in which reporting period the case counts as on time or late. For a late case,
// this is the first due date that it missed. For any other case, it is the day on which the case got its result or
// ended.
//
// CountsOn returns 0 if the case is excluded from statistics, or is still in progress and on time. c.History and
// c.Replacement must be loaded.
func (c *Case) CountsOn() calendar.Date {
	if !c.IsCounted() {
		return 0
	}
	return c.Breakdown().CountsOn()
}

// WasPendingAfter reports whether the case had been received but not yet resolved at the end of day. c.History must be
// loaded.
func (c *Case) WasPendingAfter(day calendar.Date) bool {
	cal := c.History.Calendar
	wasReceived := cal.DateOf(c.File.CountsFrom()) <= day
	resolved := c.History.CountedResolved()
	if day >= cal.DateOf(c.Now) { // a result that is being reissued is somebody's work now
		resolved = c.History.Resolved
	}
	return wasReceived && ((c.IsPending() && resolved.IsZero()) || cal.DateOf(resolved) > day)
}
