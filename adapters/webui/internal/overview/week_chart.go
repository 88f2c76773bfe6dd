package overview

import (
	"strings"

	"github.com/motcua/motcua/adapters/webui/internal/ui"
	"github.com/motcua/motcua/engine/calendar/timetext"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
)

// weekChart is a figure, above a bar for each of the weeks that lead up to it. The template weekCharts draws a row of
// them.
type weekChart struct {
	Title string
	Tone  string // "danger", "warning" or "": the colour of the bars, and of a figure that is not 0
	// Whole follows Figure, as in "6 of 64", and Note qualifies it. Each figure links to its cases if it has a URL.
	Figure, Whole ui.Figure
	Note          string

	Bars        []weekBar
	First, Last string // the labels under the outer bars; First is "" if there is only one bar
	Label       string // the bars in words
}

// weekBar is the bar of one week. Its measures are percentages of the chart's width and height.
type weekBar struct {
	X, Y, Height float64
	Tooltip      string
	IsInPeriod   bool
	URL          string // of the cases behind the bar; "" if there are none
}

// weekValue is the amount of one week, with the text that says it and the URL of its cases.
type weekValue struct {
	week      view.Period
	amount    int64
	text, url string
}

// newWeekChart draws some weeks, the oldest first, and marks those of a period. The caller adds the figure.
func newWeekChart(req *ui.Request, title, tone string, period view.Period, values []weekValue) weekChart {
	const stub = 2 // the height of a week with nothing, which tells it from a week that is omitted

	chart := weekChart{Title: title, Tone: tone}
	values = values[max(0, len(values)-ui.ChartWeeks):]
	if len(values) == 0 { // as for a period before the district began
		return chart
	}

	largest := int64(1) // it is a divisor
	for _, value := range values {
		largest = max(largest, value.amount)
	}

	// The latest week is always at the right edge, so a young district leaves room on the left.
	firstSlot := ui.ChartWeeks - len(values)
	firstDay, lastDay, _ := period.Dates()
	var tooltips []string
	for i, value := range values {
		height := float64(max(stub, ui.PercentOf(value.amount, largest)))
		monday, sunday, _ := value.week.Dates()
		bar := weekBar{
			X:          float64(100*(firstSlot+i)) / ui.ChartWeeks,
			Y:          100 - height,
			Height:     height,
			Tooltip:    i18n.Capitalise(value.week.Title().In(req.Lang)) + ": " + value.text,
			IsInPeriod: monday <= lastDay && firstDay <= sunday,
		}
		if value.amount > 0 {
			bar.URL = value.url
		}
		chart.Bars = append(chart.Bars, bar)
		tooltips = append(tooltips, bar.Tooltip)
	}
	chart.Label = title + ". " + strings.Join(tooltips, "; ")

	if len(values) > 1 {
		chart.First = req.Tr("From %s", mondayLabel(req, values[0].week))
	}
	last := values[len(values)-1].week
	chart.Last = req.Tr("Week of %s", mondayLabel(req, last))
	if last == view.WeekOf(req.Cal.DateOf(req.Now)) {
		chart.Last = req.Tr("This week")
	}
	return chart
}

func mondayLabel(req *ui.Request, week view.Period) string {
	monday, _, _ := week.Dates()
	return timetext.ShortDate(monday).In(req.Lang)
}
