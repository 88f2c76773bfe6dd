package render

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
)

// The text lists at most maxOverdue cases, and gives each district a column only if there are
// at most maxDistrictColumns.
const (
	maxOverdue         = 20
	maxDistrictColumns = 4
)

// cityText returns the results, the worst loop and the overdue cases with their holders. If the overview
// has a census, the text also has the counts by outcome and by state, and the journals of the cases with
// the most handovers.
func cityText(v view.City, lang i18n.Lang) string {
	p := NewPrinter(lang)
	p.WriteString(missingText(v.Missing, lang))
	if v.States != nil {
		p.writeDistricts(&v)
		p.writeStates(&v)
		p.Line("")
	}
	p.writeResults(&v)
	p.writeOverdue(&v)
	if v.Travelled != nil {
		p.Line("\n%s", p.Say("Most handovers:"))
	}
	for i, t := range v.Travelled {
		p.Line("\n%d. %s (%s), %s", i+1, t.Title, t.DistrictTitle, t.Number)
		p.Line("%s", p.Say("   changed hands %s, returned %s, %s",
			p.Say("%d {time|times}", t.Handovers),
			p.Say("%d {time|times}", t.Returns), p.Say("%d {entry|entries}", len(t.Journal))))
		p.writeJournal(t.Journal, t.Zone)
	}
	return p.String()
}

func (p *Printer) writeDistricts(v *view.City) {
	p.Line("\n%s", p.Say("Cases by district:"))
	sum := v.Total()
	sum.Title = p.Say("total")
	rows := [][]string{{
		"", p.Say("all"), p.Say("working"), p.Say("waiting"), p.Say("suspended"),
		p.Say("overdue"), p.Say("done"), p.Say("city::refused"), p.Say("city::withdrawn"), p.Say("other"),
	}}
	for _, d := range v.Districts {
		rows = append(rows, districtCells(&d))
	}
	p.Table("  ", 1, append(rows, districtCells(&sum))...)
}

func districtCells(n *view.DistrictCount) []string {
	counts := []int{n.Cases, deref(n.Working), deref(n.Waiting), deref(n.Suspended), n.Overdue, n.Done, n.Refused, n.Withdrawn, n.Other}
	return append([]string{n.Title}, mapSlice(counts, FormatCount)...)
}

func (p *Printer) writeResults(v *view.City) {
	sum := v.Total()
	p.Line("%s", p.Say("%s: %s settled, %d on time.", view.Capitalise(v.Period.Title().In(p.Lang)), p.Cases(sum.Settled), sum.OnTime))
	p.Line("%s", p.Say("Now: %s overdue, %d in a loop.", p.Cases(sum.Overdue), sum.Circulating))
	if v.Behind > 0 {
		p.Line("%s", p.Say("Not counted yet: the latest %s.", p.Say("%d {entry|entries}", v.Behind)))
	}
	if v.OmitsExternal {
		p.Line("%s", omitsExternal.In(p.Lang))
	}
	sheets := []sheet{p.placeSheet(v), p.trendSheet(v)}
	if len(v.Systems) > 0 || sum.External != (view.SourceCount{}) {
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
		p.Line("%s", p.Say("\nWell done: %s.", joinMapped(v.Praised, "; ", func(id string) string { return cmp.Or(v.Unit(id).Title, v.District(id).Title) })))
	}
	if l := v.Loop; l != nil {
		p.Line("%s", p.Say("\nThe worst loop, in %s: %s passed work to %s %s and got it back %s, in %s.",
			l.DistrictTitle, l.Titles[0], l.Titles[1], p.Say("city::%d {time|times}", l.Sent), p.Say("city::%d {time|times}", l.Returned), p.Cases(l.Cases)))
	}
}

var omitsExternal = i18n.T("External cases are not counted; see each district.")

// sourceSheet divides the figures between own and external cases.
func (p *Printer) sourceSheet(v *view.City) sheet {
	sum := v.Total()
	row := func(title string, n view.SourceCount) []any {
		return append(punctualityRow(n.Punctuality, title), n.Overdue)
	}
	return sheet{rows: [][]any{
		append(resultHeading(p, p.Say("Source")), p.Say("Overdue now")),
		row(p.Say("Received here"), sum.Own()), row(v.ListsTitle().In(p.Lang), sum.External),
	}}
}

