package postgres

import (
	"context"
	"database/sql"
	"encoding/json"
	"errors"
	"fmt"
	"sync"

	"github.com/jmoiron/sqlx"

	"github.com/motcua/motcua/engine/store"
)

// undistributed is a table or function of districts that Citus does not know as one.
type undistributed struct {
	Name    string
	First   bool // the table district, with which all others are colocated
	IsTable bool `db:"is_table"`
}

// notDistributed is the warning about a database that has Citus and does not use it.
var notDistributed = Setting{Name: "motcua.district", Value: "local", Wanted: "distributed",
	Why: reason("có Citus nhưng mọi bảng còn nằm trên máy điều phối; hãy dừng các máy chủ rồi nâng cấp cơ sở dữ liệu",
		"Citus is installed, but all tables are on the coordinator; stop the servers and migrate the database")}

// prepareCitus reports whether the districts are distributed. If the database has Citus, it
// distributes a schema that is new, and what a migration has added to a distributed one. Any other
// needs the mode Migrate, because it may be large and in use.
func prepareCitus(ctx context.Context, c Config, db *sqlx.DB, owner, created bool) (distributed bool, err error) {
	var installed bool
	if err := db.GetContext(ctx, &installed, sqlHasCitus); err != nil || !installed {
		return false, err
	}
	var rest []undistributed
	if err := db.SelectContext(ctx, &rest, sqlUndistributed); err != nil || len(rest) == 0 {
		return true, err
	}
	mayMigrate := owner && c.Mode != ReadOnly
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
	conn, err := newConnector(c.URL, distributionTimeout, "")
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
		default:
			run(fmt.Sprintf(sqlPlanEachTime, o.Name))
			run(sqlDistributeFunction, o.Name)
		}
		if err != nil {
			return fmt.Errorf("distribute %s: %w", o.Name, err)
		}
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

// workerFindings are the settings of workers that are refused or warned of, and the workers that
// did not answer.
type workerFindings struct{ refused, warned, silent []Setting }

// worker is a server of Citus that holds shards.
type worker struct {
	Name string `db:"nodename"`
	Port int    `db:"nodeport"`
}

// checkWorkers applies the rules for a server to every worker, all at once. A worker that does not
// answer is not an error: the districts on the others must be served.
func (s *Store) checkWorkers(ctx context.Context) (found workerFindings, err error) {
	if !s.distributed {
		return found, nil
	}
	var workers []worker
	if err := s.all(ctx, &workers, sqlWorkers); err != nil {
		return found, err
	}
	each := make([]workerFindings, len(workers))
	var wg sync.WaitGroup
	for i, w := range workers {
		wg.Go(func() { each[i] = s.checkWorker(ctx, w) })
	}
	wg.Wait()
	for _, f := range each {
		found = workerFindings{append(found.refused, f.refused...), append(found.warned, f.warned...), append(found.silent, f.silent...)}
	}
	return found, nil
}

func (s *Store) checkWorker(ctx context.Context, w worker) (found workerFindings) {
	host := fmt.Sprintf("%s:%d", w.Name, w.Port)
	asked := s.wall()
	f, err := s.workerFacts(ctx, w)
	if err != nil {
		return workerFindings{silent: []Setting{{Name: host, Value: err.Error(), Wanted: "ok", Alarm: true,
			Why: reason("máy thợ không trả lời, nên các địa phương trên đó không làm việc được", "the worker does not answer, so its districts cannot work")}}}
	}
	f["TimeZone"] = "UTC" // instants travel between the servers with their offsets
	// The worker read its clock at some point during the call.
	now := s.wall()
	if read, ok := f.clock(); ok && read.Before(now) {
		if now = read; read.Before(asked) {
			now = asked
		}
	}
	found.refused, found.warned = f.evaluate(now)
	for i := range found.refused {
		found.refused[i].Name, found.refused[i].Alarm = host+" "+found.refused[i].Name, true
	}
	for i := range found.warned {
		found.warned[i].Name = host + " " + found.warned[i].Name
	}
	return found
}

// workerFacts reads the facts of a worker through the coordinator.
func (s *Store) workerFacts(ctx context.Context, w worker) (f facts, err error) {
	ctx, cancel := context.WithTimeout(ctx, workerTimeout)
	defer cancel()
	var answer struct {
		Success bool
		Result  string
	}
	if err := s.db.GetContext(ctx, &answer, sqlAskWorker, w.Name, w.Port, sqlWorkerFacts); err != nil {
		return nil, err
	}
	if !answer.Success {
		return nil, errors.New(answer.Result)
	}
	err = json.Unmarshal([]byte(answer.Result), &f)
	return f, err
}
