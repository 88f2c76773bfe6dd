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
var notDistributed = Setting{
	Name:   "motcua.district",
	Value:  "local",
	Wanted: "distributed",
	Why:    i18n.T("Citus is installed, but all tables are on the coordinator; stop the servers and migrate the database"),
}

// prepareCitus reports whether the districts are distributed. If the database has Citus, an owner that is not read-only
// distributes a schema that is new, and what a migration has added to a distributed one. Any other schema needs the
// mode Migrate, because it may be large and in use.
func prepareCitus(ctx context.Context, config Config, db *sqlx.DB, isOwner, isNew bool) (distributed bool, err error) {
	var installed bool
	if err := db.GetContext(ctx, &installed, sqlHasCitus); err != nil {
		return false, err
	}
	if !installed {
		return false, nil
	}

	var remaining []undistributed
	if err := db.SelectContext(ctx, &remaining, sqlUndistributed); err != nil {
		return false, err
	}

	mayMigrate := isOwner && config.Mode != ReadOnly
	if len(remaining) == 0 {
		// A worker may have been added, where Citus leaves the functions executable by everybody. The statement goes to
		// every worker, so it is kept for an explicit migration. Its error is ignored, because a worker that is down
		// must not keep the store from opening; Store.Warnings reports that worker.
		if mayMigrate && config.Mode == Migrate {
			_, _ = db.ExecContext(ctx, sqlRevokeFunctions)
		}
		return true, nil
	}

	// The table district heads the list until it is distributed. From then on, the schema needs the rest too.
	hasBegun := !remaining[0].First
	mayBegin := mayMigrate && (isNew || config.Mode == Migrate)
	switch {
	case hasBegun && !mayMigrate: // a partly distributed schema counts as a pending migration
		return false, store.ErrOlder
	case hasBegun || mayBegin:
		if err := distribute(ctx, config); err != nil {
			return false, err
		}
		return true, nil
	default: // the tables stay on the coordinator, and Store.Warnings reports notDistributed
		return false, nil
	}
}

// distribute spreads the tables of districts over the workers, with their rows, and lets Citus send
// each function's calls to the worker of its district. Citus allows no transaction that does both.
func distribute(ctx context.Context, config Config) error {
	connector, err := config.connector(distributionTimeout)
	if err != nil {
		return err
	}
	db := sqlx.NewDb(sql.OpenDB(connector), "postgres")
	defer db.Close()

	if _, err := db.ExecContext(ctx, sqlAllowLogin); err != nil {
		return err
	}

	const tables, functions = true, false
	if err := distributeAll(ctx, db, tables); err != nil {
		return err
	}
	return distributeAll(ctx, db, functions)
}

// distributeAll distributes either the tables or the functions, all or none of them. A lock lets
// only one node do so at a time.
func distributeAll(ctx context.Context, db *sqlx.DB, tables bool) error {
	tx, err := db.BeginTxx(ctx, nil)
	if err != nil {
		return err
	}
	defer func() { _ = tx.Rollback() }() // a no-op after Commit

	// Read the list under the lock, because another node may have done the work meanwhile.
	if _, err := tx.ExecContext(ctx, sqlLockDistribution); err != nil {
		return err
	}
	var remaining []undistributed
	if err := tx.SelectContext(ctx, &remaining, sqlUndistributed); err != nil {
		return err
	}

	// run keeps the first error in runErr, and does nothing from then on.
	var runErr error
	run := func(statement string, args ...any) {
		if runErr == nil {
			_, runErr = tx.ExecContext(ctx, statement, args...)
		}
	}

	// A worker would refuse a function that names a table which only the coordinator has.
	if !tables {
		run(sqlSkipBodyChecks)
	}
	for _, object := range remaining {
		switch {
		case object.IsTable != tables:
			// It belongs to the other transaction.
		case object.First:
			run(sqlDistributeTable, object.Name, "none") // colocated with no other table
			run(sqlDropLocalRows, object.Name)           // Citus leaves the copied rows on the coordinator
			run(sqlFillDirectory)                        // Append lists a district only if the tables are distributed
		case object.IsTable:
			run(sqlDistributeTable, object.Name, "motcua.district")
			run(sqlDropLocalRows, object.Name)
		case object.IsOfDistrict:
			// With a generic plan, Citus would keep memory for each of its statements until the connection ends.
			run(fmt.Sprintf(sqlPlanEachTime, object.Name))
			run(sqlDistributeFunction, object.Name)
		default: // a function without a district to route by is only copied to the workers
			run(sqlCopyFunction, object.Name)
		}
		if runErr != nil {
			return fmt.Errorf("distribute %s: %w", object.Name, runErr)
		}
	}
	// Citus leaves the functions that it has copied executable by everybody.
	if !tables {
		run(sqlRevokeFunctions)
	}

	if runErr != nil {
		return runErr
	}
	return tx.Commit()
}

// Directory implements [store.Store]. On Citus the host is a worker's name and port.
func (s *Store) Directory(ctx context.Context) ([]store.Listing, error) {
	if !s.distributed {
		return s.Reader.Directory(ctx)
	}

	var listings []store.Listing
	if err := s.all(ctx, &listings, sqlHosts); err != nil {
		return nil, err
	}
	s.shares.place(listings)
	return listings, nil
}

