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
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/procedure/source"
	"github.com/motcua/motcua/engine/view"
)

// newProblem returns the problem for a code, with the title as its detail.
func newProblem(code string, lang i18n.Lang) *wire.Problem {
	title := web.Title(code).In(lang)
	return &wire.Problem{Type: apiPrefix + "/docs#" + code, Title: title, Status: web.Status(code), Code: code, Detail: title}
}

// completeProblem completes a problem as the response to a request.
func completeProblem(p *wire.Problem, r *http.Request) *wire.Problem {
	request := web.RequestOf(r.Context())
	p.Type, p.RequestID = request.Base+p.Type, request.ID
	return p
}

// invalid returns the problem for a bad value at the given place in the input.
func (c *call) invalid(place string, msg i18n.Msg, args ...any) *wire.Problem {
	p := newProblem(web.CodeInvalid, c.lang)
	p.Place, p.Detail = place, i18n.T(msg, args...).In(c.lang)
	return p
}

// toProblem converts an error to a redacted problem in the caller's language. Details of
// server errors are logged, not returned.
func (c *call) toProblem(err error) *wire.Problem {
	if p, ok := errors.AsType[*wire.Problem](err); ok {
		return p
	}
	if refused, ok := errors.AsType[*engine.RefusedError](err); ok {
		return c.refusalProblem(refused.Detail)
	}
	if web.IsOutOfTime(c.ctx()) {
		p := newProblem(web.CodeUnavailable, c.lang)
		p.Detail = web.TookTooLong.In(c.lang)
		return p
	}
	code, _ := web.Classify(err)
	p := newProblem(code, c.lang)
	if lost, ok := errors.AsType[*engine.LostError](err); ok {
		p.Position = &lost.Shared.Position
		p.After = lost.Shared.String()
		p.Detail = i18n.ErrorText(err).In(c.lang)
		return p
	}
	if web.IsClockUntrusted(err) || code == web.CodeUnapproved {
		p.Detail = i18n.ErrorText(err).In(c.lang)
		return p
	}
	if p.Status >= http.StatusInternalServerError {
		if c.ctx().Err() == nil { // a client that has gone is not a failure
			c.Log.ErrorContext(c.ctx(), "a request failed", "operation", c.operation.OperationID, "error", err)
		}
		return p
	}
	if sourceErr, ok := errors.AsType[*source.Error](err); ok {
		for _, f := range sourceErr.Faults {
			message, _ := c.redact(f.Text().In(c.lang), nil)
			p.Faults = append(p.Faults, wire.InvalidInput{Place: fmt.Sprintf("body:%d:%d", f.Line, f.Col), Code: f.Code, Detail: message})
		}
		p.Place, p.Detail = p.Faults[0].Place, p.Faults[0].Detail
		return p
	}
	message := p.Detail
	if e, ok := errors.AsType[i18n.Error](err); ok {
		message = e.Text().In(c.lang)
	}
	p.Detail, p.Place = c.redact(message, nil)
	return p
}

// refusalProblem converts a procedure's refusal of a command.
func (c *call) refusalProblem(r view.RefusalDetail) *wire.Problem {
	p := newProblem(string(r.Code), c.lang)
	p.Place = c.redactRefusal(&r)
	p.Detail = r.Reason
	p.Names = r.Names
	p.Args = r.Args
	p.Allowed = r.Allowed
	p.Since = r.Since
	return p
}

// maxFaults limits the validation errors in one problem.
const maxFaults = 100

// transform is huma's response hook. It turns a document into text if the caller accepts
// text/plain, and huma's validation errors into a Problem.
func (s *server) transform(ctx huma.Context, _ string, v any) (any, error) {
	c, inCall := ctx.Context().Value(callKey{}).(*call)
	if mediaType, err := s.api.Negotiate(ctx.Header("Accept")); inCall && err == nil && mediaType == "text/plain" {
		if text, ok := render.TextOf(v, c.lang); ok {
			ctx.SetHeader("Content-Type", "text/plain; charset=utf-8")
			return text, nil
		}
	}
	if invalid, ok := v.(*huma.ErrorModel); ok && inCall {
		v = c.validationProblem(invalid)
	}
	if p, ok := v.(*wire.Problem); ok && inCall {
		return completeProblem(p, c.r), nil
	}
	return v, nil
}

// validationProblem converts the faults that huma found in the input.
func (c *call) validationProblem(invalid *huma.ErrorModel) *wire.Problem {
	code := web.CodeInvalid
	switch invalid.Status {
	case http.StatusBadRequest:
		code = web.CodeBody
	case http.StatusUnsupportedMediaType:
		code = web.CodeContentType
	}
	p := newProblem(code, c.lang)
	if code == web.CodeContentType {
		p.Detail = i18n.T("send it with Content-Type: application/json; with curl: --json").In(c.lang)
		return p
	}
	for _, detail := range invalid.Errors[:min(maxFaults, len(invalid.Errors))] {
		f := c.translateValidation(detail)
		if p.Place == "" {
			p.Place, p.Detail = f.Place, f.Detail
		}
		p.Faults = append(p.Faults, f)
	}
	return p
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
	p := completeProblem(s.problemFor(r, web.Language(r), err), r)
	h := w.Header()
	h.Set("Content-Type", p.ContentType(""))
	if r.ContentLength != 0 {
		h.Set("Connection", "close") // otherwise net/http waits for the whole body before responding
	}
	maps.Copy(h, p.GetHeaders())
	w.WriteHeader(p.Status)
	_ = json.NewEncoder(w).Encode(p) // a failed write means that the client has gone
}
