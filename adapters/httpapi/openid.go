package httpapi

import (
	"context"
	"crypto/rand"
	"crypto/subtle"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"sync/atomic"
	"time"

	"github.com/coreos/go-oidc/v3/oidc"
	"golang.org/x/oauth2"

	"github.com/motcua/motcua/adapters/internal/web"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
)

// OpenID configures sign-in through an OpenID Connect identity provider. The provider is responsible for any second
// factor. It is asked to authenticate the user anew at every sign-in, because people share computers.
//
// Register a redirect URL on this server with the provider. Its path is /sign-in/openid/back for officers, and
// /public/sign-in/back for applicants.
type OpenID struct {
	// Title is the label of the officers' sign-in button, such as "Tài khoản của tỉnh".
	Title i18n.Text
	// Issuer is the provider's URL, from which its endpoints are discovered.
	Issuer string
	// ClientID and ClientSecret are the credentials that the provider has issued to this server.
	ClientID, ClientSecret string
	// AuthURL, TokenURL and KeysURL are the endpoints of a provider that does not support discovery. Set all three or
	// none.
	AuthURL, TokenURL, KeysURL string
	// Claim names the field of the ID token that identifies an officer. The field's value must match the officer's
	// login in the district's configuration. The default is "preferred_username". With "email", the provider must have
	// verified the address.
	//
	// Applicants are always identified by the "sub" claim.
	Claim string
}

// openIDAudience holds the OpenID Connect settings that differ between officers and applicants. Each group has its own
// callback path, cookie and scopes.
type openIDAudience struct {
	// callbackPath is the path to which the provider redirects the browser after sign-in.
	callbackPath string
	// cookieSuffix ends the name of a temporary cookie, which is set while the user signs in at the provider. The
	// cookie holds the random values that are needed to verify the callback, and the page to show afterwards.
	cookieSuffix string
	scopes       []string
}

// openIDClient signs users in through one OpenID Connect provider. Unless the endpoints are configured, it discovers
// them at the first sign-in, so that the server can start while the provider is down.
type openIDClient struct {
	OpenID
	openIDAudience
	provider atomic.Pointer[oidc.Provider]
}

// providerTimeout limits each HTTP request to an identity provider.
const providerTimeout = 10 * time.Second

