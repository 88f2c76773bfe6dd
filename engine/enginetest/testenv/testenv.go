// Package testenv tells motcua's own tests which run they are part of, finds what they need on the machine, and puts a
// deadline on their waits. It is public only because the tests of every top-level folder use it.
//
// The everyday run is "go test ./...", and needs only Go. The build tag "full", which "./test.sh all" sets, adds the
// tests that need a server, a browser, another program or much time.
//
// The API of this package may change in any release.
package testenv

import (
	"flag"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"
)

// NeedFull skips the test in the everyday run.
func NeedFull(t testing.TB) {
	t.Helper()
	if !Full {
		t.Skip("runs only with -tags full, as in ./test.sh all")
	}
}

// Program returns the path of a program on the PATH. It skips the test if there is none, and in the everyday run.
func Program(t testing.TB, name string) string {
	t.Helper()
	NeedFull(t)

	path, err := exec.LookPath(name)
	if err != nil {
		t.Skipf("%s is not installed", name)
	}
	return path
}

// startFolder is read before any test can change the working directory. Root reports a failure.
var startFolder, _ = os.Getwd()

// Root returns the absolute path of the folder with go.mod. It fails the test if there is none above its package.
func Root(t testing.TB) string {
	t.Helper()
	for folder := startFolder; ; folder = filepath.Dir(folder) {
		if _, err := os.Stat(filepath.Join(folder, "go.mod")); err == nil {
			return folder
		}
		if folder == filepath.Dir(folder) {
			t.Fatalf("there is no go.mod above %q", startFolder)
		}
	}
}

// Shared returns the path of a real document or of a folder of them, such as "definitions/annexes". Real documents are
// kept outside the repository, in the folder whose absolute path is in MOTCUA_SHARED. Shared skips the test if that
// variable is not set, and fails the test if the document is missing.
//
// The test's name must begin with TestSample, because "./test.sh samples" selects the tests by that prefix.
func Shared(t testing.TB, name string) string {
	t.Helper()
	if !strings.HasPrefix(t.Name(), "TestSample") {
		t.Fatalf("%s reads a real document, so its name must begin with TestSample", t.Name())
	}

	folder := os.Getenv("MOTCUA_SHARED")
	if folder == "" {
		t.Skip("reads real documents; run ./test.sh samples with their folder in MOTCUA_SHARED")
	}

	path := filepath.Join(folder, name)
	if _, err := os.Stat(path); err != nil {
		t.Fatalf("cannot find a real document in MOTCUA_SHARED: %v", err)
	}
	return path
}

// ClearSettings removes the developer's settings and language from the environment, and keeps the tests' own variables.
// Call it from TestMain if the tests start the program, which would otherwise write to the database in MOTCUA_DB.
func ClearSettings() {
	setting := regexp.MustCompile(`^(MOTCUA_|LC_|LANG)`)
	forTests := regexp.MustCompile(`^MOTCUA_(TEST_|SHARED$|SCRIPTS$|CRASH_ROUNDS$)`)
	for _, variable := range os.Environ() {
		name, _, _ := strings.Cut(variable, "=")
		if setting.MatchString(name) && !forTests.MatchString(name) {
			os.Unsetenv(name)
		}
	}

	os.Setenv("LANG", "C.UTF-8") // it names no language, and lets other tools read Vietnamese
}

// FixProperties gives the property tests of a package the same random cases on every run: so many in the everyday run,
// and 40 in the full one. Call it from init. The flags and variables of pgregory.net/rapid prevail, so RAPID_SEED=0
// draws new cases. FixProperties panics if the test program does not link rapid.
func FixProperties(cases int) {
	if Full {
		cases = 40
	}
	setDefault("rapid.seed", "RAPID_SEED", 1)
	setDefault("rapid.checks", "RAPID_CHECKS", cases)
}

func setDefault(flagName, variable string, value int) {
	if os.Getenv(variable) != "" {
		return
	}
	if err := flag.Set(flagName, strconv.Itoa(value)); err != nil {
		panic(err)
	}
}
