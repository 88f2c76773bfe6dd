package postgres

import (
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/adapters/postgres/pgtest"
)

// later reports on whatever blocks vacuuming on the server now, as if the given time had passed.
func later(t *testing.T, s *Store, by time.Duration) map[string]Setting {
	t.Helper()
	var rows []vacuumBlocker
	if err := s.all(ctx, &rows, sqlHealth); err != nil {
		t.Fatal(err)
	}
	_, met := evaluateBlockers(rows, nil)
	for i := range rows {
		rows[i].Now = rows[i].Now.Add(by)
	}
	found := map[string]Setting{}
	settings, _ := evaluateBlockers(rows, met)
	for _, f := range settings {
		found[f.Name] = f
	}
	return found
}

// Any holder of an old snapshot causes a warning after a minute and an alarm after five.
func TestHealthCheckNamesHoldersOfOldTransactionSnapshots(t *testing.T) {
	pgtest.Start(t) // skips where there is no PostgreSQL
	c, err := pgtest.NewCluster("max_prepared_transactions = 2", "wal_level = logical")
	if errors.Is(err, pgtest.ErrMissing) {
		t.Skip(err)
	}
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	address := c.Address("postgres")
	refusal(t, Config{URL: address, Mode: Create}, "max_prepared_transactions", "2")
	s, err := Open(ctx, Config{URL: address, Mode: Create, Unsafe: true})
	if err != nil {
		t.Fatal(err)
	}
	defer s.Close()
	if found := later(t, s, time.Hour); len(found) > 0 {
		t.Errorf("nothing is held, yet: %v", found)
	}

	other := login(t, address, "")
	conn, err := newConnector(other, readTimeout, "begin isolation level repeatable read; select 1")
	if err != nil {
		t.Fatal(err)
	}
	report, err := conn.Connect(ctx)
	if err != nil {
		t.Fatal(err)
	}
	defer report.Close()
	for _, statement := range []string{"create table t (n int)", "begin; insert into t values (1); prepare transaction 'forgotten'"} {
		if err := pgtest.Exec(address, statement); err != nil {
			t.Fatal(err)
		}
	}
	held := []string{"session", "prepared transaction"}
	for name, want := range map[time.Duration]int{30 * time.Second: 0, 90 * time.Second: 1, 6 * time.Minute: 2} {
		found := later(t, s, name)
		for _, what := range held {
			f, there := found[what]
			if there != (want > 0) || f.Alarm != (want > 1) {
				t.Errorf("%s after %v: %+v", what, name, f)
			}
			if there && (!strings.Contains(f.Text().EN, what) || f.Text().VI == f.Text().EN) {
				t.Errorf("it says %q", f.Text())
			}
		}
	}
	_ = report.Close()
	if err := pgtest.Exec(address, "rollback prepared 'forgotten'"); err != nil {
		t.Fatal(err)
	}
	if err := pgtest.Exec(address, "select pg_create_logical_replication_slot('nobody', 'pgoutput')"); err != nil {
		t.Fatal(err)
	}
	if found := later(t, s, 6*time.Minute); len(found) != 1 || !found["replication slot nobody"].Alarm {
		t.Errorf("a slot that nobody reads: %v", found)
	}
	// A slot has no start time. It is timed from when it was first seen, as long as it does not
	// advance.
	if found, err := s.Health(ctx); err != nil || len(found) > 0 {
		t.Errorf("at once: %v, %v", found, err)
	}
	for key, since := range s.blockersSeen {
		s.blockersSeen[key] = since.Add(-2 * time.Minute)
	}
	if found, err := s.Health(ctx); err != nil || len(found) != 1 || found[0].Alarm {
		t.Errorf("met two minutes ago: %v, %v", found, err)
	}
}

// Health warns if the owner cannot see other users' sessions.
func TestHealthWarnsIfOtherSessionsAreInvisible(t *testing.T) {
	s := fresh(t, false)
	login(t, address(s), "in role motcua_app", "alter function motcua.health owner to $")
	found, err := s.Health(ctx)
	if err != nil || len(found) != 1 || found[0].Name != "pg_read_all_stats" {
		t.Errorf("Health = %v, %v; want only pg_read_all_stats", found, err)
	}
	if w, err := s.Warnings(ctx); err != nil || len(w) == 0 || w[len(w)-1].Name != "pg_read_all_stats" {
		t.Errorf("warnings: %v, %v", w, err)
	}
}

func TestWarningsReportChangedTableFillfactorAndPlannerSettingsOfDatabaseRole(t *testing.T) {
	own := address(fresh(t, false))
	member := login(t, own, "in role motcua_app", "alter role $ set enable_nestloop = off")
	if err := pgtest.Exec(own, "alter table motcua.cases reset (fillfactor); alter table motcua.district set (fillfactor = 100)"); err != nil {
		t.Fatal(err)
	}
	s, err := Open(ctx, Config{URL: member})
	if err != nil {
		t.Fatal(err)
	}
	defer s.Close()
	warnings, err := s.Warnings(ctx)
	if err != nil {
		t.Fatal(err)
	}
	warned := map[string]string{}
	for _, w := range warnings {
		warned[w.Name] = w.Value
	}
	if warned["planner settings of a role"] != "enable_nestloop=off" || warned["settings of motcua.district"] != "fillfactor=100" ||
		strings.Contains(warned["settings of motcua.cases"], "fillfactor") || warned["settings of motcua.cases"] == "" {
		t.Errorf("warned of %v", warned)
	}
	if _, there := warned["settings of motcua.journal"]; there {
		t.Error("the journal is as it was made")
	}
}
