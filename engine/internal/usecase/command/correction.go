package command

import (
	"context"
	"errors"
	"strings"

	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/convert/errmap"
	"github.com/motcua/motcua/engine/internal/convert/presenter"
)

// findOriginal handles a command that voids a case as a duplicate of another case, the original. It looks up the
// original, and records in sub how the two compare. It does nothing if the command names no original.
//
// It returns a refusal if the two cases cannot be duplicates. Only the later case may be voided, so that the applicant
// keeps the earlier due date.
func (x executor) findOriginal(ctx context.Context, sub *submission) error {
	ref := strings.TrimSpace(sub.input.Text(casefile.DuplicateOfName))
	if ref == "" {
		return nil
	}

	// Look for the original only in the duplicate's district, even if the caller can see several districts.
	inDistrict := x.With(x.ConfinedTo(sub.key.District))
	originalKey, err := inDistrict.Find.Case(ctx, ref, auth.OpCaseShow)
	if err != nil {
		return err
	}
	original, err := x.LoadCase(ctx, originalKey)
	if err != nil {
		return err
	}
	duplicate, err := x.LoadCase(ctx, sub.key)
	if err != nil {
		return err
	}

	// Find out when the office finished its work on the original. That can be before the case ended, because a case
	// stays open until its result is collected.
	described, err := x.Read.Case(ctx, originalKey)
	if err != nil {
		return err
	}
	resolved := described.History.Resolved
	sub.isAfterOriginal = !resolved.IsZero() && resolved.Before(duplicate.Opened)
	isNewApplication := !described.History.AdmitsDuplicate(duplicate.Arrived)

	// Compare confidentiality too, since it can differ between versions of a procedure. The duplicate's journal will
	// name the original, and an ordinary case must not reveal a confidential one.
	isSameProcedure := original.Procedure == duplicate.Procedure &&
		original.Machine.Confidential == duplicate.Machine.Confidential

	// A voided case cannot be the original, because the applicant would be left with no case.
	var why i18n.Text
	switch number := original.Number; {
	case originalKey == sub.key, original.Opened.After(duplicate.Opened):
		why = i18n.T("case %s was not opened before this one; of two duplicate cases, void the one that was opened later", number)
	case !isSameProcedure || original.Voided || isNewApplication:
		why = i18n.T("case %s is not a duplicate: it has another procedure, was voided, or was resolved more than one working day before this one was received", number)
	default:
		sub.duplicateOf = number
		return x.compareWithOriginal(ctx, sub, described)
	}
	return x.refusalError(ctx, sub, duplicate.Machine, &casefile.Refusal{
		Code:   casefile.CodeNeeds,
		Event:  sub.cmd.Event,
		State:  duplicate.State,
		Names:  []string{casefile.DuplicateOfName},
		Fields: []casefile.FieldError{{Key: casefile.DuplicateOfName, Problem: casefile.Invalid, Reason: why}},
		Reason: why,
	})
}

// loadCorrectionInputs looks up the facts that the decider needs to correct a case, as by reopening, voiding or
// backdating it. For example, it finds out whether a later case already continues an ended case. The decider may not
// read other cases or procedure versions itself, so the facts are stored in sub.
func (x executor) loadCorrectionInputs(ctx context.Context, sub *submission, current *casefile.Case) (err error) {
	// An ended case cannot be reopened while a later case continues it, unless the later case was voided. A transferred
	// case cannot be erased until it has arrived in the receiving district.
	if current.Ended() {
		sub.isInTransit, err = x.isInTransit(ctx, current)
		if err != nil {
			return err
		}
		sub.hasLostReasons, err = x.Node.Cases.HasLostReasons(ctx, current)
		if err != nil {
			return errmap.Wrap(err)
		}
		sub.isFollowed, err = x.IsFollowed(ctx, sub.key)
		if err != nil {
			return err
		}
	}

	if current.Voided && !current.IsDuplicate() && current.Refundable() > 0 {
		sub.hasPassedOnFee, err = x.HasPassedOnFee(ctx, sub.key)
		if err != nil {
			return err
		}
	}

	switch {
	case current.Pending != nil && current.Pending.DuplicateOf != "":
		return x.recheckOriginal(ctx, sub, current)
	case current.Ended():
		return nil
	}
	// Backdating needs a lookup, because another version of the procedure may have applied on the earlier date.
	return x.findReceiptVersions(ctx, sub, current)
}

// recheckOriginal is called while a request to void current as a duplicate awaits a unit head. It finds out whether the
// original has itself been voided since, because the applicant would then be left with no case.
func (x executor) recheckOriginal(ctx context.Context, sub *submission, current *casefile.Case) error {
	// The head may not be allowed to see the original, so look it up with full rights. This reveals nothing, since the
	// request already names it.
	operator := x.With(x.Operator().ConfinedTo(sub.key.District))
	operator.Rights.ActAs("") // the copy made by With is still limited to what the acting officer may see
	originalKey, err := operator.Find.Case(ctx, current.Pending.DuplicateOf, auth.OpCaseShow)
	if err != nil {
		return err
	}
	original, err := x.Read.Case(ctx, originalKey)
	if err != nil {
		return err
	}

	// Compare the cases again, because a due date may have passed, or a fee have been paid, since the request.
	sub.isOriginalVoided = original.File.Voided
	return x.compareWithOriginal(ctx, sub, original)
}

// compareWithOriginal records in sub how the case that is to be voided differs from original in applicant and fee.
func (x executor) compareWithOriginal(ctx context.Context, sub *submission, original *presenter.Case) error {
	duplicate, err := x.Read.Case(ctx, sub.key)
	if err != nil {
		return err
	}

	paid, _ := duplicate.History.Paid()
	sub.original = original
	sub.hasPaidMore = paid > original.File.TotalPaid()
	sub.hasOtherApplicant, err = x.applicants().hasOtherApplicant(ctx, duplicate, original)
	return err
}

// addOriginal sets subject.Original to the case that sub has compared subject with, if the caller may see that case.
// It loads the personal values of both, so that a preview can show the names.
func (x executor) addOriginal(ctx context.Context, sub *submission, subject *presenter.Case) error {
	if sub.original == nil || x.Who.IsOutsider() {
		return nil
	}
	inDistrict := x.With(x.ConfinedTo(sub.key.District))
	_, err := inDistrict.Find.Case(ctx, sub.original.File.ID, auth.OpCaseShow)
	if errors.Is(err, errs.ErrNotFound) || errors.Is(err, errs.ErrDenied) {
		return nil
	}
	if err != nil {
		return err
	}

	subject.Original = sub.original
	if err := x.Read.AddPrivate(ctx, subject.Original); err != nil {
		return err
	}
	return x.Read.AddPrivate(ctx, subject)
}
