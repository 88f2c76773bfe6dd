package postgres

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/jackc/pgx/v5/stdlib"

	"github.com/motcua/motcua/adapters/postgres/pgtest"
	"github.com/motcua/motcua/engine/enginetest/testenv"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/store/storetest"
)

func init() { testenv.FixProperties(20) }

// ownPool opens a pool as a program would.
func ownPool(t testing.TB, driver, address string, conns int) *sql.DB {
	t.Helper()
	pool, err := sql.Open(driver, address)
	if err != nil {
		t.Fatal(err)
	}
	pool.SetMaxOpenConns(conns)
	t.Cleanup(func() { _ = pool.Close() })
	return pool
}

// useAndClose opens a store on pool, runs the statements on which drivers differ, and closes the store.
func useAndClose(t *testing.T, pool *sql.DB) {
	s, err := Open(ctx, Config{DB: pool, Mode: Create})
	if err != nil {
		t.Fatal(err)
	}
	item := store.Item{Kind: "k", Name: `a "name", {with} \ NULL`, Value: []byte{0, '"', '\\', 0xff}}
	if err := s.PutItems(ctx, "ward", []store.Item{item}); err != nil {
		t.Fatal(err)
	}
	if got, err := s.Item(ctx, item.Kind, "ward", item.Name); err != nil || string(got) != string(item.Value) {
		t.Errorf("the item came back as %q: %v", got, err)
	}
	checks := storetest.Checks()
	commits := slices.IndexFunc(checks, func(c storetest.Check) bool { return strings.HasPrefix(c.Name, "openings that win") })
	checks[commits].Run(t, s) // a commit sends arrays of every type that a borrowed connection converts
	_, warningsErr := s.Warnings(ctx)
	_, waitErr := s.readStandbyWait(ctx)
	atomicErr := s.Atomically(ctx, func(view store.Store) error { return view.PutItems(ctx, "ward", []store.Item{item}) })
	if err := errors.Join(warningsErr, waitErr, atomicErr, s.CheckServer(ctx), s.Close()); err != nil || pool.Stats().InUse != 0 {
		t.Errorf("%d connections are still in use: %v", pool.Stats().InUse, err)
	}
}

const sqlSession = `select concat_ws(' ', current_user = session_user, current_setting('statement_timeout'), current_setting('TimeZone'))`

func TestCallerSuppliedSQLPoolKeepsItsSessionSettingsAfterClose(t *testing.T) {
	address := address(fresh(t, false))
	if _, err := Open(ctx, Config{DB: ownPool(t, "postgres", address, 3), Mode: Create}); !errors.Is(err, store.ErrInvalid) {
		t.Errorf("a pool that would deadlock: %v", err)
	}
	pool := ownPool(t, "postgres", address+"&timezone=Europe/Berlin", 4)
	useAndClose(t, pool)
	var session string
	if err := pool.QueryRow(sqlSession).Scan(&session); err != nil || session != "t 0 Europe/Berlin" {
		t.Errorf("the session is %q: %v", session, err)
	}
}

func TestReconnectWorksWithCallerSuppliedPoolOfFourConnections(t *testing.T) {
	s, err := Open(ctx, Config{DB: ownPool(t, "postgres", address(fresh(t, false)), 4)})
	if err != nil {
		t.Fatal(err)
	}
	defer s.Close()

	current, err := s.readServer(ctx)
	if err != nil {
		t.Fatal(err)
	}
	if err := s.reconnect(ctx, current); err != nil {
		t.Errorf("reconnecting with a pool of 4 connections: %v", err)
	}
}

// A pgxpool reuses the sessions that database/sql closes, and does not reveal its connection limit.
func TestCallerSuppliedPgxpoolKeepsItsSessionSettingsAfterClose(t *testing.T) {
	config, err := pgxpool.ParseConfig(pgtest.Start(t) + "&pool_max_conns=4")
	if err != nil {
		t.Fatal(err)
	}
	config.AfterConnect = func(ctx context.Context, c *pgx.Conn) error {
		_, err := c.Exec(ctx, "set timezone = 'Europe/Berlin'; set statement_timeout = '7s'")
		return err
	}
	pool, err := pgxpool.NewWithConfig(ctx, config)
	if err != nil {
		t.Fatal(err)
	}
	defer pool.Close()
	useAndClose(t, stdlib.OpenDBFromPool(pool))
	idle := pool.AcquireAllIdle(ctx)
	if len(idle) == 0 {
		t.Error("no connection came back")
	}
	for _, c := range idle {
		var session string
		if err := c.QueryRow(ctx, sqlSession).Scan(&session); err != nil || session != "t 7s Europe/Berlin" {
			t.Errorf("the session is %q: %v", session, err)
		}
		c.Release()
	}
}

