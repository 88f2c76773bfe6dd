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
	"github.com/motcua/motcua/engine/internal/presenter"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/store"
)

// loopPolicyError returns the refusal that a RefusedByPolicy entry records.
func (c *call) loopPolicyError(ctx context.Context, r *request, entry *casefile.Entry) error {
	current, err := c.loadCase(ctx, r.key)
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
	return c.refusalError(ctx, r, current.Machine, refusal)
}

// refusalError returns the refusal of a procedure as an error.
func (c *call) refusalError(ctx context.Context, r *request, m *procedure.Machine, refusal *casefile.Refusal) *RefusedError {
	c.useDisplayNames(ctx, r, refusal)
	refused := c.refused(r.key.District, r.key.Case.String(), refusal)
	refused.Detail.Machine = m
	return refused
}

// withUnseen adds the entries after lastSeen to the refusal of a stale command.
func (c *call) withUnseen(ctx context.Context, r *request, lastSeen int64, refused *RefusedError) error {
	if refused.Refusal.Code != casefile.CodeStale || c.client.who.isApplicant() {
		return refused
	}
	if d, err := c.ReadCase(ctx, r.key); err == nil { // else the refusal holds; the caller can read the journal later
		for i := lastSeen; i < int64(len(d.Entries)); i++ {
			refused.Detail.Since = append(refused.Detail.Since, d.Entry(&d.Entries[i]))
		}
	}
	return refused
}

// refused returns a refusal as an error, with its details.
func (c *call) refused(district, id string, refusal *casefile.Refusal) *RefusedError {
	return &RefusedError{District: district, Case: id, Refusal: refusal, Detail: presenter.Refusal(refusal, c.client.lang)}
}

// useDisplayNames replaces the ids of officers and districts in a refusal's reason with their
// display names. An applicant is told of no officer, and another district's desk cannot look a unit up by naming it.
func (c *call) useDisplayNames(ctx context.Context, of *request, r *casefile.Refusal) {
	district := of.key.District
	if of.isFromOtherDesk() && r.Code == casefile.CodeNameTheUnit && (of.cmd.Unit != "" || len(of.cmd.ChildUnits) > 0) {
		r.Reason = i18n.T("choose one of the units that the form offers")
	}
	if c.client.who.isApplicant() {
		r.UseDisplayNames(func(string) string { return "…" })
		delete(r.Args, "officer")
	} else if n, err := c.districts.DisplayNames(ctx, district); err == nil { // otherwise the ids stay
		r.UseDisplayNames(n.Officer)
	}
	if r.Code == casefile.CodeContinued {
		r.Reason = casefile.ContinuedReason(c.districts.DistrictTitle(ctx, district), c.districts.DistrictTitle(ctx, r.Names[0]))
	}
}

// requestError explains an error of the node in terms of the request.
func (e *Engine) requestError(ctx context.Context, r *request, err error) error {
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
		district := e.districts.DistrictTitle(ctx, r.key.District)
		name := r.opening.Procedure
		return errs.New(ErrNotFound,
			"%s does not run procedure «%s»", district, name).
			WithHint("add the procedure to the district file and load the file again")
	}
	return errmap.Wrap(err)
}
