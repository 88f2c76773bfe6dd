package catalogue

import (
	"context"
	"errors"
	"strings"
	"testing"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/domain/source"
	"github.com/motcua/motcua/engine/store"
)

// putVersion stores a file of version 1, and returns its machine.
func putVersion(t *testing.T, db store.Definitions, file string) *procedure.Machine {
	t.Helper()
	m, _, diags := source.Procedure("file", []byte(file), nil)
	if m == nil {
		t.Fatal(diags.Err())
	}

	def := store.Definition{
		Procedure: m.Name, Version: "1", RulesHash: m.RulesHash, TextsHash: m.TextsHash, Source: []byte(file),
	}
	if err := db.PutDefinitions(t.Context(), []store.Definition{def}); err != nil {
		t.Fatal(err)
	}
	return m
}

const extract = `language: 1
procedure: extract
version: 1
title: Extract
legal: {basis: [Rules]}
roles: {desk: Desk, archive: Archive}
open: {title: File, by: desk, to: search}
states:
  search: {at: archive, owner: desk, duty: Search, within: 2 days, transitions: {found: {title: Found, to: done}}}
  done: {title: Done, outcome: done}
`

// oldDefinitions is a store that accepts new texts for an existing version, as releases before 0.9.0 did.
type oldDefinitions struct {
	store.Definitions
	all []store.Definition
}

func (s *oldDefinitions) PutDefinitions(_ context.Context, defs []store.Definition) error {
	s.all = append(s.all, defs...)
	return nil
}

func (s *oldDefinitions) ListDefinitions(_ context.Context, after int) ([]store.Definition, error) {
	return s.all[after:], nil
}

func TestProcedureOfChildRequestIsFoundByVersionAndHashesStoredInCase(t *testing.T) {
	stored := new(oldDefinitions)
	first := putVersion(t, stored, extract)
	corrected := putVersion(t, stored, strings.Replace(extract, "title: Extract", "title: Certified extract", 1))

	for _, name := range []string{"search", procedure.AdvisoryRequest} {
		request := first.Request(name)
		c := &casefile.Case{Procedure: request.Name, Version: 1, RulesHash: request.RulesHash, TextsHash: request.TextsHash}

		own, err := New(stored).Of(t.Context(), c)
		if err != nil || own.Title != request.Title {
			t.Errorf("%s is not found with its own texts: %v", name, err)
		}
		latest, err := New(stored).LatestOf(t.Context(), c)
		if err != nil || latest.Title != corrected.Request(name).Title {
			t.Errorf("%s is not found with the latest texts: %v", name, err)
		}

		c.RulesHash = first.RulesHash
		if _, err := New(stored).Of(t.Context(), c); !errors.Is(err, store.ErrNotFound) {
			t.Errorf("%s with other rules: got %v, want it not found", name, err)
		}
	}
}
