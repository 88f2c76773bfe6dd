package access

import (
	"context"
	"crypto/hmac"
	"errors"
	"strings"

	"github.com/motcua/motcua/engine"
)

// CaseByReceipt returns the case with the number and the code printed on a receipt. An unknown
// number and a wrong code both return ErrUnauthenticated. from is the client's address, for
// rate limiting. The caller must not reveal the applicant or the officers of the case.
func (a *Access) CaseByReceipt(ctx context.Context, number, code, from string) (c engine.Case, err error) {
	now, err := a.engine.Now(ctx)
	if err != nil {
		return c, err
	}
	number, code = strings.TrimSpace(number), strings.ToUpper(strings.Join(strings.Fields(code), ""))
	if len(number) > 100 || len(code) > 100 {
		return c, errBadReceipt()
	}
	rates := map[string]rate{"receipts " + addressKey(from): perAddress, "receipt " + number: perLogin}
	if !a.limiter.take(now, rates) {
		return c, errTooManyAttempts()
	}
	if c, err = a.checkReceipt(ctx, number, code); !errors.Is(err, ErrUnauthenticated) {
		a.limiter.refund(now, rates)
	}
	return c, err
}

func (a *Access) checkReceipt(ctx context.Context, number, code string) (engine.Case, error) {
	district, id, err := a.engine.ResolveNumber(ctx, "", number)
	if errors.Is(err, engine.ErrNotFound) || errors.Is(err, engine.ErrInvalid) { // no case, or several
		return engine.Case{}, errBadReceipt()
	}
	if err != nil {
		return engine.Case{}, err
	}
	want, err := a.engine.ReceiptCode(ctx, district, id)
	if err == nil && !hmac.Equal([]byte(want), []byte(code)) {
		err = errBadReceipt()
	}
	if err != nil {
		return engine.Case{}, err
	}
	return a.engine.Case(ctx, district, id)
}

func errBadReceipt() error {
	return &engine.Error{
		Kind:    ErrUnauthenticated,
		Message: text("không có hồ sơ nào có mã và tám chữ cái ấy", "no case matches that number and eight-letter code"),
		Hint:    text("xem lại trên giấy hẹn", "check the receipt"),
	}
}
