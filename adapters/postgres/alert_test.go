package postgres

import (
	"context"
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/jmoiron/sqlx"

	"github.com/motcua/motcua/adapters/postgres/pgtest"
	"github.com/motcua/motcua/engine/enginetest/testenv"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view/adminview"
)

// The path from each stalled write to a Prometheus alert is tested in cmd/internal/server, by ./test.sh alerts.
func TestAlertsReportsDatabaseProblemsSuchAsHeldDistrictLockWhileStoreIsIdle(t *testing.T) {
	cluster := pgtest.OwnCluster(t)
	db := sqlx.MustOpen("postgres", cluster.Address("postgres"))
	defer db.Close()
	db.MustExec(`create role motcua login; create role motcua_app; grant motcua_app to motcua; grant create on database postgres to motcua`)
	s := connectTo(t, strings.Replace(cluster.Address("postgres"), "postgres@", "motcua@", 1), false)
	enrol(t, s, "d1", "d2")
	first := opening("d2")
	win(t, s, first)
	var ahead time.Duration
	s.wall = func() time.Time { return time.Now().Add(ahead) }
	want := func(kinds ...string) (all []adminview.Alert) {
		t.Helper()
		all, err := s.Alerts(ctx)
		if !slices.EqualFunc(all, kinds, func(a adminview.Alert, kind string) bool { return a.What == kind }) || err != nil {
			t.Fatalf("want %q, got %+v, %v", kinds, all, err)
		}
		return all
	}
	want()

	holder := db.MustBegin()
	holder.MustExec(`select from motcua.district where name = 'd1' for update`)
	early := want("write_lock")[0]
	ahead += 30 * time.Second
	if late := want("write_lock")[0]; early.IsDue() || !late.IsDue() || late.District != "d1" {
		t.Errorf("a lock gives %+v, and half a minute later %+v", early, late)
	}
	must(t, holder.Rollback())

	db.MustExec(`do $$ begin execute format('alter role motcua valid until %L', now() + interval '3 days'); end $$`)
	if a := want("password")[0]; !a.IsDue() {
		t.Errorf("a password with three days left gives %+v", a)
	}
	db.MustExec(`alter role motcua valid until 'infinity'`)

	db.MustExec(`alter system set synchronous_standby_names = '*'`)
	must(t, errors.Join(cluster.Stop(), cluster.Start())) // so that every session has the setting
	want()                                                // this call starts the probe
	testenv.WaitUntil(t, "a probe that waits for the standby", func() bool {
		ahead += probeInterval // a busy machine may cancel a probe before it is sent, so make another one due
		all, err := s.Alerts(ctx)
		must(t, err)
		return len(all) > 0
	})
	want("write_standby")
	brief, cancel := context.WithTimeout(ctx, 300*time.Millisecond)
	defer cancel()
	if _, err := s.Command(brief, "d2", first.Command()); !errors.Is(err, context.DeadlineExceeded) {
		t.Errorf("a repeated command is found with %v, although no standby confirms it", err)
	}

	// PostgreSQL reports success for a commit whose wait is cancelled.
	committed := make(chan error, 1)
	go func() { committed <- failure(s.Commit(ctx, []store.Change{opening("d1")})) }()
	testenv.WaitUntil(t, "the cancelled commit to end", func() bool {
		db.MustExec(`select pg_cancel_backend(pid), pg_sleep(0.02) from pg_stat_activity where wait_event = 'SyncRep'`)
		return len(committed) > 0
	})
	if err := <-committed; !errors.Is(err, store.ErrUnavailable) || !strings.Contains(err.Error(), "cancelled") {
		t.Errorf("a commit that no standby has ends with %v", err)
	}
}
