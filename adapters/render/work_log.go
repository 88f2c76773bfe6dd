package render

import (
	"cmp"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/report"
	"github.com/motcua/motcua/engine/view"
)

// workLogText returns the totals, then each piece of work with its dates and times.
func workLogText(log report.WorkLog, lang i18n.Lang) string {
	p := NewPrinter(lang)
	p.WriteString(incompleteText(log.AsOf, lang))
	month := p.Say("month %s-%s", log.Month[:4], log.Month[5:])
	p.Line("%s, %s: %s", cmp.Or(log.OfficerName, log.Officer), month, p.Say("%d {work item|work items}", log.Count))
	if median := log.UnitMedianSteps; median != nil { // an officer with no role that month has no unit to compare with
		p.Line("%s", p.Say("Steps: %d; the median in their unit is %s", log.Steps, p.decimal(*median)))
	}
	p.Line("%s", p.Say("A step that the officer did not finish is listed in the month in which they last held it."))
	if log.Count == 0 { // the rest would be zeros and empty tables
		return p.String()
	}

	var excess time.Duration
	for _, work := range log.Items {
		excess += fromSeconds(work.Excess)
	}
	p.Line("%s", p.Say("Without an excess of their own %d, with one %d, without a limit %d; excess in all: %s",
		log.InTime, countOver(log.WorkTotals), log.NoDue, view.Hours(excess).In(lang)))

	kinds := Table{{p.Say("PROCEDURE"), p.Say("WORK"), p.Say("COUNT"), p.Say("NO OWN EXCESS"), p.Say("OWN EXCESS")}}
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

// countOver returns how many pieces of work have an excess.
func countOver(totals report.WorkTotals) int { return totals.Count - totals.InTime - totals.NoDue }

// writeCompletedWork writes a row for each piece of work.
func (p *Printer) writeCompletedWork(items []report.CompletedWork) {
	rows := Table{{
		p.Say("CASE"), p.Say("WORK"), p.Say("RECEIVED"), p.Say("DUE"), p.Say("DONE"),
		p.Say("work::HELD"), p.Say("ALLOWED"), p.Say("EXCESS"), "",
	}}
	for _, work := range items {
		did := work.Did
		done := "-"
		if work.Finished {
			done = view.FormatTime(*work.Done, work.Zone)
		} else if work.Duty != nil { // Did says only that the step was not finished, so the duty names it
			did += ": " + truncate(*work.Duty, 30)
		}

		due := "-"
		if work.Due != nil {
			due = view.FormatDue(*work.Due, work.Zone) + view.ProvisionalNote(work.DueIsProvisional).In(p.Lang)
		}

		received := view.FormatTime(work.Received, work.Zone)
		rows.Row(work.Number, did, received, due, done,
			p.hoursOrDash(&work.Held), p.hoursOrDash(work.Allowed), p.hoursOrDash(&work.Excess), p.workRemark(&work))
	}
	p.Table("", len(rows[0]), rows...)
}

// workRemark says if work was done for somebody else, and if its step had an excess although the officer has none.
func (p *Printer) workRemark(work *report.CompletedWork) string {
	var remarks []string
	if work.For != nil {
		remarks = append(remarks, p.Say("for ")+cmp.Or(work.ForName, *work.For))
	}
	if work.Excess == 0 && work.StepExcess > 0 {
		remarks = append(remarks, p.Say("no excess of their own, but the step was %s over", p.hoursOrDash(&work.StepExcess)))
	}
	return strings.Join(remarks, "; ")
}

// hoursOrDash formats some seconds of working time, or returns a dash if there are none.
func (p *Printer) hoursOrDash(seconds *float64) string {
	if seconds == nil || *seconds == 0 {
		return "-"
	}
	return view.Hours(fromSeconds(*seconds)).In(p.Lang)
}
