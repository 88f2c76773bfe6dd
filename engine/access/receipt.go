package access

import (
	"context"
	"errors"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
)

// Receipt is [engine.Engine.Receipt] for the public: it limits the failed attempts for each
// number, and for each address from which they come.
func (a *Access) Receipt(ctx context.Context, number, code, from string, lang i18n.Lang) (doc view.Progress, err error) {
	now, err := a.engine.Now(ctx)
	if err != nil {
		return doc, err
	}
	sources := []source{
		{rate: perAddress, address: addressKey(from), isReceipt: true}, {rate: perLogin, login: engine.ReceiptKey(number), isReceipt: true},
	}
	if !a.limiter.take(now, sources) {
		return doc, errTooManyAttempts()
	}
	if doc, err = a.engine.Receipt(ctx, number, code, lang); !errors.Is(err, engine.ErrUnauthenticated) {
		a.limiter.refund(now, sources)
	}
	return doc, err
}
