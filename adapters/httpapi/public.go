package httpapi

import (
	"errors"
	"io"
	"net/http"
	"net/netip"
	"strings"
	"sync"
	"time"

	"github.com/motcua/motcua/adapters/internal/web"
	"github.com/motcua/motcua/engine/i18n"
)

// publicHome is the home page for applicants. Their other pages, except /lookup, are under this path.
const publicHome = "/public"

// isPublicPage reports whether path is one of the pages for applicants, including their sign-in routes.
func isPublicPage(path string) bool {
	return path == publicHome || strings.HasPrefix(path, publicHome+"/") || path == "/lookup"
}

// isLookupOfOldBrowser reports whether r may be the public form for looking up a case, posted by an old browser. Such a
// request is exempt from the cross-origin check, which it would always fail. An old browser sends no Sec-Fetch-Site
// header, and the server's no-referrer policy makes its Origin "null".
//
// The exemption is safe, because the form can do no more than a link to /lookup can.
func isLookupOfOldBrowser(r *http.Request) bool {
	isFromNowhere := r.Header.Get("Origin") == "null" && r.Header.Get("Sec-Fetch-Site") == ""
	return isFromNowhere && r.Method == http.MethodPost && r.URL.Path == "/lookup"
}

// Limits on concurrent requests from applicants. Each request uses a bounded amount of memory, so these limits bound
// the memory that the public can occupy. They are far below the number of connections that a server can handle, which
// leaves room for officers.
const (
	// maxPublicRequests is the total for requests without a token, which anybody on the internet can send.
	maxPublicRequests = 256
	// maxRequestsPerAddress is one client address's share of maxPublicRequests.
	maxRequestsPerAddress = 32
	// maxPortalRequests is the total for portals, which are external programs with a token. It is separate so that a
	// flood of anonymous requests cannot shut portals out.
	maxPortalRequests = 256
	// maxRequestsPerPortal is one portal's share of maxPortalRequests.
	maxRequestsPerPortal = 128
	// maxRequestsPerLogin is one applicant's share of a portal's requests.
	maxRequestsPerLogin = 32
	// maxRequestsWhenCrowded replaces the limit per address or per applicant once a quarter of the total is in use, so
	// that a few senders cannot take the rest.
	maxRequestsWhenCrowded = 2
)

// quota limits the number of concurrent requests, both in total and for each sender. It is safe for concurrent use.
type quota struct {
	maxTotal, maxPerSender int
	maxWhenCrowded         int // replaces maxPerSender while at least a quarter of maxTotal is in use

	mu       sync.Mutex
	total    int
	bySender map[string]int
}

func newQuota(maxTotal, maxPerSender, maxWhenCrowded int) *quota {
	return &quota{
		maxTotal:       maxTotal,
		maxPerSender:   maxPerSender,
		maxWhenCrowded: maxWhenCrowded,
		bySender:       map[string]int{},
	}
}

// take reserves a slot for a request from sender, and reports false if the total limit or the sender's limit has been
// reached. After a successful take, the caller must call release when the request ends.
//
// take never waits, because queued requests would hold the memory and connections that the limits are meant to save.
func (q *quota) take(sender string) bool {
	q.mu.Lock()
	defer q.mu.Unlock()

	share := q.maxPerSender
	if q.total >= q.maxTotal/4 {
		share = q.maxWhenCrowded
	}
	if q.total == q.maxTotal || q.bySender[sender] >= share {
		return false
	}
	q.total++
	q.bySender[sender]++
	return true
}

// release frees the slot that take reserved for a request from sender.
func (q *quota) release(sender string) {
	q.mu.Lock()
	defer q.mu.Unlock()

	q.total--
	q.bySender[sender]--
	if q.bySender[sender] == 0 {
		delete(q.bySender, sender)
	}
}

