package render

import (
	"cmp"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/calendar/timetext"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/report"
	"github.com/motcua/motcua/engine/view"
)

// workLogText formats a work log, the list of what one officer did in a period, for a terminal. It shows the totals,
// then counts by kind of work, and then each piece of work with its dates and durations.
func workLogText(log report.WorkLog, lang i18n.Lang) string {
	p := NewPrinter(lang)
	p.WriteString(incompleteText(log.AsOf, lang))
	p.writeOfficerFigures(&log)
	if log.Count == 0 { // the rest would be zeros and empty tables
		return p.String()
	}

	p.writeWorkTotals(&log)

	kinds := Table{{p.Tr("PROCEDURE"), p.Tr("WORK"), p.Tr("COUNT"), p.Tr("NO OWN OVERRUN"), p.Tr("OWN OVERRUN")}}
	for _, kind := range log.Kinds {
		over := countOver(kind.WorkTotals)
		kinds.Row(kind.Title, kind.Did, FormatCount(kind.Count), FormatCount(kind.InTime), FormatCount(over))
	}
	p.Line("")
	p.Table("", 2, kinds...)

	p.Line("")
	p.writeCompletedWork(log.Items)
	return p.String()
}

// writeOfficerFigures writes the opening lines of a work log, the list of what one officer did in a period. The lines
// name the officer and the period, and summarise the officer's steps, current cases and overrun.
func (p *Printer) writeOfficerFigures(log *report.WorkLog) {
	period := log.Period.Title().In(p.Lang)
	if log.Month != "" {
		period = p.Tr("month %s-%s", log.Month[:4], log.Month[5:])
	}
	p.Line("%s, %s: %s", cmp.Or(log.OfficerName, log.Officer), period, p.Tr("%d {work item|work items}", log.Count))

	if median := log.UnitMedianSteps; median != nil { // nil if the officer had no role in the period, and so no unit
		p.Line("%s", p.Tr("Steps worked on: %d; median for the officer's unit: %s", log.Steps, p.decimal(*median)))
	}
	p.Line("%s", p.Tr("Currently assigned: %d pending, %d overdue", log.Pending, log.ResultOverdue))
	p.Line("%s", p.Tr("Cases sent back: %d; overrun in the cases counted in this period: %s",
		log.Returns, FormatOverrun(log.OverrunSeconds, p.Lang)))
	for _, note := range log.Notes {
		p.Line("%s", note)
	}
	p.Line("%s", p.Tr("A step that the officer did not finish is listed in the period in which the officer last held the case."))
}

// writeWorkTotals writes the totals of a work log, the list of what one officer did in a period. It counts the pieces
// of work that were within their time budget, over it, or without a budget. It also adds up their overrun.
//
// That sum can differ from log.OverrunSeconds, which puts all of a case's overrun in one period even if its steps fell
// in several. Two more lines then explain the difference.
func (p *Printer) writeWorkTotals(log *report.WorkLog) {
	var overrun time.Duration
	for _, work := range log.Items {
		overrun += fromSeconds(work.Overrun)
	}
	ofSteps := FormatOverrun(int64(overrun/time.Second), p.Lang)
	ofCases := FormatOverrun(log.OverrunSeconds, p.Lang)

	p.Line("%s", p.Tr("Work items: %d without an overrun by this officer, %d with one, %d without a time limit; total overrun: %s",
		log.InTime, countOver(log.WorkTotals), log.NoDue, ofSteps))
	if ofSteps != ofCases {
		p.Line("%s", p.Tr("%s is the overrun of the steps below. Each step counts in the period in which the officer last held it.", ofSteps))
		p.Line("%s", p.Tr("%s is the overrun shown in the overview. There, a late case counts in the period in which it first became late. Any other case counts in the period in which it was resolved.",
			ofCases))
	}
}

// countOver returns how many of an officer's pieces of work exceeded their time budget.
func countOver(totals report.WorkTotals) int { return totals.Count - totals.InTime - totals.NoDue }

// writeCompletedWork writes a table of an officer's pieces of work. Each row shows the case, what the officer did, when
// the work was received, due and done, and how its duration compares with the time budget.
func (p *Printer) writeCompletedWork(items []report.CompletedWork) {
	rows := Table{{
		p.Tr("CASE"), p.Tr("WORK"), p.Tr("RECEIVED"), p.Tr("DUE"), p.Tr("DONE"),
		p.Tr("work::HELD"), p.Tr("BUDGET"), p.Tr("OVERRUN"), "",
	}}
	for _, work := range items {
		did := work.Did
		done := "-"
		if work.Finished {
			done = view.FormatTime(*work.Done, work.Zone)
		} else if work.Duty != nil { // work.Did says only that the step was not finished, so add the step's duty
			did += ": " + truncate(*work.Duty, 30)
		}

		due := "-"
		if work.Due != nil { // nil for a step without a time limit, for example
			due = view.FormatDue(*work.Due, work.Zone) + timetext.ProvisionalNote(work.DueIsProvisional).In(p.Lang)
		}

		received := view.FormatTime(work.Received, work.Zone)
		rows.Row(work.Number, did, received, due, done,
			p.hoursOrDash(&work.Held), p.hoursOrDash(work.Allowed), p.hoursOrDash(&work.Overrun), p.workRemark(&work))
	}
	p.Table("", len(rows[0]), rows...)
}

// workRemark returns the remarks for one row of an officer's work log, or "" if there are none. If the officer acted on
// somebody's behalf, a remark names that person. If the step exceeded its time budget but none of the excess is this
// officer's, a remark says so. It does not clear the officer, who may have left the case in the unit's queue.
func (p *Printer) workRemark(work *report.CompletedWork) string {
	var remarks []string
	if work.For != nil {
		remarks = append(remarks, p.Tr("on behalf of ")+cmp.Or(work.ForName, *work.For))
	}
	if !work.StepDue.IsZero() {
		remarks = append(remarks, p.Tr("the step was due at %s, but the officer's own date does not count leave or others' time",
			view.FormatDue(work.StepDue, work.Zone)))
	}
	if work.Overrun == 0 && work.StepOverrun > 0 {
		remarks = append(remarks, p.Tr("the step overran by %s, which is not charged to this officer by name", p.hoursOrDash(&work.StepOverrun)))
	}
	return strings.Join(remarks, "; ")
}

// hoursOrDash formats seconds of working time for a table cell, such as "7 h 15 min". It returns "-" if seconds is nil
// or points to zero.
func (p *Printer) hoursOrDash(seconds *float64) string {
	if seconds == nil || *seconds == 0 {
		return "-"
	}
	return calendar.DurationText(fromSeconds(*seconds)).In(p.Lang)
}
