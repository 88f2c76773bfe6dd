package sqlstore

import (
	"context"
	"database/sql"
	"fmt"

	"github.com/motcua/motcua/engine/store"
)

// RunProgram calls the function of [store.Joiner.CommitWith] in a savepoint of t. It returns a *store.ProgramError if
// the function is to blame, and any other error if ctx has ended or the database has failed.
//
// after is sent with the release of the savepoint, and may be empty. isLost reports whether an error of those
// statements is the database's. abort must roll t back; it is called on another goroutine when the time is up.
func RunProgram(ctx context.Context, t *sql.Tx, program func(context.Context, *sql.Tx) error, after string, isLost func(error) bool, abort func()) error {
	if _, err := t.ExecContext(ctx, "savepoint motcua_program"); err != nil {
		return err
	}
	limited, cancel := context.WithTimeout(ctx, store.JoinTimeout)
	defer cancel()
	stop := context.AfterFunc(limited, abort)
	defer stop()
	err := program(limited, t)
	switch isInTime := stop() && limited.Err() == nil; {
	case ctx.Err() != nil:
		return ctx.Err()
	case !isInTime:
		return &store.ProgramError{Err: fmt.Errorf("%w: %w", store.ErrTooSlow, limited.Err())}
	case err != nil:
		return &store.ProgramError{Err: err}
	}
	// The savepoint is gone if the function has ended the transaction, even if it has begun another.
	_, err = t.ExecContext(ctx, "release savepoint motcua_program; "+after)
	if err != nil && ctx.Err() == nil && (err == sql.ErrTxDone || !isLost(err)) {
		return Unusable(err)
	}
	return err
}

// Unusable returns the error for a transaction that a program's function has kept from committing.
func Unusable(cause error) error {
	return &store.ProgramError{Err: fmt.Errorf("%w: %w", store.ErrTxUnusable, cause)}
}

// JoinedOutcome returns the results of CommitWith for the error of its transaction, which translate converts.
func JoinedOutcome(out store.Outcome, err error, translate func(error) error) (store.Outcome, error) {
	if _, isProgram := err.(*store.ProgramError); isProgram {
		return store.Outcome{Kind: store.Failed, Err: err}, nil
	} else if err != nil {
		return store.Outcome{}, translate(err)
	}
	return out, nil
}