// CheckWorkers lists, with Alarm, the workers of Citus that do not answer or have unsafe settings,
// and without it those that have standbys but no synchronous one. It waits at most three seconds for
// the workers, and finds nothing in a database on one server.
func (s *Store) CheckWorkers(ctx context.Context) ([]Setting, error) {
	found, err := s.checkWorkers(ctx)
	return slices.Concat(found.refused, found.troubles), err
}

// workerFindings are the settings of workers that are refused, those that only cost speed, and
// whatever else is wrong with them.
type workerFindings struct{ refused, warned, troubles []Setting }

// checkWorkers applies the rules for a server to every worker. One that does not answer is not
// refused, because the districts on the others must be served.
func (s *Store) checkWorkers(ctx context.Context) (workerFindings, error) {
	askedAt := s.wall()
	answers, err := askWorkers[facts](ctx, s, sqlWorkerFacts)
	if err != nil {
		return workerFindings{}, err
	}
	answeredAt := s.wall()

	var found workerFindings
	for _, answer := range answers {
		if answer.err != nil {
			found.troubles = append(found.troubles, Setting{
				Name:   answer.host,
				Value:  answer.err.Error(),
				Wanted: "ok",
				Why:    i18n.T("the Citus worker is not responding, so the districts stored on it are unavailable"),
				Alarm:  true,
			})
			continue
		}

		// A worker may have any time zone, because instants travel between the servers with their offsets.
		worker := answer.value
		worker["TimeZone"] = "UTC"

		// The worker read its clock at some point during the call, so compare it with the nearest such point.
		now, _ := worker.clock() // evaluate refuses a clock that cannot be read
		if now.Before(askedAt) {
			now = askedAt
		} else if now.After(answeredAt) {
			now = answeredAt
		}

		refused, warned := worker.evaluate(now)
		standbyWarnings := serverOf(worker).checkStandbys()
		found.refused = append(found.refused, onHost(answer.host, refused, true)...)
		found.warned = append(found.warned, onHost(answer.host, warned, false)...)
		found.troubles = append(found.troubles, onHost(answer.host, standbyWarnings, false)...)
	}
	return found, nil
}

// onHost puts the name of a worker before those of its settings, and sets their Alarm. It changes settings in place.
func onHost(host string, settings []Setting, alarm bool) []Setting {
	for i := range settings {
		settings[i].Name = host + " " + settings[i].Name
		settings[i].Alarm = alarm
	}
	return settings
}

// workerBlockers returns the rows of health_v4 on the workers that answer.
func (s *Store) workerBlockers(ctx context.Context) ([]vacuumBlocker, error) {
	answers, err := askWorkers[[]vacuumBlocker](ctx, s, sqlWorkerHealth)
	if err != nil {
		return nil, err
	}

	var all []vacuumBlocker
	for _, answer := range answers {
		for _, blocker := range answer.value {
			if blocker.What == "" {
				continue // the row that health_v4 always returns
			}
			blocker.What = answer.host + " " + blocker.What
			blocker.Since.NotNull = !blocker.Since.IsZero() // decoding from JSON does not set it
			all = append(all, blocker)
		}
	}
	return all, nil
}

// workerAnswer is a worker's answer to a statement, or why it gave none.
type workerAnswer[T any] struct {
	host  string
	value T
	err   error
}

// askWorkers has the coordinator send a statement that selects one JSON value to all workers at once. It fails only
// if the workers cannot be listed; the failure of a worker is in its answer. Without Citus there are no answers.
func askWorkers[T any](ctx context.Context, s *Store, statement string) ([]workerAnswer[T], error) {
	if !s.distributed {
		return nil, nil
	}

	var workers []workerAddress
	if err := s.all(ctx, &workers, sqlWorkers); err != nil {
		return nil, err
	}

	ctx, cancel := context.WithTimeout(ctx, workerTimeout)
	defer cancel()

	answers := make([]workerAnswer[T], len(workers))
	var wg sync.WaitGroup
	for i, worker := range workers {
		wg.Go(func() {
			answer := &answers[i]
			answer.host = worker.String()
			answer.err = s.askWorker(ctx, worker, statement, &answer.value)
		})
	}
	wg.Wait()
	return answers, nil
}

// workerAddress is a row of sqlWorkers.
type workerAddress struct {
	Name string `db:"nodename"`
	Port int    `db:"nodeport"`
}

func (w workerAddress) String() string { return fmt.Sprintf("%s:%d", w.Name, w.Port) }

// askWorker has the coordinator send a statement to one worker, and decodes the JSON value that it selects into dest.
func (s *Store) askWorker(ctx context.Context, worker workerAddress, statement string, dest any) error {
	// One check asks several questions, and need not wait for a hung worker at each of them.
	host := worker.String()
	hungAt, hasHung := s.hungWorkers.Load(host)
	if hasHung && time.Since(hungAt.(time.Time)) < workerTimeout {
		return context.DeadlineExceeded
	}

	var reply struct {
		Success bool
		Result  string // the value, or without Success an error message
	}
	if err := s.db.GetContext(ctx, &reply, sqlAskWorker, worker.Name, worker.Port, statement); err != nil {
		// The worker counts as hung only if ctx has ended, normally by its timeout. A quick failure costs nothing to
		// repeat.
		if ctx.Err() != nil {
			s.hungWorkers.Store(host, time.Now())
		}
		return err
	}

	if !reply.Success {
		return errors.New(reply.Result)
	}
	return json.Unmarshal([]byte(reply.Result), dest)
}
