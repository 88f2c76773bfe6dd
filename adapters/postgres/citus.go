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

// undistributed is a row of sqlUndistributed. It describes a table or SQL function that has yet to be distributed to
// the workers of a Citus cluster.
type undistributed struct {
	Name    string
	First   bool // true for the table "district", with which all other tables are colocated
	IsTable bool `db:"is_table"`
	// IsOfDistrict is true for a table, and for a function whose first parameter is a district id. It is false for
	// other functions, such as the function that reports a server's settings.
	IsOfDistrict bool `db:"of_district"`
}

// notDistributed is the warning for a database that has the Citus extension, but whose tables have not been distributed
// to the workers.
var notDistributed = Setting{
	Name:   "motcua.district",
	Value:  "local",
	Wanted: "distributed",
	Why:    i18n.T("Citus is installed, but the tables have not been distributed to its workers; stop the motcua servers and migrate the database"),
}

// prepareCitus is called when the store is opened. If the database has the Citus extension, it distributes the tables
// and functions from the coordinator to the workers. It reports whether the schema is now distributed.
//
// It changes nothing unless the store is writable and logs in as the schema's owner (isOwner). A schema that was just
// created (isNew) is distributed automatically. An existing schema that is still on the coordinator may be large and in
// use, so it is distributed only in Migrate mode.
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
		// Revoke public access to the functions again, because Citus leaves them executable by everybody on a newly
		// added worker. The statement goes to every worker, so run it only in an explicit migration. Ignore its error,
		// because a worker that is down must not keep the store from opening; Store.Warnings reports such a worker.
		if mayMigrate && config.Mode == Migrate {
			_, _ = db.ExecContext(ctx, sqlRevokeFunctions)
		}
		return true, nil
	}

	// The table "district" is always distributed first. If it is no longer in the list, the schema is partly
	// distributed, as after a migration that added a table. The remaining objects must then follow.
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

// distribute moves the tables that hold district data to the Citus workers, sharded by district. It then distributes
// the SQL functions, so that Citus routes each call to the worker that has the district. The two steps use separate
// transactions, because Citus does not allow both in one.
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

// distributeAll distributes the remaining schema objects of one kind to the Citus workers, in a single transaction. It
// handles the tables if the tables parameter is true, and otherwise the SQL functions. A database lock keeps two
// processes from doing this at once.
func distributeAll(ctx context.Context, db *sqlx.DB, tables bool) error {
	tx, err := db.BeginTxx(ctx, nil)
	if err != nil {
		return err
	}
	defer func() { _ = tx.Rollback() }() // a no-op after Commit

	// Take the lock before listing the objects, because another process may have distributed them in the meantime.
	if _, err := tx.ExecContext(ctx, sqlLockDistribution); err != nil {
		return err
	}
	var remaining []undistributed
	if err := tx.SelectContext(ctx, &remaining, sqlUndistributed); err != nil {
		return err
	}

	// run executes a statement, unless an earlier statement has failed. runErr holds the first error.
	var runErr error
	run := func(statement string, args ...any) {
		if runErr == nil {
			_, runErr = tx.ExecContext(ctx, statement, args...)
		}
	}

	// Skip the validation of function bodies, because a worker would reject a function that refers to a table that
	// exists only on the coordinator.
	if !tables {
		run(sqlSkipBodyChecks)
	}
	for _, object := range remaining {
		switch {
		case object.IsTable != tables:
			// The other call of distributeAll handles this object.
		case object.First:
			run(sqlDistributeTable, object.Name, "none") // colocated with no other table
			run(sqlDropLocalRows, object.Name)           // Citus leaves the copied rows on the coordinator
			// list the existing districts; new ones are listed as they are created
			run(sqlFillDirectory)
		case object.IsTable:
			run(sqlDistributeTable, object.Name, "motcua.district")
			run(sqlDropLocalRows, object.Name)
		case object.IsOfDistrict:
			// Turn off generic plans, for which Citus would keep memory for each statement until the connection ends.
			run(fmt.Sprintf(sqlPlanEachTime, object.Name))
			run(sqlDistributeFunction, object.Name)
		default: // without a district parameter, calls cannot be routed, so only copy the function
			run(sqlCopyFunction, object.Name)
		}
		if runErr != nil {
			return fmt.Errorf("distribute %s: %w", object.Name, runErr)
		}
	}
	// Revoke public access, because Citus leaves the copied functions executable by everybody.
	if !tables {
		run(sqlRevokeFunctions)
	}

	if runErr != nil {
		return runErr
	}
	return tx.Commit()
}

