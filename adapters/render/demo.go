package render

import (
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
)

// demoText describes the simulation, then the city.
func demoText(d view.Demo, lang i18n.Lang) string {
	p := NewPrinter(lang)
	day := func(t time.Time) string { return calendar.Vietnam.Zone().Format(t, "{date}") }
	p.Line("%s", p.Say("A sample city: %d districts, %d weeks, from %s to %s, seed %d.",
		d.ActiveDistricts, d.Weeks, day(d.From), day(d.Until), d.Seed))
	children := ""
	if d.Children != nil {
		children = p.Say(" (%d of them child cases)", *d.Children)
	}
	p.Line("%s", p.Say("%d cases%s, %d journal entries; %d commands accepted, %d refused.",
		d.Cases, children, d.Entries, d.Accepted, d.Refused))
	return p.String() + cityText(d.City, lang)
}
