package applicant

import (
	"context"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/internal/record"
)

// Application is what an applicant files.
type Application struct {
	// District is the id of the district to apply to.
	District string
	// Procedure is the name of one of its offers.
	Procedure string
	// Input has the answers to the offer's form, as in engine.Command.Input. A document is a list of ids from
	// [Client.Upload].
	Input map[string]any
	// Key is the service's own reference for the case, or "". Officers see it and can find the case by it. It can never
	// be erased, so it must not be personal. A district has one case for each key, whoever filed it, so a key also
	// makes the call idempotent.
	Key string
	// ID makes a call without a Key idempotent. It need be unique only among this login's applications.
	ID string
}

// Apply files an application, and returns its case. Bad input is an *errs.RefusedError, whose Fields list every
// mistake. A procedure that is no offer is ErrNotFound. A receipt gets ErrDenied, and so does an application for an
// offer that is not online. The eleventh application of a day in one district is ErrQuota.
//
// The same application with the same Key or ID is a retry, and returns the case that it opened. Any other use of that
// Key or ID is ErrConflict.
func (c *Client) Apply(ctx context.Context, application Application) (Case, error) {
	if err := c.requirePerson(); err != nil {
		return Case{}, err
	}
	// queryCtx caches the districts' registers, and serves only to find the offer. The command gets ctx.
	queryCtx, call, err := c.beginAsService(ctx)
	if err != nil {
		return Case{}, err
	}
	_, run, err := c.findOffer(queryCtx, call, application.District, application.Procedure)
	if err != nil {
		return Case{}, err
	}
	if !isOnline(run) {
		return Case{}, errs.New(errs.ErrDenied, "this application can be made only at the desk")
	}

	opening := engine.Opening{
		Procedure: application.Procedure,
		Key:       application.Key,
		Command:   engine.Command{Input: application.Input},
	}
	if application.Key == "" { // the engine refuses an opening that has both
		opening.ID = application.ID
	}
	opened, err := c.sender(application.District).OpenCase(ctx, opening)
	if err != nil {
		return Case{}, refusalForApplicant(call, application.District, "", err)
	}
	return c.caseAt(ctx, record.CaseKey(opened.District, opened.Case))
}
