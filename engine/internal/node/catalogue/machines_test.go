package catalogue

import (
	"context"
	"errors"
	"testing"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/engine/store"
)

// interruptedDefinitions runs a function after each read, before the caller gets the result.
type interruptedDefinitions struct {
	store.Definitions
	meanwhile func()
}

func (s *interruptedDefinitions) ListDefinitions(ctx context.Context, after int) ([]store.Definition, error) {
	defer s.meanwhile()
	return s.Definitions.ListDefinitions(ctx, after)
}

// The cache is cleared when the database was rolled back. What was read before that must stay out of it.
func TestAVersionThatIsLostDuringAReadIsNotCached(t *testing.T) {
	stored := &interruptedDefinitions{Definitions: memory.New(memory.Config{})}
	putVersion(t, stored, extract)
	machines := New(stored)
	stored.meanwhile = func() {
		stored.meanwhile = func() {}
		stored.Definitions = memory.New(memory.Config{})
		machines.ClearCache()
	}

	_, _ = machines.Find(t.Context(), "extract", 1) // either answer is right
	if _, err := machines.Find(t.Context(), "extract", 1); !errors.Is(err, store.ErrNotFound) {
		t.Errorf("the lost version: %v", err)
	}
	if list, err := machines.List(t.Context()); err != nil || len(list) > 0 {
		t.Errorf("the list has %d versions: %v", len(list), err)
	}
}
