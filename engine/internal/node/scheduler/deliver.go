package scheduler

import (
	"context"
	"errors"
	"fmt"
	"math"
	"sync/atomic"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/internal/concurrent"
	"github.com/motcua/motcua/engine/internal/record"
	"github.com/motcua/motcua/engine/store"
)

// cursorSaveInterval is how long the stored delivery cursor may lag behind under a lease.
// After a restart the entries in between are delivered again, with no effect.
const cursorSaveInterval = time.Second

// A message to another district may hold up the work of its own for abroadTimeout. It is then tried
// again after abroadPause.
const (
	abroadTimeout = 2 * time.Second
	abroadPause   = 10 * time.Second
)

// deliverAll delivers the messages of a district up to the end of its log, without a lease.
func (s *Scheduler) deliverAll(ctx context.Context, district string) error {
	w := s.workers.get(district)
	w.working.Lock()
	defer w.working.Unlock()
	_, err := s.deliver(ctx, w, math.MaxInt64)
	return err
}

// deliver runs the delivery reader of a district, and reports whether a message arrived.
func (s *Scheduler) deliver(ctx context.Context, w *districtWorker, end int64) (arrived bool, err error) {
	r := w.delivery
	var errs concurrent.Errors
	err = r.CatchUp(ctx, end, func(page []store.Record) error {
		arrived = s.deliverPage(ctx, w, page, &errs) || arrived
		return nil
	})
	if r.IsLoaded() && (w.fence == 0 || time.Since(r.SavedAt()) >= cursorSaveInterval) {
		err = errors.Join(err, r.Save(ctx))
	}
	return arrived, errors.Join(errs.Join(), err)
}

// deliverPage delivers the messages of one case in order, and those of different cases in
// parallel. It reports whether a message arrived.
//
// A message that follows a failed one of its case waits for it, because it may mean nothing to a
// relative that lacks the first. One that is urgent is tried at once, and again in its turn.
func (s *Scheduler) deliverPage(ctx context.Context, w *districtWorker, page []store.Record, errs *concurrent.Errors) bool {
	r := w.delivery
	var cases []uuid.UUID
	byCase := map[uuid.UUID][]int{} // indexes into page
	for i, rec := range page {
		if byCase[rec.Case] == nil {
			cases = append(cases, rec.Case)
		}
		byCase[rec.Case] = append(byCase[rec.Case], i)
	}
	var arrived atomic.Bool
	failures := make([]error, len(page))
	waits := make([]bool, len(page))
	firstFailures := r.FirstFailures()
	concurrent.Each(len(cases), s.clock.Parallelism(maxParallelCases), func(c int) {
		failedAt, hasFailed := firstFailures[cases[c]]
		for _, i := range byCase[cases[c]] {
			m := Message{From: store.Key{District: w.district, Case: cases[c]}}
			acted := false
			waits[i] = hasFailed && failedAt < page[i].Position
			if m.Entry, failures[i] = record.DecodeEntry(page[i]); failures[i] == nil && (!waits[i] || m.isUrgent()) {
				acted, failures[i] = s.courier.Deliver(ctx, &m)
			}
			if failures[i] != nil && !waits[i] {
				failedAt, hasFailed = page[i].Position, true
			}
			if acted && failures[i] == nil && !waits[i] { // or every pass would call for another
				arrived.Store(true)
			}
		}
	})
	for i, err := range failures {
		if err != nil || waits[i] {
			r.Fail(page[i].Position, page[i].Case)
		}
		if errors.Is(err, context.DeadlineExceeded) && ctx.Err() == nil {
			r.DelayRetries(abroadPause)
		}
		if err != nil {
			errs.Add(fmt.Errorf("position %d: %w", page[i].Position, err))
		}
	}
	return arrived.Load()
}

// FireDescendants fires the timers of the open descendants of a case up to now, and delivers their
// messages. A command that moves a virtual clock forward needs that, because nobody else
// does it before the command is decided. A missing case is no error.
func (s *Scheduler) FireDescendants(ctx context.Context, k store.Key, now time.Time) error {
	row, err := s.cases.CaseRow(ctx, k)
	if errors.Is(err, store.ErrNotFound) {
		return nil
	}
	if err != nil {
		return err
	}
	c, _, err := s.cases.Read(ctx, &row)
	if err != nil {
		return err
	}
	for _, ref := range c.Children {
		if !ref.Open() {
			continue
		}
		child, err := record.RelativeKey(k, ref.District, ref.ID)
		if err != nil {
			return err
		}
		if _, err := s.cases.CaseRow(ctx, child); errors.Is(err, store.ErrNotFound) { // requested, but not opened yet
			if err := s.deliverAll(ctx, k.District); err != nil {
				return err
			}
		}
		if err := s.FireDescendants(ctx, child, now); err != nil {
			return err
		}
		if _, err := s.cases.FireTimers(ctx, child, now); err != nil && !errors.Is(err, store.ErrNotFound) {
			return err
		}
		if err := s.deliverAll(ctx, child.District); err != nil {
			return err
		}
	}
	return nil
}
