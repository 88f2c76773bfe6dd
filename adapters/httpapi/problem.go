package httpapi

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"strings"

	"github.com/danielgtaylor/huma/v2"

	"github.com/motcua/motcua/adapters/httpapi/internal/wire"
	"github.com/motcua/motcua/adapters/internal/web"
	"github.com/motcua/motcua/adapters/render"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/domain/source"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
)

// newProblem returns an RFC 9457 error response for an error code, such as [web.CodeDenied]. The code determines the
// status and the title. Detail is set to the title, and callers may replace it with a more specific message.
func newProblem(code string, lang i18n.Lang) *wire.Problem {
	title := web.Title(code).In(lang)
	return &wire.Problem{
		Type:   apiPrefix + "/docs#" + code,
		Title:  title,
		Status: web.Status(code),
		Code:   code,
		Detail: title,
	}
}

// completeProblem adds the request ID to an error response, and puts the server's path prefix before its Type URL. It
// modifies and returns problem. Call it once, just before the response is sent.
func completeProblem(problem *wire.Problem, r *http.Request) *wire.Problem {
	request := web.RequestOf(r.Context())
	problem.Type = request.Base + problem.Type
	problem.RequestID = request.ID
	return problem
}

// invalid returns an error response for an invalid value in the request. The place parameter is the value's location,
// such as "query.on". The message is translated into the caller's language.
func (c *call) invalid(place string, msg i18n.Msg, args ...any) *wire.Problem {
	problem := newProblem(web.CodeInvalid, c.lang)
	problem.Place = place
	problem.Detail = i18n.T(msg, args...).In(c.lang)
	return problem
}

// toProblem converts err into an RFC 9457 error response in the caller's language. If err is already a [wire.Problem],
// it is returned unchanged.
//
// Values from the request are removed from the message, because they may be personal data. The details of an unexpected
// server error are logged instead of being returned, and nothing is logged if the client has disconnected.
func (c *call) toProblem(err error) *wire.Problem {
	if problem, ok := errors.AsType[*wire.Problem](err); ok {
		return problem
	}
	if refused, ok := errors.AsType[*errs.RefusedError](err); ok {
		return c.refusalProblem(refused)
	}
	// Check for the request's timeout directly, because the cancelled context may have caused any kind of error.
	if web.IsOutOfTime(c.ctx()) {
		problem := newProblem(web.CodeUnavailable, c.lang)
		problem.Detail = web.TookTooLong.In(c.lang)
		return problem
	}

	code, _ := web.Classify(err)
	problem := newProblem(code, c.lang)
	// A database restore or failover has lost journal entries that a client of the event feed had already seen. Tell
	// the client where to resume.
	if lost, ok := errors.AsType[*engine.LostError](err); ok {
		problem.Position = &lost.Shared.Position
		problem.After = lost.Shared.String()
		problem.Detail = i18n.ErrorText(err).In(c.lang)
		return problem
	}

	// The engine may refuse to work because the system clock seems wrong, or because a restored database awaits an
	// administrator's approval. Both have a 5xx status but are not bugs, so tell the caller the reason, and log
	// nothing.
	if web.IsClockUntrusted(err) || code == web.CodeUnapproved {
		problem.Detail = i18n.ErrorText(err).In(c.lang)
		return problem
	}
	if problem.Status >= http.StatusInternalServerError {
		if !web.HasHungUp(c.ctx()) {
			c.Log.ErrorContext(c.ctx(), "a request failed", "operation", c.operation.OperationID, "error", err)
		}
		return problem
	}

	// The remaining errors are client errors (4xx), and their messages may quote the input.
	if fileErr, ok := errors.AsType[*source.Error](err); ok {
		problem.FieldErrors = c.fileDiagnostics(fileErr)
		problem.Place = problem.FieldErrors[0].Place
		problem.Detail = problem.FieldErrors[0].Detail
		return problem
	}
	// If the error has no translation, keep the title of its code, which is in the caller's language.
	message := problem.Detail
	if translatable, ok := errors.AsType[i18n.Error](err); ok {
		message = translatable.Text().In(c.lang)
	}
	problem.Detail, problem.Place = c.redact(message, nil)
	return problem
}

// fileDiagnostics converts the errors in an uploaded YAML file into the field errors of an error response. Each
// location has the form "body:LINE:COLUMN". Text that a message quotes from the file is removed, because it may be
// personal data.
func (c *call) fileDiagnostics(fileErr *source.Error) (diags []wire.InvalidInput) {
	for _, diag := range fileErr.Diagnostics {
		message := diag.Text().In(c.lang)
		// C04 at the top level of a file concerns a key of the schema, such as "units". Remove its quotation marks, so
		// that it is not hidden. A deeper key may be an officer's id.
		if diag.Code == "C04" && keyPattern.MatchString(diag.Path) {
			message = strings.Replace(message, "“"+diag.Path+"”", diag.Path, 1)
		}
		message, _ = c.redact(message, nil)
		diags = append(diags, wire.InvalidInput{
			Place:  fmt.Sprintf("body:%d:%d", diag.Line, diag.Col),
			Code:   diag.Code,
			Detail: message,
		})
	}
	return diags
}

