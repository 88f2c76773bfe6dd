package ui

import (
	"context"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/motcua/motcua/adapters/internal/web"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/signin"
	"github.com/motcua/motcua/engine/view"
)

// Request holds an HTTP request together with the signed-in user and their district. Every page handler takes one. On a
// page that needs no sign-in, User, Client, Now, UntrustedClock, Home and Cal are not set.
type Request struct {
	*Server
	W    http.ResponseWriter
	R    *http.Request
	Lang i18n.Lang
	User view.Identity
	// Client calls the engine with the user's rights and language. While the editor tests an unpublished procedure,
	// Client instead has full access to a temporary engine.
	Client         *engine.Client
	Now            time.Time
	UntrustedClock *view.UntrustedClock // nil unless the system clock has jumped
	Home           view.District        // the user's district
	Cal            *calendar.Calendar   // the calendar of Home
	Missing        view.Missing         // the districts that could not be read
	Damaged        []view.DamagedCase   // the corrupt cases that the page omits; see NoteDamaged
	// Withheld, if not nil, means that the handler must show the submitted form again instead of executing it. The
	// error says why, for example that the session had expired.
	Withheld error
}

// NewRequest returns a Request with no user. For a page that needs a sign-in, set User and call [Request.Load].
func (s *Server) NewRequest(w http.ResponseWriter, r *http.Request) *Request {
	return &Request{Server: s, W: w, R: r.WithContext(signin.BeginRequest(r.Context())), Lang: web.PageLanguage(r)}
}

// Load sets the fields that every signed-in page needs: Client, Now, UntrustedClock, Home and Cal. User must already be
// set.
func (req *Request) Load() (err error) {
	req.Client = req.Engine.As(req.User).Remote().InLanguage(req.Lang)

	if req.Now, err = req.Engine.Now(req.Ctx()); err != nil {
		return err
	}
	if req.UntrustedClock, err = admin.UntrustedClock(req.Ctx(), req.Engine); err != nil {
		return err
	}

	if req.Home, err = req.Client.District(req.Ctx()); err != nil {
		return err
	}
	req.Cal, err = req.Client.Calendar(req.Ctx(), "")
	return err
}

// Ctx returns the context of the request.
func (req *Request) Ctx() context.Context { return req.R.Context() }

// Tr translates msg into the user's language, and formats it with args.
func (req *Request) Tr(msg i18n.Msg, args ...any) string { return Tr(req.Lang, msg, args...) }

// Render executes the named template with model, and sends the result as the response. Nothing is sent if the template
// fails.
func (req *Request) Render(status int, name string, model any) error {
	return req.Templates.Respond(req.W, req.R, status, name, req.Lang, model)
}

// Redirect sends the browser to another URL with 303 See Other. It always returns nil, so that a handler can end with
// return req.Redirect(url).
func (req *Request) Redirect(to string) error {
	http.Redirect(req.W, req.R, to, http.StatusSeeOther)
	return nil
}

// Remember stores value in a cookie that [Request.Recall] reads only for the same user. The cookie must be one that
// [web.ForgetOfficer] deletes.
func (req *Request) Remember(name, path, value string) {
	web.SetCookie(req.W, name, req.cookiePrefix()+value, path, web.AboutAYear)
}

// Recall returns the value that [Request.Remember] has stored for the user, or "".
func (req *Request) Recall(name string) string {
	cookie, err := req.R.Cookie(name)
	if err != nil {
		return ""
	}
	value, isOwn := strings.CutPrefix(cookie.Value, req.cookiePrefix())
	if !isOwn {
		return ""
	}
	return value
}

func (req *Request) cookiePrefix() string { return string(web.OfficerPerson(req.User)) + "@" }

// NoteDamaged records in req.Damaged that a query had to skip some corrupt cases, so that the page can warn about them.
// It avoids duplicates, because several queries for one page may skip the same case.
//
// Equal elements within one call are all kept. They are different confidential cases, which look alike because their
// case numbers are hidden.
func (req *Request) NoteDamaged(damaged []view.DamagedCase) {
	unmatched := slices.Clone(req.Damaged)
	for _, c := range damaged {
		if i := slices.Index(unmatched, c); i >= 0 {
			unmatched = slices.Delete(unmatched, i, i+1)
		} else {
			req.Damaged = append(req.Damaged, c)
		}
	}
}
