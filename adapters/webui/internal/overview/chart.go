package overview

import (
	"github.com/motcua/motcua/adapters/webui/internal/ui"
	"github.com/motcua/motcua/engine/report"
	"github.com/motcua/motcua/engine/view"
)

// districtCharts returns the weekly bar charts for the overview of one district: cases received, cases late, cases
// overdue, and overrun (time that steps took beyond their time budgets).
func (b *overviewBuilder) districtCharts() []weekChart {
	overdue := b.chart(b.Tr("Overdue, out of all pending cases"), "danger", func(w report.WeekCount) ui.Figure {
		return b.workloadAfter(w).Overdue
	})
	overdue.Whole = b.workloadAfter(b.doc.InPeriod).Pending
	overdue.Whole.Text = b.wholeOf(overdue.Whole.N)
	overdue.Note = b.Tr("chart::now")
	if b.isOver(b.doc.Period) {
		overdue.Note = b.Tr("at the end of the period")
	}

	overrun := b.chart(b.Tr("officer::Overrun"), "warning", func(w report.WeekCount) ui.Figure {
		return b.overrun(w.OverrunSeconds, view.Query{Report: view.ReportFilter{OverrunIn: w.Week}})
	})
	return []weekChart{b.receivedChart(), b.lateChart(), overdue, overrun}
}

// provinceCharts returns three weekly bar charts for the overview of several districts: cases received, cases on time
// and late cases.
func (b *overviewBuilder) provinceCharts() []weekChart {
	onTime := b.chart(b.Tr("On time"), "", func(w report.WeekCount) ui.Figure {
		return b.count(w.OnTime, view.Query{Report: view.ReportFilter{OnTimeIn: w.Week}})
	})
	return []weekChart{b.receivedChart(), onTime, b.lateChart()}
}

func (b *overviewBuilder) receivedChart() weekChart {
	return b.chart(b.Tr("chart::Received"), "", func(w report.WeekCount) ui.Figure {
		return b.count(w.Received, view.Query{Report: view.ReportFilter{ReceivedIn: w.Week}})
	})
}

func (b *overviewBuilder) lateChart() weekChart {
	return b.chart(b.Tr("period::Late"), "danger", func(w report.WeekCount) ui.Figure {
		return b.count(w.Missed, view.Query{Report: view.ReportFilter{MissedIn: w.Week}})
	})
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
	chart.Figure = figureOf(b.doc.InPeriod)
	return chart
}

// isOver reports whether period ended before the day of the report. The period must be valid.
func (b *overviewBuilder) isOver(period view.Period) bool {
	_, lastDay, _ := period.Dates()
	return lastDay < b.doc.Zone.DateOf(b.doc.Until)
}

// workloadAfter returns the numbers of pending and overdue cases at the end of a period, each with a link to the list
// of those cases. If the period has not ended yet, the numbers are the current ones.
func (b *overviewBuilder) workloadAfter(period report.WeekCount) workloadCells {
	if !b.isOver(period.Week) {
		return b.workload(period.Workload, view.Query{})
	}
	return workloadCells{
		Pending: b.count(period.Pending, view.Query{Report: view.ReportFilter{PendingAfter: period.Week}}),
		Overdue: b.count(period.ResultOverdue, view.Query{
			Report: view.ReportFilter{PendingAfter: period.Week, WasOverdue: true},
		}),
	}
}

// wholeOf formats the total that follows a count, such as "of 64" in "6 of 64". It returns "" if n is 0, to avoid "0 of
// 0".
func (b *overviewBuilder) wholeOf(n int) string {
	if n == 0 {
		return ""
	}
	return b.Tr("whole::of %s", ui.GroupDigits(n, b.Lang))
}
