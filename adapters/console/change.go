package console

import (
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/engine/watch"
)

// changes says what is different from the last list, in as many open rows as
// the sheet has room for: signs to check, what came back, what lies still, what
// moved.
func (p *morningPage) changes(v *morningView, room int) {
	c := p.m.Changes()
	v.Since = c
	var signs, returned, still, moved []dossierView
	for _, x := range c.Signs {
		d := p.changed(x.Code, watch.Holder{}, 0)
		d.Evidence = view.Evidence(x).In(p.lang)
		signs = append(signs, d)
	}
	for _, x := range c.Returned {
		returned = append(returned, p.changed(x.Code, x.From, 0))
	}
	for _, s := range c.Stalled {
		still = append(still, p.changed(s.Code, watch.Holder{}, s.Days))
	}
	for _, x := range c.Moved {
		moved = append(moved, p.changed(x.Code, x.From, 0))
	}
	parts := []struct {
		kind  string
		above int
		rows  []dossierView
	}{{"signs", 0, signs}, {"returned", c.ReturnedAbove, returned}, {"still", c.StalledAbove, still}, {"moved", 0, moved}}
	for i, part := range parts {
		left := len(parts) - i
		rows := folded(part.rows, max(0, room+left-1)/left) // a fair part of the room, rounded up
		room -= len(rows.Open)
		if total := len(part.rows) + part.above; total > 0 {
			v.Changes = append(v.Changes, changesView{part.kind, total, part.above, rows})
		}
	}
}

// changed is a dossier that moved from somebody, or has not for some days.
func (p *morningPage) changed(code string, from watch.Holder, days int) dossierView {
	d := p.dossier(code)
	d.From, d.Days, d.Thread = from, days, p.path(code)
	return d
}
