package storetest

import (
	"errors"
	"iter"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/store"
)

// checkReopen fills a store, reopens it, and reads everything back.
func checkReopen(t *testing.T, s store.Store, again func(testing.TB, store.Store) store.Store) {
	ok(t, s.Append(ctx, "d1", 0, []store.RegisterRecord{record(1, start)}))
	c := change("d1", id(1), 0, 2, cmd(1))
	c.Row.Wake, c.Row.Follows = hour(9), id(8)
	c.Private = []store.PrivateValue{{Seq: 2, Name: "name", Salt: []byte{1}, Value: []byte("Lan")}}
	win(t, s, c)
	def := store.Definition{Procedure: "copy", Version: "1", RulesHash: fullHex("a"), TextsHash: fullHex("w"), Source: []byte("x")}
	ok(t, s.PutDefinitions(ctx, []store.Definition{def}))
	ok(t, s.SetCursor(ctx, "d1", "feed", 0, 1))
	ok(t, s.Advance(ctx, hour(5)))
	fence, err := s.Lease(ctx, "d1", id(1), time.Hour)
	ok(t, err)
	secret, err := s.Secret(ctx, "d1")
	ok(t, err)

	s = again(t, s)
	t.Cleanup(func() { _ = s.Close() })
	row, err := store.Case(ctx, s, "d1", id(1))
	ok(t, err)
	same(t, "row", row, c.Row)
	same(t, "journal", journal(t, s, "d1", id(1)), asStored(&c, 1))
	same(t, "log", collect(t, s.Log(ctx, "d1", 0)), asStored(&c, 1))
	same(t, "register", collect(t, s.Register(ctx, "d1", 0)), []store.RegisterRecord{record(1, start)})
	private, err := s.Private(ctx, "d1", id(1))
	ok(t, err)
	same(t, "private", private, c.Private)
	kept, err := s.Secret(ctx, "d1")
	ok(t, err)
	same(t, "secret", kept, secret)
	defs, err := s.ListDefinitions(ctx, 0)
	ok(t, err)
	same(t, "definitions", defs, []store.Definition{def})
	cursor, err := s.Cursor(ctx, "d1", "feed")
	ok(t, err)
	same(t, "cursor", cursor, 1)
	now, virtual, err := s.Now(ctx)
	ok(t, err)
	if !virtual || !now.Equal(hour(5)) {
		t.Errorf("clock %v (virtual %v), want %v", now, virtual, hour(5))
	}
	_, err = s.Lease(ctx, "d1", id(2), time.Hour)
	wantError(t, err, store.ErrFenced)
	wantDue(t, s, hour(9), 1)
	wantKind(t, commit(t, s, c)[0], store.Replayed)
	next := change("d1", id(1), 2, 1, uuid.Nil)
	next.Fence = fence
	if o := win(t, s, next)[0]; o.Position != 3 {
		t.Errorf("position %d after reopening, want 3", o.Position)
	}
}

// checkCorrupt damages one entry and reads it through both streams.
func checkCorrupt(t *testing.T, s store.Store, damage func(t testing.TB, s store.Store, district string, position int64)) {
	enrol(t, s, "d1")
	win(t, s, change("d1", id(1), 0, 3, cmd(1)))
	damage(t, s, "d1", 2)
	for name, stream := range map[string]iter.Seq2[store.Record, error]{"journal": s.Journal(ctx, "d1", id(1), 0), "log": s.Log(ctx, "d1", 0)} {
		var err error
		for _, err = range stream {
			if err != nil {
				break
			}
		}
		wantError(t, err, store.ErrCorrupt)
		var c *store.CorruptError
		if !errors.As(err, &c) || c.Case != id(1) || c.Seq != 2 || c.District != "d1" {
			t.Errorf("%s: error %#v, want one that names entry 2 of case %s", name, err, id(1))
		}
	}
}
