package engine

import (
	"context"

	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/internal/describe"
	"github.com/motcua/motcua/engine/internal/node"
	"github.com/motcua/motcua/engine/internal/register"
	"github.com/motcua/motcua/engine/internal/tenant"
	"github.com/motcua/motcua/engine/view"
)

// BeginEpoch declares that a ward, or every ward for "", may have lost its latest work. That is for
// the cases that the engine cannot notice, such as a disk that was rolled back to a snapshot; call it
// before anything else is written. It also opens a ward again that has left, if it is named; that
// calls the move off, and loses whatever was done elsewhere.
//
// The engine begins an epoch by itself before it first writes to a backup, to a copy of a PostgreSQL
// database, or after a failover to a standby that may have lagged, and when it finds a log or
// register shorter than it has seen it. In an epoch
//
//   - the remaining case numbers of its first day bear a random mark, so that none is issued twice;
//   - earlier sessions and invitations have ended, and earlier tokens need approval (package access);
//   - [Client.Feed] refuses a position that was lost;
//   - the district's document and history, the audit and Config.Log name the lost hours.
func (e *Engine) BeginEpoch(ctx context.Context, district string) (view.Epochs, error) {
	doc := view.Epochs{Epochs: []view.Epoch{}}
	logs, err := e.registry.Logs(ctx, district)
	if err != nil {
		return doc, err
	}
	for _, log := range logs {
		state, err := e.registry.Register(ctx, log)
		if err != nil {
			return doc, err
		}
		if state.HasLeft() && district == "" {
			continue
		}
		if state, err = e.node.BeginEpoch(ctx, log, register.Declared); err != nil {
			return doc, tenant.Wrap(err)
		}
		doc.Epochs = append(doc.Epochs, describe.LastEpoch(state))
	}
	return doc, nil
}

// guard returns what the node calls when the store has gone back in time.
func (e *Engine) guard() node.Guard {
	return node.Guard{Begun: func(state *register.State) {
		epoch := describe.LastEpoch(state)
		e.config.Log.Warn("an epoch has begun: "+epoch.Message().EN, "district", epoch.District, "epoch", epoch.ID,
			"cause", epoch.Cause, "since", epoch.Since, "position", epoch.Position)
		if e.config.OnEpoch != nil {
			e.config.OnEpoch(epoch)
		}
	}}
}

// LostError is the cause of an ErrGone: a follower of a log has read entries that no longer exist.
type LostError struct {
	// Shared is the last position that the follower's history is known to share with this one. The
	// follower must drop what it has read after that, and go on from there.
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
	return errs.New(ErrGone, "cơ sở dữ liệu đã quay về một thời điểm trước, và vị trí này không còn", "the database has gone back in time, and has lost this position").
		WithHint("bỏ những gì đã đọc sau "+lost.Shared.String()+" rồi đọc tiếp từ đó", "drop what you have read after "+lost.Shared.String()+", and go on from there").
		WithCause(lost)
}
