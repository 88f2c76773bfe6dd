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

// publicHome is the first of the public pages, and the others lie under it.
const publicHome = "/public"

// isPublicPage reports whether a path belongs to Config.Public, or to the sign-in to those pages.
func isPublicPage(path string) bool {
	return path == publicHome || strings.HasPrefix(path, publicHome+"/") || path == "/lookup"
}

// isLookupOfOldBrowser reports whether a request is the look-up form from a browser that does not say where it was. No
// page sends a referrer, so its origin is hidden too. The form can do no more there than a link to /lookup can.
func isLookupOfOldBrowser(r *http.Request) bool {
	isFromNowhere := r.Header.Get("Origin") == "null" && r.Header.Get("Sec-Fetch-Site") == ""
	return isFromNowhere && r.Method == http.MethodPost && r.URL.Path == "/lookup"
}

// The requests of applicants that may be in progress at once. Each has bounded memory, so these numbers bound what the
// public can occupy. They are far below the connections of a server, which leaves the rest to the staff.
const (
	// maxPublicRequests is for the public pages and for receipts, which anybody on the internet can try.
	maxPublicRequests = 256
	// maxRequestsPerAddress keeps one client from taking all of those.
	maxRequestsPerAddress = 32
	// maxPortalRequests is for services, so that a flood of strangers does not shut a province's portal out.
	maxPortalRequests = 256
	// maxRequestsPerPortal keeps one service from taking all of those.
	maxRequestsPerPortal = 128
	// maxRequestsPerLogin keeps one user of a portal from taking all of that portal's.
	maxRequestsPerLogin = 32
	// maxRequestsWhenCrowded takes the place of the limit for an address or a login once a quarter of the requests are
	// in progress. So a few senders cannot take the rest.
	maxRequestsWhenCrowded = 2
)

// quota limits the requests that are in progress, in total and for each sender. It is safe for concurrent use.
type quota struct {
	maxTotal, maxPerSender int
	maxWhenCrowded         int // for each sender, from a quarter of maxTotal on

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

// take counts a request and returns true, unless a limit is reached. It never waits, because a queue would hold the
// memory and the connections that the limits are meant to save.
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

// release undoes take when the request has ended.
func (q *quota) release(sender string) {
	q.mu.Lock()
	defer q.mu.Unlock()

	q.total--
	q.bySender[sender]--
	if q.bySender[sender] == 0 {
		delete(q.bySender, sender)
	}
}

// servePublic passes a request for the public pages or the applicant's API to next, within the limits above. It never
// reads an officer's session, so no page of another site can use one here.
func (s *server) servePublic(next http.Handler, w http.ResponseWriter, r *http.Request) {
	// The body gets little time. A handler allows more for an upload, once it knows the applicant. Without a body,
	// net/http is already reading ahead on the connection, and would cancel the request when the deadline passed.
	if r.ContentLength != 0 {
		limitBodyTime(w, bodyTimeout)
		body := &watchedBody{ReadCloser: r.Body}
		r.Body = body
		defer body.abandon(w)
	}

	// A request counts against the quota of its address, unless a service, such as a portal, sends it to the API with
	// its token. The pages are for browsers, so a token is ignored there.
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

	// All users of a portal share its quota, so each of them is limited too.
	if isForPortalsUser := state.login != ""; isForPortalsUser {
		user := sender + " " + state.login
		isAdmitted = s.loginQuota.take(user)
		if !isAdmitted {
			s.rejectAsBusy(w, r)
			return
		}
		defer s.loginQuota.release(user)
	}

	// An applicant's session counts only on the pages; the API takes a token or a receipt. A server that offers
	// applicants no sign-in ignores their cookie.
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

// networkOf returns a client's address or, for IPv6, its /64 network, all of whose addresses one user controls.
// Package signin counts failures by the same rule, in a function that is no part of its interface.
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

// rejectAsBusy responds with status 503, and frees the connection. A person gets a sentence and a program a problem.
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

// watchedBody is the body of a request, and knows whether it has been read to its end.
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

// abandon leaves a second for the part of the body that the handler has not read. net/http waits for that part after
// the handler has returned, when no quota counts the request any more.
func (b *watchedBody) abandon(w http.ResponseWriter) {
	if !b.isRead {
		limitBodyTime(w, time.Second)
	}
}

// limitBodyTime sets how long the rest of a request's body may take.
func limitBodyTime(w http.ResponseWriter, limit time.Duration) {
	control := http.NewResponseController(w)
	_ = control.SetReadDeadline(time.Now().Add(limit)) // not every connection supports deadlines
}
