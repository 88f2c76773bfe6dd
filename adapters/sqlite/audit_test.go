package sqlite

import (
	"errors"
	"testing"
	"time"

	"github.com/motcua/motcua/engine/store"
)

// A later release must neither migrate an audit copy nor run an engine on it.
func TestOpeningAuditCopyForWritingReturnsErrForAuditInsteadOfMigratingIt(t *testing.T) {
	s := create(t, false)
	mark := store.Copy{At: time.Date(2026, 3, 2, 9, 0, 0, 0, time.UTC), ForAudit: true}
	if err := s.MarkAsCopy(ctx, mark); err != nil {
		t.Fatal(err)
	}

	config := Config{Path: s.path, migrations: withNextMigration(t, "")}
	if err := withStore(ctx, config, func(*Store) error { return nil }); !errors.Is(err, ErrForAudit) {
		t.Errorf("error %v, want %v", err, ErrForAudit)
	}
}
