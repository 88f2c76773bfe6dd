package render

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/report"
	"github.com/motcua/motcua/engine/view"
)

// maxLost is how many parties the text lists with their lost time.
const maxLost = 10

// writeComparisons writes the verdicts on the units of a single district, or else on the districts, and then whom to
// follow up and whom to praise.
func (p *Printer) writeComparisons(city *report.City) {
	describe := func(id string) string { return p.outstandingDistrict(city.District(id)) }
	if len(city.Districts) == 1 {
		p.writeUnits(city)
		describe = func(id string) string { return p.outstandingUnit(city.Unit(city.Districts[0].District, id)) }
	} else {
		p.writeDistrictComparisons(city)
	}

	writeList := func(heading string, ids []string) {
		if len(ids) > 0 {
			p.Line("\n%s\n  %s", heading, joinMapped(ids, "\n  ", describe))
		}
	}
	writeList(p.Say("To follow up:"), city.FollowUp)
	writeList(p.Say("Well done:"), city.Praised)
}

// writeUnits writes the verdict on each unit that had a part in the period's cases, with the figures behind it.
func (p *Printer) writeUnits(city *report.City) {
	// A unit that only holds cases now has no steps to compare.
	hasNoSteps := func(unit report.UnitCount) bool { return unit.Steps == report.Steps{} }
	units := slices.DeleteFunc(slices.Clone(city.Units), hasNoSteps)
	if len(units) == 0 {
		return
	}

	rows := Table{{
		p.Say("Unit"), p.Say("Verdict"), p.Say("count::Steps"),
		p.Say("Over the limit"), p.Say("Expected"), p.Say("Hours over"),
	}}
	for _, unit := range units {
		rows.Row(
			unit.Label().In(p.Lang), unit.Comparison.Verdict.Title().In(p.Lang), FormatCount(unit.Count),
			p.fractionalCount(unit.Over), p.decimal(unit.Comparison.Expected), excessHours(unit.ExcessSeconds),
		)
	}
	p.Line("\n%s", p.Say("Steps of the cases that became late in the period, or ended on time in it:"))
	p.Table("  ", 2, rows...)
}

// writeDistrictComparisons writes the lateness of each district that has cases to compare. The districts keep their
// order, because sorting them by a figure would make a ranking.
func (p *Printer) writeDistrictComparisons(city *report.City) {
	rows := Table{{
		p.Say("District"), p.Say("Verdict"), p.Say("Cases"), p.Say("Late in the district"), p.Say("Expected"),
		p.Say("Excused or outside"), p.Say("Refused or withdrawn"),
	}}
	for i := range city.Districts {
		figures := &city.Districts[i].Comparison
		if figures.Cases == 0 {
			continue
		}
		rows.Row(
			city.Districts[i].Title, figures.Verdict.Title().In(p.Lang), FormatCount(figures.Cases),
			p.fractionalCount(figures.Observed), p.decimal(figures.Expected),
			p.sideFigure(figures.Excused), p.sideFigure(figures.Refused),
		)
	}

	if len(rows) > 1 {
		p.Line("\n%s", p.Say("Cases that became late in the period, or ended on time in it:"))
		p.Table("  ", 2, rows...)
	}
}

// sideFigure formats a figure by which a district could flatter itself, with its verdict if it is high.
func (p *Printer) sideFigure(c report.Comparison) string {
	if c.Verdict == report.Worse || c.Verdict == report.Watch {
		return fmt.Sprintf("(%s) %s", c.Verdict.Title().In(p.Lang), p.fractionalCount(c.Observed))
	}
	return p.fractionalCount(c.Observed)
}

// outstandingDistrict names a district with the figures for which it is followed up or praised.
func (p *Printer) outstandingDistrict(district report.DistrictCount) string {
	figures := &district.Comparison
	late := p.Say("%s late, %s expected", p.observed(figures.Comparison), p.decimal(figures.Expected))

	var reasons []string
	if figures.Verdict == report.Worse {
		reasons = append(reasons, late)
	}
	if c := figures.Excused; c.Verdict == report.Worse {
		reasons = append(reasons, p.Say("%s excused or late outside, %s expected", p.observed(c), p.decimal(c.Expected)))
	}
	if c := figures.Refused; c.Verdict == report.Worse {
		reasons = append(reasons, p.Say("%s refused or withdrawn, %s expected", p.observed(c), p.decimal(c.Expected)))
	}
	return district.Title + ": " + cmp.Or(strings.Join(reasons, "; "), late)
}

// outstandingUnit names a unit with the figure for which it is followed up or praised.
func (p *Printer) outstandingUnit(unit report.UnitCount) string {
	if unit.ExcessSeconds == 0 {
		return p.Say("%s: all %d steps within their limits", unit.Title, unit.Count)
	}

	c := unit.Comparison
	return p.Say("%s: %s of %d steps over the limit, %s expected",
		unit.Title, p.observed(c), c.Cases, p.decimal(c.Expected))
}

// observed formats the observed number for a sentence.
func (p *Printer) observed(c report.Comparison) string {
	if c.Observed == 0 {
		return "0"
	}
	return p.fractionalCount(c.Observed)
}