// newOpenIDClient returns a client for the OpenID Connect provider in config, or ErrInvalid if config is incomplete. It
// does not contact the provider. The audience parameter holds the settings for either officers or applicants.
func newOpenIDClient(config *OpenID, audience openIDAudience) (*openIDClient, error) {
	// Require all endpoints or none, because configuring them turns discovery off. Issuer and ClientID are always
	// required, because ID tokens are verified against them.
	hasAllEndpoints := config.AuthURL != "" && config.TokenURL != "" && config.KeysURL != ""
	hasAnyEndpoint := config.AuthURL != "" || config.TokenURL != "" || config.KeysURL != ""
	if config.Issuer == "" || config.ClientID == "" || (hasAnyEndpoint && !hasAllEndpoints) {
		return nil, &errs.Error{
			Kind:    errs.ErrInvalid,
			Message: i18n.T("OpenID needs Issuer, ClientID, and all or none of AuthURL, TokenURL and KeysURL"),
		}
	}

	client := &openIDClient{OpenID: *config, openIDAudience: audience}
	// If no endpoints are configured, client.provider stays nil until the first sign-in calls discover.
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

// withHTTPClient returns a context that makes the oidc and oauth2 packages limit each request to providerTimeout.
func withHTTPClient(ctx context.Context) context.Context {
	return oidc.ClientContext(ctx, &http.Client{Timeout: providerTimeout})
}

// discover returns the OpenID Connect provider and the OAuth2 configuration for a sign-in. The baseURL parameter is
// this server's URL, from which the redirect URL is built. If the provider's endpoints are not yet known, discover
// fetches them from the issuer and caches them.
func (c *openIDClient) discover(ctx context.Context, baseURL string) (*oidc.Provider, *oauth2.Config, error) {
	// Concurrent sign-ins may each fetch the endpoints. A lock would prevent that, but if the provider hung, each
	// sign-in would then wait for the timeouts of all earlier sign-ins.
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

// redirectToProvider starts an OpenID Connect sign-in by redirecting the browser to the identity provider. It sets a
// short-lived cookie with the values that are needed to verify the callback. The cookie also keeps the "next" query
// parameter, which is the page to show after signing in.
//
// If redirectToProvider returns an error, it has written no response.
func (s *server) redirectToProvider(w http.ResponseWriter, r *http.Request, client *openIDClient) error {
	_, config, err := client.discover(r.Context(), s.baseURL(r))
	if err != nil {
		return err
	}

	state := rand.Text()
	began := strconv.FormatInt(time.Now().UnixMilli(), 10)
	verifier := oauth2.GenerateVerifier()
	next := url.QueryEscape(localURL(r.URL.Query().Get("next")))
	flow := strings.Join([]string{state, began, verifier, next}, "/")
	cookie := web.NewCookie(r, web.CookieName(r, client.cookieSuffix), flow)
	cookie.MaxAge = int(flowLifetime.Seconds())
	http.SetCookie(w, cookie)

	options := append(askForCredentials(), oidc.Nonce(client.nonce(state, began)), oauth2.S256ChallengeOption(verifier))
	http.Redirect(w, r, config.AuthCodeURL(state, options...), http.StatusSeeOther)
	return nil
}

// verifyCallback handles the browser's return from an OpenID Connect provider. It checks the URL's "state" value
// against the cookie that was set when the sign-in began. It then exchanges the authorisation code for an ID token,
// which it verifies and returns.
//
// The first result is the page to show after signing in. Once the state has passed the check, that page is returned
// even with an error, so that a second attempt can still lead there.
func (s *server) verifyCallback(
	w http.ResponseWriter, r *http.Request, client *openIDClient,
) (next string, _ *oidc.IDToken, err error) {
	web.ClearCookie(w, r, web.CookieName(r, client.cookieSuffix))
	flow, err := client.readFlow(r)
	if err != nil {
		return "", nil, notVerified(err)
	}

	query := r.URL.Query()
	if query.Has("error") { // RFC 6749, section 4.1.2.1
		refusal := fmt.Errorf("the provider answered %.60q: %.200q", query.Get("error"), query.Get("error_description"))
		return flow.next, nil, notVerified(refusal)
	}

	provider, config, err := client.discover(r.Context(), s.baseURL(r))
	if err != nil {
		return flow.next, nil, err
	}
	tokens, err := config.Exchange(withHTTPClient(r.Context()), query.Get("code"), oauth2.VerifierOption(flow.verifier))
	// If the provider refused the code, the user should sign in again. A 5xx status means that the provider is
	// unavailable.
	refusal, hasAnswered := errors.AsType[*oauth2.RetrieveError](err)
	if hasAnswered && refusal.Response.StatusCode < http.StatusInternalServerError {
		return flow.next, nil, notVerified(err)
	}
	if err != nil { // a 5xx status, or no usable response
		return flow.next, nil, providerUnavailable(err)
	}

	idToken, err := client.verifyIDToken(withHTTPClient(r.Context()), provider, tokens, flow.nonce)
	if err != nil {
		return flow.next, nil, notVerified(err)
	}
	if err := checkFresh(provider, idToken, flow.began); err != nil {
		return flow.next, nil, notVerified(err)
	}
	return flow.next, idToken, nil
}

// openIDFlow holds the values of an OpenID Connect sign-in that is in progress. They are kept in a cookie until the
// provider redirects the browser back.
type openIDFlow struct {
	began    time.Time
	nonce    string // must match the nonce in the ID token
	verifier string // the PKCE code verifier
	next     string // the page to show afterwards, or ""
}

// readFlow parses the cookie that was set when this browser started an OpenID Connect sign-in. The request is the
// callback from the provider. readFlow returns an error if the cookie is missing or malformed, or if the request's
// state parameter does not match the cookie.
func (c *openIDClient) readFlow(r *http.Request) (openIDFlow, error) {
	cookie, err := r.Cookie(web.CookieName(r, c.cookieSuffix))
	if err != nil {
		return openIDFlow{}, err
	}

	parts := strings.Split(cookie.Value, "/") // state, began, verifier, next
	state := r.URL.Query().Get("state")
	if len(parts) != 4 || subtle.ConstantTimeCompare([]byte(parts[0]), []byte(state)) != 1 {
		return openIDFlow{}, errors.New("the state does not match")
	}

	next, err := url.QueryUnescape(parts[3])
	if err != nil {
		return openIDFlow{}, err
	}
	began, err := strconv.ParseInt(parts[1], 10, 64)
	if err != nil {
		return openIDFlow{}, err
	}
	return openIDFlow{
		began:    time.UnixMilli(began),
		nonce:    c.nonce(state, parts[1]),
		verifier: parts[2],
		next:     localURL(next),
	}, nil
}

// signingAlgorithms lists the algorithms that are accepted for an ID token's signature. It includes all asymmetric
// algorithms, because providers do not always advertise the ones that they use.
var signingAlgorithms = []string{
	oidc.RS256, oidc.RS384, oidc.RS512, oidc.PS256, oidc.PS384, oidc.PS512,
	oidc.ES256, oidc.ES384, oidc.ES512, oidc.EdDSA,
}

// verifyIDToken extracts the OpenID Connect ID token from the provider's token response, and verifies it. The token
// must contain the given nonce, which was generated when the sign-in started.
func (c *openIDClient) verifyIDToken(
	ctx context.Context, provider *oidc.Provider, tokens *oauth2.Token, nonce string,
) (*oidc.IDToken, error) {
	raw, _ := tokens.Extra("id_token").(string) // a missing token gives "", which Verify rejects
	verifier := provider.Verifier(&oidc.Config{ClientID: c.ClientID, SupportedSigningAlgs: signingAlgorithms})
	idToken, err := verifier.Verify(ctx, raw)
	if err != nil {
		return nil, err
	}

	// Verify does not check the nonce. Without this check, a token from another sign-in would be accepted.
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
