package sqlstore

import (
	"context"
	"database/sql"
	"errors"
	"fmt"

	"github.com/motcua/motcua/engine/store"
)

// RunProgram calls program, the function of [store.Joiner.CommitWith], in a savepoint of tx. It returns a
// *store.ProgramError if the function is to blame, and any other error if ctx has ended or the database has failed.
//
// after is SQL that is sent with the release of the savepoint, and may be empty. isDatabaseFailure reports whether an
// error of those statements is the database's. abort must roll tx back; it is called on another goroutine if the time
// is up or ctx ends while the function runs.
func RunProgram(
	ctx context.Context,
	tx *sql.Tx,
	program func(context.Context, *sql.Tx) error,
	after string,
	isDatabaseFailure func(error) bool,
	abort func(),
) error {
	if _, err := tx.ExecContext(ctx, "savepoint motcua_program"); err != nil {
		return err
	}

	// The function may ignore its context, so abort is called without waiting for it to return.
	limited, cancel := context.WithTimeout(ctx, store.JoinTimeout)
	defer cancel()
	preventAbort := context.AfterFunc(limited, abort)
	defer preventAbort() // if the function panics, the deferred cancel would otherwise start abort

	err := program(limited, tx)
	// If abort has started, the transaction is lost, even if the function has succeeded. The function may also see the
	// deadline and return just before abort starts, which limited.Err reveals.
	isAbortPrevented := preventAbort()
	isInTime := isAbortPrevented && limited.Err() == nil
	switch {
	case ctx.Err() != nil: // this ends limited too, so it is tested first, or the function would be blamed
		return ctx.Err()
	case !isInTime:
		return &store.ProgramError{Err: fmt.Errorf("%w: %w", store.ErrTooSlow, limited.Err())}
	case err != nil:
		return &store.ProgramError{Err: err}
	}

	// The savepoint is gone if the function has ended the transaction, even if it has begun another.
	if _, err := tx.ExecContext(ctx, "release savepoint motcua_program; "+after); err != nil {
		if ctx.Err() != nil { // the cancellation may have caused the failure, so the function is not blamed
			return err
		}
		// ErrTxDone means that the function has called Commit or Rollback. It has no code from the database, so
		// isDatabaseFailure would take it for an outage.
		if isProgramsFault := errors.Is(err, sql.ErrTxDone) || !isDatabaseFailure(err); isProgramsFault {
			return Unusable(err)
		}
		return err
	}
	return nil
}

// Unusable returns the error for a transaction that a program's function has kept from committing.
func Unusable(cause error) error {
	return &store.ProgramError{Err: fmt.Errorf("%w: %w", store.ErrTxUnusable, cause)}
}

// JoinedOutcome returns the results of CommitWith for the error of its transaction, which translate converts.
func JoinedOutcome(outcome store.Outcome, err error, translate func(error) error) (store.Outcome, error) {
	if _, isProgramsFault := errors.AsType[*store.ProgramError](err); isProgramsFault {
		return store.Outcome{Kind: store.Failed, Err: err}, nil
	}
	if err != nil {
		return store.Outcome{}, translate(err)
	}
	return outcome, nil
}
