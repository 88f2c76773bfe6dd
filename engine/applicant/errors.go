package applicant

import (
	"errors"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/core"
)

// The errors for what is not the caller's do not repeat what was asked for. So they are the same for every stranger's
// case, and for one that does not exist.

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
	return errs.New(errs.ErrConflict, "this has been answered already, or the case has changed since you read it").
		WithHint("reload the case to see its current state")
}

func errUnreachable() error {
	return errs.New(errs.ErrUnavailable, "an office that works on this case cannot be reached now")
}

// withoutDetails replaces an error about damaged data, which may name another case or quote an entry. It returns any
// other error as it is.
func withoutDetails(err error) error {
	if !errors.Is(err, errs.ErrCorrupt) {
		return err
	}
	return errs.New(errs.ErrCorrupt, "the case cannot be read").WithHint("please ask at the desk")
}

// refusalForApplicant copies from the refusal of a command what its applicant may know. district and number are those
// of their own case, because the original may name a descendant; number is "" for an opening. It returns any other
// error as withoutDetails does.
func refusalForApplicant(call *core.Call, district, number string, err error) error {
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
		// These reasons are made of the applicant's input, of the procedure's published text and of districts' titles.
		shown.Reason = original.Reason
		shown.Names = original.Names
		shown.Args = original.Args
		shown.Fields = original.Fields
	default: // the reason may name an officer, a unit or a value of the office
		shown.Reason = i18n.T("this cannot be done online now; please ask at the desk")
	}
	return call.Refused(district, number, shown)
}