// writeBottlenecks writes the slowest steps, with the share of cases that overran them in each month.
func (p *Printer) writeBottlenecks(city *report.City) {
	if len(city.Bottlenecks) == 0 {
		return
	}

	// Months before the first with any cases would only widen the table. A step may have cases in none of them, because
	// the trend covers six months, and the period may be a year.
	hasCases := func(m report.StepMonth) bool { return m.Cases > 0 }
	first := len(city.Trend)
	for i := range city.Bottlenecks {
		if n := slices.IndexFunc(city.Bottlenecks[i].Months, hasCases); n >= 0 {
			first = min(first, n)
		}
	}

	months := mapSlice(city.Trend[first:], func(m report.MonthCount) string { return shortMonth(m.Month) })
	heading := []string{p.Say("Step"), p.Say("Procedure"), p.Say("Trend"), p.Say("Cases over"), p.Say("Hours over")}
	rows := Table{slices.Concat(heading, months)}
	for i := range city.Bottlenecks {
		step := &city.Bottlenecks[i]
		cells := []string{
			truncate(step.Title, 28), truncate(step.ProcedureTitle, 28), step.Trend().In(p.Lang),
			fmt.Sprintf("%d/%d", step.Over, step.Cases), excessHours(step.ExcessSeconds),
		}
		rows.Row(slices.Concat(cells, mapSlice(step.Months[first:], percentOver))...)
	}

	p.Line("\n%s", p.Say("Bottlenecks, with the share of cases over the limit in each month:"))
	p.Table("  ", 3, rows...)
}

// shortMonth formats a month for a narrow column: "3/26".
func shortMonth(month view.Period) string {
	first, _, _ := month.Dates()
	year, number, _ := first.Civil()
	return fmt.Sprintf("%d/%02d", number, year%100)
}

// percentOver formats the share of a month's cases that overran a step, to the nearest percent.
func percentOver(month report.StepMonth) string {
	if month.Cases == 0 {
		return noFigure
	}
	return fmt.Sprintf("%d%%", (200*month.Over+month.Cases)/(2*month.Cases))
}

// writeLost writes the parties that lost the most time, and counts the rest.
func (p *Printer) writeLost(city *report.City) {
	if len(city.Lost) == 0 {
		return
	}

	var rows Table
	for _, charge := range firstN(city.Lost, maxLost) {
		rows.Row(charge.Party.Title, excessHours(charge.Seconds))
	}
	p.Line("\n%s", p.Say("Where the time was lost, in working hours beyond the limits:"))
	p.Table("  ", 1, rows...)

	if more := len(city.Lost) - len(rows); more > 0 {
		p.Line("%s", p.Say("  and %d more", more))
	}
}

// comparisonSheet has the three figures of each district.
func (p *Printer) comparisonSheet(city *report.City) sheet {
	heading := []any{p.Say("District"), p.Say("Cases")}
	titles := []string{p.Say("Late in the district"), p.Say("Excused or outside"), p.Say("Refused or withdrawn")}
	for _, figure := range titles {
		heading = append(heading, figure, p.Say("Expected"), p.Say("Verdict"))
	}

	rows := [][]any{heading}
	for i := range city.Districts {
		figures := &city.Districts[i].Comparison
		row := []any{city.Districts[i].Title, figures.Cases}
		for _, c := range []report.Comparison{figures.Comparison, figures.Excused, figures.Refused} {
			row = append(row, c.Observed, c.Expected, c.Verdict.Title().In(p.Lang))
		}
		rows = append(rows, row)
	}
	return sheet{name: p.Say("Comparison"), rows: rows}
}

// unitSheet has the steps of each unit.
func (p *Printer) unitSheet(city *report.City) sheet {
	rows := [][]any{{
		p.Say("Unit"), p.Say("count::Steps"), p.Say("Over the limit"),
		p.Say("Expected"), p.Say("Verdict"), p.Say("Hours over"),
	}}
	for _, unit := range city.Units {
		rows = append(rows, []any{
			city.UnitLabel(unit).In(p.Lang), unit.Count, unit.Over,
			unit.Comparison.Expected, unit.Comparison.Verdict.Title().In(p.Lang), inHours(unit.ExcessSeconds),
		})
	}
	return sheet{name: p.Say("By unit"), rows: rows}
}

// bottleneckSheet has a row for each of the slowest steps with its figures in the period. Below it come the step's
// figures in each month of the trend.
func (p *Printer) bottleneckSheet(city *report.City) sheet {
	s := sheet{name: p.Say("Bottlenecks"), bold: map[int]bool{}}
	s.rows = [][]any{{
		p.Say("Procedure"), p.Say("Step"), p.Say("Period"),
		p.Say("Cases"), p.Say("Cases over"), p.Say("Hours over"), p.Say("Trend"),
	}}
	cells := func(period view.Period, n report.StepFigures) []any {
		return []any{view.Capitalise(period.Title().In(p.Lang)), n.Cases, n.Over, inHours(n.ExcessSeconds)}
	}

	for i := range city.Bottlenecks {
		step := &city.Bottlenecks[i]
		s.bold[len(s.rows)] = true
		row := append([]any{step.ProcedureTitle, step.Title}, cells(city.Period, step.StepFigures)...)
		s.rows = append(s.rows, append(row, step.Trend().In(p.Lang)))

		for _, month := range step.Months {
			s.rows = append(s.rows, append([]any{"", ""}, cells(month.Month, month.StepFigures)...))
		}
	}
	return s
}

// lostSheet has the time that each party has lost.
func (p *Printer) lostSheet(city *report.City) sheet {
	rows := [][]any{{p.Say("Charged to"), p.Say("Hours over")}}
	for _, charge := range city.Lost {
		rows = append(rows, []any{charge.Party.Title, inHours(charge.Seconds)})
	}
	return sheet{name: p.Say("Time lost"), rows: rows}
}

func inHours(seconds int64) float64 { return float64(seconds) / 3600 }
