package main

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/motcua/motcua/adapters/postgres/pgtest"
	"github.com/motcua/motcua/cmd/internal/cli"
	"github.com/motcua/motcua/engine/enginetest/testenv"
)

// startServer runs `motcua serve` in a folder of its own until the test ends, and returns the line that it prints.
// It adds "log", the file that has its standard error.
func startServer(t *testing.T, args ...string) (started map[string]string) {
	t.Helper()
	log, err := os.Create(filepath.Join(t.TempDir(), "serve.log"))
	must(t, err)
	defer log.Close()
	c := exec.CommandContext(t.Context(), "motcua", append([]string{"serve", "--json", "--listen", "127.0.0.1:0"}, args...)...)
	c.Dir, c.Stderr = t.TempDir(), log
	out, err := c.StdoutPipe()
	must(t, err)
	must(t, c.Start())
	t.Cleanup(func() { _ = c.Wait() }) // it is killed
	testenv.WaitFor(t, "the server to start", func() { err = json.NewDecoder(bufio.NewReader(out)).Decode(&started) })
	if err != nil {
		status := c.Wait()
		logged, _ := os.ReadFile(log.Name())
		t.Fatalf("the server does not start: %v: %s", status, logged)
	}
	started["log"], started["pid"] = log.Name(), strconv.Itoa(c.Process.Pid)
	return started
}

// wantOutput runs the program in the working directory, and checks its status and that it prints a text.
func wantOutput(t *testing.T, status int, text string, args ...string) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	c := exec.CommandContext(ctx, "motcua", append(args, "--lang", "en")...)
	out, _ := c.CombinedOutput() // the status tells
	if c.ProcessState.ExitCode() != status || !strings.Contains(string(out), text) {
		t.Fatalf("%v: want exit %d and %q, got %v: %s", args, status, text, c.ProcessState, out)
	}
}

// A server whose bucket does not answer does all other work, and says what is wrong. A hangup does not stop it either.
func TestServerStartsWhenAttachmentStorageIsUnreachable(t *testing.T) {
	denying := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusForbidden) }))
	defer denying.Close()
	for name, database := range map[string]func(testing.TB) string{"SQLite": func(testing.TB) string { return "ward.db" }, "PostgreSQL": pgtest.Start} {
		t.Run(name, func(t *testing.T) {
			started := startServer(t, "--db", database(t), "--attachments", "s3://papers?region=r&endpoint="+denying.URL)
			pid, err := strconv.Atoi(started["pid"])
			must(t, errors.Join(err, syscall.Kill(pid, syscall.SIGHUP)))
			_, metrics, err := download(started["url"]+"/metrics", nil, "")
			must(t, err)
			for _, want := range []string{`motcua_seconds_left{what="attachments"} -`, "motcua_ready 1"} {
				if !strings.Contains(string(metrics), want) {
					t.Errorf("the metrics lack %q:\n%.600s", want, metrics)
				}
			}
		})
	}
}

func TestBucketURLContainingCredentialsIsRejectedWithoutPrintingSecret(t *testing.T) {
	t.Chdir(t.TempDir())
	for _, verb := range [][]string{{"serve"}, {"case", "list"}} {
		status, _, errs := runEnglish("", append(verb, "--attachments", "s3://key:hunter2@papers")...)
		if status != cli.StatusBadInput || !strings.Contains(errs, "AWS_SECRET_ACCESS_KEY") || strings.Contains(errs, "hunter2") {
			t.Errorf("%v: exit %d: %s", verb, status, errs)
		}
	}
}
