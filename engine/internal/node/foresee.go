package node

import (
	"context"
	"fmt"
	"reflect"
	"slices"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/internal/register"
	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/store"
)

// Foresee returns what [Node.Correct] would, if the register went from state to next. It adds the
// cases whose officer gets new leave, or whose unit loses its last officer for them. It writes nothing.
func (n *Node) Foresee(ctx context.Context, state, next *register.State) (all []Adjustment, err error) {
	before, after := state.Timeline.Latest(), next.Timeline.Latest()
	today, known := next.LatestCalendar().DateOf(next.At), before.Leave()
	added := slices.DeleteFunc(after.Leave(), func(l organisation.Leave) bool {
		return l.To < today || slices.ContainsFunc(known, func(old organisation.Leave) bool { return reflect.DeepEqual(old, l) })
	})
	for row, err := range store.All(ctx, n.Store, store.Query{District: state.District, Status: store.Open}) {
		if err != nil {
			return nil, err
		}
		c, m, err := n.Read(ctx, &row)
		if err != nil {
			return nil, err
		}
		var d casefile.Decision
		if err := casefile.DecideIn(m, next, next.Timeline, c, nil, next.At.Add(calendar.Tick), &d); err != nil {
			return nil, fmt.Errorf("case %s: %w", row.Case, err)
		}
		all = append(all, adjustments(m, &row, c.Holder, d.Entries, next.At)...)
		if len(d.Entries) > 0 {
			c = d.After()
		}
		if c.Ended() {
			continue
		}
		h := c.Holder
		a := Adjustment{District: row.District, Case: c.ID, Number: row.Number.String(), From: h, To: h, Due: casefile.StatusOf(m, c).Due}
		if i := slices.IndexFunc(added, func(l organisation.Leave) bool { return l.Officer == h.Officer }); i >= 0 {
			a.Leave = &added[i]
		}
		a.IsVacant = len(after.OfficersInRole(h.Unit, h.Role)) == 0 && (before.Unit(h.Unit) == nil || len(before.OfficersInRole(h.Unit, h.Role)) > 0)
		if a.Leave != nil || a.IsVacant {
			all = append(all, a)
		}
	}
	return all, nil
}
