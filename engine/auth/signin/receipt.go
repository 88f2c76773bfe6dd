package signin

import (
	"context"
	"errors"
	"time"

	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/internal/core/lookup"
)

// maxTypedNumber is far more bytes than any number has. Reading a longer text would let strangers waste time.
const maxTypedNumber = 1 << 10

// Case numbers are easy to guess, so anybody can use up the attempts of one. Its holder then draws on a reserve, of
// which each address gets so little that it takes 2,000 addresses to empty it.
var (
	reservePerNumber  = rate{10_000, 10 * time.Second}
	reservePerAddress = rate{5, time.Hour}
)

// wrongReceiptTime is the least time that a wrong guess takes. It hides whether the search has found the number.
const wrongReceiptTime = 50 * time.Millisecond

// TryReceipt makes an attempt to open a case with a receipt, unless too many have failed for that case number or from
// that address. try checks the code, as WithReceipt of package applicant does, and its error is returned. Only
// ErrUnauthenticated counts as a failure. Attempts are counted by the day and the count in the number, so writing it
// in another way gains none.
//
// When others have used up the attempts at a number, an address still gets a few from a much larger reserve.
func (a *Access) TryReceipt(ctx context.Context, number, from string, try func() error) error {
	if len(number) > maxTypedNumber {
		return errUnauthenticated()
	}
	now, err := a.engine.Now(ctx)
	if err != nil {
		return err
	}

	// The attempt is charged in advance, so that simultaneous guesses cannot exceed the limit. It is refunded unless
	// it was a wrong guess: neither a right receipt nor an outage may lock an applicant out.
	charged := a.chargeReceipt(now, lookup.ReceiptKey(number), addressKey(from))
	if charged == nil {
		return errTooManyAttempts()
	}

	earliestRefusal := time.NewTimer(wrongReceiptTime)
	defer earliestRefusal.Stop()
	err = try()
	if !errors.Is(err, errs.ErrUnauthenticated) {
		a.limiter.refund(now, charged)
		return err
	}

	// A wrong guess is answered no sooner than wrongReceiptTime, unless the caller has gone.
	select {
	case <-earliestRefusal.C:
	case <-ctx.Done():
	}
	return err
}

// chargeReceipt charges an attempt to the usual limits, or else to the reserve. It returns the sources that it has
// charged, or nil if neither allows the attempt.
func (a *Access) chargeReceipt(now time.Time, number, address string) []attemptSource {
	ofAddress := attemptSource{rate: perAddress, address: address, isReceipt: true}
	usual := []attemptSource{ofAddress, {rate: perLogin, login: number, isReceipt: true}}
	reserve := []attemptSource{
		ofAddress,
		{rate: reservePerNumber, login: number, isReceipt: true},
		{rate: reservePerAddress, address: address, isReceipt: true},
	}

	for _, sources := range [][]attemptSource{usual, reserve} {
		isAllowed := a.limiter.take(now, sources)
		if isAllowed {
			return sources
		}
	}
	return nil
}
