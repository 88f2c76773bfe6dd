package signin_test

import (
	"context"
	"errors"
	"sync"
	"testing"
	"time"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/signin"
	"github.com/motcua/motcua/engine/store"
)

// slowItemStore takes a while to write items, so that concurrent calls all read before any has written.
type slowItemStore struct{ store.Store }

func (s slowItemStore) PutItems(ctx context.Context, district string, items []store.Item) error {
	time.Sleep(50 * time.Millisecond)
	return s.Store.PutItems(ctx, district, items)
}

func TestOnlyOneOfTwoConcurrentSignInsWithSameTOTPCodeSucceeds(t *testing.T) {
	o := officeOver(t, engine.Config{Store: slowItemStore{memory.New(memory.Config{Virtual: true})}})
	must(t, o.engine.Advance(t.Context(), monday))
	o.load(province)
	o.load(ward)
	factor := o.accept("an", "its code")
	must(t, o.engine.Advance(t.Context(), o.now().Add(time.Minute)))

	in := signin.Credentials{Login: "an", Password: password, Code: signin.Code(factor, o.now())}
	var first, second error
	var wg sync.WaitGroup
	wg.Go(func() { _, _, first = o.SignIn(t.Context(), in) })
	wg.Go(func() { _, _, second = o.SignIn(t.Context(), in) })
	wg.Wait()

	oneWins := first == nil || second == nil
	if !oneWins || !errors.Is(errors.Join(first, second), errs.ErrUnauthenticated) {
		t.Errorf("the sign-ins ended with %v and %v", first, second)
	}
}
