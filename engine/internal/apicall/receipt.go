package apicall

import (
	"context"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/domain/configlog"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/apicall/snapshot"
	"github.com/motcua/motcua/engine/internal/convert/errmap"
	"github.com/motcua/motcua/engine/internal/storage/record"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
)

// ByReceipt authenticates an applicant by the case number and the secret code that are printed on their receipt, and
// returns the key of the case. The call must have the operator's permissions.
//
// An unknown number causes the same ErrUnauthenticated as a wrong code, so that the error does not reveal which numbers
// exist. So does a confidential case that is held back after a restore.
func (c *Call) ByReceipt(ctx context.Context, number, code string) (store.Key, error) {
	candidates, err := c.Find.CasesOnReceipt(ctx, number)
	if err != nil && !errors.Is(err, errs.ErrNotFound) {
		return store.Key{}, err
	}

	// The code is typed by hand, so letter case, diacritics, spaces and hyphens are ignored.
	code = strings.ToUpper(i18n.Fold(code))
	for _, candidate := range candidates {
		isRight, err := c.codeMatches(ctx, code, candidate)
		if err != nil {
			return store.Key{}, err
		}
		if !isRight {
			continue
		}

		// Some cases have no receipt of their own: a request to another office, or a child case that is covered by an
		// ancestor's receipt. Nobody is given their codes, so reject a match as a guess.
		onReceipt, exists, err := c.CaseOnReceipt(ctx, candidate)
		if err != nil {
			return store.Key{}, err
		}
		if !exists || onReceipt != candidate {
			continue
		}

		holder := c.Scope
		holder.Applicant = snapshot.Applicant{Receipt: candidate}
		isHidden, err := c.With(holder).Rights.Hides(ctx, candidate)
		if err != nil {
			return store.Key{}, err
		}
		if !isHidden {
			return candidate, nil
		}
	}
	return store.Key{}, c.wrongReceiptError(ctx)
}

// wrongReceiptError returns the error for every receipt that gives no access. While any district holds back
// confidential cases, the error says so whatever was typed.
func (c *Call) wrongReceiptError(ctx context.Context) error {
	err := errs.New(errs.ErrUnauthenticated, "no case matches that number and eight-letter code").
		WithHint("check the receipt, and type the whole number; if both are right, please ask at the desk")

	unapproved, _ := c.Today.Node.Districts.Unapproved(ctx) // an unreadable district costs only the explanation
	hasLostWork := func(meta *configlog.Metadata) bool { return !meta.LastLoss.Before(meta.UnapprovedSince) }
	if slices.ContainsFunc(unapproved, hasLostWork) {
		err.Message = i18n.Join([]i18n.Text{err.Message, view.HeldBackNotice()}, "; ")
	}
	return err
}

// codeMatches reports whether code is a valid receipt code for the case with the given key. The code of any case in the
// same application is accepted. After a transfer, for example, an applicant may have several numbers and codes, and
// need not know which belong together.
func (c *Call) codeMatches(ctx context.Context, code string, key store.Key) (bool, error) {
	keys := []store.Key{key}
	application, err := c.ApplicationAt(ctx, key)
	if err != nil && !errors.Is(err, errs.ErrCorrupt) { // reporting corruption would reveal that the number exists
		return false, err
	}
	for _, stored := range application.Cases {
		keys = append(keys, record.CaseKey(stored.District, stored.ID))
	}

	for _, key := range keys {
		want, err := c.codeOf(ctx, key)
		if err != nil {
			return false, err
		}
		if hmac.Equal([]byte(want), []byte(code)) {
			return true, nil
		}
	}
	return false, nil
}

// CaseOnReceipt returns the case whose number is printed on the applicant's receipt. For a case without a parent, that
// is the case itself. A child case shares the receipt of its topmost ancestor, unless it is confidential and its parent
// is not; see [casereader.Reader.RootOf].
//
// The boolean is false for a request from one office to another, which does not involve the applicant and is on no
// receipt.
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

// receiptAlphabet holds the letters of the secret code on an applicant's receipt. It omits vowels, so that a code
// spells no word, and letters that look like a digit or another letter.
const receiptAlphabet = "BCDFGHJKLMNPQRSTVWXZ"

// ReceiptCode returns the secret eight-letter code that is printed on an application's receipt. Anybody who knows the
// case number and the code can act as the applicant without signing in. ReceiptCode checks no permission.
//
// If the application has several cases, as after a transfer, the code is that of the first.
func (c *Call) ReceiptCode(ctx context.Context, application snapshot.Application) (string, error) {
	first := application.First()
	return c.codeOf(ctx, record.CaseKey(first.District, first.ID))
}

// codeOf returns the eight-letter code that lets an applicant access a case online. The code is an HMAC of the case's
// id under the district's secret, so knowing one code does not reveal another.
func (c *Call) codeOf(ctx context.Context, key store.Key) (string, error) {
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
