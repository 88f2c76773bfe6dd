// Package server runs an engine and an HTTP handler in one process, with health checks, metrics, nightly backups and a
// graceful shutdown. The API and the pages are the handler's business.
//
//	err := server.Run(ctx, server.Config{Engine: eng, Listener: l, Handler: api, Log: log})
package server

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http"
	"sync"
	"time"

	"github.com/VictoriaMetrics/metrics"

	"github.com/motcua/motcua/engine"
)

// Config configures a server.
type Config struct {
	// Engine runs its background work for as long as the server runs.
	Engine *engine.Engine
	// Handler serves everything except health and metrics.
	Handler http.Handler
	// Listener accepts the connections. Run closes it.
	Listener net.Listener
	// Certificate and Key are PEM files for HTTPS. Without them the server uses HTTP.
	Certificate, Key string
	// Log receives failures, without personal data.
	Log *slog.Logger
	// Backups configures the nightly backups.
	Backups Backups
	// Metrics are added to /metrics, and may be nil.
	Metrics *Metrics
}

// Limits of a request. A handler that needs longer, for papers or feeds, extends them with an
// [http.ResponseController].
const (
	headerTimeout  = 10 * time.Second
	requestTimeout = time.Minute
	idleTimeout    = 2 * time.Minute
	maxHeaderBytes = 64 << 10
)

// shutdownTimeout is how long running requests may take after the server is told to stop.
const shutdownTimeout = 20 * time.Second

// Run serves until ctx ends. It then finishes the running requests and releases the engine's leases.
func Run(ctx context.Context, c Config) error {
	if c.Metrics == nil {
		c.Metrics = NewMetrics()
	}
	s := &http.Server{
		Handler: c.handler(), ErrorLog: slog.NewLogLogger(c.Log.Handler(), slog.LevelWarn),
		ReadHeaderTimeout: headerTimeout, ReadTimeout: requestTimeout, WriteTimeout: requestTimeout,
		IdleTimeout: idleTimeout, MaxHeaderBytes: maxHeaderBytes,
	}

	// Background work outlives the last request, whose command may need it.
	working, stopWork := context.WithCancel(context.WithoutCancel(ctx))
	worked := make(chan error, 1)
	go func() {
		var copying sync.WaitGroup
		copying.Go(func() { c.Backups.run(working, &c) })
		err := c.Engine.Run(working)
		copying.Wait()
		worked <- err
	}()
	served := make(chan error, 1)
	go func() { served <- serve(s, c.Listener, c.Certificate, c.Key) }()

	var err error
	select {
	case err = <-served:
	case <-ctx.Done():
		last, cancel := context.WithTimeout(context.WithoutCancel(ctx), shutdownTimeout)
		if err := s.Shutdown(last); err != nil {
			c.Log.Warn("requests were cut off at the end", "error", err)
			_ = s.Close() // the warning above covers it
		}
		cancel()
		err = <-served
	}
	stopWork()
	return errors.Join(err, <-worked)
}

// serve serves until the server is shut down, which is not an error.
func serve(s *http.Server, l net.Listener, certificate, key string) error {
	var err error
	if certificate != "" {
		err = s.ServeTLS(l, certificate, key)
	} else {
		err = s.Serve(l)
	}
	if errors.Is(err, http.ErrServerClosed) {
		return nil
	}
	return err
}

// Metrics records request durations. It is safe for concurrent use.
type Metrics struct{ set *metrics.Set }

// NewMetrics returns empty metrics.
func NewMetrics() *Metrics { return &Metrics{metrics.NewSet()} }

// Observe records the duration of a request by route and status.
func (m *Metrics) Observe(route string, status int, took time.Duration) {
	m.set.GetOrCreatePrometheusHistogram(fmt.Sprintf(`motcua_http_request_duration_seconds{route=%q,status="%d"}`, route, status)).Update(took.Seconds())
}

// Readiness is the body of /readyz.
type Readiness struct {
	Ready bool `json:"ready"`
	// Behind is the largest number of entries that a reader has yet to process.
	Behind int64 `json:"behind"`
	// Backup is the time of the last verified backup, or null.
	Backup *time.Time `json:"backup"`
	Error  string     `json:"error,omitempty"`
}

// handler adds /healthz, /readyz and /metrics to Handler. They reveal nothing about cases, and a request that comes
// through a proxy reaches only /healthz. Other requests bypass the ServeMux, which would redirect unclean paths before
// Handler saw them.
func (c *Config) handler() http.Handler {
	mux := http.NewServeMux()
	mux.HandleFunc("GET /healthz", func(w http.ResponseWriter, _ *http.Request) { _, _ = io.WriteString(w, "ok\n") })
	mux.HandleFunc("GET /readyz", func(w http.ResponseWriter, r *http.Request) {
		ready := c.readiness(r.Context())
		w.Header().Set("Content-Type", "application/json")
		w.Header().Set("Cache-Control", "no-store")
		if !ready.Ready {
			w.WriteHeader(http.StatusServiceUnavailable)
		}
		_ = json.NewEncoder(w).Encode(ready) // fails only if the client has gone
	})
	mux.HandleFunc("GET /metrics", func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Content-Type", "text/plain; version=0.0.4; charset=utf-8")
		ready := c.readiness(r.Context())
		fmt.Fprintf(w, "motcua_ready %d\nmotcua_behind_entries %d\n", map[bool]int{true: 1}[ready.Ready], ready.Behind)
		if ready.Backup != nil {
			fmt.Fprintf(w, "motcua_backup_timestamp_seconds %d\n", ready.Backup.Unix())
		}
		c.Metrics.set.WritePrometheus(w)
		metrics.WriteProcessMetrics(w)
	})
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		inside := r.Header.Get("X-Forwarded-For") == ""
		if r.URL.Path == "/healthz" || inside && (r.URL.Path == "/readyz" || r.URL.Path == "/metrics") {
			mux.ServeHTTP(w, r)
			return
		}
		c.Handler.ServeHTTP(w, r)
	})
}

// readiness queries the store, as a request would.
func (c *Config) readiness(ctx context.Context) (r Readiness) {
	lags, err := c.Engine.Lags(ctx)
	for _, l := range lags {
		r.Behind = max(r.Behind, l.Behind)
	}
	if last := c.Backups.lastTime(); !last.IsZero() {
		r.Backup = &last
	}
	if err != nil {
		c.Log.Error("the store does not answer", "error", err)
		r.Error = "the store does not answer; see the log"
		return r
	}
	r.Ready = true
	return r
}
