package webui

import (
	"context"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/motcua/motcua/adapters/webui/internal/ui"
)

func TestSlowBrowserRequestStreamsProgressBarsBeforeFinalPage(t *testing.T) {
	fail := func(req *ui.Request) { req.RenderPublicError(ui.ErrNoPage) }
	redirect := func(req *ui.Request) { _ = req.Redirect("/admin") }
	for name, test := range map[string]struct {
		accept       string
		step         time.Duration
		end          func(*ui.Request)
		status, bars int
		want         string
	}{
		"quick":      {"text/html", time.Millisecond, fail, http.StatusNotFound, 0, "<h1>"},
		"no browser": {"*/*", time.Second, fail, http.StatusNotFound, 0, "<h1>"},
		"page":       {"text/html", time.Second / 2, fail, http.StatusOK, 2, "<h1>"},
		"redirect":   {"text/html", time.Second, redirect, http.StatusOK, 4, "url=/admin"},
	} {
		synctest.Test(t, func(t *testing.T) {
			ctx, leave := context.WithCancel(t.Context())
			w := httptest.NewRecorder()
			shared := &ui.Server{Templates: templates}
			req := shared.NewRequest(w, httptest.NewRequestWithContext(ctx, http.MethodPost, "/", nil))
			req.R.Header.Set("Accept", test.accept)

			report := req.ShowProgress("Work")
			leave()
			for i := range 4 {
				time.Sleep(test.step)
				report(i+1, 4)
			}
			if req.Ctx().Err() != nil || w.Flushed != (test.bars > 0) {
				t.Errorf("%s: the work ends with %v; flushed: %t", name, req.Ctx().Err(), w.Flushed)
			}

			test.end(req)
			page := w.Body.String()
			isWhole := strings.Count(page, "<body>") == 1 && strings.Contains(page, test.want)
			if w.Code != test.status || strings.Count(page, "<progress") != test.bars || !isWhole {
				t.Errorf("%s: status %d:\n%s", name, w.Code, page)
			}
		})
	}
}
