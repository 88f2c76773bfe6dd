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

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/access"
	"github.com/motcua/motcua/engine/i18n"
)

// OpenID is an identity provider that tells who somebody is, by OpenID Connect. Whether
// they have a second factor is its business. It sends people back to /sign-in/openid/back
// on this server, which is what to register there.
type OpenID struct {
	// Title is what the button says, as "Tài khoản của tỉnh".
	Title i18n.Text
	// Issuer is its address, under which it publishes its endpoints.
	Issuer       string
	ClientID     string
	ClientSecret string
	// AuthURL, TokenURL and KeysURL are the endpoints of a provider that does not publish
	// them; all or none.
	AuthURL, TokenURL, KeysURL string
	// Claim is the one that the login of district files is matched with. "":
	// preferred_username. An email counts only if the provider has verified it.
	Claim string
}

// identities asks the provider. It finds the endpoints when somebody first signs in, so
// that a server starts while its provider is away.
type identities struct {
	OpenID
	mu       sync.Mutex
	provider *oidc.Provider
}

// patience is how long a provider may take to answer.
const patience = 10 * time.Second

func newIdentities(o *OpenID) (*identities, error) {
	by := 0
	for _, address := range []string{o.AuthURL, o.TokenURL, o.KeysURL} {
		if address != "" {
			by++
		}
	}
	if o.Issuer == "" || o.ClientID == "" || by%3 != 0 {
		return nil, &engine.Error{Kind: engine.ErrInvalid, Message: say("OpenID cần Issuer, ClientID, và cả ba địa chỉ AuthURL, TokenURL, KeysURL hoặc không địa chỉ nào",
			"OpenID needs Issuer, ClientID, and all or none of AuthURL, TokenURL and KeysURL")}
	}
	ids := &identities{OpenID: *o}
	if by == 3 {
		given := oidc.ProviderConfig{IssuerURL: o.Issuer, AuthURL: o.AuthURL, TokenURL: o.TokenURL, JWKSURL: o.KeysURL}
		ids.provider = given.NewProvider(client(context.Background()))
	}
	return ids, nil
}

// client has requests to the provider end.
func client(ctx context.Context) context.Context {
	return oidc.ClientContext(ctx, &http.Client{Timeout: patience})
}

// find returns the provider, and how it is asked.
func (ids *identities) find(ctx context.Context, back string) (*oidc.Provider, *oauth2.Config, error) {
	ids.mu.Lock()
	defer ids.mu.Unlock()
	if ids.provider == nil {
		found, err := oidc.NewProvider(client(ctx), ids.Issuer)
		if err != nil {
			return nil, nil, away(err)
		}
		ids.provider = found
	}
	scope := "profile"
	if ids.Claim == "email" {
		scope = "email"
	}
	return ids.provider, &oauth2.Config{
		ClientID: ids.ClientID, ClientSecret: ids.ClientSecret, Endpoint: ids.provider.Endpoint(), RedirectURL: back, Scopes: []string{oidc.ScopeOpenID, scope},
	}, nil
}

func away(err error) error {
	return &engine.Error{Kind: engine.ErrUnavailable, Message: say("nơi xác thực tài khoản không trả lời", "the identity provider does not answer"), Hint: say("thử lại", "try again"), Err: err}
}

// trip is what a browser keeps while its person is at the provider: only with the same
// state may they come back, and what they bring must bear the nonce and fit the verifier.
const trip = "-openid"

// back is where the provider sends people to.
func (s *server) back(r *http.Request) string { return s.address(r) + "/sign-in/openid/back" }

func (s *server) toProvider(w http.ResponseWriter, r *http.Request) {
	_, config, err := s.ids.find(r.Context(), s.back(r))
	if err != nil {
		s.showDoor(w, r, 0, door{}, err)
		return
	}
	state, nonce, verifier := rand.Text(), rand.Text(), oauth2.GenerateVerifier()
	next := url.QueryEscape(here(r.URL.Query().Get("next")))
	c := s.cookie(r, s.cookieName(r)+trip, strings.Join([]string{state, nonce, verifier, next}, "/"))
	c.MaxAge = int((10 * time.Minute).Seconds())
	http.SetCookie(w, c)
	http.Redirect(w, r, config.AuthCodeURL(state, oidc.Nonce(nonce), oauth2.S256ChallengeOption(verifier)), http.StatusSeeOther)
}

