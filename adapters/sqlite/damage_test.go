package sqlite

import (
	"bytes"
	"errors"
	"os"
	"path/filepath"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/store"
)

// overwriteTable destroys the first page of a table in the file of an open store.
func overwriteTable(t *testing.T, s *Store, table string) {
	t.Helper()
	var page, size int64
	_, err := s.conn.ExecContext(ctx, "pragma wal_checkpoint(truncate)")
	err = errors.Join(err, s.conn.GetContext(ctx, &page, "select rootpage from sqlite_schema where name = ?", table))
	err = errors.Join(err, s.conn.GetContext(ctx, &size, "pragma page_size"))
	f, openErr := os.OpenFile(s.path, os.O_WRONLY, 0)
	_, writeErr := f.WriteAt(bytes.Repeat([]byte("x"), int(size)), (page-1)*size)
	if err := errors.Join(err, openErr, writeErr, f.Close()); err != nil {
		t.Fatal(err)
	}
}

func TestDetectedDatabaseCorruptionBlocksFurtherWrites(t *testing.T) {
	for name, c := range map[string]struct {
		isRead bool
		within time.Duration
	}{
		"at the daily check":       {false, 24 * time.Hour},
		"after a failed statement": {true, time.Minute},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				s, err := Open(ctx, Config{Path: filepath.Join(t.TempDir(), "motcua.db"), Mode: Create})
				if err != nil {
					t.Fatal(err)
				}
				defer s.Close()
				enrol(t, s)
				watched := make(chan error, 1)
				go func() { watched <- s.WatchFile(t.Context()) }()
				time.Sleep(time.Hour)
				id := uuid.New()
				win(t, s, change(id, 0, uuid.New()))

				overwriteTable(t, s, "private")
				if c.isRead {
					if err := s.get(ctx, new(int), "select count(salt) from private"); !errors.Is(err, store.ErrCorrupt) {
						t.Fatalf("reading the damaged table returns %v", err)
					}
				}
				time.Sleep(c.within)

				if _, err := s.Commit(ctx, []store.Change{change(id, 1, uuid.New())}); !errors.Is(err, ErrDamaged) {
					t.Fatalf("the commit returns %v", err)
				}
				if err := <-watched; !errors.Is(err, ErrDamaged) {
					t.Errorf("WatchFile returns %v", err)
				}
				if _, err := s.Districts(ctx); err != nil {
					t.Errorf("an intact table cannot be read: %v", err)
				}
			})
		})
	}
}
