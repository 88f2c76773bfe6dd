package render

import (
	"cmp"
	"strings"

	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/report"
	"github.com/motcua/motcua/engine/view"
)

// workLogText returns the totals, then each piece of work with its dates.
func workLogText(log report.WorkLog, lang i18n.Lang) string {
	p := NewPrinter(lang)
	p.WriteString(incompleteText(log.AsOf, lang))
	month := p.Say("month %s-%s", log.Month[:4], log.Month[5:])
	p.Line("%s, %s: %s", cmp.Or(log.OfficerName, log.Officer), month, p.Say("%d {work item|work items}", log.Count))
	if log.Count == 0 { // the rest would be zeros and empty tables
		return p.String()
	}

	p.Line("%s %d, %s %d, %s %d",
		p.Say("On time"), log.InTime, p.Say("step late"), log.Late, p.Say("unlimited::no due date"), log.NoDue)
	if log.LateBefore > 0 { // shown apart, because that lateness is not the officer's
		p.Line("%s", p.Say("Step already late when received, or on return from leave: %d", log.LateBefore))
	}

	kinds := Table{{p.Say("PROCEDURE"), p.Say("WORK"), p.Say("COUNT"), p.Say("ON TIME"), p.Say("STEP LATE")}}
	for _, kind := range log.Kinds {
		kinds.Row(kind.Title, kind.Did, FormatCount(kind.Count), FormatCount(kind.InTime), FormatCount(kind.Late))
	}
	p.Line("")
	p.Table("", 2, kinds...)

	p.Line("")
	p.writeCompletedWork(log.Items)
	return p.String()
}

// writeCompletedWork writes a row for each piece of work, with a remark if it was late or done for somebody else.
func (p *Printer) writeCompletedWork(items []report.CompletedWork) {
	rows := Table{{p.Say("CASE"), p.Say("WORK"), p.Say("RECEIVED"), p.Say("DUE"), p.Say("DONE"), ""}}
	for _, work := range items {
		due := "-"
		if work.Due != nil {
			due = view.FormatDue(*work.Due, work.Zone) + view.ProvisionalNote(work.DueIsProvisional).In(p.Lang)
		}

		var remarks []string
		switch {
		case work.LateBefore: // that is not the officer's lateness, so it takes precedence
			remarks = append(remarks, p.Say("step already late when received, or on return from leave"))
		case work.Late:
			remarks = append(remarks, p.Say("step late"))
		}
		if work.For != nil {
			remarks = append(remarks, p.Say("for ")+cmp.Or(work.ForName, *work.For))
		}

		received := view.FormatTime(work.Received, work.Zone)
		done := view.FormatTime(work.Done, work.Zone)
		rows.Row(work.Number, work.Did, received, due, done, strings.Join(remarks, ", "))
	}
	p.Table("", len(rows[0]), rows...)
}
