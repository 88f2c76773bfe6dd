package server_test

import (
	"context"
	"errors"
	"io"
	"log/slog"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/adapters/render"
	"github.com/motcua/motcua/adapters/sqlite"
	"github.com/motcua/motcua/cmd/internal/cli"
	"github.com/motcua/motcua/cmd/internal/server"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/backup"
	"github.com/motcua/motcua/engine/domain/source"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/procedures"
)

// nightly is a database that is backed up to a folder.
type nightly struct {
	*server.Backups
	t *testing.T
}

// newNightly opens an engine over a store, or over an empty one for nil.
func newNightly(t *testing.T, folder string, s store.Store) nightly {
	if s == nil {
		s = memory.New(memory.Config{})
	}
	eng, err := engine.Open(t.Context(), engine.Config{
		Store: s, Calendars: procedures.Calendar, Procedures: func(string) ([]byte, error) { return []byte(permit), nil },
		Builtins: engine.AllBuiltins(),
		Language: "vi",
	})
	must(t, err)
	return nightly{t: t, Backups: &server.Backups{Folder: folder, Engine: eng, Write: func(ctx context.Context, file string) (render.Backup, error) {
		return (&cli.App{Out: io.Discard, Err: io.Discard}).Backup(ctx, eng, file, backup.Options{})
	}}}
}

func (n nightly) setUp() nightly {
	files := []source.File{{Name: "district.yaml", Text: []byte(districtFiles[1])}}
	_, err := admin.For(n.Engine.Operator()).LoadDistricts(n.t.Context(), files, admin.LoadOptions{})
	must(n.t, err)
	return n
}

// ensure makes the backup for a day of January 2027. It returns the names of all backups in the folder, without the
// prefix "motcua-2027-01-" and the suffix ".db".
func (n nightly) ensure(day int) (names []string) {
	n.t.Helper()
	must(n.t, n.Ensure(n.t.Context(), time.Date(2027, 1, day, 12, 0, 0, 0, time.Local)))
	files, err := filepath.Glob(filepath.Join(n.Folder, "motcua-2027-01-*.db"))
	must(n.t, err)
	for _, file := range files {
		names = append(names, strings.TrimSuffix(strings.TrimPrefix(filepath.Base(file), "motcua-2027-01-"), ".db"))
	}
	return names
}

func TestBackupWithDamagedCaseDeletesNoOlderBackup(t *testing.T) {
	b := newNightly(t, t.TempDir(), nil).setUp()
	for day := 1; day <= 14; day++ {
		b.ensure(day)
	}

	write := b.Write
	b.Write = func(ctx context.Context, file string) (render.Backup, error) {
		_, err := write(ctx, file)
		return render.Backup{Damaged: []view.DamagedCase{{District: "ward"}}}, err
	}
	var log strings.Builder
	b.Log = slog.New(slog.NewTextHandler(&log, nil))
	if kept := b.ensure(15); len(kept) != 15 {
		t.Errorf("with damage, the folder has %q", kept)
	}
	if !strings.Contains(log.String(), "the backup has damaged cases") {
		t.Errorf("with damage, the log has %q", log.String())
	}

	b.Write = write
	if kept := b.ensure(16); len(kept) != 14 {
		t.Errorf("after the repair, the folder has %q", kept)
	}
}

func TestBackupWithoutTheAttachmentsFolderDeletesNoOlderBackup(t *testing.T) {
	st, folder := memory.New(memory.Config{}), t.TempDir()
	b := newNightly(t, folder, st).setUp()
	for day := 1; day <= 14; day++ {
		b.ensure(day)
	}
	withStorage := func(files store.Attachments) *engine.Engine {
		eng, err := engine.Open(t.Context(), engine.Config{Store: st, Attachments: files, Builtins: engine.AllBuiltins()})
		must(t, err)
		return eng
	}
	own := withStorage(new(memory.Attachments))
	must(t, admin.MarkAttachments(t.Context(), own, false))

	b.Engine = withStorage(new(memory.Attachments))
	if kept := b.ensure(15); len(kept) != 15 {
		t.Errorf("with foreign storage, the folder has %q", kept)
	}
	b.Engine = own
	if kept := b.ensure(16); len(kept) != 14 {
		t.Errorf("with its own storage, the folder has %q", kept)
	}
}

// A backup is made once a night, or later if the machine was off. A failed one is retried.
func TestBackupRunsNightlyAndRetriesAfterFailure(t *testing.T) {
	b := newNightly(t, t.TempDir(), nil).setUp()
	made, broken, write := 0, false, b.Write
	b.Write = func(ctx context.Context, file string) (render.Backup, error) {
		if broken {
			return render.Backup{}, errors.New("the disk is full")
		}
		made++
		return write(ctx, file)
	}
	for _, step := range []struct {
		at     string
		broken bool
		want   int
	}{
		{"2026-12-23T16:00", false, 1},
		{"2026-12-24T01:59", false, 1},
		{"2026-12-24T02:00", true, 1},
		{"2026-12-24T08:00", false, 2},
		{"2026-12-24T23:00", false, 2},
	} {
		at, err := time.ParseInLocation("2006-01-02T15:04", step.at, time.Local)
		must(t, err)
		broken = step.broken
		if err := b.Ensure(t.Context(), at); (err != nil) != step.broken || made != step.want {
			t.Errorf("%s: %d copies, want %d; %v", step.at, made, step.want, err)
		}
	}
}

