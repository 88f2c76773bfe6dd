package store

import (
	"context"
	"database/sql"
	"errors"
	"time"
)

// Joiner is a store that can commit a change together with a program's own statements.
type Joiner interface {
	// CheckJoin returns an ErrInvalid that says why CommitWith cannot work on this store, or nil.
	CheckJoin() error
	// CommitWith calls first and then writes the change, in one transaction that commits only if the change wins.
	// Outcomes and errors are those of [Committer.Commit]. If first fails, the outcome is Failed with a
	// [*ProgramError]. If it panics, the transaction is rolled back and the panic continues.
	CommitWith(ctx context.Context, c Change, first func(context.Context, *sql.Tx) error) (Outcome, error)
}

// JoinTimeout is how long the function of [Joiner.CommitWith] may run. Its context then ends, and the transaction is
// rolled back as soon as no statement is running, whether or not the function has returned.
const JoinTimeout = 2 * time.Second

// ProgramError is the failure of the function of [Joiner.CommitWith]. The change was not written.
type ProgramError struct {
	// Err is what the function returned, or else wraps [ErrTooSlow] or [ErrTxUnusable].
	Err error
}

// Error returns the text of the cause.
func (e *ProgramError) Error() string { return e.Err.Error() }

// The failures that a store detects in the function of [Joiner.CommitWith].
var (
	// ErrTooSlow means that the function exceeded [JoinTimeout].
	ErrTooSlow = errors.New("the function ran out of time")
	// ErrTxUnusable means that the function ended the transaction, hid a statement's failure that aborted it, or
	// violated a deferred constraint.
	ErrTxUnusable = errors.New("the transaction cannot commit")
)
