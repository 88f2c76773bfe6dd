package signin

import (
	"time"

	"github.com/pquerna/otp/totp"
)

var MatchStep = matchStep

// Code returns the code that an authenticator app shows.
func Code(secret []byte, now time.Time) string {
	code, err := totp.GenerateCode(encodeSecret(secret), now)
	if err != nil {
		panic(err)
	}
	return code
}

// HashCheaply keeps the algorithm for passwords, but makes it fast enough for tests.
func (a *Access) HashCheaply() { a.cost = credentials{Passes: 1, Memory: 8} }
