package main

import (
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/motcua/motcua/adapters/render"
	"github.com/motcua/motcua/cmd/internal/cli"
	"github.com/motcua/motcua/engine/enginetest/testenv"
)

// scansIn returns the files under folder that hold the scan of [receiving].
func scansIn(t *testing.T, folder string) (scans []string) {
	t.Helper()
	must(t, filepath.WalkDir(folder, func(path string, _ fs.DirEntry, err error) error {
		if content, _ := os.ReadFile(path); string(content) == "a scan" {
			scans = append(scans, path)
		}
		return err
	}))
	return scans
}

func TestLostFolderOfAttachmentsStopsUploadsAndErasuresButNotTheBackup(t *testing.T) {
	fixClock(t)
	number := newWard(t)
	db, err := filepath.Abs("ward/motcua.db")
	must(t, err)
	must(t, os.Rename("ward/motcua-attachments", "away"))

	const elsewhere = "of this database are not in"
	erase := []string{"case", "erase", number, "copy", "--as", "diep", "--reason", "asked to", "--db", db}
	wantOutput(t, cli.StatusFailed, elsewhere, receiving(t, db)...)
	wantOutput(t, cli.StatusFailed, elsewhere, erase...)
	wantOutput(t, cli.StatusRejected, "case "+number+", document copy: the file", "backup", "out/ward.db", "--db", db)
	wantOutput(t, 0, number, "case", "list", "--db", "out/ward.db")

	started := startServer(t, "--db", db)
	testenv.WaitUntil(t, "the alerts about the folder and the backup", func() bool {
		_, metrics, err := download(started["url"]+"/metrics", nil, "")
		must(t, err)
		return strings.Contains(string(metrics), `{what="attachments"} -`) && strings.Contains(string(metrics), `{what="backup_files"} -`)
	})

	must(t, os.Rename("away", "ward/motcua-attachments")) // this fails if somebody has made a new folder
	wantOutput(t, 0, "", erase...)
	if scans := scansIn(t, "ward/motcua-attachments"); len(scans) != 1 {
		t.Errorf("after the erasure of one of two scans, the folder has %q", scans)
	}
}

func TestDamagedScanIsNeitherServedNorCalledVerified(t *testing.T) {
	fixClock(t)
	number := newWard(t)
	for _, scan := range scansIn(t, "ward") {
		must(t, os.WriteFile(scan, []byte("a scam"), 0o600))
	}

	wantOutput(t, cli.StatusFailed, "is damaged", "case", "document", number, "copy", "--db", "ward/motcua.db")
	status, out, _ := runEnglish("", "backup", "out/ward.db", "--db", "ward/motcua.db")
	if status != cli.StatusRejected || strings.Contains(out, "verified") || strings.Count(out, "is damaged") != 2 {
		t.Errorf("the backup exits with %d, and prints %s", status, out)
	}
}

func TestBackupThroughSymbolicLinkHasTheCasesAndTheirScans(t *testing.T) {
	fixClock(t)
	newWard(t)
	must(t, os.Symlink("../ward/motcua.db", "home/link.db"))
	receive(t, "home/link.db")
	if got := printed[render.Backup](t, "backup", "out/ward.db", "--db", "home/link.db"); got.Cases != 2 || got.Documents != 4 {
		t.Errorf("the backup is %+v, want 2 cases and 4 files", got)
	}
}

func TestUpgradeWarnsIfTheFolderLacksTheDatabasesAttachments(t *testing.T) {
	db := frozenDatabase(t, "0.11.0/sqlite/motcua.db.gz")
	wantOutput(t, 0, "attachments were not found", "migrate", "--db", db)
	if _, err := os.Stat(filepath.Join(filepath.Dir(db), "motcua-attachments")); err == nil {
		t.Error("the upgrade has made a new folder")
	}
}
