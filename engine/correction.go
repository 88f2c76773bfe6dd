package engine

import (
	"context"
	"strings"

	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/i18n"
)

// findOriginal sets r.duplicateOf if the request to void a case names the case that it duplicates. Only the later of two is
// voided, so that the earlier receipt and its due date stay.
func (x executor) findOriginal(ctx context.Context, r *request) error {
	ref := strings.TrimSpace(r.cmd.Values[DuplicateOf])
	if ref == "" {
		return nil
	}
	inDistrict := x.With(x.ConfinedTo(r.key.District))
	k, err := inDistrict.Find.OwnCase(ctx, ref, auth.OpCaseShow)
	if err != nil {
		return err
	}
	original, err := x.LoadCase(ctx, k)
	if err != nil {
		return err
	}
	own, err := x.LoadCase(ctx, r.key)
	if err != nil {
		return err
	}
	// The case's own applicant is taken as first entered, so that a correction cannot turn the case into a duplicate.
	later, err := x.applicants().applicantOf(ctx, own, 1)
	if err != nil {
		return err
	}
	earlier, err := x.applicants().applicantOf(ctx, original, original.Seq)
	if err != nil {
		return err
	}
	described, err := x.Read.Case(ctx, k)
	if err != nil {
		return err
	}
	settled := described.History.Settled // it has not ended while its result awaits collection
	var why i18n.Text
	switch number := original.Number; {
	case k == r.key || original.Opened.After(own.Opened):
		why = i18n.T("case %s was not opened before this one; of two duplicates, void the later", number)
	case original.Procedure != own.Procedure || original.Machine.Confidential != own.Machine.Confidential ||
		original.Voided || !settled.IsZero() && settled.Before(own.Opened):
		why = i18n.T("case %s is not a duplicate: it has another procedure, was voided, or was settled before this one was opened", number)
	case !later.is(earlier) && !(later.isUnknown() && earlier.isUnknown()):
		why = i18n.T("case %s is not a duplicate, because this case was opened for a different applicant; if this case is a mistake, void it without naming a duplicate", number)
	default:
		r.duplicateOf = number
		return nil
	}
	return x.refusalError(ctx, r, own.Machine, &casefile.Refusal{
		Code: casefile.CodeNeeds, Event: Void, State: own.State, Names: []string{DuplicateOf}, Reason: why,
	})
}

// loadCorrectionInputs finds out what other cases and versions mean for a correction of a case, or for the answer to its request.
func (x executor) loadCorrectionInputs(ctx context.Context, r *request, f *casefile.Case) (err error) {
	if f.Ended() {
		r.isFollowed, err = x.IsFollowed(ctx, r.key)
		return err
	}
	if f.Pending == nil || f.Pending.DuplicateOf == "" {
		return x.findReceiptVersions(ctx, r, f)
	}
	anybody := x.With(x.Operator().ConfinedTo(r.key.District)) // the request names the duplicate to every reader already
	anybody.Rights.ActAs("")
	k, err := anybody.Find.OwnCase(ctx, f.Pending.DuplicateOf, auth.OpCaseShow)
	if err != nil {
		return err
	}
	original, err := x.LoadCase(ctx, k)
	r.isOriginalVoided = err == nil && original.Voided
	return err
}
