package server_test

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"html"
	"io"
	"log/slog"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/adapters/postgres"
	"github.com/motcua/motcua/adapters/postgres/pgtest"
	"github.com/motcua/motcua/cmd/internal/server"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/signin"
)

// The tests in this file stop the writes of a real PostgreSQL, and give what the server then reports to promtool. Each
// waits for about half a minute, so they run only under ./test.sh alerts.

// stalled is a running server over a PostgreSQL of its own, with one ward.
type stalled struct {
	*testing.T
	cluster        *pgtest.Cluster
	db             *sql.DB // of the superuser
	url            string
	token, session string
	log            serverLog
}

func startStalled(t *testing.T) *stalled {
	if os.Getenv("MOTCUA_TEST_ALERTS") == "" {
		t.Skip("this test waits for real alerts; run ./test.sh alerts")
	}
	t.Parallel()
	s := &stalled{T: t, cluster: pgtest.OwnCluster(t)}
	address := s.cluster.Address("postgres")
	must(t, pgtest.Exec(address, `create role motcua login; create role motcua_app; grant motcua_app to motcua; grant create on database postgres to motcua`))
	st, err := postgres.Open(t.Context(), postgres.Config{URL: strings.Replace(address, "postgres@", "motcua@", 1), Mode: postgres.Create})
	must(t, err)
	s.db, err = sql.Open("postgres", address)
	must(t, err)
	t.Cleanup(func() { _ = errors.Join(st.Close(), s.db.Close()) })
	s.db.SetMaxIdleConns(0) // the server may be restarted
	eng := openWard(t, engine.Config{Store: st, Language: i18n.VI})
	auth, err := signin.New(eng, signin.Config{})
	must(t, err)
	token, err := auth.Operator(i18n.EN).NewToken(t.Context(), "xa-a", "an", time.Hour)
	must(t, err)
	s.token = token.Secret
	s.session, _, err = auth.StartSession(t.Context(), "xa-a", "ich")
	must(t, err)
	srv, err := server.New(t.Context(), server.Settings{}, server.Backend{Engine: eng, Postgres: st}, slog.New(slog.NewJSONHandler(&s.log, nil)))
	must(t, err)
	s.url = "http://" + run(t, srv)
	return s
}

func (s *stalled) exec(statements ...string) {
	s.Helper()
	for _, statement := range statements {
		_, err := s.db.Exec(statement)
		must(s.T, err)
	}
}

// send makes a request, which must be answered within ten seconds. It sends a body as the clerk's program, and reads a
// page as the administrator.
func (s *stalled) send(path, body string) (*http.Response, string) {
	s.Helper()
	ctx, cancel := context.WithTimeout(s.Context(), 10*time.Second)
	defer cancel()
	r, err := http.NewRequestWithContext(ctx, http.MethodGet, s.url+path, strings.NewReader(body))
	must(s.T, err)
	if r.Header.Set("Accept-Language", "en"); body == "" {
		r.AddCookie(&http.Cookie{Name: "motcua", Value: s.session})
	} else {
		r.Method = http.MethodPost
		r.Header.Set("Authorization", "Bearer "+s.token)
		r.Header.Set("Content-Type", "application/json")
		r.Header.Set("Idempotency-Key", "the only opening")
	}
	response, err := http.DefaultClient.Do(r)
	must(s.T, err)
	defer response.Body.Close()
	text, err := io.ReadAll(response.Body)
	must(s.T, err)
	return response, html.UnescapeString(string(text))
}

// open sends the same opening each time, and reports whether it was acknowledged.
func (s *stalled) open() bool {
	s.Helper()
	response, text := s.send("/api/v1/cases", `{"procedure": "permit", "input": {"unit": "land", "owner": "A", "floors": "2"}}`)
	if response.StatusCode >= 300 && (response.StatusCode != http.StatusServiceUnavailable || response.Header.Get("Retry-After") == "") {
		s.Fatalf("want 503 with Retry-After, got %s %v: %s", response.Status, response.Header, text)
	}
	return response.StatusCode < 300
}

func (s *stalled) wantRefusal() {
	s.Helper()
	if s.open() {
		s.Fatal("an opening was acknowledged")
	}
}

