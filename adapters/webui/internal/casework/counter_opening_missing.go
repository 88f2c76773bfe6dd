package casework

import (
	"cmp"
	"net/url"
	"strings"

	"github.com/motcua/motcua/adapters/webui/internal/forms"
	"github.com/motcua/motcua/adapters/webui/internal/ui"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
)

// An incomplete application is recorded too, so that nobody is sent away without a trace. Its opening names the
// missing documents, and the applicant leaves with the printed request for them.

// The controls of the opening form that ask for the missing documents.
const (
	askForMissingButton = "ask_for_missing"
	missingReasonField  = "missing_reason"
)

var errNothingMissing = &errs.Error{
	Kind:    errs.ErrInvalid,
	Message: i18n.T("every required document is ticked or attached, so there is nothing to ask for"),
}

var errMissingAndEarlier = &errs.Error{
	Kind:    errs.ErrInvalid,
	Message: i18n.T("clear the earlier time of receipt, and request the missing documents first; then correct the time of receipt on the case's page"),
}

// askForMissing makes the opening of a posted form an incomplete one, or says why it cannot be.
func askForMissing(opening *engine.Opening, lacks []string, form url.Values) error {
	if len(lacks) == 0 {
		return errNothingMissing
	}
	// An opening has one reason. That of a late entry is for the head, and that of the request is for the applicant.
	if opening.Received != "" {
		return errMissingAndEarlier
	}

	opening.Input[engine.KeyLacks] = lacks
	if form.Has(missingReasonField) { // it is left out if the opening asks for a reason itself
		opening.Input[engine.KeyReason] = strings.TrimSpace(form.Get(missingReasonField))
	}
	return nil
}

// missingReason returns the reason that the form shows for its request: what the user has typed, or a usual one.
func missingReason(req *ui.Request) string {
	typed := strings.TrimSpace(req.R.PostFormValue(missingReasonField))
	return cmp.Or(typed, req.Tr("The application lacks required documents"))
}

// missingDocuments returns the required documents that the posted opening has neither on paper nor as a file.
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
