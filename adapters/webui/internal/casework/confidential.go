package casework

import (
	"errors"

	"github.com/motcua/motcua/adapters/webui/internal/forms"
	"github.com/motcua/motcua/adapters/webui/internal/ui"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
)

// withheldParam is the URL parameter that confirms the opening of a case from which the user has excluded themselves.
const withheldParam = "withheld"

var (
	errUnseenDisclosure = &errs.Error{
		Kind:    errs.ErrConflict,
		Message: i18n.T("nothing was recorded yet; read in the form what your answer means for this confidential case, and press the button again"),
	}
	errNobodyConcerned = &errs.Error{
		Kind:    errs.ErrInvalid,
		Message: i18n.T("say which officer this case concerns, or that it concerns none"),
	}
)

// checkDisclosure returns errUnseenDisclosure if cmd would add readers to a confidential case, or block one of its
// steps, in a way that the posted form did not show. It leaves other problems for the command itself to report.
func checkDisclosure(req *ui.Request, ref string, cmd engine.Command) error {
	posted := req.R.PostForm
	if !posted.Has(forms.ShownInput) {
		return nil
	}

	form := &forms.TransitionForm{TransitionButton: ui.TransitionButton{Event: cmd.Event, For: cmd.For}}
	if err := forms.Load(req, form, ref, "", posted); errors.Is(err, errs.ErrUnavailable) {
		return err
	}
	if form.Refusal == "" && form.HasUnseenDisclosure(posted) {
		return errUnseenDisclosure
	}
	return nil
}

// checkConcerned returns an error if the posted form opens a confidential case without saying whom it concerns, or
// excludes officers without having shown which steps that blocks.
func checkConcerned(req *ui.Request, procedure string) error {
	posted := req.R.PostForm
	run := req.Home.Runs(procedure)
	isConfidential := posted.Has(forms.ShownInput) || (run.Version > 0 && !run.IsForPublic && !run.IsInternal)
	if !isConfidential {
		return nil
	}

	form, err := openingForm(req, procedure, posted)
	switch {
	case err != nil:
		return err
	case form.Concerned == nil:
		return nil
	case form.Concerned.First == "" && len(form.Concerned.Further) == 0:
		return errNobodyConcerned
	case form.HasUnseenDisclosure(posted):
		return errUnseenDisclosure
	}
	return nil
}

// unblockingEvent returns the event by which the user can get a confidential case past the steps that exclusions block,
// or "" if there is none.
func unblockingEvent(c *view.CaseDetail) string {
	switch {
	case c.Blocked == nil:
		return ""
	case forms.IsPossible(c.Next, c.Blocked.Event):
		return c.Blocked.Event
	case forms.IsPossible(c.Next, engine.LiftExclusion):
		return engine.LiftExclusion
	}
	return ""
}

// isObstructed reports whether the onward transition of a confidential case leads to a step that nobody can do. A list
// then links to the case's page, which says how the case can go on.
func isObstructed(c *view.ListedCase) bool {
	for i := range c.Next {
		if option := &c.Next[i]; option.Onward && option.Access != nil {
			return option.Access.Blocked != nil || ui.Deref(option.Refusal).Code == errs.CodeNameTheUnit
		}
	}
	return false
}