func resultHeading(p *Printer, first string) []any {
	return []any{first, p.Say("Settled"), p.Say("On time"), p.Say("Late")}
}

func punctualityRow(n view.Punctuality, title string) []any {
	return []any{title, n.Settled, n.OnTime, n.Late()}
}

// placeSheet returns the results by unit for a single ward, and otherwise by ward.
func (p *Printer) placeSheet(v *view.City) sheet {
	if len(v.Districts) == 1 {
		rows := mapSlice(v.Units, func(u view.UnitCount) []any { return punctualityRow(u.Punctuality, u.Label().In(p.Lang)) })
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
		p.Say("Overdue now"), p.Say("In a loop"), p.Say("Slowest unit"))
	rows := mapSlice(v.Districts, func(d view.DistrictCount) []any {
		return append(punctualityRow(d.Punctuality, d.Title), d.Overdue, d.Circulating, d.Slowest)
	})
	return sheet{name: p.Say("By district"), rows: slices.Insert(rows, 0, heading)}
}

func (p *Printer) trendSheet(v *view.City) sheet {
	rows := mapSlice(v.Trend, func(m view.MonthCount) []any {
		return punctualityRow(m.Punctuality, view.Capitalise(m.Month.Title().In(p.Lang)))
	})
	return sheet{name: p.Say("By month"), rows: slices.Insert(rows, 0, resultHeading(p, p.Say("Month")))}
}

// writeStates counts open cases by state, with a column per district if there are few.
func (p *Printer) writeStates(v *view.City) {
	p.Line("\n%s", p.Say("Open cases by state:"))
	open := slices.DeleteFunc(slices.Clone(v.States), func(s view.StateCount) bool { return s.Outcome != nil })
	slices.SortStableFunc(open, func(x, y view.StateCount) int {
		return cmp.Or(cmp.Compare(x.Procedure, y.Procedure), cmp.Compare(x.State, y.State))
	})
	heads := []string{"", ""}
	wide := len(v.Districts) <= maxDistrictColumns
	for _, d := range v.Districts {
		if wide {
			heads = append(heads, d.Title)
		}
	}
	rows := [][]string{append(heads, p.Say("total"), p.Say("overdue"))}
	last := ""
	for i := 0; i < len(open); {
		cells := []string{truncate(open[i].ProcedureTitle, 40), truncate(open[i].Title, 40)}
		if open[i].Procedure == last {
			cells[0] = ""
		}
		last = open[i].Procedure
		sum := 0
		overdue := 0
		state := open[i].State
		for _, d := range v.Districts {
			n := 0
			if i < len(open) && open[i].Procedure == last && open[i].State == state && open[i].District == d.District {
				n = open[i].Cases
				overdue += open[i].Overdue
				i++
			}
			sum += n
			if wide {
				cells = append(cells, FormatCount(n))
			}
		}
		rows = append(rows, append(cells, FormatCount(sum), FormatCount(overdue)))
	}
	p.Table("  ", 2, rows...)
}

func (p *Printer) writeOverdue(v *view.City) {
	if len(v.Overdue) == 0 {
		return
	}
	total := max(v.Total().Overdue, len(v.Overdue)) // the figure may be behind the list
	p.Line("%s", p.Say("\nOverdue: %s, most overdue first (delay in working hours):",
		p.Cases(total)))
	rows := [][]string{{p.Say("late"), p.Say("due"), p.Say("time limit"),
		p.Say("city::officer"), p.Say("unit"),
		p.Say("district"), p.Say("procedure"), p.Say("duty")}}
	for _, l := range firstN(v.Overdue, maxOverdue) {
		holder := deref(l.Holder) // a list may name none
		officer := cmp.Or(holder.OfficerLabel(), p.Say("not claimed"))
		rows = append(rows, []string{FormatHours(time.Duration(l.LateMinutes) * time.Minute), view.FormatDue(l.PassedAt, l.Zone),
			truncate(l.LimitTitle, 22), officer, truncate(holder.UnitTitle, 32),
			l.DistrictTitle, truncate(l.Title, 32), truncate(deref(l.Duty), 32) + textIf(l.Inherited != nil, "; "+deref(l.Inherited).Message)})
	}
	p.Table("  ", len(rows[0]), rows...)
	if more := total - min(len(v.Overdue), maxOverdue); more > 0 {
		p.Line("%s", p.Say("  and %d more", more))
	}
}
