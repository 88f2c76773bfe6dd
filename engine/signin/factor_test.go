package signin_test

import (
	"testing"
	"time"

	"github.com/motcua/motcua/engine/signin"
)

// rfcSecret is the secret of RFC 6238, appendix B. Like a stored secret, it is 20 raw bytes.
var rfcSecret = []byte("12345678901234567890")

// The codes are the last six digits of the values in RFC 6238, appendix B, for SHA-1.
func TestSecondFactorAcceptsTheCodesOfRFC6238(t *testing.T) {
	for at, code := range map[int64]string{
		59: "287082", 1111111109: "081804", 1111111111: "050471", 1234567890: "005924", 2000000000: "279037", 20000000000: "353130",
	} {
		if got, want := signin.MatchStep(rfcSecret, code, time.Unix(at, 0)), at/30; got != want {
			t.Errorf("code %s at %d matches step %d, want %d", code, at, got, want)
		}
	}
}

func TestTOTPCodeIsAcceptedOnlyIfExactAndAtMostOneTimeStepEarlyOrLate(t *testing.T) {
	const step = 37037036 // its code is 081804
	for _, test := range []struct {
		name, code string
		now        int64 // the current step
		want       int64
	}{
		{"two steps early", "081804", step - 2, 0},
		{"one step early", "081804", step - 1, step},
		{"one step late", "081804", step + 1, step},
		{"two steps late", "081804", step + 2, 0},
		{"a wrong digit", "081805", step, 0},
		{"no leading zero", "81804", step, 0},
		{"eight digits", "07081804", step, 0},
		{"empty", "", step, 0},
	} {
		if got := signin.MatchStep(rfcSecret, test.code, time.Unix(test.now*30, 0)); got != test.want {
			t.Errorf("%s: matches step %d, want %d", test.name, got, test.want)
		}
	}
}
