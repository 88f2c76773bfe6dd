package bench

import (
	"context"
	"database/sql"
	"time"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/store"
)

// The statements of the program whose rows commit with its moves.
const (
	sqlOwnTable = `create table if not exists bench_payment (case_id text not null, event text not null)`
	sqlOwnRow   = `insert into bench_payment values ($1, $2)`
)

// canJoin reports whether a database can run Command.InTx, which Citus cannot. It leaves any other failure to runInTx.
func canJoin(ctx context.Context, p database) bool {
	s, pool, err := p.openWithProgram(ctx)
	if err != nil {
		return true
	}
	defer pool.Close()
	defer s.Close()
	return counting(s).CheckJoin() == nil
}

// runInTx measures the engine for one round, as it is used by a program with tables of its own: each move also inserts
// a row of that program, in the move's transaction.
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
		cmd.InTx = func(ctx context.Context, tx *sql.Tx) error {
			_, err := tx.ExecContext(ctx, sqlOwnRow, k.id, cmd.Event)
			return err
		}
		return direct(c.engine)(ctx, k, cmd)
	}

	// The fixture's engine serves every round, and gets the connections of this one.
	reconnect(c.store, st)
	return runLoad(ctx, callers, warm, measured, moveRandomCase(ctx, c.cases, transitionInTx))
}

// CheckJoin implements [store.Joiner].
func (c *countingStore) CheckJoin() error { return c.Store.(store.Joiner).CheckJoin() }

// CommitWith implements [store.Joiner].
func (c *countingStore) CommitWith(
	ctx context.Context, change store.Change, first func(context.Context, *sql.Tx) error,
) (store.Outcome, error) {
	out, err := c.Store.(store.Joiner).CommitWith(ctx, change, first)
	c.after()
	changes := []store.Change{change}
	c.counter.commit(changes, rowsOf(changes))
	return out, err
}
