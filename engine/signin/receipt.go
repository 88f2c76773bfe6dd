package signin

import (
	"context"
	"errors"
	"iter"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/core/lookup"
	"github.com/motcua/motcua/engine/view"
)

// TryReceipt makes an attempt to open a case with a receipt, unless too many have failed for that case number or from
// that address. try checks the code, as WithReceipt of package applicant does, and its error is returned. Only
// ErrUnauthenticated counts as a failure. Every way to write a number counts as the same number.
func (a *Access) TryReceipt(ctx context.Context, number, from string, try func() error) error {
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

// Receipt is [engine.Engine.Receipt] for the public: it limits the failed attempts for each
// number, and for each address from which they come.
func (a *Access) Receipt(ctx context.Context, number, code, from string, lang i18n.Lang) (view.Progress, error) {
	return a.withReceipt(ctx, number, from, func() (view.Progress, error) {
		return a.engine.Receipt(ctx, number, code, lang)
	})
}

// Supply is [engine.Engine.Supply] for the public. Its failed attempts count with those of [Access.Receipt].
func (a *Access) Supply(
	ctx context.Context, number, code, base, from string, files iter.Seq2[engine.Upload, error], lang i18n.Lang,
) (view.Progress, error) {
	return a.withReceipt(ctx, number, from, func() (view.Progress, error) {
		return a.engine.Supply(ctx, number, code, base, files, lang)
	})
}

func (a *Access) withReceipt(
	ctx context.Context, number, from string, attempt func() (view.Progress, error),
) (progress view.Progress, err error) {
	err = a.TryReceipt(ctx, number, from, func() (err error) {
		progress, err = attempt()
		return err
	})
	return progress, err
}
