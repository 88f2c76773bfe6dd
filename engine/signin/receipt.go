package signin

import (
	"context"
	"errors"
	"iter"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
)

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

// withReceipt makes an attempt with a receipt, unless too many have failed for that case number or from that
// address. Only ErrUnauthenticated counts as a failure.
func (a *Access) withReceipt(
	ctx context.Context, number, from string, attempt func() (view.Progress, error),
) (view.Progress, error) {
	now, err := a.engine.Now(ctx)
	if err != nil {
		return view.Progress{}, err
	}

	sources := []source{
		{rate: perAddress, address: addressKey(from), isReceipt: true},
		{rate: perLogin, login: engine.ReceiptKey(number), isReceipt: true},
	}
	if !a.limiter.take(now, sources) {
		return view.Progress{}, errTooManyAttempts()
	}

	// The attempt is charged in advance, so that simultaneous guesses cannot exceed the limit. It is refunded unless
	// it was a wrong guess: neither a right receipt nor an outage may lock an applicant out.
	progress, err := attempt()
	if !errors.Is(err, engine.ErrUnauthenticated) {
		a.limiter.refund(now, sources)
	}
	return progress, err
}
