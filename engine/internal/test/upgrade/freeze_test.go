package upgrade

import (
	"crypto/sha256"
	"errors"
	"flag"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"testing"

	"github.com/motcua/motcua/engine/enginetest/testenv"
)

var releaseToFreeze = flag.String("freeze", "", "keep fresh fixtures in testdata, as those of this `release`")

// TestFreeze writes the archive of a release. Without -freeze, it writes the archive to a temporary folder.
func TestFreeze(t *testing.T) {
	testenv.NeedFull(t)
	dir := t.TempDir()
	for _, b := range backends {
		must(t, os.CopyFS(filepath.Join(dir, b.name), os.DirFS(fresh(t, b))))
	}
	must(t, os.WriteFile(filepath.Join(dir, "procedures.sum"), procedureSums(t), 0o644))
	must(t, os.WriteFile(filepath.Join(dir, "migrations.sum"), migrationSums(t), 0o644))
	checkMigrations(t, dir)

	path := filepath.Join(t.TempDir(), "release.zip")
	if *releaseToFreeze != "" {
		path = archivePath(*releaseToFreeze)
	}
	packed := pack(t, dir)
	file, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o644) // fails for a release that is frozen
	must(t, err)
	_, err = file.Write(packed)
	must(t, errors.Join(err, file.Close()))
}

// migrationSums lists the migrations of both stores as sha256sum would.
func migrationSums(t *testing.T) (lines []byte) {
	module := os.DirFS(root)
	paths, err := fs.Glob(module, "adapters/*/migration/*.sql")
	must(t, err)
	for _, path := range paths {
		text, err := fs.ReadFile(module, path)
		must(t, err)
		lines = fmt.Appendf(lines, "%x  %s\n", sha256.Sum256(text), path)
	}
	return lines
}
