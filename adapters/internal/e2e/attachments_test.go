package e2e

import (
	"context"
	"encoding/json"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/adapters/internal/s3test"
	"github.com/motcua/motcua/adapters/postgres/pgtest"
)

func TestServersShareAttachmentsThroughFolder(t *testing.T) { serversShareAttachments(t, t.TempDir()) }

func TestServersShareAttachmentsThroughBucket(t *testing.T) {
	server := s3test.Start(t)
	for name, value := range server.Env {
		t.Setenv(name, value)
	}
	bucket := server.NewBucket(t)
	serversShareAttachments(t, "s3://"+bucket+"/province")
	if keys := server.Keys(t, bucket); len(keys) != 5 {
		t.Errorf("want two marks, the paper that was not erased and two restored ones, got %v", keys)
	}
}

// serversShareAttachments uploads a document through two servers that share their attachment storage. It then audits,
// backs up, restores and erases the document.
func serversShareAttachments(t *testing.T, place string) {
	t.Setenv("MOTCUA_DB", pgtest.Start(t))
	t.Setenv("MOTCUA_ATTACHMENTS", place)
	t.Chdir(t.TempDir())
	wantOutput(t, 0, "", "district", "load", "phuong-hoan-kiem")
	token, err := exec.Command(program(t), "token", "new", "--as", "diep").Output()
	must(t, err)
	first, second := startServer(t), startServer(t)
	ask := func(server map[string]string, method, path, body string, status int) string {
		t.Helper()
		r, err := http.NewRequestWithContext(t.Context(), method, server["url"]+"/api/v1"+path, strings.NewReader(body))
		must(t, err)
		r.Header.Set("Authorization", "Bearer "+strings.TrimSpace(string(token)))
		r.Header.Set("Idempotency-Key", "1")
		a, err := http.DefaultClient.Do(r)
		must(t, err)
		defer a.Body.Close()
		got, err := io.ReadAll(a.Body)
		if must(t, err); a.StatusCode != status {
			t.Fatalf("%s %s = %d %s; want %d", method, path, a.StatusCode, got, status)
		}
		return string(got)
	}
	upload := func(content string) string {
		var attachment struct{ ID string }
		must(t, json.Unmarshal([]byte(ask(first, http.MethodPost, "/attachments", content, http.StatusCreated)), &attachment))
		return attachment.ID
	}
	scan := strings.Repeat("a scan ", 1<<19)
	ask(second, http.MethodPost, "/cases", `{"procedure": "certified-copy", "input": {"requester": "A", "copies": "2",
		"original": "`+upload(scan)+`", "copy": "`+upload("a copy")+`"}}`, http.StatusCreated)
	if ask(first, http.MethodGet, "/cases/0001/documents/original", "", http.StatusOK) != scan {
		t.Error("the paper has changed")
	}
	wantOutput(t, 0, `"documents": 2`, "audit", "replay", "--json")
	must(t, os.Mkdir("safe", 0o700))
	wantOutput(t, 0, `"documents": 2`, "backup", "safe/today.db", "--json")
	wantOutput(t, 0, "a copy", "case", "document", "0001", "copy", "--db", "safe/today.db", "--attachments", "")
	wantOutput(t, 0, `"documents": 2`, "restore", "safe/today.db", "--db", "restored.db", "--attachments", place+"/restored", "--json")
	wantOutput(t, 0, "a copy", "case", "document", "0001", "copy", "--db", "restored.db", "--attachments", place+"/restored")

	const elsewhere = "of this database are not in"
	wantOutput(t, statusBadInput, elsewhere, "serve", "--listen", "127.0.0.1:0", "--attachments", "own")
	wantOutput(t, statusFailed, elsewhere, "case", "open", "certified-copy", "--as", "diep", "--attachments", "own", "--doc", "copy=safe/today.db")
	wantOutput(t, 1, "attachments are damaged or missing", "backup", "safe/journals.db", "--attachments", "own")
	wantOutput(t, statusFailed, elsewhere, "backup", "safe/ward.db", "--attachments", "own", "--district", "phuong-hoan-kiem", "--leave")
	if left, _ := filepath.Glob("safe/*ward.db*"); len(left) > 0 {
		t.Errorf("a refused backup wrote %v", left)
	}
	wantOutput(t, 0, "", "backup", "safe/audit.db", "--attachments", "own", "--for-audit")
	wantOutput(t, 0, "", "district", "new", "joining")
	wantOutput(t, 0, "", "district", "load", "joining.yaml", "--db", "joining.db", "--attachments", "")
	wantOutput(t, 0, "", "case", "open", "certified-copy", "--db", "joining.db", "--attachments", "", "--as", "diep",
		"--set", "requester=A", "--set", "copies=1", "--doc", "original=joining.yaml", "--doc", "copy=joining.yaml")
	wantOutput(t, statusFailed, elsewhere, "restore", "joining.db", "--district", "joining", "--attachments", "own")

	wantOutput(t, 0, "", "case", "erase", "0001", "original", "--as", "diep", "--reason", "another person's")
	ask(second, http.MethodGet, "/cases/0001/documents/original", "", http.StatusNotFound)
	wantOutput(t, 0, `"documents": 1`, "audit", "replay", "--json")

	logged, err := os.ReadFile(startServer(t, "--attachments", t.TempDir(), "--adopt-attachments")["log"])
	if must(t, err); !strings.Contains(string(logged), "may lack earlier files") {
		t.Errorf("the server that adopts a place does not warn: %s", logged)
	}
	ask(first, http.MethodPost, "/attachments", "for the old place", http.StatusServiceUnavailable)
	wantOutput(t, statusBadInput, elsewhere, "serve", "--listen", "127.0.0.1:0")
}

// wantOutput runs the program in the working directory, and checks its status and that it prints a text.
func wantOutput(t *testing.T, status int, text string, args ...string) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	c := exec.CommandContext(ctx, program(t), append(args, "--lang", "en")...)
	out, _ := c.CombinedOutput() // the exit status is checked below
	if c.ProcessState.ExitCode() != status || !strings.Contains(string(out), text) {
		t.Fatalf("%v: want exit %d and %q, got %v: %s", args, status, text, c.ProcessState, out)
	}
}
