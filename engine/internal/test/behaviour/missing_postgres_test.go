//go:build unix

package behaviour

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"slices"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/motcua/motcua/adapters/postgres"
	"github.com/motcua/motcua/adapters/postgres/pgtest"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/enginetest/testenv"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	. "github.com/motcua/motcua/engine/internal/test/testcity"
	"github.com/motcua/motcua/engine/report"
	"github.com/motcua/motcua/engine/signin"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/procedures"
)

// servedCity is a running engine over PostgreSQL with some wards, which consult nobody.
func servedCity(t *testing.T, address string, wards ...string) *City {
	s, err := postgres.Open(t.Context(), postgres.Config{URL: address, Mode: postgres.Create})
	Must(t, err)
	t.Cleanup(func() { _ = s.Close() })
	c := OpenCity(t, engine.Config{Store: s, Procedures: ProcedureFile, Calendars: procedures.Calendar})
	c.Load(Police)
	c.Load(Ward)
	for _, name := range wards {
		c.Load(wardNamed(name))
	}
	t.Cleanup(StartRun(t, c.Engine))
	return c
}

// pileUp has 60 impatient callers open cases, write notes and list in some wards, until stop is called.
func pileUp(t *testing.T, c *City, wards []string) (stop func()) {
	ctx, cancel := context.WithCancel(t.Context())
	var callers sync.WaitGroup
	for i := range 60 {
		callers.Go(func() {
			for district := wards[i/3%len(wards)]; ctx.Err() == nil; time.Sleep(100 * time.Millisecond) {
				ctx, giveUp := context.WithTimeout(ctx, 300*time.Millisecond)
				switch o := PermitOpening(""); i % 3 {
				case 0:
					o.At = time.Time{}
					_, _ = c.InDistrict(district).OpenCase(ctx, o)
				case 1:
					_ = c.Store.PutItems(ctx, district, []store.Item{{Kind: "test", Name: "n", Value: []byte("v")}})
				default:
					_, _ = c.InDistrict(district).Cases(ctx, view.Query{Limit: 1})
				}
				giveUp()
			}
		})
	}
	return func() {
		cancel()
		testenv.WaitFor(t, "the impatient callers to give up", callers.Wait)
	}
}

