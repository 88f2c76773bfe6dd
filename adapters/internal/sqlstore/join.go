package sqlstore

import (
	"context"
	"database/sql"
	"errors"
	"fmt"

	"github.com/motcua/motcua/engine/store"
)

// RunProgram runs an application's callback inside tx, so that the application's own SQL commits together with a change
// to a case. Both SQL stores use it to implement [store.Joiner.CommitWith]. The callback runs within a savepoint, and
// may take up to [store.JoinTimeout].
//
// RunProgram returns a *store.ProgramError if the callback fails, times out or leaves tx unusable. Any other error
// means that ctx has ended or the database has failed.
//
// These parameters are specific to each database:
//
//   - before: optional SQL to execute before the savepoint is set. It must end with a semicolon.
//   - after: optional SQL to execute once the callback has succeeded and the savepoint is released.
//   - isDatabaseFailure: reports whether an error in that final step is the fault of the database rather than the
//     callback.
//   - abort: rolls back tx. It is called on another goroutine if the time runs out or ctx ends while the callback is
//     running.
func RunProgram(
	ctx context.Context,
	tx *sql.Tx,
	program func(context.Context, *sql.Tx) error,
	before, after string,
	isDatabaseFailure func(error) bool,
	abort func(),
) error {
	if _, err := tx.ExecContext(ctx, before+"savepoint motcua_program"); err != nil {
		return err
	}

	// Abort as soon as the time is up, without waiting for the callback to return, because it may ignore its context.
	limited, cancel := context.WithTimeout(ctx, store.JoinTimeout)
	defer cancel()
	preventAbort := context.AfterFunc(limited, abort)
	defer preventAbort() // if the callback panics, the deferred cancel would otherwise start the abort

	err := program(limited, tx)
	// If the abort has started, the transaction is lost even if the callback succeeded. Check limited.Err too, because
	// the callback may see the deadline and return just before the abort starts.
	isAbortPrevented := preventAbort()
	isInTime := isAbortPrevented && limited.Err() == nil
	switch {
	case ctx.Err() != nil: // test this first, because a cancellation would otherwise look like a timeout
		return ctx.Err()
	case !isInTime:
		return &store.ProgramError{Err: fmt.Errorf("%w: %w", store.ErrTooSlow, limited.Err())}
	case err != nil:
		return &store.ProgramError{Err: err}
	}

	// Releasing the savepoint fails if the callback has ended the transaction, even if it has begun another.
	if _, err := tx.ExecContext(ctx, "release savepoint motcua_program; "+after); err != nil {
		if ctx.Err() != nil { // the cancellation may have caused the failure, so do not blame the callback
			return err
		}
		// ErrTxDone means that the callback has called Commit or Rollback. Test for it separately, because it has no
		// database error code, and isDatabaseFailure would mistake it for an outage.
		if isProgramsFault := errors.Is(err, sql.ErrTxDone) || !isDatabaseFailure(err); isProgramsFault {
			return Unusable(err)
		}
		return err
	}
	return nil
}

// Unusable returns a *store.ProgramError that wraps both store.ErrTxUnusable and cause. It reports that an
// application's callback for [store.Joiner.CommitWith] has left the transaction unable to commit, for example by
// rolling it back.
func Unusable(cause error) error {
	return &store.ProgramError{Err: fmt.Errorf("%w: %w", store.ErrTxUnusable, cause)}
}

// JoinedOutcome builds the return values of [store.Joiner.CommitWith], which commits an application's own SQL together
// with a change to a case. The outcome and err parameters are the result of that transaction.
//
// If the application's callback failed (a *store.ProgramError), JoinedOutcome returns a Failed outcome and a nil error.
// It passes any other error to the translate function, which converts driver errors to store errors.
func JoinedOutcome(outcome store.Outcome, err error, translate func(error) error) (store.Outcome, error) {
	if _, isProgramsFault := errors.AsType[*store.ProgramError](err); isProgramsFault {
		return store.Outcome{Kind: store.Failed, Err: err}, nil
	}
	if err != nil {
		return store.Outcome{}, translate(err)
	}
	return outcome, nil
}
