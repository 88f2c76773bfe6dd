package overview

import (
	"github.com/motcua/motcua/adapters/webui/internal/ui"
	"github.com/motcua/motcua/engine/report"
	"github.com/motcua/motcua/engine/view"
)

// stepWorkRow is an officer's work in one step of a procedure.
type stepWorkRow struct {
	report.StepWork
	MapURL         string    // "" if the district does not run the procedure, as with that of a request
	Done, SentBack ui.Figure // the steps, and those that ended in a return
	Median, P90    timeBar
	Allowed        string // "" if the step has no allowance, and so no bars
}

// timeBar is a time in a bullet chart. As on the process map, the allowance is in the middle of the scale.
type timeBar struct {
	Text    string
	Percent int64 // of the chart's width
	// IsOver reports that the time exceeds the allowance, and IsCut that it exceeds the scale too.
	IsOver, IsCut bool
}

// visitRow is one step of an officer's work log.
type visitRow struct {
	Number, URL    string
	Procedure, Did string
	Received, Done string // Done is "" if the officer did not finish the step
	Held           string
	IsOver         bool
}

func (b *officerBuilder) stepRows() (rows []stepWorkRow) {
	for _, step := range b.log.ByStep {
		allowed := ui.Deref(step.AllowedSeconds)
		row := stepWorkRow{
			StepWork: step,
			Median:   b.timeBar(*step.MedianSeconds, allowed), // a step of the log has at least one time
			P90:      b.timeBar(*step.P90Seconds, allowed),
		}

		query := view.Query{
			Procedure: step.Procedure,
			Report:    view.ReportFilter{WorkedIn: b.log.Period, Step: step.Step},
		}
		row.Done = b.work(step.Measured, step.Worked.All, query)
		query.Report.SentBack = true
		row.SentBack = b.work(step.Returns, step.Worked.Returned, query)

		if allowed > 0 { // a wait has no allowance, nor has a step to which no limit applies
			row.Allowed = b.Hours(allowed)
		}
		if b.district.Runs(step.Procedure).Procedure != "" {
			row.MapURL = ui.PeriodURL("/procedures/"+step.Procedure, b.district.District, b.log.Period)
		}
		rows = append(rows, row)
	}
	return rows
}

// timeBar measures some seconds against an allowance, which is 0 if there is none.
func (b *officerBuilder) timeBar(seconds, allowed int64) timeBar {
	bar := timeBar{Text: b.Hours(seconds)}
	if allowed == 0 {
		return bar
	}

	scale := 2 * allowed
	bar.Percent = max(1, 100*min(seconds, scale)/scale) // even no time at all leaves a mark
	bar.IsOver = seconds > allowed
	bar.IsCut = seconds > scale
	return bar
}

// visitRows returns a row for each visit to a step that the work log lists.
func (b *officerBuilder) visitRows() (rows []visitRow) {
	for _, item := range b.log.Items {
		if item.Step == nil { // the receipt of a case is work too, but it is no step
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
		if item.Finished { // Done is nil unless this officer made the move that ended the visit
			row.Done = view.FormatTime(*item.Done, item.Zone)
		}
		rows = append(rows, row)
	}
	return rows
}
