package httpapi

import (
	"context"
	"crypto/rand"
	"crypto/subtle"
	"errors"
	"net/http"
	"net/url"
	"strings"
	"sync/atomic"
	"time"

	"github.com/coreos/go-oidc/v3/oidc"
	"golang.org/x/oauth2"

	"github.com/motcua/motcua/adapters/internal/web"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
)

// OpenID configures an OpenID Connect identity provider. The provider is responsible for any second factor. As the
// redirect URL, register /sign-in/openid/back on this server for officers, and /public/sign-in/back for applicants.
type OpenID struct {
	// Title is the label of the officers' sign-in button, such as "Tài khoản của tỉnh".
	Title i18n.Text
	// Issuer is the provider's URL, under which it publishes its endpoints.
	Issuer string
	// ClientID and ClientSecret are what the provider has issued to this server.
	ClientID, ClientSecret string
	// AuthURL, TokenURL and KeysURL are the endpoints of a provider that does not publish
	// them. Set all three or none.
	AuthURL, TokenURL, KeysURL string
	// Claim names the claim that is matched against the logins in district files. The
	// default is preferred_username. An email is accepted only if the provider has verified
	// it. Applicants are known by the claim sub instead.
	Claim string
}

// openIDAudience is what differs between the sign-in of officers and that of applicants.
type openIDAudience struct {
	// callbackPath is where the provider sends the browser back to.
	callbackPath string
	// cookieSuffix names the cookie that lasts while the user is at the provider. It holds
	// "state/nonce/verifier/next", against which the callback is checked.
	cookieSuffix string
	scopes       []string
	// options are further parameters of the request for authorisation.
	options []oauth2.AuthCodeOption
}

// openIDClient talks to the provider. It discovers the endpoints at the first sign-in,
// so that the server can start while the provider is down.
type openIDClient struct {
	OpenID
	openIDAudience
	provider atomic.Pointer[oidc.Provider]
}

// providerTimeout limits each request to the provider.
const providerTimeout = 10 * time.Second

// newOpenIDClient checks that the configuration is complete, without contacting the provider.
func newOpenIDClient(config *OpenID, audience openIDAudience) (*openIDClient, error) {
	// Given endpoints replace discovery altogether, so one that is left out would never be found. Issuer and ClientID
	// are needed either way, because an ID token is verified against them.
	hasAllEndpoints := config.AuthURL != "" && config.TokenURL != "" && config.KeysURL != ""
	hasAnyEndpoint := config.AuthURL != "" || config.TokenURL != "" || config.KeysURL != ""
	if config.Issuer == "" || config.ClientID == "" || (hasAnyEndpoint && !hasAllEndpoints) {
		return nil, &errs.Error{
			Kind:    errs.ErrInvalid,
			Message: i18n.T("OpenID needs Issuer, ClientID, and all or none of AuthURL, TokenURL and KeysURL"),
		}
	}

	client := &openIDClient{OpenID: *config, openIDAudience: audience}
	// Without endpoints, the provider stays nil until discover finds them at the first sign-in.
	if hasAllEndpoints {
		given := oidc.ProviderConfig{
			IssuerURL: config.Issuer,
			AuthURL:   config.AuthURL,
			TokenURL:  config.TokenURL,
			JWKSURL:   config.KeysURL,
		}
		client.provider.Store(given.NewProvider(withHTTPClient(context.Background())))
	}
	return client, nil
}

// withHTTPClient makes requests to the provider use providerTimeout.
func withHTTPClient(ctx context.Context) context.Context {
	return oidc.ClientContext(ctx, &http.Client{Timeout: providerTimeout})
}

// discover returns the provider, and the OAuth2 configuration for a server whose URL is baseURL. Unless the provider's
// endpoints are known, it fetches them from the issuer and keeps them.
func (c *openIDClient) discover(ctx context.Context, baseURL string) (*oidc.Provider, *oauth2.Config, error) {
	// There is no lock. While the provider hangs, each sign-in would wait for the timeouts of all those before it.
	if c.provider.Load() == nil {
		found, err := oidc.NewProvider(withHTTPClient(ctx), c.Issuer)
		if err != nil {
			return nil, nil, providerUnavailable(err)
		}
		c.provider.Store(found)
	}

	provider := c.provider.Load()
	return provider, &oauth2.Config{
		ClientID: c.ClientID, ClientSecret: c.ClientSecret, Endpoint: provider.Endpoint(),
		RedirectURL: baseURL + c.callbackPath, Scopes: c.scopes,
	}, nil
}

