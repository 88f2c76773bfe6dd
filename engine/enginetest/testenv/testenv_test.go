package testenv

import (
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// skipRecorder notes a skip, and lets the test go on.
type skipRecorder struct {
	testing.TB
	isSkipped bool
}

func (r *skipRecorder) Skip(...any)          { r.isSkipped = true }
func (r *skipRecorder) Skipf(string, ...any) { r.isSkipped = true }

func TestOnlyAMissingSampleSkips(t *testing.T) {
	t.Setenv("MOTCUA_SHARED", Root(t))
	t.Chdir(t.TempDir())

	for name, isMissing := range map[string]bool{"go.mod": false, "nothing.csv": true} {
		recorder := &skipRecorder{TB: t}
		got, want := Shared(recorder, name), filepath.Join(Root(t), name)
		if got != want || recorder.isSkipped != isMissing {
			t.Errorf("Shared(%q) = %q, skipped: %t; want %q, skipped: %t", name, got, recorder.isSkipped, want, isMissing)
		}
	}
}

func TestEveryPropertyHasFixedCases(t *testing.T) {
	property := regexp.MustCompile(`(rapid\.Check|storetest\.Run)\(`)
	hasProperty, isFixed := map[string]bool{}, map[string]bool{}
	source := os.DirFS(Root(t))

	visit := func(name string, _ fs.DirEntry, err error) error {
		if !strings.HasSuffix(name, "_test.go") {
			return err
		}
		text, err := fs.ReadFile(source, name)
		if property.Match(text) {
			hasProperty[path.Dir(name)] = true
		}
		if strings.Contains(string(text), "testenv.FixProperties(") {
			isFixed[path.Dir(name)] = true
		}
		return err
	}
	for _, top := range []string{"adapters", "cmd", "engine", "procedures"} {
		if err := fs.WalkDir(source, top, visit); err != nil {
			t.Fatal(err)
		}
	}

	for folder := range hasProperty {
		if !isFixed[folder] {
			t.Errorf("%s draws new random cases on every run; call testenv.FixProperties from an init of its tests", folder)
		}
	}
}
