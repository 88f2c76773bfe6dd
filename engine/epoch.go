package engine

import (
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/internal/node/epoch"
	"github.com/motcua/motcua/engine/internal/presenter"
	"github.com/motcua/motcua/engine/internal/register"
	"github.com/motcua/motcua/engine/view"
)

// guard returns what the node calls when the store has gone back in time.
func (e *Engine) guard() epoch.Guard {
	return epoch.Guard{Begun: func(state *register.State) {
		epoch := presenter.LastEpoch(state)
		e.config.Log.Warn("an epoch has begun: "+epoch.Message().EN, "district", epoch.District, "epoch", epoch.ID,
			"cause", epoch.Cause, "since", epoch.Since, "position", epoch.Position, "awaits_approval", epoch.AwaitsApproval)
		if e.config.OnEpoch != nil {
			e.config.OnEpoch(epoch)
		}
	}}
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