func providerUnavailable(err error) error {
	return &errs.Error{
		Kind:    errs.ErrUnavailable,
		Message: i18n.T("the identity provider is not responding"),
		Hint:    i18n.T("try again"), Err: err,
	}
}

// redirectToProvider begins a sign-in, which will lead to the page in the parameter next. With an error, it has
// written nothing.
func (s *server) redirectToProvider(w http.ResponseWriter, r *http.Request, client *openIDClient) error {
	_, config, err := client.discover(r.Context(), s.baseURL(r))
	if err != nil {
		return err
	}

	state := rand.Text()
	nonce := rand.Text()
	verifier := oauth2.GenerateVerifier()
	next := url.QueryEscape(localURL(r.URL.Query().Get("next")))
	flow := strings.Join([]string{state, nonce, verifier, next}, "/")
	cookie := web.NewCookie(r, web.CookieName(r, client.cookieSuffix), flow)
	cookie.MaxAge = int((10 * time.Minute).Seconds())
	http.SetCookie(w, cookie)

	options := append([]oauth2.AuthCodeOption{oidc.Nonce(nonce), oauth2.S256ChallengeOption(verifier)}, client.options...)
	http.Redirect(w, r, config.AuthCodeURL(state, options...), http.StatusSeeOther)
	return nil
}

// verifyCallback ends the sign-in that the browser has begun. It checks the state, exchanges the code, and returns the
// page to go to and the verified ID token. Once the state is checked, it returns the page even with an error, so that
// another sign-in can still lead there.
func (s *server) verifyCallback(
	w http.ResponseWriter, r *http.Request, client *openIDClient,
) (next string, _ *oidc.IDToken, err error) {
	web.ClearCookie(w, r, web.CookieName(r, client.cookieSuffix))
	flow, err := client.readFlow(r)
	if err != nil {
		return "", nil, notVerified(err)
	}

	provider, config, err := client.discover(r.Context(), s.baseURL(r))
	if err != nil {
		return flow.next, nil, err
	}
	code := r.URL.Query().Get("code")
	tokens, err := config.Exchange(withHTTPClient(r.Context()), code, oauth2.VerifierOption(flow.verifier))
	// If the provider has refused the code, a new sign-in gets a new one. A server error says nothing about the code.
	refusal, hasAnswered := errors.AsType[*oauth2.RetrieveError](err)
	if hasAnswered && refusal.Response.StatusCode < http.StatusInternalServerError {
		return flow.next, nil, notVerified(err)
	}
	if err != nil { // a server error, or no usable answer at all
		return flow.next, nil, providerUnavailable(err)
	}

	idToken, err := client.verifyIDToken(withHTTPClient(r.Context()), provider, tokens, flow.nonce)
	if err != nil {
		return flow.next, nil, notVerified(err)
	}
	return flow.next, idToken, nil
}

// openIDFlow is what redirectToProvider has left in the browser's cookie for the callback.
type openIDFlow struct {
	nonce    string // the ID token must repeat it
	verifier string // of PKCE
	next     string // the page to show afterwards, or ""
}

// readFlow returns the sign-in that this browser has begun. It fails unless the callback has that sign-in's state.
func (c *openIDClient) readFlow(r *http.Request) (openIDFlow, error) {
	cookie, err := r.Cookie(web.CookieName(r, c.cookieSuffix))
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

// verifyIDToken returns the ID token, once it has verified the token and its nonce.
func (c *openIDClient) verifyIDToken(
	ctx context.Context, provider *oidc.Provider, tokens *oauth2.Token, nonce string,
) (*oidc.IDToken, error) {
	raw, _ := tokens.Extra("id_token").(string) // a missing token gives "", which Verify rejects
	verifier := provider.Verifier(&oidc.Config{ClientID: c.ClientID, SupportedSigningAlgs: signingAlgorithms})
	idToken, err := verifier.Verify(ctx, raw)
	if err != nil {
		return nil, err
	}

	// Verify leaves the nonce to its caller. Without this test, a token from another sign-in would be accepted.
	if subtle.ConstantTimeCompare([]byte(idToken.Nonce), []byte(nonce)) != 1 {
		return nil, errors.New("the nonce does not match")
	}
	return idToken, nil
}

func notVerified(err error) error {
	return &errs.Error{
		Kind:    errs.ErrUnauthenticated,
		Message: i18n.T("the login could not be verified"),
		Hint:    i18n.T("sign in again"), Err: err,
	}
}
