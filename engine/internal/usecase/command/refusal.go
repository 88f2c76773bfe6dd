package command

import (
	"context"
	"errors"
	"strconv"
	"strings"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/configlog"
	"github.com/motcua/motcua/engine/domain/decider"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/convert/errmap"
	"github.com/motcua/motcua/engine/internal/lib/concurrent"
	"github.com/motcua/motcua/engine/internal/runtime/directory"
	"github.com/motcua/motcua/engine/store"
)

// explainError converts a low-level error from loading or committing the case of sub into an error for the API's
// caller. For example, store.ErrNotFound becomes an error that names the missing case or procedure.
func (x executor) explainError(ctx context.Context, sub *submission, err error) error {
	// Check first whether the caller's own Command.InTx function failed, so that its error is not mistaken for a
	// conflict or a missing case.
	if failure, ok := errors.AsType[*store.ProgramError](err); ok {
		return programError(failure)
	}
	if errors.Is(err, concurrent.ErrOvertaken) { // every attempt to commit lost to a concurrent writer
		return errs.New(errs.ErrConflict, "too many people are changing the case at once").
			WithHint("try again").WithCause(err)
	}
	// The command is for an existing case, so "not found" refers to that case.
	if sub.newCase == nil {
		return errmap.NotFound(err, errmap.NoCase(sub.key.Case.String()))
	}

	// The command opens a new case, so "not found" refers to the district or the procedure.
	switch {
	case errors.Is(err, directory.ErrNoDistrict):
		return errmap.NoDistrict(sub.key.District)
	case errors.Is(err, store.ErrNotFound):
		district := x.Districts.DistrictTitle(ctx, sub.key.District)
		if date := x.repealDate(ctx, sub.key.District, sub.opening.Procedure); date != "" {
			// Do not quote the name, because the HTTP API hides quoted input, and a published name is not personal.
			return errs.New(errs.ErrNotFound, "procedure %s is repealed from %s in %s", sub.opening.Procedure, date, district).
				WithHint("if the application was received before the repeal, give its time of receipt")
		}
		return errs.New(errs.ErrNotFound, "%s does not run procedure “%s”", district, sub.opening.Procedure).
			WithHint("ask an administrator to adopt the procedure")
	}
	return errmap.Wrap(err)
}

// repealDate returns the formatted date from which the named procedure is repealed in a district. It returns "" if the
// procedure is not repealed there. The date only improves a message, so a failed read returns "" too.
func (x executor) repealDate(ctx context.Context, districtID, name string) string {
	district, err := x.Districts.ConfigLog(ctx, districtID)
	if err != nil {
		return ""
	}
	owner, err := x.Districts.ConfigLog(ctx, district.StandardOwner())
	if err != nil {
		return ""
	}
	now, err := x.Districts.Now(ctx)
	if err != nil {
		return ""
	}

	from := owner.RepealedFrom(name, now, func(a configlog.Adoption) bool { return a.Covers(district) })
	if from.IsZero() {
		return ""
	}
	return district.Zone().FormatDate(district.Zone().DateOf(from))
}

// programError returns the error to report when Command.InTx fails. InTx is a callback that the embedding program runs
// inside the command's database transaction. A timeout or a broken transaction gets an explanatory error. Any other
// error comes from the callback, and is returned unchanged.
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

// loopPolicyError rebuilds the error for a command that was refused because two units had sent the case back and forth
// too often. Such a refusal is recorded in the journal as a RefusedByPolicy entry. loopPolicyError is called with that
// entry when the command is retried.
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

// refusalError converts the decider's refusal of a command into an error for the API's caller. It modifies the
// refusal's message in place, to show the names of officers and districts instead of their IDs.
func (x executor) refusalError(
	ctx context.Context, sub *submission, machine *procedure.Machine, refusal *casefile.Refusal,
) *errs.RefusedError {
	x.useDisplayNames(ctx, sub, refusal)
	refused := x.Refused(sub.key.District, sub.key.Case.String(), refusal)
	refused.Detail.Machine = machine
	return refused
}

// withUnseen adds detail to the error for a command that was refused because the case changed after the sender had read
// it. It appends the entries after sequence number lastSeen to the error's Detail.Since, so that the sender can see
// what happened in the meantime, and returns the same error. Other kinds of refusal are returned unchanged.
func (x executor) withUnseen(ctx context.Context, sub *submission, lastSeen int64, refused *errs.RefusedError) error {
	if refused.Detail.Code != casefile.CodeStale {
		return refused
	}

	current, err := x.Read.Case(ctx, sub.key)
	if err != nil {
		return refused // the entries are optional, so still report the refusal
	}
	for _, e := range current.History.Written() {
		if e.Seq > lastSeen {
			refused.Detail.Since = append(refused.Detail.Since, current.Entry(e.Recorded))
		}
	}
	return refused
}

// useDisplayNames rewrites the message of refusal for display, replacing the IDs of officers and districts with their
// names. If the sender works in another district, it also hides why a chosen unit is invalid, because the explanation
// could reveal this district's units.
func (x executor) useDisplayNames(ctx context.Context, sub *submission, refusal *casefile.Refusal) {
	district := sub.key.District

	// Keep the IDs if the names cannot be loaded.
	if names, err := x.Districts.DisplayNames(ctx, district); err == nil {
		refusal.UseDisplayNames(names.Label)
		if refusal.Code == casefile.CodeOfficerNamed {
			for _, officer := range refusal.Names {
				refusal.Titles[officer] = i18n.Verbatim(names.Label(officer))
			}
		}
	}

	// The reason why a unit is invalid may quote the unit's title, which would let another district's desk look up
	// units. Other problems, such as a missing unit, reveal nothing and keep their reasons.
	for i := range refusal.Fields {
		bad := &refusal.Fields[i]
		isUnit := bad.Key == casefile.UnitName || strings.HasPrefix(bad.Key, casefile.UnitPrefix)
		if sub.isFromOtherDesk() && isUnit && bad.Problem == casefile.Invalid {
			bad.Reason = i18n.T("choose one of the units that the form offers")
			refusal.Reason = bad.Reason
		}
	}

	// The district was merged into another. Rebuild the message with the titles of both districts.
	if refusal.Code == casefile.CodeContinued {
		former := x.Districts.DistrictTitle(ctx, district)
		successor := x.Districts.DistrictTitle(ctx, refusal.Names[0])
		refusal.Reason = decider.ContinuedReason(former, successor)
	}
}

// unlessRetry returns the given refusal, unless a command with the ID of sub has already been accepted. It then returns
// nil, so that the retry goes on and gets its original result.
//
// Use it for checks on opening a case that may have passed the first time but fail now. If a retry were refused, the
// caller might change the command and open a second case.
func (x executor) unlessRetry(ctx context.Context, sub *submission, refusal error) error {
	_, err := x.Store.Command(ctx, sub.key.District, sub.id)
	if errors.Is(err, store.ErrNotFound) {
		return refusal
	}
	return errmap.Wrap(err)
}
