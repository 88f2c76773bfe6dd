package backup_test

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/adapters/folder"
	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/adapters/sqlite"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/backup"
	. "github.com/motcua/motcua/engine/internal/test/testcity"
	"github.com/motcua/motcua/engine/store"
)

// site is a folder of databases, all of which keep their attachments in its subfolder "files".
type site struct {
	t     *testing.T
	dir   string
	files *folder.Attachments
}

func newSite(t *testing.T) site {
	dir := t.TempDir()
	return site{t, dir, folder.NewAttachments(filepath.Join(dir, "files"))}
}

func (s site) path(name string) string { return filepath.Join(s.dir, name) }

// open opens or creates a database. Its system clock is two days ahead if isLater is set, so that uploads have expired.
func (s site) open(name string, isLater bool) *City {
	db, err := sqlite.Open(s.t.Context(), sqlite.Config{Path: s.path(name), Mode: sqlite.Create, Virtual: true})
	Must(s.t, err)
	s.t.Cleanup(func() { _ = db.Close() })
	if isLater {
		return engineOn(s.t, db, s.files, func() time.Time { return time.Now().Add(48 * time.Hour) })
	}
	return engineOn(s.t, db, s.files, nil)
}

func (s site) create(name string) *City {
	c := s.open(name, false)
	c.Load(Ward)
	return c
}

// upload stores a scan, and returns its ID for a command and its name in the folder.
func (s site) upload(c *City) (id, name string) {
	waiting := func() []string {
		names, err := s.files.Unattached(s.t.Context(), time.Now().Add(time.Hour))
		Must(s.t, err)
		return names
	}
	before := waiting()
	upload, err := c.Upload(s.t.Context(), strings.NewReader("%PDF-1.7 the scan"))
	Must(s.t, err)
	return upload.ID, slices.DeleteFunc(waiting(), func(name string) bool { return slices.Contains(before, name) })[0]
}

// file opens a case with a scan.
func (s site) file(c *City, key string) scanned {
	id, name := s.upload(c)
	opening := PermitOpening(key)
	opening.Input["form"], opening.At = id, time.Time{}
	opened, err := c.OpenCase(s.t.Context(), opening)
	Must(s.t, err)
	return scanned{City: c, files: s.files, id: opened.Case, scan: name}
}

func (s site) backUp(c *City) store.Store {
	to, _ := scanned{City: c}.backUp(new(memory.Attachments))
	return to
}

func (s site) restore(from store.Store, name string) *City {
	c := s.open(name, false)
	_, _, err := backup.Restore(s.t.Context(), c.Engine, from, backup.Options{Attachments: s.files})
	Must(s.t, err)
	return c
}

// lose closes the database of c, and deletes its file.
func (s site) lose(c *City, name string) {
	Must(s.t, c.Store.Close())
	Must(s.t, os.Remove(s.path(name)))
}

// cp closes the database of c, and copies its file.
func (s site) cp(c *City, from, to string) {
	Must(s.t, c.Store.Close())
	content, err := os.ReadFile(s.path(from))
	Must(s.t, err)
	Must(s.t, os.WriteFile(s.path(to), content, 0o600))
}

// wantLost approves c, and checks that both the dry run and the approval name exactly the scan of lost.
func (s site) wantLost(c *City, lost scanned, isMoved bool) {
	s.t.Helper()
	operator := admin.For(c.Engine.Operator())
	planned, err := operator.Approval(s.t.Context())
	Must(s.t, err)
	lost.wantScan("after the dry run", s.files, true)
	done, err := operator.Approve(s.t.Context(), "")
	Must(s.t, err)

	for _, files := range []*admin.LostFiles{planned.LostFiles, done.LostFiles} {
		if files == nil || !slices.Equal(files.Names, []string{lost.scan}) || files.MayBeNeeded == isMoved {
			s.t.Fatalf("the lost files are %+v; want %s, moved: %t", files, lost.scan, isMoved)
		}
	}
	lost.wantScan("after the approval", s.files, !isMoved)
	if isMoved {
		Must(s.t, ErrOf(os.Stat(filepath.Join(done.LostFiles.MovedTo, lost.scan))))
	}
}

