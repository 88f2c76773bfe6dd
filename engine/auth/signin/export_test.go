package signin

import "time"

// Code returns the code that an authenticator app shows.
func Code(secret []byte, now time.Time) string { return codeAt(secret, now.Unix()/30) }

func init() { cost.Passes, cost.Memory = 1, 8 } // the same algorithm, cheap enough for tests
