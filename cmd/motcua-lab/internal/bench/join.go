package bench

import (
	"context"
	"database/sql"
	"time"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
)

// SQL for a pretend application that inserts a row of its own in each transition's transaction.
const (
	sqlOwnTable = `create table if not exists bench_payment (case_id text not null, event text not null)`
	sqlOwnRow   = `insert into bench_payment values ($1, $2)`
)

// supportsInTx reports whether the database supports Command.InTx, which runs an application's SQL in a command's
// transaction. The benchmark of that feature is skipped if the result is false, as it is on Citus.
//
// If the database cannot be opened, supportsInTx returns true, so that the benchmark runs and reports the error.
func supportsInTx(ctx context.Context, p database) bool {
	s, pool, err := p.openWithProgram(ctx)
	if err != nil {
		return true
	}
	defer pool.Close()
	defer s.Close()
	return counting(s).CheckJoin() == nil
}

// runInTx is like [fixture.run], but each transition also inserts a row into an application's own table, in the same
// transaction. It measures the engine's throughput for a program that uses Command.InTx.
func (c *fixture) runInTx(ctx context.Context, callers int, warm, measured time.Duration) (sample, error) {
	st, pool, err := c.db.openWithProgram(ctx)
	if err != nil {
		return sample{}, err
	}
	defer pool.Close()
	defer st.Close()
	if _, err := pool.ExecContext(ctx, sqlOwnTable); err != nil {
		return sample{}, err
	}

	transitionInTx := func(ctx context.Context, k *benchCase, cmd engine.Command) error {
		cmd.InTx = func(ctx context.Context, tx *sql.Tx, _ view.EntryRef) error {
			_, err := tx.ExecContext(ctx, sqlOwnRow, k.ref, cmd.Event)
			return err
		}
		return direct(c.engine)(ctx, k, cmd)
	}

	// Give the fixture's long-lived engine the connections that were just opened.
	reconnect(c.store, st)
	return runLoad(ctx, callers, warm, measured, moveRandomCase(ctx, c.cases, transitionInTx))
}

// CheckJoin implements [store.Joiner].
func (c *countingStore) CheckJoin() error { return c.Store.(store.Joiner).CheckJoin() }

// CommitWith implements [store.Joiner]. It passes the change to the wrapped store, runs the c.after hook, and adds the
// commit and its rows to the counts in c.counter.
func (c *countingStore) CommitWith(
	ctx context.Context, change store.Change, first func(context.Context, *sql.Tx) error,
) (store.Outcome, error) {
	out, err := c.Store.(store.Joiner).CommitWith(ctx, change, first)
	c.after()
	changes := []store.Change{change}
	c.counter.commit(changes, rowsOf(changes))
	return out, err
}