// wantAlert scrapes the server's metrics as Prometheus would, and checks that promtool fires one alert within a minute.
// The log, the page and /readyz must name its cause.
func (s *stalled) wantAlert(what, cause string, staysReady bool) {
	s.Helper()
	series, values, began := regexp.MustCompile(`(?m)^`+regexp.QuoteMeta(gauge(what))+` (\S+)$`), "", time.Now()
	for !strings.Contains(values, "-") {
		time.Sleep(time.Until(began.Add(time.Duration(len(strings.Fields(values))) * 15 * time.Second)))
		if time.Since(began) > 50*time.Second {
			s.Fatalf("%s is %s; the log:\n%s", what, values, &s.log)
		}
		_, text := get(s.T, s.url+"/metrics")
		if m := series.FindStringSubmatch(text); m != nil {
			values += " " + m[1]
		} else {
			values += " _"
		}
	}
	rules, err := filepath.Abs("alerts.yaml")
	must(s.T, err)
	file := filepath.Join(s.TempDir(), "test.yaml")
	must(s.T, os.WriteFile(file, fmt.Appendf(nil, `
rule_files: [%q]
evaluation_interval: 10s
tests:
  - interval: 15s
    input_series: [{series: 'motcua_seconds_left{job="motcua",instance="a",what="%[2]s"}', values: '%[3]s'}]
    alert_rule_test:
      - alertname: MotcuaMustAct
        eval_time: 50s
        exp_alerts:
          - exp_labels: {severity: critical, job: motcua, instance: a, what: %[2]s}
            exp_annotations: {summary: "Somebody must act on %[2]s. The log of a says why, and what to do."}
`, rules, what, strings.TrimSpace(values)), 0o600))
	if out, err := exec.CommandContext(s.Context(), "promtool", "test", "rules", file).CombinedOutput(); err != nil {
		s.Fatalf("promtool: %v: %s", err, out)
	}
	s.Logf("promtool fires MotcuaMustAct for %s, scraped every 15 s as%s", what, values)

	if _, page := s.send("/admin", ""); !strings.Contains(page, cause) || strings.Count(page, "othing can be saved") != 1 {
		s.Errorf("the page does not give %q as the one cause:\n%s", cause, page)
	}
	if status, text := get(s.T, s.url+"/readyz"); (status == http.StatusOK) != staysReady || !staysReady && !strings.Contains(text, cause) {
		s.Errorf("/readyz: %d %s", status, text)
	}
	s.log.await(s.T, cause)
}

// wantRecovery checks that retrying the opening creates exactly one case, and that the alerts about writes end.
func (s *stalled) wantRecovery() {
	s.Helper()
	for deadline := time.Now().Add(time.Minute); ; time.Sleep(200 * time.Millisecond) {
		_, text := get(s.T, s.url+"/metrics")
		if s.open() && strings.Contains(text, "motcua_ready 1") && !strings.Contains(text, `what="write`) {
			break
		} else if time.Now().After(deadline) {
			s.Fatalf("no recovery:\n%.900s", text)
		}
	}
	var cases int
	if must(s.T, s.db.QueryRow(`select count(*) from motcua.cases`).Scan(&cases)); cases != 1 {
		s.Errorf("one opening has made %d cases", cases)
	}
}

func TestStallOfSynchronousStandbyRaisesAlertAndRecovers(t *testing.T) {
	s := startStalled(t)
	standby, err := s.cluster.NewStandby()
	must(t, err)
	defer standby.Close()
	s.exec(`alter system set synchronous_standby_names = '*'`, `select pg_reload_conf()`, `select pg_sleep(0.2)`, `create table confirmed ()`)
	must(t, standby.Freeze()) // it stays connected, as behind a cut cable
	s.wantAlert("write_standby", "synchronous standby does not answer", false)
	s.wantRefusal()
	must(t, standby.Thaw())
	s.wantRecovery()
}

// PostgreSQL shows a commit to everybody once its waiting session is ended, although no standby has it.
func TestStalledCommitAwaitingStandbyIsNotAcknowledgedWhenPostgresSessionIsTerminated(t *testing.T) {
	s := startStalled(t)
	s.exec(`alter system set synchronous_standby_names = '*'`, `select pg_reload_conf()`, `select pg_sleep(0.2)`)
	for cases := 0; cases == 0; must(t, s.db.QueryRow(`select count(*) from motcua.cases`).Scan(&cases)) {
		s.wantRefusal()
		s.exec(`select pg_terminate_backend(pid, 5000) from pg_stat_activity where wait_event = 'SyncRep'`)
	}
	s.wantRefusal()
	s.exec(`alter system reset synchronous_standby_names`, `select pg_reload_conf()`)
	s.wantRecovery()
}

func TestStallOnLockedDistrictRowRaisesAlertAndWritesResumeAfterUnlock(t *testing.T) {
	s := startStalled(t)
	tx, err := s.db.Begin()
	must(t, err)
	_, err = tx.Exec(`select from motcua.district for update`)
	must(t, err)
	s.wantAlert("write_lock", "holds a lock on the district's data", true)
	s.wantRefusal()
	must(t, tx.Rollback())
	s.wantRecovery()
}

// The test replaces the empty files of the journal and of large items with /dev/full, on which every write fails as on
// a full disk.
func TestStallOfFullDiskRaisesAlertAndRecovers(t *testing.T) {
	s := startStalled(t)
	files := make([]string, 2)
	must(t, s.db.QueryRow(`select d || pg_relation_filepath('motcua.journal'), d || pg_relation_filepath(reltoastrelid)
		from pg_class, concat(current_setting('data_directory'), '/') d where oid = 'motcua.item'::regclass`).Scan(&files[0], &files[1]))
	must(t, s.cluster.Stop())
	for _, file := range files {
		must(t, errors.Join(os.Rename(file, file+"-kept"), os.Symlink("/dev/full", file)))
	}
	must(t, s.cluster.Start())
	// No write reaches the disk until the engine has recovered from the restart.
	for deadline := time.Now().Add(time.Minute); !strings.Contains(s.log.String(), "disk is full"); {
		if time.Now().After(deadline) {
			t.Fatalf("no write has reached the disk; the log:\n%s", &s.log)
		}
		s.wantRefusal()
		time.Sleep(200 * time.Millisecond)
	}
	time.Sleep(12 * time.Second) // it lasts without further requests
	s.wantAlert("write_disk", "disk is full", false)
	must(t, s.cluster.Stop())
	for _, file := range files {
		must(t, os.Rename(file+"-kept", file))
	}
	must(t, s.cluster.Start())
	s.wantRecovery()
}
