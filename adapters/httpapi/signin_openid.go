package httpapi

import (
	"cmp"
	"context"
	"crypto/rand"
	"crypto/subtle"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"sync"
	"time"

	"github.com/coreos/go-oidc/v3/oidc"
	"golang.org/x/oauth2"

	"github.com/motcua/motcua/adapters/internal/web"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/i18n"
)

// OpenID configures an OpenID Connect identity provider. The provider is responsible for
// any second factor. Register /sign-in/openid/back on this server as the redirect URL.
type OpenID struct {
	// Title is the label of the sign-in button, such as "Tài khoản của tỉnh".
	Title i18n.Text
	// Issuer is the provider's URL, under which it publishes its endpoints.
	Issuer       string
	ClientID     string
	ClientSecret string
	// AuthURL, TokenURL and KeysURL are the endpoints of a provider that does not publish
	// them. Set all three or none.
	AuthURL, TokenURL, KeysURL string
	// Claim names the claim that is matched against the logins in district files. The
	// default is preferred_username. An email is accepted only if the provider has verified
	// it.
	Claim string
}

// openIDClient talks to the provider. It discovers the endpoints at the first sign-in,
// so that the server can start while the provider is down.
type openIDClient struct {
	OpenID
	mu       sync.Mutex
	provider *oidc.Provider
}

// providerTimeout limits each request to the provider.
const providerTimeout = 10 * time.Second

// newOpenIDClient checks that the configuration is complete, without contacting the provider.
func newOpenIDClient(config *OpenID) (*openIDClient, error) {
	// Given endpoints replace discovery altogether, so one that is left out would never be found.
	hasAllEndpoints := config.AuthURL != "" && config.TokenURL != "" && config.KeysURL != ""
	hasAnyEndpoint := config.AuthURL != "" || config.TokenURL != "" || config.KeysURL != ""
	if config.Issuer == "" || config.ClientID == "" || (hasAnyEndpoint && !hasAllEndpoints) {
		return nil, &engine.Error{
			Kind:    engine.ErrInvalid,
			Message: i18n.T("OpenID needs Issuer, ClientID, and all or none of AuthURL, TokenURL and KeysURL"),
		}
	}

	client := &openIDClient{OpenID: *config}
	// Without endpoints, the provider stays nil until discover finds them at the first sign-in.
	if hasAllEndpoints {
		given := oidc.ProviderConfig{
			IssuerURL: config.Issuer,
			AuthURL:   config.AuthURL,
			TokenURL:  config.TokenURL,
			JWKSURL:   config.KeysURL,
		}
		client.provider = given.NewProvider(withHTTPClient(context.Background()))
	}
	return client, nil
}

// withHTTPClient makes requests to the provider use providerTimeout.
func withHTTPClient(ctx context.Context) context.Context {
	return oidc.ClientContext(ctx, &http.Client{Timeout: providerTimeout})
}

// discover returns the provider and the OAuth2 configuration for it. Unless the provider's endpoints are known, it
// fetches them from the issuer and keeps them. Besides "openid" it asks for the scope "profile", or for "email" if the
// login comes from that claim, which "profile" does not include.
func (c *openIDClient) discover(ctx context.Context, redirectURL string) (*oidc.Provider, *oauth2.Config, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.provider == nil {
		found, err := oidc.NewProvider(withHTTPClient(ctx), c.Issuer)
		if err != nil {
			return nil, nil, providerUnavailable(err)
		}
		c.provider = found
	}

	scope := "profile"
	if c.Claim == "email" {
		scope = "email"
	}
	return c.provider, &oauth2.Config{
		ClientID: c.ClientID, ClientSecret: c.ClientSecret, Endpoint: c.provider.Endpoint(),
		RedirectURL: redirectURL, Scopes: []string{oidc.ScopeOpenID, scope},
	}, nil
}

func providerUnavailable(err error) error {
	return &engine.Error{
		Kind:    engine.ErrUnavailable,
		Message: i18n.T("the identity provider is not responding"),
		Hint:    i18n.T("try again"), Err: err,
	}
}

// flowCookieSuffix is appended to the session cookie's name for the cookie that lasts
// while the user is at the provider. It holds "state/nonce/verifier/next", against which
// the callback is checked.
const flowCookieSuffix = "-openid"

// callbackURL returns the URL to which the provider redirects after signing in.
func (s *server) callbackURL(r *http.Request) string { return s.baseURL(r) + "/sign-in/openid/back" }

// beginOpenID redirects the browser to the provider.
func (s *server) beginOpenID(w http.ResponseWriter, r *http.Request) {
	_, config, err := s.openID.discover(r.Context(), s.callbackURL(r))
	if err != nil {
		s.renderSignIn(w, r, 0, signInPage{}, err)
		return
	}

	state := rand.Text()
	nonce := rand.Text()
	verifier := oauth2.GenerateVerifier()
	next := url.QueryEscape(localURL(r.URL.Query().Get("next")))
	cookie := web.NewCookie(r, web.CookieName(r, flowCookieSuffix), strings.Join([]string{state, nonce, verifier, next}, "/"))
	cookie.MaxAge = int((10 * time.Minute).Seconds())
	http.SetCookie(w, cookie)

	providerURL := config.AuthCodeURL(state, oidc.Nonce(nonce), oauth2.S256ChallengeOption(verifier))
	http.Redirect(w, r, providerURL, http.StatusSeeOther)
}

// finishOpenID handles the provider's callback and starts a session.
func (s *server) finishOpenID(w http.ResponseWriter, r *http.Request) {
	web.ClearCookie(w, r, web.CookieName(r, flowCookieSuffix))
	next, err := s.signInByCallback(w, r)
	if err != nil {
		s.Log.WarnContext(r.Context(), "sign-in through the identity provider failed", "error", err)
		s.renderSignIn(w, r, 0, signInPage{Next: next}, err)
		return
	}
	http.Redirect(w, r, s.landingURL(next), http.StatusSeeOther)
}

