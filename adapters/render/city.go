package render

import (
	"fmt"
	"slices"

	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/report"
	"github.com/motcua/motcua/engine/view"
)

const (
	maxOverdue = 20 // how many cases the text lists
	maxShares  = 2  // how many shares it names for each
)

// cityText returns the results, a single district's weeks, queues and workloads, the comparisons, where the time was
// lost, the worst loop and the overdue cases with their holders.
func cityText(city report.City, lang i18n.Lang) string {
	p := NewPrinter(lang)
	p.WriteString(missingText(city.Missing, lang) + damagedText(city.Damaged, lang))
	p.writeCityTotals(&city)
	p.writeResults(&city)
	p.writeWeeks(&city)
	p.writeQueues(&city)
	p.writeWorkloads(&city)
	p.writeComparisons(&city)
	p.writeBottlenecks(&city)
	p.writeLost(&city)
	p.writeFamilies(&city)
	p.writeWorstLoop(&city)
	p.writeOverdue(&city)
	return p.String()
}

// writeCityTotals writes the figures of all districts together, and what they leave out.
func (p *Printer) writeCityTotals(city *report.City) {
	sum := city.Total()
	period := view.Capitalise(city.Period.Title().In(p.Lang))
	p.Line("%s", p.Say("%s: %s settled, %d on time.", period, p.Cases(sum.Settled), sum.OnTime))
	p.Line("%s", p.Say("Now: %s overdue, %d with a late step, %d in a loop.",
		p.Cases(sum.ResultOverdue), sum.StepLate, sum.Circulating))

	if city.Behind > 0 {
		p.Line("%s", p.Say("Not counted yet: the latest %s.", p.Say("%d {entry|entries}", city.Behind)))
	}
	if caveat := city.Caveat(); !caveat.IsZero() {
		p.Line("%s", caveat.In(p.Lang))
	}
}

// writeResults writes the results by district and month.
func (p *Printer) writeResults(city *report.City) {
	if len(city.Districts) > 1 {
		p.writeSheet(p.resultSheet(city))
	}
	p.writeSheet(p.trendSheet(city))
}

// writeSheet writes a sheet of the workbook as a table of text, unless it has only its heading.
func (p *Printer) writeSheet(s sheet) {
	if len(s.rows) <= 1 {
		return
	}

	var rows Table
	for _, row := range s.rows {
		rows.Row(mapSlice(row, func(cell any) string { return fmt.Sprint(cell) })...)
	}
	p.Line("")
	p.Table("  ", 1, rows...)
}

func (p *Printer) writeWorstLoop(city *report.City) {
	loop := city.Loop
	if loop == nil {
		return
	}

	sent := p.Say("handovers::%d {time|times}", loop.Sent)
	returned := p.Say("handovers::%d {time|times}", loop.Returned)
	p.Line("%s", p.Say("\nThe worst loop, in %s: %s passed work to %s %s and got it back %s, in %s.",
		loop.DistrictTitle, loop.Titles[0], loop.Titles[1], sent, returned, p.Cases(loop.Cases)))
}

// writeFamilies writes the families in which something was found.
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
}

func resultHeading(p *Printer, first string) []any {
	return []any{first, p.Say("Settled"), p.Say("On time"), p.Say("Late")}
}

func punctualityRow(n report.Punctuality, title string) []any {
	return []any{title, n.Settled, n.OnTime, n.Late()}
}

// resultSheet returns the results by district.
func (p *Printer) resultSheet(city *report.City) sheet {
	heading := append(resultHeading(p, p.Say("District")), p.Say("Overdue now"), p.Say("Step late"), p.Say("In a loop"))
	rows := [][]any{heading}
	for _, district := range city.Districts {
		row := punctualityRow(district.Punctuality, district.Title)
		rows = append(rows, append(row, district.ResultOverdue, district.StepLate, district.Circulating))
	}
	return sheet{name: p.Say("By district"), rows: rows}
}

func (p *Printer) trendSheet(v *report.City) sheet {
	rows := mapSlice(v.Trend, func(m report.MonthCount) []any {
		return punctualityRow(m.Punctuality, view.Capitalise(m.Month.Title().In(p.Lang)))
	})
	return sheet{name: p.Say("By month"), rows: slices.Insert(rows, 0, resultHeading(p, p.Say("Month")))}
}

// writeOverdue lists the most urgent of the overdue cases with their holders and their largest shares, and counts the
// rest.
func (p *Printer) writeOverdue(city *report.City) {
	if len(city.AnyOverdue) == 0 {
		return
	}
	// The list may have only the most urgent cases, so the total comes from the figures. But those may not include the
	// latest entries yet, and can then be less than the length of the list.
	total := max(city.Total().AnyOverdue, len(city.AnyOverdue))
	p.Line("\n%s", p.Say("To follow up today: %s, the most urgent first:", p.Cases(total)))

	var rows Table
	for _, c := range firstN(city.AnyOverdue, maxOverdue) {
		where := c.Holder.Label()
		if len(city.Districts) > 1 { // units of different districts may have the same title
			where += ", " + c.DistrictTitle
		}

		standing := c.Standing(c.Calendar, city.Until)
		rows.Row(
			standing.Headline.In(p.Lang), standing.Due.In(p.Lang), c.Number, truncate(c.Title, 32),
			where, p.largestShares(c.Shares),
		)
	}
	p.Table("  ", len(rows[0]), rows...)

	if more := total - len(rows); more > 0 {
		p.Line("%s", p.Say("  and %d more", more))
	}
}

// largestShares says whose time most of a case's lateness was, or returns "" if it has no shares.
func (p *Printer) largestShares(shares []view.Share) string {
	if len(shares) == 0 {
		return ""
	}
	describe := func(share view.Share) string { return share.Party.Title + " " + share.PercentText() }
	return p.Say("whose time: %s", joinMapped(firstN(shares, maxShares), ", ", describe))
}
