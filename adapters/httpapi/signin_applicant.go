package httpapi

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"net/http"
	"net/url"
	"path"

	"github.com/coreos/go-oidc/v3/oidc"
	"golang.org/x/oauth2"

	"github.com/motcua/motcua/adapters/internal/web"
	"github.com/motcua/motcua/engine/errs"
)

// applicantCookie is the suffix of the cookie that holds an applicant's session.
const applicantCookie = "-applicant"

// sampleCitizen is the login of a demo's visitors. No login from a provider equals it, as those are hexadecimal.
const sampleCitizen = "sample-citizen"

// applicantsAudience is how applicants use their provider. They share computers, so the provider is told to ask who is
// there. Otherwise its own session would sign the next person in as the one who has just signed out.
var applicantsAudience = openIDAudience{
	callbackPath: publicHome + "/sign-in/back",
	cookieSuffix: applicantCookie + "-openid",
	scopes:       []string{oidc.ScopeOpenID},
	options:      []oauth2.AuthCodeOption{oauth2.SetAuthURLParam("prompt", "login")},
}

// Login returns the id of the applicant who is signed in, for a request that the handler of [New] has passed to
// Config.Public. The id is a hash of the provider's issuer and its "sub" for that person.
func Login(ctx context.Context) (id string, ok bool) {
	state, ok := ctx.Value(requestStateKey{}).(*requestState)
	if !ok {
		return "", false
	}
	return state.login, state.login != ""
}

// mountApplicantSignIn registers the routes by which applicants sign in to the public pages, if there is a way to.
func (s *server) mountApplicantSignIn() {
	// Signing out also makes the browser forget a receipt, which it can have without any sign-in.
	s.mux.HandleFunc("POST /public/sign-out", s.signApplicantOut)
	if !s.hasApplicantSignIn() {
		return
	}

	s.mux.HandleFunc("GET /public/sign-in", s.beginApplicantSignIn)
	if s.applicantOpenID != nil {
		s.mux.HandleFunc("GET /public/sign-in/back", s.finishApplicantSignIn)
	}
}

func (s *server) hasApplicantSignIn() bool { return s.applicantOpenID != nil || s.Demo }

// identifyApplicant returns the login whose session the browser has, or "" if it has none that is valid.
func (s *server) identifyApplicant(r *http.Request) (login string, err error) {
	cookie, err := r.Cookie(web.CookieName(r, applicantCookie))
	if err != nil { // there is no such cookie
		return "", nil
	}

	login, err = s.Access.AuthenticateApplicant(r.Context(), cookie.Value)
	if errors.Is(err, errs.ErrUnauthenticated) {
		return "", nil // they can sign in again
	}
	return login, err
}

// beginApplicantSignIn redirects the browser to the provider. A demo without one signs the sample citizen in.
func (s *server) beginApplicantSignIn(w http.ResponseWriter, r *http.Request) {
	switch {
	case s.applicantOpenID != nil:
		if err := s.redirectToProvider(w, r, s.applicantOpenID); err != nil {
			s.failApplicantSignIn(w, r, err)
		}
	case s.canImpersonate(r):
		s.signApplicantIn(w, r, sampleCitizen, r.URL.Query().Get("next"))
	default:
		s.failApplicantSignIn(w, r, errors.New("the demo signs in only visitors from its own machine"))
	}
}

// finishApplicantSignIn handles the provider's callback.
func (s *server) finishApplicantSignIn(w http.ResponseWriter, r *http.Request) {
	next, idToken, err := s.verifyCallback(w, r, s.applicantOpenID)
	if err != nil {
		s.failApplicantSignIn(w, r, err)
		return
	}
	if idToken.Subject == "" { // everybody without one would share a login
		s.failApplicantSignIn(w, r, errors.New("claim sub is missing"))
		return
	}

	// A subject is unique only at its issuer. An issuer is a URL and has no space, so no two pairs give the same text.
	sum := sha256.Sum256([]byte(idToken.Issuer + " " + idToken.Subject))
	s.signApplicantIn(w, r, hex.EncodeToString(sum[:]), next)
}

// signApplicantIn replaces the browser's session by one of a login, and redirects to next if that is a public page.
func (s *server) signApplicantIn(w http.ResponseWriter, r *http.Request, login, next string) {
	if err := s.endApplicantSession(r); err != nil {
		s.failApplicantSignIn(w, r, err)
		return
	}
	secret, err := s.Access.StartApplicantSession(r.Context(), login)
	if err != nil {
		s.failApplicantSignIn(w, r, err)
		return
	}

	http.SetCookie(w, web.NewCookie(r, web.CookieName(r, applicantCookie), secret))
	http.Redirect(w, r, cmp.Or(publicPageURL(next), publicHome), http.StatusSeeOther)
}

// failApplicantSignIn logs why a sign-in has failed. The public pages tell the applicant only that it has.
func (s *server) failApplicantSignIn(w http.ResponseWriter, r *http.Request, err error) {
	s.Log.WarnContext(r.Context(), "an applicant's sign-in failed", "error", err)
	http.Redirect(w, r, publicHome+"?sign-in=failed", http.StatusSeeOther)
}

// signApplicantOut ends the session. It also drops the receipt, so that the next person at the computer finds nothing.
func (s *server) signApplicantOut(w http.ResponseWriter, r *http.Request) {
	// The cookies go first, because they must go even if the database cannot be written.
	web.ClearCookie(w, r, web.CookieName(r, applicantCookie))
	web.ClearCookie(w, r, web.CookieName(r, web.ReceiptCookie))
	if err := s.endApplicantSession(r); err != nil {
		s.writeError(w, r, err)
		return
	}
	http.Redirect(w, r, publicHome, http.StatusSeeOther)
}

// endApplicantSession ends the browser's session as an applicant, if it has one.
func (s *server) endApplicantSession(r *http.Request) error {
	cookie, err := r.Cookie(web.CookieName(r, applicantCookie))
	if err != nil { // there is no such cookie
		return nil
	}
	return s.Access.SignOutApplicant(r.Context(), cookie.Value)
}

// publicPageURL returns address if it leads to one of this server's public pages, and "" otherwise.
func publicPageURL(address string) string {
	target, err := url.Parse(localURL(address))
	if err != nil {
		return ""
	}
	if !isPublicPage(path.Clean(target.Path)) { // a browser would resolve "/public/../admin" too
		return ""
	}
	return address
}
