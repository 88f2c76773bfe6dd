package report

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/finding"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/convert/presenter"
	"github.com/motcua/motcua/engine/view"
)

// CaseRow describes one case for a district's periodic report. The embedded Flow says how the report counts the case:
// as carried over or new, and as resolved, dropped or remaining.
type CaseRow struct {
	Number, Procedure, Status string
	// Field is the procedure's sector, such as "Domestic trade", or "" if it has none.
	Field string
	// Unit is the title of the unit that the case is assigned to, or "" if there is none.
	Unit string
	// Each date is 0 if the event has not happened or its date is unknown. Due is the legal due date, which an apology
	// does not move. For a late case it is the first date that was missed, even if the limit was extended or restarted.
	Received, Due, Decided, HandedOver calendar.Date
	// FirstReceived is when another district first received the application, or 0 unless the case came by transfer.
	FirstReceived calendar.Date

	finding.Flow
	IsOnline  bool // the applicant or a program opened the case; false for a case that came by transfer
	IsEarly   bool // IsResolved is true, and the result came ahead of the due date
	IsOverdue bool // IsRemaining is true, and the case had missed a due date by the end of the period
}

// rowOfCase returns a case's row in the periodic report for an inclusive range of dates. The case's History must be
// loaded.
func rowOfCase(own *presenter.Case, first, last calendar.Date) CaseRow {
	summary := own.Summary()
	cal := own.Calendar()
	date := func(t time.Time) calendar.Date {
		if t.IsZero() {
			return 0
		}
		return cal.DateOf(t)
	}

	opener := own.History.Entries[0].Actor
	row := CaseRow{
		Number:     summary.Number,
		Procedure:  summary.Title,
		Status:     summary.StateTitle,
		Field:      own.Machine.Sector.In(own.Lang),
		Unit:       unitTitleOn(own.District, presenter.Deref(summary.Assignee).Unit, last),
		Received:   date(own.File.CountsFrom()),
		Decided:    date(own.History.ResultDate()),
		HandedOver: date(own.History.HandedOver()),
		IsOnline:   (opener == journal.Applicant || opener == journal.Program) && !own.File.CameByTransfer(),
	}
	if own.File.CameByTransfer() {
		row.FirstReceived = date(own.File.Origin.Received)
	}
	// A timer can stop while the applicant supplies what is missing. Its date then no longer binds the office.
	result := summary.Result
	isRetracted := own.IsPending() && !result.Running && !result.Missed
	if due := own.History.BindingDue(); !due.IsZero() && !isRetracted {
		row.Due = cal.DueDate(due)
	}

	// If the result was withdrawn only after the period, show the first result, by which the period counts the case.
	if h := own.History; h.CountsByFirstResult() && date(h.Entries[h.LastReissue()-1].At) > last {
		row.Decided = date(h.CountedResolved())
		if due := h.DueOfFirstResult(); !due.IsZero() {
			row.Due = cal.DueDate(due)
		}
		if len(h.WrongHandOvers) > 0 {
			row.HandedOver = date(h.WrongHandOvers[0].At)
		}
	}

	// Replace the status while a decision awaits collection, because the step's title would suggest that the case is
	// finished. Resolved only says that no office has work left, so also check that a decision was issued.
	isDecided := !own.History.Resolved.IsZero() && row.Decided != 0
	waitsForApplicant := summary.WaitsFor == view.WaitsForApplicant
	if isDecided && waitsForApplicant {
		row.Status = i18n.T("Result awaiting collection").In(own.Lang)
		if own.Ending().IsRefusal {
			row.Status = i18n.T("Refusal awaiting collection").In(own.Lang)
		}
	}

	from, to := boundsOf(own.District, first, last)
	counted := finding.RowOf(own.History, own.Replacement, from, to)
	// The report counts only applications, so any other case keeps the zero Flow.
	if counted.IsApplication {
		row.Flow = counted.Flow
		row.IsEarly = counted.IsEarly()
		row.IsOverdue = counted.RemainsLate()
	}
	return row
}

// boundsOf converts an inclusive range of dates to its first and last instants, in the time zone of district d.
func boundsOf(d *presenter.District, first, last calendar.Date) (from, to time.Time) {
	return d.Calendar().Midnight(first), d.Calendar().Midnight(last + 1).Add(-calendar.Tick)
}

// rowList collects [City.Rows], the list of individual cases that is exported to a spreadsheet. It gets a row for each
// application that was pending at some time in the period.
type rowList struct {
	period dateRange
	logs   []string // the districts whose cases the caller may list
	rows   []CaseRow
	// fields holds the sector (CaseRow.Field) of each procedure, by its normalised title. If the cases' versions of a
	// procedure disagree, the latest decides.
	fields map[string]namedField
}

// namedField is the sector that a version of a procedure names.
type namedField struct {
	field   string
	version int
}

// needs reports whether the list must see a case whose last entry has the given date. A case that ended before the
// period cannot count in it.
func (l *rowList) needs(hasEnded bool, changed calendar.Date) bool {
	return !hasEnded || changed >= l.period.first
}

// add adds the row of c, if the period counts c. The case's History must be loaded.
func (l *rowList) add(c *presenter.Case) {
	if !l.needs(c.File.Ended(), c.Calendar().DateOf(c.File.At)) || !slices.Contains(l.logs, c.File.District) {
		return
	}
	row := rowOfCase(c, l.period.first, l.period.last)
	if row.IsCounted() { // a child case, for example, is not
		l.rows = append(l.rows, row)
	}

	// A procedure version may have no sector. Do not let it erase the sector that another version names.
	title := i18n.Fold(row.Procedure)
	if row.Field != "" && c.File.Version > l.fields[title].version {
		l.fields[title] = namedField{row.Field, c.File.Version}
	}
}

// sorted returns the rows in order of receipt. The result is not nil.
func (l *rowList) sorted() []CaseRow {
	// The spreadsheet groups the rows by sector and then by procedure. Give all rows of a procedure the same sector, so
	// that the procedure appears once, whichever versions its cases have.
	rows := presenter.NonNil(l.rows)
	for i := range rows {
		rows[i].Field = l.fields[i18n.Fold(rows[i].Procedure)].field
	}

	slices.SortFunc(rows, func(a, b CaseRow) int {
		return cmp.Or(cmp.Compare(a.Received, b.Received), cmp.Compare(a.Number, b.Number))
	})
	return rows
}

// newRowList returns an empty list for the overview of a single district.
func (o *overview) newRowList(ctx context.Context) (*rowList, error) {
	logs, err := o.Districts.Logs(ctx, o.districts[0])
	if err != nil {
		return nil, err
	}
	logs, err = o.Rights.Allowed(ctx, auth.OpCaseList, logs)
	return &rowList{period: o.period, logs: logs, fields: map[string]namedField{}}, err
}