// signInByCallback starts a session for the officer whom the identity provider names. It returns the page to show next,
// even with an error.
func (s *server) signInByCallback(w http.ResponseWriter, r *http.Request) (next string, err error) {
	next, who, err := s.verifyCallback(r)
	if err != nil {
		return next, err
	}
	secret, who, err := s.Access.StartSession(r.Context(), who.District, who.Officer)
	if err != nil {
		return next, err
	}
	return next, s.replaceSession(w, r, secret, who)
}

// verifyCallback checks the state, exchanges the code, and returns the page to go to and
// the officer whom the provider has authenticated. Once the state is checked, it returns the page even with an error,
// so that another sign-in can still lead there.
func (s *server) verifyCallback(r *http.Request) (next string, who engine.Identity, err error) {
	flow, err := s.readOpenIDFlow(r)
	if err != nil {
		return "", engine.Identity{}, notVerified(err)
	}

	provider, config, err := s.openID.discover(r.Context(), s.callbackURL(r))
	if err != nil {
		return flow.next, engine.Identity{}, err
	}
	code := r.URL.Query().Get("code")
	tokens, err := config.Exchange(withHTTPClient(r.Context()), code, oauth2.VerifierOption(flow.verifier))
	// If the provider has refused the code, a new sign-in gets a new one. A server error says nothing about the code.
	refusal, hasAnswered := errors.AsType[*oauth2.RetrieveError](err)
	if hasAnswered && refusal.Response.StatusCode < http.StatusInternalServerError {
		return flow.next, engine.Identity{}, notVerified(err)
	}
	if err != nil {
		return flow.next, engine.Identity{}, providerUnavailable(err)
	}

	login, err := s.openID.verifyLogin(withHTTPClient(r.Context()), provider, tokens, flow.nonce)
	if err != nil {
		return flow.next, engine.Identity{}, notVerified(err)
	}

	// The provider has said who this is, so signing in again would not help. A login that does not match exactly one
	// officer is therefore denied, not unauthenticated.
	who, err = s.Access.FindByLogin(r.Context(), "", login)
	if errors.Is(err, engine.ErrUnauthenticated) {
		return flow.next, engine.Identity{}, &engine.Error{
			Kind:    engine.ErrDenied,
			Message: i18n.T("this account is not linked to an officer who holds a post here"),
			Hint:    i18n.T("ask an administrator to add it as login in the district file"),
		}
	}
	if err != nil {
		return flow.next, engine.Identity{}, err
	}
	return flow.next, who, nil
}

// openIDFlow is what beginOpenID has left in the browser's cookie for the callback.
type openIDFlow struct {
	nonce    string // the ID token must repeat it
	verifier string // of PKCE
	next     string // the page to show afterwards, or ""
}

// readOpenIDFlow returns the sign-in that this browser has begun. It fails unless the callback has that sign-in's
// state.
func (s *server) readOpenIDFlow(r *http.Request) (openIDFlow, error) {
	cookie, err := r.Cookie(web.CookieName(r, flowCookieSuffix))
	if err != nil {
		return openIDFlow{}, err
	}

	parts := strings.Split(cookie.Value, "/") // state, nonce, verifier, next
	state := r.URL.Query().Get("state")
	if len(parts) != 4 || subtle.ConstantTimeCompare([]byte(parts[0]), []byte(state)) != 1 {
		return openIDFlow{}, errors.New("the state does not match")
	}

	next, err := url.QueryUnescape(parts[3])
	if err != nil {
		return openIDFlow{}, err
	}
	return openIDFlow{nonce: parts[1], verifier: parts[2], next: localURL(next)}, nil
}

// signingAlgorithms lists all asymmetric algorithms, because providers do not always
// advertise the ones they use.
var signingAlgorithms = []string{
	oidc.RS256, oidc.RS384, oidc.RS512, oidc.PS256, oidc.PS384, oidc.PS512,
	oidc.ES256, oidc.ES384, oidc.ES512, oidc.EdDSA,
}

// verifyLogin verifies the ID token and its nonce, and returns the login that it
// contains.
func (c *openIDClient) verifyLogin(
	ctx context.Context, provider *oidc.Provider, tokens *oauth2.Token, nonce string,
) (string, error) {
	raw, _ := tokens.Extra("id_token").(string) // a missing token gives "", which Verify rejects
	verifier := provider.Verifier(&oidc.Config{ClientID: c.ClientID, SupportedSigningAlgs: signingAlgorithms})
	idToken, err := verifier.Verify(ctx, raw)
	if err != nil {
		return "", err
	}
	// Verify leaves the nonce to its caller. Without this test, a token from another sign-in would be accepted.
	if subtle.ConstantTimeCompare([]byte(idToken.Nonce), []byte(nonce)) != 1 {
		return "", errors.New("the nonce does not match")
	}

	var claims map[string]any
	if err := idToken.Claims(&claims); err != nil {
		return "", err
	}

	name := cmp.Or(c.Claim, "preferred_username")
	login, _ := claims[name].(string)
	isVerified, _ := claims["email_verified"].(bool)
	// A user may enter somebody else's address at the provider, so an unverified email identifies nobody.
	isUnverifiedEmail := name == "email" && !isVerified
	if login == "" || isUnverifiedEmail {
		return "", fmt.Errorf("claim %s is missing", name)
	}
	return login, nil
}

func notVerified(err error) error {
	return &engine.Error{
		Kind:    engine.ErrUnauthenticated,
		Message: i18n.T("the account could not be verified"),
		Hint:    i18n.T("sign in again"), Err: err,
	}
}
