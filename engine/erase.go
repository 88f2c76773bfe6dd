package engine

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/errmap"
	"github.com/motcua/motcua/engine/internal/match"
	"github.com/motcua/motcua/engine/internal/presenter"
	"github.com/motcua/motcua/engine/internal/record"
	"github.com/motcua/motcua/engine/internal/register"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/store"
)

// erase executes a command that erases a personal value.
func (x executor) erase(ctx context.Context, r *request) (Result, error) {
	current, err := x.LoadCase(ctx, r.key)
	if err != nil {
		return Result{}, err
	}
	d, err := x.Read.DescribeFully(ctx, current)
	if err != nil {
		return Result{}, err
	}
	erasable, err := x.selectErased(ctx, r, d)
	if err != nil {
		return Result{}, err
	}
	result, err := x.execute(ctx, r)
	if refused, ok := errors.AsType[*RefusedError](err); ok && refused.Refusal.Code == casefile.CodeNeeds && len(r.erase) == 0 && len(erasable) > 0 {
		refused.Refusal.Reason = i18n.T("%v; remaining: %v", refused.Refusal.Reason, erasable.List(len(erasable)))
		refused.Detail.Reason = refused.Refusal.Reason.In(x.Lang)
	}
	if err != nil {
		return result, err
	}
	// If this is interrupted, the delivery of the entry completes it.
	return result, errmap.Wrap(x.Node.Cases.Erase(ctx, r.key, &result.Entry))
}

// eraseExternal erases the applicant's name and telephone number from all lists of an external case, including lists
// that are loaded later. An external case has no journal, so the register records the erasure. Whoever may read the
// values may erase them.
func (x executor) eraseExternal(ctx context.Context, ref string, r *request) (Result, error) {
	found, err := x.Find.Case(ctx, ref, auth.OpCaseDo)
	if err != nil {
		return Result{}, err
	}
	d, erasable := found.External, match.Candidates{}
	if may, err := x.Rights.MayReadExternalCase(ctx, d); err != nil || !may {
		return Result{}, cmp.Or(err, x.Rights.Denied(auth.OpCasePersonal))
	}
	erasable.Add(Applicant, false, i18n.T("Applicant"))
	erasable.Add(procedure.Phone, false, i18n.T("Telephone"))
	if _, err := erasable.Find("", r.cmd.Field); err != nil {
		return Result{}, errs.New(ErrInvalid, "an external case has only the personal values «applicant» and «phone»")
	}
	if reason := r.cmd.Values[Reason]; strings.TrimSpace(reason) == "" || utf8.RuneCountInString(reason) > 300 {
		return Result{}, errs.New(ErrInvalid, "an erasure needs a reason of up to 300 characters")
	}
	by, err := x.Rights.AuthorIn(ctx, found.District)
	if err != nil {
		return Result{}, err
	}
	result := Result{Command: r.cmd.ID, District: found.District, Case: d.Code(), Number: d.Code(), isExternal: true}
	result.Entry = casefile.Entry{Kind: casefile.Erased, At: r.now, Actor: r.cmd.Actor}
	err = x.Districts.AppendEvidence(ctx, found.District, by, func(s *register.State) ([]register.Record, error) {
		if _, erased := s.Lists(); erased[d.Code()] {
			result.Replayed = true
			return nil, nil
		}
		return []register.Record{register.Evidence(register.ListErasureKind, d.Code(), register.Erasure{Reason: r.cmd.Values[Reason]})}, nil
	})
	if err != nil {
		return result, err
	}
	err = x.Districts.PruneApplicants(ctx, found.District)
	return result, err
}

// selectErased sets r.erase to the values of the command's field. It returns everything that
// could be erased.
func (x executor) selectErased(ctx context.Context, r *request, d *presenter.Case) (match.Candidates, error) {
	private, err := x.Store.Private(ctx, r.key.District, r.key.Case)
	if err != nil {
		return nil, errmap.Wrap(err)
	}
	field, nameField := r.cmd.Field, d.ApplicantField()
	erasable := erasableValues(d.Machine, private, nameField)
	if id, err := erasable.Find("", field); err == nil {
		field = id
	}
	_, isExtra := casefile.ExtraDocumentTitle(field)
	r.erase = []casefile.Document{}
	for _, p := range private {
		isSelected := p.Name == field || isExtra && p.Name == record.ExtraDocumentWords(field) || field == Applicant && (p.Name == record.ApplicantName || p.Name == nameField || p.Name == procedure.Phone)
		if isSelected && len(p.Value) > 0 {
			r.erase = append(r.erase, erasedValue(d.Machine, p))
		}
	}
	return erasable, nil
}

// erasedValue returns what an erasure records of a private value. For a document, the record names its files.
func erasedValue(m *procedure.Machine, p store.PrivateValue) casefile.Document {
	erased := casefile.Document{Name: p.Name, Commitment: record.Commitment(p.Salt, p.Value)}
	if _, isExtra := casefile.ExtraDocumentTitle(p.Name); isExtra || m.Document(p.Name) != nil {
		_, erased.Files, _ = record.DecodeFiles(p.Value)
	}
	return erased
}

// erasableValues returns the remaining personal values of a case as candidates. nameField
// is the field with the applicant's name.
func erasableValues(m *procedure.Machine, private []store.PrivateValue, nameField string) (erasable match.Candidates) {
	add := func(id string, title i18n.Text) {
		if !slices.ContainsFunc(erasable, func(c match.Candidate) bool { return c.ID == id }) {
			erasable.Add(id, false, title)
		}
	}
	for _, p := range private {
		if len(p.Value) == 0 {
			continue
		}
		if p.Name == record.ApplicantName || p.Name == nameField || p.Name == procedure.Phone {
			add(Applicant, i18n.T("Applicant"))
		}
		if f := m.Field(p.Name); f != nil {
			add(p.Name, f.Title)
		} else if d := m.Document(p.Name); d != nil {
			add(p.Name, d.Title)
		} else if title, isExtra := casefile.ExtraDocumentTitle(strings.TrimPrefix(p.Name, "@")); isExtra {
			add(strings.TrimPrefix(p.Name, "@"), title)
		} else if p.Name == Reason {
			add(Reason, i18n.T("Reason"))
		}
	}
	return erasable
}
