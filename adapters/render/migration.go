package render

import (
	"strconv"

	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
)

// migrationText lists the cases that migrate, and then the reasons for which others stay, with their cases.
func migrationText(d view.Migration, lang i18n.Lang) string {
	p := NewPrinter(lang)
	p.Line("%s", p.Say("%s, version %d → version %d", d.Title, d.From, d.To))
	if d.IsUncounted {
		p.Line("%s", p.Say("The procedure is confidential: cases that fit migrate, but only those that you may see are counted."))
	}
	switch {
	case d.Migrated+d.Stayed == 0 && d.IsUncounted:
	case d.Migrated+d.Stayed == 0:
		p.Line("%s", p.Say("No open case is on version %d.", d.From))
	case d.DryRun:
		p.Line("%s", p.Say("%s would migrate; %d would stay.", p.Cases(d.Migrated), d.Stayed))
	default:
		p.Line("%s", p.Say("%s migrated; %d stayed.", p.Cases(d.Migrated), d.Stayed))
	}
	p.writeMigratedCases(&d, "")
	if d.Later > 0 {
		p.Line("%s", p.Say("More time is given to %s. Reports keep the original due date.", p.Cases(d.Later)))
	}
	for _, w := range d.Waived {
		p.Line("%s", p.Say("«%s» is waived for %s. Each gets a finding that names who migrated it.", w.Title, p.Cases(w.Cases)))
	}
	for _, r := range d.Reasons {
		p.Line("%s", p.Say("Staying (%s): %s", strconv.Itoa(r.Cases), r.Reason))
		p.writeMigratedCases(&d, r.Reason)
	}
	if d.Advice != "" {
		p.Line("%s", d.Advice)
	}
	if d.DryRun {
		p.Line("%s", p.Say("Nothing was recorded."))
	}
	return p.String() + missingText(d.Missing, lang)
}

// writeMigratedCases writes the cases that stay for a reason, or those that migrate for "".
func (p *Printer) writeMigratedCases(d *view.Migration, reason string) {
	var rows Table
	for i := range d.Cases {
		c := &d.Cases[i]
		if deref(c.Reason) != reason {
			continue
		}
		cells := []string{c.Number + textIf(c.Overdue, " "+p.lateMark(c.ResultOverdue)), truncate(c.StateTitle, 30), truncate(c.Holder.Label(), 30)}
		for _, due := range c.Dues {
			rows.Row(append(cells, due)...)
			cells = make([]string, len(cells))
		}
	}
	if len(rows) > 0 {
		p.Table("  ", 4, rows...)
	}
}
