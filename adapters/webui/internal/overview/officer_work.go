package overview

import (
	"github.com/motcua/motcua/adapters/webui/internal/ui"
	"github.com/motcua/motcua/engine/report"
	"github.com/motcua/motcua/engine/view"
)

// stepWorkRow summarises an officer's work on one step of a procedure, across all cases in the report's period.
type stepWorkRow struct {
	report.StepWork
	MapURL         string    // the link to the process map; "" if the district does not run the procedure
	Done, SentBack ui.Figure // how often the officer worked on the step, and sent the case back
	Median, P90    timeBar
	Allowed        string // the step's time budget; "" if it has none, and then no bars are drawn
}

// timeBar is a horizontal bar that compares a duration with a step's time budget. The budget is at the middle of the
// chart, so the full width is twice the budget.
type timeBar struct {
	Text    string
	Percent int64 // the bar's length as a percentage of the chart's width
	// IsOver reports that the duration exceeds the budget. IsCut reports that it exceeds the chart's width too.
	IsOver, IsCut bool
}

// visitRow is a row on an officer's page for one visit, which is one stay of a case in a step. Did says what the
// officer did, and Held is the working time for which the officer had the case. IsOver reports that the officer
// exceeded the step's time budget.
type visitRow struct {
	Number, URL    string
	Procedure, Did string
	Received, Done string // Done is "" if the officer did not finish the step
	Held           string
	IsOver         bool
}

// stepRows returns a row for each procedure step that the officer worked on. The row compares the officer's median and
// 90th percentile times with the step's time budget.
func (b *officerBuilder) stepRows() (rows []stepWorkRow) {
	for _, step := range b.log.ByStep {
		allowed := ui.Deref(step.AllowedSeconds)
		row := stepWorkRow{
			StepWork: step,
			Median:   b.timeBar(*step.MedianSeconds, allowed), // never nil, because a listed step has a measurement
			P90:      b.timeBar(*step.P90Seconds, allowed),
		}

		query := view.Query{
			Procedure: step.Procedure,
			Report:    view.ReportFilter{WorkedIn: b.log.Period, Step: step.Step},
		}
		row.Done = b.work(step.Measured, step.Worked.All, query)
		query.Report.SentBack = true
		row.SentBack = b.work(step.Returns, step.Worked.Returned, query)

		if allowed > 0 { // 0 for a waiting period, or a step without a time limit
			row.Allowed = b.Hours(allowed)
		}
		if b.district.Runs(step.Procedure).Procedure != "" {
			row.MapURL = ui.PeriodURL("/procedures/"+step.Procedure, b.district.District, b.log.Period)
		}
		rows = append(rows, row)
	}
	return rows
}

// timeBar returns a bar that compares a duration with a time limit, both in seconds. A duration equal to the limit
// fills half the chart. A limit of 0 means no limit, and then only Text is set.
func (b *officerBuilder) timeBar(seconds, allowed int64) timeBar {
	bar := timeBar{Text: b.Hours(seconds)}
	if allowed == 0 {
		return bar
	}

	scale := 2 * allowed
	bar.Percent = max(1, 100*min(seconds, scale)/scale) // keep the bar visible even for 0 seconds
	bar.IsOver = seconds > allowed
	bar.IsCut = seconds > scale
	return bar
}

// visitRows returns a row for each time that the officer worked on a step of a case in the report's period.
func (b *officerBuilder) visitRows() (rows []visitRow) {
	for _, item := range b.log.Items {
		if item.Step == nil { // the report also lists receiving a case, which is not a step
			continue
		}

		row := visitRow{
			Number:    item.Number,
			URL:       ui.CaseURL(item.Number),
			Procedure: item.Title,
			Did:       item.Did,
			Received:  view.FormatTime(item.Received, item.Zone),
			Held:      b.Hours(int64(item.Held)),
			IsOver:    item.Overrun > 0,
		}
		if item.Finished { // Done is nil unless this officer finished the step
			row.Done = view.FormatTime(*item.Done, item.Zone)
		}
		rows = append(rows, row)
	}
	return rows
}
