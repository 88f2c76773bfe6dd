package render

import (
	"cmp"
	"strings"

	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/report"
	"github.com/motcua/motcua/engine/view"
)

// workLogText returns the totals, then each piece of work with its dates.
func workLogText(v report.WorkLog, lang i18n.Lang) string {
	p := NewPrinter(lang)
	p.Line("%s, %s: %s", cmp.Or(v.OfficerName, v.Officer), p.Say("month %s-%s", v.Month[:4], v.Month[5:]),
		p.Say("%d {work item|work items}", v.Count))
	if v.Count == 0 {
		return p.String()
	}
	p.Line("%s %d, %s %d, %s %d", p.Say("On time"), v.InTime, p.Say("step late"),
		v.Late, p.Say("unlimited::no due date"), v.NoDue)
	if v.LateBefore > 0 {
		p.Line("%s", p.Say("Step already late when received, or on return from leave: %d", v.LateBefore))
	}
	rows := [][]string{{
		p.Say("PROCEDURE"), p.Say("WORK"), p.Say("COUNT"),
		p.Say("ON TIME"), p.Say("STEP LATE"),
	}}
	for _, k := range v.Kinds {
		rows = append(rows, []string{k.Title, k.Did, FormatCount(k.Count), FormatCount(k.InTime), FormatCount(k.Late)})
	}
	p.Line("")
	p.Table("", 2, rows...)
	rows = [][]string{{
		p.Say("CASE"), p.Say("WORK"), p.Say("RECEIVED"), p.Say("DUE"), p.Say("DONE"), "",
	}}
	for _, x := range v.Items {
		due, progress := "-", ""
		if x.Due != nil {
			due = view.FormatDue(*x.Due, x.Zone) + view.ProvisionalNote(x.DueIsProvisional).In(lang)
		}
		switch {
		case x.LateBefore:
			progress = p.Say("step already late when received, or on return from leave")
		case x.Late:
			progress = p.Say("step late")
		}
		if x.For != nil {
			progress = strings.TrimPrefix(progress+", "+p.Say("for ")+cmp.Or(x.ForName, *x.For), ", ")
		}
		rows = append(rows, []string{x.Number, x.Did, view.FormatTime(x.Received, x.Zone), due, view.FormatTime(x.Done, x.Zone), progress})
	}
	p.Line("")
	p.Table("", len(rows[0]), rows...)
	return p.String()
}
