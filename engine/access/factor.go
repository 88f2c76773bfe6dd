package access

import (
	"context"
	"crypto/hmac"
	"crypto/sha1"
	"crypto/sha256"
	"encoding/base32"
	"encoding/binary"
	"fmt"
	"net/url"
	"time"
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
	at := sum[len(sum)-1] & 0xf
	n := binary.BigEndian.Uint32(sum[at:]) & 0x7fffffff
	return fmt.Sprintf("%0*d", factorDigits, n%1_000_000)
}

// matchStep returns the time step whose code is code, or 0 if there is none. It accepts one
// step before and after now, to allow for clock drift and typing.
func matchStep(secret []byte, code string, now time.Time) int64 {
	found, present := int64(0), now.Unix()/int64(factorStep/time.Second)
	for step := present - 1; step <= present+1; step++ {
		if hmac.Equal([]byte(codeAt(secret, step)), []byte(code)) {
			found = step
		}
	}
	return found
}

// factorURL returns the otpauth URL that passes the secret to an app, usually as a QR code.
func factorURL(secret []byte, who Identity) string {
	u := url.URL{Scheme: "otpauth", Host: "totp", Path: "/motcua:" + who.Officer + "@" + who.District}
	u.RawQuery = url.Values{"secret": {base32.StdEncoding.WithPadding(base32.NoPadding).EncodeToString(secret)}, "issuer": {"motcua"}}.Encode()
	return u.String()
}

// deriveFactor returns the TOTP secret that an invitation offers. It is derived from the
// invitation's secret, so nothing needs storing until the officer accepts.
func deriveFactor(secret string) []byte {
	mac := hmac.New(sha256.New, []byte(secret))
	mac.Write([]byte("second factor"))
	return mac.Sum(nil)[:factorLength]
}

// needsFactor reports whether the officer's post requires a second factor. Those of heads,
// auditors and administrators do.
func (a *Access) needsFactor(ctx context.Context, who Identity) (bool, error) {
	p, err := a.postIn(ctx, who, who.District)
	return p.isHead || p.isAuditor || p.isAdministrator, err
}