func (s *server) fromProvider(w http.ResponseWriter, r *http.Request) {
	s.clearCookie(w, r, s.cookieName(r)+trip)
	next, who, err := s.proven(r)
	var secret string
	if err == nil {
		secret, who, err = s.Access.StartSession(r.Context(), who.District, who.Officer)
	}
	if err == nil {
		err = s.letIn(w, r, secret, who)
	}
	if err != nil {
		s.Log.WarnContext(r.Context(), "nobody was signed in by the identity provider", "error", err)
		s.showDoor(w, r, 0, door{Next: next}, err)
		return
	}
	http.Redirect(w, r, cmp.Or(next, s.home()), http.StatusSeeOther)
}

// proven is whom the provider says a browser belongs to.
func (s *server) proven(r *http.Request) (next string, who access.Identity, err error) {
	kept, none := r.Cookie(s.cookieName(r) + trip)
	if none != nil {
		return "", who, notProven(none)
	}
	parts := strings.Split(kept.Value, "/")
	if len(parts) != 4 || subtle.ConstantTimeCompare([]byte(parts[0]), []byte(r.URL.Query().Get("state"))) != 1 {
		return "", who, notProven(errors.New("the state is another"))
	}
	if next, err = url.QueryUnescape(parts[3]); err != nil {
		return "", who, notProven(err)
	}
	next = here(next)
	provider, config, err := s.ids.find(r.Context(), s.back(r))
	if err != nil {
		return next, who, err
	}
	tokens, err := config.Exchange(client(r.Context()), r.URL.Query().Get("code"), oauth2.VerifierOption(parts[2]))
	if _, refused := errors.AsType[*oauth2.RetrieveError](err); refused {
		return next, who, notProven(err)
	}
	if err != nil {
		return next, who, away(err)
	}
	login, err := s.ids.login(client(r.Context()), provider, tokens, parts[1])
	if err != nil {
		return next, who, notProven(err)
	}
	who, err = s.Access.FindByLogin(r.Context(), "", login)
	if errors.Is(err, access.ErrUnauthenticated) {
		err = &engine.Error{Kind: access.ErrDenied, Message: say("tài khoản này chưa gắn với công chức nào đang giữ vị trí", "this account belongs to nobody who has a post here"),
			Hint: say("xin quản trị viên ghi login trong tệp địa phương", "ask an administrator to write it as login into the district's file")}
	}
	return next, who, err
}

// signatures are those that a key which everybody may know can check. Providers do not
// always say which they use.
var signatures = []string{oidc.RS256, oidc.RS384, oidc.RS512, oidc.PS256, oidc.PS384, oidc.PS512, oidc.ES256, oidc.ES384, oidc.ES512, oidc.EdDSA}

// login reads who somebody is from what the provider signed.
func (ids *identities) login(ctx context.Context, provider *oidc.Provider, tokens *oauth2.Token, nonce string) (string, error) {
	raw, _ := tokens.Extra("id_token").(string)
	signed, err := provider.Verifier(&oidc.Config{ClientID: ids.ClientID, SupportedSigningAlgs: signatures}).Verify(ctx, raw)
	if err != nil {
		return "", err
	}
	if subtle.ConstantTimeCompare([]byte(signed.Nonce), []byte(nonce)) != 1 {
		return "", errors.New("the nonce is another")
	}
	var claims map[string]any
	if err := signed.Claims(&claims); err != nil {
		return "", err
	}
	name := cmp.Or(ids.Claim, "preferred_username")
	login, _ := claims[name].(string)
	if verified, _ := claims["email_verified"].(bool); login == "" || name == "email" && !verified {
		return "", fmt.Errorf("no claim %s", name)
	}
	return login, nil
}

func notProven(err error) error {
	return &engine.Error{Kind: access.ErrUnauthenticated, Message: say("chưa xác nhận được tài khoản", "the account could not be confirmed"), Hint: say("đăng nhập lại", "sign in again"), Err: err}
}
