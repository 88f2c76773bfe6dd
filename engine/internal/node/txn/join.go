package txn

import (
	"context"
	"database/sql"
	"errors"
	"sync"

	"github.com/motcua/motcua/engine/store"
)

// CheckJoin returns an error that says why the store cannot run Request.InTx, or nil.
func (cs *Cases) CheckJoin() error {
	if joiner, ok := cs.store.(store.Joiner); ok {
		return joiner.CheckJoin()
	}
	return errors.New("the store has no SQL transactions")
}

// send commits a change. An accepted command with a function of the program gets a transaction of its own, and every
// other change joins a batch.
func (tx *Txn) send(ctx context.Context, change store.Change) (store.Outcome, error) {
	cs, inTx := tx.cases, tx.request.InTx
	if inTx == nil || tx.rejected != nil || tx.Result.Entry == nil {
		return cs.committer.Commit(ctx, change)
	}
	unlock := sync.OnceFunc(tx.unlock)
	tx.unlock = unlock
	out, err := cs.store.(store.Joiner).CommitWith(ctx, change, func(ctx context.Context, t *sql.Tx) error {
		defer context.AfterFunc(ctx, unlock)() // a function that hangs, perhaps on this very lock, must not keep the case
		return inTx(ctx, t)
	})
	if _, isProgram := out.Err.(*store.ProgramError); !isProgram {
		if ctx.Err() == nil {
			cs.health.BeginCommit([]store.Change{change})(err)
		}
		if err != nil {
			return out, err
		}
		err = out.Err
		return out, err
	}
	// If the command was accepted before, the function may have failed on the rows of that first time.
	switch first, err := cs.store.Command(ctx, change.Row.District, change.Command()); {
	case err == nil:
		return store.Outcome{Kind: store.Replayed, First: first}, nil
	case !errors.Is(err, store.ErrNotFound):
		return out, err
	}
	return out, out.Err
}
