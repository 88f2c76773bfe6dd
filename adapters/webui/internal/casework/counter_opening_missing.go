package casework

import (
	"cmp"
	"net/url"
	"slices"
	"strings"

	"github.com/motcua/motcua/adapters/webui/internal/forms"
	"github.com/motcua/motcua/adapters/webui/internal/ui"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/domain/decider"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
)

// This file handles applications that lack required documents. They are recorded as cases too, so that no applicant is
// sent away without a trace. The applicant leaves with a printed request for the missing documents, or with a
// printed refusal.

// Names of the controls in the application form that request missing documents, or decline the application.
const (
	askForMissingButton = "ask_for_missing"
	askForOtherButton   = "ask_for_other"
	missingReasonField  = "missing_reason"
	declineButton       = "decline"
	declineReasonField  = "decline_reason"
)

var errNothingMissing = &errs.Error{
	Kind:    errs.ErrInvalid,
	Message: i18n.T("every required document is ticked or attached, so there is nothing to ask for"),
}

var errMissingAndEarlier = &errs.Error{
	Kind:    errs.ErrInvalid,
	Message: i18n.T("missing documents cannot be requested while an earlier time of receipt is entered; clear that field and request the documents, then correct the time of receipt on the case's page"),
}

var errDeclineUnclear = &errs.Error{
	Kind:    errs.ErrInvalid,
	Message: i18n.T("nothing was recorded yet, because you have written a reason for declining; to decline, press “Decline and print the refusal”; to receive the application, first delete that reason"),
}

var errRequestUnclear = &errs.Error{
	Kind:    errs.ErrInvalid,
	Message: i18n.T("nothing was recorded yet, because you have written a reason for requesting documents; to request them, untick them and press “Ask for what is missing”; to receive the application, first delete that reason"),
}

// checkAnswerMeant returns an error if the clerk has written the reason for one answer to the applicant, but has sent
// the form with the button of another. Enter does that, because it presses the first button, which accepts.
func checkAnswerMeant(req *ui.Request) error {
	form := req.R.PostForm
	switch {
	case form.Has(declineButton):
		return nil
	case strings.TrimSpace(form.Get(declineReasonField)) != "":
		return errDeclineUnclear
	case hasOwnMissingReason(req) && !form.Has(askForMissingButton):
		return errRequestUnclear
	}
	return nil
}

// answerAtOpening amends the command that opens a case, if the clerk has pressed the button that asks for missing
// documents or the one that declines the application. It returns the slip to print then, and otherwise "".
func answerAtOpening(req *ui.Request, opening *engine.Opening) (view.SlipKind, error) {
	if err := checkAnswerMeant(req); err != nil {
		return "", err
	}

	form := req.R.PostForm
	if !form.Has(askForMissingButton) && !form.Has(declineButton) {
		return "", nil
	}
	lacks, err := missingDocuments(req, opening.Procedure)
	if err != nil {
		return "", err
	}
	if !form.Has(declineButton) {
		return view.SlipSupplement, askForMissing(opening, lacks, form)
	}

	opening.Decline = strings.TrimSpace(form.Get(declineReasonField))
	if opening.Decline == "" {
		return "", ui.BadRequest(nil, "nothing was recorded yet; give the reason for declining the application")
	}
	if len(lacks) > 0 { // an opening without documents must say why
		opening.Input[engine.KeyLacks] = lacks
		opening.Input[engine.KeyReason] = cmp.Or(opening.Input[engine.KeyReason], any(opening.Decline))
	}
	return view.SlipRefusal, nil
}

// mayDecline reports whether the desk can decline an application for m on the spot, even if it lacks documents.
func mayDecline(m *procedure.Machine) bool {
	declines := func(b procedure.Branch) bool { return decider.Declining(m, m.State(b.To)) != nil }
	return decider.MayOpenIncomplete(m) && slices.ContainsFunc(m.Open.Branches, declines)
}

// requestEvent returns the transition with which the desk asks for documents in a new case of m, or "".
func requestEvent(m *procedure.Machine) string {
	for _, branch := range m.Open.Branches {
		state := m.State(branch.To)
		if request := decider.SupplementRequest(m, state); request != nil && slices.Contains(m.Open.By, state.Owner) {
			return request.Event
		}
	}
	return ""
}

// askForMissing amends the command that opens a case, so that it also asks the applicant to bring the named missing
// documents. The reason to print on that request comes from the posted form.
//
// It returns an error for the clerk if no document is missing, or if the time of receipt is backdated.
func askForMissing(opening *engine.Opening, lacks []string, form url.Values) error {
	if len(lacks) == 0 {
		return errNothingMissing
	}
	// Backdating and requesting documents each need their own reason, but the command can carry only one.
	if opening.Received != "" {
		return errMissingAndEarlier
	}

	opening.Input[engine.KeyLacks] = lacks
	if form.Has(missingReasonField) { // the field is absent if the procedure's form has its own reason field
		opening.Input[engine.KeyReason] = strings.TrimSpace(form.Get(missingReasonField))
	}
	return nil
}

// missingReason returns the text with which to prefill the reason on a request for missing documents. It is the text
// that the user has posted, or else a standard sentence.
func missingReason(req *ui.Request) string {
	typed := strings.TrimSpace(req.R.PostFormValue(missingReasonField))
	return cmp.Or(typed, standardMissingReason.In(req.Lang))
}

var standardMissingReason = i18n.T("The application lacks required documents")

// hasOwnMissingReason reports whether the clerk has replaced the standard reason on a request for missing documents.
func hasOwnMissingReason(req *ui.Request) bool {
	return missingReason(req) != standardMissingReason.In(req.Lang)
}

// missingDocuments returns the names of the required documents that are missing from the posted application form. A
// document is missing if it is neither ticked as received on paper nor attached as a file.
func missingDocuments(req *ui.Request, procedure string) (names []string, err error) {
	form, err := openingForm(req, procedure, req.R.PostForm)
	if err != nil {
		return nil, err
	}

	for _, field := range form.Fields {
		name, isDocument := strings.CutPrefix(field.Name, forms.DocumentPrefix)
		isReceived := field.IsOnPaper || len(field.Kept) > 0
		if isDocument && !field.Optional && !isReceived {
			names = append(names, name)
		}
	}
	return names, nil
}
