package engine

import (
	"context"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"strings"

	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/core"
	"github.com/motcua/motcua/engine/internal/core/lookup"
	"github.com/motcua/motcua/engine/internal/errmap"
	"github.com/motcua/motcua/engine/internal/presenter"
	"github.com/motcua/motcua/engine/internal/record"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
)

// ReceiptCode returns the number and the code with which [Engine.Receipt] finds a case, for a program that
// tells the applicant itself. It needs the right to read the case's personal values. A child case has a number and a
// code of its own. It never gives those of the applicant's case, with which its office could act as the applicant.
func (c *Client) ReceiptCode(ctx context.Context, ref string) (doc view.ReceiptCode, err error) {
	// Of the services that act for no officer, only one that acts for an applicant is admitted. With the code, a
	// service that only works on tasks could act as the applicant.
	if c.request().Who.IsApplicant() {
		c = c.admitOutsiders()
	}
	// A desk that took the case in for another district may get the code too, although it has no post there.
	ctx, call, err := c.admitDesks().begin(ctx, core.Query)
	if err != nil {
		return doc, err
	}

	subject, err := call.FindAndRead(ctx, ref, auth.OpCasePersonal)
	if err != nil {
		return doc, err
	}
	// The values themselves are not used. This checks that the caller may read those of this very case.
	if err := call.Read.RequirePrivate(ctx, subject); err != nil {
		return doc, err
	}

	code, err := call.receiptCode(ctx, record.CaseKey(subject.File.District, subject.File.ID))
	return view.ReceiptCode{Number: subject.Number, Code: code}, err
}

// Receipt returns, in a language, the public status of a case, given the number and the code on its
// receipt. An unknown number and a wrong code both give ErrUnauthenticated. A front end that is
// open to the public must limit the attempts for each [ReceiptKey], as package signin does.
//
// The number may be written as the receipt prints it ("Số: H29-261201-0001/TNHS"), in any case, with
// any spaces and dashes, and without the office's code if only one office has such a number. The
// case's key will do as well, if only one office has it.
//
// The status includes what a current descendant of the case needs from the applicant; see [view.Progress].
func (e *Engine) Receipt(ctx context.Context, number, code string, lang i18n.Lang) (view.Progress, error) {
	ctx, call, err := e.Operator().In(lang).begin(ctx, core.Query)
	if err != nil {
		return view.Progress{}, err
	}
	subject, err := call.readReceipt(ctx, number, code)
	if err != nil {
		return view.Progress{}, err
	}
	return subject.Progress(), nil
}

// readReceipt reads the case of [Engine.Receipt], with its parts: the descendants that need something from the
// applicant. The caller must be the operator.
func (c call) readReceipt(ctx context.Context, number, code string) (*presenter.Case, error) {
	key, err := c.findByReceipt(ctx, number, code)
	if err != nil {
		return nil, err
	}

	subject, err := c.Read.Case(ctx, key)
	if err != nil {
		return nil, err
	}
	if err := c.addPartsWithWords(ctx, subject); err != nil {
		return nil, err
	}

	// The status may quote what an officer wrote in the case or in a part. The names in the case's personal values
	// are blanked in both, so a part needs those values too. Those of a confidential case are only for its readers, so
	// nothing is quoted from it or its parts, and HasWordsForApplicant is false for it as well.
	mayQuotePart := len(subject.Parts) > 0 && !subject.Machine.Confidential
	if subject.HasWordsForApplicant() || mayQuotePart {
		if err := c.Read.AddPrivate(ctx, subject); err != nil {
			return nil, err
		}
	}
	return subject, nil
}

// findByReceipt returns the case that has a number and a code. An unknown number gives the same error as a wrong
// code, so that the answer does not reveal which numbers exist.
func (c call) findByReceipt(ctx context.Context, number, code string) (store.Key, error) {
	candidates, err := c.Find.CasesOnReceipt(ctx, number)
	if err != nil && !errors.Is(err, ErrNotFound) {
		return store.Key{}, err
	}

	code = strings.ToUpper(i18n.Fold(code))
	for _, candidate := range candidates {
		want, err := c.receiptCode(ctx, candidate.Key)
		if err != nil {
			return store.Key{}, err
		}
		if hmac.Equal([]byte(want), []byte(code)) {
			return candidate.Key, nil
		}
	}
	return store.Key{}, errs.New(ErrUnauthenticated, "no case matches that number and eight-letter code").
		WithHint("check the receipt, and type the whole number")
}

// ReceiptKey returns a short text that is the same for every way to write a whole number that [Engine.Receipt] accepts,
// so that another spelling cannot bypass the limit on attempts. The number without the office's code has a key of its
// own. Guesses at one office's number therefore lock out no applicant of another.
func ReceiptKey(number string) string { return lookup.ReceiptKey(number) }

// receiptAlphabet has no vowels, so that a code spells no word, and no letter that looks
// like a digit or another letter.
const receiptAlphabet = "BCDFGHJKLMNPQRSTVWXZ"

// receiptCode returns the eight letters that are printed with a case's number on its
// receipt. With both, anyone may look up the case without signing in. The code is derived
// from the district's secret, so one receipt does not reveal the code of another.
func (c call) receiptCode(ctx context.Context, key store.Key) (string, error) {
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
