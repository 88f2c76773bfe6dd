package engine

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/internal/errmap"
	"github.com/motcua/motcua/engine/internal/node/txn"
	"github.com/motcua/motcua/engine/internal/record"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/store"
)

// findFollowed returns the case that an opening names, which must be in the same lineage.
func (x executor) findFollowed(ctx context.Context, r *request) (earlier txn.StoredCase, err error) {
	inDistrict := x.With(x.ConfinedTo(r.key.District))
	k, err := inDistrict.Find.OwnCase(ctx, r.opening.Follows, auth.OpCaseShow)
	if err != nil {
		return earlier, err
	}
	if logs, err := x.Districts.Logs(ctx, r.key.District); err != nil || !slices.Contains(logs, k.District) { // a child, found through its parent
		return earlier, cmp.Or[error](err, errmap.NoCase(r.opening.Follows))
	}
	if earlier, err = x.LoadCase(ctx, k); err != nil {
		return earlier, err
	}
	if may, err := x.mayBeFollowedFrom(ctx, r, earlier); err != nil || !may {
		return earlier, cmp.Or[error](err, errmap.NoCase(r.opening.Follows))
	}
	if isRetry, err := x.hasOpenedReplacement(ctx, r, earlier.Case); err != nil || !isRetry {
		return earlier, err
	}
	r.opening.Follows = earlier.Follows // where the key led the first time
	return x.findFollowed(ctx, r)
}

// follow makes a new case follow an earlier one.
func (x executor) follow(ctx context.Context, r *request, earlier txn.StoredCase) (err error) {
	k := record.CaseKey(earlier.District, earlier.ID)
	r.opening.Follows = earlier.ID
	r.newCase.Follows = earlier.ID
	if r.newCase.Predecessor, err = x.Node.Cases.Predecessor(ctx, k, r.opening.Procedure, r.now); err != nil {
		return errmap.Wrap(err)
	}
	if err := x.chooseVersion(ctx, r); err != nil { // which may be confidential, and whose fields name the applicant
		return err
	}
	if may, err := x.mayFollow(ctx, r, earlier.Machine); err != nil || !may {
		return cmp.Or(err, x.unlessRetry(ctx, r, errMayNotFollow()))
	}
	if earlier.Voided { // the new case takes over its receipt and its lateness
		theirs, err := x.applicants().applicantOf(ctx, earlier, earlier.Seq)
		if err != nil {
			return err
		}
		if ours := x.applicants().applicantOfOpening(ctx, r); !ours.isUnknown() && !theirs.isUnknown() && !ours.is(theirs) {
			return errs.New(ErrInvalid, "the voided case %s names another applicant", earlier.Number).
				WithHint("open a new case; if it is the same person, state when the case was received")
		}
	}
	return nil
}

// mayFollow reports whether confidentiality lets an opening follow an earlier case. Each case shows the other, so both
// must be ordinary, or both confidential and of one procedure.
func (x executor) mayFollow(ctx context.Context, r *request, earlier *procedure.Machine) (bool, error) {
	next, err := x.Node.Cases.Peek(ctx, r.target())
	if err != nil {
		return false, x.requestError(ctx, r, err)
	}
	return earlier.Confidential == next.Machine.Confidential && (!earlier.Confidential || earlier.Name == next.Machine.Name), nil
}

func errMayNotFollow() error {
	return errs.New(ErrInvalid, "a confidential case can only follow, or be followed by, a confidential case of the same procedure").
		WithHint("open a new case, and state when it was received")
}

// recognise stores a handle of Opening.Applicant with the opening. Unless the caller named a case
// to follow, it makes the new case follow the applicant's latest case of this procedure that was
// recently withdrawn or refused, or their case of any procedure that was recently voided.
// It may be a new matter all the same, which only people can tell. A withdrawn or refused case that
// matches by name alone is not followed, but only recorded for the finding refiled.
func (x executor) recognise(ctx context.Context, r *request) error {
	f := r.newCase
	if r.opening.Applicant != "" {
		handle, err := x.applicants().handle(ctx, r, f.District)
		if errors.Is(err, store.ErrNotFound) {
			return nil // no such district, which the opening will report
		}
		if err != nil {
			return err
		}
		r.private = append(r.private, store.PrivateValue{Name: store.HandleName, Value: handle})
	}
	if f.Follows != "" {
		return nil
	}
	byHandle, err := x.applicants().casesByHandle(ctx, r)
	if err != nil {
		return err
	}
	who := x.applicants().applicantOfOpening(ctx, r)
	similar, err := x.applicants().similarCases(ctx, r, who, byHandle)
	if err != nil {
		return err
	}
	candidates, err := x.applicants().earlierCases(ctx, r, who, similar, byHandle)
	if err != nil {
		return err
	}
	for _, earlier := range candidates {
		isLinked, err := x.inferPredecessor(ctx, r, earlier, similar)
		if err != nil || isLinked {
			return err
		}
	}
	return nil
}

// inferPredecessor makes an earlier case the predecessor of an opening, if the opening resubmits it, and reports
// whether it did. similar is the result of similarCases.
func (x executor) inferPredecessor(ctx context.Context, r *request, earlier earlierCase, similar []store.Row) (bool, error) {
	if may, err := x.mayFollow(ctx, r, earlier.Machine); err != nil || !may {
		return false, err
	}
	if isKnown, err := x.mayBeFollowedFrom(ctx, r, earlier.StoredCase); err != nil || !isKnown {
		return false, err
	}
	p, err := x.Node.Cases.Predecessor(ctx, record.CaseKey(earlier.District, earlier.ID), r.opening.Procedure, r.now)
	if err != nil {
		return false, err
	}
	state, err := x.Node.Registers.Get(ctx, r.newCase.District)
	if err != nil {
		return false, err
	}
	ago := r.now.Sub(p.Ended)
	isRecent := mayResubmit(p.Outcome) && ago <= resubmissionWindow || p.TakesOver(state.LatestCalendar(), r.now)
	if ago < 0 || !isRecent {
		return false, nil
	}
	if isTaken, err := x.applicants().isResubmitted(ctx, earlier, similar); err != nil || isTaken {
		return false, err
	}
	if earlier.isNamesake {
		r.newCase.Predecessor = p.OfNamesake(earlier.ID)
		return true, nil
	}
	p.Inferred = true
	r.newCase.Follows = earlier.ID
	r.newCase.Predecessor = p
	return true, nil
}

// previewPredecessor gives an opening that will not be sent the case that it would follow, on which its version and
// its due date depend.
func (x executor) previewPredecessor(ctx context.Context, r *request) error {
	if who := x.Who; who.IsOutsider() && !who.IsApplicant() {
		return nil // a service may read the form before it knows for whom it acts
	}
	if err := x.nameApplicant(r.opening); err != nil {
		return err
	}
	if r.opening.Follows == "" {
		return errmap.Wrap(x.recognise(ctx, r))
	}
	earlier, err := x.findFollowed(ctx, r)
	if err != nil {
		return err
	}
	return x.follow(ctx, r, earlier)
}
