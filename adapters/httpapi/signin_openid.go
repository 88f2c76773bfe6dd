package httpapi

import (
	"cmp"
	"errors"
	"fmt"
	"net/http"

	"github.com/coreos/go-oidc/v3/oidc"

	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
)

// officersAudience returns the OpenID Connect settings for officers. claim names the field of the ID token that
// identifies an officer, such as "email". It determines which scope to request from the provider.
func officersAudience(claim string) openIDAudience {
	scope := "profile"
	if claim == "email" { // the "profile" scope does not include the email claim
		scope = "email"
	}
	return openIDAudience{
		callbackPath: "/sign-in/openid/back",
		cookieSuffix: "-openid",
		scopes:       []string{oidc.ScopeOpenID, scope},
	}
}

// beginOpenID starts an officer's sign-in by redirecting the browser to the OpenID Connect provider.
func (s *server) beginOpenID(w http.ResponseWriter, r *http.Request) {
	if err := s.redirectToProvider(w, r, s.openID); err != nil {
		s.renderSignIn(w, r, 0, signInPage{}, err)
	}
}

// finishOpenID handles an officer's return from the OpenID Connect provider. On success, it starts a session and
// redirects the browser. Otherwise it logs the error and shows it on the sign-in page.
func (s *server) finishOpenID(w http.ResponseWriter, r *http.Request) {
	next, err := s.signInByCallback(w, r)
	if err != nil {
		s.Log.WarnContext(r.Context(), "sign-in through the identity provider failed", "error", err)
		s.renderSignIn(w, r, 0, signInPage{Next: next}, err)
		return
	}
	http.Redirect(w, r, s.landingURL(next), http.StatusSeeOther)
}

// signInByCallback verifies the callback from an OpenID Connect provider, and signs in the officer whose login is in
// the ID token. It returns the page that the officer originally asked for, or "". The page may be returned even with an
// error, so that a second attempt can still lead there.
func (s *server) signInByCallback(w http.ResponseWriter, r *http.Request) (next string, err error) {
	next, idToken, err := s.verifyCallback(w, r, s.openID)
	if err != nil {
		return next, err
	}
	login, err := loginIn(idToken, cmp.Or(s.openID.Claim, "preferred_username"))
	if err != nil {
		return next, notVerified(err)
	}

	find := s.Access.FindByLogin
	if s.openID.Claim == "sub" {
		find = s.Access.FindBySubject
	}
	// If the login does not match exactly one officer, return ErrDenied rather than ErrUnauthenticated. The provider
	// has already authenticated the person, so signing in again would not help.
	who, err := find(r.Context(), "", login)
	if errors.Is(err, errs.ErrUnauthenticated) {
		return next, &errs.Error{
			Kind:    errs.ErrDenied,
			Message: i18n.T("this login is not linked to any current officer"),
			Hint:    i18n.T("ask an administrator to add the account that you signed in with to the district file, as your “login”"),
		}
	}
	if err != nil {
		return next, err
	}

	secret, who, err := s.Access.StartSession(r.Context(), who.District, who.Officer)
	if err != nil {
		return next, err
	}
	return next, s.replaceSession(w, r, secret, who)
}

// loginIn returns an officer's login from the named claim of an OpenID Connect ID token. It returns an error if the
// claim is missing or empty, or if it is an email address that the provider has not verified.
func loginIn(idToken *oidc.IDToken, claim string) (string, error) {
	var claims map[string]any
	if err := idToken.Claims(&claims); err != nil {
		return "", err
	}

	login, _ := claims[claim].(string)
	if login == "" {
		return "", fmt.Errorf("the ID token has no claim %s", claim)
	}

	// Reject an unverified email, because a user could have entered somebody else's address at the provider.
	if isVerified, _ := claims["email_verified"].(bool); claim == "email" && !isVerified {
		return "", errors.New("the provider has not verified the e-mail address: the claim email_verified is not true")
	}
	return login, nil
}
