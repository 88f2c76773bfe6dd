package report

import (
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/finding"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/presenter"
	"github.com/motcua/motcua/engine/procedure"
)

// CaseRow is a case as the periodic report counts it. An application is either carried over or new, and is either
// settled, dropped or remaining. A child case, one whose application counts elsewhere, or one of another period, is
// none of these and has a row only if an office is late in it.
type CaseRow struct {
	Number, Procedure, Status string
	// Field is the sector of the procedure, or "".
	Field string
	// Unit is the name of the unit that holds the case, or "".
	Unit string
	// The dates are 0 if they have not come or are not known.
	Received, Due, Decided, HandedOver calendar.Date

	finding.Flow
	IsOverdue  bool // an office is late now
	IsStepLate bool // it is, but the applicant's due date has not passed
}

// rowOfCase returns the case's row in the periodic report from one day to another, both included. It needs History.
func rowOfCase(own *presenter.Case, first, last calendar.Date) CaseRow {
	summary := own.Summary()
	cal := own.Calendar()
	date := func(t time.Time) calendar.Date {
		if t.IsZero() {
			return 0
		}
		return cal.DateOf(t)
	}

	row := CaseRow{
		Number:     summary.Number,
		Procedure:  summary.Title,
		Status:     summary.StateTitle,
		Field:      own.Machine.Sector.In(own.Lang),
		Unit:       unitTitleOn(own.District, deref(summary.Assignee).Unit, last),
		Received:   date(own.File.CountsFrom()),
		Decided:    date(own.History.Decided()),
		HandedOver: date(own.History.HandedOver()),
		IsOverdue:  summary.AnyOverdue,
		IsStepLate: summary.IsStepLate(),
	}
	if due, _ := presenter.PromisedDue(own.File.Timers); !due.IsZero() { // zero if no timer has set a date
		row.Due = cal.DueDate(due)
	}

	// While a decision awaits collection, the title of the step would read as if the case were done. Settled is when
	// the offices ceased to owe work. Both dates are needed: a decision may be issued while an office still owes work,
	// and a move that sends the case back may leave no work without deciding anything.
	isDecided := !own.History.Resolved.IsZero() && row.Decided != 0
	waitsForApplicant := deref(summary.WaitsFor) == string(procedure.WaitsForApplicant)
	if isDecided && waitsForApplicant {
		row.Status = i18n.T("Result awaiting collection").In(own.Lang)
		if own.Ending().IsRefusal {
			row.Status = i18n.T("Refusal awaiting collection").In(own.Lang)
		}
	}

	from, to := boundsOf(own.District, first, last)
	counted := finding.RowOf(own.History, own.Replacement, from, to)
	// The report's balance counts applications only, so any other case keeps the zero Flow.
	if counted.IsApplication {
		row.Flow = counted.Flow
	}
	return row
}

// boundsOf returns the first and the last instant of a range of days.
func boundsOf(d *presenter.District, first, last calendar.Date) (from, to time.Time) {
	return d.Calendar().Midnight(first), d.Calendar().Midnight(last + 1).Add(-calendar.Tick)
}
