package ui

import (
	"errors"
	"net/http"

	"github.com/motcua/motcua/adapters/internal/web"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
)

// ErrNoPage is the error for an address that has no page.
var ErrNoPage = &errs.Error{Kind: errs.ErrNotFound, Message: i18n.T("there is no such page")}

// BadRequest returns the error for input that cannot be used. The cause may be nil.
func BadRequest(cause error, msg i18n.Msg, args ...any) error {
	return &errs.Error{Kind: errs.ErrInvalid, Message: i18n.T(msg, args...), Err: cause}
}

// BadDate returns the error for input that is not a date.
func BadDate(input string) error {
	return BadRequest(nil, "cannot read the date «%s»", input)
}

type errorPage struct {
	Layout
	Message string
}

// LogFailure logs why a request failed, unless the user has hung up.
func (req *Request) LogFailure(what string, err error) {
	if !web.HasHungUp(req.Ctx()) {
		req.Log.ErrorContext(req.Ctx(), what, "route", req.R.Pattern, "error", err)
	}
}

// describeError returns the status and the text of an error page. Details of server errors are logged, not shown,
// except that the page explains a timeout, an untrusted clock or a damaged case.
func (req *Request) describeError(err error) (status int, message string) {
	// The request's time limit has cancelled its context, so err is probably just a consequence of that.
	if web.IsOutOfTime(req.Ctx()) {
		return http.StatusServiceUnavailable, web.TookTooLong.In(req.Lang)
	}
	_, status = web.Classify(err)
	// An untrusted clock has the status of a server error, but the user needs its reason: changes fail until somebody
	// corrects or confirms the clock.
	if status < http.StatusInternalServerError || web.IsClockUntrusted(err) {
		return status, req.Explain(err)
	}

	req.LogFailure("a page failed", err)
	message = req.Tr("The server failed. Your last action may have been recorded, so check the case or the page before you repeat it.")
	if errs.IsDamagedCase(err) { // trying again would not help
		message = req.Explain(err) + " " +
			req.Tr("The case cannot be shown or processed until it is restored from a backup. Tell an administrator.")
	}
	// The log record has the same id. A request has none unless the middleware in front of this handler gave it one.
	if id := web.RequestOf(req.Ctx()).ID; id != "" {
		message += req.Tr(" Reference for the administrator: %s.", id)
	}
	return status, message
}

// RenderError renders the error page.
func (req *Request) RenderError(err error) {
	status, message := req.describeError(err)
	page := errorPage{req.NewLayout(req.Tr("Cannot show this page"), ""), message}
	if err := req.Render(status, "ui/error.html", page); err != nil {
		http.Error(req.W, message, status)
	}
}

// RenderPublicError is RenderError for a page that needs no sign-in.
func (req *Request) RenderPublicError(err error) {
	status, message := req.describeError(err)
	page := errorPage{req.NewPublicLayout(req.Tr("Cannot show this page")), message}
	if err := req.Render(status, "publicError", page); err != nil {
		http.Error(req.W, message, status)
	}
}

// Rejection returns the status and the banner of a page that shows a form again, because of err.
func (req *Request) Rejection(err error) (int, *Banner) {
	_, status := web.Classify(err)
	return status, &Banner{Text: req.Explain(err), IsError: true}
}

// Explain returns what went wrong as a sentence. It leaves out the engine's hint, which is
// meant for whoever writes commands.
func (req *Request) Explain(err error) string { return Sentence(req.ReasonOf(err)) }

// ReasonOf is Explain as a phrase, without the capital and the full stop.
func (req *Request) ReasonOf(err error) string {
	if refused, ok := errors.AsType[*errs.RefusedError](err); ok {
		return refused.Detail.Reason
	}
	if e, ok := errors.AsType[*errs.Error](err); ok {
		return e.Message.In(req.Lang)
	}
	return i18n.ErrorText(err).In(req.Lang)
}

// The engine decides who may change what in a member of a province. This file keeps the pages from offering the rest.

// ErrLeftToProvince refuses a member of a province a change that only the province may make.
var ErrLeftToProvince = &errs.Error{
	Kind:    errs.ErrDenied,
	Message: i18n.T("the province sets this for all its member districts; ask the province's administrator"),
}
