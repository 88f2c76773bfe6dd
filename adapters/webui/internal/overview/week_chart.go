package overview

import (
	"strings"

	"github.com/motcua/motcua/adapters/webui/internal/ui"
	"github.com/motcua/motcua/engine/calendar/timetext"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
)

// weekChart is a headline figure for a period, shown above a bar chart with one bar for each recent week. The template
// weekCharts draws it.
type weekChart struct {
	Title string
	Tone  string // the colour of the bars and of a non-zero Figure: "danger", "warning" or ""
	// Figure is the headline number, and Note an optional remark after it, such as "in the last 4 weeks".
	Figure ui.Figure
	Note   string

	Bars        []weekBar
	First, Last string // the labels below the first and last bars; First is "" if there is only one bar
	Label       string // the chart as text, for screen readers
}

// weekBar is one bar of a weekChart. X is a percentage of the chart's width, and Y and Height are percentages of its
// height.
type weekBar struct {
	X, Y, Height float64
	Tooltip      string
	IsInPeriod   bool
	URL          string // the list of the cases that the bar counts, or "" if there are none
}

// weekValue is the data for one bar of a weekChart: the week's amount, that amount as text, and the link to the cases.
type weekValue struct {
	week      view.Period
	amount    int64
	text, url string
}

// newWeekChart lays out a bar chart of the last [ui.ChartWeeks] values, which must be in order, oldest first. It
// highlights the weeks that overlap period. The caller sets the chart's headline Figure.
func newWeekChart(req *ui.Request, title, tone string, period view.Period, values []weekValue) weekChart {
	const stub = 2 // the minimum bar height, so that a zero differs from a missing week

	chart := weekChart{Title: title, Tone: tone}
	values = values[max(0, len(values)-ui.ChartWeeks):]
	if len(values) == 0 { // for example, in a period before the district existed
		return chart
	}

	largest := int64(1) // at least 1, because it is a divisor
	for _, value := range values {
		largest = max(largest, value.amount)
	}

	// Align the bars to the right, so that the latest week is always in the same place.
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
