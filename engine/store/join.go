package store

import (
	"context"
	"database/sql"
	"errors"
	"time"
)

// Joiner is an optional interface for a SQL [Store]. It lets a program that embeds the engine run its own SQL
// statements in the same transaction as a change to a case.
type Joiner interface {
	// CheckJoin returns nil if CommitWith can be used. Otherwise it returns an ErrInvalid that explains why not.
	CheckJoin() error
	// CommitWith begins a transaction, passes it to the given function, and then writes the change. The transaction
	// commits only if the outcome is [Won]. Outcomes and errors are as for [Committer.Commit].
	//
	// If the function fails, the outcome is Failed with a [*ProgramError]. If the function panics, the transaction is
	// rolled back and the panic continues.
	CommitWith(ctx context.Context, c Change, first func(context.Context, *sql.Tx) error) (Outcome, error)
}

// JoinTimeout limits how long the function passed to [Joiner.CommitWith] may run. After that time, the function's
// context ends. The transaction is rolled back as soon as no statement is running, even if the function has not
// returned.
const JoinTimeout = 2 * time.Second

// ProgramError reports that the function passed to [Joiner.CommitWith] failed. The change was not written.
type ProgramError struct {
	// Err is the error that the function returned, or an error that wraps [ErrTooSlow] or [ErrTxUnusable].
	Err error
}

// Error returns the text of e.Err.
func (e *ProgramError) Error() string { return e.Err.Error() }

// Errors that a store reports in a [ProgramError] when the function passed to [Joiner.CommitWith] misbehaves.
var (
	// ErrTooSlow means that the function exceeded [JoinTimeout].
	ErrTooSlow = errors.New("the function ran out of time")
	// ErrTxUnusable means that the function left the transaction unable to commit. The function ended the transaction,
	// ignored a failed statement that aborted it, or violated a deferred constraint.
	ErrTxUnusable = errors.New("the transaction cannot commit")
)
