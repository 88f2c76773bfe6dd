package server

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"net/http"
	"path/filepath"
	"runtime"
	"slices"
	"sync"
	"time"

	"github.com/VictoriaMetrics/metrics"

	"github.com/motcua/motcua/adapters/postgres"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/report"
)

// observe records the duration of a request by route and status.
func (s *Server) observe(route string, status int, took time.Duration) {
	s.durations.GetOrCreatePrometheusHistogram(fmt.Sprintf(`motcua_http_request_duration_seconds{route=%q,status="%d"}`, route, status)).Update(took.Seconds())
}

// serveMetrics answers Prometheus. No metric has a district as a label, so a country has as many series as a ward. What
// cannot be read is left out.
func (s *Server) serveMetrics(w http.ResponseWriter, r *http.Request) {
	w.Header().Set("Content-Type", "text/plain; version=0.0.4; charset=utf-8")
	surveyed := s.survey.start(func(ctx context.Context, w io.Writer) { s.writeSurvey(ctx, exposition{w}) })
	e := exposition{w}
	e.family("motcua_build_info", "gauge", "The version of the program.")
	fmt.Fprintf(w, "motcua_build_info{version=%q,goversion=%q} 1\n", s.backend.Version, runtime.Version())

	ready, health := s.readiness(r.Context())
	e.gauge("motcua_ready", "Whether /readyz succeeds.", number(ready.Ready))
	e.gauge("motcua_clock_held", "Whether the server doubts its clock.", number(health.Hold != nil))
	e.gauge("motcua_behind_entries", "The most entries that a reader of a district has yet to process.", float64(ready.Behind))
	writeWork(e, health)
	if s.backups.Folder != "" {
		e.gauge("motcua_backup_timestamp_seconds", "When the last nightly backup was made, or 0.", float64(max(0, s.backups.lastTime().Unix())))
	}
	if pg := s.backend.Postgres; pg != nil {
		pool := pg.Pool()
		e.gauge("motcua_pool_max_connections", "The size of the pool of connections.", float64(pool.MaxOpenConnections))
		e.gauge("motcua_pool_used_connections", "The connections in use.", float64(pool.InUse))
		e.counter("motcua_pool_wait_seconds_total", "The time spent waiting for a connection.", pool.WaitDuration.Seconds())
	}
	_, _ = w.Write(surveyed()) // fails only if the client has gone
	e.family("motcua_http_request_duration_seconds", "histogram", "The duration of requests, by route and status.")
	s.durations.WritePrometheus(w)
	metrics.WriteProcessMetrics(w)
}

// writeWork writes what the engine remembers of its commits and its background work.
func writeWork(e exposition, h engine.Health) {
	var lag time.Duration
	if !h.OldestTimer.IsZero() {
		lag = max(0, h.Now.Sub(h.OldestTimer))
	}
	e.gauge("motcua_timer_lag_seconds", "How long the oldest timer that is due has waited.", lag.Seconds())
	e.gauge("motcua_districts_unreachable", "The districts that background work cannot read.", float64(len(h.Missing)))
	e.counter("motcua_background_failures_total", "The failures of background work.", float64(h.Failures))
	e.gauge("motcua_webhook_parked_cases", "The cases with an event that a webhook has not accepted.", float64(len(h.Parked)))
	e.counter("motcua_notice_failures_total", "The attempts to send a notice that have failed.", float64(h.FailedNotifications))
	e.family("motcua_commit_duration_seconds", "summary", "The time to commit a batch of commands.")
	metrics.WriteCounterFloat64(e, "motcua_commit_duration_seconds_sum", h.CommitTime.Seconds())
	metrics.WriteCounterFloat64(e, "motcua_commit_duration_seconds_count", float64(h.Commits))
}

