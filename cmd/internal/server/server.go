// Package server runs an engine, its API and its pages in one process, with health checks, metrics, nightly backups
// and a graceful shutdown.
//
//	s, err := server.New(ctx, settings, backend, log)
//	err = s.Run(ctx, listener)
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

	"github.com/motcua/motcua/adapters/console"
	"github.com/motcua/motcua/adapters/httpapi"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/access"
	"github.com/motcua/motcua/engine/i18n"
)

// Server serves an engine.
type Server struct {
	// Engine runs its background work for as long as the server runs.
	Engine *engine.Engine
	// Handler serves everything except health and metrics.
	Handler http.Handler
	// Log receives failures, without personal data.
	Log *slog.Logger

	certificate, key string
	backups          Backups
	durations        *metrics.Set // of requests
}

// New returns a server with the API and the pages. Its feeds end when ctx does.
func New(ctx context.Context, settings Settings, b Backend, log *slog.Logger) (*Server, error) {
	var sessions access.Config
	if settings.Demo { // sessions expire by the simulated clock, which is fast
		sessions = access.Config{Session: demoSession, Idle: demoSession}
	}
	auth, err := access.New(b.Engine, sessions)
	if err != nil {
		return nil, err
	}
	backups := Backups{Folder: settings.Backups, Write: func(ctx context.Context, file string) error { return b.Backup(ctx, file, false) }}
	pages, err := console.New(b.Engine, console.Config{
		Access: auth, Caller: httpapi.Caller, PublicURL: settings.PublicURL, Systems: settings.Systems,
		Export: b.Export, BackUp: backups.beforeConfirm, Demo: settings.Demo, Log: log,
	})
	if err != nil {
		return nil, err
	}
	s := &Server{Engine: b.Engine, Log: log, certificate: settings.Certificate, key: settings.Key, backups: backups, durations: metrics.NewSet()}
	api := httpapi.Config{
		Access: auth, Pages: pages, PublicURL: settings.PublicURL, Log: log, Observe: s.observe,
		Stopping: ctx.Done(), Demo: settings.Demo, Scenarios: console.Scenarios(b.Engine),
	}
	if api.TrustedProxies, err = settings.proxies(); err != nil {
		return nil, err
	}
	if settings.OpenID.Issuer != "" {
		settings.OpenID.Title = i18n.Verbatim(settings.OpenIDTitle)
		api.OpenID = &settings.OpenID
	}
	s.Handler, err = httpapi.New(b.Engine, api)
	return s, err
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

// Run serves until ctx ends. It then finishes the running requests, closes l and releases the engine's leases.
func (s *Server) Run(ctx context.Context, l net.Listener) error {
	if s.durations == nil {
		s.durations = metrics.NewSet()
	}
	web := &http.Server{
		Handler: s.handler(), ErrorLog: slog.NewLogLogger(s.Log.Handler(), slog.LevelWarn),
		ReadHeaderTimeout: headerTimeout, ReadTimeout: requestTimeout, WriteTimeout: requestTimeout,
		IdleTimeout: idleTimeout, MaxHeaderBytes: maxHeaderBytes,
	}

	// Background work outlives the last request, whose command may need it.
	working, stopWork := context.WithCancel(context.WithoutCancel(ctx))
	worked := make(chan error, 1)
	go func() {
		var copying sync.WaitGroup
		copying.Go(func() { s.backups.run(working, s.Engine, s.Log) })
		err := s.Engine.Run(working)
		copying.Wait()
		worked <- err
	}()
	served := make(chan error, 1)
	go func() { served <- serve(web, l, s.certificate, s.key) }()

	var err error
	select {
	case err = <-served:
	case <-ctx.Done():
		last, cancel := context.WithTimeout(context.WithoutCancel(ctx), shutdownTimeout)
		if err := web.Shutdown(last); err != nil {
			s.Log.Warn("requests were cut off by the shutdown", "error", err)
			_ = web.Close() // the warning above covers it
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

// observe records the duration of a request by route and status.
func (s *Server) observe(route string, status int, took time.Duration) {
	s.durations.GetOrCreatePrometheusHistogram(fmt.Sprintf(`motcua_http_request_duration_seconds{route=%q,status="%d"}`, route, status)).Update(took.Seconds())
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
func (s *Server) handler() http.Handler {
	mux := http.NewServeMux()
	mux.HandleFunc("GET /healthz", func(w http.ResponseWriter, _ *http.Request) { _, _ = io.WriteString(w, "ok\n") })
	mux.HandleFunc("GET /readyz", func(w http.ResponseWriter, r *http.Request) {
		ready := s.readiness(r.Context())
		w.Header().Set("Content-Type", "application/json")
		w.Header().Set("Cache-Control", "no-store")
		if !ready.Ready {
			w.WriteHeader(http.StatusServiceUnavailable)
		}
		_ = json.NewEncoder(w).Encode(ready) // fails only if the client has gone
	})
	mux.HandleFunc("GET /metrics", func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Content-Type", "text/plain; version=0.0.4; charset=utf-8")
		ready := s.readiness(r.Context())
		fmt.Fprintf(w, "motcua_ready %d\nmotcua_behind_entries %d\n", map[bool]int{true: 1}[ready.Ready], ready.Behind)
		if ready.Backup != nil {
			fmt.Fprintf(w, "motcua_backup_timestamp_seconds %d\n", ready.Backup.Unix())
		}
		s.durations.WritePrometheus(w)
		metrics.WriteProcessMetrics(w)
	})
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		inside := r.Header.Get("X-Forwarded-For") == ""
		if r.URL.Path == "/healthz" || inside && (r.URL.Path == "/readyz" || r.URL.Path == "/metrics") {
			mux.ServeHTTP(w, r)
			return
		}
		s.Handler.ServeHTTP(w, r)
	})
}

// errStoreDown stands in for the store's own error, which may reveal its address.
var errStoreDown = errors.New("the store is unavailable; see the log")

// readiness queries the store, as a request would.
func (s *Server) readiness(ctx context.Context) (r Readiness) {
	health, err := s.Engine.Health(ctx)
	if err == nil {
		progress, _ := s.Engine.Progress(ctx) // districts that do not answer leave the node ready
		for _, l := range progress.Lags {
			r.Behind = max(r.Behind, l.Behind)
		}
	}
	if last := s.backups.lastTime(); !last.IsZero() {
		r.Backup = &last
	}
	if err != nil {
		s.Log.Error("the store is unavailable", "error", err)
		r.Error = errStoreDown.Error()
		return r
	}
	if health.Hold != nil {
		r.Error = i18n.Textf("%v; chỉnh lại đồng hồ, hoặc nếu đồng hồ đúng thì chạy motcua clock confirm",
			"%v; put the clock right or, if it is right, run motcua clock confirm", health.Hold.Doubt()).EN
		return r
	}
	r.Ready = true
	return r
}
