package command

import (
	"context"
	"errors"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/internal/apicall"
	"github.com/motcua/motcua/engine/store"
)

// findFunc looks up a case by a reference such as its number, and checks that the caller may send commands to it.
type findFunc func(ctx context.Context, call *apicall.Call, ref string) (store.Key, error)

// FindCaseToChange returns the store key of the case that ref names, after checking that the caller may change cases in
// its district.
//
// As an optimisation, it assumes that a UUID is the id of a case in the client's own district, or in a district merged
// into it. This usually avoids a read, but means that the returned case may not exist. The caller finds that out when
// it loads the case.
func FindCaseToChange(ctx context.Context, call *apicall.Call, ref string) (store.Key, error) {
	id, err := uuid.Parse(ref)
	isID := err == nil

	// Use the full lookup whenever the shortcut does not apply. It also produces the error for a denial.
	district := call.Within
	mayMoveHere := isID && district != "" && call.Rights.Check(ctx, auth.OpCaseDo, district, "") == nil
	if !mayMoveHere || call.Districts.ContinuedBy(ctx, district) != "" {
		return lookUpCase(ctx, call, ref)
	}

	log, err := call.Districts.LogOfCase(ctx, district, id)
	return store.Key{District: log, Case: id}, err
}

// lookUpCase finds a case by its id, number or key (Opening.Key), and checks that the caller may send commands to it.
func lookUpCase(ctx context.Context, call *apicall.Call, ref string) (store.Key, error) {
	return call.Find.Case(ctx, ref, auth.OpCaseDo)
}

// mayBeBusinessKey reports whether a command may have failed because its case reference, ref, was mistaken for a case
// id. [FindCaseToChange] assumes that any UUID is a case id, but the caller's own key for a case (Opening.Key) can be a
// UUID too. The command should then be retried without that assumption.
func mayBeBusinessKey(ref string, err error) bool {
	return errors.Is(err, errs.ErrNotFound) && uuid.Validate(ref) == nil
}
