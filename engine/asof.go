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

// AsOf returns an engine that answers every query as of an instant: who held a case then,
// with the dues and officers of that time. The zero time and a future instant mean now.
//
// Whatever was due by then but not yet written is projected in memory, so no answer depends
// on whether a sweep ran. The returned engine never writes to the store; a command sent to
// it is a dry run. It does not follow later changes, so use it for one request and drop it.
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
	derived := e.withStore(s, past)
	derived.projector = node.NewProjector(derived.node, at, past)
	return derived, nil
}

// AsOfEntry is [Engine.AsOf] at the instant of an entry of a case. It hides all later
// entries of that case, even those with the same instant.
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

// withStore returns a copy of the engine over an overlay of its store.
func (e *Engine) withStore(s store.Store, past bool) *Engine {
	n := node.Config{
		Store: s, Machines: e.node.Machines, Log: e.config.Log, LocalNow: e.config.Now, Virtual: true, InstantDelivery: true,
		Lease: e.config.Lease,
	}
	if !past {
		n.Districts = e.node.Districts
	}
	derived := &Engine{config: e.config, store: s, node: node.New(n), virtual: true, names: e.names, lists: e.lists}
	if past {
		derived.present = e
	}
	return derived
}

// project brings a case up to the instant of an AsOf engine. Otherwise it does nothing.
func (e *Engine) project(ctx context.Context, k store.Key) error {
	if e.projector == nil {
		return nil
	}
	return wrap(e.projector.Case(ctx, k))
}

// projectDistrict is project for all cases of a district.
func (e *Engine) projectDistrict(ctx context.Context, district string) error {
	if e.projector == nil {
		return nil
	}
	return wrap(e.projector.District(ctx, district))
}

// ProjectionErr returns the errors of the cases that an AsOf engine could not bring up to
// its instant, or nil. Answers show those cases as they were written.
func (e *Engine) ProjectionErr() error {
	if e.projector == nil {
		return nil
	}
	return wrap(e.projector.Err())
}

// Status identifies the data that answers rest on. The same status gives the same answers.
type Status struct {
	At time.Time
	// Positions are the ends of the logs, by district.
	Positions map[string]int64
	// ForAudit is set if the store is an audit copy, which lacks personal values, reasons and papers.
	ForAudit bool
}

// Status returns the instant and the log positions of this engine's answers.
func (e *Engine) Status(ctx context.Context) (Status, error) {
	at, err := e.Now(ctx)
	if err != nil {
		return Status{}, err
	}
	backup, err := e.BackupInfo(ctx)
	if err != nil {
		return Status{}, err
	}
	s := Status{At: at, Positions: map[string]int64{}, ForAudit: backup.ForAudit}
	districts, err := e.store.Districts(ctx)
	for _, d := range districts {
		s.Positions[d.Name] = d.Log
	}
	return s, wrap(err)
}
