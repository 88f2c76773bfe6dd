package txn

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/motcua/motcua/engine/store"
)

func TestCaseLockIsExclusiveAndRemovedAfterUse(t *testing.T) {
	locks := caseLocks{held: map[store.Key]*caseLock{}}
	a, b := store.Key{District: "d"}, store.Key{District: "e"}
	unlock, err := locks.lock(t.Context(), a)
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithTimeout(t.Context(), 5*time.Millisecond)
	defer cancel()
	if _, err := locks.lock(ctx, a); !errors.Is(err, store.ErrUnavailable) {
		t.Errorf("a second one got the lock: %v", err)
	}
	other, err := locks.lock(t.Context(), b)
	if err != nil {
		t.Fatal(err)
	}
	other()
	unlock()
	if len(locks.held) != 0 {
		t.Errorf("%v left", locks.held)
	}
}
