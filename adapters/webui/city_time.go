package webui

import (
	"fmt"
	"strings"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/report"
	"github.com/motcua/motcua/engine/view"
)

// lostRow is a party that lost time. Only a unit has a URL.
type lostRow struct {
	Title, URL, Amount string
	Percent            int // of the time that the first row lost
}

// bottleneckRow is a step in which much time was lost.
type bottleneckRow struct {
	Title, Context string
	Over, Cases    figure
	Excess         string
	Percent        int // of the excess of the first row
	Months         []monthBar
	MonthsText     string // the bars in words
	Trend          rowTag
}

// monthBar is the share of a month's cases that were over the limit of a step. The coordinates are those of the drawing
// in city_time.html.
type monthBar struct {
	Month, Share string
	X, Y, Height int
}

// excessURL returns the URL of the list of those cases of a query that had excess in the period.
func (b *cityBuilder) excessURL(district string, query engine.Query) string {
	query.Report.ExcessIn = b.doc.Period
	return casesURL(district, query)
}

// percentOf returns a part as a rounded percentage, which is 0 if the whole is.
func percentOf[N int | int64](part, whole N) int {
	if whole == 0 {
		return 0
	}
	return int((100*part + whole/2) / whole)
}

// lostRows describes some charges, of which the first is the largest.
func (b *cityBuilder) lostRows(charges []view.Charge) (rows []lostRow) {
	for _, lost := range charges {
		row := lostRow{
			Title:   lost.Party.Title,
			Amount:  b.hours(lost.Seconds),
			Percent: percentOf(lost.Seconds, charges[0].Seconds),
		}
		if unit := lost.Party.Unit; unit != nil {
			row.URL = b.excessURL(*lost.Party.District, engine.Query{Report: view.ReportFilter{Charged: *unit}})
		}
		rows = append(rows, row)
	}
	return rows
}

// bottleneckRows describes the steps in which the most time was lost. The overview has the slowest first.
func (b *cityBuilder) bottleneckRows() (rows []bottleneckRow) {
	for i := range b.doc.Bottlenecks {
		step := &b.doc.Bottlenecks[i]
		cases := b.excessURL(b.district, engine.Query{
			Procedure: step.Procedure,
			Report:    view.ReportFilter{Step: step.Step},
		})
		counted := engine.Query{
			Procedure: step.Procedure,
			Report:    view.ReportFilter{ComparedIn: b.doc.Period, Step: step.Step},
		}
		row := bottleneckRow{
			Title:   step.Title,
			Context: step.ProcedureTitle,
			Over:    figure{N: step.Over, Text: groupDigits(step.Over, b.lang), URL: cases},
			Cases:   b.figure(step.Cases, b.district, counted),
			Excess:  b.hours(step.ExcessSeconds),
			Percent: percentOf(step.ExcessSeconds, b.doc.Bottlenecks[0].ExcessSeconds),
			Trend:   rowTag{Text: step.Trend().In(b.lang), Tone: toneOf(step.Verdict)},
		}
		// Only a step that waits for an outside body has an agency. The allowance is empty if the step has no published
		// time, or if that depends on the case.
		for _, detail := range []string{step.Agency, step.Allowance} {
			if detail != "" {
				row.Context += " · " + detail
			}
		}

		row.Months, row.MonthsText = b.monthBars(step.Months)
		rows = append(rows, row)
	}
	return rows
}

// monthBars draws the months of a step, and says the same in words.
func (b *cityBuilder) monthBars(months []report.StepMonth) (bars []monthBar, text string) {
	const (
		baseline = 40 // the Y on which the bars stand
		tallest  = 24 // the height of the month with the largest share
		pitch    = 36 // from one bar to the next
	)
	largest := 1 // it is a divisor
	for _, count := range months {
		largest = max(largest, percentOf(count.Over, count.Cases))
	}

	var phrases []string
	for i, count := range months {
		first, _, _ := count.Month.Dates()
		year, month, _ := first.Civil()
		bar := monthBar{Month: fmt.Sprintf("%d/%02d", month, year%100), Share: "–", X: pitch*i + pitch/2}

		if count.Cases > 0 { // a month without cases has no share, and keeps the dash
			share := percentOf(count.Over, count.Cases)
			bar.Share = fmt.Sprintf("%d%%", share)
			bar.Height = max(1, tallest*share/largest) // a month without excess keeps a visible bar
			phrases = append(phrases, count.Month.Title().In(b.lang)+": "+bar.Share)
		}
		bar.Y = baseline - bar.Height
		bars = append(bars, bar)
	}
	return bars, b.say("Share of cases over the limit. %s", view.Capitalise(strings.Join(phrases, "; ")))
}
