package access

import (
	"context"
	"crypto/hmac"
	"errors"
	"strings"

	"github.com/motcua/motcua/engine"
)

// CaseByReceipt finds the case of whoever has its receipt, by the number and the letters on it.
// A number that there is not and letters that are another's get one answer, ErrUnauthenticated.
// from is the address that they come from, by which guessing is slowed down. Whom the
// receipt names, and who works on the case, is not for them to be shown.
func (a *Access) CaseByReceipt(ctx context.Context, number, letters, from string) (c engine.Case, err error) {
	now, err := a.engine.Now(ctx)
	if err != nil {
		return c, err
	}
	number, letters = strings.TrimSpace(number), strings.ToUpper(strings.Join(strings.Fields(letters), ""))
	if len(number) > 100 || len(letters) > 100 {
		return c, errBadReceipt()
	}
	tries := map[string]rate{"receipts " + addressKey(from): perAddress, "receipt " + number: perLogin}
	if !a.limiter.take(now, tries) {
		return c, errTooManyAttempts()
	}
	if c, err = a.checkReceipt(ctx, number, letters); !errors.Is(err, ErrUnauthenticated) {
		a.limiter.refund(now, tries)
	}
	return c, err
}

func (a *Access) checkReceipt(ctx context.Context, number, letters string) (engine.Case, error) {
	district, id, err := a.engine.ResolveNumber(ctx, "", number)
	if errors.Is(err, engine.ErrNotFound) || errors.Is(err, engine.ErrInvalid) { // of none, or of several
		return engine.Case{}, errBadReceipt()
	}
	if err != nil {
		return engine.Case{}, err
	}
	right, err := a.engine.ReceiptCode(ctx, district, id)
	if err == nil && !hmac.Equal([]byte(right), []byte(letters)) {
		err = errBadReceipt()
	}
	if err != nil {
		return engine.Case{}, err
	}
	return a.engine.Case(ctx, district, id)
}

func errBadReceipt() error {
	return &engine.Error{Kind: ErrUnauthenticated, Message: text("không có hồ sơ nào có mã và tám chữ cái ấy", "no case has that number and those eight letters"), Hint: text("xem lại trên giấy hẹn", "look at the receipt again")}
}
