package main

import (
	"compress/gzip"
	"io"
	"os"
	"path/filepath"
	"testing"
)

// databaseOf060 returns the path of a copy of the database that release 0.6.0 wrote for the upgrade tests.
func databaseOf060(t *testing.T) string {
	t.Helper()
	frozen, err := os.Open("../../engine/internal/test/upgrade/testdata/0.6.0/sqlite/motcua.db.gz")
	if err != nil {
		t.Fatal(err)
	}
	defer frozen.Close()
	unpacked, err := gzip.NewReader(frozen)
	if err != nil {
		t.Fatal(err)
	}
	content, err := io.ReadAll(unpacked)
	if err != nil {
		t.Fatal(err)
	}

	path := filepath.Join(t.TempDir(), "motcua.db")
	if err := os.WriteFile(path, content, 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

func TestMigrateSaysWhetherItUpgradedTheDatabase(t *testing.T) {
	db := databaseOf060(t)
	wantOutput(t, 0, "The database was upgraded. Restart every server", "migrate", "--db", db)
	wantOutput(t, 0, "already up to date", "migrate", "--db", db)
	wantOutput(t, 0, `"upgraded": true`, "migrate", "--json", "--db", databaseOf060(t))
}
