package sqlite

import (
	"errors"
	"testing"
	"testing/fstest"
	"time"

	"github.com/motcua/motcua/adapters/internal/sqlstore"
	"github.com/motcua/motcua/engine/store"
)

// A later release must neither migrate an audit copy nor run an engine on it.
func TestAnAuditCopyWithPendingMigrationsIsReadOnly(t *testing.T) {
	s := create(t, false)
	mark := store.Copy{At: time.Date(2026, 3, 2, 9, 0, 0, 0, time.UTC), ForAudit: true}
	if err := s.MarkAsCopy(ctx, mark); err != nil {
		t.Fatal(err)
	}

	first, err := migrations.ReadFile("migration/00001_schema.sql")
	if err != nil {
		t.Fatal(err)
	}
	next := fstest.MapFS{
		"migration/00001_schema.sql": {Data: first},
		"migration/00002_next.sql":   {Data: []byte("-- +goose Up\nDROP INDEX cases_follows;")},
	}

	config := Config{Path: s.path, migrations: sqlstore.Migrations{FS: next}}
	if err := withStore(ctx, config, func(*Store) error { return nil }); !errors.Is(err, ErrForAudit) {
		t.Errorf("error %v, want %v", err, ErrForAudit)
	}
}
