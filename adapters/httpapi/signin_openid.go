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

// officersAudience returns how officers use a provider whose claim of that name is their login.
func officersAudience(claim string) openIDAudience {
	scope := "profile"
	if claim == "email" { // "profile" does not include it
		scope = "email"
	}
	return openIDAudience{
		callbackPath: "/sign-in/openid/back",
		cookieSuffix: "-openid",
		scopes:       []string{oidc.ScopeOpenID, scope},
	}
}

// beginOpenID redirects an officer's browser to the provider.
func (s *server) beginOpenID(w http.ResponseWriter, r *http.Request) {
	if err := s.redirectToProvider(w, r, s.openID); err != nil {
		s.renderSignIn(w, r, 0, signInPage{}, err)
	}
}

// finishOpenID handles the provider's callback and starts an officer's session.
func (s *server) finishOpenID(w http.ResponseWriter, r *http.Request) {
	next, err := s.signInByCallback(w, r)
	if err != nil {
		s.Log.WarnContext(r.Context(), "sign-in through the identity provider failed", "error", err)
		s.renderSignIn(w, r, 0, signInPage{Next: next}, err)
		return
	}
	http.Redirect(w, r, s.landingURL(next), http.StatusSeeOther)
}

// signInByCallback starts a session for the officer whom the identity provider names. It returns the page to show next,
// if verifyCallback has found one, even with an error.
func (s *server) signInByCallback(w http.ResponseWriter, r *http.Request) (next string, err error) {
	next, idToken, err := s.verifyCallback(w, r, s.openID)
	if err != nil {
		return next, err
	}
	login, err := loginIn(idToken, cmp.Or(s.openID.Claim, "preferred_username"))
	if err != nil {
		return next, notVerified(err)
	}

	// The provider has said who this is, so signing in again would not help. A login that does not match exactly one
	// officer is therefore denied, not unauthenticated.
	who, err := s.Access.FindByLogin(r.Context(), "", login)
	if errors.Is(err, errs.ErrUnauthenticated) {
		return next, &errs.Error{
			Kind:    errs.ErrDenied,
			Message: i18n.T("this login is not linked to any current officer"),
			Hint:    i18n.T("ask an administrator to enter it as your «login» in the district file"),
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

// loginIn returns the login in a claim of an ID token.
func loginIn(idToken *oidc.IDToken, claim string) (string, error) {
	var claims map[string]any
	if err := idToken.Claims(&claims); err != nil {
		return "", err
	}

	login, _ := claims[claim].(string)
	isVerified, _ := claims["email_verified"].(bool)
	// A user may enter somebody else's address at the provider, so an unverified email identifies nobody.
	isUnverifiedEmail := claim == "email" && !isVerified
	if login == "" || isUnverifiedEmail {
		return "", fmt.Errorf("claim %s is missing", claim)
	}
	return login, nil
}
