package httpapi

import (
	"cmp"
	"context"
	"net/http"
	"net/url"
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

// call holds the state of one API request. The handlers of the API's operations are its methods.
type call struct {
	*server
	// client calls the engine with the caller's rights and language. It is nil in the operations for applicants, which
	// use the applicant field instead.
	client    *engine.Client
	applicant *applicant.Client
	operation *huma.Operation
	r         *http.Request
	w         http.ResponseWriter
	caller    view.Identity
	lang      i18n.Lang
	bodyTexts []inputText // the body's strings (or all of a non-JSON body), to be removed from error messages

	// Handlers set these fields to fill in the response headers.
	location string // the Location header, relative to apiPrefix
	etag     string // the ETag header, without quotes
}

func (c *call) ctx() context.Context { return c.r.Context() }

// within returns c.client restricted to the given district. If district is "", it uses the caller's own district.
func (c *call) within(district string) *engine.Client {
	return c.client.InDistrict(cmp.Or(district, c.caller.District))
}

// callKey is the context key under which a request's *call is stored.
type callKey struct{}

// beginCall is the middleware that runs before every API operation. It creates the request's [call] and stores it in
// the context for the handler. It writes an error response instead if required credentials are missing, or if
// [call.checkInput] rejects the query or body.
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

	// The API for applicants has no plain-text responses. Remove the Accept header so that it responds with JSON.
	if c.applicant != nil && s.prefersPlainText(ctx) {
		r.Header = r.Header.Clone()
		r.Header.Del("Accept")
	}

	w.Header().Set("Content-Language", string(c.lang))
	next(huma.WithValue(ctx, callKey{}, c))
}

// chooseClient creates the client through which the request's handler calls the engine. It sets c.applicant in the API
// for applicants, and c.client elsewhere. It returns an error if the caller is not authenticated and the operation is
// not public.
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
	c.client = c.engine.As(c.caller).Remote().InLanguage(c.lang)
	return nil
}

// checkInput runs the input checks that come before the huma framework's schema validation. It rejects a malformed
// query, a repeated parameter that is not a list, and a filter that would be ignored. It also buffers and checks the
// request body, unless the body is a file upload, which is streamed.
func (c *call) checkInput() error {
	query, err := url.ParseQuery(c.r.URL.RawQuery)
	if err != nil { // URL.Query would drop the parameter, and a list would then be unfiltered
		return c.invalid("query", "the query cannot be decoded; percent-encode each value, for example %s as %s and %s as %s",
			"%", "%25", ";", "%3B")
	}
	// Reject a repeated parameter, because a proxy and this server might each use a different value.
	for name, values := range query {
		if len(values) > 1 && !isListParameter(c.operation, name) {
			return c.invalid(c.safePlace("query."+name), "the parameter appears twice")
		}
	}
	if err := c.checkFilters(); err != nil {
		return err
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

// isListParameter reports whether the named parameter of op is a list that may be repeated in the query, as in
// name=a&name=b.
func isListParameter(op *huma.Operation, name string) bool {
	return slices.ContainsFunc(op.Parameters, func(param *huma.Param) bool {
		isArray := param.Schema != nil && param.Schema.Type == huma.TypeArray
		isRepeatable := param.Explode != nil && *param.Explode
		return param.Name == name && isArray && isRepeatable
	})
}

// response is the status, headers and body of a successful response, in the form that the huma framework expects from a
// handler.
type response[O any] struct {
	Status   int
	ETag     string `header:"ETag" hidden:"true"`
	Location string `header:"Location" hidden:"true"`
	Body     O
}

// handle wraps a handler for use in the operations table. The returned function registers the handler with the huma
// framework, which parses each request into an I. The handler's result becomes the response body, and its error becomes
// an RFC 9457 error response.
func handle[I, O any](handler func(*call, *I) (O, error)) func(*server, huma.Operation) {
	return func(s *server, op huma.Operation) {
		isBilingual := i18n.IsBilingual(reflect.TypeFor[O]())

		huma.Register(s.api, op, func(ctx context.Context, in *I) (*response[O], error) {
			c := ctx.Value(callKey{}).(*call)
			if err := c.applyAsOf(in); err != nil {
				return nil, c.toProblem(err)
			}
			doc, err := handler(c, in)
			if err != nil {
				return nil, c.toProblem(err)
			}

			// Some responses give each text in both Vietnamese and English. For a district outside Viet Nam (judged by
			// its time zone), put English in both fields, unless the client asked for Vietnamese. Test isBilingual
			// first, to avoid a needless lookup of the zone and a copy.
			if isBilingual && c.lang.Known() != i18n.VI && !c.zone("").IsVietnam() {
				doc = i18n.InEnglish(doc).(O)
			}

			out := &response[O]{Status: op.DefaultStatus, Body: doc}
			// Send Location only when a case has been opened. Other commands also set c.location, but their status is
			// not 201. An upload has status 201, but sets no location.
			if c.location != "" && out.Status == http.StatusCreated {
				out.Location = apiPrefix + c.location
			}
			// c.etag is set after a command, and when a case's current state is shown. The client can send the ETag
			// back in If-Match, so that its next command fails if the case has changed in the meantime.
			if c.etag != "" {
				out.ETag = strconv.Quote(c.etag)
			}
			return out, nil
		})
	}
}

// applyAsOf lets a request read data as it was at an earlier time, which the client gives in the "at" query parameter.
// If that parameter is set, applyAsOf switches c.client to that time, or returns an error if the time is malformed or
// has not come yet.
//
// input is the handler's parsed input. Only inputs that embed [wire.AsOfParam] have the "at" parameter.
func (c *call) applyAsOf(input any) error {
	p, ok := input.(interface{ AsOf() string })
	if !ok || p.AsOf() == "" {
		return nil
	}
	now, err := c.engine.Now(c.ctx())
	if err != nil {
		return err
	}
	at, err := timetext.ParsePast(p.AsOf(), c.zone(c.r.PathValue("district")), now)
	c.client = c.client.At(at)
	return err
}

// zone returns a district's time zone, for example to interpret a date in a request. If the district parameter is "",
// zone uses the district in the URL's query or, failing that, the caller's own district.
//
// zone ignores errors. If the district cannot be read, the request fails later, after the caller's rights have been
// checked.
func (c *call) zone(district string) calendar.Zone {
	zone, _ := c.engine.Zone(c.ctx(), cmp.Or(district, c.r.URL.Query().Get("district"), c.caller.District))
	return zone
}

// rewind makes the rest of the request see a case as it was in the past, just after one of its journal entries. The ref
// parameter identifies the case. Entries are numbered from 1; passing 0 keeps the present view.
func (c *call) rewind(ref string, entry int64) {
	if entry > 0 {
		c.client = c.client.AtEntry(ref, entry)
	}
}
