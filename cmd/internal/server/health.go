package server

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"time"

	"github.com/VictoriaMetrics/metrics"
)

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
