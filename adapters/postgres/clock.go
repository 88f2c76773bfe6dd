package postgres

import (
	"context"
	"fmt"
	"time"

	"github.com/lib/pq/oid"

	"github.com/motcua/motcua/adapters/internal/sqlstore"
	"github.com/motcua/motcua/engine/store"
)

// Now implements [store.Clock]. It returns the current time, and reports whether the database has a virtual clock.
//
// The real time is read from this machine's clock, without a query. Each new connection checks that this clock agrees
// with the server's clock, unless Config.Unsafe is set.
func (s *Store) Now(ctx context.Context) (time.Time, bool, error) {
	if !s.virtual {
		// Check explicitly, because this path sends no query that would fail on a closed store or an ended ctx.
		if err := s.checkUsable(ctx); err != nil {
			return time.Time{}, false, err
		}
		return s.wallNow(), false, nil
	}

	// The virtual time is the later of the stored clock and the time of the latest commit. Commits advance the time
	// without updating the stored clock, because on Citus the clock's row is on another machine.
	advanced, virtual, err := s.Clock(ctx)
	if err != nil {
		return advanced, virtual, err
	}
	var committed sqlstore.Instant
	if err := s.get(ctx, &committed, sqlLatest); err != nil {
		return advanced, virtual, err
	}

	if committed.After(advanced) {
		return committed.Time, virtual, nil
	}
	return advanced, virtual, nil
}

// Advance implements [store.Clock].
func (s *Store) Advance(ctx context.Context, to time.Time) error {
	virtual, err := call[bool](ctx, s, sqlAdvance, sortableInstant(to)) // the zero time leaves the clock unchanged
	if err != nil {
		return err
	}
	if !virtual {
		return store.ErrNotVirtual
	}
	return nil
}

// WallTime implements [store.WallClock].
func (s *Store) WallTime(ctx context.Context) (time.Time, error) {
	var server time.Time
	err := s.get(ctx, &server, sqlWall)
	return server.UTC(), err
}

// makeVirtual switches the database to a virtual clock, which lets tests and simulations control the time. It returns
// an ErrNotVirtual if the database already has districts that use the real time.
func (s *Store) makeVirtual(ctx context.Context) error {
	made, err := call[bool](ctx, s, sqlVirtual)
	if err != nil {
		return err
	}
	if !made {
		return fmt.Errorf("%w: it already has districts that run on real time", store.ErrNotVirtual)
	}
	return nil
}

// wallNow returns this machine's time in UTC, truncated to microseconds.
func (s *Store) wallNow() time.Time { return s.wall().UTC().Truncate(time.Microsecond) }

// sweepWait limits how long a search for due timers waits for moveSweeps, which updates an index to speed up later
// searches. The update needs the district's lock, so without a limit another session that holds the lock would block
// the search.
const sweepWait = 500 * time.Millisecond

// moveSweeps implements [sqlstore.Dialect.MoveSweeps]. It makes searches for due timers skip the given cases until
// their next timers are due.
//
// Those searches use the indexed column sweep_at, which says when to look at a case again. That time may be too early,
// so a search can find cases with nothing due. For each such case, moveSweeps sets the column to the time of the next
// timer.
//
// The update locks the district's row first. Otherwise a concurrent commit would mistake the updated case row for a
// conflict.
func (s *Store) moveSweeps(ctx context.Context, district string, rows []sqlstore.SweptRow) error {
	if s.readOnly { // skip the update, so that the search does not fail with ErrReadOnly
		return nil
	}

	cases := array{elem: oid.T_uuid}
	seqs := array{elem: oid.T_int8}
	for i := range rows {
		cases.id(rows[i].CaseID.UUID)
		seqs.int(rows[i].Seq)
	}

	limited, cancel := context.WithTimeout(ctx, sweepWait)
	defer cancel()
	_, err := call[string](limited, s, sqlMoveSweep, sqlstore.DistrictID(district), cases.bytes(), seqs.bytes())

	// The update is only an optimisation, so do not fail the search if sweepWait runs out. Do fail it if the caller's
	// own context has ended.
	tookTooLong := limited.Err() != nil && ctx.Err() == nil
	if tookTooLong {
		return nil
	}
	return err
}

// sortableInstant converts t to a statement parameter. The zero time becomes "-infinity", so that it sorts before all
// other times.
func sortableInstant(t time.Time) any {
	if t.IsZero() {
		return "-infinity"
	}
	return t
}

// IsElsewhere implements [store.WallClock]. It reports whether the database server is known to run on another machine,
// in which case its clock is an independent check on the local clock. Behind a connection pooler, the answer is about
// the pooler's machine, because the server sees only the pooler's address.
func (s *Store) IsElsewhere(ctx context.Context) (isElsewhere bool, err error) {
	err = s.get(ctx, &isElsewhere, sqlIsElsewhere)
	return isElsewhere, err
}
