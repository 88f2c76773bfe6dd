package engine

import (
	"context"
	"errors"
	"strconv"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/internal/node"
	"github.com/motcua/motcua/engine/store"
)

// AsOf returns an engine to ask how things stood at an instant; the zero one, or one
// that lies ahead, is now. It answers every question that this engine does: who held a
// case then, the due as it then was, the people as they then were.
//
// What nobody had written down by then, though it was due, is reckoned in memory. So an
// answer does not depend on whether anybody swept, and nothing is written to the store,
// whatever is done to the engine returned: a command there is a trial. Ask it soon: it
// does not follow what happens later, and is to be dropped after the answer.
func (e *Engine) AsOf(ctx context.Context, at time.Time) (*Engine, error) {
	now, err := e.Now(ctx)
	if err != nil {
		return nil, err
	}
	at = calendar.Truncate(at)
	past := !at.IsZero() && at.Before(now)
	if !past {
		at = now
	}
	s, err := node.NewOverlay(ctx, e.store, at, past)
	if err != nil {
		return nil, wrap(err)
	}
	then := e.withStore(s, past)
	then.projector = node.NewProjector(then.node, at, past)
	return then, nil
}

// AsOfEntry is AsOf at the instant of an entry of a case, of which nothing that came
// after that entry is known, be it at the same instant.
func (e *Engine) AsOfEntry(ctx context.Context, district, id string, seq int64) (*Engine, error) {
	if _, err := e.Case(ctx, district, id); err != nil {
		return nil, err
	}
	c, err := e.caseAt(ctx, district, id, seq)
	if errors.Is(err, ErrNotFound) || seq < 1 {
		number := strconv.FormatInt(seq, 10)
		return nil, newError(ErrNotFound, "hồ sơ không có mục nhật ký "+number, "the case has no entry "+number).
			withHint("xem case show", "see case show")
	}
	if err != nil {
		return nil, err
	}
	s, err := node.NewOverlay(ctx, e.store, c.At, true)
	if err != nil {
		return nil, wrap(err)
	}
	s.EndAt(store.Key{District: c.District, Case: uuid.MustParse(c.ID)}, seq)
	return e.withStore(s, true), nil
}

// withStore is this engine over another store, which shows the same cases.
func (e *Engine) withStore(s store.Store, past bool) *Engine {
	n := node.Config{
		Store: s, Machines: e.node.Machines, Log: e.config.Log, LocalNow: e.config.Now, Virtual: true, InstantDelivery: true,
		Lease: e.config.Lease,
	}
	if !past {
		n.Districts = e.node.Districts
	}
	over := &Engine{config: e.config, store: s, node: node.New(n), virtual: true, names: e.names, lists: e.lists}
	if past {
		over.present = e
	}
	return over
}

// project brings a case up to the instant that is asked about.
func (e *Engine) project(ctx context.Context, k store.Key) error {
	if e.projector == nil {
		return nil
	}
	return wrap(e.projector.Case(ctx, k))
}

// projectDistrict does so with all cases of a district.
func (e *Engine) projectDistrict(ctx context.Context, district string) error {
	if e.projector == nil {
		return nil
	}
	return wrap(e.projector.District(ctx, district))
}

// ProjectionErr says, of an engine returned by AsOf, which cases could not be brought up to
// the instant: answers show them as they were written down. Nil: none.
func (e *Engine) ProjectionErr() error {
	if e.projector == nil {
		return nil
	}
	return wrap(e.projector.Err())
}

// Status is what an answer rests on: the same standing gives the same answer, whoever
// asks, and whenever.
type Status struct {
	At time.Time
	// Positions are those of the last entry in the log of each district.
	Positions map[string]int64
	// ForAudit: the store is a copy for an audit, without personal values, reasons and papers.
	ForAudit bool
}

// Status says what the answers of this engine rest on.
func (e *Engine) Status(ctx context.Context) (Status, error) {
	at, err := e.Now(ctx)
	if err != nil {
		return Status{}, err
	}
	is, err := e.BackupInfo(ctx)
	if err != nil {
		return Status{}, err
	}
	s := Status{At: at, Positions: map[string]int64{}, ForAudit: is.ForAudit}
	all, err := e.store.Districts(ctx)
	for _, d := range all {
		s.Positions[d.Name] = d.Log
	}
	return s, wrap(err)
}
