package public

import (
	"context"
	"net/http"
	"net/url"

	"github.com/motcua/motcua/adapters/internal/web"
	"github.com/motcua/motcua/engine/applicant"
	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
)

// request holds the state of one HTTP request. The page handlers are its methods.
type request struct {
	*server
	w    http.ResponseWriter
	r    *http.Request
	lang i18n.Lang
	// login is the engine client that acts for the visitor. If the visitor has not signed in, the client can only read
	// public information: the districts and their procedures.
	login      *applicant.Client
	isSignedIn bool
}

func (s *server) newRequest(w http.ResponseWriter, r *http.Request) *request {
	req := &request{server: s, w: w, r: r, lang: web.PageLanguage(r)}

	var id string
	if s.Login != nil {
		id, req.isSignedIn = s.Login(r.Context())
	}
	if req.isSignedIn {
		req.r = web.WithPerson(r, web.NewPerson("applicant", id))
	} else if held, ok := req.rememberedReceipt(); ok {
		req.r = web.WithPerson(r, web.NewPerson("receipt", held.Number))
	}

	pages := &view.Service{Name: auth.PublicPages, ForApplicants: true}
	req.login = applicant.WithLogin(s.engine, pages, id).InLanguage(req.lang)
	return req
}

func (req *request) ctx() context.Context { return req.r.Context() }

func (req *request) tr(msg i18n.Msg, args ...any) string { return msg.In(req.lang, args...) }

// render executes the named template with model, and sends the result with the given HTTP status. If the template
// fails, nothing is sent.
func (req *request) render(status int, name string, model any) error {
	return templates.Respond(req.w, req.r, status, name, req.lang, model)
}

// redirect responds with 303 See Other. It always returns nil, so that a handler can end with "return
// req.redirect(...)".
func (req *request) redirect(to string) error {
	http.Redirect(req.w, req.r, to, http.StatusSeeOther)
	return nil
}

// signInURL returns the URL of the applicants' sign-in page. next is the page to return to afterwards.
func signInURL(next string) string { return "/public/sign-in?next=" + url.QueryEscape(next) }

func districtURL(district string) string { return "/public/districts/" + url.PathEscape(district) }

func offerURL(district, procedure string) string {
	return districtURL(district) + "/offers/" + url.PathEscape(procedure)
}

func caseURL(number string) string { return "/public/cases/" + url.PathEscape(number) }
