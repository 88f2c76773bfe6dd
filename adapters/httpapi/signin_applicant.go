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

	"github.com/motcua/motcua/adapters/internal/web"
	"github.com/motcua/motcua/engine/errs"
)

// applicantCookie is the name suffix of the cookie that holds an applicant's session.
const applicantCookie = "-applicant"

// sampleCitizen is the applicant ID that visitors get in demo mode. It cannot collide with an ID that is derived from
// an identity provider, because those IDs are hexadecimal.
const sampleCitizen = "sample-citizen"

// applicantsAudience holds the OpenID Connect settings for applicants.
var applicantsAudience = openIDAudience{
	callbackPath: publicHome + "/sign-in/back",
	cookieSuffix: applicantCookie + "-openid",
	scopes:       []string{oidc.ScopeOpenID},
}

// Login returns the ID of the applicant who is signed in, and reports false if there is none. The handler in
// [Config.Public] calls it with a request's context. The ID is a hash of the "iss" and "sub" claims from the
// applicant's OpenID Connect provider.
func Login(ctx context.Context) (id string, ok bool) {
	state, ok := ctx.Value(requestStateKey{}).(*requestState)
	if !ok {
		return "", false
	}
	return state.login, state.login != ""
}

// mountApplicantSignIn registers the routes with which applicants sign in to and out of the public pages. The sign-in
// routes exist only if applicants have an identity provider, or in demo mode.
func (s *server) mountApplicantSignIn() {
	// Always offer sign-out. An applicant can view a case without signing in, by entering the code from their receipt,
	// and signing out makes the browser forget that code.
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

// identifyApplicant returns the ID of the applicant whose session cookie came with the request. If the cookie is
// missing or the session is invalid, it returns "" and no error.
func (s *server) identifyApplicant(r *http.Request) (login string, err error) {
	cookie, err := r.Cookie(web.CookieName(r, applicantCookie))
	if err != nil { // there is no such cookie
		return "", nil
	}

	login, err = s.Access.AuthenticateApplicant(r.Context(), cookie.Value)
	if errors.Is(err, errs.ErrUnauthenticated) {
		return "", nil // the session has expired or is unknown; the applicant can sign in again
	}
	return login, err
}

// beginApplicantSignIn starts an applicant's sign-in by redirecting the browser to the OpenID Connect provider. In demo
// mode without a provider, it signs a local visitor in as a sample applicant instead.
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

// finishApplicantSignIn handles an applicant's return from the OpenID Connect provider. It verifies the ID token and
// starts a session. The applicant's ID is a hash of the token's issuer and subject.
func (s *server) finishApplicantSignIn(w http.ResponseWriter, r *http.Request) {
	next, idToken, err := s.verifyCallback(w, r, s.applicantOpenID)
	if err != nil {
		s.failApplicantSignIn(w, r, err)
		return
	}
	if idToken.Subject == "" { // otherwise all applicants without a subject would share one ID
		s.failApplicantSignIn(w, r, errors.New("claim sub is missing"))
		return
	}

	// Include the issuer, because a subject is unique only within its issuer. An issuer is a URL without spaces, so
	// different pairs never give the same text.
	sum := sha256.Sum256([]byte(idToken.Issuer + " " + idToken.Subject))
	s.signApplicantIn(w, r, hex.EncodeToString(sum[:]), next)
}

// signApplicantIn starts a session for the applicant with the given ID, and ends any earlier applicant session in this
// browser. It also makes the browser forget any receipt, which the previous person may have looked up.
//
// It then redirects the browser to the given URL if that is a page for applicants, and to the applicants' home page
// otherwise.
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
	web.ClearCookie(w, r, web.CookieName(r, web.ReceiptCookie))
	http.Redirect(w, r, cmp.Or(publicPageURL(next), publicHome), http.StatusSeeOther)
}

// failApplicantSignIn logs why an applicant's sign-in failed, and redirects to the applicants' home page. That page
// reports the failure, but not the reason.
func (s *server) failApplicantSignIn(w http.ResponseWriter, r *http.Request, err error) {
	s.Log.WarnContext(r.Context(), "an applicant's sign-in failed", "error", err)
	http.Redirect(w, r, publicHome+"?sign-in=failed", http.StatusSeeOther)
}

// signApplicantOut ends an applicant's session, and redirects to the applicants' home page.
//
// An applicant can also view a case without a session, by entering the code from their receipt. A cookie remembers that
// code. signApplicantOut clears this cookie too, so that the next person at the computer cannot view the case.
func (s *server) signApplicantOut(w http.ResponseWriter, r *http.Request) {
	// Clear the cookies first, so that they are removed even if the database cannot be written.
	web.ClearCookie(w, r, web.CookieName(r, applicantCookie))
	web.ClearCookie(w, r, web.CookieName(r, web.ReceiptCookie))
	if err := s.endApplicantSession(r); err != nil {
		s.writeError(w, r, err)
		return
	}
	http.Redirect(w, r, publicHome, http.StatusSeeOther)
}

// endApplicantSession ends the applicant's session that the request's cookie identifies, if any. It does not clear the
// cookie.
func (s *server) endApplicantSession(r *http.Request) error {
	cookie, err := r.Cookie(web.CookieName(r, applicantCookie))
	if err != nil { // there is no such cookie
		return nil
	}
	return s.Access.SignOutApplicant(r.Context(), cookie.Value)
}

// publicPageURL returns address if it is one of this server's pages for applicants, and "" otherwise. It is used to
// check the redirect target after an applicant has signed in.
func publicPageURL(address string) string {
	target, err := url.Parse(localURL(address))
	if err != nil {
		return ""
	}
	// Clean the path, because a browser would resolve "/public/../admin" to "/admin".
	if !isPublicPage(path.Clean(target.Path)) {
		return ""
	}
	return address
}
