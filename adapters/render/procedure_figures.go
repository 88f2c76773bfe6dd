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
	p.Line("%s", p.Say("Pending now: %d; overdue: %d", doc.Pending, doc.ResultOverdue))
	if doc.InGoneSteps > 0 {
		p.Line("%s", p.Say("Open cases in a step that this version no longer has: %d", doc.InGoneSteps))
	}
	if doc.Bottleneck != nil { // there is none if no step has gone over its time
		step := doc.Step(*doc.Bottleneck)
		p.Line("%s", p.Say("The bottleneck is step %[2]s: %[3]s of excess in %[1]d {case|cases}",
			step.Over, step.Number, FormatExcess(step.ExcessSeconds, p.Lang)))
	}

	p.Line("")
	p.writeStepFigures(doc.Steps)
	if len(doc.Moves) > 0 {
		p.Line("")
		p.writeMoveCounts(&doc)
	}
	return p.String()
}

// writeStepFigures writes a row for each step.
func (p *Printer) writeStepFigures(steps []report.MapStep) {
	rows := Table{{
		p.Say("STEP"), p.Say("map::HERE"), p.Say("OVERDUE"), p.Say("STEP LATE"),
		p.Say("MEASURED"), p.Say("MEDIAN"), p.Say("P90"), p.Say("ALLOWED"), p.Say("EXCESS"),
	}}
	for _, step := range steps {
		var excess *int64
		if step.ExcessSeconds > 0 {
			excess = &step.ExcessSeconds
		}

		rows.Row(step.Number+" "+truncate(step.Title, 36),
			FormatCount(step.Here), FormatCount(step.ResultOverdue), FormatCount(step.StepLate), FormatCount(step.Measured),
			p.stepTime(step.MedianSeconds), p.stepTime(step.P90Seconds), p.stepTime(step.AllowedSeconds), p.stepTime(excess))
	}
	p.Table("", 1, rows...)
}

// writeMoveCounts writes how often cases went from one state to another.
func (p *Printer) writeMoveCounts(doc *report.ProcedureMap) {
	label := func(name string) string {
		state := doc.Machine.State(name)
		if state == nil { // only an older version has it
			return name
		}
		number := doc.Step(name).Number // an ending has none
		return strings.TrimSpace(number + " " + truncate(state.Title.In(p.Lang), 36))
	}

	rows := Table{{p.Say("move::FROM"), p.Say("move::TO"), p.Say("COUNT")}}
	for _, move := range doc.Moves {
		from := p.Say("move::received")
		if move.From != nil { // an opening comes from no state
			from = label(*move.From)
		}

		to := label(move.To)
		if move.SendsBack {
			to = p.Say("move::%s (sent back)", to)
		}
		rows.Row(from, to, FormatCount(move.Count))
	}
	p.Table("", 2, rows...)
}

// stepTime formats some seconds of working time, or returns a dash for a time that does not exist.
func (p *Printer) stepTime(seconds *int64) string {
	if seconds == nil {
		return "-"
	}
	return accountHours(*seconds, p.Lang)
}
