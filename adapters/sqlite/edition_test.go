package sqlite

import (
	"database/sql"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/motcua/motcua/engine/store"
)

// incompatibleFile returns a database of schema edition 12, as it would be left by a process that is killed after
// running the statements. Of SQLite's auxiliary files, only those with the given suffixes are kept.
func incompatibleFile(t *testing.T, journalMode, statements string, suffixes []string) string {
	t.Helper()
	writing := filepath.Join(t.TempDir(), "old.db")
	db, err := sql.Open("sqlite", writing)
	if err != nil {
		t.Fatal(err)
	}
	defer db.Close()
	db.SetMaxOpenConns(1)
	const script = "pragma journal_mode = %s; pragma application_id = %d; pragma user_version = 12; create table t (b); %s"
	if _, err := db.Exec(fmt.Sprintf(script, journalMode, applicationID, statements)); err != nil {
		t.Fatal(err)
	}

	left := filepath.Join(t.TempDir(), "old.db")
	for _, suffix := range append(suffixes, "") {
		if err := copyFile(left+suffix, writing+suffix); err != nil {
			t.Fatal(err)
		}
	}
	return left
}

func TestDatabaseOfIncompatibleOldReleaseIsRefusedAndLeftUnchanged(t *testing.T) {
	const (
		checkpoint = "pragma wal_checkpoint(truncate);"
		commit     = "insert into t values (1);"
		spill      = "pragma cache_size = 1; begin; insert into t values (zeroblob(1000000));" // reaches the file uncommitted
	)
	for name, file := range map[string]struct {
		journalMode, statements string
		suffixes                []string
	}{
		"a backup":                           {"delete", commit, nil},
		"with a hot journal":                 {"delete", spill, []string{"-journal"}},
		"closed":                             {"wal", checkpoint, nil},
		"killed":                             {"wal", checkpoint + commit, []string{"-wal", "-shm"}},
		"killed before its first checkpoint": {"wal", commit, []string{"-wal", "-shm"}},
		"copied":                             {"wal", checkpoint + commit, []string{"-wal"}},
		"copied before its first checkpoint": {"wal", commit, []string{"-wal"}},
	} {
		t.Run(name, func(t *testing.T) {
			path := incompatibleFile(t, file.journalMode, file.statements, file.suffixes)
			before := listing(t, filepath.Dir(path))
			for _, mode := range []Mode{Existing, Create, ReadOnly} {
				_, err := Open(ctx, Config{Path: path, Mode: mode, Virtual: true})
				if !errors.Is(err, store.ErrEdition) || !strings.Contains(err.Error(), "use that release") {
					t.Errorf("mode %d: %v, want ErrEdition with the release to use", mode, err)
				}
				if after := listing(t, filepath.Dir(path)); !slices.Equal(before, after) {
					t.Fatalf("mode %d:\nbefore %q\nafter  %q", mode, before, after)
				}
			}
		})
	}
}
