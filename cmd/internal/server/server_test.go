package server_test

import (
	"context"
	"encoding/json"
	"io"
	"log/slog"
	"net"
	"net/http"
	"strings"
	"testing"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/cmd/internal/server"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/enginetest/testenv"
)

// serving runs a server on an empty memory store until stop is called. The result of Run goes to ended.
func serving(t *testing.T, h http.Handler) (url string, stop func(), ended <-chan error, st *memory.Store) {
	t.Helper()
	st = memory.New(memory.Config{})
	eng, err := engine.Open(t.Context(), engine.Config{Store: st, Builtins: engine.AllBuiltins(), Language: "vi"})
	if err != nil {
		t.Fatal(err)
	}
	l, err := (&net.ListenConfig{}).Listen(t.Context(), "tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	ctx, stop := context.WithCancel(t.Context())
	done := make(chan error, 1)
	go func() {
		s := &server.Server{Engine: eng, Handler: h, Log: slog.New(slog.DiscardHandler)}
		done <- s.Run(ctx, l)
	}()
	t.Cleanup(stop)
	return "http://" + l.Addr().String(), stop, done, st
}

func get(t *testing.T, url string) (int, string) {
	t.Helper()
	r, err := http.Get(url) //nolint:noctx // the server of this test
	if err != nil {
		t.Fatal(err)
	}
	defer r.Body.Close()
	b, err := io.ReadAll(r.Body)
	if err != nil {
		t.Fatal(err)
	}
	return r.StatusCode, string(b)
}

func TestShutdownCompletesRunningRequests(t *testing.T) {
	asked, answer := make(chan struct{}), make(chan struct{})
	url, stop, ended, _ := serving(t, http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		close(asked)
		<-answer
		_, _ = io.WriteString(w, "done")
	}))
	said := make(chan string, 1)
	go func() {
		_, body := get(t, url)
		said <- body
	}()
	testenv.Receive(t, "the request to reach its handler", asked)
	stop()
	select {
	case err := <-ended:
		t.Fatalf("the server stopped with a request under way: %v", err)
	default:
	}
	close(answer)
	if got := testenv.Receive(t, "the last answer", said); got != "done" {
		t.Errorf("the last answer is %q", got)
	}
	if err := testenv.Receive(t, "the server to stop", ended); err != nil {
		t.Error(err)
	}
}

func TestReadinessEndpointAndMetricReportNotReadyOnceStoreIsClosed(t *testing.T) {
	url, _, _, st := serving(t, http.NotFoundHandler())
	if code, _ := get(t, url+"//other.example/healthz"); code != 404 {
		t.Errorf("a strange path is not left to the handler: %d", code)
	}
	r, err := http.NewRequestWithContext(t.Context(), http.MethodGet, url+"/metrics", http.NoBody)
	if err != nil {
		t.Fatal(err)
	}
	r.Header.Set("X-Forwarded-For", "192.0.2.1")
	if a, err := http.DefaultClient.Do(r); err != nil || a.StatusCode != 404 || a.Body.Close() != nil {
		t.Errorf("somebody outside is told how the server does: %+v, %v", a, err)
	}
	if code, body := get(t, url+"/healthz"); code != 200 || body != "ok\n" {
		t.Errorf("healthz: %d %q", code, body)
	}
	for _, want := range []bool{true, false} {
		code, body := get(t, url+"/readyz")
		var ready server.Readiness
		if err := json.Unmarshal([]byte(body), &ready); err != nil || ready.Ready != want || (code == 200) != want {
			t.Errorf("readyz with a store that is open (%t): %d %s", want, code, body)
		}
		if _, body := get(t, url+"/metrics"); strings.Contains(body, "motcua_ready 1") != want || !strings.Contains(body, "process_") {
			t.Errorf("metrics with a store that is open (%t):\n%.300s", want, body)
		}
		if err := st.Close(); err != nil {
			t.Fatal(err)
		}
	}
}
