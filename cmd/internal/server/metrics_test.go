package server_test

import (
	"context"
	"log/slog"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/motcua/motcua/adapters/folder"
	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/adapters/postgres"
	"github.com/motcua/motcua/adapters/postgres/pgtest"
	"github.com/motcua/motcua/adapters/render"
	"github.com/motcua/motcua/cmd/internal/server"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/backup"
	"github.com/motcua/motcua/engine/enginetest/testenv"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/procedures"
)

// monitored runs a server with a listener for management, and returns the URLs of both listeners.
func monitored(t *testing.T, b server.Backend) (public, manage string) {
	b.Version, b.Folders = "v1.2.3", map[string]string{"attachments": filepath.Join(t.TempDir(), "not", "yet")}
	b.Backup = func(_ context.Context, file string, _ backup.Options) (render.Backup, error) {
		return render.Backup{}, os.WriteFile(file, nil, 0o600)
	}
	s, err := server.New(t.Context(), server.Settings{Backups: t.TempDir()}, b, slog.New(slog.DiscardHandler))
	must(t, err)
	l, err := net.Listen("tcp", "127.0.0.1:0")
	must(t, err)
	s.Manage, err = net.Listen("tcp", "127.0.0.1:0")
	must(t, err)
	ended := make(chan error)
	go func() { ended <- s.Run(t.Context(), l) }()
	t.Cleanup(func() { must(t, testenv.Receive(t, "the server to stop", ended)) })
	return "http://" + l.Addr().String(), "http://" + s.Manage.Addr().String()
}

// awaitMetric waits until a series has a value within bounds.
func awaitMetric(t *testing.T, manage, series string, least, most float64) {
	t.Helper()
	line := regexp.MustCompile(`(?m)^` + regexp.QuoteMeta(series) + `(?:,.*})? (\S+)$`)
	var found []string
	for deadline := time.Now().Add(time.Minute); time.Now().Before(deadline); time.Sleep(20 * time.Millisecond) {
		_, text := get(t, manage+"/metrics")
		if found = line.FindStringSubmatch(text); found != nil {
			if value, err := strconv.ParseFloat(found[1], 64); err == nil && value >= least && value <= most {
				return
			}
		}
	}
	t.Fatalf("%s is not between %v and %v: %q", series, least, most, found)
}

// gauge returns the series of a kind of alert.
func gauge(what string) string { return `motcua_seconds_left{what="` + what + `"}` }

var dueSeries = regexp.MustCompile(`(?m)^motcua_seconds_left{what="(\w+)"} -`)

// awaitDue waits until exactly the given kinds of alert are due. It ignores the disk, which belongs to the machine.
func awaitDue(t *testing.T, manage string, want ...string) {
	t.Helper()
	var due []string
	for deadline := time.Now().Add(time.Minute); time.Now().Before(deadline); time.Sleep(100 * time.Millisecond) {
		_, text := get(t, manage+"/metrics")
		due = nil
		for _, m := range dueSeries.FindAllStringSubmatch(text, -1) {
			if m[1] != "disk" {
				due = append(due, m[1])
			}
		}
		if slices.Sort(due); slices.Equal(due, want) {
			return
		}
	}
	t.Fatalf("the alerts %q are due, want %q", due, want)
}

// blockedStore commits nothing while it is blocked.
type blockedStore struct {
	*memory.Store
	blocked atomic.Bool
}

func (s *blockedStore) Commit(ctx context.Context, changes []store.Change) ([]store.Outcome, error) {
	if s.blocked.Load() {
		return nil, store.ErrReadOnly
	}
	return s.Store.Commit(ctx, changes)
}

