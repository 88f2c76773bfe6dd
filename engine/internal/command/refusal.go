package command

import (
	"context"
	"errors"
	"strconv"
	"strings"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/decider"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/concurrent"
	"github.com/motcua/motcua/engine/internal/errmap"
	"github.com/motcua/motcua/engine/internal/node/directory"
	"github.com/motcua/motcua/engine/journal"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/store"
)

// explainError explains an error of the node in terms of the submission.
func (x executor) explainError(ctx context.Context, sub *submission, err error) error {
	// The caller's own function, Command.InTx, has failed. This test comes first, so that an error of that function is
	// not taken for a conflict or a missing case below.
	if failure, ok := errors.AsType[*store.ProgramError](err); ok {
		return programError(failure)
	}
	if errors.Is(err, concurrent.ErrOvertaken) { // other writers were faster on every attempt to commit
		return errs.New(errs.ErrConflict, "too many people are changing the case at once").
			WithHint("try again").WithCause(err)
	}
	// A submission without newCase is for an existing case, so what was not found is that case.
	if sub.newCase == nil {
		return errmap.NotFound(err, errmap.NoCase(sub.key.Case.String()))
	}

	// An opening has no case yet, so what was not found is its district or its procedure.
	switch {
	case errors.Is(err, directory.ErrNoDistrict):
		return errmap.NoDistrict(sub.key.District)
	case errors.Is(err, store.ErrNotFound):
		district := x.Districts.DistrictTitle(ctx, sub.key.District)
		return errs.New(errs.ErrNotFound, "%s does not run procedure «%s»", district, sub.opening.Procedure).
			WithHint("ask an administrator to put it in force")
	}
	return errmap.Wrap(err)
}

// programError returns the error for a failure of Command.InTx. The function's own error is returned as it is.
func programError(failure *store.ProgramError) error {
	switch err := failure.Err; {
	case errors.Is(err, store.ErrTooSlow):
		return errs.New(errs.ErrUnavailable, "Command.InTx took more than 2 seconds, so nothing was saved").
			WithHint("do not call other systems or send commands in that function").WithCause(err)
	case errors.Is(err, store.ErrTxUnusable):
		return errs.New(errs.ErrInvalid, "Command.InTx ended or broke the transaction, so the command was not saved").
			WithHint("return the error of every statement, and neither commit nor roll back").WithCause(err)
	}
	return failure.Err
}

// loopPolicyError returns the refusal that a RefusedByPolicy entry records.
func (x executor) loopPolicyError(ctx context.Context, sub *submission, entry *journal.Entry) error {
	current, err := x.LoadCase(ctx, sub.key)
	if err != nil {
		return err
	}

	refusal := &casefile.Refusal{
		Code:  casefile.CodeLoopPolicy,
		Event: entry.Event,
		State: current.State,
		Names: []string{entry.Handover.From, entry.Handover.To},
	}
	if policy := current.Machine.LoopPolicy; policy != nil {
		refusal.Reason = policy.Refuse
		refusal.Args = map[string]string{"limit": strconv.Itoa(policy.AtMost)}
	}
	return x.refusalError(ctx, sub, current.Machine, refusal)
}

// refusalError returns the refusal of a procedure as an error.
func (x executor) refusalError(
	ctx context.Context, sub *submission, machine *procedure.Machine, refusal *casefile.Refusal,
) *errs.RefusedError {
	x.useDisplayNames(ctx, sub, refusal)
	refused := x.Refused(sub.key.District, sub.key.Case.String(), refusal)
	refused.Detail.Machine = machine
	return refused
}

// withUnseen adds the entries after lastSeen to the refusal of a stale command, so that an officer sees what has
// happened meanwhile.
func (x executor) withUnseen(ctx context.Context, sub *submission, lastSeen int64, refused *errs.RefusedError) error {
	if refused.Detail.Code != casefile.CodeStale {
		return refused
	}

	current, err := x.Read.Case(ctx, sub.key)
	if err != nil {
		return refused // the refusal stands, and the caller can read the journal later
	}
	for i := lastSeen; i < int64(len(current.Entries)); i++ {
		refused.Detail.Since = append(refused.Detail.Since, current.Entry(&current.Entries[i]))
	}
	return refused
}

// useDisplayNames replaces the ids of officers and districts in a refusal's reason with their display names. It also
// withholds from another district's desk why a unit that it has named is not allowed.
func (x executor) useDisplayNames(ctx context.Context, sub *submission, refusal *casefile.Refusal) {
	district := sub.key.District

	// The ids stay if the names cannot be read.
	if names, err := x.Districts.DisplayNames(ctx, district); err == nil {
		refusal.UseDisplayNames(names.Officer)
	}

	// If a command names a unit that is not allowed, the reason may quote that unit's title. Another district's desk
	// must not be able to look units up in this way. If it named none, the reason stays, such as that it must choose.
	for i := range refusal.Fields {
		bad := &refusal.Fields[i]
		isUnit := bad.Key == casefile.UnitName || strings.HasPrefix(bad.Key, casefile.UnitPrefix)
		if sub.isFromOtherDesk() && isUnit && bad.Problem == casefile.Invalid {
			bad.Reason = i18n.T("choose one of the units that the form offers")
			refusal.Reason = bad.Reason
		}
	}

	// This refusal says that the district was merged into another. Its reason is written again with their titles.
	if refusal.Code == casefile.CodeContinued {
		former := x.Districts.DistrictTitle(ctx, district)
		successor := x.Districts.DistrictTitle(ctx, refusal.Names[0])
		refusal.Reason = decider.ContinuedReason(former, successor)
	}
}

// unlessRetry returns the refusal of an opening, or nil if a command with its id was accepted under other rules. The
// opening then gets the first answer; told to change it, the caller would open a second case.
func (x executor) unlessRetry(ctx context.Context, sub *submission, refusal error) error {
	_, err := x.Store.Command(ctx, sub.key.District, sub.id)
	if errors.Is(err, store.ErrNotFound) {
		return refusal
	}
	return errmap.Wrap(err)
}
