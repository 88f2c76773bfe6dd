// Package projection does the work of the scheduler in memory, so that a query writes nothing and does not depend on
// whether that work has been done.
//
// An [Overlay] shows a store as it was at an instant, and keeps what is committed to it in memory. A [Projector] fires
// the timers and delivers the messages that were due by then, with the same code that would write them. A [Previewer]
// says what a change of a register would do to the cases.
package projection

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/internal/concurrent"
	"github.com/motcua/motcua/engine/internal/node/cursor"
	"github.com/motcua/motcua/engine/internal/node/directory"
	"github.com/motcua/motcua/engine/internal/node/scheduler"
	"github.com/motcua/motcua/engine/internal/node/txn"
	"github.com/motcua/motcua/engine/internal/record"
	"github.com/motcua/motcua/engine/store"
)

// Config has the parts of a node over an [Overlay] that a [Projector] works with. That node delivers messages
// instantly, and has a virtual clock that shows the overlay's instant.
type Config struct {
	Store     store.Store
	Districts *directory.Districts
	Registers *directory.Registers
	Cases     *txn.Cases
	Scheduler *scheduler.Scheduler
	Courier   *scheduler.Courier
}

// Projector brings cases up to an instant in memory, for a query. It commits to an
// [Overlay] whatever was due but not yet written. Events happen at their own instants, in
// order, and messages arrive at once, as if a node had swept and delivered all the time.
// So no answer depends on whether one did. It is safe for concurrent use.
type Projector struct {
	store     store.Store
	districts *directory.Districts
	registers *directory.Registers
	cases     *txn.Cases
	scheduler *scheduler.Scheduler
	courier   *scheduler.Courier
	until     time.Time
	past      bool

	mu           sync.Mutex
	done         map[store.Key]bool
	districtDone map[string]bool
	delivered    map[string]int64 // the delivery cursor, by district
	missing      []string
	errs         concurrent.Errors
}

// NewProjector returns a projector that works up to the instant until. isPast says that until is
// in the past, where the store does not know which cases were due.
func NewProjector(config Config, until time.Time, isPast bool) *Projector {
	return &Projector{
		store: config.Store, districts: config.Districts, registers: config.Registers,
		cases: config.Cases, scheduler: config.Scheduler, courier: config.Courier,
		until: until, past: isPast,
		done: map[store.Key]bool{}, districtDone: map[string]bool{}, delivered: map[string]int64{},
	}
}

// Err returns the errors of the cases that could not be projected. Those cases are shown
// as they were written.
func (p *Projector) Err() error { return p.errs.Join() }

// Missing returns the districts that were the reason for such an error because they did not answer.
// They may repeat.
func (p *Projector) Missing() []string {
	p.mu.Lock()
	defer p.mu.Unlock()
	return slices.Clone(p.missing)
}

// Case brings a case and its relatives up to the instant.
func (p *Projector) Case(ctx context.Context, k store.Key) error {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.project(ctx, k)
}

// District brings all cases of a district up to the instant.
func (p *Projector) District(ctx context.Context, district string) error {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.districtDone[district] {
		return nil
	}
	after, more := store.PageKey{}, true
	for more {
		var due []store.Row
		var err error
		if due, after, more, err = p.store.Due(ctx, district, after, p.until, scheduler.CasePage); err != nil {
			return err
		}
		for i := range due {
			if err := p.project(ctx, record.KeyOf(&due[i])); err != nil {
				return err
			}
		}
	}
	if !p.past { // in the past, Due has returned every open case
		if err := p.projectUndelivered(ctx, district); err != nil {
			return err
		}
	}
	if err := p.projectUncorrected(ctx, district); err != nil {
		return err
	}
	p.districtDone[district] = true
	return nil
}

// projectUndelivered projects the cases that have sent a message which is not delivered yet.
func (p *Projector) projectUndelivered(ctx context.Context, district string) error {
	after, err := p.deliveredUpTo(ctx, district)
	if err != nil {
		return err
	}
	for rec, err := range p.store.Log(ctx, district, after) {
		if err != nil {
			return err
		}
		if e, err := record.DecodeEntry(rec); err != nil || !scheduler.IsMessage(&e, true) {
			continue // an unreadable entry is reported when its case is read
		}
		if err := p.project(ctx, store.Key{District: district, Case: rec.Case}); err != nil {
			return err
		}
	}
	return nil
}

// projectUncorrected projects the cases that a new record of the register concerns and has
// not reached yet.
func (p *Projector) projectUncorrected(ctx context.Context, district string) error {
	found, err := p.store.Districts(ctx, district)
	if err != nil {
		return err
	}
	done, err := scheduler.CorrectedUpTo(ctx, p.store, district)
	if err != nil || len(found) > 0 && done >= found[0].Register {
		return err
	}
	state, err := p.registers.Refresh(ctx, district)
	if p.past && errors.Is(err, directory.ErrNoDistrict) { // it did not exist yet
		return nil
	}
	if err != nil {
		return err
	}
	if done >= state.Changed { // the new records are only evidence, such as that of a token
		return nil
	}
	cases := p.scheduler.CasesToCorrect
	if p.past { // Due has returned every open case
		cases = p.scheduler.CasesToRecount
	}
	for row, err := range scheduler.EachRow(cases(ctx, state, done)) {
		if err != nil {
			return err
		}
		c, _, err := p.cases.Read(ctx, &row)
		if err == nil && !casefile.IsBehindRegister(state, state.Timeline, c, p.until) {
			continue
		}
		if err := p.project(ctx, record.KeyOf(&row)); err != nil {
			return err
		}
	}
	return nil
}

// deliveredUpTo returns the delivery cursor of a district.
func (p *Projector) deliveredUpTo(ctx context.Context, district string) (int64, error) {
	at, known := p.delivered[district]
	if known {
		return at, nil
	}
	at, err := p.store.Cursor(ctx, district, cursor.Delivery)
	if err != nil {
		return at, err
	}
	p.delivered[district] = at
	return at, nil
}

// project brings a case and its relatives up to the instant, once. Only a failure of the
// store is an error; a case that cannot be decided stays as it is, and so does one with a
// relative in a district that does not answer.
func (p *Projector) project(ctx context.Context, k store.Key) error {
	if p.done[k] {
		return nil
	}
	f := caseTree{Projector: p}
	err := f.run(ctx, k)
	for i := range f.members {
		p.done[f.members[i].key] = true
	}
	p.done[k] = true
	missing, failure := directory.Missing(err)
	if errors.Is(failure, store.ErrUnavailable) || ctx.Err() != nil {
		return err
	}
	p.missing = append(p.missing, missing...)
	if err != nil {
		p.errs.Add(fmt.Errorf("case %s: %w", k.Case, err))
	}
	return nil
}
