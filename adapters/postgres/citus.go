package postgres

import (
	"context"
	"database/sql"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/jmoiron/sqlx"

	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/store"
)

// undistributed is a table of districts, or a function, that Citus has not put on the workers as it should be.
type undistributed struct {
	Name    string
	First   bool // the table district, with which all others are colocated
	IsTable bool `db:"is_table"`
	// IsOfDistrict is false for a function that each server runs by itself, such as the one that reports its settings.
	IsOfDistrict bool `db:"of_district"`
}

// notDistributed is the warning about a database that has Citus and does not use it.
var notDistributed = Setting{Name: "motcua.district", Value: "local", Wanted: "distributed",
	Why: i18n.T("Citus is installed, but all tables are on the coordinator; stop the servers and migrate the database")}

// prepareCitus reports whether the districts are distributed. If the database has Citus, it
// distributes a schema that is new, and what a migration has added to a distributed one. Any other
// needs the mode Migrate, because it may be large and in use.
func prepareCitus(ctx context.Context, c Config, db *sqlx.DB, owner, created bool) (distributed bool, err error) {
	var installed bool
	if err := db.GetContext(ctx, &installed, sqlHasCitus); err != nil || !installed {
		return false, err
	}
	var rest []undistributed
	if err := db.SelectContext(ctx, &rest, sqlUndistributed); err != nil {
		return true, err
	}
	mayMigrate := owner && c.Mode != ReadOnly
	if len(rest) == 0 {
		if mayMigrate && c.Mode == Migrate { // a worker may have been added
			_, _ = db.ExecContext(ctx, sqlRevokeFunctions) // it fails if one is down, which Store.Warnings reports
		}
		return true, nil
	}
	switch begun := !rest[0].First; {
	case begun && !mayMigrate:
		return false, store.ErrOlder
	case begun, mayMigrate && (created || c.Mode == Migrate):
		return true, distribute(ctx, c)
	}
	return false, nil
}

// distribute spreads the tables of districts over the workers, with their rows, and lets Citus send
// each function's calls to the worker of its district. Citus allows no transaction that does both.
func distribute(ctx context.Context, c Config) error {
	conn, err := c.connector(distributionTimeout)
	if err != nil {
		return err
	}
	db := sqlx.NewDb(sql.OpenDB(conn), "postgres")
	defer db.Close()
	if _, err := db.ExecContext(ctx, sqlAllowLogin); err != nil {
		return err
	}
	if err := distributeAll(ctx, db, true); err != nil {
		return err
	}
	return distributeAll(ctx, db, false)
}

// distributeAll distributes either the tables or the functions, all or none of them. A lock lets
// only one node do so at a time.
func distributeAll(ctx context.Context, db *sqlx.DB, tables bool) error {
	t, err := db.BeginTxx(ctx, nil)
	if err != nil {
		return err
	}
	defer func() { _ = t.Rollback() }() // a no-op after Commit
	if _, err := t.ExecContext(ctx, sqlLockDistribution); err != nil {
		return err
	}
	var rest []undistributed
	if err := t.SelectContext(ctx, &rest, sqlUndistributed); err != nil {
		return err
	}
	run := func(statement string, args ...any) {
		if err == nil {
			_, err = t.ExecContext(ctx, statement, args...)
		}
	}
	if !tables {
		run(sqlSkipBodyChecks)
	}
	for _, o := range rest {
		switch {
		case o.IsTable != tables:
		case o.First:
			run(sqlDistributeTable, o.Name, "none")
			run(sqlDropLocalRows, o.Name)
			run(sqlFillDirectory)
		case o.IsTable:
			run(sqlDistributeTable, o.Name, "motcua.district")
			run(sqlDropLocalRows, o.Name)
		case !o.IsOfDistrict:
			run(sqlCopyFunction, o.Name)
		default:
			run(fmt.Sprintf(sqlPlanEachTime, o.Name))
			run(sqlDistributeFunction, o.Name)
		}
		if err != nil {
			return fmt.Errorf("distribute %s: %w", o.Name, err)
		}
	}
	if !tables {
		run(sqlRevokeFunctions)
	}
	if err != nil {
		return err
	}
	return t.Commit()
}

