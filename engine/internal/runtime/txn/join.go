package txn

import (
	"context"
	"database/sql"
	"errors"
	"sync"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/configlog"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/store"
)

// Accepted describes a command that is about to be committed, for Target.InTx. Its values must not be modified or kept.
type Accepted struct {
	Entry     *journal.Entry     // the command's own entry
	After     *casefile.Case     // the case after Entry, and after the automatic entries that Entry triggers
	Machine   *procedure.Machine // the procedure of After
	ConfigLog *configlog.State
}

// CheckJoin returns nil if the store can run a caller's own SQL in the same database transaction as a command; see
// Target.InTx. Otherwise the error says why the store cannot.
func (cs *Cases) CheckJoin() error {
	if joiner, ok := cs.Store.(store.Joiner); ok {
		return joiner.CheckJoin()
	}
	return errors.New("the store has no SQL transactions")
}

// send commits a change to the store. If the outcome is [store.Failed], send returns the reason as an error.
//
// The caller of a command may supply SQL of its own to run with it (Target.InTx). If such a command was accepted, the
// change gets a database transaction of its own. Any other change can be batched with those of concurrent callers.
func (tx *Txn) send(ctx context.Context, change store.Change) (store.Outcome, error) {
	isAccepted := tx.rejected == nil && tx.Result.Entry != nil
	if isAccepted && tx.target.InTx != nil {
		return tx.sendJoined(ctx, change)
	}
	return tx.cases.committer.Commit(ctx, change)
}

// sendJoined commits a change and runs the caller's Target.InTx function in the same database transaction, so that both
// take effect or neither does.
func (tx *Txn) sendJoined(ctx context.Context, change store.Change) (store.Outcome, error) {
	cases := tx.cases
	inTx := tx.target.InTx

	// inTx could hang, for example by waiting for the lock that this transaction holds on the case. So release that
	// lock as soon as the context given to inTx ends. OnceFunc keeps Close from unlocking a second time.
	unlock := sync.OnceFunc(tx.unlock)
	tx.unlock = unlock
	outcome, err := cases.Store.(store.Joiner).CommitWith(ctx, change, func(ctx context.Context, sqlTx *sql.Tx) error {
		cancelUnlock := context.AfterFunc(ctx, unlock)
		defer cancelUnlock()
		return inTx(ctx, sqlTx, Accepted{
			Entry: tx.Result.Entry, After: tx.decision.After(),
			Machine: tx.MachineAfter(), ConfigLog: tx.Loaded.configLog,
		})
	})
	// Do not report a failure of inTx to the health monitor, because it says nothing about the store.
	if _, programFailed := errors.AsType[*store.ProgramError](outcome.Err); programFailed {
		return tx.replayOrFail(ctx, &change, outcome)
	}

	// Report the commit to the health monitor here, because it bypassed the committer, which normally does that. If the
	// caller has cancelled, the result says nothing about the store.
	if ctx.Err() == nil {
		endCommit := cases.Health.BeginCommit([]store.Change{change})
		endCommit(err)
	}
	if err != nil {
		return store.Outcome{}, err
	}
	return outcome, outcome.Err
}

// replayOrFail handles a commit that failed because the caller's own SQL (Target.InTx) returned an error. If the
// command is a retry of one that already succeeded, that SQL may merely have collided with the rows that it wrote the
// first time. replayOrFail then returns [store.Replayed] with the original entry. Otherwise it returns the failed
// outcome and its error.
func (tx *Txn) replayOrFail(ctx context.Context, change *store.Change, failed store.Outcome) (store.Outcome, error) {
	first, err := tx.cases.Store.Command(ctx, change.Row.District, change.Command())
	if errors.Is(err, store.ErrNotFound) {
		return failed, failed.Err
	}
	if err != nil {
		return store.Outcome{}, err
	}
	return store.Outcome{Kind: store.Replayed, First: first}, nil
}
