package signin

import (
	"context"
	"crypto/hmac"
	"crypto/rand"
	"crypto/sha256"
	"encoding/base32"
	"encoding/hex"
	"errors"
	"net/url"
	"time"

	"github.com/pquerna/otp/hotp"

	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/view"
)

// The second factor is a TOTP code (RFC 6238), which an authenticator app computes from a
// secret shared with the server. The parameters are those that every such app supports: SHA-1,
// six digits, 30 seconds.
const (
	factorStep   = 30 * time.Second
	factorLength = 20 // bytes of the shared secret, as RFC 4226 section 4 recommends
)

// encodeSecret returns secret in unpadded base32, the form that authenticator apps and package hotp take.
func encodeSecret(secret []byte) string {
	return base32.StdEncoding.WithPadding(base32.NoPadding).EncodeToString(secret)
}

// matchCode is matchStep for the engine's time. A phone does not follow a virtual clock, so on one the real time
// counts too.
func (a *Access) matchCode(secret []byte, code string, now time.Time) int64 {
	step := matchStep(secret, code, now)
	if step == 0 && a.host.Districts.IsVirtual {
		return matchStep(secret, code, time.Now())
	}
	return step
}

// matchStep returns the time step whose code is code, or 0 if there is none. It accepts one
// step before and after now, to allow for clock drift and typing.
//
// A TOTP code is the HOTP code (RFC 4226) of its time step. matchStep does not use totp.Validate, which does not say
// which step matched, because the caller needs the step to refuse a code that was already used.
func matchStep(secret []byte, code string, now time.Time) int64 {
	var found int64
	present := now.Unix() / int64(factorStep/time.Second)
	for step := present - 1; step <= present+1; step++ {
		if hotp.Validate(code, uint64(step), encodeSecret(secret)) {
			found = step
		}
	}
	return found
}

// factorURL returns the otpauth URL that passes the secret to an app, usually as a QR code.
func factorURL(secret []byte, who view.Identity) string {
	query := url.Values{
		"secret": {encodeSecret(secret)},
		"issuer": {"motcua"},
	}
	link := url.URL{
		Scheme:   "otpauth",
		Host:     "totp",
		Path:     "/motcua:" + who.Officer + "@" + who.District,
		RawQuery: query.Encode(),
	}
	return link.String()
}

// newSeed returns a random seed for deriveFactor.
func newSeed() string {
	var random [factorLength]byte
	rand.Read(random[:]) // never fails
	return hex.EncodeToString(random[:])
}

// deriveFactor returns the TOTP secret that an invitation offers to the visitor with a seed. The
// seed makes it random. The invitation's secret keeps officers who share a browser from getting
// the same one.
func deriveFactor(seed, invitation string) []byte {
	mac := hmac.New(sha256.New, []byte(seed))
	mac.Write([]byte(invitation))
	return mac.Sum(nil)[:factorLength]
}

// needsFactor reports whether the officer's post requires a second factor. Those of heads,
// auditors and administrators do: the posts that may audit or load a district.
func (a *Access) needsFactor(ctx context.Context, who view.Identity) (bool, error) {
	for _, op := range []auth.Operation{auth.OpAudit, auth.OpDistrictLoad} {
		err := a.engine.As(who).Can(ctx, op, "")
		if errors.Is(err, errs.ErrDenied) {
			continue
		}
		return true, err // in doubt, a second factor is required
	}
	return false, nil
}
