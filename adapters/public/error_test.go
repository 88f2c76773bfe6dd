package public_test

import (
	"context"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/motcua/motcua/adapters/httpapi"
	"github.com/motcua/motcua/adapters/public"
	"github.com/motcua/motcua/engine/signin"
)

func TestClientDisconnectIsNotReportedAsFailure(t *testing.T) {
	f := newFixture(t)
	var logged strings.Builder
	log := slog.New(slog.NewTextHandler(&logged, &slog.HandlerOptions{Level: slog.LevelWarn}))
	access, err := signin.New(f.Engine, signin.Config{})
	f.check(err)
	pages, err := public.New(f.Engine, public.Config{Access: access, Log: log})
	f.check(err)
	server, err := httpapi.New(f.Engine, httpapi.Config{Access: access, Public: pages, Log: log})
	f.check(err)

	gone, hangUp := context.WithCancel(t.Context())
	hangUp()
	w := httptest.NewRecorder()
	server.ServeHTTP(w, httptest.NewRequestWithContext(gone, http.MethodGet, "http://localhost/public", nil))
	if w.Code < http.StatusInternalServerError || logged.Len() > 0 {
		t.Errorf("status %d, and the log has %q", w.Code, logged.String())
	}
}
