package main

import (
	"bytes"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"github.com/rogpeppe/go-internal/testscript"

	"github.com/motcua/motcua/adapters/postgres"
	"github.com/motcua/motcua/adapters/postgres/pgtest"
	"github.com/motcua/motcua/engine/enginetest/testenv"
)

var update = flag.Bool("update", false, "rewrite the expected output in testdata/script, and the command reference")

// The scripts document the command line as users type it. Each line starts a new process, as a shell would.
func TestCommandLineScriptsPrintExpectedOutput(t *testing.T) { runScripts(t, "") }

// coreScripts lists the only scripts that the everyday test run plays on PostgreSQL: those with lines specific to
// PostgreSQL, one that covers a whole case, and one that covers an erasure.
var coreScripts = strings.Fields("assignment audit audit-export backup case catalogue erase postgres")

// The same scripts give the same output on PostgreSQL. Each has its own database at MOTCUA_DB. All of
// them run only with MOTCUA_SCRIPTS=all.
func TestCommandLineScriptsOnPostgresPrintSameOutputAsOnSQLite(t *testing.T) {
	empty := pgtest.Start(t)
	st, err := postgres.Open(t.Context(), postgres.Config{URL: empty, Mode: postgres.Create})
	must(t, err)
	must(t, st.Close())
	runScripts(t, empty)
}

// runScripts runs the scripts, on copies of the database at empty if given.
func runScripts(t *testing.T, empty string) {
	files, err := filepath.Glob("testdata/script/*.txtar")
	must(t, err)
	if !testenv.Full() || empty != "" && os.Getenv("MOTCUA_SCRIPTS") != "all" {
		files = nil
		for _, name := range coreScripts {
			files = append(files, "testdata/script/"+name+".txtar")
		}
	}
	testscript.Run(t, testscript.Params{
		Files:               files,
		UpdateScripts:       *update && empty == "",
		RequireExplicitExec: true,
		RequireUniqueNames:  true,
		Setup: func(env *testscript.Env) error {
			env.Setenv("GORACE", "atexit_sleep_ms=0") // otherwise each command takes a second longer under -race
			env.Setenv("GOGC", "400")                 // commands are too short for collection to pay off
			env.Setenv("GOMAXPROCS", "1")             // the scripts run in parallel; more threads only slow the start
			env.Setenv("LANG", "vi_VN.UTF-8")
			if empty == "" {
				env.Setenv(envClockShift, shiftToFixedTime())
			} else {
				env.Setenv("MOTCUA_DB", pgtest.Copy(t, empty))
				env.Setenv("NOWHERE", strings.Replace(empty, "/motcua_test", "/nowhere", 1))
			}
			return nil
		},
		Condition: func(name string) (bool, error) {
			if name != "postgres" {
				return false, fmt.Errorf("no condition %q", name)
			}
			return empty != "", nil
		},
		Cmds: map[string]func(*testscript.TestScript, bool, []string){
			"etag":      keepETag,
			"exits":     exits,
			"untouched": untouched,
			"alter":     alter,
			"copies":    copies,
			"sql":       statement,
			"database": func(ts *testscript.TestScript, neg bool, args []string) { // database NAME sets a variable to a new, empty one
				if neg || len(args) != 1 {
					ts.Fatalf("usage: database NAME")
				}
				ts.Setenv(args[0], pgtest.Start(t))
			},
		},
	})
}

// exits STATUS COMMAND... runs a command that must end with exactly that
// status.
func exits(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) < 2 {
		ts.Fatalf("usage: exits STATUS COMMAND...")
	}
	want, err := strconv.Atoi(args[0])
	ts.Check(err)
	got := 0
	var exit *exec.ExitError
	if err := ts.Exec(args[1], args[2:]...); errors.As(err, &exit) {
		got = exit.ExitCode()
	} else {
		ts.Check(err)
	}
	if got != want {
		ts.Fatalf("exit %d, want %d", got, want)
	}
}

// untouched FOLDER COMMAND... runs a command that must not change, add or remove any file of a folder. With ! it must.
func untouched(ts *testscript.TestScript, neg bool, args []string) {
	if len(args) < 2 {
		ts.Fatalf("usage: untouched FOLDER COMMAND...")
	}
	folder := ts.MkAbs(args[0])
	before := contents(ts, folder)
	ts.Check(ts.Exec(args[1], args[2:]...))
	if after := contents(ts, folder); (before != after) != neg {
		ts.Fatalf("before:\n%s\nafter:\n%s", before, after)
	}
}

// contents lists the files of a folder, each with its hash.
func contents(ts *testscript.TestScript, folder string) string {
	files, err := os.ReadDir(folder)
	ts.Check(err)
	var list strings.Builder
	for _, f := range files {
		if f.IsDir() {
			continue
		}
		b, err := os.ReadFile(filepath.Join(folder, f.Name()))
		ts.Check(err)
		fmt.Fprintf(&list, "%x %s\n", sha256.Sum256(b), f.Name())
	}
	return list.String()
}

// copies COUNT FILE FOLDER writes FOLDER/1.yaml and so on: the file, with its number in place of NUMBER.
func copies(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) != 3 {
		ts.Fatalf("usage: copies COUNT FILE FOLDER")
	}
	count, err := strconv.Atoi(args[0])
	ts.Check(errors.Join(err, os.MkdirAll(ts.MkAbs(args[2]), 0o755)))
	for i := range count {
		number := strconv.Itoa(i + 1)
		text := strings.ReplaceAll(ts.ReadFile(args[1]), "NUMBER", number)
		ts.Check(os.WriteFile(filepath.Join(ts.MkAbs(args[2]), number+".yaml"), []byte(text), 0o644))
	}
}

// statement implements sql STATEMENT, which runs on the database at MOTCUA_DB as its owner.
func statement(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) != 1 {
		ts.Fatalf("usage: sql STATEMENT")
	}
	ts.Check(pgtest.Exec(ts.Getenv("MOTCUA_DB"), args[0]))
}

// alter FILE OLD NEW overwrites every OLD in a file with NEW, bypassing the program.
func alter(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) != 3 || len(args[1]) != len(args[2]) {
		ts.Fatalf("usage: alter FILE OLD NEW, OLD and NEW of one length")
	}
	name := ts.MkAbs(args[0])
	b, err := os.ReadFile(name)
	ts.Check(err)
	if !bytes.Contains(b, []byte(args[1])) {
		ts.Fatalf("no %q in %s", args[1], args[0])
	}
	ts.Check(os.WriteFile(name, bytes.ReplaceAll(b, []byte(args[1]), []byte(args[2])), 0o600))
}

// keepETag is the script command "etag NAME". It sets the variable NAME to the ETag in the last command's JSON.
func keepETag(ts *testscript.TestScript, neg bool, args []string) {
	var doc struct{ ETag string }
	ts.Check(json.Unmarshal([]byte(ts.ReadFile("stdout")), &doc))
	if neg || len(args) != 1 || doc.ETag == "" {
		ts.Fatalf("usage: base NAME, after a command that prints a base")
	}
	ts.Setenv(args[0], doc.ETag)
}
