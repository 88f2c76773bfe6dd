package engine

import (
	"errors"

	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/store"
)

// checkJoin returns an ErrInvalid if a command has an InTx that the store cannot run.
func (e *Engine) checkJoin(cmd *Command) error {
	if cmd.InTx == nil {
		return nil
	}
	if err := e.node.Cases.CheckJoin(); err != nil {
		return errs.New(ErrInvalid, "this store cannot run Command.InTx").
			WithHint("use SQLite, or PostgreSQL with Config.DB and without Citus").WithCause(err)
	}
	return nil
}

// programError returns the error for a failure of Command.InTx. The function's own error is returned as it is.
func programError(failure *store.ProgramError) error {
	switch err := failure.Err; {
	case errors.Is(err, store.ErrTooSlow):
		return errs.New(ErrUnavailable, "Command.InTx took more than 2 seconds, so nothing was saved").
			WithHint("do not call other systems or send commands in that function").WithCause(err)
	case errors.Is(err, store.ErrTxUnusable):
		return errs.New(ErrInvalid, "Command.InTx ended or broke the transaction, so the command was not saved").
			WithHint("return the error of every statement, and neither commit nor roll back").WithCause(err)
	}
	return failure.Err
}
