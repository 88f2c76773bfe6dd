package describe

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
		Number: doc.Number, Procedure: doc.Title, Status: doc.StateTitle, Unit: deref(doc.Holder).UnitTitle, IsOverdue: doc.Overdue,
		Field: c.Machine.Sector.In(c.Lang), Received: date(c.File.Arrived), Decided: date(c.History.Decided()), HandedOver: date(c.History.HandedOver()),
	}
	if !c.History.Settled.IsZero() && row.Decided != 0 && deref(doc.WaitsFor) == string(procedure.WaitsForApplicant) { // the step's title would read as done
		if row.Status = c.say("Result awaiting collection"); c.Ending().IsRefusal {
			row.Status = c.say("Refusal awaiting collection")
		}
	}
	if due, _ := promisedDue(c.File.Clocks); !due.IsZero() {
		row.Due = cal.DueDate(due)
	}
	if doc.Parent == nil {
		c.place(&row, first, last, date(c.History.Settled), finding.SettlementOf(c.History))
	}
	return row
}

// Row returns the case's row in the periodic report from one day to another, both included.
func (d *ExternalCase) Row(first, last calendar.Date) view.CaseRow {
	doc, listed := d.Summary(), d.Last()
	result, hasEnded := externallist.ResultOf(d.Seen)
	row := view.CaseRow{
		Number: doc.Number, Procedure: doc.Title, Status: doc.StateTitle, Unit: deref(doc.Holder).UnitTitle, IsOverdue: doc.Overdue,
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
	d.place(&row, first, last, ended, d.Settlement())
	return row
}

// place sets how a period counts an application that ended on a day, or has not ended if that is 0.
func (d *District) place(row *view.CaseRow, first, last, ended calendar.Date, x finding.Settlement) {
	if row.Received > last && (ended == 0 || ended > last) || ended != 0 && ended < first {
		return
	}
	row.IsCarriedOver = row.Received < first
	row.IsNew = row.Received >= first
	switch {
	case ended == 0 || ended > last:
		row.IsRemaining = true
	case x.At.IsZero():
		row.IsDropped = true
	default:
		row.IsSettled = true
		row.IsLate = x.IsLate
		row.Unit = d.lineageUnitTitle(x.Unit)
	}
}
