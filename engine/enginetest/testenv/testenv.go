// Package testenv provides helpers for motcua's own tests. They skip slow tests, find programs and files on the
// machine, and wait with a timeout. The package is public only because tests in every top-level folder use it.
//
// By default, "go test ./..." runs the tests that need nothing but Go. MOTCUA_TEST_FULL=1, which "./test.sh all"
// sets, adds the tests that need a server, a browser, another program or a long time.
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

// Full reports whether the environment variable MOTCUA_TEST_FULL is set. Without it, slow tests are skipped or check
// only a sample of their inputs.
func Full() bool { return os.Getenv("MOTCUA_TEST_FULL") != "" }

// Choose returns full in a [Full] run, and otherwise standard. Use it for the number or the list of a slow test's cases.
func Choose[T any](standard, full T) T {
	if Full() {
		return full
	}
	return standard
}

// NeedFull skips the test unless the run is [Full]. Call it in tests that are slow or need more than Go.
func NeedFull(t testing.TB) {
	t.Helper()
	if !Full() {
		t.Skip("runs only with MOTCUA_TEST_FULL=1, as in ./test.sh all")
	}
}

// Program returns the path of an external program that the test needs. It skips the test if the program is not on the
// PATH, or if the run is not [Full].
func Program(t testing.TB, name string) string {
	t.Helper()
	NeedFull(t)

	path, err := exec.LookPath(name)
	if err != nil {
		t.Skipf("%s is not installed", name)
	}
	return path
}

// startFolder is the working directory before any test can change it. An error is ignored here, and makes Root fail.
var startFolder, _ = os.Getwd()

// Root returns the absolute path of the module's root, which is the nearest folder with a go.mod at or above the
// package under test. It fails the test if there is no such folder.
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

// Shared returns the path of a file or folder of real sample documents, such as "definitions/annexes". These documents
// are kept outside the repository, in the folder whose absolute path is in the environment variable MOTCUA_SHARED.
// Shared skips the test if that variable is not set, and fails the test if the file is missing.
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

// ClearSettings removes the developer's motcua settings and locale from the environment, but keeps the variables that
// configure the tests. Call it from TestMain if the tests start the motcua program, which would otherwise write to the
// developer's database in MOTCUA_DB.
func ClearSettings() {
	setting := regexp.MustCompile(`^(MOTCUA_|LC_|LANG)`)
	forTests := regexp.MustCompile(`^MOTCUA_(TEST_|SHARED$|SCRIPTS$|CRASH_ROUNDS$)`)
	for _, variable := range os.Environ() {
		name, _, _ := strings.Cut(variable, "=")
		if setting.MatchString(name) && !forTests.MatchString(name) {
			os.Unsetenv(name)
		}
	}

	os.Setenv("LANG", "C.UTF-8") // selects no language, but lets other tools handle Vietnamese text
}

// FixProperties makes a package's property-based tests deterministic, by fixing the seed of pgregory.net/rapid. The
// cases parameter is the number of random inputs to try for each property. In a [Full] run, that number is always 40.
// Call FixProperties from init. It panics if the test binary does not import rapid.
//
// The flags and environment variables of rapid take precedence. For example, RAPID_SEED=0 chooses a new seed on every
// run.
func FixProperties(cases int) {
	setDefault("rapid.seed", "RAPID_SEED", 1)
	setDefault("rapid.checks", "RAPID_CHECKS", Choose(cases, 40))
}

// setDefault sets a command-line flag of the test binary. It does nothing if the named environment variable is set, so
// that a developer can choose another value. It panics if the flag does not exist.
func setDefault(flagName, variable string, value int) {
	if os.Getenv(variable) != "" {
		return
	}
	if err := flag.Set(flagName, strconv.Itoa(value)); err != nil {
		panic(err)
	}
}
