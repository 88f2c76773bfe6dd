package applicant

import (
	"context"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/internal/storage/record"
)

// Application is the input to [Client.Apply], which opens a case for the applicant.
type Application struct {
	// District is the id of the district to apply to.
	District string
	// Procedure is the name of a procedure that [Client.Offers] lists for the district.
	Procedure string
	// Input holds the values for the application form, as in engine.Command.Input. The value for a document is a list
	// of IDs from [Client.Upload].
	Input map[string]any
	// Key is the portal's own reference for the case, or "". Officers can see the key and search by it. It can never be
	// erased, so it must not contain personal data. Keys are unique within a district, across all applicants, so a key
	// also makes the call idempotent.
	Key string
	// ID makes the call idempotent if Key is empty. It needs to be unique only among this applicant's applications.
	ID string
}

// Apply files an application online, and returns the new case. Repeating an application with the same Key or ID returns
// the case that was opened the first time, so it is safe to retry. Any other use of that Key or ID returns ErrConflict.
//
// For invalid input, Apply returns an *errs.RefusedError whose Fields list every mistake. It returns ErrNotFound if the
// district does not offer the procedure. It returns ErrDenied if the procedure accepts no online applications, or if
// the client was created with [WithReceipt]. An applicant may file ten applications a day in one district; after that
// the error is ErrQuota.
func (c *Client) Apply(ctx context.Context, application Application) (Case, error) {
	if err := c.requirePerson(); err != nil {
		return Case{}, err
	}
	// queryCtx caches the districts' configuration logs, so use it only to look up the procedure. Open the case with
	// ctx.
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
	if application.Key == "" { // the engine refuses a command that has both a key and an ID
		opening.ID = application.ID
	}
	opened, err := c.sender(application.District).OpenCase(ctx, opening)
	if err != nil {
		return Case{}, refusalForApplicant(call, application.District, "", err)
	}
	return c.caseAt(ctx, record.CaseKey(opened.District, opened.Case))
}