// servePublic is the middleware for the pages and the API that applicants use. It identifies the caller, who may be an
// applicant or a portal (an external program that acts for applicants). It also limits concurrent requests, and
// responds with status 503 if there are too many.
//
// It never reads an officer's session cookie, so a page of another site cannot use that session through these routes.
func (s *server) servePublic(next http.Handler, w http.ResponseWriter, r *http.Request) {
	// Give the client little time to send a body. A handler allows more for an upload, once it has identified the
	// applicant. Set no deadline if there is no body: net/http is then already reading ahead on the connection, and
	// would cancel the request when the deadline passed.
	if r.ContentLength != 0 {
		limitBodyTime(w, bodyTimeout)
		body := &watchedBody{ReadCloser: r.Body}
		r.Body = body
		defer body.abandon(w)
	}

	// Count the request against the quota of its IP address, unless it is an API request with a portal's token. The
	// pages are for browsers, so a token is ignored there.
	state := stateOf(r)
	limits := s.publicQuota
	sender := networkOf(r.RemoteAddr)
	if secret, hasToken := bearerToken(r); hasToken && isAPI(r) {
		if err := s.identifyPortal(r, secret); err != nil {
			s.writeError(w, r, err)
			return
		}
		limits = s.portalQuota
		sender = state.caller.Service.Name
	}

	isAdmitted := limits.take(sender)
	if !isAdmitted {
		s.rejectAsBusy(w, r)
		return
	}
	defer limits.release(sender)

	// All users of a portal share the portal's quota, so limit each user too.
	if isForPortalsUser := state.login != ""; isForPortalsUser {
		user := sender + " " + state.login
		isAdmitted = s.loginQuota.take(user)
		if !isAdmitted {
			s.rejectAsBusy(w, r)
			return
		}
		defer s.loginQuota.release(user)
	}

	// An applicant's session cookie is valid only on the pages, because the API has its own credentials. Ignore the
	// cookie if this server offers applicants no sign-in.
	if !isAPI(r) && s.hasApplicantSignIn() {
		var err error
		state.login, err = s.identifyApplicant(r)
		if err != nil {
			s.writeError(w, r, err)
			return
		}
	}
	next.ServeHTTP(w, r)
}

// networkOf returns the key under which a client's concurrent requests are counted and limited. For IPv4, the key is
// the client's address. For IPv6, it is the /64 network, because one user usually controls all of its addresses.
// Package signin groups failed sign-ins by the same rule.
func networkOf(client string) string {
	address, err := netip.ParseAddr(client)
	if err != nil { // a Unix socket, for example
		return client
	}
	if address.Is4() {
		return client
	}
	return netip.PrefixFrom(address, 64).Masked().String()
}

// rejectAsBusy responds with status 503 and closes the connection. It is called when too many requests from applicants
// are in progress. An API request gets a JSON error, and a request for a page gets plain text.
func (s *server) rejectAsBusy(w http.ResponseWriter, r *http.Request) {
	busy := i18n.T("The server is busy. Please try again in a moment.")
	w.Header().Set("Connection", "close")

	if !isAPI(r) {
		http.Error(w, busy.In(web.PageLanguage(r)), http.StatusServiceUnavailable)
		return
	}
	lang := web.Language(r)
	problem := newProblem(web.CodeUnavailable, lang)
	problem.Detail = busy.In(lang)
	s.writeError(w, r, problem)
}

// watchedBody wraps a request body, and records whether it has been read to the end.
type watchedBody struct {
	io.ReadCloser
	isRead bool
}

func (b *watchedBody) Read(p []byte) (int, error) {
	n, err := b.ReadCloser.Read(p)
	if errors.Is(err, io.EOF) {
		b.isRead = true
	}
	return n, err
}

// abandon limits the wait for a request body that the handler did not finish reading. Call it after the handler has
// returned. The client then has one more second to send the rest.
//
// Without this deadline, net/http would keep waiting for a slow client, whose request no longer counts against any
// concurrency limit.
func (b *watchedBody) abandon(w http.ResponseWriter) {
	if !b.isRead {
		limitBodyTime(w, time.Second)
	}
}

// limitBodyTime sets a deadline for reading the rest of the request body. The limit is counted from now.
func limitBodyTime(w http.ResponseWriter, limit time.Duration) {
	control := http.NewResponseController(w)
	_ = control.SetReadDeadline(time.Now().Add(limit)) // not every connection supports deadlines
}
