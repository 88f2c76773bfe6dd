package view

import (
	"context"
	"errors"
	"testing"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/store"
)

// unreadableNotes is a store whose notes, which hold people's names, cannot be read.
type unreadableNotes struct{ store.Store }

func (unreadableNotes) Notes(context.Context, string, string) ([]store.Note, error) {
	return nil, errors.New("connection lost")
}

// ShowAnswer and ShowRefusal describe entries even when FetchNames fails.
func TestEntriesFallBackToIDsWithoutNames(t *testing.T) {
	eng, err := engine.Open(t.Context(), engine.Config{Store: unreadableNotes{memory.New(memory.Config{})}})
	if err != nil {
		t.Fatal(err)
	}
	names, err := FetchNames(t.Context(), eng, &engine.Case{District: "ward"})
	if err == nil {
		t.Fatal("the failure of the store is not reported")
	}
	if e := newEntry(&casefile.Entry{Kind: casefile.Moved, Actor: "an"}, names, i18n.EN); e.By != "an" {
		t.Errorf("by %q, want the officer's id", e.By)
	}
}
