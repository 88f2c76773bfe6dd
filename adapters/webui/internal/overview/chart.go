package overview

import (
	"github.com/motcua/motcua/adapters/webui/internal/ui"
	"github.com/motcua/motcua/engine/report"
	"github.com/motcua/motcua/engine/view"
)

func (b *overviewBuilder) charts() []weekChart {
	missed := b.chart(b.Tr("Late cases"), "danger", func(w report.WeekCount) ui.Figure {
		return b.count(w.Missed, view.Query{Report: view.ReportFilter{MissedIn: w.Week}})
	})
	received := b.chart(b.Tr("chart::Received"), "", func(w report.WeekCount) ui.Figure {
		return b.count(w.Received, view.Query{Report: view.ReportFilter{ReceivedIn: w.Week}})
	})
	return []weekChart{missed, received}
}

// chart builds a bar chart with one bar for each week, and a headline figure for the whole report period. The figureOf
// function extracts the number to plot, and tone sets the colour (see [weekChart]).
func (b *overviewBuilder) chart(title, tone string, figureOf func(report.WeekCount) ui.Figure) weekChart {
	var values []weekValue
	for _, week := range b.doc.Weeks {
		amount := figureOf(week)
		values = append(values, weekValue{week: week.Week, amount: int64(amount.N), text: amount.Text, url: amount.URL})
	}

	chart := newWeekChart(b.Request, title, tone, b.doc.Period, values)
	chart.Figure = figureOf(report.WeekCount{Week: b.doc.Period, Counts: b.doc.Total().Counts})
	chart.Note = b.Tr("chart::in %s", b.doc.PeriodName())
	return chart
}
