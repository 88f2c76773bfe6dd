package backup_test

import (
	"context"
	"errors"
	"io"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/adapters/folder"
	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/adapters/sqlite"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/backup"
	"github.com/motcua/motcua/engine/errs"
	. "github.com/motcua/motcua/engine/internal/test/testcity"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/procedures"
)

// scanned is a database with one case, whose document "form" is a scan.
type scanned struct {
	*City
	files    store.Attachments
	id, scan string // the case's ID, and the scan's name in files
}

func engineOn(t *testing.T, s store.Store, files store.Attachments, now func() time.Time) *City {
	return OpenCity(t, engine.Config{
		Store: s, Attachments: files, Procedures: ProcedureFile, Calendars: procedures.Calendar, SystemClock: now,
	})
}

func newScanned(t *testing.T) scanned {
	files := new(memory.Attachments)
	c := engineOn(t, memory.New(memory.Config{Virtual: true}), files, nil)
	c.Load(Ward)
	upload, err := c.Upload(t.Context(), strings.NewReader("%PDF-1.7 the scan"))
	Must(t, err)
	names, err := files.Unattached(t.Context(), time.Now().Add(time.Hour))
	Must(t, err)

	opening := PermitOpening("one")
	opening.Input["form"] = upload.ID
	opened, err := c.OpenCase(t.Context(), opening)
	Must(t, err)
	return scanned{City: c, files: files, id: opened.Case, scan: names[0]}
}

// backUp backs c up, with its files in the given storage.
func (c scanned) backUp(files store.Attachments) (store.Store, backup.Result) {
	to := memory.New(memory.Config{Virtual: true})
	result, err := backup.Write(c.T.Context(), c.Engine, to, backup.Options{Attachments: files})
	Must(c.T, err)
	return to, result
}

// restore restores a backup and its files into a new database, whose storage is files.
func (c scanned) restore(t *testing.T, from store.Store, backupFiles, files store.Attachments) scanned {
	s, err := sqlite.Open(t.Context(), sqlite.Config{Path: filepath.Join(t.TempDir(), "copy.db"), Mode: sqlite.Create, Virtual: true})
	Must(t, err)
	t.Cleanup(func() { _ = s.Close() })
	c.City, c.files = engineOn(t, s, files, nil), files
	_, _, err = backup.Restore(t.Context(), c.Engine, from, backup.Options{Attachments: backupFiles})
	Must(t, err)
	return c
}

func (c scanned) erase() error {
	erasure := Erasure("form")
	erasure.At = time.Time{}
	return ErrOf(c.Do(c.T.Context(), c.id, erasure))
}

func (c scanned) wantScan(when string, files store.Attachments, want bool) {
	c.T.Helper()
	if _, err := files.Open(c.T.Context(), c.scan); (err == nil) != want {
		c.T.Errorf("%s: opening the scan returns %v; want it to exist: %t", when, err, want)
	}
}

func (c scanned) damage(files store.Attachments) {
	Must(c.T, files.Put(c.T.Context(), func(w io.Writer) (string, error) {
		_, err := io.WriteString(w, "%PDF-1.7 the scam")
		return c.scan, err
	}))
}

func TestRestoredCopyDeletesNoSharedFileUntilItIsApproved(t *testing.T) {
	live, saved := newScanned(t), new(memory.Attachments)
	file, _ := live.backUp(saved)
	copied := live.restore(t, file, saved, live.files)

	Must(t, copied.erase())
	if _, err := copied.Attachment(t.Context(), live.id, "form"); !errors.Is(err, errs.ErrNotFound) {
		t.Errorf("the copy opens the erased scan: %v", err)
	}
	Must(t, copied.RunOnce(t.Context()))
	live.wantScan("after the copy's erasure", live.files, true)

	second, _ := copied.backUp(saved)
	live.wantScan("after the copy's backup", saved, true)
	live.restore(t, second, saved, live.files)
	live.wantScan("after the copy's backup is restored", live.files, true)

	fresh := new(memory.Attachments)
	copied.backUp(fresh)
	live.wantScan("in a new backup of the copy", fresh, false)

	copied.Approve()
	live.wantScan("after the approval", live.files, false)
	copied.backUp(saved)
	live.wantScan("after a backup of the approved database", saved, false)
}

func TestRestoredCopyWithItsOwnStorageErasesFilesAtOnce(t *testing.T) {
	live, saved := newScanned(t), new(memory.Attachments)
	file, _ := live.backUp(saved)
	copied := live.restore(t, file, saved, new(memory.Attachments))
	live.wantScan("after the restore", copied.files, true)

	// The copy is tied to its own storage, so it cannot be pointed at the original's.
	strayed := copied
	strayed.City = engineOn(t, copied.Store, live.files, nil)
	if err := strayed.erase(); !errors.Is(err, errs.ErrUnavailable) {
		t.Errorf("an erasure in the original's storage returns %v", err)
	}

	Must(t, copied.erase())
	live.wantScan("in the copy's storage", copied.files, false)
	live.wantScan("in the original's storage", live.files, true)
}

