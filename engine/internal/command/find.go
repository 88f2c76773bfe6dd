package command

import (
	"context"
	"errors"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/internal/core"
	"github.com/motcua/motcua/engine/store"
)

// findFunc resolves a reference to a case, such as its number, and checks the caller's right to move cases.
type findFunc func(ctx context.Context, call *core.Call, ref string) (store.Key, error)

// FindCaseToChange is lookUpCase with a shortcut. For an id in the client's own lineage, it only finds out which log to
// use, which needs no read of the case if there is just one. The command finds out whether the case exists.
func FindCaseToChange(ctx context.Context, call *core.Call, ref string) (store.Key, error) {
	id, err := uuid.Parse(ref)
	isID := err == nil

	// Anything but this plain case needs the full lookup, which also explains a denial.
	district := call.Within
	mayMoveHere := isID && district != "" && call.Rights.Check(ctx, auth.OpCaseDo, district, "") == nil
	if !mayMoveHere || call.Districts.ContinuedBy(ctx, district) != "" {
		return lookUpCase(ctx, call, ref)
	}

	log, err := call.Districts.LogOfCase(ctx, district, id)
	return store.Key{District: log, Case: id}, err
}

// lookUpCase finds the case of a command by its id, its number or its business key.
func lookUpCase(ctx context.Context, call *core.Call, ref string) (store.Key, error) {
	return call.Find.Case(ctx, ref, auth.OpCaseDo)
}

// mayBeBusinessKey reports whether a command has found no case under a UUID. [FindCaseToChange] takes any UUID for the
// id of a case, but a business key can have that form too.
func mayBeBusinessKey(ref string, err error) bool {
	return errors.Is(err, errs.ErrNotFound) && uuid.Validate(ref) == nil
}
