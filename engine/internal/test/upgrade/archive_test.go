package upgrade

import (
	"archive/zip"
	"bytes"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"golang.org/x/mod/semver"
)

// releases returns the versions of the releases whose fixtures are frozen, such as "0.7.0", oldest first.
func releases(t *testing.T) (versions []string) {
	for _, name := range get(fs.Glob(os.DirFS("testdata"), "[0-9]*.zip")) {
		versions = append(versions, strings.TrimSuffix(name, ".zip"))
	}
	if len(versions) == 0 {
		t.Fatal("testdata has no archive of a release")
	}

	// The order of the file names would put 0.10.0 before 0.9.0.
	slices.SortFunc(versions, func(a, b string) int { return semver.Compare("v"+a, "v"+b) })
	return versions
}

// archivePath returns the path of the archive with the given name, which is a version or "refused".
func archivePath(name string) string { return filepath.Join("testdata", name+".zip") }

// unpacked returns the path of a file or folder from the named archive, or of the whole archive if elem is empty. The
// tests share the unpacked files, and must not change them.
func unpacked(t *testing.T, name string, elem ...string) string {
	dir := filepath.Join(sharedFixtures, name)
	if _, err := os.Stat(dir); err != nil {
		archive, err := zip.OpenReader(archivePath(name))
		must(t, err)
		defer archive.Close()
		must(t, os.CopyFS(dir, archive))
	}
	return filepath.Join(dir, filepath.Join(elem...))
}

// pack returns a zip archive of the files in dir. The same files always give the same bytes, because the archive has
// no real dates or permissions, and is not compressed. The large files are compressed already.
func pack(t *testing.T, dir string) []byte {
	var packed bytes.Buffer
	archive := zip.NewWriter(&packed)
	files := os.DirFS(dir)
	earliest := time.Date(1980, 1, 1, 0, 0, 0, 0, time.UTC) // the format has no earlier date

	must(t, fs.WalkDir(files, ".", func(name string, entry fs.DirEntry, err error) error {
		must(t, err)
		if entry.IsDir() {
			return nil
		}
		w, err := archive.CreateHeader(&zip.FileHeader{Name: name, Method: zip.Store, Modified: earliest})
		must(t, err)
		_, err = w.Write(get(fs.ReadFile(files, name)))
		return err
	}))
	must(t, archive.Close())
	return packed.Bytes()
}
