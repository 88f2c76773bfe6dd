package web

import (
	"context"
	"log/slog"
	"regexp"

	"github.com/motcua/motcua/engine/i18n"
)

// Request is what the outermost middleware knows of a request.
type Request struct {
	// ID names the request in the log and in its response.
	ID string
	// Base is the path under which browsers see the server, such as "/motcua", or "". Handlers and
	// templates write paths without it.
	Base string
	// IsSecure reports whether the browser used HTTPS, directly or through a proxy.
	IsSecure bool
	// Language is the server's, for a request that asks for none.
	Language i18n.Lang
}

type requestKey struct{}

// WithRequest returns a context for [RequestOf].
func WithRequest(ctx context.Context, r Request) context.Context {
	return context.WithValue(ctx, requestKey{}, r)
}

// RequestOf returns the request of a context, or the zero Request.
func RequestOf(ctx context.Context) Request {
	r, _ := ctx.Value(requestKey{}).(Request)
	return r
}

// rootLink matches an attribute whose value is a path from the root, up to its slash. Text that
// people wrote cannot match, because templates escape its quotes.
var rootLink = regexp.MustCompile(`(\s(?:href|src|action|formaction|data-check|data-address)=")(/[^/])`)

// Rebase returns a page whose links lead to paths under Base.
func (r Request) Rebase(page []byte) []byte {
	if r.Base == "" {
		return page
	}
	return rootLink.ReplaceAll(page, []byte("${1}"+r.Base+"${2}"))
}

// Logger returns a logger that adds request_id to the records of a request. With nil, it logs
// nothing.
func Logger(log *slog.Logger) *slog.Logger {
	if log == nil {
		return slog.New(slog.DiscardHandler)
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

// SignedInParameter marks the first request for "/" after a sign-in. The web UI redirects it to the user's home page.
const SignedInParameter = "signed-in"

// UnattendedHeader marks a request that a page sends by itself, which does not keep a session alive.
const UnattendedHeader = "Motcua-Unattended"
