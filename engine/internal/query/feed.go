package query

import (
	"context"
	"errors"
	"math"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/internal/configlog"
	"github.com/motcua/motcua/engine/internal/core"
	"github.com/motcua/motcua/engine/internal/core/snapshot"
	"github.com/motcua/motcua/engine/internal/errmap"
	"github.com/motcua/motcua/engine/internal/presenter"
	"github.com/motcua/motcua/engine/internal/record"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
)

// Feed returns at most limit events of a district's log, after a position. A lost position is a [*LostError].
func Feed(ctx context.Context, scope snapshot.Scope, after view.FeedID, limit int) (events []view.Event, err error) {
	// An entry that is due but not stored has no position yet. This mode projects none, unless the client is rewound.
	ctx, call, err := begin(ctx, scope, core.ConfigLogQuery)
	if err != nil {
		return nil, err
	}
	district, err := call.Rights.DistrictFor(ctx, auth.OpFeed)
	if err != nil {
		return nil, err
	}
	if limit < 1 {
		return nil, errs.New(errs.ErrInvalid, "the number of entries to read (limit) must be at least 1")
	}

	// The register is read before the log, so that no entry which a restore loses meanwhile gets the later epoch.
	state, err := call.Districts.ConfigLog(ctx, district)
	if err != nil {
		return nil, err
	}

	// The end of the log is not read here, so this rejects only a position that was lost: its epoch is unknown, or the
	// next epoch began before it. A position beyond the end of the current epoch's log just gives no events.
	if err := checkFeedID(state, math.MaxInt64, after); err != nil {
		return nil, err
	}

	cases := map[uuid.UUID]*presenter.Case{} // nil for a hidden or damaged case
	for rec, err := range call.Store.Log(ctx, district, after.Position) {
		if err != nil {
			return events, errmap.Wrap(err)
		}

		described, isKnown := cases[rec.Case]
		if !isKnown {
			described, err = call.describeUnlessHidden(ctx, store.Key{District: district, Case: rec.Case})
			if err != nil {
				return events, err
			}
			cases[rec.Case] = described
		}
		if described == nil {
			continue
		}

		entry, err := record.DecodeEntry(rec)
		if err != nil {
			return events, errmap.Wrap(err)
		}
		event := described.Event(&entry, rec.Position)
		event.ID = view.FeedID{Epoch: state.Epoch().ID, Position: rec.Position}.String()
		event.ParentKey, err = call.ParentKey(ctx, described.File)
		if err != nil {
			return events, err
		}

		events = append(events, event)
		if len(events) == limit {
			break
		}
	}
	return events, nil
}

// FeedStart returns the position from which to resume reading a district's log. A lost position is a [*LostError].
func FeedStart(ctx context.Context, scope snapshot.Scope, after *view.FeedID) (view.FeedID, error) {
	ctx, call, err := begin(ctx, scope, core.Present)
	if err != nil {
		return view.FeedID{}, err
	}
	district, err := call.Rights.DistrictFor(ctx, auth.OpFeed)
	if err != nil {
		return view.FeedID{}, err
	}

	state, err := call.Districts.ConfigLog(ctx, district)
	if err != nil {
		return view.FeedID{}, err
	}
	ends, err := call.Store.Districts(ctx, district)
	if err != nil {
		return view.FeedID{}, errmap.Wrap(err)
	}
	if len(ends) == 0 { // the register may have come from a cache, so it does not prove that the store has the district
		return view.FeedID{}, errmap.NoDistrict(district)
	}

	epoch := state.Epoch().ID
	logEnd := ends[0].Log
	if after == nil {
		return view.FeedID{Epoch: epoch, Position: logEnd}, nil
	}
	if err := checkFeedID(state, logEnd, *after); err != nil {
		return view.FeedID{}, err
	}
	return view.FeedID{Epoch: epoch, Position: after.Position}, nil
}

// LostError mirrors engine.LostError, which documents it.
type LostError struct {
	Shared view.FeedID
}

// Error names the shared position.
func (e *LostError) Error() string { return "lost history after " + e.Shared.String() }

// checkFeedID returns a [*LostError] unless a position lies in a log that ends at end.
func checkFeedID(state *configlog.State, end int64, id view.FeedID) error {
	shared := state.SharedUpTo(id.Epoch, end)
	if id.Position <= shared {
		return nil
	}
	return &LostError{Shared: view.FeedID{Epoch: state.Epoch().ID, Position: shared}}
}

// describeUnlessHidden reads a case with its procedure. It returns nil if the case is hidden from the caller, or
// damaged.
func (c reader) describeUnlessHidden(ctx context.Context, key store.Key) (*presenter.Case, error) {
	stored, err := c.LoadCase(ctx, key)
	if errors.Is(err, errs.ErrCorrupt) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}

	isHidden, err := c.Rights.IsHidden(ctx, stored.Machine, stored.Case)
	if err != nil {
		return nil, err
	}
	if isHidden {
		return nil, nil
	}
	return c.Read.DescribeFully(ctx, stored)
}
