package forms

import (
	"net/url"
	"strings"

	"github.com/motcua/motcua/adapters/webui/internal/ui"
	"github.com/motcua/motcua/engine/view"
)

// RestInput names the radio buttons that say what becomes of the requested documents that an applicant has not brought.
// The other constants are its answers.
const (
	RestInput      = "rest"
	RestComesLater = "later"
	RestIsNeedless = "needless"
)

// completeSupplementForm sets form.Rest if the form receives documents that the applicant was asked for.
func completeSupplementForm(req *ui.Request, form *TransitionForm, option *view.Option, given url.Values) {
	awaited := len(form.Awaited())
	// If the only requested document is not needed, the request must be taken back.
	if awaited == 0 || (awaited == 1 && option.IsUnanswered && !option.Stays) {
		return
	}

	form.Rest = &Field{
		Name: RestInput, Title: req.Tr("If a document is not ticked"), Input: "one", Optional: true, Given: given[RestInput],
	}
	// The desk of another district cannot send the note that takes in a part of the documents.
	if option.Stays || (awaited > 1 && !req.IsElsewhere(form.ReceivedFor)) {
		later := req.Tr("The applicant will bring it later. Record only the ticked documents, and keep waiting")
		form.Rest.Choices = append(form.Rest.Choices, view.Choice{Value: RestComesLater, Title: later})
	}
	if !option.Stays {
		form.Rest.Choices = append(form.Rest.Choices, needlessChoice(req, option)...)
	}
	if len(form.Rest.Choices) == 0 {
		form.Rest = nil
	}
}

// needlessChoice returns the answer that goes on without a requested document, unless option requires them all.
func needlessChoice(req *ui.Request, option *view.Option) []view.Choice {
	var required []string
	mayLeaveOut := false
	for _, field := range option.Form {
		if field.IsAwaited && field.Required {
			required = append(required, field.Title)
		}
		mayLeaveOut = mayLeaveOut || (field.IsAwaited && !field.Required)
	}
	if !mayLeaveOut {
		return nil
	}

	title := req.Tr("It is no longer needed. Go on without it")
	if required != nil {
		title += " (" + req.Tr("the case cannot go on without: %s", strings.Join(required, "; ")) + ")"
	}
	return []view.Choice{{Value: RestIsNeedless, Title: title}}
}