// refusalProblem returns the error response for a command that the case's procedure does not allow. The response gives
// the reason, the actions (events) that are allowed instead, and any errors in individual fields. Values from the
// request are removed from the messages, because they may be personal data.
func (c *call) refusalProblem(refused *errs.RefusedError) *wire.Problem {
	r := refused.Detail
	p := newProblem(string(r.Code), c.lang)
	p.Place = c.redactRefusal(&r)
	if r.Code == errs.CodeOfficerNamed { // a problem must be safe to log, and the officer may be the accused
		r.Names = nil
		r.Reason += "; " + i18n.T("to learn who is named, send the same body to /cases/options or /cases/CASE/options, and read concerned.named").In(c.lang)
	}
	p.Detail = r.Reason
	p.Names = r.Names
	p.Args = r.Args
	p.Allowed = r.Allowed
	p.Since = r.Since
	for _, field := range refused.Fields[:min(maxDiagnostics, len(refused.Fields))] {
		p.FieldErrors = append(p.FieldErrors, c.redactFieldError(field, r.Machine))
	}
	return p
}

// maxDiagnostics limits the number of field errors in the response to a refused command or to a request that fails
// validation.
const maxDiagnostics = 100

// transform is a hook that the huma framework calls on each response body before encoding it. If the caller prefers
// text/plain and the body has a text form, transform returns that text. It also converts the framework's validation
// errors into a [wire.Problem], and adds the request ID to error responses.
func (s *server) transform(ctx huma.Context, _ string, body any) (any, error) {
	c := ctx.Context().Value(callKey{}).(*call) // always set, because beginCall runs before huma writes any response

	if s.prefersPlainText(ctx) {
		if text, ok := render.TextOf(body, c.lang); ok {
			ctx.SetHeader("Content-Type", "text/plain; charset=utf-8")
			return text, nil
		}
	}

	switch body := body.(type) {
	case *huma.ErrorModel:
		return completeProblem(c.validationProblem(body), c.r), nil
	case *wire.Problem:
		return completeProblem(body, c.r), nil
	}
	return body, nil
}

// prefersPlainText reports whether content negotiation on the request's Accept header selects text/plain.
func (s *server) prefersPlainText(ctx huma.Context) bool {
	mediaType, err := s.api.Negotiate(ctx.Header("Accept"))
	if err != nil {
		return false
	}
	return mediaType == "text/plain"
}

// validationProblem converts the huma framework's error for an invalid request into this API's error response, in the
// caller's language. The response lists up to maxDiagnostics field errors.
func (c *call) validationProblem(invalid *huma.ErrorModel) *wire.Problem {
	if invalid.Status == http.StatusUnsupportedMediaType {
		problem := newProblem(web.CodeContentType, c.lang)
		problem.Detail = i18n.T("send the request body with the header Content-Type: application/json; with curl, use --json").In(c.lang)
		return problem
	}

	// huma uses status 400 for a body that is missing or cannot be parsed, and 422 for a body that violates the schema.
	code := web.CodeInvalid
	if invalid.Status == http.StatusBadRequest {
		code = web.CodeBody
	}
	problem := newProblem(code, c.lang)

	for _, detail := range invalid.Errors[:min(maxDiagnostics, len(invalid.Errors))] {
		diag := c.translateValidation(detail)
		// The first field error that has a location also supplies the Place and Detail of the whole response.
		if problem.Place == "" {
			problem.Place = diag.Place
			problem.Detail = diag.Detail
		}
		problem.FieldErrors = append(problem.FieldErrors, diag)
	}
	return problem
}

// problemFor is like [call.toProblem], for an error that occurred outside any API operation, such as in middleware.
func (s *server) problemFor(r *http.Request, lang i18n.Lang, err error) *wire.Problem {
	c := &call{server: s, r: r, lang: lang, operation: &huma.Operation{}}
	return c.toProblem(err)
}

// reject writes the standard error response for an error code, such as [web.CodeNoRoute].
func (s *server) reject(w http.ResponseWriter, r *http.Request, code string) {
	s.writeError(w, r, newProblem(code, web.Language(r)))
}

// writeError converts err into an RFC 9457 error response, and writes it to w as JSON. It is for code that writes its
// own response, such as middleware and the sign-in pages. The handlers of API operations return their errors instead.
func (s *server) writeError(w http.ResponseWriter, r *http.Request, err error) {
	problem := completeProblem(s.problemFor(r, web.Language(r), err), r)

	header := w.Header()
	header.Set("Content-Type", problem.ContentType(""))
	if r.ContentLength != 0 {
		header.Set("Connection", "close") // otherwise net/http waits for the whole body before responding
	}
	maps.Copy(header, problem.GetHeaders())

	w.WriteHeader(problem.Status)
	_ = json.NewEncoder(w).Encode(problem) // a failed write means that the client has gone
}
