package bench

import (
	"context"
	cryptorand "crypto/rand"
	"database/sql"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/store"
)

// ceiling measures what the database itself allows. It moves copies of the cases with prepared statements, one durable
// commit per move. A move updates the case row and inserts an entry, with the sizes, columns and indexes of the real
// ones. It checks nothing.
type ceiling struct {
	// connect prepares one caller.
	connect func(context.Context) (write ceilingWrite, disconnect func(), err error)
	close   func()

	counter  *writeCounter
	cases    []ceilingCase
	locks    []sync.Mutex // by case, held while the case is moved
	rows     [2]store.Row // the rows that a case alternates between
	entry    store.Record
	position atomic.Int64
}

type ceilingCase struct {
	district int64
	id       uuid.UUID
	seq      int64
}

// ceilingWrite commits the next move of a case.
type ceilingWrite func(ctx context.Context, k *ceilingCase) error

// loadCeiling reads the copied cases from a table. The caller sets connect and close.
func loadCeiling(ctx context.Context, db *sql.DB, table string, counter *writeCounter) (*ceiling, error) {
	rows, err := db.QueryContext(ctx, `select district_id, case_id, seq from `+table)
	if err != nil {
		return nil, err
	}
	defer rows.Close()

	c := &ceiling{counter: counter}
	for rows.Next() {
		var k ceilingCase
		if err := rows.Scan(&k.district, &k.id, &k.seq); err != nil {
			return nil, err
		}
		c.cases = append(c.cases, k)
	}

	c.locks = make([]sync.Mutex, len(c.cases))
	c.position.Store(1 << 40) // positions are unique in a district, so new ones start beyond those that were copied
	return c, rows.Err()
}

// run measures one round. Its entries have the size that the engine has written since the last round.
func (c *ceiling) run(ctx context.Context, callers int, warm, measured time.Duration) (sample, error) {
	if rows, entry, ok := c.counter.typicalTransition(); ok {
		c.rows = rows
		c.entry = entry
	}

	var writes []ceilingWrite
	for range callers {
		write, disconnect, err := c.connect(ctx)
		if err != nil {
			return sample{}, err
		}
		defer disconnect()
		writes = append(writes, write)
	}

	return runLoad(ctx, callers, warm, measured, func(caller int) error { return c.moveRandomCase(ctx, writes[caller]) })
}

// moveRandomCase moves a random case that no other caller is moving.
func (c *ceiling) moveRandomCase(ctx context.Context, write ceilingWrite) error {
	i := rand.IntN(len(c.cases))
	for !c.locks[i].TryLock() {
		i = rand.IntN(len(c.cases))
	}
	defer c.locks[i].Unlock()

	if err := write(ctx, &c.cases[i]); err != nil {
		return fmt.Errorf("the ceiling: %w", err)
	}
	c.cases[i].seq++
	c.counter.commit(nil, 2) // the case row and the entry
	return nil
}

// ceilingTransition holds the values that one move writes.
type ceilingTransition struct {
	row      *store.Row
	at, wake time.Time
	position int64
	command  uuid.UUID
	hash     [32]byte
}

func (c *ceiling) nextTransition(k *ceilingCase) ceilingTransition {
	transition := ceilingTransition{
		row:      &c.rows[(k.seq+1)%2],
		at:       time.Now().UTC(),
		position: c.position.Add(1),
		command:  uuid.Must(uuid.NewV7()),
	}
	transition.wake = transition.at.Add(transition.row.Wake.Sub(transition.row.At))
	_, _ = cryptorand.Read(transition.hash[:]) // as incompressible as a real hash; Read never fails
	return transition
}

// checkMoved takes the result of a statement and fails unless it changed exactly one row.
func checkMoved(result sql.Result, err error) error {
	if err != nil {
		return err
	}

	changed, err := result.RowsAffected()
	if err != nil {
		return errors.Join(fmt.Errorf("a case did not move: %d rows", changed), err)
	}
	if changed != 1 {
		return fmt.Errorf("a case did not move: %d rows", changed)
	}
	return nil
}

// connection is a [sql.Conn], or a [sql.DB] with a single connection.
type connection interface {
	ExecContext(ctx context.Context, statement string, args ...any) (sql.Result, error)
	QueryContext(ctx context.Context, statement string, args ...any) (*sql.Rows, error)
}

func execAll(ctx context.Context, on connection, statements []string) error {
	for _, s := range statements {
		if _, err := on.ExecContext(ctx, s); err != nil {
			return fmt.Errorf("%s: %w", s, err)
		}
	}
	return nil
}

// copySummaries fills a city by copying the summaries of one district to others, with the three tables that the store
// maintains along with them. The schema is "" or ends in a dot, and no name may contain a quote. The query indexes
// returns the names and definitions of the summary table's secondary indexes, which are dropped and rebuilt because
// that is much faster than maintaining them.
func copySummaries(ctx context.Context, on connection, indexes, schema, from string, to []string) error {
	rows, err := on.QueryContext(ctx, indexes)
	if err != nil {
		return err
	}
	var dropIndexes, createIndexes []string
	for rows.Next() {
		var name, definition string
		if err := rows.Scan(&name, &definition); err != nil {
			return errors.Join(err, rows.Close())
		}
		dropIndexes = append(dropIndexes, "drop index "+schema+name)
		createIndexes = append(createIndexes, definition)
	}
	if err := errors.Join(rows.Err(), rows.Close()); err != nil {
		return err
	}

	var copyRows []string
	for _, table := range []string{"summary", "tally", "total", "revision"} {
		copyRows = append(copyRows,
			fmt.Sprintf(`create temp table one_%[2]s as select * from %[1]s%[2]s where district_id = (select district_id from %[1]sdistrict where name = '%[3]s')`, schema, table, from),
			fmt.Sprintf(`alter table one_%s drop column district_id`, table))
		for _, name := range to { // one transaction each, to keep the WAL small
			copyRows = append(copyRows, fmt.Sprintf(`insert into %[1]s%[2]s select d.district_id, o.* from %[1]sdistrict d cross join one_%[2]s o where d.name = '%[3]s'`, schema, table, name))
		}
		copyRows = append(copyRows, `drop table one_`+table)
	}

	return execAll(ctx, on, slices.Concat(dropIndexes, copyRows, createIndexes))
}
