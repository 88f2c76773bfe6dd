package public

import (
	"errors"
	"net/http"

	"github.com/motcua/motcua/adapters/internal/web"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
)

var errNoPage = &errs.Error{Kind: errs.ErrNotFound, Message: i18n.T("there is no such page")}

// errorPage says that a page cannot be shown, and what to do. Its words depend only on the kind of error.
type errorPage struct {
	layout
	Advice    string
	Reference string // the id of the request in the server's log, after a failure of the server
	SignInURL string // "" unless signing in helps
}

// renderError responds with the page for a handler's error. The error's own text is never shown.
func (req *request) renderError(err error) {
	_, status := web.Classify(err)

	var page errorPage
	switch {
	case status >= http.StatusInternalServerError: // the applicant is not at fault, and the operator needs to know
		req.logFailure(err)
		page.layout = req.newLayout(req.tr("Sorry, something went wrong on our side"), "")
		page.Advice = req.tr("Please try again in a few minutes. It is safe to send a form again.")
		page.Reference = web.RequestOf(req.ctx()).ID
	case errors.Is(err, errs.ErrNotFound):
		page.layout = req.newLayout(req.tr("We cannot find this page"), "")
		page.Advice = req.tr("The address may be mistyped, or the page may no longer exist.")
	default: // a denial or a refusal, for example
		page.layout = req.newLayout(req.tr("This cannot be done online"), "")
		page.Advice = req.tr("Please ask at the one-stop desk.")
	}

	// If the template fails, nothing has been sent yet, so the title can still go out as plain text.
	if err := req.render(status, "error.html", page); err != nil {
		http.Error(req.w, page.Title, status)
	}
}

func (req *request) logFailure(err error) {
	if !web.HasHungUp(req.ctx()) {
		req.Log.ErrorContext(req.ctx(), "a page failed", "route", req.r.Pattern, "error", err)
	}
}

// explain returns, as a sentence, why the applicant's client did not do something. A failure of the server is only
// logged.
func (req *request) explain(err error) string {
	if _, status := web.Classify(err); status >= http.StatusInternalServerError {
		req.logFailure(err)
		return req.tr("Something went wrong on our side. Please try again in a few minutes.")
	}

	// The text of a refusal would also name its event and the allowed ones, which are meant for programs.
	if refused, ok := errors.AsType[*errs.RefusedError](err); ok {
		return sentence(refused.Detail.Reason)
	}
	return sentence(i18n.ErrorText(err).In(req.lang))
}

// sentence capitalises a phrase and ends it with a full stop.
func sentence(phrase string) string { return i18n.Capitalise(phrase) + "." }
