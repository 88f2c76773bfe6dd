package presenter

import (
	"cmp"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/externallist"
	"github.com/motcua/motcua/engine/finding"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/view"
)

// Row returns the case's row in the periodic report from one day to another, both included. It needs History.
func (c *Case) Row(first, last calendar.Date) view.CaseRow {
	doc, cal := c.Summary(), c.Calendar()
	date := func(t time.Time) calendar.Date {
		if t.IsZero() {
			return 0
		}
		return cal.DateOf(t)
	}
	row := view.CaseRow{
		Number: doc.Number, Procedure: doc.Title, Status: doc.StateTitle, Unit: c.unitTitleOn(deref(doc.Holder).Unit, last), IsOverdue: doc.Overdue,
		Field: c.Machine.Sector.In(c.Lang), Received: date(c.File.CountsFrom()), Decided: date(c.History.Decided()), HandedOver: date(c.History.HandedOver()),
		IsStepLate: doc.IsStepLate(),
	}
	if !c.History.Settled.IsZero() && row.Decided != 0 && deref(doc.WaitsFor) == string(procedure.WaitsForApplicant) { // the step's title would read as done
		if row.Status = c.say("Result awaiting collection"); c.Ending().IsRefusal {
			row.Status = c.say("Refusal awaiting collection")
		}
	}
	if due, _ := promisedDue(c.File.Clocks); !due.IsZero() {
		row.Due = cal.DueDate(due)
	}
	from, to := c.Bounds(first, last)
	counted := finding.RowOf(c.History, c.Replacement, from, to)
	if !counted.IsChild {
		row.Flow = counted.Flow
	}
	if row.IsSettled {
		row.Unit = c.unitTitleOn(counted.Result.Unit, last)
	}
	return row
}

// Row returns the case's row in the periodic report from one day to another, both included.
func (d *ExternalCase) Row(first, last calendar.Date) view.CaseRow {
	doc, listed := d.Summary(), d.Last()
	result, hasEnded := externallist.ResultOf(d.Seen)
	row := view.CaseRow{
		Number: doc.Number, Procedure: doc.Title, Status: doc.StateTitle, Unit: d.unitTitleOn(deref(doc.Holder).Unit, last), IsOverdue: doc.Overdue,
		Field: listed.Field, System: d.System,
		Received: d.Calendar().DateOf(doc.Opened), Due: cmp.Or(result.Due, listed.Due).Date, Decided: result.At.Date,
	}
	var ended calendar.Date
	switch {
	case hasEnded:
		ended = cmp.Or(row.Decided, d.Seen[0].Day)
		if why := d.whyUncounted(); why != "" {
			row.Status += "; " + why
		}
	case doc.Outcome != nil:
		ended = listed.Day
		row.Status = d.say("No longer on the list")
	}
	if cmp.Or(listed.Received, listed.Filed).IsZero() && ended != 0 { // the first list may come after the end
		row.Received = min(row.Received, ended)
	}
	var endedAt time.Time
	if ended != 0 {
		endedAt = d.Calendar().Midnight(ended)
	}
	from, to := d.Bounds(first, last)
	settlement := d.Settlement()
	row.Flow = finding.FlowOf(d.Calendar().Midnight(row.Received), endedAt, settlement, from, to)
	if row.IsSettled {
		row.Unit = d.unitTitleOn(settlement.Unit, last)
	}
	return row
}

// Bounds returns the first and the last instant of a range of days.
func (d *District) Bounds(first, last calendar.Date) (from, to time.Time) {
	return d.Calendar().Midnight(first), d.Calendar().Midnight(last + 1).Add(-calendar.Tick)
}
