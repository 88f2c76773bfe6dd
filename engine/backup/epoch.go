package backup

import (
	"context"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/internal/core"
	"github.com/motcua/motcua/engine/internal/describe"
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
func BeginEpoch(ctx context.Context, eng *engine.Engine, district string) (view.Epochs, error) {
	e := core.HostOf(eng)
	doc := view.Epochs{Epochs: []view.Epoch{}}
	logs, err := e.Logs(ctx, district)
	if err != nil {
		return doc, err
	}
	for _, log := range logs {
		state, err := e.Register(ctx, log)
		if err != nil {
			return doc, err
		}
		if state.HasLeft() && district == "" {
			continue
		}
		if state, err = e.Node.BeginEpoch(ctx, log, register.Declared); err != nil {
			return doc, tenant.Wrap(err)
		}
		doc.Epochs = append(doc.Epochs, describe.LastEpoch(state))
	}
	return doc, nil
}
