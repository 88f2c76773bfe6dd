package engine

import (
	"context"
	"errors"
	"strconv"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/concurrent"
	"github.com/motcua/motcua/engine/internal/errmap"
	"github.com/motcua/motcua/engine/internal/node/directory"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/store"
)

// requestError explains an error of the node in terms of the request.
func (x executor) requestError(ctx context.Context, r *request, err error) error {
	switch failure, isProgram := errors.AsType[*store.ProgramError](err); {
	case isProgram:
		return programError(failure)
	case errors.Is(err, concurrent.ErrOvertaken):
		return errs.New(ErrConflict, "too many people are changing the case at once").
			WithHint("try again").WithCause(err)
	case r.newCase == nil:
		return errmap.NotFound(err, errmap.NoCase(r.key.Case.String()))
	case errors.Is(err, directory.ErrNoDistrict):
		return errmap.NoDistrict(r.key.District)
	case errors.Is(err, store.ErrNotFound):
		district := x.Districts.DistrictTitle(ctx, r.key.District)
		name := r.opening.Procedure
		return errs.New(ErrNotFound,
			"%s does not run procedure «%s»", district, name).
			WithHint("add the procedure to the district file and load the file again")
	}
	return errmap.Wrap(err)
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

// loopPolicyError returns the refusal that a RefusedByPolicy entry records.
func (x executor) loopPolicyError(ctx context.Context, r *request, entry *casefile.Entry) error {
	current, err := x.LoadCase(ctx, r.key)
	if err != nil {
		return err
	}
	refusal := &casefile.Refusal{
		Code: casefile.CodeLoopPolicy, Event: entry.Event, State: current.State, Names: []string{entry.Handover.From, entry.Handover.To},
	}
	if policy := current.Machine.LoopPolicy; policy != nil {
		refusal.Reason = policy.Refuse
		refusal.Args = map[string]string{"limit": strconv.Itoa(policy.AtMost)}
	}
	return x.refusalError(ctx, r, current.Machine, refusal)
}

// refusalError returns the refusal of a procedure as an error.
func (x executor) refusalError(ctx context.Context, r *request, m *procedure.Machine, refusal *casefile.Refusal) *RefusedError {
	x.useDisplayNames(ctx, r, refusal)
	refused := x.Refused(r.key.District, r.key.Case.String(), refusal)
	refused.Detail.Machine = m
	return refused
}

// withUnseen adds the entries after lastSeen to the refusal of a stale command.
func (x executor) withUnseen(ctx context.Context, r *request, lastSeen int64, refused *RefusedError) error {
	if refused.Refusal.Code != casefile.CodeStale || x.Who.IsApplicant() {
		return refused
	}
	if d, err := x.Read.Case(ctx, r.key); err == nil { // else the refusal holds; the caller can read the journal later
		for i := lastSeen; i < int64(len(d.Entries)); i++ {
			refused.Detail.Since = append(refused.Detail.Since, d.Entry(&d.Entries[i]))
		}
	}
	return refused
}

// useDisplayNames replaces the ids of officers and districts in a refusal's reason with their
// display names. An applicant is told of no officer, and another district's desk cannot look a unit up by naming it.
func (x executor) useDisplayNames(ctx context.Context, of *request, r *casefile.Refusal) {
	district := of.key.District
	if of.isFromOtherDesk() && r.Code == casefile.CodeNameTheUnit && (of.cmd.Unit != "" || len(of.cmd.ChildUnits) > 0) {
		r.Reason = i18n.T("choose one of the units that the form offers")
	}
	if x.Who.IsApplicant() {
		r.UseDisplayNames(func(string) string { return "…" })
		delete(r.Args, "officer")
	} else if n, err := x.Districts.DisplayNames(ctx, district); err == nil { // otherwise the ids stay
		r.UseDisplayNames(n.Officer)
	}
	if r.Code == casefile.CodeContinued {
		r.Reason = casefile.ContinuedReason(x.Districts.DistrictTitle(ctx, district), x.Districts.DistrictTitle(ctx, r.Names[0]))
	}
}

// unlessRetry returns the refusal of an opening, or nil if a command with its id was accepted under other rules. The
// opening then gets the first answer; told to change it, the caller would open a second case.
func (x executor) unlessRetry(ctx context.Context, r *request, refusal error) error {
	if _, err := x.Store.Command(ctx, r.key.District, r.id); !errors.Is(err, store.ErrNotFound) {
		return errmap.Wrap(err)
	}
	return refusal
}
