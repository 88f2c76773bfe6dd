package render

import (
	"fmt"

	"github.com/motcua/motcua/engine/report"
)

// unitTitle returns the title of a unit, or its id.
func unitTitle(d report.DistrictReport, unit string) string {
	for i := range d.Units {
		if d.Units[i].Unit == unit {
			return d.Units[i].Title
		}
	}
	return unit
}

func (p *reportPrinter) network(d *report.DistrictReport) {
	p.heading("HANDOVERS BETWEEN UNITS")
	units := &d.Network.Units
	rows := Table{{"", p.Say("cases"), p.Say("back and forth"),
		p.Say("returns sent"), p.Say("returns received"),
		p.Say("passed on without work"), p.Say("next unit, bits")}}
	for _, m := range units.Members {
		rows.Row(truncate(unitTitle(*d, m.ID), 40), FormatCount(m.Cases), FormatCount(m.Bounced)+p.percent(m.BouncedPercent),
			FormatCount(m.Returned), FormatCount(m.GotBack),
			fmt.Sprintf("%d/%d", m.Idle, m.Handed)+p.percent(m.IdlePercent), p.bits(m.Entropy))
	}
	p.Table("  ", 1, rows...)
	p.Line("")
	rows = Table{{"", "", p.Say("out"), p.Say("back"), p.Say("passed on without progress")}}
	shown := firstN(units.Pairs, p.Top)
	for _, x := range shown {
		rows.Row(truncate(unitTitle(*d, x.A), 40), truncate(unitTitle(*d, x.B), 40),
			FormatCount(x.There), FormatCount(x.Back), FormatCount(x.Passed))
	}
	p.Table("  ", 2, rows...)
	p.more(len(units.Pairs) - len(shown))
	for _, group := range units.Cycles {
		p.Line("  %s: %s", p.Say("Cases can loop between"),
			joinMapped(group, ", ", func(unit string) string { return unitTitle(*d, unit) }))
	}
}

// percent formats a percentage in parentheses, or returns "" for nil.
func (p *reportPrinter) percent(f *float64) string {
	if f == nil {
		return ""
	}
	return " (" + p.decimal(*f) + "%)"
}

func (p *reportPrinter) bits(f *float64) string {
	if f == nil {
		return "–"
	}
	return p.decimal(*f)
}