// Directory implements [store.Store]. On Citus, the Host of each listing is the name and port of the worker that has
// the district.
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

// CheckWorkers checks every worker of a Citus cluster, and returns one [Setting] for each problem. It waits at most
// three seconds for the workers to respond. It returns nothing for a database that does not use Citus.
//
// A worker that does not respond or has unsafe settings is an urgent problem, and has Setting.Alarm set. A worker whose
// standbys are all asynchronous gets only a warning.
func (s *Store) CheckWorkers(ctx context.Context) ([]Setting, error) {
	found, err := s.checkWorkers(ctx)
	return slices.Concat(found.refused, found.troubles), err
}

// workerFindings holds the problems found on Citus workers, in three lists:
//
//   - refused: unsafe settings
//   - warned: settings that are only inadvisable
//   - troubles: workers that do not respond, or whose standbys are all asynchronous
type workerFindings struct{ refused, warned, troubles []Setting }

// checkWorkers checks the settings of every Citus worker against the same rules as those of the main server.
//
// The result distinguishes unsafe settings from unresponsive workers. Unsafe settings keep the store from opening. An
// unresponsive worker does not, because the districts on the other workers can still be served.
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

		// Accept any time zone on a worker, because timestamps travel between the servers with their UTC offsets.
		worker := answer.value
		worker["TimeZone"] = "UTC"

		// Do not mistake network delay for clock skew. The worker's clock counts as correct if it shows any time
		// between askedAt and answeredAt. Otherwise, measure the skew from the nearer of the two.
		now, _ := worker.clock() // evaluate reports an unreadable clock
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

// onHost takes the problems found on one Citus worker, and prefixes each Name with that worker's address. alarm says
// whether to mark the problems as urgent. onHost modifies the slice in place and returns it.
func onHost(host string, settings []Setting, alarm bool) []Setting {
	for i := range settings {
		settings[i].Name = host + " " + settings[i].Name
		settings[i].Alarm = alarm
	}
	return settings
}

// workerBlockers asks each Citus worker what is keeping vacuum from removing dead rows, such as a session with an old
// snapshot. It prefixes each blocker's name with the worker's address. Workers that do not respond are skipped.
func (s *Store) workerBlockers(ctx context.Context) ([]vacuumBlocker, error) {
	answers, err := askWorkers[[]vacuumBlocker](ctx, s, sqlWorkerHealth)
	if err != nil {
		return nil, err
	}

	var all []vacuumBlocker
	for _, answer := range answers {
		for _, blocker := range answer.value {
			if blocker.What == "" {
				continue // not a blocker; the query always adds one row without a name
			}
			blocker.What = answer.host + " " + blocker.What
			blocker.Since.NotNull = !blocker.Since.IsZero() // JSON decoding does not set NotNull
			all = append(all, blocker)
		}
	}
	return all, nil
}

// workerAnswer is the result of running a statement on one Citus worker. The value is valid only if err is nil.
type workerAnswer[T any] struct {
	host  string
	value T
	err   error
}

// askWorkers runs a statement on all Citus workers concurrently, and returns one answer per worker. The statement must
// select a single JSON value, which is decoded into T. There are no answers if the database does not use Citus.
//
// It returns an error only if the workers cannot be listed. A worker's own failure or timeout is reported in its
// answer.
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

// workerAddress is the network address of a Citus worker, as selected by sqlWorkers.
type workerAddress struct {
	Name string `db:"nodename"`
	Port int    `db:"nodeport"`
}

func (w workerAddress) String() string { return fmt.Sprintf("%s:%d", w.Name, w.Port) }

// askWorker runs a statement on one Citus worker, through the coordinator. The statement must select a single JSON
// value, which is decoded into dest. If the worker timed out within the last workerTimeout, askWorker fails
// immediately.
func (s *Store) askWorker(ctx context.Context, worker workerAddress, statement string, dest any) error {
	// A health check sends several statements, and should not wait for a hung worker each time.
	host := worker.String()
	hungAt, hasHung := s.hungWorkers.Load(host)
	if hasHung && time.Since(hungAt.(time.Time)) < workerTimeout {
		return context.DeadlineExceeded
	}

	var reply struct {
		Success bool
		Result  string // the JSON value, or an error message if Success is false
	}
	if err := s.db.GetContext(ctx, &reply, sqlAskWorker, worker.Name, worker.Port, statement); err != nil {
		// Remember the worker as hung only if ctx ended while the worker was being asked. A quick failure is cheap to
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
