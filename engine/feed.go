package engine

import (
	"cmp"
	"context"
	"math"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/internal/core"
	"github.com/motcua/motcua/engine/internal/errmap"
	"github.com/motcua/motcua/engine/internal/presenter"
	"github.com/motcua/motcua/engine/internal/record"
	"github.com/motcua/motcua/engine/internal/register"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
)

// Feed returns at most limit entries of the log of the client's district, after a position (zero
// for the beginning), in order. Positions count from 1 in commit order, so a caller that continues
// from the last one misses nothing. Events have no personal values. A limit below 1 is an
// ErrInvalid. The entries of confidential cases that the caller may not read are omitted, so
// positions may have gaps. A position that a restore or a failover has lost is an ErrGone.
//
// A position belongs to one log: after a merger, follow each district of the lineage.
func (c *Client) Feed(ctx context.Context, after view.FeedID, limit int) (events []view.Event, err error) {
	ctx, q, err := c.begin(ctx, core.RegisterQuery) // what is only projected has no position yet
	if err != nil {
		return nil, err
	}
	district, err := q.Rights.DistrictFor(ctx, auth.OpFeed)
	if err != nil {
		return nil, err
	}
	if limit < 1 {
		return nil, errs.New(ErrInvalid, "the limit must be at least 1")
	}
	state, err := q.Districts.Register(ctx, district) // before the log, so that no lost entry gets a later epoch
	if err != nil {
		return nil, err
	}
	if err := checkFeedID(state, math.MaxInt64, after); err != nil {
		return nil, err
	}
	cases := map[uuid.UUID]*presenter.Case{} // nil for a hidden case
	for rec, err := range q.Store.Log(ctx, district, after.Position) {
		if err != nil {
			return events, errmap.Wrap(err)
		}
		entry, err := record.DecodeEntry(rec)
		if err != nil {
			return events, errmap.Wrap(err)
		}
		d, isKnown := cases[rec.Case]
		if !isKnown {
			l, err := q.LoadCase(ctx, store.Key{District: district, Case: rec.Case})
			if err != nil {
				return events, err
			}
			isHidden, err := q.Rights.IsHidden(ctx, l.Machine, l.Case)
			if err != nil {
				return events, err
			}
			if !isHidden {
				if d, err = q.Read.DescribeFully(ctx, l); err != nil {
					return events, err
				}
			}
			cases[rec.Case] = d
		}
		if d == nil {
			continue
		}
		event := d.Event(&entry, rec.Position)
		if event.ParentKey, err = q.ParentKey(ctx, d.File); err != nil {
			return events, err
		}
		event.ID = view.FeedID{Epoch: state.Epoch().ID, Position: rec.Position}.String()
		if events = append(events, event); len(events) == limit {
			break
		}
	}
	return events, nil
}

// FeedStart returns the position from which to resume reading the log of the client's district:
// the given position, in the current epoch. For nil it returns the end of the log. A position that
// the log has lost, or has never had, is an ErrGone.
func (c *Client) FeedStart(ctx context.Context, after *view.FeedID) (view.FeedID, error) {
	ctx, q, err := c.begin(ctx, core.Present)
	if err != nil {
		return view.FeedID{}, err
	}
	district, err := q.Rights.DistrictFor(ctx, auth.OpFeed)
	if err != nil {
		return view.FeedID{}, err
	}
	state, err := q.Districts.Register(ctx, district)
	if err != nil {
		return view.FeedID{}, err
	}
	ends, err := q.Store.Districts(ctx, district)
	if err != nil || len(ends) == 0 {
		return view.FeedID{}, cmp.Or[error](errmap.Wrap(err), errmap.NoDistrict(district))
	}
	if after == nil {
		return view.FeedID{Epoch: state.Epoch().ID, Position: ends[0].Log}, nil
	}
	return view.FeedID{Epoch: state.Epoch().ID, Position: after.Position}, checkFeedID(state, ends[0].Log, *after)
}

// LostError is the cause of an ErrGone: a follower of a log has read entries that no longer exist.
type LostError struct {
	// Shared is the last position at which the lost log and the current log are known to agree.
	// The follower must discard later entries and resume from there.
	Shared view.FeedID
}

// Error names the shared position.
func (e *LostError) Error() string { return "lost history after " + e.Shared.String() }

// checkFeedID returns an ErrGone unless a position lies in a log that ends at end.
func checkFeedID(state *register.State, end int64, id view.FeedID) error {
	shared := state.SharedUpTo(id.Epoch, end)
	if id.Position <= shared {
		return nil
	}
	lost := &LostError{Shared: view.FeedID{Epoch: state.Epoch().ID, Position: shared}}
	return errs.New(ErrGone, "the database was rolled back, and this position was lost").
		WithHint("discard what you have read after %s, and resume from there", lost.Shared.String()).
		WithCause(lost)
}
