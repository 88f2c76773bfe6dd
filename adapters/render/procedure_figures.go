package render

import (
	"strings"

	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/report"
)

// procedureFiguresText returns the headline of a process map, a row for each step, and the moves that cases have made.
func procedureFiguresText(doc report.ProcedureMap, lang i18n.Lang) string {
	p := NewPrinter(lang)
	p.WriteString(incompleteText(doc.AsOf, lang))
	p.Line("%s, %s", doc.Title, doc.Period.Title().In(lang))
	p.Line("%s", p.Tr("Pending now: %d; overdue: %d", doc.Pending, doc.ResultOverdue))
	if doc.InGoneSteps > 0 {
		p.Line("%s", p.Tr("Open cases in a step that this version no longer has: %d", doc.InGoneSteps))
	}
	if doc.Bottleneck != nil { // there is none if no step has gone over its time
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

// writeStepFigures writes a row for each step.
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
			p.stepTime(step.MedianSeconds), p.stepTime(step.P90Seconds), p.stepTime(step.AllowedSeconds), p.stepTime(overrun))
	}
	p.Table("", 1, rows...)
}

// writeTransitionCounts writes how often cases went from one state to another.
func (p *Printer) writeTransitionCounts(doc *report.ProcedureMap) {
	label := func(name string) string {
		state := doc.Machine.State(name)
		if state == nil { // only an older version has it
			return name
		}
		number := doc.Step(name).Number // an ending has none
		return strings.TrimSpace(number + " " + truncate(state.Title.In(p.Lang), 36))
	}

	rows := Table{{p.Tr("move::FROM"), p.Tr("move::TO"), p.Tr("COUNT")}}
	for _, transition := range doc.Transitions {
		from := p.Tr("move::received")
		if transition.From != nil { // an opening comes from no state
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

// stepTime formats some seconds of working time, or returns a dash for a time that does not exist.
func (p *Printer) stepTime(seconds *int64) string {
	if seconds == nil {
		return "-"
	}
	return breakdownHours(*seconds, p.Lang)
}
