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
func (c call) externalOptions(ctx context.Context, d *presenter.ExternalCase) ([]view.Option, error) {
	reach, err := c.Rights.Reach(ctx, auth.OpCaseDo, d.Register.District)
	if reach == auth.ReachNothing || slices.Contains(c.Config.DisabledBuiltins, Remind) { // without reach, their id means nobody here, or somebody else
		return []view.Option{}, err
	}
	return d.Options(c.Who.Officer), err
}

// describeExternal is [Client.Describe] for the result of a command on an external case.
func (c call) describeExternal(ctx context.Context, r *Result) (view.Answer, error) {
	found, err := c.Find.Case(ctx, r.Case, auth.OpCaseShow)
	if err != nil {
		return view.Answer{}, err
	}
	notice := i18n.T("The reminder is recorded; the holder sees it until a list shows that the case has moved")
	if r.Entry.Kind == casefile.Erased {
		notice = i18n.T("The name and telephone number are erased from all lists here; the official system keeps its own")
	}
	return view.Answer{
		Case: found.External.Summary(), Command: r.Command, Replayed: r.Replayed, Warning: new(notice.In(c.Lang)),
		Entry: view.Entry{Kind: r.Entry.Kind, At: r.Entry.At},
	}, nil
}

// externalSlip returns the apology for an external case. Its official system prints all other slips.
func (c call) externalSlip(ctx context.Context, d *presenter.ExternalCase) (s view.Slip, ok bool, err error) {
	if d.District, err = c.District(ctx, d.Register.District); err != nil { // in the language of the forms
		return s, false, err
	}
	if s, ok = d.Apology(c.At); !ok {
		return s, false, nil
	}
	doc := d.Summary()
	_, err = c.Read.AddExternalApplicant(ctx, &doc, d)
	s.Applicant = doc.External.Applicant
	return s, true, err
}

// remindExternal records a leader's reminder of an external case in the register, because the case has no journal.
// While a reminder is open, another one on the same day changes nothing.
func (x executor) remindExternal(ctx context.Context, ref string, r *request) (Result, error) {
	found, err := x.Find.Case(ctx, ref, auth.OpCaseDo)
	if err != nil {
		return Result{}, err
	}
	d := found.External
	if refusal := d.RefuseReminder(r.cmd.Actor); refusal != nil {
		return Result{}, x.Refused(found.District, d.Code(), refusal)
	}
	if r.cmd.Values[Reason] != "" {
		return Result{}, errs.New(ErrInvalid, "a reminder about an external case cannot have a text")
	}
	by, err := x.Rights.AuthorIn(ctx, found.District)
	if err != nil {
		return Result{}, err
	}
	result := Result{Command: r.cmd.ID, District: found.District, Case: d.Code(), Number: d.Code(), isExternal: true}
	result.Entry = casefile.Entry{Kind: casefile.Reminded, At: r.now, Actor: r.cmd.Actor}
	err = x.Districts.AppendEvidence(ctx, d.Register.District, by, func(s *register.State) ([]register.Record, error) {
		d.Reminder = s.Reminders()[d.Code()]
		if result.Replayed = d.IsReminded() && d.Calendar().DateOf(d.Reminder.At) == d.Calendar().DateOf(r.now); result.Replayed {
			return nil, nil
		}
		return []register.Record{register.Evidence(register.ListReminderKind, d.Code(), register.Reminder{Leader: r.cmd.Actor, Listed: d.Last().Day})}, nil
	})
	return result, err
}
