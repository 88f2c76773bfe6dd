package render

import (
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
)

// databaseText returns one line, and one more for each warning. Alarms come first.
func databaseText(d view.Database, lang i18n.Lang) string {
	p := NewPrinter(lang)
	clock := p.Say("real time")
	if d.VirtualClock {
		clock = p.Say("a virtual clock")
	}
	var alarms, advice []string
	for _, s := range d.Warnings {
		if s.IsAlarm {
			alarms = append(alarms, s.Message.In(lang))
		} else {
			advice = append(advice, s.Message.In(lang))
		}
	}
	if len(alarms) > 0 {
		p.Line("%s", p.Say("%s has its tables, %s, but NEEDS ATTENTION NOW:", d.DB, clock))
	} else {
		p.Line("%s", p.Say("%s is ready, %s", d.DB, clock))
	}
	for _, line := range alarms {
		p.Line("  %s", line)
	}
	if len(advice) > 0 {
		p.Line("%s", p.Say("Recommended server settings:"))
	}
	for _, line := range advice {
		p.Line("  %s", line)
	}
	return p.String()
}

// backupText returns one line, and more for epochs and missing papers.
func backupText(c view.Backup, lang i18n.Lang) string {
	p := NewPrinter(lang)
	p.Line("%s", p.Say("%s: %s, %s, as of %s%s; verified by reading back.", c.To, p.Cases(int(c.Cases)),
		p.Say("%d {entry|entries}", int(c.Entries)), formatAsOf(c.At, c.Zone),
		textIf(c.ForAudit, p.Say("; without personal values, attachments or secrets"))))
	if c.IsRepeat {
		p.Line("%s", p.Say("This backup had been restored already; nothing was changed."))
	}
	for _, e := range c.Epochs {
		p.Line("%s: %s.", e.District, e.Message().In(lang))
	}
	if c.Missing > 0 {
		p.Line("%s", p.Say("The copy is missing %s: no file in the attachments folder.", p.Say("%d {document|documents}", int(c.Missing))))
	}
	return p.String()
}
