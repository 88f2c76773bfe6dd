package render

import (
	"fmt"
	"slices"

	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/report"
	"github.com/motcua/motcua/engine/view"
)

// maxOverdue is how many cases the text lists.
const maxOverdue = 20

// cityText returns the results, the worst loop and the overdue cases with their holders.
func cityText(v report.City, lang i18n.Lang) string {
	p := NewPrinter(lang)
	p.WriteString(missingText(v.Missing, lang))
	p.writeResults(&v)
	p.writeOverdue(&v)
	return p.String()
}

func (p *Printer) writeResults(v *report.City) {
	sum := v.Total()
	p.Line("%s", p.Say("%s: %s settled, %d on time.", view.Capitalise(v.Period.Title().In(p.Lang)), p.Cases(sum.Settled), sum.OnTime))
	p.Line("%s", p.Say("Now: %s overdue, %d with a late step, %d in a loop.", p.Cases(sum.ResultOverdue), sum.StepLate, sum.Circulating))
	if v.Behind > 0 {
		p.Line("%s", p.Say("Not counted yet: the latest %s.", p.Say("%d {entry|entries}", v.Behind)))
	}
	if v.OmitsExternal {
		p.Line("%s", omitsExternal.In(p.Lang))
	}
	sheets := []sheet{p.placeSheet(v), p.trendSheet(v)}
	if len(v.Systems) > 0 || sum.External != (report.SourceCount{}) {
		sheets = slices.Insert(sheets, 0, p.sourceSheet(v))
	}
	for _, s := range sheets {
		if len(s.rows) > 1 {
			p.Line("")
			p.Table("  ", 1, mapSlice(s.rows, func(row []any) []string { return mapSlice(row, func(cell any) string { return fmt.Sprint(cell) }) })...)
		}
	}
	if len(v.FollowUp) > 0 {
		p.Line("%s", p.Say("\nTo follow up: %s.", joinMapped(v.FollowUp, "; ", func(id string) string { return v.District(id).Title })))
	}
	if len(v.Praised) > 0 {
		p.Line("%s", p.Say("\nWell done: %s.", joinMapped(v.Praised, "; ", func(id string) string { return p.praise(v, id) })))
	}
	p.writeFamilies(v)
	if l := v.Loop; l != nil {
		p.Line("%s", p.Say("\nThe worst loop, in %s: %s passed work to %s %s and got it back %s, in %s.",
			l.DistrictTitle, l.Titles[0], l.Titles[1], p.Say("handovers::%d {time|times}", l.Sent), p.Say("handovers::%d {time|times}", l.Returned), p.Cases(l.Cases)))
	}
}

// praise names a praised unit or district with its results.
func (p *Printer) praise(v *report.City, id string) string {
	title, results := v.District(id).Title, v.District(id).Punctuality
	if len(v.Districts) == 1 {
		title, results = v.Unit(id).Title, v.Unit(id).Punctuality
	}
	return p.Say("%s (%d of %d on time)", title, results.OnTime, results.Settled)
}

// writeFamilies writes the families in which something was found, and who lost the most time.
func (p *Printer) writeFamilies(v *report.City) {
	var rows [][]string
	for _, f := range v.Families {
		switch {
		case len(f.Cases) > 0:
			rows = append(rows, []string{f.Family.Title().In(p.Lang), p.Cases(f.Count())})
		case len(f.Units) > 0:
			rows = append(rows, []string{f.Family.Title().In(p.Lang), p.Say("%d {unit|units}", f.Count())})
		}
	}
	if len(rows) > 0 {
		p.Line("\n%s", p.Say("To review:"))
		p.Table("  ", 2, rows...)
	}
	if len(v.Lost) > 0 {
		describe := func(t report.TimeLost) string { return t.Title + " (" + t.Amount().In(p.Lang) + ")" }
		p.Line("\n%s", p.Say("Most working time lost: %s.", joinMapped(v.MostLost(), "; ", describe)))
	}
}

