package render

import (
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/view"
)

// caseDuesText returns the proof of each due date, day by day.
func caseDuesText(v view.CaseDues, lang i18n.Lang) string {
	p := NewPrinter(lang)
	p.Line("%s — %s (%s)", v.Title, v.Number, v.DistrictTitle)
	if len(v.Dues) == 0 {
		p.Line("%s", p.Say("No time limit is running."))
	}
	for i := range v.Dues {
		p.writeDue(&v.Case, &v.Dues[i])
	}
	return p.String()
}

func (p *Printer) writeDue(c *view.Case, d *view.CaseDue) {
	at := c.Zone
	isStep := d.Name == procedure.VisitClock
	state := ""
	switch {
	case d.Overdue && isStep && c.WaitsFor != nil:
		state = " — " + p.Say("Time is up")
	case d.Overdue:
		state = " — " + p.lateMark(!isStep || c.ResultOverdue && deref(c.ResultDue).Equal(deref(d.Due)))
	case d.Paused:
		state = p.Say(" — paused")
	case !d.Running:
		state = p.Say(" — stopped")
	}
	p.Line("\n%s%s%s", d.Title, inParentheses(d.Basis, "; "), state)
	if d.Published != nil {
		p.Line("  %s", *d.Published)
	}
	switch {
	case d.Proof != nil:
		p.writeIndented("  ", d.Proof.Text(p.Lang))
	case d.Until != nil && d.Due != nil:
		p.Line("  %s %s, %s «%s»", p.Say("Due:"), view.FormatDue(*d.Due, at)+view.ProvisionalNote(d.Provisional).In(p.Lang), p.Say("the date in"), *d.Until)
	case d.Until != nil:
		p.Line("  %s «%s»", p.Say("No due date yet: it will be the date in"), *d.Until)
	default:
		p.Line("  %s", deref(d.Explanation))
	}
	for _, k := range d.Changes {
		what := k.Why
		if k.From != nil && k.To != nil {
			what += ": " + view.FormatDue(*k.From, at) + " → " + view.FormatDue(*k.To, at)
		}
		p.Line("  %s %d, %s: %s", p.Say("Entry"), k.Entry, view.FormatTime(k.At, at), what)
	}
	if d.District != nil {
		p.Line("  %s", p.Say("The district's own, shorter limit:"))
		p.writeIndented("    ", dueText(*d.District, p.Lang))
	}
}