func TestManagementAddressServesMetricsThatTrackCommitsOpenCasesAndAlerts(t *testing.T) {
	const lots = 1e18
	st, dir := &blockedStore{Store: memory.New(memory.Config{Virtual: true})}, t.TempDir()
	eng := openWard(t, engine.Config{Store: st, Attachments: folder.NewAttachments(dir), Poll: 20 * time.Millisecond})
	must(t, admin.MarkAttachments(t.Context(), eng, false))
	public, manage := monitored(t, server.Backend{Engine: eng})
	for _, path := range []string{"/metrics", "/readyz"} {
		if _, body := get(t, public+path); strings.Contains(body, "motcua_ready") || strings.Contains(body, `"ready"`) {
			t.Errorf("%s is served to the public", path)
		}
		if status, _ := get(t, manage+path); status != http.StatusOK {
			t.Errorf("GET %s at the management address = %d, want 200", path, status)
		}
	}
	if status, _ := get(t, manage+"/sign-in"); status != http.StatusNotFound {
		t.Errorf("a page is served for management: %d", status)
	}
	cal, err := procedures.Calendar("vietnam")
	must(t, err)
	undecided := time.Date(cal.Data().Provisional[0], 1, 1, 0, 0, 0, 0, time.UTC).Add(-7 * time.Hour)
	left := undecided.AddDate(0, 0, -30).Sub(time.Date(2026, 11, 16, 2, 0, 0, 0, time.UTC)).Seconds()
	awaitMetric(t, manage, gauge("calendar"), left-1, left)
	awaitMetric(t, manage, `motcua_build_info{version="v1.2.3"`, 1, 1)
	awaitMetric(t, manage, gauge("backup"), 25*3600, 26*3600)

	an := eng.As(view.Identity{District: "xa-a", Officer: "an"})
	for i := range 3 {
		opened, err := an.OpenCase(t.Context(), engine.Opening{Procedure: "permit", Command: engine.Command{
			Input: map[string]any{"unit": "land", "owner": "A", "floors": "2"},
		}})
		if must(t, err); i == 0 {
			_, err = an.Do(t.Context(), opened.Case, engine.Command{Event: "withdraw"})
			must(t, err)
		}
	}
	awaitMetric(t, manage, "motcua_commit_duration_seconds_count", 4, lots)
	// summaries are written only after a delay
	must(t, st.Advance(t.Context(), time.Date(2026, 11, 16, 2, 1, 0, 0, time.UTC)))
	awaitMetric(t, manage, "motcua_cases_open", 2, 2)
	awaitMetric(t, manage, "motcua_cases_overdue", 0, 0)
	awaitDue(t, manage)

	st.blocked.Store(true)
	must(t, st.Advance(t.Context(), time.Date(2026, 12, 16, 2, 0, 0, 0, time.UTC)))
	awaitMetric(t, manage, gauge("timers"), -30*86400, -20*86400)
	awaitMetric(t, manage, gauge("background"), 1, 15*60)
	st.blocked.Store(false)
	awaitDue(t, manage, "calendar")
	awaitMetric(t, manage, "motcua_cases_overdue", 2, 2)

	must(t, os.RemoveAll(dir))
	awaitMetric(t, manage, gauge("attachments"), -lots, 25)

	_, err = backup.BeginEpoch(t.Context(), eng, "xa-a")
	must(t, err)
	awaitMetric(t, manage, gauge("loss"), -lots, -1)
	awaitMetric(t, manage, gauge("approval"), -lots, -1)
}

// Every metric that an alert reads is served, and every alert is tested and explained. ./test.sh alerts runs those tests.
func TestAlertRulesUseOnlyServedMetricsAndAreTestedAndDocumented(t *testing.T) {
	st, err := postgres.Open(t.Context(), postgres.Config{URL: pgtest.Start(t), Mode: postgres.Create})
	must(t, err)
	t.Cleanup(func() { _ = st.Close() })
	public, manage := monitored(t, server.Backend{Engine: openWard(t, engine.Config{Store: st}), Postgres: st})
	get(t, public+"/sign-in")
	awaitMetric(t, manage, "motcua_districts", 1, 1)
	_, served := get(t, manage+"/metrics")
	read := func(name string) string {
		b, err := os.ReadFile(name)
		must(t, err)
		return string(b)
	}
	rules, tests, guide := read("alerts.yaml"), read("alerts_test.yaml"), read("../../motcua/docs/reference/alerts.md")
	for _, metric := range regexp.MustCompile(`\bmotcua_\w+`).FindAllString(rules, -1) {
		if !strings.Contains(served, "\n"+metric+" ") && !strings.Contains(served, "\n"+metric+"{") {
			t.Errorf("%s is not served", metric)
		}
	}
	for _, alert := range regexp.MustCompile(`\bMotcua\w+`).FindAllString(rules, -1) {
		if !strings.Contains(tests, "- alertname: "+alert+"\n") || !strings.Contains(guide, "`"+alert+"`") {
			t.Errorf("%s is not tested, or not explained", alert)
		}
	}
}
