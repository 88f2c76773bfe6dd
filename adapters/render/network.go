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

// network writes the handovers of a district: by unit, by pair of units, and the groups in which cases can loop.
func (p *reportPrinter) network(district *report.DistrictReport) {
	p.heading("HANDOVERS BETWEEN UNITS")
	units := &district.Network.Units
	title := func(unit string) string { return unitTitle(*district, unit) }

	// The last column is the entropy of the unit that gets a case next: 0 bits if it is the same one each time, and 1
	// if two are equally likely.
	members := Table{{
		"", p.Say("cases"), p.Say("back and forth"), p.Say("returns sent"), p.Say("returns received"),
		p.Say("passed on without work"), p.Say("next unit, bits"),
	}}
	for _, unit := range units.Members {
		bounced := FormatCount(unit.Bounced) + p.percent(unit.BouncedPercent)
		idle := fmt.Sprintf("%d/%d", unit.Idle, unit.Handed) + p.percent(unit.IdlePercent)
		members.Row(truncate(title(unit.ID), 40), FormatCount(unit.Cases), bounced,
			FormatCount(unit.Returned), FormatCount(unit.GotBack), idle, p.bits(unit.Entropy))
	}
	p.Table("  ", 1, members...)
	p.Line("")

	pairs := Table{{"", "", p.Say("out"), p.Say("back"), p.Say("passed on without progress")}}
	shown := firstN(units.Pairs, p.Top)
	for _, pair := range shown {
		pairs.Row(truncate(title(pair.A), 40), truncate(title(pair.B), 40),
			FormatCount(pair.There), FormatCount(pair.Back), FormatCount(pair.Passed))
	}
	p.Table("  ", 2, pairs...)
	p.more(len(units.Pairs) - len(shown))

	for _, group := range units.Cycles {
		p.Line("  %s: %s", p.Say("Cases can loop between"), joinMapped(group, ", ", title))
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
