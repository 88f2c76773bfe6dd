package httpapi

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net/http"

	"github.com/danielgtaylor/huma/v2"

	"github.com/motcua/motcua/adapters/httpapi/internal/wire"
	"github.com/motcua/motcua/adapters/internal/web"
	"github.com/motcua/motcua/adapters/render"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/procedure/source"
)

// newProblem returns the problem for a code, with the title as its detail.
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

// completeProblem completes a problem as the response to a request.
func completeProblem(problem *wire.Problem, r *http.Request) *wire.Problem {
	request := web.RequestOf(r.Context())
	problem.Type = request.Base + problem.Type
	problem.RequestID = request.ID
	return problem
}

// invalid returns the problem for a bad value at the given place in the input.
func (c *call) invalid(place string, msg i18n.Msg, args ...any) *wire.Problem {
	problem := newProblem(web.CodeInvalid, c.lang)
	problem.Place = place
	problem.Detail = i18n.T(msg, args...).In(c.lang)
	return problem
}

// toProblem converts an error to a problem in the caller's language, and redacts the messages that may quote the
// input. A problem is returned as it is. The details of an unexpected server error are not returned; they are logged
// unless the request's context has ended.
func (c *call) toProblem(err error) *wire.Problem {
	if problem, ok := errors.AsType[*wire.Problem](err); ok {
		return problem
	}
	if refused, ok := errors.AsType[*errs.RefusedError](err); ok {
		return c.refusalProblem(refused)
	}
	// Once the time limit of a query has ended its context, err may be anything that this caused.
	if web.IsOutOfTime(c.ctx()) {
		problem := newProblem(web.CodeUnavailable, c.lang)
		problem.Detail = web.TookTooLong.In(c.lang)
		return problem
	}

	code, _ := web.Classify(err)
	problem := newProblem(code, c.lang)
	if lost, ok := errors.AsType[*engine.LostError](err); ok { // tell the client of a feed where to resume
		problem.Position = &lost.Shared.Position
		problem.After = lost.Shared.String()
		problem.Detail = i18n.ErrorText(err).In(c.lang)
		return problem
	}

	// An untrusted clock and a restore that awaits approval have the status of a server error. But they are known
	// states and no faults of the program, so the caller is told why the server refuses, and nothing is logged.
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
	// An error without a translation keeps the title of its code, which is in the caller's language.
	message := problem.Detail
	if translatable, ok := errors.AsType[i18n.Error](err); ok {
		message = translatable.Text().In(c.lang)
	}
	problem.Detail, problem.Place = c.redact(message, nil)
	return problem
}

// fileDiagnostics returns the redacted faults of a YAML file in the body, each with its line and column as its place.
func (c *call) fileDiagnostics(fileErr *source.Error) (diags []wire.InvalidInput) {
	for _, diag := range fileErr.Diagnostics {
		message, _ := c.redact(diag.Text().In(c.lang), nil)
		diags = append(diags, wire.InvalidInput{
			Place:  fmt.Sprintf("body:%d:%d", diag.Line, diag.Col),
			Code:   diag.Code,
			Detail: message,
		})
	}
	return diags
}

// refusalProblem converts a procedure's refusal of a command.
func (c *call) refusalProblem(refused *errs.RefusedError) *wire.Problem {
	r := refused.Detail
	p := newProblem(string(r.Code), c.lang)
	p.Place = c.redactRefusal(&r)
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

// maxDiagnostics limits the errors of the input in one problem.
const maxDiagnostics = 100

// transform is huma's response hook. It turns a document into text if the caller prefers text/plain and the document
// has such a form, and huma's validation errors into a Problem.
func (s *server) transform(ctx huma.Context, _ string, body any) (any, error) {
	c := ctx.Context().Value(callKey{}).(*call) // huma responds only to requests that beginCall has passed on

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

// prefersPlainText reports whether the Accept header of a request selects text/plain.
func (s *server) prefersPlainText(ctx huma.Context) bool {
	mediaType, err := s.api.Negotiate(ctx.Header("Accept"))
	if err != nil {
		return false
	}
	return mediaType == "text/plain"
}

// validationProblem converts the faults that huma found in the input.
func (c *call) validationProblem(invalid *huma.ErrorModel) *wire.Problem {
	if invalid.Status == http.StatusUnsupportedMediaType {
		problem := newProblem(web.CodeContentType, c.lang)
		problem.Detail = i18n.T("send it with Content-Type: application/json; with curl: --json").In(c.lang)
		return problem
	}

	// huma responds with 400 to a body that is missing or cannot be parsed, and with 422 to one against the schema.
	code := web.CodeInvalid
	if invalid.Status == http.StatusBadRequest {
		code = web.CodeBody
	}
	problem := newProblem(code, c.lang)

	for _, detail := range invalid.Errors[:min(maxDiagnostics, len(invalid.Errors))] {
		diag := c.translateValidation(detail)
		// The first fault with a place also serves as the problem's own place and detail.
		if problem.Place == "" {
			problem.Place = diag.Place
			problem.Detail = diag.Detail
		}
		problem.FieldErrors = append(problem.FieldErrors, diag)
	}
	return problem
}

// problemFor converts an error that occurred outside any operation.
func (s *server) problemFor(r *http.Request, lang i18n.Lang, err error) *wire.Problem {
	c := &call{server: s, r: r, lang: lang, operation: &huma.Operation{}}
	return c.toProblem(err)
}

// reject responds with the plain problem for a code.
func (s *server) reject(w http.ResponseWriter, r *http.Request, code string) {
	s.writeError(w, r, newProblem(code, web.Language(r)))
}

// writeError responds with the problem for an error, without going through huma.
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
