package server

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"runtime"
	"time"

	"github.com/VictoriaMetrics/metrics"

	"github.com/motcua/motcua/engine/report"
	"github.com/motcua/motcua/engine/view/adminview"
)

// observe adds the duration of an HTTP request to the Prometheus histogram for its route and status.
func (s *Server) observe(route string, status int, took time.Duration) {
	series := fmt.Sprintf(`motcua_http_request_duration_seconds{route=%q,status="%d"}`, route, status)
	s.durations.GetOrCreatePrometheusHistogram(series).Update(took.Seconds())
}

// serveMetrics serves /metrics in the Prometheus text format. No metric is labelled by district, so the number of
// series does not grow with the number of districts. The counts of districts and cases are omitted if they cannot be
// read.
func (s *Server) serveMetrics(w http.ResponseWriter, r *http.Request) {
	// Read the totals concurrently with the alerts, under one shared short deadline.
	brief, cancel := context.WithTimeout(r.Context(), surveyWait)
	defer cancel()
	awaitTotals := s.totals.start(s.readTotals, true)

	w.Header().Set("Content-Type", "text/plain; version=0.0.4; charset=utf-8")
	out := exposition{w}
	out.family("motcua_build_info", "gauge", "The version of the program.")
	fmt.Fprintf(w, "motcua_build_info{version=%q,goversion=%q} 1\n", s.backend.Version, runtime.Version())

	alerts := s.Alerts(brief)
	ready, health := s.readiness(r.Context(), alerts)
	writeAlerts(out, alerts)
	out.gauge("motcua_ready", "Whether /readyz succeeds.", number(ready.Ready))
	out.gauge("motcua_behind_entries", "The largest backlog of any reader of a district's log, in entries.", float64(ready.Behind))
	out.family("motcua_commit_duration_seconds", "summary", "The time to commit a batch of commands.")
	metrics.WriteCounterFloat64(out, "motcua_commit_duration_seconds_sum", health.CommitTime.Seconds())
	metrics.WriteCounterFloat64(out, "motcua_commit_duration_seconds_count", float64(health.Commits))

	if pg := s.backend.Postgres; pg != nil {
		pool := pg.Pool()
		out.gauge("motcua_pool_max_connections", "The maximum size of the database connection pool.", float64(pool.MaxOpenConnections))
		out.gauge("motcua_pool_used_connections", "The connections in use.", float64(pool.InUse))
		out.counter("motcua_pool_wait_seconds_total", "The time spent waiting for a connection.", pool.WaitDuration.Seconds())
	}

	// totals is nil if the latest read failed, or if the first read has not finished yet.
	if totals := awaitTotals(brief); totals != nil {
		out.gauge("motcua_districts", "The districts that responded.", float64(totals.Districts))
		out.gauge("motcua_cases_open", "The open applications in the districts that responded.", float64(totals.Open))
		out.gauge("motcua_cases_overdue", "The open cases in which an office is late.", float64(totals.Overdue))
	}

	out.family("motcua_http_request_duration_seconds", "histogram", "The duration of requests, by route and status.")
	s.durations.WritePrometheus(w)
	metrics.WriteProcessMetrics(w)
}

// writeAlerts writes the gauge motcua_seconds_left, which tells operators how soon they must act on a problem such as
// an expiring certificate. Each kind of alert gets one series, with the value of its most urgent alert. The alerts must
// be sorted with the most urgent first.
func writeAlerts(e exposition, alerts []adminview.Alert) {
	e.family("motcua_seconds_left", "gauge", "The time left until somebody must act. If it is negative, the server log says why and what to do.")
	written := map[string]bool{}
	for _, a := range alerts {
		if !written[a.What] {
			written[a.What] = true
			fmt.Fprintf(e, "motcua_seconds_left{what=%q} %.0f\n", a.What, secondsLeft(a))
		}
	}
}

// readTotals counts the districts and their open and overdue cases, for the metrics. It returns nil on any error. The
// error is dropped because a database failure is already reported as an alert.
func (s *Server) readTotals(ctx context.Context) *report.StoreTotals {
	totals, err := report.Totals(ctx, s.Engine)
	if err != nil {
		return nil
	}
	return &totals
}

// exposition writes metrics in the Prometheus text format. It adds the HELP and TYPE lines, because package metrics has
// no way to give a metric a description.
type exposition struct{ io.Writer }

func (e exposition) family(name, kind, help string) {
	fmt.Fprintf(e, "# HELP %s %s\n# TYPE %[1]s %[3]s\n", name, help, kind)
}

func (e exposition) gauge(name, help string, value float64) {
	e.family(name, "gauge", help)
	metrics.WriteGaugeFloat64(e, name, value)
}

func (e exposition) counter(name, help string, value float64) {
	e.family(name, "counter", help)
	metrics.WriteCounterFloat64(e, name, value)
}

func number(b bool) float64 {
	if b {
		return 1
	}
	return 0
}
