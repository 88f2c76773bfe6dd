package main

import (
	"errors"
	"os"
	"os/exec"
	"regexp"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/rogpeppe/go-internal/testscript"

	"github.com/motcua/motcua/engine/enginetest/testenv"
)

func TestMain(m *testing.M) {
	testscript.Main(m, map[string]func(){"motcua-lab": main})
}

// The scripts document the command line as its users type it.
func TestCommandLineScriptsProduceExpectedOutput(t *testing.T) {
	testenv.NeedFull(t)
	testscript.Run(t, testscript.Params{
		Dir:                 "testdata/script",
		RequireExplicitExec: true,
		Cmds:                map[string]func(*testscript.TestScript, bool, []string){"exits": exits},
	})
}

// exits STATUS COMMAND... runs a command that must end with exactly that
// status.
func exits(ts *testscript.TestScript, _ bool, args []string) {
	got := 0
	var exit *exec.ExitError
	if err := ts.Exec(args[1], args[2:]...); errors.As(err, &exit) {
		got = exit.ExitCode()
	}
	if strconv.Itoa(got) != args[0] {
		ts.Fatalf("exit %d, want %s", got, args[0])
	}
}

// runIn runs the program with no terminal and a Vietnamese locale.
func runIn(t *testing.T, args ...string) (status int, out, errs string) {
	t.Helper()
	var o, e strings.Builder
	env := map[string]string{"LANG": "vi_VN.UTF-8"}
	status = program.Run(args, strings.NewReader(""), &o, &e, func(name string) string { return env[name] }, time.Now)
	return status, o.String(), e.String()
}

// These benchmarks take minutes, so only their flags are checked.
func TestTheGuideToPerformanceNamesFlagsThatExist(t *testing.T) {
	guide, err := os.ReadFile("../motcua/docs/reference/performance.md")
	if err != nil {
		t.Fatal(err)
	}

	commands := regexp.MustCompile("`motcua-lab ([^`]*)`").FindAllStringSubmatch(string(guide), -1)
	if len(commands) == 0 {
		t.Fatal("the guide names no command")
	}
	for _, command := range commands {
		if status, _, errs := runIn(t, append(strings.Fields(command[1]), "--help")...); status != 0 {
			t.Errorf("%s: exit %d: %s", command[0], status, errs)
		}
	}
}
