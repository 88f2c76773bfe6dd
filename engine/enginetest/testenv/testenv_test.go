package testenv

import (
	"cmp"
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// fakeTest records the first skip or failure of a test, and lets the test go on.
type fakeTest struct {
	testing.TB
	name    string
	outcome string
}

func (f *fakeTest) Name() string { return f.name }

func (f *fakeTest) Skip(args ...any) { f.outcome = cmp.Or(f.outcome, "skip: "+fmt.Sprint(args...)) }

func (f *fakeTest) Fatalf(format string, args ...any) {
	f.outcome = cmp.Or(f.outcome, "fail: "+fmt.Sprintf(format, args...))
}

func TestSharedSkipsSampleTestOnlyIfEnvironmentVariableIsUnset(t *testing.T) {
	t.Chdir(t.TempDir())

	for _, c := range []struct{ test, folder, document, want string }{
		{"TestSampleA", Root(t), "go.mod", `^$`},
		{"TestSampleA", Root(t), "nothing.csv", `^fail: .*nothing\.csv`},
		{"TestSampleA", "", "go.mod", `^skip: .*\./test\.sh samples`},
		{"TestA", "", "go.mod", `^fail: .*must begin with TestSample`},
	} {
		t.Setenv("MOTCUA_SHARED", c.folder)
		fake := &fakeTest{TB: t, name: c.test}
		got := Shared(fake, c.document)
		if got != filepath.Join(c.folder, c.document) || !regexp.MustCompile(c.want).MatchString(fake.outcome) {
			t.Errorf("%+v: got the path %q and the outcome %q", c, got, fake.outcome)
		}
	}
}

func TestEveryPackageWithPropertyTestsCallsFixProperties(t *testing.T) {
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
