package httpapi

import (
	"cmp"
	"context"
	"errors"
	"net/http"
	"slices"
	"strconv"

	"github.com/danielgtaylor/huma/v2"
	"github.com/danielgtaylor/huma/v2/adapters/humago"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/access"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
)

// call is one request to an operation.
type call struct {
	*server
	// Engine answers as of the instant that is asked about; engine, that of the server,
	// is the one that takes commands.
	*engine.Engine
	operation *huma.Operation
	r         *http.Request
	w         http.ResponseWriter
	caller    access.Identity
	lang      i18n.Lang
	right     access.Operation
	bodyTexts []inputText // the texts of a JSON body, or a file
	procedure string      // the procedure of which a case is opened

	// Of the answer: the case that was made, and where one stands that can be changed.
	createdID string
	seq       int64
}

func (c *call) ctx() context.Context { return c.r.Context() }

// callKey finds the call in the context of its request.
type callKey struct{}

// beginCall lets nobody in whom Access does not know, and reads what they sent.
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
		if len(values) > 1 { // another program on the way may take another of them
			s.writeError(w, r, c.invalid(c.safePlace("query."+name), "có hai lần", "it stands twice"))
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

// AsOfParam is part of every question.
type AsOfParam struct {
	At string `query:"at" doc:"As of this instant, or the end of this date; now if it is left out" example:"2026-12-01"`
}

func (p *AsOfParam) apply(c *call) error {
	at, err := view.ParseAsOf(p.At, view.DefaultOffset)
	if err == nil {
		c.Engine, err = c.engine.AsOf(c.ctx(), at)
	}
	return err
}

// response is an answer with a document.
type response[O any] struct {
	Status   int
	ETag     string `header:"ETag" hidden:"true"`
	Location string `header:"Location" hidden:"true"`
	Body     O
}

// handle mounts an operation that is answered with a document.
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

// prepare handles the parameters that an input embeds, before its handler runs: first
// [AsOfParam], then [DistrictParam] or [CaseParam], which check the caller's right.
func (c *call) prepare(in any) error {
	if p, ok := in.(interface{ apply(*call) error }); ok {
		if err := p.apply(c); err != nil {
			return err
		}
	}
	if p, ok := in.(interface{ resolve(*call) error }); ok {
		return p.resolve(c)
	}
	return nil
}

// authorise asks whether the caller has the right that the operation needs, in a district and
// about an officer; "" is who asks.
func (c *call) authorise(district, officer string) error {
	return c.Access.Authorise(c.ctx(), c.caller, c.right, access.Target{District: district, Officer: officer})
}

// authoriseDistrict is the district that somebody asks about, their own if they name none.
func (c *call) authoriseDistrict(district string) (string, error) {
	district = cmp.Or(district, c.caller.District)
	return district, c.authorise(district, "")
}

// actor is the caller as a district knows people: their id, if it is of their ward.
// Elsewhere that id is somebody else's, and they are a stranger.
func (c *call) actor(district string) string {
	ctx, home := c.ctx(), c.caller.District
	if org, err := c.engine.Organisation(ctx, home); err == nil {
		home = cmp.Or(org.ContinuedBy(), home)
	}
	if logs, err := c.engine.Logs(ctx, home); err == nil && slices.Contains(logs, district) {
		return c.caller.Officer
	}
	return c.caller.District + ":" + c.caller.Officer
}

// readerID is who reads a case, as package view knows them: "", from whom nothing is hidden,
// or a stranger.
func (c *call) readerID(district, id string) (string, error) {
	personal, err := c.Access.CanReadPersonal(c.ctx(), c.caller, district, id)
	if personal {
		recordOf(c.r).readPersonal = true
	}
	if personal || err != nil {
		return "", err
	}
	return c.caller.District + ":" + c.caller.Officer, nil
}

// findCase is the district and the id of the case that an address names. One that the caller
// may not see is not there for them, either.
func (c *call) findCase(ref string) (district, id string, err error) {
	district, id, err = c.lookUpCase(ref)
	if err == nil {
		err = c.authorise(district, "")
	}
	if errors.Is(err, engine.ErrNotFound) || errors.Is(err, access.ErrDenied) {
		p := newProblem(codeNotFound, c.lang)
		p.Place = "path.case"
		return "", "", p
	}
	if err == nil {
		recordOf(c.r).caseID = id
	}
	return district, id, err
}

// lookUpCase finds a case by its number, its id or the code that an official system gave it,
// first where the caller works.
func (c *call) lookUpCase(ref string) (district, id string, err error) {
	ctx := c.ctx()
	for _, scope := range []string{c.caller.District, ""} {
		if district, id, err = c.ResolveNumber(ctx, scope, ref); !errors.Is(err, engine.ErrNotFound) {
			return district, id, err
		}
	}
	district, err = c.DistrictOf(ctx, c.caller.District, ref)
	return district, ref, err
}
