package httpapi

import (
	"cmp"
	"context"
	"net/http"
	"reflect"
	"slices"
	"strconv"

	"github.com/danielgtaylor/huma/v2"
	"github.com/danielgtaylor/huma/v2/adapters/humago"

	"github.com/motcua/motcua/adapters/internal/web"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/applicant"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/calendar/timetext"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
)

// call is one request to an operation. The handlers are its methods.
type call struct {
	*server
	// client asks the engine as the caller, in their language, and about the district and the
	// instant that the request names. In the applicant's operations it is nil, and applicant is set instead.
	client    *engine.Client
	applicant *applicant.Client
	operation *huma.Operation
	r         *http.Request
	w         http.ResponseWriter
	caller    view.Identity
	lang      i18n.Lang
	bodyTexts []inputText // the strings of a JSON body, or the whole of a file

	// Handlers set these for the response headers.
	location string // for Location, relative to apiPrefix
	etag     string // for ETag
}

func (c *call) ctx() context.Context { return c.r.Context() }

// within returns the client for a district that the request names, or for the caller's own if
// it names none.
func (c *call) within(district string) *engine.Client {
	return c.client.InDistrict(cmp.Or(district, c.caller.District))
}

// callKey is the context key of the call.
type callKey struct{}

// beginCall is the huma middleware that creates the call. It rejects a repeated query parameter that is not
// a list and, unless the operation is public, anonymous callers. It reads the body unless it is a streamed upload.
func (s *server) beginCall(ctx huma.Context, next func(huma.Context)) {
	r, w := humago.Unwrap(ctx)
	c := &call{server: s, operation: ctx.Operation(), r: r, w: w, caller: stateOf(r).caller, lang: web.Language(r)}

	if err := c.chooseClient(); err != nil {
		s.writeError(w, r, err)
		return
	}
	if err := c.checkInput(); err != nil {
		s.writeError(w, r, err)
		return
	}

	// The applicant's documents have no form as text, because the command line prints none of them. Without Accept,
	// they are sent as JSON.
	if c.applicant != nil && s.prefersPlainText(ctx) {
		r.Header = r.Header.Clone()
		r.Header.Del("Accept")
	}

	w.Header().Set("Content-Language", string(c.lang))
	next(huma.WithValue(ctx, callKey{}, c))
}

// chooseClient sets the client with which the operation asks the engine. It fails for an unknown caller, unless the
// operation is public.
func (c *call) chooseClient() error {
	if isApplicantAPI(c.r.URL.Path) {
		client, err := c.applicantClient()
		if err != nil {
			return err
		}
		c.applicant = client.InLanguage(c.lang)
		return nil
	}

	isAnonymous := c.caller.District == ""
	if isAnonymous && !isPublic(c.operation) {
		return newProblem(web.CodeSignedOut, c.lang)
	}
	c.client = c.engine.As(c.caller).InLanguage(c.lang)
	return nil
}

// checkInput makes the checks of the query and the body that come before huma's.
func (c *call) checkInput() error {
	// Of two values for one parameter, a proxy might act on a different one than we do.
	for name, values := range c.r.URL.Query() {
		if len(values) > 1 && !isListParameter(c.operation, name) {
			return c.invalid(c.safePlace("query."+name), "the parameter appears twice")
		}
	}

	body := c.operation.RequestBody
	if body == nil {
		return nil
	}
	if isStreamed := body.Content["application/octet-stream"] != nil; isStreamed {
		return nil
	}
	isJSON := body.Content["application/json"] != nil
	return c.readBody(isJSON)
}

// isListParameter reports whether an operation takes a parameter as a list that is written name=a&name=b.
func isListParameter(op *huma.Operation, name string) bool {
	return slices.ContainsFunc(op.Parameters, func(param *huma.Param) bool {
		isArray := param.Schema != nil && param.Schema.Type == huma.TypeArray
		isRepeatable := param.Explode != nil && *param.Explode
		return param.Name == name && isArray && isRepeatable
	})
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
		isBilingual := i18n.IsBilingual(reflect.TypeFor[O]())

		huma.Register(s.api, op, func(ctx context.Context, in *I) (*response[O], error) {
			c := ctx.Value(callKey{}).(*call)
			if err := c.prepare(in); err != nil {
				return nil, c.toProblem(err)
			}
			doc, err := handler(c, in)
			if err != nil {
				return nil, c.toProblem(err)
			}

			// If the district's time zone is not Viet Nam's, a program has no use for Vietnamese unless it asks for it.
			// It gets English in both halves of a bilingual text, so that the JSON keeps its shape. A document without
			// such texts is spared the lookup of the zone and the copy.
			if isBilingual && c.lang.Known() != i18n.VI && !c.zone("").IsVietnam() {
				doc = i18n.InEnglish(doc).(O)
			}

			out := &response[O]{Status: op.DefaultStatus, Body: doc}
			// Location is for the operations that open a case. Other commands may set location too, but do not respond
			// with 201. An upload responds with 201, but sets no location.
			if c.location != "" && out.Status == http.StatusCreated {
				out.Location = apiPrefix + c.location
			}
			// base is set by answer, after a command, and by showCase for a case as it is now. The client can return it
			// in If-Match, so that its next command fails if the case has changed meanwhile.
			if c.etag != "" {
				out.ETag = strconv.Quote(c.etag)
			}
			return out, nil
		})
	}
}

// prepare narrows the client by the wire.AsOfParam that an input embeds, before its handler runs.
func (c *call) prepare(in any) error {
	p, ok := in.(interface{ AsOf() string })
	if !ok || p.AsOf() == "" {
		return nil
	}
	at, err := timetext.ParseAsOf(p.AsOf(), c.zone(c.r.PathValue("district")))
	c.client = c.client.At(at)
	return err
}

// zone returns the local time of a district or, for "", of the one that the query names, or else of
// the caller's. If it cannot be read, the request fails later, when its rights have been checked.
func (c *call) zone(district string) calendar.Zone {
	zone, _ := c.engine.Zone(c.ctx(), cmp.Or(district, c.r.URL.Query().Get("district"), c.caller.District))
	return zone
}

// rewind makes the client read a case as it was after a journal entry. Entry 0 changes nothing.
func (c *call) rewind(ref string, entry int64) {
	if entry > 0 {
		c.client = c.client.AtEntry(ref, entry)
	}
}
