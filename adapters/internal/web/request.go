package web

import (
	"context"
	"log/slog"
	"net/http"
	"regexp"

	"github.com/motcua/motcua/engine/i18n"
)

// Request holds the per-request data that the outermost middleware stores in the context. Handlers retrieve it with
// [RequestOf].
type Request struct {
	// ID identifies the request in log records and in the response.
	ID string
	// Base is the path prefix under which browsers reach the server, such as "/motcua", or "". Handlers and templates
	// write paths without this prefix.
	Base string
	// IsSecure reports whether the browser used HTTPS, directly or through a proxy.
	IsSecure bool
	// Language returns the language for a request that states no preference.
	Language func(*http.Request) i18n.Lang
	// Person identifies the person to whom the pages are shown; see [WithPerson].
	Person Person
}

type requestKey struct{}

// WithRequest returns a copy of ctx that carries r. Use [RequestOf] to retrieve r.
func WithRequest(ctx context.Context, r Request) context.Context {
	return context.WithValue(ctx, requestKey{}, r)
}

// RequestOf returns the Request that [WithRequest] stored in ctx, or the zero Request if ctx has no such value.
func RequestOf(ctx context.Context) Request {
	r, _ := ctx.Value(requestKey{}).(Request)
	return r
}

// rootLink matches the start of an HTML attribute that holds an absolute path, such as href="/cases". [Request.Rebase]
// inserts the server's path prefix, such as "/motcua", between the two capture groups. User input cannot match, because
// templates escape its quotes.
var rootLink = regexp.MustCompile(`(\s(?:href|src|action|formaction|data-check|data-address|data-home)=")(/[^/])`)

// Rebase prefixes r.Base to the absolute paths in the links of an HTML page, for a server that runs under a path
// prefix. For example, href="/cases" becomes href="/motcua/cases". If r.Base is "", the page is returned unchanged.
func (r Request) Rebase(page []byte) []byte {
	if r.Base == "" {
		return page
	}
	return rootLink.ReplaceAll(page, []byte("${1}"+r.Base+"${2}"))
}

// Logger wraps log so that each record that is logged with a request's context gets a request_id attribute. If log is
// nil, Logger wraps [slog.Default].
func Logger(log *slog.Logger) *slog.Logger {
	if log == nil {
		log = slog.Default()
	}
	return slog.New(requestHandler{log.Handler()})
}

type requestHandler struct{ slog.Handler }

func (h requestHandler) Handle(ctx context.Context, record slog.Record) error {
	if id := RequestOf(ctx).ID; id != "" {
		record = record.Clone()
		record.AddAttrs(slog.String("request_id", id))
	}
	return h.Handler.Handle(ctx, record)
}

func (h requestHandler) WithAttrs(attrs []slog.Attr) slog.Handler {
	return requestHandler{h.Handler.WithAttrs(attrs)}
}

func (h requestHandler) WithGroup(name string) slog.Handler {
	return requestHandler{h.Handler.WithGroup(name)}
}

// SignedInParameter is the query parameter that marks the redirect to "/" after a sign-in. When the web UI sees it, it
// sends the user on to their home page.
const SignedInParameter = "signed-in"

// UnattendedHeader is the HTTP header that marks a request made without user action, such as a page's automatic
// refresh. Such requests do not extend the user's session.
const UnattendedHeader = "Motcua-Unattended"
