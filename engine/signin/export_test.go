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

func init() { cost.Passes, cost.Memory = 1, 8 } // the same algorithm, cheap enough for tests