// Directory implements [store.Store]. On Citus the host is a worker's name and port.
func (s *Store) Directory(ctx context.Context) (all []store.Listing, err error) {
	if !s.distributed {
		return s.Reader.Directory(ctx)
	}
	if err = s.all(ctx, &all, sqlHosts); err == nil {
		s.shares.place(all)
	}
	return all, err
}

// CheckWorkers lists, with Alarm, the workers of Citus that do not answer or have unsafe settings,
// and without it those whose standbys all lag. It takes at most three seconds, and finds nothing in
// a database on one server.
func (s *Store) CheckWorkers(ctx context.Context) ([]Setting, error) {
	found, err := s.checkWorkers(ctx)
	return slices.Concat(found.refused, found.troubles), err
}

// workerFindings are the settings of workers that are refused, those that only cost speed, and
// whatever else is wrong with them.
type workerFindings struct{ refused, warned, troubles []Setting }

// checkWorkers applies the rules for a server to every worker. One that does not answer is not
// refused, because the districts on the others must be served.
func (s *Store) checkWorkers(ctx context.Context) (found workerFindings, err error) {
	asked := s.wall()
	answers, err := askWorkers[facts](ctx, s, sqlWorkerFacts)
	answered := s.wall()
	for _, a := range answers {
		if a.err != nil {
			found.troubles = append(found.troubles, Setting{Name: a.host, Value: a.err.Error(), Wanted: "ok", Alarm: true,
				Why: i18n.T("the worker does not answer, so its districts cannot work")})
			continue
		}
		f := a.value
		f["TimeZone"] = "UTC" // instants travel between the servers with their offsets
		now, _ := f.clock()   // it was read at some point during the call
		if now.Before(asked) {
			now = asked
		} else if now.After(answered) {
			now = answered
		}
		refused, warned := f.evaluate(now)
		found.refused = append(found.refused, onHost(a.host, refused, true)...)
		found.warned = append(found.warned, onHost(a.host, warned, false)...)
		found.troubles = append(found.troubles, onHost(a.host, serverOf(f).checkStandbys(), false)...)
	}
	return found, err
}

// onHost puts the name of a worker before those of its settings.
func onHost(host string, settings []Setting, alarm bool) []Setting {
	for i := range settings {
		settings[i].Name = host + " " + settings[i].Name
		settings[i].Alarm = alarm
	}
	return settings
}

// workerBlockers returns the rows of health_v1 on the workers that answer.
func (s *Store) workerBlockers(ctx context.Context) (all []vacuumBlocker, err error) {
	answers, err := askWorkers[[]vacuumBlocker](ctx, s, sqlWorkerHealth)
	for _, a := range answers {
		for _, b := range a.value {
			if b.What != "" {
				b.What = a.host + " " + b.What
				b.Since.NotNull = !b.Since.IsZero()
				all = append(all, b)
			}
		}
	}
	return all, err
}

// workerAnswer is a worker's answer to a statement, or why it gave none.
type workerAnswer[T any] struct {
	host  string
	value T
	err   error
}

// askWorkers has the coordinator send a statement that selects one JSON value to all workers at once.
func askWorkers[T any](ctx context.Context, s *Store, statement string) ([]workerAnswer[T], error) {
	if !s.distributed {
		return nil, nil
	}
	var workers []struct {
		Name string `db:"nodename"`
		Port int    `db:"nodeport"`
	}
	if err := s.all(ctx, &workers, sqlWorkers); err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(ctx, workerTimeout)
	defer cancel()
	answers := make([]workerAnswer[T], len(workers))
	var wg sync.WaitGroup
	for i, w := range workers {
		wg.Go(func() {
			var got struct {
				Success bool
				Result  string
			}
			a := &answers[i]
			a.host = fmt.Sprintf("%s:%d", w.Name, w.Port)
			if at, ok := s.hungWorkers.Load(a.host); ok && time.Since(at.(time.Time)) < workerTimeout {
				a.err = context.DeadlineExceeded // one check has several questions, and need not wait for each
				return
			}
			switch a.err = s.db.GetContext(ctx, &got, sqlAskWorker, w.Name, w.Port, statement); {
			case a.err != nil && ctx.Err() != nil:
				s.hungWorkers.Store(a.host, time.Now())
			case a.err != nil:
			case !got.Success:
				a.err = errors.New(got.Result)
			default:
				a.err = json.Unmarshal([]byte(got.Result), &a.value)
			}
		})
	}
	wg.Wait()
	return answers, nil
}
