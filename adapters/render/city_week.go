package render

import (
	"github.com/motcua/motcua/engine/report"
)

// maxQueues is how many queues the text lists.
const maxQueues = 10

// writeWeeks writes the weeks of a single district, the oldest first.
func (p *Printer) writeWeeks(city *report.City) {
	if len(city.Weeks) == 0 {
		return
	}

	rows := Table{{
		p.Say("Week"), p.Say("Received"), p.Say("On time"), p.Say("Missed the due date"),
		p.Say("Pending at its end"), p.Say("Of those, overdue"), p.Say("Hours over"),
	}}
	for _, week := range city.Weeks {
		rows.Row(
			string(week.Week), FormatCount(week.Received), FormatCount(week.OnTime), FormatCount(week.Missed),
			FormatCount(week.Pending), FormatCount(week.ResultOverdue), excessHours(week.ExcessSeconds),
		)
	}
	p.Line("")
	p.Table("  ", 1, rows...)
}

// writeQueues writes the first queues of a single district, and counts the rest.
func (p *Printer) writeQueues(city *report.City) {
	if len(city.Queues) == 0 {
		return
	}

	rows := Table{{p.Say("Procedure"), p.Say("Step"), p.Say("Pending now"), p.Say("Overdue now"), p.Say("Step late")}}
	for _, queue := range firstN(city.Queues, maxQueues) {
		rows.Row(
			truncate(queue.ProcedureTitle, 32), truncate(queue.Title, 32),
			FormatCount(queue.Here), FormatCount(queue.ResultOverdue), FormatCount(queue.StepLate),
		)
	}
	p.Line("\n%s", p.Say("Where cases queue:"))
	p.Table("  ", 2, rows...)

	if more := len(city.Queues) - maxQueues; more > 0 {
		p.Line("%s", p.Say("  and %d more", more))
	}
}

// workloadRow is what a unit, an officer or an outside body holds now, beside its excess in the period.
type workloadRow struct {
	title string
	report.Workload
	excessSeconds int64
}

// workloadRows returns the units of a single district, each followed by its officers and any remainder, and then the
// outside bodies and other waits. The overview has only the officers whom its reader may see.
func (p *Printer) workloadRows(city *report.City) (rows []workloadRow) {
	const indent = "  "
	for i := range city.Units {
		unit := &city.Units[i]
		rows = append(rows, workloadRow{unit.Label().In(p.Lang), unit.Workload, unit.ExcessSeconds})
		for _, officer := range unit.Officers {
			rows = append(rows, workloadRow{indent + officer.Name, officer.Workload, officer.ExcessSeconds})
		}
		// The remainder is the part of the unit's figures that is no officer's. It is nil if the unit has no officers,
		// or if one is hidden from the reader, who could otherwise work out that officer's figures.
		if rest := deref(unit.Remainder); rest != (report.OfficerCount{}) {
			rows = append(rows, workloadRow{indent + p.Say("The unit itself"), rest.Workload, rest.ExcessSeconds})
		}
	}

	for _, body := range city.Bodies {
		rows = append(rows, workloadRow{body.Title, body.Workload, body.ExcessSeconds})
		if body.RequestSeconds > 0 {
			title := indent + p.Say("Also on requests, in its own district’s figures")
			rows = append(rows, workloadRow{title: title, excessSeconds: body.RequestSeconds})
		}
	}
	// These cases wait for something other than an outside body, and are in no unit's workload.
	if city.OtherWaits.Pending > 0 {
		rows = append(rows, workloadRow{title: p.Say("Other waits"), Workload: city.OtherWaits})
	}
	return rows
}

// writeWorkloads writes the rows of workloadRows, unless the overview has several districts.
func (p *Printer) writeWorkloads(city *report.City) {
	if len(city.Districts) != 1 {
		return
	}

	rows := Table{{p.Say("Unit"), p.Say("Pending now"), p.Say("Overdue now"), p.Say("Hours over")}}
	for _, row := range p.workloadRows(city) {
		rows.Row(row.title, FormatCount(row.Pending), FormatCount(row.ResultOverdue), excessHours(row.excessSeconds))
	}
	if len(rows) > 1 {
		p.Line("\n%s", p.Say("Who holds the cases now, and whose time it was in the period:"))
		p.Table("  ", 1, rows...)
	}
}

// workloadSheet has the rows of workloadRows.
func (p *Printer) workloadSheet(city *report.City) sheet {
	rows := [][]any{{p.Say("Unit"), p.Say("Pending now"), p.Say("Overdue now"), p.Say("Hours over")}}
	for _, row := range p.workloadRows(city) {
		rows = append(rows, []any{row.title, row.Pending, row.ResultOverdue, inHours(row.excessSeconds)})
	}
	return sheet{name: p.Say("Units and officers"), rows: rows}
}
