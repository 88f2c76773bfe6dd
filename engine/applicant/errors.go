package applicant

import (
	"errors"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/apicall"
	"github.com/motcua/motcua/engine/internal/convert/errmap"
)

// The "not found" errors below deliberately omit the requested ID, so that the error for somebody else's case is
// identical to the error for a case that does not exist.

func errNoCase() error {
	return errs.New(errs.ErrNotFound, "you have no such case").About(errs.NounCase).
		WithHint("if you have a receipt for it, please ask at the desk")
}

func errNoAction() error {
	return errs.New(errs.ErrNotFound, "this action is not available for this case")
}

func errNoPaper() error { return errs.New(errs.ErrNotFound, "this case has no such document") }

func errNobody() error {
	return errs.New(errs.ErrDenied, "a service must act on behalf of an applicant to do this").WithHint("specify the person for whom the service acts")
}

func errChanged() error {
	return errs.New(errs.ErrConflict, "this request has already been answered, or the case has changed since you last viewed it").
		WithHint("reload the case to see its current state")
}

func errUnreachable() error {
	return errs.New(errs.ErrUnavailable, "an office that works on this case cannot be reached now")
}

// withoutDetails makes err safe to show to an applicant. An ErrCorrupt may name somebody else's case or quote a journal
// entry, so it is replaced with a generic ErrCorrupt. Any other error, or nil, is returned unchanged.
func withoutDetails(err error) error {
	if !errors.Is(err, errs.ErrCorrupt) {
		return err
	}
	return errs.New(errs.ErrCorrupt, "the case cannot be read").WithHint("please ask at the desk")
}

// refusalForApplicant makes the error from an applicant's command safe to show to the applicant. If the engine refused
// the command, the reason is kept only if it cannot reveal anything internal to the office. Other errors go through
// withoutDetails.
//
// The district and number parameters identify the applicant's own case in the new error, because the original error may
// name a child case. The number is "" if the case has not been opened yet.
func refusalForApplicant(call *apicall.Call, district, number string, err error) error {
	var original *casefile.Refusal
	refused, isRefusal := errors.AsType[*errs.RefusedError](err)
	if !isRefusal || !errors.As(refused, &original) {
		return withoutDetails(err)
	}

	shown := &casefile.Refusal{Code: original.Code, Event: original.Event}
	switch original.Code {
	case casefile.CodeStale, casefile.CodeClosed, casefile.CodeNoSuchTransition:
		// The action was offered when the applicant read the case, which has since changed, ended or left that state.
		return errChanged()
	case casefile.CodeNeeds, casefile.CodePastDate, casefile.CodeGuard, casefile.CodeContinued:
		// These reasons quote only the applicant's input, the published procedure and the titles of districts.
		shown.Reason = original.Reason
		shown.Names = original.Names
		shown.Args = original.Args
		shown.Fields = original.Fields
	default: // the reason may name an officer or a unit, or quote an internal value
		shown.Reason = i18n.T("this cannot be done online now; please ask at the desk")
	}
	return errmap.CiteCase(call.Refused(district, number, shown), number)
}
