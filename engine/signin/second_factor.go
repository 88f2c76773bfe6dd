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
	"slices"
	"strconv"
	"time"

	"github.com/pquerna/otp/hotp"

	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/domain/source"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/internal/service/districtconfig"
	"github.com/motcua/motcua/engine/view"
)

// The second factor is a TOTP code (RFC 6238), which an authenticator app computes from a
// secret shared with the server. The parameters are those that every such app supports: SHA-1,
// six digits, 30 seconds.
const (
	factorStep   = 30 * time.Second
	factorLength = 20 // the length of the shared secret in bytes, as RFC 4226 section 4 recommends
)

// usedCodeLifetime is how long a used code is remembered. A code is valid for three steps.
const usedCodeLifetime = 4 * factorStep

// usedCodeOf returns the record which says that an officer has used the code of a time step.
func usedCodeOf(who view.Identity, step int64) grant {
	return grant{
		Officer:  who.Officer,
		district: who.District,
		name:     hash(who.Officer + " " + strconv.FormatInt(step, 10)),
	}
}

// encodeSecret returns secret in unpadded base32, the form that authenticator apps and package hotp take.
func encodeSecret(secret []byte) string {
	return base32.StdEncoding.WithPadding(base32.NoPadding).EncodeToString(secret)
}

// matchCode checks a one-time code (TOTP) against an officer's secret. It returns the 30-second time step to which the
// code belongs, or 0 if the code is wrong.
//
// now is the engine's time. If the engine runs on a virtual clock, a code for the real time is accepted too, because
// the user's phone shows real time.
func (a *Access) matchCode(secret []byte, code string, now time.Time) int64 {
	step := matchStep(secret, code, now)
	if step == 0 && a.host.Districts.IsVirtual {
		return matchStep(secret, code, time.Now())
	}
	return step
}

// matchStep checks a TOTP code. It returns the 30-second time step to which the code belongs, or 0 if the code is
// wrong. It accepts the current step, the previous step and the next step, to allow for clock drift and slow typing.
//
// A TOTP code is the HOTP code (RFC 4226) of its time step. matchStep checks each step as HOTP, because the caller must
// know which step matched in order to reject a code that is used twice.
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

// factorURL returns the otpauth URL that passes an officer's TOTP secret to an authenticator app, usually as a QR code.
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

// newSeed returns a random value in hexadecimal, from which deriveFactor computes a new secret for an officer's
// authenticator app.
func newSeed() string {
	var random [factorLength]byte
	rand.Read(random[:]) // never fails
	return hex.EncodeToString(random[:])
}

// deriveFactor returns the TOTP secret to offer to an officer who is setting a password through an invitation link. The
// seed is a random value that the officer's browser keeps. The invitation parameter is the secret in the link. It is
// mixed in so that officers who share a browser get different TOTP secrets.
func deriveFactor(seed, invitation string) []byte {
	mac := hmac.New(sha256.New, []byte(seed))
	mac.Write([]byte(invitation))
	return mac.Sum(nil)[:factorLength]
}

// needsFactor reports whether an officer must use a second factor to sign in. That is required of anybody who may audit
// a district or load its configuration: heads of units, auditors and administrators.
func (a *Access) needsFactor(ctx context.Context, who view.Identity) (bool, error) {
	for _, op := range []auth.Operation{auth.OpAudit, auth.OpDistrictLoad} {
		err := a.engine.As(who).Can(ctx, op, "")
		if errors.Is(err, errs.ErrDenied) {
			continue
		}
		return true, err // if the check fails, assume that a second factor is required
	}
	return false, nil
}

// mustEnrol reports whether an officer who redeems an invitation must set up a second factor. That is so if the officer
// needs one now, or will after a scheduled change, which would otherwise lock the officer out on its date.
func (a *Access) mustEnrol(ctx context.Context, who view.Identity) (bool, error) {
	needsFactor, err := a.needsFactor(ctx, who)
	if needsFactor || err != nil {
		return needsFactor, err
	}

	plans, err := a.host.Districts.Plans(ctx, who.District)
	return slices.ContainsFunc(plans, func(plan districtconfig.Plan) bool {
		before, after := source.District("", plan.Base).File, source.District("", plan.File).File
		return slices.Contains(after.Promoted(before), who.Officer)
	}), err
}
