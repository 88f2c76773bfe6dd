package httpapi_test

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"runtime"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/adapters/httpapi"
	"github.com/motcua/motcua/adapters/httpapi/internal/wire"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/backup"
	"github.com/motcua/motcua/engine/enginetest/testenv"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
)

// feed is an open stream of server-sent events.
type feed struct {
	*http.Response
	lines *bufio.Scanner
}

// follow opens a feed after a position, like a browser that reconnects. Reading the feed fails after two minutes.
func (w *fixture) follow(t testing.TB, url, who, last string) feed {
	t.Helper()
	ctx, cancel := context.WithTimeoutCause(t.Context(), 2*time.Minute, errors.New("timed out waiting for the feed"))
	t.Cleanup(cancel)
	r, err := http.NewRequestWithContext(ctx, http.MethodGet, url+"/api/v1/feed", http.NoBody)
	check(t, err)
	r.Header.Set("Authorization", "Bearer "+w.tokens[who])
	r.Header.Set("Last-Event-ID", last)
	a, err := http.DefaultClient.Do(r)
	check(t, err)
	t.Cleanup(func() { _ = a.Body.Close() })
	if a.StatusCode != http.StatusOK || a.Header.Get("Content-Type") != "text/event-stream" {
		t.Fatalf("GET /api/v1/feed = %d, %s; want 200, text/event-stream", a.StatusCode, a.Header)
	}
	return newFeed(a)
}

func newFeed(a *http.Response) feed { return feed{a, bufio.NewScanner(a.Body)} }

// next waits for an event.
func (f feed) next(t testing.TB) (id int64, e view.Event) {
	t.Helper()
	for f.lines.Scan() {
		name, value, _ := strings.Cut(f.lines.Text(), ": ")
		switch name {
		case "id":
			id, _ = strconv.ParseInt(value, 10, 64)
		case "data":
			check(t, json.Unmarshal([]byte(value), &e))
			return id, e
		}
	}
	t.Fatalf("the feed ended: %v", f.lines.Err())
	return 0, e
}

// A subscriber gets each entry of its district once and in order, even across a
// reconnect, and none of other districts.
func TestEventFeedDeliversEachEntryOfOwnDistrictOnceInOrderAcrossReconnect(t *testing.T) {
	stop := make(chan struct{})
	w := newFixture(t, stop)
	server := httptest.NewServer(w)
	defer server.Close()
	open := func(who string) (a view.CommandResult) {
		w.send(t, who, http.MethodPost, "/api/v1/cases", twoCopies).expect(http.StatusCreated, &a)
		return a
	}
	first := open("xa-a/an")
	open("xa-b/an")
	early := w.follow(t, server.URL, "xa-a/an", "0")
	if id, e := early.next(t); id != 1 || e.Case != first.ID || e.Entry.Kind != "opened" || e.Number != first.Number {
		t.Errorf("event %d: %+v", id, e)
	}
	second := open("xa-a/binh")
	late := w.follow(t, server.URL, "xa-a/dung", "1")
	for _, f := range []feed{early, late} {
		if id, e := f.next(t); id != 2 || e.Position != 2 || e.Case != second.ID {
			t.Errorf("event %d: %+v", id, e)
		}
	}
	close(stop)
	for _, f := range []feed{early, late} {
		for f.lines.Scan() {
			if f.lines.Text() != "" {
				t.Errorf("the server stops, and the feed goes on: %q", f.lines.Text())
			}
		}
		check(t, f.lines.Err())
	}
}

func TestOpenFeedsAreLimitedByQuota(t *testing.T) {
	stop := make(chan struct{})
	w := newFixture(t, stop)
	server := httptest.NewServer(w)
	defer server.Close()
	defer close(stop)
	for range httpapi.DefaultFeeds {
		w.follow(t, server.URL, "xa-a/an", "0")
	}
	w.send(t, "xa-a/an", http.MethodGet, "/api/v1/feed", "").expect(http.StatusTooManyRequests)
	w.follow(t, server.URL, "xa-b/an", "0")

	server.CloseClientConnections()
	testenv.WaitUntil(t, "the closed feeds to leave the quota", func() bool {
		r, err := http.NewRequestWithContext(t.Context(), http.MethodGet, server.URL+"/api/v1/feed", http.NoBody)
		check(t, err)
		r.Header.Set("Authorization", "Bearer "+w.tokens["xa-a/an"])
		a, err := http.DefaultClient.Do(r)
		check(t, err)
		check(t, a.Body.Close())
		return a.StatusCode == http.StatusOK
	})
}

