package httpapi

import (
	"context"
	"net/http"
	"strconv"

	"github.com/danielgtaylor/huma/v2"
	"github.com/danielgtaylor/huma/v2/adapters/humago"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/access"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
)

// call is one request to an operation. The handlers are its methods.
type call struct {
	*server
	// Engine serves reads, as of the instant or entry that the request names. The server's
	// engine field always works in the present.
	*engine.Engine
	operation *huma.Operation
	r         *http.Request
	w         http.ResponseWriter
	caller    access.Identity
	lang      i18n.Lang
	right     access.Operation // the right that the operation requires
	bodyTexts []inputText      // the strings of a JSON body, or the whole of a file
	procedure string           // the procedure of the case being opened

	// Handlers set these for the response headers.
	createdID string // for Location
	seq       int64  // for ETag
}

func (c *call) ctx() context.Context { return c.r.Context() }

// callKey is the context key of the call.
type callKey struct{}

// beginCall is the huma middleware that creates the call. It rejects anonymous callers
// and repeated query parameters, and reads the body unless it is a streamed upload.
func (s *server) beginCall(ctx huma.Context, next func(huma.Context)) {
	r, w := humago.Unwrap(ctx)
	c := &call{server: s, Engine: s.engine, operation: ctx.Operation(), r: r, w: w, lang: Language(r)}
	c.right = c.operation.Metadata["right"].(access.Operation)
	var signedIn bool
	if c.caller, signedIn = Caller(r.Context()); !signedIn {
		s.reject(w, r, codeSignedOut)
		return
	}
	for name, values := range r.URL.Query() {
		if len(values) > 1 { // a proxy might act on a different one than we do
			s.writeError(w, r, c.invalid(c.safePlace("query."+name), "có hai lần", "the parameter appears twice"))
			return
		}
	}
	if sent := c.operation.RequestBody; sent != nil && sent.Content["application/octet-stream"] == nil {
		if err := c.readBody(sent.Content["application/json"] != nil); err != nil {
			s.writeError(w, r, err)
			return
		}
	}
	w.Header().Set("Content-Language", string(c.lang))
	next(huma.WithValue(ctx, callKey{}, c))
}

// response is huma's output type for a document.
type response[O any] struct {
	Status   int
	ETag     string `header:"ETag" hidden:"true"`
	Location string `header:"Location" hidden:"true"`
	Body     O
}

// handle adapts a handler that returns a document to the mount function of an operation.
func handle[I, O any](handler func(*call, *I) (O, error)) func(*server, huma.Operation) {
	return func(s *server, op huma.Operation) {
		huma.Register(s.api, op, func(ctx context.Context, in *I) (*response[O], error) {
			c := ctx.Value(callKey{}).(*call)
			err := c.prepare(in)
			out := &response[O]{Status: op.DefaultStatus}
			if err == nil {
				out.Body, err = handler(c, in)
			}
			if err != nil {
				return nil, c.toProblem(err)
			}
			if c.createdID != "" && out.Status == http.StatusCreated {
				out.Location = apiPrefix + "/cases/" + c.createdID
			}
			if c.seq > 0 {
				out.ETag = strconv.Quote(strconv.FormatInt(c.seq, 10))
			}
			return out, nil
		})
	}
}

// guardedParam is a parameter that checks the caller's right to what it names.
type guardedParam interface{ resolve(*call) error }

// prepare would silently skip a parameter that lost its method.
var _, _ guardedParam = (*DistrictParam)(nil), (*CaseParam)(nil)

// prepare handles the parameters that an input embeds, before its handler runs: first
// [AsOfParam], then [DistrictParam] or [CaseParam], which check the caller's right.
func (c *call) prepare(in any) error {
	if p, ok := in.(interface{ apply(*call) error }); ok {
		if err := p.apply(c); err != nil {
			return err
		}
	}
	if p, ok := in.(guardedParam); ok {
		return p.resolve(c)
	}
	return nil
}

// AsOfParam is embedded in the input of operations that can read as of another instant.
type AsOfParam struct {
	At string `query:"at" doc:"As of this time, or the end of this date; defaults to now" example:"2026-12-01"`
}

func (p *AsOfParam) apply(c *call) error {
	at, err := view.ParseAsOf(p.At, calendar.Vietnam)
	if err == nil {
		c.Engine, err = c.engine.AsOf(c.ctx(), at)
	}
	return err
}

// DistrictParam is embedded in the input of operations with {district} in their path.
// The caller's right in that district is checked before the handler runs.
type DistrictParam struct {
	District string `path:"district" maxLength:"64" doc:"The id of a district" example:"phuong-hoan-kiem"`
}

func (p *DistrictParam) resolve(c *call) error { return c.authorise(p.District, "") }

// CaseParam is embedded in the input of operations with {case} in their path. The case
// is looked up, and the caller's right checked, before the handler runs.
type CaseParam struct {
	Case string `path:"case" maxLength:"64" doc:"The number of a case, its id, or its code in an official system" example:"000.00.16.H29-261116-0001"`

	district, id string // set by resolve
}

func (p *CaseParam) resolve(c *call) (err error) {
	p.district, p.id, err = c.findCase(p.Case)
	return err
}

// rewind makes the call read the case as it was after a journal entry. Entry 0 changes nothing.
func (c *call) rewind(p *CaseParam, entry int64) (err error) {
	if entry > 0 {
		c.Engine, err = c.engine.AsOfEntry(c.ctx(), p.district, p.id, entry)
	}
	return err
}