func TestUndersizedPgxpoolDoesNotBlockCommitsForLong(t *testing.T) {
	t.Parallel()
	pool, err := pgxpool.New(ctx, pgtest.Start(t)+"&pool_max_conns=4")
	if err != nil {
		t.Fatal(err)
	}
	defer pool.Close()
	s, err := Open(ctx, Config{DB: stdlib.OpenDBFromPool(pool), Mode: Create, Conns: 8})
	if err != nil {
		t.Fatal(err)
	}
	defer s.Close()
	for range 4 {
		conn, err := s.db.Conn(ctx)
		if err != nil {
			t.Fatal(err)
		}
		defer conn.Close()
	}
	limited, cancel := context.WithTimeout(ctx, 4*borrowTimeout)
	defer cancel()
	_, err = s.CommitWith(limited, transition("d1", uuid.Must(uuid.NewV7()), 0), func(context.Context, *sql.Tx) error { return nil })
	if !errors.Is(err, store.ErrUnavailable) || !strings.Contains(err.Error(), "Config.Conns") {
		t.Errorf("the error is %v", err)
	}
}

func TestWarnsIfApplicationTablesWouldBeCreatedInEngineSchema(t *testing.T) {
	address := address(fresh(t, false))
	var log strings.Builder
	defer slog.SetDefault(slog.Default())
	slog.SetDefault(slog.New(slog.NewTextHandler(&log, nil)))
	for path, isWarned := range map[string]bool{"motcua,public": true, "public,motcua": false} {
		log.Reset()
		err := try(Config{DB: ownPool(t, "postgres", address+"&search_path="+path, 4)})
		if err != nil || strings.Contains(log.String(), "search_path") != isWarned {
			t.Errorf("with the path %s: %v, and the log is %q", path, err, log.String())
		}
	}
}

// The whole suite takes some seconds for each driver, so it runs only with the crash tests.
func TestStoreOnCallerSuppliedPoolPassesConformanceSuiteWithBothDriversInCrashTestRun(t *testing.T) {
	if os.Getenv("MOTCUA_CRASH_ROUNDS") == "" {
		t.Skip("runs with ./test.sh crash")
	}
	one := address(fresh(t, false))
	for _, driver := range []string{"postgres", "pgx"} {
		t.Run(driver, func(t *testing.T) {
			storetest.Run(t, func(t testing.TB, virtual bool) store.Store {
				empty(t, one)
				s, err := Open(ctx, Config{DB: ownPool(t, driver, one+"&search_path=public", 16), Virtual: virtual})
				if err != nil {
					t.Fatal(err)
				}
				t.Cleanup(func() { _ = s.Close() })
				return s
			}, storetest.Capabilities{})
		})
	}
}

func TestCommitWithCallbackObeysCallersRowSecurityAndCannotDeleteJournal(t *testing.T) {
	owner := fresh(t, false)
	enrol(t, owner, "d1")
	address := login(t, address(owner), "in role motcua_app", `create table public.payment (tenant text); grant all on public.payment to $;
		alter table public.payment enable row level security; create policy own on public.payment to $ using (tenant = 'd1')`)
	s, err := Open(ctx, Config{DB: ownPool(t, "pgx", address, 8)})
	if err != nil {
		t.Fatal(err)
	}
	defer s.Close()
	for statement, want := range map[string]store.OutcomeKind{
		"insert into payment values ('d1')": store.Won, "insert into payment values ('d2')": store.Failed, "delete from motcua.journal": store.Failed,
	} {
		out, err := s.CommitWith(ctx, transition("d1", uuid.Must(uuid.NewV7()), 0), func(ctx context.Context, tx *sql.Tx) error {
			_, err := tx.ExecContext(ctx, statement)
			return err
		})
		if err != nil || out.Kind != want {
			t.Errorf("CommitWith(%q) = %v (%v), %v; want %v", statement, out.Kind, out.Err, err, want)
		}
	}
	if byDistrict(s); !errors.Is(s.CheckJoin(), store.ErrInvalid) {
		t.Error("a store that writes as on Citus would join")
	}
}

func TestBusyDistrictIsNotReportedAsLostConnection(t *testing.T) {
	if isLost(fmt.Errorf("%w: lock timeout", errOneDistrictBusy)) {
		t.Error("the idle connections would be closed")
	}
}