func TestRevokedTokenGetsNoFeedEventsAndTokensCannotCreateTokens(t *testing.T) {
	stop := make(chan struct{})
	w := newFixture(t, stop)
	server := httptest.NewServer(w)
	defer server.Close()
	defer close(stop)
	w.send(t, "xa-a/an", http.MethodPost, "/api/v1/tokens", `{"days": 1}`).expect(http.StatusForbidden)
	followed := w.follow(t, server.URL, "xa-a/an", "0")
	operator := w.people.Operator(i18n.EN)
	made, err := operator.Tokens(t.Context(), "xa-a")
	check(t, err)
	for _, token := range made.Tokens {
		if token.Officer == "an" {
			check(t, operator.RevokeToken(t.Context(), "xa-a", token.ID))
		}
	}
	w.send(t, "xa-a/binh", http.MethodPost, "/api/v1/cases", twoCopies).expect(http.StatusCreated)
	for followed.lines.Scan() {
		t.Errorf("it hears %q", followed.lines.Text())
	}
	check(t, followed.lines.Err())
}

// BenchmarkFeeds measures how long a new case takes to reach 2,000 subscribers, and the
// memory for each subscriber, client side included.
func BenchmarkFeeds(b *testing.B) {
	stop := make(chan struct{})
	w := newFixture(b)
	var err error
	w.Handler, err = httpapi.New(w.Engine, httpapi.Config{
		Access: w.people, Stopping: stop, Feeds: 2000, Log: slog.New(slog.DiscardHandler),
	})
	check(b, err)
	server := httptest.NewServer(w)
	defer server.Close()
	defer close(stop) // first, or the server waits for its feeds
	used := func() uint64 {
		var m runtime.MemStats
		runtime.GC()
		runtime.ReadMemStats(&m)
		return m.HeapInuse + m.StackInuse
	}
	before := used()
	feeds := make([]feed, 2000)
	for i := range feeds {
		feeds[i] = w.follow(b, server.URL, "xa-a/an", "0")
	}
	each := (used() - before) / uint64(len(feeds))
	for b.Loop() {
		w.send(b, "xa-a/an", http.MethodPost, "/api/v1/cases", twoCopies).expect(http.StatusCreated)
		for _, f := range feeds {
			f.next(b)
		}
	}
	b.ReportMetric(float64(each), "B/feed")
}

// A new epoch begins when a database is restored. Tokens then do not work until an administrator approves the restored
// data. A subscriber can resume from a position that survived the restore, and gets 410 Gone for any other.
func TestEventFeedAfterRestoreResumesOnlyFromPositionThatStillExists(t *testing.T) {
	stop := make(chan struct{})
	w := newFixture(t, stop)
	server := httptest.NewServer(w)
	defer server.Close()
	defer close(stop)
	w.send(t, "xa-a/an", http.MethodPost, "/api/v1/cases", twoCopies).expect(http.StatusCreated)
	w.send(t, "xa-a/an", http.MethodGet, "/api/v1/feed?after=2", "").expect(http.StatusGone)
	begun, err := backup.BeginEpoch(t.Context(), w.Engine, "xa-a")
	check(t, err)
	epoch := begun.Epochs[0].ID
	var wait wire.Problem
	refused := w.send(t, "xa-a/an", http.MethodGet, "/api/v1/cases", "")
	if refused.expect(http.StatusServiceUnavailable, &wait); wait.Code != "awaiting_approval" || refused.Header().Get("Retry-After") != "60" {
		t.Errorf("a token that waits gets %+v, %v", wait, refused.Header())
	}
	w.send(t, "xa-b/an", http.MethodGet, "/api/v1/cases", "").expect(http.StatusOK)

	session, _, err := w.people.StartSession(t.Context(), "xa-a", "chi")
	check(t, err)
	var approval admin.Approval
	administrator := w.sessionHeader(t, "xa-a", "chi")
	w.send(t, "", http.MethodGet, "/api/v1/approval", "", administrator).expect(http.StatusOK, &approval)
	var ids []string
	for _, token := range approval.Tokens {
		ids = append(ids, token.ID)
	}
	body := `{"base": "` + approval.Base + `", "reinstate": ["` + strings.Join(ids, `", "`) + `"]}`
	w.send(t, "", http.MethodPost, "/api/v1/approval", body, administrator).expect(http.StatusOK)
	w.send(t, "xa-a/an", http.MethodPost, "/api/v1/cases", twoCopies).expect(http.StatusCreated)

	var gone wire.Problem
	w.send(t, "xa-a/an", http.MethodGet, "/api/v1/feed?after=2", "").expect(http.StatusGone, &gone)
	if gone.After != epoch+"-1" || *gone.Position != 1 {
		t.Errorf("feed from before the epoch = %+v; want it to resume after %s-1, at position 1", gone, epoch)
	}
	for _, last := range []string{"1", gone.After} {
		if _, e := w.follow(t, server.URL, "xa-a/an", last).next(t); e.ID != epoch+"-2" {
			t.Errorf("after %s: %+v", last, e)
		}
	}
	_, err = backup.BeginEpoch(t.Context(), w.Engine, "xa-a")
	check(t, err)
	if _, err := w.people.AuthenticateSession(t.Context(), session); !errors.Is(err, errs.ErrUnauthenticated) {
		t.Errorf("a session outlives its epoch: %v", err)
	}
}
