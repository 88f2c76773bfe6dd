package server_test

import (
	"context"
	"html"
	"log/slog"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/cmd/internal/server"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/domain/source"
	"github.com/motcua/motcua/engine/enginetest/testenv"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/signin"
	"github.com/motcua/motcua/procedures"
)

// serverLog is a log that a test may read while the server writes to it.
type serverLog struct {
	mu   sync.Mutex
	text strings.Builder
}

func (l *serverLog) Write(p []byte) (int, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.text.Write(p)
}

func (l *serverLog) String() string {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.text.String()
}

// await waits until the log has a text.
func (l *serverLog) await(t *testing.T, text string) {
	t.Helper()
	for deadline := time.Now().Add(time.Minute); !strings.Contains(l.String(), text); time.Sleep(20 * time.Millisecond) {
		if time.Now().After(deadline) {
			t.Fatalf("the log lacks %q:\n%s", text, l)
		}
	}
}

// run runs a server until the test ends, and returns the address at which it listens.
func run(t *testing.T, s *server.Server) string {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	must(t, err)
	ended := make(chan error)
	go func() { ended <- s.Run(t.Context(), l) }()
	t.Cleanup(func() { must(t, testenv.Receive(t, "the server to stop", ended)) })
	return l.Addr().String()
}

// The log, the gauge and the page show the same alert, and the page shows it only to those who administer its district.
func TestExpiringAPITokenRaisesAlertInLogInMetricsAndOnAdministratorsPage(t *testing.T) {
	const day = 24 * time.Hour
	ctx, start := context.Background(), time.Date(2026, 3, 2, 2, 0, 0, 0, time.UTC)
	eng, err := engine.Open(ctx, engine.Config{
		Store: memory.New(memory.Config{Virtual: true}), Calendars: procedures.Calendar, Builtins: engine.AllBuiltins(), Language: i18n.VI,
	})
	must(t, err)
	must(t, eng.Advance(ctx, start))
	for _, d := range [][2]string{{"city", ""}, {"north", `administrator: [office, "city:office"]`}, {"south", ""}} {
		file := "language: 1\ndistrict: " + d[0] + "\ncalendar: vietnam\nroles: {" + d[1] + "}\nprocedures: {}\n" +
			"units: {office: {title: Văn phòng | Office, head: an, officers: {an: [administrator]}}}\n"
		files := []source.File{{Name: "district.yaml", Text: []byte(file)}}
		_, err := admin.For(eng.Operator()).LoadDistricts(ctx, files, admin.LoadOptions{})
		must(t, err)
	}
	auth, err := signin.New(eng, signin.Config{})
	must(t, err)
	token, err := auth.Operator(i18n.EN).NewToken(ctx, "north", "an", 90*day)
	must(t, err)
	issue := func(district string, lifetime time.Duration) {
		_, err := auth.Operator(i18n.EN).NewToken(ctx, district, "an", lifetime)
		must(t, err)
	}
	issue("north", 200*day) // another program's
	issue("south", 90*day)
	var log serverLog
	s, err := server.New(ctx, server.Settings{}, server.Backend{Engine: eng}, slog.New(slog.NewJSONHandler(&log, nil)))
	must(t, err)
	cause := "The API token " + token.ID + ", issued to “an”, is valid only until 31/05/2026 09:00."
	wantShownTo := func(when string, want ...string) {
		t.Helper()
		var got []string
		for _, district := range []string{"city", "north", "south"} {
			session, _, err := auth.StartSession(ctx, district, "an")
			must(t, err)
			r, page := httptest.NewRequest(http.MethodGet, "http://localhost/admin", nil), httptest.NewRecorder()
			r.AddCookie(&http.Cookie{Name: "motcua", Value: session})
			r.Header.Set("Accept-Language", "en")
			if s.Handler.ServeHTTP(page, r); page.Code != http.StatusOK {
				t.Fatalf("GET /admin in %s = %d, want 200", district, page.Code)
			}
			if strings.Contains(html.UnescapeString(page.Body.String()), "The API token ") {
				got = append(got, district)
			}
		}
		if strings.Join(got, " ") != strings.Join(want, " ") {
			t.Errorf("%s, the administrators of %q see the alert; want %q", when, got, want)
		}
	}

	must(t, eng.Advance(ctx, start.Add(75*day)))
	wantShownTo("15 days before the end")
	issue("south", 90*day)  // replaces the first
	issue("south", 5*day/2) // a short-lived token, which is meant to expire
	must(t, eng.Advance(ctx, start.Add(77*day)))
	wantShownTo("13 days before the end", "city", "north")
	must(t, eng.Advance(ctx, start.Add(91*day)))
	wantShownTo("a day after the end", "city", "north")

	url := "http://" + run(t, s)
	awaitMetric(t, url, gauge("token"), -15*86400, -15*86400+1)
	log.await(t, `"cause":"`+cause+`","remedy":"Issue a new token`)
	issue("north", 90*day)
	awaitDue(t, url)
}
