package report

import (
	"cmp"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/externallist"
	"github.com/motcua/motcua/engine/finding"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/presenter"
	"github.com/motcua/motcua/engine/procedure"
)

// CaseRow is a case as the periodic report counts it. An application is either carried over or new, and is either
// settled, dropped or remaining. A child case, or a case of another period, is none of these and has a row only if it is
// overdue.
type CaseRow struct {
	Number, Procedure, Status string
	// Field is the sector of the procedure, or its field of work according to the lists, or "".
	Field string
	// System is the official system of an external case, and "" for an own case.
	System string
	// Unit is the name of the unit for which the result counts, or else of the holding unit.
	Unit string
	// The dates are 0 if they have not come or are not known. Lists do not say when a result was handed over.
	Received, Due, Decided, HandedOver calendar.Date

	finding.Flow
	IsOverdue  bool // an office is late now
	IsStepLate bool // it is, but the applicant's due date has not passed
}

// ownRow returns the case's row in the periodic report from one day to another, both included. It needs History.
func ownRow(c *presenter.Case, first, last calendar.Date) CaseRow {
	doc, cal := c.Summary(), c.Calendar()
	date := func(t time.Time) calendar.Date {
		if t.IsZero() {
			return 0
		}
		return cal.DateOf(t)
	}
	row := CaseRow{
		Number: doc.Number, Procedure: doc.Title, Status: doc.StateTitle, Unit: unitTitleOn(c.District, deref(doc.Holder).Unit, last), IsOverdue: doc.Overdue,
		Field: c.Machine.Sector.In(c.Lang), Received: date(c.File.CountsFrom()), Decided: date(c.History.Decided()), HandedOver: date(c.History.HandedOver()),
		IsStepLate: doc.IsStepLate(),
	}
	if !c.History.Settled.IsZero() && row.Decided != 0 && deref(doc.WaitsFor) == string(procedure.WaitsForApplicant) { // the step's title would read as done
		if row.Status = i18n.T("Result awaiting collection").In(c.Lang); c.Ending().IsRefusal {
			row.Status = i18n.T("Refusal awaiting collection").In(c.Lang)
		}
	}
	if due, _ := presenter.PromisedDue(c.File.Clocks); !due.IsZero() {
		row.Due = cal.DueDate(due)
	}
	from, to := boundsOf(c.District, first, last)
	counted := finding.RowOf(c.History, c.Replacement, from, to)
	if !counted.IsChild {
		row.Flow = counted.Flow
	}
	if row.IsSettled {
		row.Unit = unitTitleOn(c.District, counted.Result.Unit, last)
	}
	return row
}

// externalRow returns the case's row in the periodic report from one day to another, both included.
func externalRow(d *presenter.ExternalCase, first, last calendar.Date) CaseRow {
	doc, listed := d.Summary(), d.Last()
	result, hasEnded := externallist.ResultOf(d.Seen)
	row := CaseRow{
		Number: doc.Number, Procedure: doc.Title, Status: doc.StateTitle, Unit: unitTitleOn(d.District, deref(doc.Holder).Unit, last), IsOverdue: doc.Overdue,
		Field: listed.Field, System: d.System,
		Received: d.Calendar().DateOf(doc.Opened), Due: cmp.Or(result.Due, listed.Due).Date, Decided: result.At.Date,
	}
	var ended calendar.Date
	switch {
	case hasEnded:
		ended = cmp.Or(row.Decided, d.Seen[0].Day)
		if why := d.WhyUncounted(); why != "" {
			row.Status += "; " + why
		}
	case doc.Outcome != nil:
		ended = listed.Day
		row.Status = i18n.T("No longer on the list").In(d.Lang)
	}
	if cmp.Or(listed.Received, listed.Filed).IsZero() && ended != 0 { // the first list may come after the end
		row.Received = min(row.Received, ended)
	}
	var endedAt time.Time
	if ended != 0 {
		endedAt = d.Calendar().Midnight(ended)
	}
	from, to := boundsOf(d.District, first, last)
	settlement := d.Settlement()
	row.Flow = finding.FlowOf(d.Calendar().Midnight(row.Received), endedAt, settlement, from, to)
	if row.IsSettled {
		row.Unit = unitTitleOn(d.District, settlement.Unit, last)
	}
	return row
}

// boundsOf returns the first and the last instant of a range of days.
func boundsOf(d *presenter.District, first, last calendar.Date) (from, to time.Time) {
	return d.Calendar().Midnight(first), d.Calendar().Midnight(last + 1).Add(-calendar.Tick)
}
