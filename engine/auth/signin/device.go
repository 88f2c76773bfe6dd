package signin

import (
	"context"
	"crypto/hmac"
	"crypto/rand"
	"crypto/sha256"
	"encoding/base64"
	"errors"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/view"
)

// A browser in which an officer has proven their password keeps a mark: a random number and its
// HMAC under the password's salt. The mark signs nobody in. It only has the browser's failures
// counted apart from everybody else's, until the password changes.

// maxMarks is how many officers a shared browser remembers.
const maxMarks = 8

// RememberDevice returns what a browser should keep as Credentials.Device after an officer has set
// or proven their password in it. device is what it has kept so far, or "".
func (a *Access) RememberDevice(ctx context.Context, who view.Identity, device string) (string, error) {
	stored, err := a.loadCredentials(ctx, who)
	if errors.Is(err, errs.ErrUnauthenticated) { // they have no password to guess
		return device, nil
	}
	if err != nil {
		return device, err
	}
	if stored.markIn(device) != "" {
		return device, nil
	}

	// The new mark comes first, so that the oldest is dropped if there are too many.
	marks := append([]string{stored.mark(rand.Text())}, marksOf(device)...)
	return strings.Join(marks[:min(len(marks), maxMarks)], "."), nil
}

// marksOf splits what a browser keeps into at most maxMarks marks.
func marksOf(device string) []string {
	marks := strings.FieldsFunc(device, func(r rune) bool { return r == '.' })
	return marks[:min(len(marks), maxMarks)]
}

// mark returns a random text followed by its HMAC under the officer's salt.
func (stored *credentials) mark(random string) string {
	mac := hmac.New(sha256.New, stored.Salt)
	mac.Write([]byte(random))
	return random + "~" + base64.RawURLEncoding.EncodeToString(mac.Sum(nil)[:16])
}

// markIn returns the officer's mark among those of a browser, or "".
func (stored *credentials) markIn(device string) string {
	marks := marksOf(device)
	i := slices.IndexFunc(marks, func(mark string) bool {
		random, _, _ := strings.Cut(mark, "~")
		return hmac.Equal([]byte(mark), []byte(stored.mark(random)))
	})

	// The dummy credentials of an unknown login have no salt, so anybody could compute their marks.
	if i < 0 || stored.Salt == nil {
		return ""
	}
	return marks[i]
}
