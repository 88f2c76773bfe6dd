package node

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/register"
	"github.com/motcua/motcua/engine/store"
)

const (
	// sweepOverlap is by how much a sweep begins before the end of the last one: no
	// commit takes so long to write a wake that lies behind it. Every trail a
	// sweep begins at the beginning all the same.
	sweepOverlap = 10 * time.Minute
	// maxSettling is how many cases are settled at a time, in all districts: two
	// batches, one decided while the other is committed.
	maxSettling = 2 * maxBatchChanges
	// casePage is how many due cases a sweep reads at a time.
	casePage = 500
)

// sweepStart is where the next sweep of a district begins. What lies before was
// swept, and dead entries of an index there are not walked again.
func (n *Node) sweepStart(d *districtWorker, now time.Time) store.PageKey {
	d.mu.Lock()
	defer d.mu.Unlock()
	if n.Virtual || d.sweptAt.IsZero() || now.Sub(d.fullySweptAt) >= sweepOverlap {
		return store.PageKey{}
	}
	return store.PageKey{At: d.sweptAt.Add(-sweepOverlap)}
}

// recordSweep notes a sweep that came to its end.
func (d *districtWorker) recordSweep(from store.PageKey, now time.Time) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.sweptAt = now
	if from.At.IsZero() {
		d.fullySweptAt = now
	}
}

// sweep fires what is due in a district at or before now, case by case, each a
// decision without a command. It returns how many cases it changed. A case
// that cannot be decided is named in the error and does not hold back others.
func (n *Node) sweep(ctx context.Context, d *districtWorker, now time.Time) (fired int, err error) {
	from := n.sweepStart(d, now)
	s := sweeping{node: n, district: d.district, now: now}
	mark, more := from, true
	for more && err == nil && s.goesOn(ctx) {
		if d.fence != 0 {
			if err = n.lease(ctx, d); err != nil {
				break
			}
		}
		s.fence = d.fence
		var due []store.Row
		if due, mark, more, err = n.Store.Due(ctx, d.district, mark, now, casePage); err == nil {
			s.settle(ctx, due)
		}
	}
	s.all.Wait()
	if err == nil && !more && len(s.faults) == 0 {
		d.recordSweep(from, now)
	}
	return s.fired, errors.Join(append(s.faults, err)...)
}

// sweeping is one sweep under way.
type sweeping struct {
	node     *Node
	district string
	now      time.Time
	fence    int64
	all      sync.WaitGroup

	mu     sync.Mutex
	fired  int
	faults []error
	fenced bool
}

// settle begins to settle the cases of a page.
func (s *sweeping) settle(ctx context.Context, due []store.Row) {
	for i := range due {
		row := &due[i]
		s.node.sweepSlots <- struct{}{}
		s.all.Go(func() {
			defer func() { <-s.node.sweepSlots }()
			res, err := s.node.Execute(ctx, Request{District: s.district, Case: row.Case, Row: row, At: s.now, Fence: s.fence})
			s.note(row.Case, len(res.Entries) > 0, err)
		})
	}
}

// maxErrors is how many cases that cannot be settled are named at a time.
const maxErrors = 20

func (s *sweeping) note(c uuid.UUID, changed bool, err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if changed {
		s.fired++
	}
	if errors.Is(err, store.ErrFenced) && s.fenced {
		return // said already
	}
	s.fenced = s.fenced || errors.Is(err, store.ErrFenced)
	if err != nil && len(s.faults) < maxErrors {
		s.faults = append(s.faults, fmt.Errorf("case %s: %w", c, err))
	}
}

// goesOn reports whether the sweep may go on.
func (s *sweeping) goesOn(ctx context.Context) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return ctx.Err() == nil && !s.fenced
}

// settle lets happen in one case what is due at or before now.
func (n *Node) settle(ctx context.Context, district string, id uuid.UUID, now time.Time) error {
	_, err := n.Execute(ctx, Request{District: district, Case: id, At: now})
	return err
}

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
	res, err := n.Execute(ctx, Request{District: row.District, Case: row.Case, Row: row, At: now, Fence: fence})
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
