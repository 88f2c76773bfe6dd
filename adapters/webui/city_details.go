package webui

import (
	"fmt"
	"slices"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/report"
	"github.com/motcua/motcua/engine/view"
)

// cityDetailsPage has the full tables of an overview of several districts, and its trend.
type cityDetailsPage struct {
	cityHead
	Circling    figure // the cases in a loop
	Trend       []trendBar
	Definitions []string
	Districts   []figureRow
	Compared    []comparisonRow
}

// trendBar is a month of the trend. The coordinates are those of the drawing in city_details.html.
type trendBar struct {
	figure
	Month, Label  string
	X, Y, Height  int
	HasAnyResults bool
}

// detailsPage adds the full tables to the head.
func (b *cityBuilder) detailsPage(head cityHead) cityDetailsPage {
	return cityDetailsPage{
		cityHead: head,
		Circling: b.figure(b.doc.Total().Circulating, b.district, engine.Query{
			Report: view.ReportFilter{Circulating: true},
		}),
		Trend:       b.trend(),
		Definitions: b.definitions(),
		Districts:   b.districtRows(),
		Compared:    b.comparisonRows(),
	}
}

// districtRows returns the rows of the districts that have cases, by name.
func (b *cityBuilder) districtRows() (rows []figureRow) {
	for i := range b.doc.Districts {
		if d := &b.doc.Districts[i]; d.Cases+d.Children+d.Settled+d.AnyOverdue > 0 {
			rows = append(rows, b.districtRow(d.District, d))
		}
	}
	slices.SortStableFunc(rows, func(x, y figureRow) int { return compareTitles(x.Title, y.Title) })
	return rows
}

// trend returns the bars of the late results, or nil if no month has results.
func (b *cityBuilder) trend() []trendBar {
	const (
		baseline = 150 // the Y on which the bars stand
		tallest  = 116 // the height of the month with the most late results
		pitch    = 70  // from one bar to the next
	)
	if !slices.ContainsFunc(b.doc.Trend, func(m report.MonthCount) bool { return m.Settled > 0 }) {
		return nil
	}

	mostLate := 1 // it is a divisor
	for _, count := range b.doc.Trend {
		mostLate = max(mostLate, count.Late())
	}

	var bars []trendBar
	for i, count := range b.doc.Trend {
		first, _, _ := count.Month.Dates()
		year, month, _ := first.Civil()
		height := max(2, tallest*count.Late()/mostLate) // a month whose results were all on time keeps a visible bar
		bars = append(bars, trendBar{
			figure: b.figure(count.Late(), b.district, engine.Query{
				Report: view.ReportFilter{Settled: count.Month, Late: true},
			}),
			Month:         fmt.Sprintf("%d/%d", month, year),
			Label:         b.say("%d late {result|results}, %s", count.Late(), count.Month.Title().In(b.lang)),
			X:             pitch*i + pitch/2,
			Y:             baseline - height,
			Height:        height,
			HasAnyResults: count.Settled > 0,
		})
	}
	return bars
}
