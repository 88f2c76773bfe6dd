package forms

import (
	"net/url"
	"slices"

	"github.com/motcua/motcua/adapters/webui/internal/ui"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/view"
)

// RequestLink opens the form that extends or recalls one request.
type RequestLink struct{ Title, URL string }

// RequestLinks returns the links to what the user can do to a child of a case.
func RequestLinks(req *ui.Request, c *view.CaseDetail, child *view.Child) (links []RequestLink) {
	if child.Replaced { // the forms take a name, which stands for the current request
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

// offersRequest reports whether an option, which may be nil, is possible and has a request among its choices.
func offersRequest(option *view.Option, name string) bool {
	if option == nil || !option.Possible {
		return false
	}
	return HasChoice(ChoicesOf(option, engine.KeyRequest), name)
}

// completeRequestForm adapts the form that asks for, extends or recalls a request.
func completeRequestForm(req *ui.Request, form *TransitionForm) {
	// A link fills the form in for its own request, and a saved draft would take the place of that.
	form.HasNoDraft = true

	// Advice is an opinion that the procedure does not declare. The officer sets its date, whereas a declared request
	// has its limit from the procedure. So the form that asks has a date only if the procedure allows advice.
	isDue := func(field Field) bool { return field.Name == ValuePrefix+engine.KeyDue }
	offersAdvice := form.Event == engine.AskRequest && slices.ContainsFunc(form.Fields, isDue)

	for i := range form.Fields {
		field := &form.Fields[i]
		choosesRequest := field.Name == ValuePrefix+engine.KeyRequest
		if choosesRequest && len(field.Choices) == 1 { // there is nothing to choose, so save the user a click
			field.Given = []string{field.Choices[0].Value}
		}

		switch {
		case choosesRequest && offersAdvice:
			field.Advice = req.Tr("An office that is asked for a further opinion receives all of the case's documents and data.")
		case isDue(*field) && offersAdvice:
			field.Advice = req.Tr("(only for a further opinion)")
		}
	}
}
