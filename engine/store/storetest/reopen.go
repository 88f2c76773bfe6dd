package storetest

import (
	"errors"
	"iter"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/store"
)

// checkReopen checks that a store is durable. It writes several kinds of data, closes and reopens the store, and reads
// the data back. The store must have a virtual clock.
func checkReopen(t *testing.T, db store.Store, reopen func(testing.TB, store.Store) store.Store) {
	ok(t, db.Append(ctx, "d1", 0, []store.ConfigLogRecord{record(1, start)}))
	first := change("d1", id(1), 0, 2, cmd(1))
	first.Row.Wake = hour(9)
	first.Row.Follows = id(8)
	first.Private = []store.PrivateValue{{Seq: 2, Name: "name", Salt: []byte{1}, Value: []byte("Lan")}}
	win(t, db, first)

	def := sampleDefinition("copy", "1", "a", "w", "x")
	ok(t, db.PutDefinitions(ctx, []store.Definition{def}))
	ok(t, db.SetCursor(ctx, "d1", "feed", 0, 1))
	ok(t, db.Advance(ctx, hour(5)))
	fence, err := db.Lease(ctx, "d1", id(1), time.Hour)
	ok(t, err)
	secret, err := db.Secret(ctx, "d1")
	ok(t, err)

	db = reopen(t, db)
	t.Cleanup(func() { _ = db.Close() })

	row, err := store.Case(ctx, db, "d1", id(1))
	ok(t, err)
	same(t, "row", row, first.Row)
	same(t, "journal", journal(t, db, "d1", id(1)), asStored(&first, 1))
	same(t, "log", collect(t, db.Log(ctx, "d1", 0)), asStored(&first, 1))
	same(t, "register", collect(t, db.ConfigLog(ctx, "d1", 0)), []store.ConfigLogRecord{record(1, start)})

	private, err := store.PrivateOf(ctx, db, "d1", id(1))
	ok(t, err)
	same(t, "private", private, first.Private)
	kept, err := db.Secret(ctx, "d1")
	ok(t, err)
	same(t, "secret", kept, secret)

	defs, err := db.ListDefinitions(ctx, 0)
	ok(t, err)
	same(t, "definitions", defs, []store.Definition{def})
	cursor, err := db.Cursor(ctx, "d1", "feed")
	ok(t, err)
	same(t, "cursor", cursor, 1)

	now, virtual, err := db.Now(ctx)
	ok(t, err)
	if !virtual || !now.Equal(hour(5)) {
		t.Errorf("clock %v (virtual %v), want %v", now, virtual, hour(5))
	}

	// The lease, the timer and the command id must still be in force, and the log must continue where it ended.
	_, err = db.Lease(ctx, "d1", id(2), time.Hour)
	wantError(t, err, store.ErrFenced)
	wantDue(t, db, hour(9), 1)
	wantKind(t, commit(t, db, first)[0], store.Replayed)
	next := change("d1", id(1), 2, 1, uuid.Nil)
	next.Fence = fence
	if outcome := win(t, db, next)[0]; outcome.Position != 3 {
		t.Errorf("position %d after reopening, want 3", outcome.Position)
	}
}

// checkCorrupt checks that a store reports a corrupt journal entry. It damages the second of three entries, using the
// function from Capabilities.Corrupt. Both Journal and Log must then fail with an error that identifies the entry.
func checkCorrupt(t *testing.T, s store.Store, damage func(testing.TB, store.Store, string, int64)) {
	enrol(t, s, "d1")
	win(t, s, change("d1", id(1), 0, 3, cmd(1)))
	damage(t, s, "d1", 2)

	streams := map[string]iter.Seq2[store.Record, error]{
		"journal": s.Journal(ctx, "d1", id(1), 0),
		"log":     s.Log(ctx, "d1", 0),
	}
	for name, stream := range streams {
		var err error
		for _, err = range stream {
			if err != nil {
				break
			}
		}
		wantError(t, err, store.ErrCorrupt)

		corrupt, isCorrupt := errors.AsType[*store.CorruptError](err)
		if !isCorrupt || corrupt.Case != id(1) || corrupt.Seq != 2 || corrupt.District != "d1" {
			t.Errorf("%s: error %#v, want one that names entry 2 of case %s", name, err, id(1))
		}
	}
}
