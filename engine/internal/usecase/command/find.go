package command

import (
	"context"
	"errors"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/internal/apicall"
	"github.com/motcua/motcua/engine/internal/convert/errmap"
	"github.com/motcua/motcua/engine/store"
)

// findFunc looks up a case by a reference such as its number, and checks that the caller may send commands to it. If
// named is not zero, the command must fail unless the case has that number.
type findFunc func(x executor, ctx context.Context, ref string) (key store.Key, named store.Number, err error)

// FindCaseToChange returns the store key of the case that ref names, after checking that the caller may change cases in
// its district.
//
// As an optimisation, it assumes that a UUID is the id of a case in the client's own district, or in a district merged
// into it. This usually avoids a read, but means that the returned case may not exist. The caller finds that out when
// it loads the case.
func FindCaseToChange(ctx context.Context, call *apicall.Call, ref string) (store.Key, error) {
	// Use the full lookup whenever the shortcut does not apply. It also produces the error for a denial.
	id, err := uuid.Parse(ref)
	if err != nil || !mayChangeOwnDistrict(ctx, call) {
		return call.Find.Case(ctx, ref, auth.OpCaseDo)
	}

	log, err := call.Districts.LogOfCase(ctx, call.Within, id)
	return store.Key{District: log, Case: id}, err
}

// mayChangeOwnDistrict reports whether the client is for one district that has not been merged into another, and the
// caller may send commands to that district's cases.
func mayChangeOwnDistrict(ctx context.Context, call *apicall.Call) bool {
	district := call.Within
	if district == "" || call.Rights.Check(ctx, auth.OpCaseDo, district, "") != nil {
		return false
	}
	return call.Districts.ContinuedBy(ctx, district) == ""
}

// guessCase is the [findFunc] for the first attempt at a command. It is like [FindCaseToChange], but also takes a
// shortcut for the number of a case in the client's own district. It does not load the case to see whether it is hidden
// from the caller, because [executor.prepareFor] checks that.
func (x executor) guessCase(ctx context.Context, ref string) (store.Key, store.Number, error) {
	if number, isPlain := plainNumber(ref); isPlain && x.hasOwnNumbers(ctx) {
		id, err := x.Node.Cases.GuessID(ctx, x.Within, number)
		if !errors.Is(err, store.ErrNotFound) {
			return store.Key{District: x.Within, Case: id}, number, errmap.Wrap(err)
		}
	}

	key, err := FindCaseToChange(ctx, x.Call, ref)
	return key, store.Number{}, err
}

// plainNumber parses ref as a case number. It returns false for the number of a child case, which the store does not
// index. It also does so for a confidential case, whose existence the time of the response could reveal.
func plainNumber(ref string) (store.Number, bool) {
	number, isNumber := store.ParseNumber(ref)
	_, _, isChild := number.Parent()
	return number, isNumber && !isChild && !number.IsConfidential()
}

// hasOwnNumbers reports whether the caller may change the cases of the client's district, and a number names at most
// one of them. Districts that were merged may have issued the same numbers.
func (x executor) hasOwnNumbers(ctx context.Context) bool {
	if !mayChangeOwnDistrict(ctx, x.Call) {
		return false
	}
	logs, err := x.Districts.Logs(ctx, x.Within)
	return err == nil && len(logs) == 1
}

// lookUpCase is the [findFunc] that takes no shortcut. It finds a case by its id, number or key (Opening.Key).
func (x executor) lookUpCase(ctx context.Context, ref string) (store.Key, store.Number, error) {
	key, err := x.Find.Case(ctx, ref, auth.OpCaseDo)
	return key, store.Number{}, err
}

// mayBeWrongGuess reports whether a command may have failed because of a shortcut in [executor.guessCase], and should
// be sent again without it. For example, a UUID can be the caller's own key for a case (Opening.Key) instead of its id.
// Only the full lookup reports a hidden or damaged case by the number that the caller gave.
func mayBeWrongGuess(ref string, err error) bool {
	if err == nil {
		return false
	}
	if _, isPlain := plainNumber(ref); isPlain {
		return errors.Is(err, errs.ErrNotFound) || errors.Is(err, errs.ErrCorrupt)
	}
	return errors.Is(err, errs.ErrNotFound) && uuid.Validate(ref) == nil
}
