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

// A second factor is a code that changes every 30 seconds, made by an application on the
// officer's telephone from a secret that it shares with the server (RFC 6238, with the
// values that every such application knows: SHA-1, six digits).
const (
	factorStep   = 30 * time.Second
	factorDigits = 6
	factorLength = 20 // bytes of the shared secret, as RFC 4226 section 4 recommends
)

// codeAt is the code of a step (RFC 4226 section 5.3).
func codeAt(secret []byte, step int64) string {
	mac := hmac.New(sha1.New, secret)
	_ = binary.Write(mac, binary.BigEndian, step) // a hash never fails
	sum := mac.Sum(nil)
	at := sum[len(sum)-1] & 0xf
	n := binary.BigEndian.Uint32(sum[at:]) & 0x7fffffff
	return fmt.Sprintf("%0*d", factorDigits, n%1_000_000)
}

// matchStep returns the step whose code this is: that of now, or of a step before or after,
// since clocks differ and people type. 0 when it is none of these.
func matchStep(secret []byte, code string, now time.Time) int64 {
	found, present := int64(0), now.Unix()/int64(factorStep/time.Second)
	for step := present - 1; step <= present+1; step++ {
		if hmac.Equal([]byte(codeAt(secret, step)), []byte(code)) {
			found = step
		}
	}
	return found
}

// factorURL is how an application is told the secret, mostly by a picture of it.
func factorURL(secret []byte, who Identity) string {
	u := url.URL{Scheme: "otpauth", Host: "totp", Path: "/motcua:" + who.Officer + "@" + who.District}
	u.RawQuery = url.Values{"secret": {base32.StdEncoding.WithPadding(base32.NoPadding).EncodeToString(secret)}, "issuer": {"motcua"}}.Encode()
	return u.String()
}

// deriveFactor is the secret of the second factor that an invitation offers. It is made of
// the invitation's, so that nothing is kept before somebody accepts.
func deriveFactor(secret string) []byte {
	mac := hmac.New(sha256.New, []byte(secret))
	mac.Write([]byte("second factor"))
	return mac.Sum(nil)[:factorLength]
}

// needsFactor reports whether a post asks for more than a password: that of heads,
// auditors and administrators.
func (a *Access) needsFactor(ctx context.Context, who Identity) (bool, error) {
	p, err := a.postIn(ctx, who, who.District)
	return p.isHead || p.isAuditor || p.isAdministrator, err
}
