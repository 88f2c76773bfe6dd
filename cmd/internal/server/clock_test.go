package server_test

import (
	"context"
	"io"
	"log/slog"
	"net"
	"net/http"
	"os"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/adapters/render"
	"github.com/motcua/motcua/cmd/internal/server"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/backup"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/source"
	"github.com/motcua/motcua/engine/enginetest/testenv"
	"github.com/motcua/motcua/engine/signin"
	"github.com/motcua/motcua/procedures"
)

// After the system clock jumps, both the pages and the API report the jump. An administrator then confirms the clock on
// a page.
func TestClockJumpIsReportedUntilAdministratorConfirmsClock(t *testing.T) {
	check := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	var ahead atomic.Int64
	now := func() time.Time { return time.Now().Add(time.Duration(ahead.Load())) }
	eng, err := engine.Open(t.Context(), engine.Config{
		Store: memory.New(memory.Config{Now: now}), SystemClock: now, Calendars: procedures.Calendar,
		Procedures: func(string) ([]byte, error) { return []byte(permit), nil },
		Builtins:   engine.AllBuiltins(),
	})
	check(err)
	files := []source.File{{Name: "district.yaml", Text: []byte(districtFiles[1])}}
	_, err = admin.For(eng.Operator()).LoadDistricts(t.Context(), files, admin.LoadOptions{})
	check(err)
	folder := t.TempDir()
	s, err := server.New(t.Context(), server.Settings{Backups: folder}, server.Backend{
		Engine: eng, Backup: func(_ context.Context, file string, _ backup.Options) (render.Backup, error) {
			return render.Backup{}, os.WriteFile(file, nil, 0o600)
		},
	}, slog.New(slog.DiscardHandler))
	check(err)
	l, err := (&net.ListenConfig{}).Listen(t.Context(), "tcp", "127.0.0.1:0")
	check(err)
	ended := make(chan error)
	go func() { ended <- s.Run(t.Context(), l) }()
	t.Cleanup(func() { testenv.Receive(t, "the server to stop", ended) })
	auth, err := signin.New(eng, signin.Config{})
	check(err)

	// expect makes a request as an officer, and looks for a text in the response. A body is a form or JSON.
	expect := func(officer, path, body string, status int, text string) string {
		t.Helper()
		method, contentType := http.MethodPost, "application/x-www-form-urlencoded"
		if body == "" {
			method = http.MethodGet
		} else if body[0] == '{' {
			contentType = "application/json"
		}
		r, err := http.NewRequestWithContext(t.Context(), method, "http://"+l.Addr().String()+path, strings.NewReader(body))
		check(err)
		session, _, err := auth.StartSession(t.Context(), "xa-a", officer)
		check(err)
		r.AddCookie(&http.Cookie{Name: "motcua", Value: session})
		r.Header.Set("Content-Type", contentType)
		r.Header.Set("Accept-Language", "en")
		response, err := http.DefaultTransport.RoundTrip(r)
		check(err)
		defer response.Body.Close()
		got, err := io.ReadAll(response.Body)
		if check(err); response.StatusCode != status || !strings.Contains(string(got), text) {
			t.Errorf("%s, %s %s: want %d and %q, got %d:\n%s", officer, method, path, status, text, response.StatusCode, got)
		}
		return string(got)
	}
	const doubt = "the last trusted time"
	ahead.Store(int64(48 * time.Hour))
	expect("an", "/readyz", "", http.StatusServiceUnavailable, "motcua recover clock")
	expect("an", "/api/v1/cases", "", http.StatusOK, `"untrusted_clock"`)
	expect("an", "/api/v1/cases", `{"procedure": "permit"}`, http.StatusServiceUnavailable, "the last time known to be correct")
	if strings.Contains(expect("an", "/", "", http.StatusOK, doubt), `href="/clock"`) {
		t.Error("an officer is invited to confirm the clock")
	}
	typed := "now=" + calendar.Vietnam.Local(now()).Format("2006-01-02T15:04")
	expect("an", "/clock", typed, http.StatusForbidden, "")
	expect("ich", "/procedures", "", http.StatusOK, `href="/clock"`)
	expect("ich", "/clock", "now=2020-01-01T08:00", http.StatusUnprocessableEntity, "correct whichever is wrong")
	expect("ich", "/clock", typed, http.StatusSeeOther, "")
	expect("an", "/readyz", "", http.StatusOK, "")
	expect("ich", "/api/v1/districts/xa-a/history", "", http.StatusOK, "the new time was confirmed as correct")
	if files, _ := os.ReadDir(folder); len(files) == 0 || !strings.HasPrefix(files[len(files)-1].Name(), "motcua-before-") {
		t.Errorf("the backups are %v", files)
	}
}
