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

// This file implements device cookies, which stop an attacker's failed guesses from locking an officer out. When an
// officer proves their password in a browser, the browser stores a "mark": a random text and its HMAC, keyed with the
// password's salt. A mark does not sign anybody in. It only gives that browser its own limit on failed attempts, until
// the password changes.

// maxMarks is the number of officers that one shared browser's device cookie can remember.
const maxMarks = 8

// RememberDevice returns the new value of a browser's device cookie, which records that the officer knows the password.
// Call it after the officer has signed in with a password or has set one. The device parameter is the cookie's current
// value, or "" if there is none.
//
// Pass the cookie as [Credentials.Device] at later sign-ins. The browser then has its own limit on failed attempts, so
// other people's guesses cannot lock the officer out.
func (a *Access) RememberDevice(ctx context.Context, who view.Identity, device string) (string, error) {
	stored, err := a.loadCredentials(ctx, who)
	if errors.Is(err, errs.ErrUnauthenticated) { // the officer has no password that anybody could guess
		return device, nil
	}
	if err != nil {
		return device, err
	}
	if stored.markIn(device) != "" {
		return device, nil
	}

	// The cookie is a list of marks, one for each officer who has entered a password in this browser. Put the new mark
	// first, so that the oldest is dropped if there are too many.
	marks := append([]string{stored.mark(rand.Text())}, marksOf(device)...)
	return strings.Join(marks[:min(len(marks), maxMarks)], "."), nil
}

// marksOf splits a browser's device cookie into marks, and returns at most maxMarks of them. Each mark records that one
// officer has entered the correct password in that browser.
func marksOf(device string) []string {
	marks := strings.FieldsFunc(device, func(r rune) bool { return r == '.' })
	return marks[:min(len(marks), maxMarks)]
}

// mark returns a value for a browser's device cookie, which shows that the officer has entered the correct password in
// that browser. The value consists of the given random text, a "~" and an HMAC of that text. The HMAC key is the
// password's salt, so changing the password invalidates the value.
func (stored *credentials) mark(random string) string {
	mac := hmac.New(sha256.New, stored.Salt)
	mac.Write([]byte(random))
	return random + "~" + base64.RawURLEncoding.EncodeToString(mac.Sum(nil)[:16])
}

// markIn searches a browser's device cookie for a mark that was issued for these credentials. Such a mark shows that
// the officer has entered the current password in that browser before; see [Access.RememberDevice]. It returns the
// mark, or "" if there is none.
func (stored *credentials) markIn(device string) string {
	marks := marksOf(device)
	i := slices.IndexFunc(marks, func(mark string) bool {
		random, _, _ := strings.Cut(mark, "~")
		return hmac.Equal([]byte(mark), []byte(stored.mark(random)))
	})

	// Accept no mark for the dummy credentials of an unknown login. They have no salt, so anybody could forge their
	// marks.
	if i < 0 || stored.Salt == nil {
		return ""
	}
	return marks[i]
}
