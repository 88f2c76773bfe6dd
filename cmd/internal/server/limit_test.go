package server_test

import (
	"bufio"
	"bytes"
	"context"
	"database/sql"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/adapters/sqlite"
	"github.com/motcua/motcua/cmd/internal/server"
	"github.com/motcua/motcua/engine/enginetest/testenv"
	"github.com/motcua/motcua/engine/view/adminview"
)

func TestAnonymousRequestBodyHasSmallSizeLimit(t *testing.T) {
	s, err := server.New(t.Context(), server.Settings{}, server.Backend{Engine: newNightly(t, "", nil).setUp().Engine}, slog.New(slog.DiscardHandler))
	must(t, err)
	for _, path := range []string{"/sign-in", "/password"} {
		for size, isTooLarge := range map[int]bool{16 << 10: false, 16<<10 + 1: true} {
			r := httptest.NewRequest(http.MethodPost, "http://localhost"+path, strings.NewReader(strings.Repeat("x", size)))
			r.Header.Set("Content-Type", "application/x-www-form-urlencoded")
			w := httptest.NewRecorder()
			s.Handler.ServeHTTP(w, r)
			if (w.Code == http.StatusRequestEntityTooLarge) != isTooLarge {
				t.Errorf("%s answers %d bytes with status %d", path, size, w.Code)
			}
		}
	}
}

// More callers than there are connections each send a request, and then keep their connection open.
func TestIdleConnectionsDoNotBlockNewCallers(t *testing.T) {
	url, _, _, _ := serving(t, http.NotFoundHandler())
	for i := range 4200 {
		c, err := (&net.Dialer{}).DialContext(t.Context(), "tcp", strings.TrimPrefix(url, "http://"))
		if err != nil {
			t.Skipf("this process cannot open %d connections: %v", i, err)
		}
		defer c.Close()
		must(t, c.SetDeadline(time.Now().Add(time.Minute)))
		fmt.Fprint(c, "GET /healthz HTTP/1.1\r\nHost: localhost\r\n\r\n")
		if _, err := bufio.NewReader(c).ReadString('\n'); err != nil {
			t.Fatalf("caller %d gets no answer: %v", i, err)
		}
	}
}

func TestCorruptSQLiteFileRaisesAlertNamingBackupToRestore(t *testing.T) {
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	file := filepath.Join(t.TempDir(), "motcua.db")
	folder := t.TempDir()
	st, err := sqlite.Open(ctx, sqlite.Config{Path: file, Mode: sqlite.Create})
	must(t, err)
	must(t, newNightly(t, folder, st).setUp().Ensure(ctx, time.Now()))
	must(t, st.Close())
	backups, err := filepath.Glob(filepath.Join(folder, "*.db"))
	must(t, err)

	db, err := sql.Open("sqlite", file)
	must(t, err)
	var page, size int
	must(t, db.QueryRowContext(ctx, "select rootpage, page_size from sqlite_schema, pragma_page_size where name = 'private'").Scan(&page, &size))
	must(t, db.Close())
	content, err := os.ReadFile(file)
	must(t, err)
	copy(content[(page-1)*size:], bytes.Repeat([]byte("x"), size))
	must(t, os.WriteFile(file, content, 0o600))

	st, err = sqlite.Open(ctx, sqlite.Config{Path: file})
	must(t, err)
	defer st.Close()
	s, err := server.New(ctx, server.Settings{Backups: folder}, server.Backend{Engine: newNightly(t, "", st).Engine, SQLite: st}, slog.New(slog.DiscardHandler))
	must(t, err)
	l, err := (&net.ListenConfig{}).Listen(ctx, "tcp", "127.0.0.1:0")
	must(t, err)
	ended := make(chan error, 1)
	go func() { ended <- s.Run(ctx, l) }()

	namesBackup := func(a adminview.Alert) bool {
		return a.What == "write_file" && a.IsDue() && strings.Contains(a.Remedy.EN, filepath.Base(backups[0]))
	}
	for end := time.Now().Add(time.Minute); !slices.ContainsFunc(s.Alerts(ctx), namesBackup); time.Sleep(50 * time.Millisecond) {
		if time.Now().After(end) {
			t.Fatalf("the alerts are %+v", s.Alerts(ctx))
		}
	}
	if status, body := get(t, "http://"+l.Addr().String()+"/readyz"); status != http.StatusServiceUnavailable {
		t.Errorf("/readyz answers %d: %s", status, body)
	}
	stop()
	testenv.Receive(t, "the server to stop", ended)
}

func TestServerReportsNewerDatabaseSchemaAndFailsReadinessCheck(t *testing.T) {
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	file := filepath.Join(t.TempDir(), "motcua.db")
	st, err := sqlite.Open(ctx, sqlite.Config{Path: file, Mode: sqlite.Create})
	must(t, err)
	defer st.Close()

	var log bytes.Buffer
	backend := server.Backend{Engine: newNightly(t, "", st).Engine, SQLite: st}
	s, err := server.New(ctx, server.Settings{}, backend, slog.New(slog.NewTextHandler(&log, nil)))
	must(t, err)
	l, err := (&net.ListenConfig{}).Listen(ctx, "tcp", "127.0.0.1:0")
	must(t, err)
	ended := make(chan error, 1)
	go func() { ended <- s.Run(ctx, l) }()

	readyz := "http://" + l.Addr().String() + "/readyz"
	if status, body := get(t, readyz); status != http.StatusOK {
		t.Errorf("before the upgrade, /readyz answers %d: %s", status, body)
	}

	db, err := sql.Open("sqlite", file+"?_pragma=busy_timeout(5000)")
	must(t, err)
	defer db.Close()
	_, err = db.ExecContext(ctx, "insert into compatibility (version, oldest) values (999, 999)")
	must(t, err)

	const cause = "from a newer motcua"
	if status, body := get(t, readyz); status != http.StatusServiceUnavailable || !strings.Contains(body, cause) {
		t.Errorf("after the upgrade, /readyz answers %d: %s", status, body)
	}
	isAboutVersion := func(a adminview.Alert) bool { return a.What == "write_version" && a.IsDue() }
	for end := time.Now().Add(time.Minute); !slices.ContainsFunc(s.Alerts(ctx), isAboutVersion); {
		if time.Now().After(end) {
			t.Fatalf("the alerts are %+v", s.Alerts(ctx))
		}
		time.Sleep(50 * time.Millisecond)
	}

	stop()
	testenv.Receive(t, "the server to stop", ended)
	if !strings.Contains(log.String(), cause) {
		t.Errorf("the log does not name the cause:\n%s", &log)
	}
}
