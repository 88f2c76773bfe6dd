package main

import (
	"crypto/sha256"
	"database/sql"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/motcua/motcua/cmd/internal/cli"
)

// digests returns the SHA-256 of each file below a folder, and "" for each folder.
func digests(t *testing.T, folder string) map[string]string {
	all := map[string]string{}
	must(t, filepath.WalkDir(folder, func(path string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			all[path] = ""
			return err
		}
		content, err := os.ReadFile(path)
		all[path] = fmt.Sprintf("%x", sha256.Sum256(content))
		return err
	}))
	return all
}

func TestCommandsRejectIncompatibleDatabaseWithoutModifyingIt(t *testing.T) {
	oldFolder, newFolder := t.TempDir(), t.TempDir()
	places := strings.NewReplacer("OLD", oldFolder, "NEW", newFolder)
	runLine := func(line string) (status int, errs string) {
		args := strings.Fields(line)
		for i := range args {
			args[i] = places.Replace(args[i])
		}
		status, _, errs = run("", args...)
		return status, errs
	}
	for _, line := range []string{
		"district load phuong-hoan-kiem --db NEW/motcua.db",
		"backup NEW/backup.db --db NEW/motcua.db",
		"backup OLD/backup.db --db NEW/motcua.db",
		"migrate --db OLD/motcua.db",
	} {
		if status, errs := runLine(line); status != 0 {
			t.Fatalf("%s: exit %d: %s", line, status, errs)
		}
	}
	for _, name := range []string{"motcua.db", "backup.db"} {
		db, err := sql.Open("sqlite", filepath.Join(oldFolder, name))
		must(t, err)
		_, err = db.Exec("pragma user_version = 12")
		must(t, errors.Join(err, db.Close()))
	}

	before := digests(t, oldFolder)
	for _, line := range []string{
		"migrate --db OLD/motcua.db",
		"serve --listen 127.0.0.1:0 --db OLD/motcua.db",
		"demo --db OLD/motcua.db",
		"district load phuong-hoan-kiem --db OLD/motcua.db",
		"case list --db OLD/motcua.db",
		"case list --db OLD/backup.db",
		"case do 0001 claim --as diep --db OLD/motcua.db",
		"catalogue list --db OLD/motcua.db",
		"audit replay --db OLD/backup.db",
		"audit checkpoint --db OLD/motcua.db",
		"recover snapshot --db OLD/motcua.db",
		"backup OLD/copy.db --db OLD/motcua.db",
		"backup OLD/backup.db --db NEW/motcua.db",
		"restore OLD/backup.db --db OLD/restored.db",
		"restore NEW/backup.db --db OLD/motcua.db",
	} {
		for lang, want := range map[string]string{"en": "an incompatible release", "vi": "không tương thích"} {
			status, errs := runLine(line + " --lang " + lang)
			if status != cli.StatusFailed || !strings.Contains(errs, want) {
				t.Errorf("%s: exit %d: %s", line, status, errs)
			}
		}
		if diff := cmp.Diff(before, digests(t, oldFolder)); diff != "" {
			t.Fatalf("%s changed the folder:\n%s", line, diff)
		}
	}
}

func TestDataOfIncompatibleReleaseIsNeverOverwritten(t *testing.T) {
	t.Chdir(t.TempDir())
	must(t, os.MkdirAll("old/backups", 0o700))
	must(t, os.WriteFile("old/proof.json", []byte(`{"format": "motcua-proof-1"}`), 0o600))
	for _, line := range []string{
		"district load phuong-hoan-kiem",
		"case open certified-copy --as diep --set requester=A --set copies=1 --doc original=old/proof.json --doc copy=old/proof.json",
		"backup old/backups/motcua-2026-12-01.db",
		"audit prove 0001 --out proof.json",
		"audit prove 0001 --out proof.json", // a proof of this release can be made again
	} {
		if status, _, errs := runEnglish("", strings.Fields(line)...); status != 0 {
			t.Fatalf("%s: exit %d: %s", line, status, errs)
		}
	}
	db, err := sql.Open("sqlite", "old/backups/motcua-2026-12-01.db")
	must(t, err)
	_, err = db.Exec("pragma user_version = 12")
	must(t, errors.Join(err, db.Close()))

	status, checkpoint, errs := runEnglish("", "audit", "checkpoint")
	if status != 0 {
		t.Fatalf("audit checkpoint: exit %d: %s", status, errs)
	}
	must(t, os.WriteFile("old/ward.seal", []byte(checkpoint), 0o600))

	before := digests(t, "old")
	for line, want := range map[string]string{
		"audit export --out old/backups/motcua-2026-12-01.db":     "is a database or a backup",
		"audit prove 0001 --out old/backups/motcua-2026-12-01.db": "is a database or a backup",
		"audit prove 0001 --out motcua.db":                        "is a database or a backup",
		"audit export --out old/proof.json":                       "is a proof from another release",
		"audit export --out old/ward.seal":                        "is a checkpoint",
		"audit prove 0001 --out old/proof.json":                   "is a proof from another release",
		"district load phuong-hoan-kiem --db old/new.db":          "put the database in another folder",
	} {
		status, _, errs := runEnglish("", strings.Fields(line)...)
		if status != cli.StatusBadInput || !strings.Contains(errs, want) {
			t.Errorf("%s: exit %d: %s", line, status, errs)
		}
		if diff := cmp.Diff(before, digests(t, "old")); diff != "" {
			t.Fatalf("%s changed the folder:\n%s", line, diff)
		}
	}
}