// writeSurvey writes the metrics that take time to read, or may hang.
func (s *Server) writeSurvey(ctx context.Context, e exposition) {
	failed := func(what string, err error) bool {
		if err != nil {
			s.Log.Warn("cannot read a metric", "of", what, "error", err)
		}
		return err != nil
	}
	brief, cancel := context.WithTimeout(ctx, attachmentsTimeout)
	defer cancel()
	e.gauge("motcua_papers_up", "Whether the papers can be read, and are those of the database.", number(!failed("papers", admin.CheckAttachments(brief, s.Engine))))
	s.writeDisks(e)
	if pg := s.backend.Postgres; pg != nil {
		if all, synchronous, err := pg.Standbys(ctx); !failed("standbys", err) {
			e.gauge("motcua_postgres_standbys", "The standbys of the database.", float64(all))
			e.gauge("motcua_postgres_synchronous_standbys", "The standbys for which a commit waits.", float64(synchronous))
		}
		if found, err := pg.Health(ctx); !failed("vacuum", err) {
			e.gauge("motcua_postgres_vacuum_blockers", "What has kept dead rows from being removed for five minutes.", alarms(found))
		}
		if found, err := pg.CheckWorkers(ctx); !failed("workers", err) {
			e.gauge("motcua_postgres_worker_faults", "The workers of Citus that do not answer, and the unsafe settings of the others.", alarms(found))
		}
	}
	if totals, err := report.Totals(ctx, s.Engine); !failed("districts", err) {
		e.gauge("motcua_districts", "The districts that answered.", float64(totals.Districts))
		e.gauge("motcua_cases_open", "The open cases of those districts.", float64(totals.Open))
		e.gauge("motcua_cases_overdue", "The open cases in which an office is late.", float64(totals.Overdue))
		e.gauge("motcua_last_loss_timestamp_seconds", "When the database last went back in time, or 0.", float64(max(0, totals.LastLoss.Unix())))
		if !totals.DecidedUntil.IsZero() {
			e.gauge("motcua_calendar_decided_until_timestamp_seconds", "When the first district's decided calendar ends.", float64(totals.DecidedUntil.Unix()))
		}
	}
}

// alarms counts the findings that are alarms.
func alarms(found []postgres.Setting) (n float64) {
	for _, f := range found {
		n += number(f.Alarm)
	}
	return n
}

// writeDisks writes the space of the disks that hold the backend's folders. For a folder that is not created yet, that
// is the disk of its parent.
func (s *Server) writeDisks(e exposition) {
	var free, size string
	for _, use := range slices.Sorted(maps.Keys(s.backend.Folders)) {
		folder := s.backend.Folders[use]
		f, all, err := diskSpace(folder)
		for errors.Is(err, fs.ErrNotExist) && filepath.Dir(folder) != folder {
			folder = filepath.Dir(folder)
			f, all, err = diskSpace(folder)
		}
		if err == nil {
			free += fmt.Sprintf("motcua_disk_free_bytes{folder=%q} %d\n", use, f)
			size += fmt.Sprintf("motcua_disk_size_bytes{folder=%q} %d\n", use, all)
		}
	}
	e.family("motcua_disk_free_bytes", "gauge", "The free space on the disk of a folder.")
	fmt.Fprint(e, free)
	e.family("motcua_disk_size_bytes", "gauge", "The size of the disk of a folder.")
	fmt.Fprint(e, size)
}

// Limits of a survey.
const (
	surveyRest         = 50              // times its duration, so that surveys take 2 % of the time
	surveyMaxRest      = time.Minute     // however long it took
	surveyWait         = 3 * time.Second // of a scrape, which then gets the survey before
	surveyTimeout      = 2 * time.Minute
	attachmentsTimeout = 10 * time.Second
)

// survey holds the costly metrics between scrapes. A ward's are always fresh, and a country's are not read for each
// scrape. The zero value is ready to use.
type survey struct {
	mu      sync.Mutex
	text    []byte
	running chan struct{} // closed when the running survey ends; nil if none runs
	next    time.Time
}

// start begins a survey if one is due, and returns a function that waits briefly and returns the latest text.
func (s *survey) start(write func(context.Context, io.Writer)) (latest func() []byte) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.running == nil && !time.Now().Before(s.next) {
		s.running = make(chan struct{})
		go s.run(write)
	}
	running, patience := s.running, time.After(surveyWait)
	return func() []byte {
		if running != nil {
			select {
			case <-running:
			case <-patience:
			}
		}
		s.mu.Lock()
		defer s.mu.Unlock()
		return s.text
	}
}

func (s *survey) run(write func(context.Context, io.Writer)) {
	ctx, cancel := context.WithTimeout(context.Background(), surveyTimeout)
	defer cancel()
	var text bytes.Buffer
	began := time.Now()
	write(ctx, &text)
	s.mu.Lock()
	defer s.mu.Unlock()
	close(s.running)
	s.text, s.running, s.next = text.Bytes(), nil, time.Now().Add(min(surveyRest*time.Since(began), surveyMaxRest))
}

// exposition writes the text format of Prometheus. Package metrics cannot describe a metric.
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
