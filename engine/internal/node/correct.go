package node

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/register"
	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/store"
)

// Adjustment is what a change of the register did to an open case.
type Adjustment struct {
	District     string // whose log has the case
	Case, Number string
	From, To     casefile.Holder // equal if the holder stayed
	Dues         []MovedDue
	// Only [Node.Foresee] sets the rest. Leave is the new leave of the officer whom the case waits for,
	// and Blocked a move that nobody can make during it. IsVacant means that its unit loses the last
	// officer who may make one of its moves. Due is the case's next due then, or zero.
	Leave    *organisation.Leave
	Blocked  *procedure.Move
	IsVacant bool
	Due      time.Time
}

// MovedDue is a running time limit that was counted again with another result.
type MovedDue struct {
	Clock    string    // or procedure.VisitClock
	Title    i18n.Text // empty for the visit
	From, To time.Time
}

// Correct applies new register records to the open cases that they concern, and returns
// the cases that have another holder as a result. Whether and when it is called changes
// no journal. An interrupted call can be repeated: it skips the cases that are done. It also
// stores an outline that is missing, or that another node made before the names were stored.
func (n *Node) Correct(ctx context.Context, district string, now time.Time) ([]Adjustment, error) {
	w := n.workers.get(district)
	w.working.Lock()
	defer w.working.Unlock()
	moved, err := n.correct(ctx, w, now)
	if state := n.Districts.Cached(district); state != nil && err == nil {
		n.saveOutline(ctx, state)
	}
	return moved, err
}

// correct runs the correction reader of a district. One pass over the open cases handles
// all new records of the register. It also stores the register's outline.
func (n *Node) correct(ctx context.Context, w *districtWorker, now time.Time) (moved []Adjustment, err error) {
	state, err := n.Districts.Refresh(ctx, w.district)
	if err != nil {
		return nil, err
	}
	now = AfterLastRecord(state, now)
	r := &w.correction
	r.loaded = false // a process that loads a district file moves this cursor without the lease
	if err := r.load(ctx); err != nil || !state.ChangedAt.Before(now) {
		return nil, err
	}
	if r.value < state.Changed {
		if moved, err = n.correctOpenCases(ctx, w, state, now); err == nil {
			err = n.openDeferredChildren(ctx, w.district)
		}
	}
	if err != nil {
		return moved, err
	}
	if r.value < state.Position {
		n.saveOutline(ctx, state)
		err = r.moveTo(ctx, state.Position)
	}
	if err != nil {
		return moved, err
	}
	r.progress.advanceTo(state.Position)
	return moved, nil
}

// correctOpenCases brings the open cases of a district up to date.
func (n *Node) correctOpenCases(ctx context.Context, w *districtWorker, state *register.State, now time.Time) (all []Adjustment, err error) {
	var errs errorList
	q := store.Query{District: w.district, Status: store.Open, Limit: casePage}
	for {
		rows, err := n.Store.List(ctx, q)
		if err != nil {
			return all, errors.Join(errs.join(), err)
		}
		if w.fence != 0 {
			if err := n.lease(ctx, w); err != nil {
				return all, errors.Join(errs.join(), err)
			}
		}
		moved := make([][]Adjustment, len(rows))
		n.parallel(len(rows), maxParallelCases, func(i int) {
			var err error
			if moved[i], err = n.correctCase(ctx, &rows[i], state, now, w.fence); err != nil {
				errs.add(fmt.Errorf("case %s: %w", rows[i].Case, err))
			}
		})
		all = append(all, slices.Concat(moved...)...)
		if len(rows) < casePage {
			return all, errs.join()
		}
		if err := ctx.Err(); err != nil {
			return all, errors.Join(errs.join(), err)
		}
		q.After = rows[len(rows)-1].Case
	}
}

// correctCase brings a case up to date if the register has changed for it.
func (n *Node) correctCase(ctx context.Context, row *store.Row, state *register.State, now time.Time, fence int64) ([]Adjustment, error) {
	c, m, err := n.Read(ctx, row)
	if err != nil || !casefile.IsBehindRegister(state, state.Timeline, c, now) {
		return nil, err
	}
	from := c.Holder
	res, err := n.execute(ctx, Request{Key: keyOf(row), Row: row, At: now, Fence: fence}, nil, nil)
	return adjustments(m, row, from, res.Entries, time.Time{}), err
}

// adjustments returns what the register did to a case in those of its entries that are not before
// since. from held the case before the first entry.
func adjustments(m *procedure.Machine, row *store.Row, from casefile.Holder, entries []casefile.Entry, since time.Time) (moved []Adjustment) {
	for i := range entries {
		e := &entries[i]
		if (e.Kind == casefile.Reorganised || e.Kind == casefile.Recomputed) && !e.At.Before(since) {
			a := Adjustment{District: row.District, Case: row.Case.String(), Number: row.Number.String(), From: from, To: e.Holder, Dues: movedDues(m, e)}
			if a.From != a.To || len(a.Dues) > 0 {
				moved = append(moved, a)
			}
		}
		from = e.Holder
	}
	return moved
}

// movedDues returns the dues that an entry moved from one instant to another.
func movedDues(m *procedure.Machine, e *casefile.Entry) (dues []MovedDue) {
	for _, t := range e.TimerChanges {
		if t.Kind != casefile.TimerRecompute || t.Due.Equal(t.OldDue) {
			continue
		}
		due := MovedDue{Clock: t.Timer, From: t.OldDue, To: t.Due}
		if k := m.Clock(t.Timer); k != nil {
			due.Title = k.Title
		}
		dues = append(dues, due)
	}
	return dues
}
