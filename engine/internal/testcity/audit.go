package testcity

import (
	"context"
	"path/filepath"
	"strings"
	"time"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/adapters/sqlite"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/audit"
	"github.com/motcua/motcua/engine/backup"
	"github.com/motcua/motcua/engine/store"
)

// CheckAudit fails the test unless an audit of the store finds no discrepancy. It retries for a moment, because
// the write of a caller that gave up may still be in flight, and an audit reads no snapshot.
func (c *City) CheckAudit() {
	c.T.Helper()
	for try := 0; ; try++ {
		v, err := audit.Replay(context.WithoutCancel(c.T.Context()), c.Store, audit.Options{})
		if err != nil {
			c.T.Fatal(err)
		}
		if v.OK || strings.HasPrefix(v.FirstDiscrepancy.English, "there are no cases") { // the registers have passed
			return
		}
		if try == 5 {
			c.T.Fatalf("audit: %+v", *v.FirstDiscrepancy)
		}
		time.Sleep(10 * time.Millisecond)
	}
}

// Approve approves every district that awaits it, as after a restore.
func (c *City) Approve() {
	c.T.Helper()
	Must(c.T, ErrOf(admin.For(c.Engine.Operator()).Approve(c.T.Context(), "")))
}

// MustBackUp writes a backup to a store in memory, or an audit copy to a SQLite file, and returns a city over the copy.
// The copy must be verified, have no damaged case, and pass [City.CheckAudit].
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
