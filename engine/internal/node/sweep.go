package node

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/google/uuid"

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
			res, err := s.node.execute(ctx, Request{District: s.district, Case: row.Case, Row: row, At: s.now, Fence: s.fence}, nil, nil)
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
	_, err := n.execute(ctx, Request{District: district, Case: id, At: now}, nil, nil)
	return err
}
