package signin

import (
	"context"
	"errors"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/internal/core/lookup"
)

// maxTypedNumber is far more bytes than any number or key has. Reading a longer text would let strangers waste time.
const maxTypedNumber = 1 << 10

// TryReceipt makes an attempt to open a case with a receipt, unless too many have failed for that case number or from
// that address. try checks the code, as WithReceipt of package applicant does, and its error is returned. Only
// ErrUnauthenticated counts as a failure. Every way to write a number counts as the same number.
func (a *Access) TryReceipt(ctx context.Context, number, from string, try func() error) error {
	if len(number) > maxTypedNumber {
		return errUnauthenticated()
	}
	now, err := a.engine.Now(ctx)
	if err != nil {
		return err
	}

	sources := []source{
		{rate: perAddress, address: addressKey(from), isReceipt: true},
		{rate: perLogin, login: lookup.ReceiptKey(number), isReceipt: true},
	}
	if !a.limiter.take(now, sources) {
		return errTooManyAttempts()
	}

	// The attempt is charged in advance, so that simultaneous guesses cannot exceed the limit. It is refunded unless
	// it was a wrong guess: neither a right receipt nor an outage may lock an applicant out.
	err = try()
	if !errors.Is(err, engine.ErrUnauthenticated) {
		a.limiter.refund(now, sources)
	}
	return err
}
