package node

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/register"
	"github.com/motcua/motcua/engine/store"
)

// correctionReader is the name of the cursor up to which a district's register was
// put to its open cases.
const correctionReader = "correct"

// Reassignment is a case that a change of the register gave another holder.
type Reassignment struct {
	Case     string
	Number   string // what people call it
	From, To casefile.Holder
}

// Correct brings what was recorded since the last time to the open cases that it
// concerns, one by one, and returns those that have another holder now. Whether
// and when it is called changes no journal. Broken off anywhere it begins again,
// and finds the cases done by then done.
func (n *Node) Correct(ctx context.Context, district string, now time.Time) ([]Reassignment, error) {
	d := n.workers.get(district)
	d.working.Lock()
	defer d.working.Unlock()
	return n.correct(ctx, d, now)
}

func (n *Node) correct(ctx context.Context, d *districtWorker, now time.Time) (all []Reassignment, err error) {
	state, err := n.Districts.Refresh(ctx, d.district)
	if err != nil {
		return nil, err
	}
	now = afterLastRecord(state, now)
	done, err := n.Store.Cursor(ctx, d.district, correctionReader)
	if err != nil || !state.At.Before(now) {
		return nil, err
	}
	if done < state.Position {
		if all, err = n.correctOpenCases(ctx, d, state, now); err == nil {
			err = n.openDeferredChildren(ctx, d.district)
		}
		if err == nil {
			err = n.Store.SetCursor(ctx, d.district, correctionReader, done, state.Position)
		}
	}
	if err == nil || errors.Is(err, store.ErrConflict) { // another process has come as far
		d.corrected(state.Position)
		return all, nil
	}
	return all, err
}

// correctOpenCases brings the open cases of a district up to date.
func (n *Node) correctOpenCases(ctx context.Context, d *districtWorker, state *register.State, now time.Time) (all []Reassignment, err error) {
	var faults []error
	q := store.Query{District: d.district, Status: store.Open, Limit: casePage}
	for more := true; more; {
		rows, err := n.Store.List(ctx, q)
		if err == nil && d.fence != 0 {
			err = n.lease(ctx, d)
		}
		if err != nil {
			return all, errors.Join(append(faults, err)...)
		}
		moved, errs := make([][]Reassignment, len(rows)), make([]error, len(rows))
		var group sync.WaitGroup
		places := n.places(maxParallelCases) // so that one commit serves many
		for i := range rows {
			places <- struct{}{}
			group.Go(func() {
				defer func() { <-places }()
				moved[i], errs[i] = n.correctCase(ctx, &rows[i], state, now, d.fence)
			})
			q.After = rows[i].Case
		}
		group.Wait()
		for i, err := range errs {
			if err != nil && len(faults) < maxErrors {
				faults = append(faults, fmt.Errorf("case %s: %w", rows[i].Case, err))
			}
			all = append(all, moved[i]...)
		}
		more = len(rows) == casePage && ctx.Err() == nil
	}
	return all, errors.Join(faults...)
}

// correctCase sweeps a case if the register has changed for it.
func (n *Node) correctCase(ctx context.Context, row *store.Row, state *register.State, now time.Time, fence int64) ([]Reassignment, error) {
	c, _, err := n.Read(ctx, row)
	if err != nil || !casefile.IsBehindRegister(state, state.Timeline, c, now) {
		return nil, err
	}
	from := c.Holder
	res, err := n.execute(ctx, Request{District: row.District, Case: row.Case, Row: row, At: now, Fence: fence}, nil, nil)
	var moved []Reassignment
	for i := range res.Entries {
		e := &res.Entries[i]
		if (e.Kind == casefile.Reorganised || e.Kind == casefile.Recomputed) && e.Holder != from {
			moved = append(moved, Reassignment{Case: c.ID, Number: row.Number.String(), From: from, To: e.Holder})
		}
		from = e.Holder
	}
	return moved, err
}
