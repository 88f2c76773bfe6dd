package main

import (
	"context"
	"errors"

	"github.com/spf13/cobra"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/errs"
)

func caseRequestCmd(app *app) *cobra.Command {
	flags := &requestFlags{commandFlags: newCommandFlags(engine.AskRequest)}
	cmd := &cobra.Command{
		Use:   "request CASE NAME --reason TEXT",
		Short: app.Tr("Send a request to another office, extend the request, or recall it"),
		Long: app.Tr("Send a request to another office. NAME is a request that the procedure defines. The request is sent " +
			"even\nif the procedure's condition for sending it is not met, and replaces the current request of " +
			"that name.\nWith --due, the command extends the open request instead. The time limits of the case " +
			"itself do not change.\n\nIf NAME is a UNIT or a DISTRICT:UNIT, that office is asked for its opinion. " +
			"The office can read your reason\nand all documents and values. It has five working days to answer, and " +
			"--due can only give it longer.\n\nYou must be the case's assignee, or a head above the assignee. If a " +
			"request asks another office to do a\nwhole step of the procedure, only a head can recall that " +
			"request."),
		Example: `  motcua case request 0001 fire --as binh --due 2026-03-16 --reason ` + app.Tr("\"They need a week more\"") + `
  motcua case request 0001 fire --as binh --recall --reason ` + app.Tr("\"Asked by mistake\""),
		Args: cobra.ExactArgs(2),
		RunE: app.update(flags.request),
	}

	flags.addForCase(app, cmd)
	flags.addReason(app, cmd)
	add := app.Flags(cmd)
	add.Add(&flags.due, "--due DATE", "Extend the open request to this date, or set the due date of a new request for a unit's opinion")
	add.Add(flags.setter(engine.KeyUnit), "--unit UNIT", "Send the request to this unit, if the role that answers the request is bound to several units")
	add.Add(&flags.recalls, "--recall", "Recall the request; only a request that the case does not require can be recalled")
	// Each flag selects a different action: --due extends a request or asks a unit for its opinion, --unit sends a
	// request that the procedure declares, and --recall recalls a request.
	cmd.MarkFlagsMutuallyExclusive("due", "unit", "recall")
	return cmd
}

// requestFlags holds the flags of `motcua case request`.
type requestFlags struct {
	*commandFlags
	due     string // --due, as the user typed it
	recalls bool
}

// request implements `motcua case request`, which manages the requests that a case sends to other offices. Depending on
// the flags, it sends a request, extends the request's due date, or recalls the request. The case is args[0], and the
// name of the request is args[1].
func (f *requestFlags) request(ctx context.Context, s *session, args []string) error {
	switch {
	case f.recalls:
		f.Event = engine.RecallRequest
	case f.due != "":
		f.Event = engine.ExtendRequest
	}
	if err := f.complete(ctx, s, args[0]); err != nil {
		return s.printRefusal(err)
	}
	f.Input[engine.KeyRequest] = args[1]
	f.Input[engine.KeyDue] = f.due // the engine treats "" as absent

	// The flag --due has two meanings. If the request is already open, the flag extends it. Otherwise the flag sets the
	// due date of a new request for another office's opinion. Try the extension first.
	result, err := s.Do(ctx, f.ref, f.Command)
	if f.Event == engine.ExtendRequest && mayMeanAdvice(err) {
		f.Event = engine.AskRequest
		result, err = s.Do(ctx, f.ref, f.Command)
	}
	return s.printAnswer(ctx, result, err)
}

// mayMeanAdvice reports whether `motcua case request --due` should send another office a new request for advice. The
// command first assumes that the office already has an open request, and tries to extend its due date. err is the error
// from that attempt.
//
// It returns true if there was no request to extend. It also returns true for a conflict, because this may be a retry
// of a command that has already used its idempotency key (--id) to ask for advice.
func mayMeanAdvice(err error) bool {
	if refused, ok := errors.AsType[*errs.RefusedError](err); ok {
		return refused.Detail.Code == casefile.CodeNoSuchTransition
	}
	return errors.Is(err, errs.ErrConflict)
}