func TestDeletedSQLiteFileIsRescuedAndAlertNamesRescuedCopy(t *testing.T) {
	if runtime.GOOS == "windows" {
		t.Skip("an open file cannot be deleted")
	}
	ctx, file := t.Context(), filepath.Join(t.TempDir(), "motcua.db")
	st, err := sqlite.Open(ctx, sqlite.Config{Path: file, Mode: sqlite.Create})
	must(t, err)
	defer st.Close()
	s, err := server.New(ctx, server.Settings{}, server.Backend{Engine: newNightly(t, "", st).setUp().Engine, SQLite: st}, slog.New(slog.DiscardHandler))
	must(t, err)
	must(t, os.Remove(file))
	rescued, _ := st.Rescue(ctx)
	for _, a := range s.Alerts(ctx) {
		if a.What == "write_file" && a.IsDue() && rescued != "" && strings.Contains(a.Remedy.EN, filepath.Base(rescued)) {
			return
		}
	}
	t.Errorf("no alert names %q", rescued)
}

// Three databases share a folder: the original, one that is set up from the same file, and a restored copy.
func TestBackupRotationKeepsBackupsOfOtherDatabasesInSharedFolder(t *testing.T) {
	ctx, folder := t.Context(), t.TempDir()
	original := newNightly(t, folder, nil).setUp()
	original.ensure(1)
	first, err := os.ReadFile(filepath.Join(folder, "motcua-2027-01-01.db"))
	must(t, err)
	for day := 2; day <= 14; day++ {
		must(t, os.WriteFile(filepath.Join(folder, time.Date(2027, 1, day, 0, 0, 0, 0, time.UTC).Format("motcua-2006-01-02.db")), first, 0o600))
	}
	want := func(names []string, oldest string, newest ...string) {
		t.Helper()
		if names[0] != oldest || !slices.Equal(names[len(names)-len(newest):], newest) {
			t.Fatalf("the backups are %q, want %s to %q", names, oldest, newest)
		}
	}
	want(original.ensure(15), "02", "14", "15")

	anew := memory.New(memory.Config{})
	other := newNightly(t, folder, anew)
	_, err = server.New(ctx, server.Settings{Backups: folder}, server.Backend{Engine: other.Engine}, slog.New(slog.DiscardHandler))
	if err == nil || !strings.Contains(err.Error(), "motcua restore") || !strings.Contains(err.Error(), "motcua-2027-01-15.db") {
		t.Errorf("a server with an empty database: %v", err)
	}
	want(other.ensure(16), "02", "15")
	other.setUp()
	if err := server.CheckNotSetUpAnew(ctx, folder, "ward.db", anew); err == nil {
		t.Error("a database that was set up anew is accepted")
	}
	want(other.ensure(15), "02", "15.2", "15")
	must(t, server.CheckNotSetUpAnew(ctx, folder, "ward.db", anew)) // it has a backup of its own now
	if _, err := other.Write(ctx, filepath.Join(folder, "motcua-2027-01-15.db")); err == nil {
		t.Error("another database replaces a backup")
	}

	copied := memory.New(memory.Config{})
	_, err = backup.Write(ctx, original.Engine, copied, backup.Options{})
	must(t, err)
	restored := newNightly(t, folder, copied)
	want(restored.ensure(16), "02", "15", "16.2")
	if _, err := restored.Write(ctx, filepath.Join(folder, "motcua-2027-01-15.db")); err == nil {
		t.Error("a database that awaits approval replaces a backup")
	}
	want(original.ensure(16), "03", "16.2", "16")

	_, err = admin.For(restored.Engine.Operator()).Approve(ctx, "")
	must(t, err)
	want(restored.ensure(17), "05", "15.2", "15", "16.2", "16", "17")

	// The newest backup is the one with the latest content, whatever its name.
	latest := filepath.Join(folder, "motcua-2027-01-16.3.db")
	_, err = original.Write(ctx, latest)
	must(t, err)
	if err := server.CheckNoBackups(ctx, folder, "ward.db"); err == nil || !strings.Contains(err.Error(), latest+`" --db "ward.db"`) {
		t.Errorf("the refusal is %v", err)
	}

	// The error names a rescued database instead, unless the backup is newer.
	db, rescued := filepath.Join(t.TempDir(), "ward.db"), "rescued-1.db"
	must(t, os.WriteFile(filepath.Join(filepath.Dir(db), rescued), nil, 0o600))
	for _, age := range []time.Duration{-time.Hour, time.Hour} {
		must(t, os.Chtimes(filepath.Join(filepath.Dir(db), rescued), time.Time{}, time.Now().Add(-age)))
		if err := server.CheckNoBackups(ctx, folder, db); err == nil || strings.Contains(err.Error(), rescued) != (age < 0) {
			t.Errorf("with a rescued file of the age %v, the refusal is %v", age, err)
		}
	}
}
