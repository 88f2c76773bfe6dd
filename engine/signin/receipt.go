package signin

import (
	"context"
	"errors"
	"time"

	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/internal/apicall/lookup"
)

// maxTypedNumber is the maximum length, in bytes, of a case number that a visitor types. It is far above any real
// number, and only keeps attackers from wasting the server's time with long input.
const maxTypedNumber = 1 << 10

// Fallback rate limits for applicants who look up a case with the number and code on their paper receipt. Each rate
// gives the attempts allowed at once, and the time to regain one attempt.
//
// Case numbers are easy to guess, so an attacker can use up the normal limit for a number. These limits then still let
// the real applicant in. Each IP address gets only 5 of a number's 10,000 fallback attempts, so an attacker needs 2,000
// addresses to use them all up at once.
var (
	reservePerNumber  = rate{10_000, 10 * time.Second}
	reservePerAddress = rate{5, time.Hour}
)

// wrongReceiptTime is the minimum time that TryReceipt takes to reject a wrong guess, so that timing does not reveal
// whether the case number exists.
const wrongReceiptTime = 50 * time.Millisecond

// TryReceipt rate-limits attempts to look up a case with the number and code that are printed on the applicant's
// receipt. address is the client's IP address. The try function must check the code, for example by calling WithReceipt
// of package applicant.
//
// If too many attempts have failed for the number or the address, TryReceipt returns [ErrTooManyAttempts] without
// calling try. Otherwise it returns the error from try. Only ErrUnauthenticated counts as a failed attempt. Different
// spellings of a case number share one limit.
//
// When other people have used up the limit for a number, each address still gets a few attempts, so that the real
// applicant is not easily locked out.
func (a *Access) TryReceipt(ctx context.Context, number, address string, try func() error) error {
	if len(number) > maxTypedNumber {
		return errUnauthenticated()
	}
	now, err := a.engine.Now(ctx)
	if err != nil {
		return err
	}

	// Count the attempt in advance, so that simultaneous guesses cannot exceed the limit. It is refunded unless it was
	// a wrong guess, because neither a right code nor an outage may lock an applicant out.
	charged := a.chargeReceipt(now, lookup.ReceiptKey(number), addressKey(address))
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

	// Delay the response to a wrong guess, so that timing does not reveal whether the case exists.
	select {
	case <-earliestRefusal.C:
	case <-ctx.Done():
	}
	return err
}

// chargeReceipt applies the rate limits to an attempt to look up a case with the number and code on an applicant's
// receipt. It returns the keys of the limits that it charged, for a later refund. It returns nil if the attempt is not
// allowed.
//
// An attacker can use up the normal limit for a case number. Each IP address then still gets a few attempts from a
// reserve, so that the real applicant is not easily locked out.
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