func TestCopiedFileAwaitsApprovalAndNeverDeletesTheFilesOfItsOriginal(t *testing.T) {
	s := newSite(t)
	live := s.create("live.db")
	early, late := s.file(live, "early"), s.file(live, "late")
	s.cp(live, "live.db", "practice.db")
	practice, live := s.open("practice.db", false), s.open("live.db", false)
	early.City, late.City = practice, practice
	newer := s.file(live, "newer")
	_, inFlight := s.upload(live)

	if epochs := wantEpochs(practice, "copied"); !epochs[0].AwaitsApproval {
		t.Error("the copy does not await approval")
	}
	wantEpochs(live, "")

	Must(t, early.erase())
	practice.Approve()
	Must(t, late.erase())
	scanned{City: practice}.backUp(s.files)
	Must(t, s.open("practice.db", true).RunOnce(t.Context()))
	for _, name := range []string{early.scan, late.scan, newer.scan, inFlight} {
		scanned{City: live, scan: name}.wantScan("the original's", s.files, true)
	}

	own := s.file(practice, "own")
	Must(t, own.erase())
	own.wantScan("the copy's own", s.files, false)
	practice.CheckAudit()

	early.City = live
	Must(t, early.erase())
	early.wantScan("erased in the original", s.files, false)
}

func TestCopyThatReplacesItsOriginalDeletesErasedFiles(t *testing.T) {
	s := newSite(t)
	live := s.create("live.db")
	filed := s.file(live, "filed")
	s.cp(live, "live.db", "copy.db")
	copied := s.open("copy.db", false)
	copied.Approve()
	Must(t, copied.Store.Close())
	Must(t, os.Rename(s.path("copy.db"), s.path("live.db")))

	filed.City = s.open("live.db", false)
	Must(t, filed.erase())
	filed.wantScan("after the erasure", s.files, false)
}

func TestCopiedFileIsACopyAfterItsOriginalWasRestored(t *testing.T) {
	s := newSite(t)
	live := s.create("live.db")
	night := s.backUp(live)
	s.cp(live, "live.db", "practice.db")
	s.lose(live, "live.db")
	s.restore(night, "live.db")
	wantEpochs(s.open("practice.db", false), "copied")
}

func TestApprovalSetsAsideTheFilesOfLostCases(t *testing.T) {
	s := newSite(t)
	live := s.create("live.db")
	kept := s.file(live, "kept")

	// The second round also finds the marker of the first restored database.
	for _, key := range []string{"first", "second"} {
		night := s.backUp(live)
		lost := s.file(live, key)
		s.lose(live, "live.db")
		live = s.restore(night, "live.db")
		since := s.file(live, key)
		_, inFlight := s.upload(live)

		s.wantLost(live, lost, true)
		for _, name := range []string{kept.scan, since.scan, inFlight} {
			scanned{City: live, scan: name}.wantScan("not lost", s.files, true)
		}
		Must(t, admin.CheckAttachments(t.Context(), live.Engine))
	}
}

func TestApprovalSetsAsideFilesAlthoughTheBackupPrecededTheFirstUpload(t *testing.T) {
	s := newSite(t)
	live := s.create("live.db")
	night := s.backUp(live)
	lost := s.file(live, "lost")
	s.lose(live, "live.db")
	s.wantLost(s.restore(night, "live.db"), lost, true)
}

func TestApprovalLeavesTheFilesThatAnotherDatabaseMayNeed(t *testing.T) {
	for name, share := range map[string]func(s site, live *City) (theirs scanned, restoreAs string){
		"an unrelated database": func(s site, live *City) (scanned, string) {
			s.lose(live, "live.db")
			return s.file(s.create("other.db"), "theirs"), "live.db"
		},
		"a copied file": func(s site, live *City) (scanned, string) {
			s.cp(live, "live.db", "practice.db")
			theirs := s.file(s.open("practice.db", false), "theirs")
			s.lose(live, "live.db")
			return theirs, "live.db"
		},
		"the original, beside the restored database": func(s site, live *City) (scanned, string) {
			return s.file(live, "theirs"), "practice.db"
		},
	} {
		t.Run(name, func(t *testing.T) {
			s := newSite(t)
			live := s.create("live.db")
			s.file(live, "kept")
			night := s.backUp(live)
			theirs, restoreAs := share(s, live)
			s.wantLost(s.restore(night, restoreAs), theirs, false)
		})
	}
}

func TestApprovalLeavesTheFilesOfNewerBackups(t *testing.T) {
	s, backups := newSite(t), newSite(t)
	live := s.create("live.db")
	older, _ := s.file(live, "older").backUp(backups.files)
	newer := s.file(live, "newer")
	newer.backUp(backups.files)
	backups.wantLost(backups.restore(older, "test.db"), newer, false)
}
