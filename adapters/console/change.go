package console

import (
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/engine/watch"
)

// addChanges says what is different from the last list, in as many open rows as
// the sheet has room for: signs to check, what came back, what lies still, what
// moved.
func (b *morningBuilder) addChanges(page *morningPage, room int) {
	c := b.m.Changes()
	page.Since = c
	var signs, returned, still, moved []dossierRow
	for _, x := range c.Signs {
		d := b.changedDossier(x.Code, watch.Holder{}, 0)
		d.Evidence = view.Evidence(x).In(b.lang)
		signs = append(signs, d)
	}
	for _, x := range c.Returned {
		returned = append(returned, b.changedDossier(x.Code, x.From, 0))
	}
	for _, s := range c.Stalled {
		still = append(still, b.changedDossier(s.Code, watch.Holder{}, s.Days))
	}
	for _, x := range c.Moved {
		moved = append(moved, b.changedDossier(x.Code, x.From, 0))
	}
	parts := []struct {
		kind  string
		above int
		rows  []dossierRow
	}{{"signs", 0, signs}, {"returned", c.ReturnedAbove, returned}, {"still", c.StalledAbove, still}, {"moved", 0, moved}}
	for i, part := range parts {
		left := len(parts) - i
		rows := collapse(part.rows, max(0, room+left-1)/left) // a fair part of the room, rounded up
		room -= len(rows.Open)
		if total := len(part.rows) + part.above; total > 0 {
			page.Changes = append(page.Changes, changeGroup{part.kind, total, part.above, rows})
		}
	}
}

// changedDossier is a dossier that moved from somebody, or has not for some days.
func (b *morningBuilder) changedDossier(code string, from watch.Holder, days int) dossierRow {
	d := b.dossier(code)
	d.From, d.Days, d.Thread = from, days, b.drawThread(code)
	return d
}
