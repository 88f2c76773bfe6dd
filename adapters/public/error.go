package public

import (
	"errors"
	"net/http"

	"github.com/motcua/motcua/adapters/internal/web"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
)

var errNoPage = &errs.Error{Kind: errs.ErrNotFound, Message: i18n.T("there is no such page")}

// errorPage is the template data for a page that reports an error and advises the applicant what to do. Its wording
// depends only on the kind of error, never on the error's text.
type errorPage struct {
	layout
	Advice    string
	Reference string // after a server error, the request's id in the server's log
	SignInURL string // "" unless signing in would help
}

// renderError responds with an error page when a handler has returned err. The HTTP status and the wording depend on
// the kind of error, and the error's own text is never shown. Server errors are also logged.
func (req *request) renderError(err error) {
	_, status := web.Classify(err)

	var page errorPage
	switch {
	case status >= http.StatusInternalServerError:
		req.logFailure(err)
		page.layout = req.newLayout(req.tr("Sorry, something went wrong on our side"), "")
		page.Advice = req.tr("Please try again in a few minutes. It is safe to send a form again.")
		page.Reference = web.RequestOf(req.ctx()).ID
	case errors.Is(err, errs.ErrNotFound):
		page.layout = req.newLayout(req.tr("We cannot find this page"), "")
		page.Advice = req.tr("The address may be mistyped, or the page may no longer exist.")
	case errors.Is(err, web.ErrForeignForm):
		page.layout = req.newLayout(req.tr("This has not been sent yet"), "")
		page.Advice = req.tr("This form was opened by somebody who used this browser before you. Please open a new form.")
	default: // for example, permission was denied or a command was refused
		page.layout = req.newLayout(req.tr("This cannot be done online"), "")
		page.Advice = req.tr("Please ask at the one-stop desk.")
	}

	// If the template fails, nothing has been sent yet, so fall back to plain text.
	if err := req.render(status, "error.html", page); err != nil {
		http.Error(req.w, page.Title, status)
	}
}

func (req *request) logFailure(err error) {
	if !web.HasHungUp(req.ctx()) {
		req.Log.ErrorContext(req.ctx(), "a page failed", "route", req.r.Pattern, "error", err)
	}
}

// explain returns a sentence that tells the applicant, in the page's language, why their request failed. For an
// internal server error, it logs the error and returns a generic message.
func (req *request) explain(err error) string {
	if _, status := web.Classify(err); status >= http.StatusInternalServerError {
		req.logFailure(err)
		return req.tr("Something went wrong on our side. Please try again in a few minutes.")
	}

	// Show only the reason. The full error text also lists event names, which are meant for programs.
	if refused, ok := errors.AsType[*errs.RefusedError](err); ok {
		return sentence(refused.Detail.Reason)
	}
	return sentence(i18n.ErrorText(err).In(req.lang))
}

// sentence capitalises a phrase and ends it with a full stop.
func sentence(phrase string) string { return i18n.Capitalise(phrase) + "." }
