package testcity

import (
	"context"
	"path/filepath"
	"time"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/adapters/sqlite"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/backup"
	"github.com/motcua/motcua/engine/internal/replay"
	"github.com/motcua/motcua/engine/internal/service/storeaudit"
	"github.com/motcua/motcua/engine/store"
)

// CheckAudit runs a full audit of the store, and fails the test if the audit finds a discrepancy. A store without cases
// passes. CheckAudit retries for about 50 ms, because a write from a cancelled call may still be in progress, and the
// audit does not read from a snapshot.
func (c *City) CheckAudit() {
	c.T.Helper()
	c.CheckAuditWith(replay.Config{})
}

// CheckAuditWith is like [City.CheckAudit], but tunes the audit with config.
func (c *City) CheckAuditWith(config replay.Config) {
	c.T.Helper()
	for try := 0; ; try++ {
		v, err := storeaudit.Replay(context.WithoutCancel(c.T.Context()), c.Store, nil, config, storeaudit.Options{})
		if err != nil {
			c.T.Fatal(err)
		}
		// The audit of a store without cases is not OK, but its configuration logs have passed.
		if v.OK || v.IsEmpty() {
			return
		}
		if try == 5 {
			c.T.Fatalf("audit: %+v", *v.FirstDiscrepancy)
		}
		time.Sleep(10 * time.Millisecond)
	}
}

// Approve confirms, as the operator, that this database is the one in use. After a restore, districts send no messages
// until they get this approval. Only the tokens and webhooks whose IDs are in reinstate work again.
func (c *City) Approve(reinstate ...string) {
	c.T.Helper()
	Must(c.T, ErrOf(admin.For(c.Engine.Operator()).Approve(c.T.Context(), "", reinstate...)))
}

// MustBackUp backs up the city's store, and returns a new City that runs on the copy. The test fails if the copy has a
// damaged case, differs from the original, or fails [City.CheckAudit].
//
// The copy is normally kept in memory. If how.ForAudit is set, it is a temporary SQLite file, because a memory store
// cannot be marked as a copy for auditors.
func (c *City) MustBackUp(how backup.Options) *City {
	c.T.Helper()
	var to store.Store = memory.New(memory.Config{Virtual: true})
	if how.ForAudit {
		path := filepath.Join(c.T.TempDir(), "audit.db")
		file, err := sqlite.Open(c.T.Context(), sqlite.Config{Path: path, Mode: sqlite.Create, Virtual: true})
		Must(c.T, err)
		c.T.Cleanup(func() { _ = file.Close() })
		to = file
	}

	made, err := backup.Write(c.T.Context(), c.Engine, to, how)
	if err != nil {
		c.T.Fatal(err)
	}
	if len(made.Damaged) > 0 {
		c.T.Errorf("the backup warns of %v", made.Damaged)
	}
	if err := backup.Verify(c.T.Context(), to, made); err != nil {
		c.T.Fatal(err)
	}

	copied := AnotherNode(c.T, to, nil)
	copied.CheckAudit()
	return copied
}