// The original may have submitted the upload in a case that the copy lacks.
func TestRestoredCopyKeepsUploadsThatItDoesNotKnow(t *testing.T) {
	live := newScanned(t)
	file, _ := live.backUp(nil)
	Must(t, ErrOf(live.Upload(t.Context(), strings.NewReader("a later scan"))))

	inTwoDays := func() time.Time { return time.Now().Add(48 * time.Hour) }
	Must(t, engineOn(t, file, live.files, inTwoDays).RunOnce(t.Context()))
	if left, err := live.files.Unattached(t.Context(), inTwoDays()); err != nil || len(left) != 1 {
		t.Errorf("the uploads are %v, %v; want one", left, err)
	}
}

// A backup has no marker, like a database of an earlier release.
func TestDatabaseWithoutMarkerAcceptsOnlyTheStorageThatHasItsFiles(t *testing.T) {
	live := newScanned(t)
	file, _ := live.backUp(nil)
	for _, tt := range []struct {
		files store.Attachments
		want  error
	}{{new(memory.Attachments), errs.ErrUnavailable}, {live.files, nil}} {
		_, err := engineOn(t, file, tt.files, nil).Upload(t.Context(), strings.NewReader("another scan"))
		if !errors.Is(err, tt.want) {
			t.Errorf("an upload returns %v, want %v", err, tt.want)
		}
	}
}

func TestBackupAndDownloadCompareEachFileWithItsDigest(t *testing.T) {
	live, saved := newScanned(t), new(memory.Attachments)
	live.backUp(saved)

	live.damage(saved)
	if _, result := live.backUp(saved); result.Attachments != 1 || len(result.BadFiles) > 0 {
		t.Errorf("with a damaged copy, the result is %+v; want the file copied again", result)
	}

	live.damage(live.files)
	if _, err := live.Attachment(t.Context(), live.id, "form"); !errors.Is(err, errs.ErrCorrupt) {
		t.Errorf("downloading the damaged scan returns %v", err)
	}
	want := backup.BadFile{District: "ward", Number: "ward-260302-0001", Document: "form", Name: live.scan, IsDamaged: true, IsInCopy: true}
	file, result := live.backUp(saved)
	if len(result.BadFiles) != 1 || result.BadFiles[0] != want || result.Missing != 0 || result.Cases != 1 {
		t.Errorf("with a damaged original, the result is %+v; want %+v", result, want)
	}
	if _, result := live.backUp(new(memory.Attachments)); result.Missing != 1 || result.Attachments != 0 {
		t.Errorf("in new storage, the result is %+v; want one file missing", result)
	}

	// The backup's intact copy repairs the original.
	repaired := live.restore(t, file, saved, live.files)
	Must(t, ErrOf(repaired.Attachment(t.Context(), live.id, "form")))
}

// watchedFolder is a folder of attachments that counts its reads and syncs, and whose disk can be full.
type watchedFolder struct {
	*folder.Attachments
	read     int64 // the total size of the files that were opened
	unsynced int   // the files that were imported since the last Sync
	isFull   bool
}

func newWatchedFolder(t *testing.T) *watchedFolder {
	return &watchedFolder{Attachments: folder.NewAttachments(filepath.Join(t.TempDir(), "files"))}
}

func (f *watchedFolder) Open(ctx context.Context, name string) (*store.Attachment, error) {
	file, err := f.Attachments.Open(ctx, name)
	if err == nil {
		f.read += file.Size
	}
	return file, err
}

func (f *watchedFolder) Import(ctx context.Context, name string, write func(io.Writer) error) error {
	if f.isFull {
		_, closed := io.Pipe()
		return errors.Join(closed.Close(), write(closed))
	}
	f.unsynced++
	return f.Attachments.Import(ctx, name, write)
}

func (f *watchedFolder) Sync(ctx context.Context) error {
	f.unsynced = 0
	return f.Attachments.Sync(ctx)
}

func TestRestoreReadsEachFileOnceAndEndsWithDurableCheckedCopies(t *testing.T) {
	const size = int64(len("%PDF-1.7 the scan"))
	live, saved, restored := newScanned(t), newWatchedFolder(t), newWatchedFolder(t)
	file, _ := live.backUp(saved)
	if saved.read != size || saved.unsynced != 0 {
		t.Errorf("the backup read back %d of %d bytes, and left %d files unsynced", saved.read, size, saved.unsynced)
	}

	saved.read = 0
	copied := live.restore(t, file, saved, restored)
	if saved.read != size || restored.unsynced != 0 {
		t.Errorf("the restore read %d bytes for a file of %d, and left %d files unsynced", saved.read, size, restored.unsynced)
	}
	Must(t, ErrOf(copied.Attachment(t.Context(), live.id, "form")))
}

func TestBackupToAFolderTellsAFullDiskFromADamagedOriginal(t *testing.T) {
	live, saved := newScanned(t), newWatchedFolder(t)
	saved.isFull = true
	to := memory.New(memory.Config{Virtual: true})
	if result, err := backup.Write(t.Context(), live.Engine, to, backup.Options{Attachments: saved}); err == nil {
		t.Errorf("with a full disk, the backup succeeds: %+v", result)
	}

	saved.isFull = false
	live.damage(live.files)
	if _, result := live.backUp(saved); result.Missing != 1 || !result.BadFiles[0].IsDamaged {
		t.Errorf("with a damaged original, the result is %+v; want one damaged file", result)
	}
	live.wantScan("after a backup of the damaged file", saved, false)
}
