package webui

import (
	"context"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

func TestProgressPrecedesTheAnswerToSlowWork(t *testing.T) {
	fail := func(req *request) { req.renderPublicError(errNoPage) }
	redirect := func(req *request) { _ = req.redirect("/admin") }
	for name, test := range map[string]struct {
		accept       string
		step         time.Duration
		end          func(*request)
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
			req := new(server).newRequest(w, httptest.NewRequestWithContext(ctx, http.MethodPost, "/", nil))
			req.r.Header.Set("Accept", test.accept)

			report := req.showProgress("Work")
			leave()
			for i := range 4 {
				time.Sleep(test.step)
				report(i+1, 4)
			}
			if req.ctx().Err() != nil || w.Flushed != (test.bars > 0) {
				t.Errorf("%s: the work ends with %v; flushed: %t", name, req.ctx().Err(), w.Flushed)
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
