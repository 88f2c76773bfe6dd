package ui

import (
	"context"
	"net/http"
	"slices"
	"time"

	"github.com/motcua/motcua/adapters/internal/web"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/auth/signin"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
)

// Request is one request for a page. Every handler takes one. On a page that needs no
// sign-in, User, Client, Now, UntrustedClock, Home and Cal are not set.
type Request struct {
	*Server
	W    http.ResponseWriter
	R    *http.Request
	Lang i18n.Lang
	User view.Identity
	// Client asks as the user, in their language. In a trial run it is the trial's operator.
	Client         *engine.Client
	Now            time.Time
	UntrustedClock *view.UntrustedClock // nil unless the clock is in doubt
	Home           view.District        // the user's district
	Cal            *calendar.Calendar   // of Home
	Missing        view.Missing         // the districts that the page lacks
	Damaged        []view.DamagedCase   // the cases that the page lacks; see NoteDamaged
	// Withheld, if not nil, is why the posted form is shown again instead of being executed.
	Withheld error
}

// NewRequest returns a request without a user. For a page that needs one, set User and call [Request.Load].
func (s *Server) NewRequest(w http.ResponseWriter, r *http.Request) *Request {
	return &Request{Server: s, W: w, R: r.WithContext(signin.BeginRequest(r.Context())), Lang: web.PageLanguage(r)}
}

// Load reads what every signed-in page needs.
func (req *Request) Load() (err error) {
	req.Client = req.Engine.As(req.User).InLanguage(req.Lang)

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

// Tr formats a message in the language of the page.
func (req *Request) Tr(msg i18n.Msg, args ...any) string { return Tr(req.Lang, msg, args...) }

// Render responds with a page. Nothing is sent if the template fails.
func (req *Request) Render(status int, name string, model any) error {
	return req.Templates.Respond(req.W, req.R, status, name, req.Lang, model)
}

// Redirect sends the browser to another page. It returns nil, so that a handler can end with it.
func (req *Request) Redirect(to string) error {
	http.Redirect(req.W, req.R, to, http.StatusSeeOther)
	return nil
}

// AboutTwelveDays is the lifetime of a cookie, in seconds.
const AboutTwelveDays = 1 << 20

// NoteDamaged adds to the damaged cases that the page lacks. Several queries of a page may meet the same case. Those
// without a number cannot be told apart, so a district gets as many of them as any one query has met.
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
