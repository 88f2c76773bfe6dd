package httpapi

import (
	"crypto/hmac"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"slices"
	"time"

	"github.com/coreos/go-oidc/v3/oidc"
	"golang.org/x/oauth2"
)

// An identity provider keeps a session of its own, which outlives "Sign out" on this server. It would sign the next
// person at that browser in as the previous one. Every sign-in therefore asks the provider to authenticate the user
// again, and checks that it did; see OpenID Connect Core 1.0, sections 3.1.2.1 and 3.1.3.7.

// flowLifetime is how long a user may take to sign in at the provider.
const flowLifetime = 10 * time.Minute

// askForCredentials returns the parameters that make a provider ignore its own session. Both mean that, but only
// max_age obliges the provider to report the time of the authentication, in the claim auth_time.
func askForCredentials() []oauth2.AuthCodeOption {
	return []oauth2.AuthCodeOption{oauth2.SetAuthURLParam("prompt", "login"), oauth2.SetAuthURLParam("max_age", "0")}
}

// nonce derives the nonce of a sign-in from its random state and the time at which it began. The browser keeps both in
// a cookie, so deriving the nonce with the client secret keeps the user from changing that time.
func (c *openIDClient) nonce(state, began string) string {
	mac := hmac.New(sha256.New, []byte(c.ClientSecret))
	mac.Write([]byte("nonce/" + state + "/" + began))
	return hex.EncodeToString(mac.Sum(nil))
}

// checkFresh returns an error if idToken rests on an authentication from before the sign-in began. That happens if the
// provider ignores [askForCredentials], or if somebody removes those parameters from the browser's address bar.
//
// A token without auth_time is accepted only if the provider does not list that claim among those that it supports.
func checkFresh(provider *oidc.Provider, idToken *oidc.IDToken, began time.Time) error {
	var claims struct {
		AuthTime *float64 `json:"auth_time"`
	}
	if err := idToken.Claims(&claims); err != nil {
		return err
	}

	if claims.AuthTime == nil {
		var published struct {
			Claims []string `json:"claims_supported"`
		}
		_ = provider.Claims(&published) // a provider whose endpoints are configured has published nothing
		if slices.Contains(published.Claims, "auth_time") {
			return errors.New("claim auth_time is missing")
		}
		return nil
	}

	// Compare durations, because the provider's clock may differ from this server's. The claims are in whole seconds.
	age := idToken.IssuedAt.Sub(time.Unix(int64(*claims.AuthTime), 0))
	if age > min(time.Since(began), flowLifetime)+time.Second {
		return errors.New("the provider did not ask for credentials, but reused an earlier session")
	}
	return nil
}
