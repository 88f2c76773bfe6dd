package bench

import (
	"context"
	cryptorand "crypto/rand"
	"database/sql"
	"errors"
	"fmt"
	"math/rand/v2"
	"sync"
	"sync/atomic"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/store"
)

// ceiling is the baseline that the engine is compared with: it measures how fast the bare database can store
// transitions.
//
// It works on copies of the real tables, with the same columns, indexes and row sizes. For each transition it updates
// the case's row and inserts a journal entry, using prepared statements and one durable commit. It checks no rules.
type ceiling struct {
	// connect returns the write function for one goroutine, and a function that releases its connection.
	connect func(context.Context) (write ceilingWrite, disconnect func(), err error)
	close   func()

	counter  *writeCounter
	cases    []ceilingCase
	locks    []sync.Mutex // one for each case, held while that case is written
	rows     [2]store.Row // the two sets of values that a case's row alternates between
	entry    store.Record
	position atomic.Int64
}

type ceilingCase struct {
	district int64
	id       uuid.UUID
	seq      int64
}

// ceilingWrite commits one transition of case k directly to the database, without the engine.
type ceilingWrite func(ctx context.Context, k *ceilingCase) error

// loadCeiling returns a ceiling, which is a benchmark of the database without the engine. The ceiling works on the
// cases in the named table, which must be a copy of the real cases table. Its commits are counted in counter. The
// caller must set the result's connect and close fields.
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
	c.position.Store(1 << 40) // start far beyond the copied entries, because log positions must be unique in a district
	return c, rows.Err()
}

// run measures how fast the database commits transitions without the engine, for the given number of concurrent
// callers. The two durations are the lengths of the warm-up and of the measurement.
//
// For a fair comparison, each journal entry is as large as the average entry that the engine has recently written.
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

// moveRandomCase commits one transition of a random case, using the given write function. It picks a case that no other
// goroutine is writing.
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
	c.counter.commit(nil, 2) // two rows: the case and the entry
	return nil
}

// ceilingTransition holds the column values for one made-up transition. The baseline benchmark (the ceiling) writes
// these values with plain SQL, to measure the database without the engine.
type ceilingTransition struct {
	row      *store.Row
	at, wake time.Time
	position int64
	command  uuid.UUID
	hash     [32]byte
}

// nextTransition makes up the column values for a case's next transition, so that the transition can be written with
// plain SQL. The values imitate real rows that the engine has written.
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

// checkMoved takes the results of an SQL Exec call, and returns an error unless the statement changed exactly one row.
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

func execAll(ctx context.Context, on *sql.DB, statements []string) error {
	for _, s := range statements {
		if _, err := on.ExecContext(ctx, s); err != nil {
			return fmt.Errorf("%s: %w", s, err)
		}
	}
	return nil
}