var omitsExternal = i18n.T("External cases are not counted; see each district.")

// sourceSheet divides the figures between own and external cases.
func (p *Printer) sourceSheet(v *report.City) sheet {
	sum := v.Total()
	own := punctualityRow(sum.Own().Punctuality, p.Say("Received here"))
	external := punctualityRow(sum.External.Punctuality, v.ListsTitle().In(p.Lang))
	return sheet{rows: [][]any{
		append(resultHeading(p, p.Say("Source")), p.Say("Overdue now"), p.Say("Step late")),
		append(own, sum.ResultOverdue-sum.External.Overdue, sum.StepLate),
		append(external, sum.External.Overdue, 0), // lists have no limits for steps
	}}
}

func resultHeading(p *Printer, first string) []any {
	return []any{first, p.Say("Settled"), p.Say("On time"), p.Say("Late")}
}

func punctualityRow(n report.Punctuality, title string) []any {
	return []any{title, n.Settled, n.OnTime, n.Late()}
}

// placeSheet returns the results by unit for a single ward, and otherwise by ward.
func (p *Printer) placeSheet(v *report.City) sheet {
	if len(v.Districts) == 1 {
		rows := mapSlice(v.Units, func(u report.UnitCount) []any { return punctualityRow(u.Punctuality, u.Label().In(p.Lang)) })
		rest := v.Districts[0].Punctuality
		for _, u := range v.Units {
			rest.Settled = rest.Settled - u.Settled
			rest.OnTime = rest.OnTime - u.OnTime
		}
		if rest.Settled > 0 {
			rows = append(rows, punctualityRow(rest, p.Say("No unit: the lists do not show one, or another agency caused the delay")))
		}
		return sheet{name: p.Say("By unit"), rows: slices.Insert(rows, 0, resultHeading(p, p.Say("Unit")))}
	}
	heading := append(resultHeading(p, p.Say("District")),
		p.Say("Overdue now"), p.Say("Step late"), p.Say("In a loop"), p.Say("Most delays at"))
	rows := mapSlice(v.Districts, func(d report.DistrictCount) []any {
		return append(punctualityRow(d.Punctuality, d.Title), d.ResultOverdue, d.StepLate, d.Circulating, d.Slowest)
	})
	return sheet{name: p.Say("By district"), rows: slices.Insert(rows, 0, heading)}
}

func (p *Printer) trendSheet(v *report.City) sheet {
	rows := mapSlice(v.Trend, func(m report.MonthCount) []any {
		return punctualityRow(m.Punctuality, view.Capitalise(m.Month.Title().In(p.Lang)))
	})
	return sheet{name: p.Say("By month"), rows: slices.Insert(rows, 0, resultHeading(p, p.Say("Month")))}
}

func (p *Printer) writeOverdue(v *report.City) {
	if len(v.Overdue) == 0 {
		return
	}
	total := max(v.Total().Overdue, len(v.Overdue)) // the figure may be behind the list
	p.Line("\n%s", p.Say("To follow up today: %s, the most urgent first:", p.Cases(total)))
	var rows [][]string
	for _, c := range firstN(v.Overdue, maxOverdue) {
		standing := c.Standing(c.Calendar, v.Until)
		holder := deref(c.Holder) // a list may name none
		where := holder.Label()
		if len(v.Districts) > 1 {
			where += ", " + c.DistrictTitle
		}
		if c.Inherited != nil {
			where += "; " + c.Inherited.Message
		}
		rows = append(rows, []string{standing.Headline.In(p.Lang), standing.Due.In(p.Lang), c.Number, truncate(c.Title, 32), where})
	}
	p.Table("  ", len(rows[0]), rows...)
	if more := total - min(len(v.Overdue), maxOverdue); more > 0 {
		p.Line("%s", p.Say("  and %d more", more))
	}
}
