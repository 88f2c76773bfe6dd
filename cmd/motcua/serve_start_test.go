package main

import (
	"context"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/cmd/internal/cli"
	"github.com/motcua/motcua/engine/enginetest/testenv"
)

func TestLaunchByDoubleClickOpensSetupPageInBrowser(t *testing.T) {
	folder := t.TempDir()
	browser, opened := filepath.Join(folder, "browser"), filepath.Join(folder, "opened")
	must(t, exec.Command(testenv.Program(t, "mkfifo"), opened).Run())
	must(t, os.WriteFile(browser, []byte("#!/bin/sh\ncat \"$1\" > "+opened+"\n"), 0o700))
	t.Setenv("HOME", folder) // the page is written below it
	t.Setenv("XDG_CACHE_HOME", "")
	t.Setenv("BROWSER", browser)
	env := map[string]string{"MOTCUA_LISTEN": "127.0.0.1:0"}
	a := &app{&cli.App{
		Now:  shiftedNow,
		Name: "motcua", DB: filepath.Join(folder, "motcua.db"), In: strings.NewReader(""), Out: io.Discard, Err: t.Output(),
		Getenv: func(name string) string { return env[name] },
	}}
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	ended := make(chan error, 1)
	go func() { ended <- a.serveOnClick(ctx) }()
	shown := make(chan []byte, 1)
	go func() {
		page, _ := os.ReadFile(opened) // an empty one fails below
		shown <- page
	}()
	var page []byte
	select {
	case page = <-shown:
	case err := <-ended:
		t.Fatalf("the server has stopped: %v", err)
	case <-time.After(2 * time.Minute):
		t.Fatal("timed out waiting for the browser to be opened")
	}
	answer, _, err := download(regexp.MustCompile(`http://[^"]+/setup[^"]+`).FindString(string(page)), nil, "")
	if must(t, err); answer.StatusCode != http.StatusOK {
		t.Errorf("%s leads to %s", page, answer.Status)
	}
	stop()
	must(t, testenv.Receive(t, "the server to stop", ended))
}

func TestFailedLaunchByDoubleClickWaitsForEnterBeforeClosing(t *testing.T) {
	var window strings.Builder
	keyboard := strings.NewReader("\n")
	env := map[string]string{"MOTCUA_LISTEN": "127.0.0.1:99999"}
	a := &app{&cli.App{
		Now:  shiftedNow,
		Name: "motcua", DB: filepath.Join(t.TempDir(), "motcua.db"), In: keyboard, Out: io.Discard, Err: &window,
		Getenv: func(name string) string { return env[name] },
	}}

	must(t, a.serveOnClick(t.Context()))
	if keyboard.Len() > 0 || !strings.Contains(window.String(), "Enter") {
		t.Errorf("the window closes at once, after:\n%s", &window)
	}
}

// stopOnWrite stops a server as soon as it prints something.
type stopOnWrite context.CancelFunc

func (stop stopOnWrite) Write(p []byte) (int, error) {
	stop()
	return len(p), nil
}

func TestDemoDoesNotTouchDatabaseNamedInEnvironment(t *testing.T) {
	db := filepath.Join(t.TempDir(), "motcua.db")
	env := map[string]string{"MOTCUA_DB": db}
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	a := &app{&cli.App{Now: shiftedNow, Out: stopOnWrite(stop), Err: stopOnWrite(stop), Getenv: func(name string) string { return env[name] }}}

	cmd := serveCmd(a)
	cmd.Flags().StringVar(&a.DB, "db", db, "") // the program's root command adds this flag
	cmd.SetArgs([]string{"--demo", "--listen", "127.0.0.1:0"})
	cmd.SilenceErrors, cmd.SilenceUsage = true, true
	err := cmd.ExecuteContext(ctx)

	if ctx.Err() == nil {
		t.Fatalf("the demo did not begin: %v", err)
	}
	if _, err := os.Stat(db); err == nil {
		t.Error("the sample city went to MOTCUA_DB")
	}
}
