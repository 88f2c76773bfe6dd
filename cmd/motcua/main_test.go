package main

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/rogpeppe/go-internal/testscript"

	"github.com/motcua/motcua/cmd/internal/cli"
)

// run runs the program in this process, with no terminal and an empty environment.
func run(stdin string, args ...string) (status int, out, errs string) {
	var o, e strings.Builder
	status = program.Run(args, strings.NewReader(stdin), &o, &e, func(string) string { return "" })
	return status, o.String(), e.String()
}

// runEnglish is run with --lang en, which args may override.
func runEnglish(stdin string, args ...string) (status int, out, errs string) {
	return run(stdin, append([]string{"--lang", "en"}, args...)...)
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func TestMain(m *testing.M) {
	// Under the name motcua this binary is the program, and its settings come from a test.
	if filepath.Base(os.Args[0]) != "motcua" {
		clearUserSettings()
	}

	wallClock = shiftedNow
	testscript.Main(m, map[string]func(){"motcua": main})
}

// clearUserSettings keeps the developer's settings and language from the programs that the tests start. With
// MOTCUA_DB, for one, they would write to a real database.
func clearUserSettings() {
	setting := regexp.MustCompile(`^(MOTCUA_|LC_|LANG)`)
	testSwitch := regexp.MustCompile(`^MOTCUA_(TEST_|SHARED$|SCRIPTS$|CRASH_ROUNDS$)`)
	for _, variable := range os.Environ() {
		name, _, _ := strings.Cut(variable, "=")
		if setting.MatchString(name) && !testSwitch.MatchString(name) {
			os.Unsetenv(name)
		}
	}

	os.Setenv("LANG", "C.UTF-8") // it names no language, and lets other tools read Vietnamese
}

func TestUnwritableOutputIsAFailure(t *testing.T) {
	closed, err := os.Create(filepath.Join(t.TempDir(), "out"))
	must(t, err)
	must(t, closed.Close())
	var errs strings.Builder
	status := program.Run([]string{"calendar", "show", "2027", "--lang", "en"}, nil, closed, &errs, func(string) string { return "" })
	if status != cli.StatusFailed || !strings.Contains(errs.String(), "cannot write") {
		t.Errorf("exit %d: %s", status, errs.String())
	}
}

func TestUnusableFilesAreRefusedAtOnce(t *testing.T) {
	huge := filepath.Join(t.TempDir(), "huge.yaml")
	must(t, os.WriteFile(huge, nil, 0o600))
	must(t, os.Truncate(huge, 1<<30))
	db := filepath.Join(t.TempDir(), "motcua.db")
	for want, args := range map[string][]string{
		"larger than 16 MB": {"procedure", "show", huge},
		"nowhere.pem":       {"serve", "--db", db, "--listen", "127.0.0.1:0", "--certificate", "nowhere.pem", "--key", "key.pem"},
	} {
		if status, out, errs := runEnglish("", args...); status != cli.StatusBadInput || out != "" || !strings.Contains(errs, want) {
			t.Errorf("%v: exit %d: %s%s", args, status, out, errs)
		}
	}
}
