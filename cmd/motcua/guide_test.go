package main

import (
	"context"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/adapters/postgres/pgtest"
	"github.com/motcua/motcua/engine/enginetest/testenv"
)

// repository is the top folder, as seen from this package.
const repository = "../.."

// guides returns every Markdown file of the repository. It skips the folders that hold tools and built releases.
func guides(t *testing.T) (files []string) {
	must(t, filepath.WalkDir(repository, func(name string, d fs.DirEntry, err error) error {
		if err == nil && d.IsDir() && slices.Contains([]string{".git", ".cache", "dist"}, d.Name()) {
			return fs.SkipDir
		}
		if err == nil && filepath.Ext(name) == ".md" {
			files = append(files, name)
		}
		return err
	}))
	return files
}

func readGuide(t *testing.T, file string) string {
	text, err := os.ReadFile(file)
	must(t, err)
	return string(text)
}

// The commands of every guide work as they are pasted, in an empty folder, and print what the guide shows.
func TestGuideCommandsPrintDocumentedOutput(t *testing.T) {
	for _, tool := range []string{"bash", "curl", "jq"} {
		testenv.Program(t, tool)
	}
	for _, file := range guides(t) {
		t.Run(strings.TrimPrefix(filepath.ToSlash(file), repository+"/"), func(t *testing.T) {
			t.Parallel()
			for _, diag := range followGuide(t, readGuide(t, file)) {
				t.Error(diag)
			}
		})
	}
	t.Run("a guide that lies is caught", func(t *testing.T) {
		for _, guide := range []string{
			"```sh\nmotcua case lsit\ntrue\n```\n",
			"```sh\nmotcua --lang en procedure lint certified-copy\n```\n```text\n1 file, … 7 warnings\n```\n",
		} {
			if len(followGuide(t, guide)) == 0 {
				t.Errorf("no fault in\n%s", guide)
			}
		}
	})
}

// A step is a block of commands, with the lines that it must print. … stands for any text.
type step struct {
	commands string
	prints   []string
}

var fencedBlock = regexp.MustCompile("(?ms)^```(\\w*)\n(.*?)^```$")

// steps returns the blocks marked sh, each with the block marked text that follows it.
func steps(guide string) (all []step) {
	previous := ""
	for _, block := range fencedBlock.FindAllStringSubmatch(guide, -1) {
		switch kind, text := block[1], block[2]; {
		case kind == "sh":
			all = append(all, step{commands: text})
		case kind == "text" && previous == "sh":
			all[len(all)-1].prints = strings.Split(strings.TrimSpace(text), "\n")
		}
		previous = block[1]
	}
	return all
}

// guideDatabase is the PostgreSQL database that guides name.
const guideDatabase = "postgres://motcua@db.example/motcua"

// followGuide runs the steps of a guide in one shell, and returns what went wrong. Steps that need
// PostgreSQL must come last; they are left out if the tests have no server.
func followGuide(t *testing.T, guide string) (diags []string) {
	all := steps(guide)
	port, err := pgtest.FreePort()
	must(t, err)
	address := fmt.Sprintf("127.0.0.1:%d", port)
	replacements := []string{"localhost:8080", address}
	shift := shiftToFixedTime()
	if i := slices.IndexFunc(all, func(s step) bool { return strings.Contains(s.commands, guideDatabase) }); i >= 0 {
		if !hasPostgres(t) {
			all = all[:i]
		} else {
			replacements = append(replacements, guideDatabase, pgtest.Start(t))
			shift = "" // PostgreSQL has its own clock
		}
	}
	local := strings.NewReplacer(replacements...)
	const endOfStep = "\n-- end of step --\n"
	script := "set -e\ntrap 'kill $(jobs -p) 2>/dev/null || true; wait' EXIT\n"
	for _, s := range all {
		script += local.Replace(s.commands) + "printf '" + endOfStep + "'\n"
	}
	ctx, cancel := context.WithTimeout(t.Context(), 8*time.Minute) // only against a hang: a demo on a busy PostgreSQL takes minutes
	defer cancel()
	shell := exec.CommandContext(ctx, "bash", "-c", script)
	shell.WaitDelay = time.Second // what it started may outlive it
	shell.Dir = t.TempDir()
	shell.Env = append(os.Environ(), "MOTCUA_DB=motcua.db", "MOTCUA_LISTEN="+address, envClockShift+"="+shift)
	out, err := shell.CombinedOutput()
	printed := strings.Split(string(out), endOfStep)
	for i, s := range all {
		if i == len(printed)-1 {
			return append(diags, fmt.Sprintf("%v in\n%s\nwhich printed\n%s", err, s.commands, printed[i]))
		}
		for _, line := range s.prints {
			if !shows(printed[i], local.Replace(line)) {
				diags = append(diags, fmt.Sprintf("%q is missing after\n%s\nwhich printed\n%s", line, s.commands, printed[i]))
			}
		}
	}
	return diags
}

// hasPostgres reports whether the tests have a server. If not, a skipped subtest says why.
func hasPostgres(t *testing.T) (has bool) {
	t.Run("on PostgreSQL", func(t *testing.T) {
		pgtest.Start(t)
		has = true
	})
	return has
}

// shows reports whether some line of the output contains a line of a guide, ignoring the amount of spacing.
func shows(output, line string) bool {
	pattern := regexp.QuoteMeta(strings.Join(strings.Fields(line), " "))
	return regexp.MustCompile(strings.NewReplacer(" ", " +", "…", ".*").Replace(pattern)).MatchString(output)
}
