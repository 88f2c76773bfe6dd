package render

import (
	"slices"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
)

// noFigure stands for a figure that a row does not have, such as an allowance.
const noFigure = "–"

// RowFigures formats the time that a row of an account used, was allowed, and went over.
func RowFigures(row *view.BreakdownRow, lang i18n.Lang) (used, allowed, overrun string) {
	allowed = noFigure
	if row.AllowedSeconds != nil {
		allowed = breakdownHours(*row.AllowedSeconds, lang)
	}
	return breakdownHours(row.UsedSeconds, lang), allowed, breakdownHours(row.OverrunSeconds, lang)
}

// WaitingRow gathers the spans that are in no row of an account, so that a table covers the whole time. It returns nil
// if they took no time.
func WaitingRow(breakdown *view.TimeBreakdown, lang i18n.Lang) *view.BreakdownRow {
	row := &view.BreakdownRow{Title: i18n.T("Waiting time, which is charged to nobody").In(lang)}
	for _, span := range breakdown.Spans {
		if span.Reason == "waiting" {
			row.Spans = append(row.Spans, span)
			row.UsedSeconds += span.Seconds
		}
	}

	if row.UsedSeconds == 0 {
		return nil
	}
	return row
}

// Lateness says by how much a late case is late.
func Lateness(breakdown *view.TimeBreakdown, lang i18n.Lang) string {
	if breakdown.LateSeconds == 0 { // as on the evening of the due date
		return i18n.T("Late, but no working time has passed after the due date").In(lang)
	}
	return i18n.T("Late by %s of working time", breakdownHours(breakdown.LateSeconds, lang)).In(lang)
}

func breakdownHours(seconds int64, lang i18n.Lang) string {
	return calendar.DurationText(time.Duration(seconds) * time.Second).In(lang)
}

// writeBreakdown writes the arithmetic of a case's time: its rows, then its lateness and the shares.
func (p *Printer) writeBreakdown(breakdown *view.TimeBreakdown) {
	// The account is nil for an applicant, for example, who is not told whose time the case took. It can lack spans if
	// no time has passed, and the table would then have nothing but its heading.
	if breakdown == nil || len(breakdown.Spans) == 0 {
		return
	}

	steps := breakdown.Steps
	if waiting := WaitingRow(breakdown, p.Lang); waiting != nil {
		steps = append(slices.Clip(steps), *waiting)
	}

	table := breakdownTable{below: map[int][]string{}}
	table.rows.Row(p.Tr("STEP"), p.Tr("USED"), p.Tr("BUDGET"), p.Tr("OVERRUN"))
	table.addSteps(steps, "", p.Lang)
	p.Line("%s", p.Tr("Working time, step by step:"))
	table.write(p)

	if len(breakdown.Shares) > 0 { // a late case has at least one share, and a punctual one has none
		p.Line("%s:", Lateness(breakdown, p.Lang))
		p.Table("  ", 1, mapSlice(breakdown.Shares, func(share view.Share) []string {
			return []string{share.Party.Title, breakdownHours(share.Seconds, p.Lang), share.PercentText()}
		})...)
	}
	for _, note := range breakdown.Notes {
		p.Line("  %s", note)
	}
}

// breakdownTable is a table whose rows are followed by lines of text, which do not widen its columns.
type breakdownTable struct {
	rows  Table
	below map[int][]string // by the index of a row
}

// addSteps adds the rows of an account, each with its charges and the rows of its requests.
func (t *breakdownTable) addSteps(steps []view.BreakdownRow, indent string, lang i18n.Lang) {
	inside := indent + "  "
	for i := range steps {
		step := &steps[i]
		used, allowed, overrun := RowFigures(step, lang)
		t.rows.Row(indent+truncate(step.Title, 44), used, allowed, overrun)

		for _, charge := range step.Charges {
			t.addLine(inside + "→ " + charge.Party.Title + ": " + breakdownHours(charge.Seconds, lang) + " — " + charge.Why)
		}
		if step.Note != "" {
			t.addLine(inside + step.Note)
		}

		for _, request := range step.Requests {
			t.addLine(inside + request.Title)
			if request.Breakdown == nil { // the request cannot be read, or is confidential while its parent is not
				t.addLine(inside + "  " + i18n.T("The steps of this case cannot be shown.").In(lang))
			} else {
				t.addSteps(request.Breakdown.Steps, inside+"  ", lang)
			}
		}
	}
}

// addLine adds a line below the last row.
func (t *breakdownTable) addLine(line string) {
	last := len(t.rows) - 1
	t.below[last] = append(t.below[last], line)
}

func (t *breakdownTable) write(p *Printer) {
	aligned := NewPrinter(p.Lang)
	aligned.Table("  ", 1, t.rows...)

	for i, row := range slices.Collect(strings.Lines(aligned.String())) {
		p.WriteString(row)
		for _, line := range t.below[i] {
			p.Line("  %s", i18n.Sanitise(line))
		}
	}
}
