package render

import (
	"strings"

	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/report"
)

// procedureFiguresText formats the statistics of one procedure for a terminal. It shows the numbers of pending and
// overdue cases, the bottleneck step, a table of steps, and how often cases went from one state to another.
func procedureFiguresText(doc report.ProcedureMap, lang i18n.Lang) string {
	p := NewPrinter(lang)
	p.WriteString(incompleteText(doc.AsOf, lang))
	p.Line("%s, %s", doc.Title, doc.Period.Title().In(lang))
	p.Line("%s", p.Tr("Pending now: %d; overdue: %d", doc.Pending, doc.ResultOverdue))
	if doc.InGoneSteps > 0 {
		p.Line("%s", p.Tr("Open cases in a step that this version no longer has: %d", doc.InGoneSteps))
	}
	if doc.Bottleneck != nil { // nil if no step exceeded its time budget
		step := doc.Step(*doc.Bottleneck)
		p.Line("%s", p.Tr("The bottleneck is step %[2]s: %[3]s of overrun in %[1]d {case|cases}",
			step.Over, step.Number, FormatOverrun(step.OverrunSeconds, p.Lang)))
	}

	p.Line("")
	p.writeStepFigures(doc.Steps)
	if len(doc.Transitions) > 0 {
		p.Line("")
		p.writeTransitionCounts(&doc)
	}
	return p.String()
}

// writeStepFigures writes a table with a row for each step of a procedure. A row counts the cases now in the step, and
// gives the step's measured durations, time budget and overrun.
func (p *Printer) writeStepFigures(steps []report.MapStep) {
	rows := Table{{
		p.Tr("STEP"), p.Tr("map::HERE"), p.Tr("OVERDUE"), p.Tr("STEP LATE"),
		p.Tr("MEASURED"), p.Tr("MEDIAN"), p.Tr("P90"), p.Tr("BUDGET"), p.Tr("OVERRUN"),
	}}
	for _, step := range steps {
		var overrun *int64
		if step.OverrunSeconds > 0 {
			overrun = &step.OverrunSeconds
		}

		rows.Row(step.Number+" "+truncate(step.Title, 36),
			FormatCount(step.Here), FormatCount(step.ResultOverdue), FormatCount(step.StepLate), FormatCount(step.Measured),
			p.stepTime(step.MedianSeconds), p.stepTime(step.P90Seconds),
			p.stepTime(step.AllowedSeconds), p.stepTime(overrun))
	}
	p.Table("", 1, rows...)
}

// writeTransitionCounts writes a table of how often cases went from one state of a procedure to another.
func (p *Printer) writeTransitionCounts(doc *report.ProcedureMap) {
	label := func(name string) string {
		state := doc.Machine.State(name)
		if state == nil { // only another version of the procedure has this state
			return name
		}
		number := doc.Step(name).Number // "" for a final state
		return strings.TrimSpace(number + " " + truncate(state.Title.In(p.Lang), 36))
	}

	rows := Table{{p.Tr("move::FROM"), p.Tr("move::TO"), p.Tr("COUNT")}}
	for _, transition := range doc.Transitions {
		from := p.Tr("move::received")
		if transition.From != nil { // nil for the opening of a case
			from = label(*transition.From)
		}

		to := label(transition.To)
		if transition.SendsBack {
			to = p.Tr("move::%s (sent back)", to)
		}
		rows.Row(from, to, FormatCount(transition.Count))
	}
	p.Table("", 2, rows...)
}

// stepTime formats seconds of working time for a table cell, such as "7 h 15 min". It returns "-" if seconds is nil.
func (p *Printer) stepTime(seconds *int64) string {
	if seconds == nil {
		return "-"
	}
	return breakdownHours(*seconds, p.Lang)
}
