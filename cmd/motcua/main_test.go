package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/rogpeppe/go-internal/testscript"

	"github.com/motcua/motcua/cmd/internal/cli"
	"github.com/motcua/motcua/engine/enginetest/testenv"
)

// vietnameseLocale is an environment in which only LANG is set.
func vietnameseLocale(name string) string { return map[string]string{"LANG": "vi_VN.UTF-8"}[name] }

// run runs the program in this process, with no terminal and a Vietnamese locale.
func run(stdin string, args ...string) (status int, out, errs string) {
	var o, e strings.Builder
	status = program.Run(args, strings.NewReader(stdin), &o, &e, vietnameseLocale, shiftedNow)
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
		testenv.ClearSettings()
	}

	testscript.Main(m, map[string]func(){"motcua": func() {
		os.Exit(program.Run(os.Args[1:], os.Stdin, os.Stdout, os.Stderr, os.Getenv, shiftedNow))
	}})
}

func TestCommandExitsWithFailureWhenStdoutCannotBeWritten(t *testing.T) {
	closed, err := os.Create(filepath.Join(t.TempDir(), "out"))
	must(t, err)
	must(t, closed.Close())
	var errs strings.Builder
	status := program.Run([]string{"calendar", "show", "2027", "--lang", "en"}, nil, closed, &errs, func(string) string { return "" }, shiftedNow)
	if status != cli.StatusFailed || !strings.Contains(errs.String(), "cannot write") {
		t.Errorf("exit %d: %s", status, errs.String())
	}
}

func TestCommandsRejectOversizedProcedureFileAndMissingCertificateAtOnce(t *testing.T) {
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
