package catalogue

import (
	"context"
	"errors"
	"strings"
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

// The cache is cleared when the database is rolled back. A version that was read before the rollback must not enter the
// cache afterwards.
func TestProcedureVersionReadBeforeCacheClearIsNotCached(t *testing.T) {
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

// The stored hashes are wrong, which only compiling can detect. So an error about a readable file shows that a call has
// compiled it.
func TestProcedureSummaryNeedsParsableFileButDoesNotCompileIt(t *testing.T) {
	for file, want := range map[string]error{
		extract: nil,
		"[":     store.ErrCorrupt,
		strings.Replace(extract, "open:", "# open:", 1): store.ErrCorrupt,
	} {
		stored := memory.New(memory.Config{})
		wrong := strings.Repeat("0", 64)
		def := store.Definition{
			Procedure: "extract", Version: "1", RulesHash: wrong, TextsHash: wrong, Source: []byte(file),
		}
		if err := stored.PutDefinitions(t.Context(), []store.Definition{def}); err != nil {
			t.Fatal(err)
		}

		machines := New(stored)
		if _, err := machines.Summary(t.Context(), "extract", 1); !errors.Is(err, want) {
			t.Errorf("Summary() of %q = %v, want %v", file, err, want)
		}
		if _, err := machines.Find(t.Context(), "extract", 1); !errors.Is(err, store.ErrCorrupt) {
			t.Errorf("Find() of %q = %v, want ErrCorrupt", file, err)
		}
	}
}

func TestProcedureSummaryLeavesNoCompiledProcedureInCache(t *testing.T) {
	stored := memory.New(memory.Config{})
	putVersion(t, stored, extract)
	machines := New(stored)

	summary, err := machines.Summary(t.Context(), "extract", 1)
	if err != nil || summary.Name != "extract" {
		t.Fatalf("Summary() = %+v, %v", summary, err)
	}
	if kept := len(machines.cache.Load().byRulesHash); kept > 0 {
		t.Errorf("%d procedures stay compiled", kept)
	}
}
