package forms

import (
	"net/url"
	"slices"

	"github.com/motcua/motcua/adapters/webui/internal/ui"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/view"
)

// RequestLink is a link to the form for extending or recalling a request.
type RequestLink struct{ Title, URL string }

// RequestLinks returns the links "Give more time" and "Recall" for a request, which is a child case that was sent to
// another office. Each link is included only if the user may take the action.
func RequestLinks(req *ui.Request, c *view.CaseDetail, child *view.Child) (links []RequestLink) {
	if child.Replaced { // it no longer counts, and a link would act on any newer request of the same name
		return nil
	}

	add := func(event, title string) {
		if offersRequest(FindOption(c.Next, event), child.Name) {
			query := url.Values{"do": {event}, ValuePrefix + engine.KeyRequest: {child.Name}}
			links = append(links, RequestLink{title, ui.CaseURL(c.Number) + "?" + query.Encode() + "#do"})
		}
	}
	add(engine.ExtendRequest, req.Tr("Give more time"))
	add(engine.RecallRequest, req.Tr("request::Recall"))
	return links
}

// offersRequest reports whether the user can apply a command, such as "Recall", to the request with the given name. A
// request is a child case that was sent to another office. The option describes the command; if it is nil, the result
// is false.
func offersRequest(option *view.Option, name string) bool {
	if option == nil || !option.Possible {
		return false
	}
	return HasChoice(ChoicesOf(option, engine.KeyRequest), name)
}

// completeRequestForm adds defaults and instructions to the form for sending, extending or recalling a request to
// another office. It also hides the "Save draft" button.
func completeRequestForm(req *ui.Request, form *TransitionForm) {
	// The link that opens this form can preselect a request. Disable drafts, because a saved draft would override that
	// choice.
	form.HasNoDraft = true

	// Some procedures let an officer ask another office for an ad hoc opinion (advice). Detect this by looking for a
	// due date field, which the AskRequest form has only in those procedures.
	isDue := func(field Field) bool { return field.Name == ValuePrefix+engine.KeyDue }
	offersAdvice := form.Event == engine.AskRequest && slices.ContainsFunc(form.Fields, isDue)

	for i := range form.Fields {
		field := &form.Fields[i]
		choosesRequest := field.Name == ValuePrefix+engine.KeyRequest
		if choosesRequest && len(field.Choices) == 1 { // preselect the only choice
			field.Given = []string{field.Choices[0].Value}
		}

		switch {
		case choosesRequest && offersAdvice:
			field.Advice = req.Tr("An office that is asked for a further opinion receives all of the case's documents and data.")
		case isDue(*field) && offersAdvice:
			field.Advice = req.Tr("(only if you ask for a further opinion)")
		}
	}
}
