package ui

import (
	"errors"
	"net/http"

	"github.com/motcua/motcua/adapters/internal/web"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
)

// ErrNoPage is the error that a handler returns to respond with 404 Not Found.
var ErrNoPage = &errs.Error{Kind: errs.ErrNotFound, Message: i18n.T("there is no such page")}

// BadRequest returns an [errs.ErrInvalid] error with a translatable message for the user. The cause may be nil.
func BadRequest(cause error, msg i18n.Msg, args ...any) error {
	return &errs.Error{Kind: errs.ErrInvalid, Message: i18n.T(msg, args...), Err: cause}
}

// BadDate returns the error to show when the user's input cannot be parsed as a date.
func BadDate(input string) error {
	return BadRequest(nil, "cannot read the date “%s”", input)
}

type errorPage struct {
	Layout
	Message string
}

// LogFailure logs message and err with the request's route. Nothing is logged if the client has disconnected.
func (req *Request) LogFailure(message string, err error) {
	if !web.HasHungUp(req.Ctx()) {
		req.Log.ErrorContext(req.Ctx(), message, "route", req.R.Pattern, "error", err)
	}
}

// describeError returns the HTTP status and the message for an error page. An internal error is logged, and the user
// normally gets only a generic message. Three server failures get a specific message: a timeout, a jump in the system
// clock, and a corrupt journal.
func (req *Request) describeError(err error) (status int, message string) {
	// Check for a timeout first, because err is then probably just a result of the cancelled context.
	if web.IsOutOfTime(req.Ctx()) {
		return http.StatusServiceUnavailable, web.TookTooLong.In(req.Lang)
	}
	_, status = web.Classify(err)
	// A jump in the system clock has a 5xx status, but the user needs the reason: all changes fail until somebody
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
	// Show the request ID, which is also in the log record. There is an ID only if middleware has assigned one.
	if id := web.RequestOf(req.Ctx()).ID; id != "" {
		message += req.Tr(" Reference for the administrator: %s.", id)
	}
	return status, message
}

// RenderError responds with an error page for err. It falls back to plain text if the page cannot be rendered.
func (req *Request) RenderError(err error) {
	status, message := req.describeError(err)
	page := errorPage{req.NewLayout(req.Tr("Cannot show this page"), ""), message}
	if err := req.Render(status, "ui/error.html", page); err != nil {
		http.Error(req.W, message, status)
	}
}

// RenderPublicError is like [Request.RenderError], for a page that needs no sign-in.
func (req *Request) RenderPublicError(err error) {
	status, message := req.describeError(err)
	page := errorPage{req.NewPublicLayout(req.Tr("Cannot show this page")), message}
	if err := req.Render(status, "publicError", page); err != nil {
		http.Error(req.W, message, status)
	}
}

// Rejection returns the HTTP status and the error banner for showing a form again after err rejected it.
func (req *Request) Rejection(err error) (int, *Banner) {
	_, status := web.Classify(err)
	return status, &Banner{Text: req.Explain(err), IsError: true}
}

// Explain returns the message of err as a sentence in the user's language. Engine errors can also carry a hint on how
// to correct a command. Explain omits it, because users of the web pages do not write commands.
func (req *Request) Explain(err error) string { return Sentence(req.ReasonOf(err)) }

// ReasonOf is like [Request.Explain], but does not add a capital letter or a full stop, so the message can be part of a
// sentence.
func (req *Request) ReasonOf(err error) string {
	if refused, ok := errors.AsType[*errs.RefusedError](err); ok {
		return refused.Detail.Reason
	}
	if e, ok := errors.AsType[*errs.Error](err); ok {
		return e.Message.In(req.Lang)
	}
	return i18n.ErrorText(err).In(req.Lang)
}

// ErrLeftToProvince is the error for a page that a district may not use because its province manages that
// configuration. The engine enforces the rule; the pages use this error to avoid offering a change that would be
// refused.
var ErrLeftToProvince = &errs.Error{
	Kind:    errs.ErrDenied,
	Message: i18n.T("the province decides this setting for all its member districts; to change it, ask the province's administrator"),
}
