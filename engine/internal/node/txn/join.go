package txn

import (
	"context"
	"database/sql"
	"errors"
	"sync"

	"github.com/motcua/motcua/engine/store"
)

// CheckJoin returns an error that says why the store cannot run Target.InTx, or nil.
func (cs *Cases) CheckJoin() error {
	if joiner, ok := cs.store.(store.Joiner); ok {
		return joiner.CheckJoin()
	}
	return errors.New("the store has no SQL transactions")
}

// send commits a change. An accepted command with a function of the program gets a transaction of its own, and every
// other change joins a batch. It returns the reason of an outcome of [store.Failed] as its error.
func (tx *Txn) send(ctx context.Context, change store.Change) (store.Outcome, error) {
	isAccepted := tx.rejected == nil && tx.Result.Entry != nil
	if isAccepted && tx.target.InTx != nil {
		return tx.sendJoined(ctx, change)
	}
	return tx.cases.committer.Commit(ctx, change)
}

// sendJoined commits a change in one transaction with Target.InTx.
func (tx *Txn) sendJoined(ctx context.Context, change store.Change) (store.Outcome, error) {
	cases := tx.cases
	inTx := tx.target.InTx

	// A function that hangs, perhaps on this very lock, must not keep the case. So the case is
	// unlocked when the function's context ends, and Close must not unlock it a second time.
	unlock := sync.OnceFunc(tx.unlock)
	tx.unlock = unlock
	outcome, err := cases.store.(store.Joiner).CommitWith(ctx, change, func(ctx context.Context, sqlTx *sql.Tx) error {
		cancelUnlock := context.AfterFunc(ctx, unlock)
		defer cancelUnlock()
		return inTx(ctx, sqlTx)
	})
	// A failure of the program's function says nothing about the store, so the health monitor is not told of it.
	if _, programFailed := errors.AsType[*store.ProgramError](outcome.Err); programFailed {
		return tx.replayOrFail(ctx, &change, outcome)
	}

	// This commit bypasses the committer, which reports all others. If the caller has given up,
	// the result says nothing about the store.
	if ctx.Err() == nil {
		endCommit := cases.health.BeginCommit([]store.Change{change})
		endCommit(err)
	}
	if err != nil {
		return store.Outcome{}, err
	}
	return outcome, outcome.Err
}

// replayOrFail returns the outcome of a change for which Target.InTx has failed. If the command was accepted before,
// the function may have failed on the rows that it wrote that first time, so the outcome is a replay.
func (tx *Txn) replayOrFail(ctx context.Context, change *store.Change, failed store.Outcome) (store.Outcome, error) {
	first, err := tx.cases.store.Command(ctx, change.Row.District, change.Command())
	if errors.Is(err, store.ErrNotFound) {
		return failed, failed.Err
	}
	if err != nil {
		return store.Outcome{}, err
	}
	return store.Outcome{Kind: store.Replayed, First: first}, nil
}
