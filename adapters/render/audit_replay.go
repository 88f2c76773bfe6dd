package render

import (
	"cmp"
	"strconv"

	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/engine/view/auditview"
)

// auditReplay prints a line for each replayed entry of one case. It prints nothing for any other audit. Events, states,
// units and officers have the names that the procedure's and the district's files give them.
func (p *Printer) auditReplay(audit *auditview.Audit) {
	if len(audit.Replay) == 0 {
		return
	}

	rows := Table{{
		"#", p.Tr("replay::time"), p.Tr("replay::actor"), p.Tr("replay::event"), p.Tr("replay::state"),
		p.Tr("replay::holder"), p.Tr("replay::due"), p.Tr("replay::decided again"),
	}}
	for _, e := range audit.Replay {
		at, actor, event, due := noFigure, noFigure, noFigure, noFigure
		if !e.At.IsZero() {
			at = view.FormatTime(e.At, audit.Zone)
			actor = cmp.Or(e.Actor, p.Tr("automatic"))
			event = cmp.Or(e.Event, string(e.Kind)) + textIf(e.Timer != "", " ("+e.Timer+")")
		}
		if !e.Due.IsZero() {
			due = view.FormatDue(e.Due, audit.Zone)
		}
		result := p.Tr("replay::MISMATCH")
		if e.IsSame {
			result = p.Tr("replay::same")
		}

		holder := cmp.Or(e.Unit+textIf(e.Officer != "", "/"+e.Officer), noFigure)
		rows.Row(strconv.FormatInt(e.Seq, 10), at, actor, event, cmp.Or(e.State, noFigure), holder, due, result)
	}
	p.Table("", len(rows[0]), rows...)
	p.Line("")
}
