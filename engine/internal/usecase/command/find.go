package command

import (
	"context"
	"errors"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/internal/apicall"
	"github.com/motcua/motcua/engine/internal/apicall/lookup"
	"github.com/motcua/motcua/engine/internal/convert/errmap"
	"github.com/motcua/motcua/engine/internal/runtime/txn"
	"github.com/motcua/motcua/engine/store"
)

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

// caseFinder finds the case for one command. It first guesses, which needs few reads or none, and leaves the checks to
// the transaction. That loads the case anyway, and [executor.prepareFor] then checks whether it is hidden.
type caseFinder struct {
	guesses    []guessFunc // those that have not been tried yet
	hasGuessed bool        // the last result of find was a guess
}

// guessFunc guesses which case of the client's own district ref names. It returns the zero key if it has no guess.
type guessFunc func(x executor, ctx context.Context, ref string) (store.Key, txn.Guess, error)

// guessesFor returns the guesses for a command, in the order in which a full lookup tries the kinds of reference.
func guessesFor(event string) []guessFunc {
	// A built-in event may read the case before the transaction, and would then use a case that has passed its key on.
	if event == eventExtend || !journal.BuiltinTitle(event).IsZero() {
		return []guessFunc{executor.guessByID, executor.guessByNumber}
	}
	return []guessFunc{executor.guessByID, executor.guessByNumber, executor.guessByKey}
}

// find returns the next guess at the case that ref names, or the result of a full lookup if no guess is left. It checks
// that the caller may send commands to the cases of that district.
func (f *caseFinder) find(ctx context.Context, x executor, ref string) (store.Key, txn.Guess, error) {
	f.hasGuessed = false
	for len(f.guesses) > 0 && mayChangeOwnDistrict(ctx, x.Call) {
		key, guess, err := f.guesses[0](x, ctx, ref)
		f.guesses = f.guesses[1:]
		if err != nil || key != (store.Key{}) {
			f.hasGuessed = true
			return key, guess, err
		}
	}

	key, err := x.Find.Case(ctx, ref, auth.OpCaseDo)
	return key, txn.Guess{}, err
}

// mayBeWrong reports whether a command may have failed with err because of a wrong guess, and should be sent again. For
// example, a UUID can be the caller's own key for a case (Opening.Key) instead of its id. Only the full lookup reports
// a hidden or damaged case in the words that the caller used.
func (f *caseFinder) mayBeWrong(err error) bool {
	return f.hasGuessed && (errors.Is(err, errs.ErrNotFound) || errors.Is(err, errs.ErrCorrupt))
}

func (x executor) guessByID(ctx context.Context, ref string) (store.Key, txn.Guess, error) {
	if uuid.Validate(ref) != nil {
		return store.Key{}, txn.Guess{}, nil
	}
	key, err := FindCaseToChange(ctx, x.Call, ref)
	return key, txn.Guess{}, err
}

func (x executor) guessByNumber(ctx context.Context, ref string) (store.Key, txn.Guess, error) {
	number, isPlain := plainNumber(ref)
	if !isPlain || !x.hasOneLog(ctx) {
		return store.Key{}, txn.Guess{}, nil
	}
	id, err := x.Node.Cases.GuessID(ctx, x.Within, number)
	if errors.Is(err, store.ErrNotFound) {
		return store.Key{}, txn.Guess{}, nil
	}
	return store.Key{District: x.Within, Case: id}, txn.Guess{Number: number}, errmap.Wrap(err)
}

func (x executor) guessByKey(ctx context.Context, ref string) (store.Key, txn.Guess, error) {
	if !x.hasOneLog(ctx) {
		return store.Key{}, txn.Guess{}, nil
	}
	key, err := x.Find.FirstKeyHolder(ctx, ref)
	return key, txn.Guess{IsOpen: true}, err
}

// plainNumber parses ref as a case number. It returns false for the number of a child case, which the store does not
// index. It also does so for a confidential case, whose existence the time of the response could reveal.
func plainNumber(ref string) (store.Number, bool) {
	number, isNumber := store.ParseNumber(ref)
	_, _, isChild := number.Parent()
	return number, isNumber && lookup.MayBeNumber(ref) && !isChild && !number.IsConfidential()
}

// hasOneLog reports whether no district has been merged into the client's. Districts that were merged may have used the
// same numbers and keys.
func (x executor) hasOneLog(ctx context.Context) bool {
	logs, err := x.Districts.Logs(ctx, x.Within)
	return err == nil && len(logs) == 1
}
