package signin

import (
	"context"
	"crypto/hmac"
	"crypto/rand"
	"crypto/sha1"
	"crypto/sha256"
	"encoding/base32"
	"encoding/binary"
	"encoding/hex"
	"errors"
	"fmt"
	"net/url"
	"time"

	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/view"
)

// The second factor is a TOTP code (RFC 6238), which an authenticator app computes from a
// secret shared with the server. The parameters are those that every such app supports: SHA-1,
// six digits, 30 seconds.
const (
	factorStep   = 30 * time.Second
	factorDigits = 6
	factorLength = 20 // bytes of the shared secret, as RFC 4226 section 4 recommends
)

// codeAt returns the code of a time step (RFC 4226 section 5.3).
func codeAt(secret []byte, step int64) string {
	mac := hmac.New(sha1.New, secret)
	_ = binary.Write(mac, binary.BigEndian, step) // a hash never fails
	sum := mac.Sum(nil)

	offset := sum[len(sum)-1] & 0xf
	truncated := binary.BigEndian.Uint32(sum[offset:]) & 0x7fffffff
	return fmt.Sprintf("%0*d", factorDigits, truncated%1_000_000)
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
func matchStep(secret []byte, code string, now time.Time) int64 {
	var found int64
	present := now.Unix() / int64(factorStep/time.Second)
	for step := present - 1; step <= present+1; step++ {
		if hmac.Equal([]byte(codeAt(secret, step)), []byte(code)) {
			found = step
		}
	}
	return found
}

// factorURL returns the otpauth URL that passes the secret to an app, usually as a QR code.
func factorURL(secret []byte, who view.Identity) string {
	query := url.Values{
		"secret": {base32.StdEncoding.WithPadding(base32.NoPadding).EncodeToString(secret)},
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
