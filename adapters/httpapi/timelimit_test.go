package httpapi

import (
	"log/slog"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/motcua/motcua/adapters/internal/web"
)

func TestNonStreamingGETRequestTimesOutWith503AfterFiftySeconds(t *testing.T) {
	s := &server{Config: Config{Log: slog.New(slog.DiscardHandler)}}
	slow := s.authenticate(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/stream" {
			web.LiftTimeLimit(r.Context())
		}
		select {
		case <-r.Context().Done():
			s.writeError(w, r, r.Context().Err())
		case <-time.After(51 * time.Second):
		}
	}))
	synctest.Test(t, func(t *testing.T) {
		for request, want := range map[string]int{"GET /query": 503, "GET /stream": 200, "POST /change": 200} {
			method, path, _ := strings.Cut(request, " ")
			r := httptest.NewRequest(method, path, nil)
			r.Header.Set("Accept-Language", "en")
			w := httptest.NewRecorder()
			slow.ServeHTTP(w, r)
			if w.Code != want || strings.Contains(w.Body.String(), "shorter period") != (want == 503) {
				t.Errorf("%s: status %d, want %d: %s", request, w.Code, want, w.Body)
			}
		}
	})
}
