package upgrade

import (
	"crypto/sha256"
	"flag"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"testing"

	"github.com/motcua/motcua/engine/enginetest/testenv"
)

var releaseToFreeze = flag.String("freeze", "", "keep fresh fixtures in testdata, as those of this `release`")

// TestFreeze writes the fixtures of a release. Without -freeze, it writes them to a temporary folder.
func TestFreeze(t *testing.T) {
	testenv.NeedFull(t)
	dir := filepath.Join(t.TempDir(), "release")
	if *releaseToFreeze != "" {
		dir = filepath.Join("testdata", *releaseToFreeze)
	}
	generated := map[string]string{}
	for _, b := range backends {
		generated[b.name] = fresh(t, b)
	}

	must(t, os.Mkdir(dir, 0o755)) // fails for a release that is frozen already
	for name, source := range generated {
		must(t, os.CopyFS(filepath.Join(dir, name), os.DirFS(source)))
	}
	must(t, os.WriteFile(filepath.Join(dir, "procedures.sum"), procedureSums(t), 0o644))

	// The tests take a folder for a release once it has this file, so it is written last.
	must(t, os.WriteFile(filepath.Join(dir, "migrations.sum"), migrationSums(t), 0o644))
	checkMigrations(t, dir)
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