// useWard opens a case in a ward, makes a transition, lists cases and searches. It allows each request a second, and
// returns the first error.
func useWard(ctx context.Context, c *City, district string) error {
	clerk, o := c.As(view.Identity{District: district, Officer: "an"}), PermitOpening("")
	o.At = time.Time{}
	var opened engine.Result
	for _, step := range []func(ctx context.Context) error{
		func(ctx context.Context) (err error) { opened, err = clerk.OpenCase(ctx, o); return err },
		func(ctx context.Context) error {
			return ErrOf(clerk.Do(ctx, opened.Number, engine.Command{Event: "claim"}))
		},
		func(ctx context.Context) error {
			return ErrOf(clerk.Cases(ctx, view.Query{Mine: "an", Limit: 5}))
		},
		func(ctx context.Context) error {
			return ErrOf(clerk.InDistrict("").Cases(ctx, view.Query{Text: "tran", Limit: 5}))
		},
		func(ctx context.Context) error { return ErrOf(c.Health(ctx)) },
	} {
		ctx, cancel := context.WithTimeout(ctx, time.Second)
		err := step(ctx)
		isLate := ctx.Err() != nil
		cancel()
		if err != nil && isLate {
			return fmt.Errorf("%w: %w", errLate, err)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

var errLate = errors.New("no answer within a second")

// answersWithinASecond calls useWard on each ward repeatedly for the given duration. It fails the test if a ward
// answers late in tries consecutive attempts, or returns any other error.
func answersWithinASecond(t *testing.T, c *City, during time.Duration, tries int, wards ...string) {
	t.Helper()
	for start, isFirst := time.Now(), true; isFirst || time.Since(start) < during; isFirst = false {
		for _, district := range wards {
			err := useWard(t.Context(), c, district)
			for try := 1; try < tries && errors.Is(err, errLate); try++ {
				err = useWard(t.Context(), c, district)
			}
			if err != nil {
				t.Fatalf("%s, %s after the trouble began: %v", district, time.Since(start), err)
			}
		}
		time.Sleep(200 * time.Millisecond)
	}
}

func TestNodesAnswerTwoWardsWithinOneSecondWhileThirdWardsDatabaseRowIsLocked(t *testing.T) {
	address := pgtest.Start(t)
	c := servedCity(t, address, "locked", "east", "west")
	db, err := sql.Open("postgres", address)
	Must(t, err)
	defer db.Close()
	tx, err := db.Begin()
	Must(t, err)
	Must(t, ErrOf(tx.Exec(`select from motcua.district where name = 'locked' for update`)))
	stop := pileUp(t, c, []string{"locked"})
	defer stop()
	// The lock and its callers persist, so a ward that they block is late at every try. A busy machine delays only some
	// tries.
	const tries = 5
	answersWithinASecond(t, c, 3*time.Second, tries, "east", "west")

	var waiting int
	const query = `select count(*) from pg_locks where not granted and pid in (select pid from pg_stat_activity where datname = current_database())`
	Must(t, db.QueryRow(query).Scan(&waiting))
	if waiting > 3 { // two of its own, and one that tries a batch of several districts
		t.Errorf("%d connections wait for the lock", waiting)
	}
	if doc, err := report.For(c.Operator()).Overview(t.Context(), report.OverviewQuery{}); err != nil || doc.Missing != nil || len(c.Rows("locked")) > 0 {
		t.Errorf("a locked ward can be read, and not written: %v, %d cases, %v", doc.Missing, len(c.Rows("locked")), err)
	}
	stop()
	Must(t, tx.Rollback())
	answersWithinASecond(t, c, 0, tries, "locked")
}

func TestCitusKeepsServingWardsOnHealthyWorkerWhileAnotherIsDown(t *testing.T) {
	for _, how := range []string{"dead", "hung"} {
		t.Run(how, func(t *testing.T) {
			cluster := pgtest.OwnCitus(t)
			var names []string
			for i := range 16 {
				names = append(names, fmt.Sprint("w", i))
			}
			c := servedCity(t, cluster.Address("motcua"), names...)
			listed, err := c.Store.Directory(t.Context())
			Must(t, err)
			var up, down []string
			for _, l := range listed {
				if l.Host == cluster.Workers[0].Host() {
					down = append(down, l.Name)
				} else if slices.Contains(names, l.Name) {
					up = append(up, l.Name)
				}
			}
			answersWithinASecond(t, c, 0, 1, up[:2]...)
			auth, err := signin.New(c.Engine, signin.Config{})
			Must(t, err)
			token, err := auth.Operator(i18n.EN).NewToken(t.Context(), down[len(down)-1], "an", time.Hour)
			Must(t, err)
			if how == "dead" {
				Must(t, cluster.Workers[0].Crash())
			} else {
				freeze(t, cluster.Workers[0])
			}
			defer pileUp(t, c, down)()
			outage := map[string]time.Duration{"dead": 5 * time.Second, "hung": 20 * time.Second} // 20 s outlasts any timeout
			answersWithinASecond(t, c, outage[how], 1, up[:2]...)

			began := time.Now()
			if _, err := auth.AuthenticateToken(t.Context(), token.Secret); !errors.Is(err, errs.ErrUnavailable) || time.Since(began) > time.Second {
				t.Errorf("a request for a ward that is down ends after %s with %v", time.Since(began), err)
			}
			doc, err := report.For(c.Operator()).Overview(t.Context(), report.OverviewQuery{})
			if h, healthErr := c.Health(t.Context()); err != nil || len(doc.Missing) != len(down) || doc.Cases == 0 || !slices.Equal(h.Missing, down) {
				t.Errorf("%v are down; the overview lacks %v, and the loop %v: %v", down, doc.Missing, h.Missing, errors.Join(err, healthErr))
			}
			s, err := postgres.Open(t.Context(), postgres.Config{URL: cluster.Address("motcua")})
			Must(t, err)
			defer s.Close()
			fresh := OpenCity(t, engine.Config{Store: s})
			defer StartRun(t, fresh.Engine)()
			time.Sleep(5 * time.Second)
			answersWithinASecond(t, fresh, time.Second, 1, up[:2]...)
		})
	}
}

func TestCitusDeliversCrossDistrictRequestOnceDespiteOutageOfEitherWorker(t *testing.T) {
	checkStepsThroughOutages(districtsOnTwoWorkers(t))
}

func TestCitusTransfersACaseBetweenWorkers(t *testing.T) {
	checkTransfersThroughAnOutage(districtsOnTwoWorkers(t))
}

// districtsOnTwoWorkers returns a running city on Citus, a district of each worker, and a way to take either down.
func districtsOnTwoWorkers(t *testing.T) (*City, string, string, func(district string) (restore func())) {
	cluster := pgtest.OwnCitus(t)
	c := servedCity(t, cluster.Address("motcua"))
	var names []string
	for i := range 16 { // enough for both workers to get some
		names = append(names, fmt.Sprint("w", i))
		c.Load(officeFile(names[i], "commune"))
	}

	listed, err := c.Store.Directory(t.Context())
	Must(t, err)
	districtOn := map[string]string{} // by host
	for _, district := range listed {
		if slices.Contains(names, district.Name) {
			districtOn[district.Host] = district.Name
		}
	}
	ward, office := districtOn[cluster.Workers[0].Host()], districtOn[cluster.Workers[1].Host()]
	if ward == "" || office == "" {
		t.Fatalf("a worker has no district: %v", districtOn)
	}

	workerOf := map[string]*pgtest.Cluster{ward: cluster.Workers[0], office: cluster.Workers[1]}
	return c, ward, office, func(district string) (restore func()) {
		Must(t, workerOf[district].Crash())
		return func() { Must(t, workerOf[district].Start()) }
	}
}

// freeze stops all processes of a server until the test ends, so that it accepts connections and
// never answers.
func freeze(t *testing.T, server *pgtest.Cluster) {
	db, err := sql.Open("postgres", server.Address("postgres"))
	Must(t, err)
	defer db.Close()
	stop := func(pid int) {
		if syscall.Kill(pid, syscall.SIGSTOP) == nil { // a backend may have ended
			t.Cleanup(func() { _ = syscall.Kill(pid, syscall.SIGCONT) })
		}
	}
	const query = `select split_part(pg_read_file('postmaster.pid'), E'\n', 1)::int union all select pid from pg_stat_activity where pid <> pg_backend_pid()`
	rows, err := db.Query(query)
	Must(t, err)
	defer rows.Close()
	for rows.Next() {
		var pid int
		Must(t, rows.Scan(&pid))
		stop(pid)
	}
	Must(t, rows.Err())
}
