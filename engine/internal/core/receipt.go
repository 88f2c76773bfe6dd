package core

import (
	"context"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"strings"

	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/errmap"
	"github.com/motcua/motcua/engine/store"
)

// ByReceipt returns the case that a number and a code open. The caller must be the operator. An unknown number gives
// the same ErrUnauthenticated as a wrong code, so that the answer does not reveal which numbers exist.
func (c *Call) ByReceipt(ctx context.Context, number, code string) (store.Key, error) {
	candidates, err := c.Find.CasesOnReceipt(ctx, number)
	if err != nil && !errors.Is(err, errs.ErrNotFound) {
		return store.Key{}, err
	}

	// The code is typed by hand, so letter case, diacritics, spaces and hyphens are ignored.
	code = strings.ToUpper(i18n.Fold(code))
	for _, candidate := range candidates {
		want, err := c.ReceiptCode(ctx, candidate)
		if err != nil {
			return store.Key{}, err
		}
		if !hmac.Equal([]byte(want), []byte(code)) {
			continue
		}

		// Nobody is given the code of a request to another office, or of a child whose applicant holds the receipt of
		// an ancestor. Such a code can only have been guessed, and opens nothing.
		onReceipt, exists, err := c.CaseOnReceipt(ctx, candidate)
		if err != nil {
			return store.Key{}, err
		}
		if exists && onReceipt == candidate {
			return candidate, nil
		}
	}
	return store.Key{}, errs.New(errs.ErrUnauthenticated, "no case matches that number and eight-letter code").
		WithHint("check the receipt, and type the whole number; if both are right, please ask at the desk")
}

// CaseOnReceipt returns the case whose receipt the applicant of a case holds: that case itself, or an ancestor. There
// is none for a request to another office, which never deals with the applicant.
func (c *Call) CaseOnReceipt(ctx context.Context, key store.Key) (onReceipt store.Key, exists bool, err error) {
	stored, err := c.LoadCase(ctx, key)
	if err != nil {
		return store.Key{}, false, err
	}
	if stored.Machine.IsRequest() {
		return store.Key{}, false, nil
	}

	onReceipt, err = c.Read.RootOf(ctx, key)
	if err != nil {
		return store.Key{}, false, err
	}
	return onReceipt, true, nil
}

// receiptAlphabet has no vowels, so that a code spells no word, and no letter that looks
// like a digit or another letter.
const receiptAlphabet = "BCDFGHJKLMNPQRSTVWXZ"

// ReceiptCode returns the eight letters that are printed with a case's number on its
// receipt. With both, anyone may act as the applicant without signing in. The code is derived
// from the district's secret, so one receipt does not reveal the code of another. It checks no right.
func (c *Call) ReceiptCode(ctx context.Context, key store.Key) (string, error) {
	secret, err := c.Secret(ctx, key.District)
	if err != nil {
		return "", errmap.Wrap(err)
	}
	mac := hmac.New(sha256.New, secret)
	mac.Write([]byte("receipt " + key.Case.String()))

	const radix = uint64(len(receiptAlphabet))
	n := binary.BigEndian.Uint64(mac.Sum(nil))
	letters := make([]byte, 8)
	for i := range letters {
		letters[i] = receiptAlphabet[n%radix]
		n /= radix
	}
	return string(letters), nil
}
