package main

import (
	"archive/zip"
	"compress/gzip"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// frozenDatabase returns the path of a copy of a database that the upgrade tests keep. For example, the name
// "refused/backup.db.gz" stands for the file backup.db.gz in their archive refused.zip.
func frozenDatabase(t *testing.T, name string) string {
	t.Helper()
	release, file, _ := strings.Cut(name, "/")
	archive, err := zip.OpenReader("../../engine/internal/test/upgrade/testdata/" + release + ".zip")
	if err != nil {
		t.Fatal(err)
	}
	defer archive.Close()

	frozen, err := archive.Open(file)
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
	const released = "0.8.0/sqlite/motcua.db.gz"
	db := frozenDatabase(t, released)
	wantOutput(t, 0, "The database was upgraded. Start every server", "migrate", "--db", db)
	wantOutput(t, 0, "already up to date", "migrate", "--db", db)
	wantOutput(t, 0, `"upgraded": true`, "migrate", "--json", "--db", frozenDatabase(t, released))
}

func TestCommandsRefuseDataOfRelease060AndSayWhatReadsIt(t *testing.T) {
	const want = "was not changed; open it with the release that wrote it"
	db := frozenDatabase(t, "refused/motcua.db.gz")
	wantOutput(t, 3, want, "migrate", "--db", db)
	wantOutput(t, 3, want, "audit", "replay", "--db", db)
	wantOutput(t, 3, want, "audit", "replay", "--db", frozenDatabase(t, "refused/audit-copy.db.gz"))

	folder := t.TempDir()
	wantOutput(t, 3, want, "restore", frozenDatabase(t, "refused/backup.db.gz"), "--db", filepath.Join(folder, "new.db"))
	if files, err := os.ReadDir(folder); err != nil || len(files) > 0 {
		t.Errorf("the refused restore left %v, %v; want no file", files, err)
	}
}
