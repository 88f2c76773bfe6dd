package engine

import (
	"context"
	"slices"

	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/presenter"
	"github.com/motcua/motcua/engine/internal/register"
	"github.com/motcua/motcua/engine/view"
)

// externalOptions returns what the caller can do to an external case.
func (c call) externalOptions(ctx context.Context, external *presenter.ExternalCase) ([]view.Option, error) {
	reach, err := c.Rights.Reach(ctx, auth.OpCaseDo, external.Register.District)
	if err != nil {
		return nil, err
	}

	// If the caller has no right in the case's district, their id means nobody there, or somebody else.
	if reach == auth.ReachNothing || slices.Contains(c.Config.DisabledBuiltins, Remind) {
		return []view.Option{}, nil
	}
	return external.Options(c.Who.Officer), nil
}

// describeExternal is [Client.Describe] for the result of a command on an external case.
func (c call) describeExternal(ctx context.Context, result *Result) (view.Answer, error) {
	found, err := c.Find.Case(ctx, result.Case, auth.OpCaseShow)
	if err != nil {
		return view.Answer{}, err
	}

	notice := i18n.T("The reminder is recorded; the holder sees it until a list shows that the case has moved")
	if result.Entry.Kind == casefile.Erased {
		notice = i18n.T("The name and telephone number are erased from all lists here; the official system keeps its own")
	}
	return view.Answer{
		Case:     found.External.Summary(),
		Command:  result.Command,
		Replayed: result.Replayed,
		Warning:  new(notice.In(c.Lang)),
		Entry:    view.Entry{Kind: result.Entry.Kind, At: result.Entry.At},
	}, nil
}

// externalSlip returns the letter of apology for an external case, and reports whether the case has one. Its official
// system prints all other slips.
func (c call) externalSlip(ctx context.Context, external *presenter.ExternalCase) (slip view.Slip, ok bool, err error) {
	// The district is read again, because a slip is in the language of the forms.
	external.District, err = c.District(ctx, external.Register.District)
	if err != nil {
		return slip, false, err
	}

	slip, ok = external.Apology(c.At)
	if !ok {
		return slip, false, nil
	}

	summary := external.Summary()
	_, err = c.Read.AddExternalApplicant(ctx, &summary, external)
	slip.Applicant = summary.External.Applicant
	return slip, true, err
}

// remindExternal records a leader's reminder of an external case in the register, because the case has no journal.
// While a reminder is open, another one on the same day changes nothing.
func (x executor) remindExternal(ctx context.Context, ref string, req *request) (Result, error) {
	found, err := x.Find.Case(ctx, ref, auth.OpCaseDo)
	if err != nil {
		return Result{}, err
	}
	external := found.External
	code := external.Code()

	if refusal := external.RefuseReminder(req.cmd.Actor); refusal != nil {
		return Result{}, x.Refused(found.District, code, refusal)
	}
	// A text could hold personal data, and unlike a case's reasons it could not be erased from the register.
	if req.input.Has(Reason) {
		return Result{}, errs.New(ErrInvalid, "a reminder about an external case cannot have a text")
	}

	author, err := x.Rights.AuthorIn(ctx, found.District)
	if err != nil {
		return Result{}, err
	}

	result := externalResult(req, found.District, code, casefile.Reminded)
	newRecords := func(state *register.State) ([]register.Record, error) {
		cal := external.Calendar()
		// Another reminder may have been recorded since the case was found, so the latest is taken from this state.
		external.Reminder = state.Reminders()[code]
		result.Replayed = external.IsReminded() && cal.DateOf(external.Reminder.At) == cal.DateOf(req.now)
		if result.Replayed {
			return nil, nil
		}

		reminder := register.Reminder{Leader: req.cmd.Actor, Listed: external.Last().Day}
		return []register.Record{register.Evidence(register.ListReminderKind, code, reminder)}, nil
	}
	err = x.Districts.AppendEvidence(ctx, external.Register.District, author, newRecords)
	return result, err // even after an error, Config.Observe takes the district and the case from the result
}

// externalResult returns the result of a command on the external case with a code. The code serves as both id and
// number. The entry only describes the command, and is in no journal.
func externalResult(req *request, district, code string, kind casefile.Kind) Result {
	return Result{
		Command:    req.cmd.ID,
		District:   district,
		Case:       code,
		Number:     code,
		Entry:      casefile.Entry{Kind: kind, At: req.now, Actor: req.cmd.Actor},
		isExternal: true,
	}
}
