package postgres

import (
	"context"
	"fmt"
	"time"

	"github.com/lib/pq/oid"

	"github.com/motcua/motcua/adapters/internal/sqlstore"
	"github.com/motcua/motcua/engine/store"
)

// Now implements [store.Clock]. A real clock is this machine's, so it costs no round trip. Unless
// Config.Unsafe is set, each new connection of the open store compares it with the server's.
func (s *Store) Now(ctx context.Context) (time.Time, bool, error) {
	if !s.virtual {
		// No statement is sent, so nothing else would notice that the store is closed or that ctx has ended.
		if err := s.checkUsable(ctx); err != nil {
			return time.Time{}, false, err
		}
		return s.wallNow(), false, nil
	}

	// No commit moves the clock's row, because on Citus it lies on another machine. So the virtual time is the
	// later of that row and the latest time that any district has committed.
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
	virtual, err := call[bool](ctx, s, sqlAdvance, sortableInstant(to)) // the zero time moves nothing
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

// makeVirtual gives a database that has no district yet a virtual clock.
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

// wallNow returns the wall clock, truncated to microseconds.
func (s *Store) wallNow() time.Time { return s.wall().UTC().Truncate(time.Microsecond) }

// sweepWait is how long a read waits for sweep bounds to move. They only save work, and a locked
// district must stay readable.
const sweepWait = 500 * time.Millisecond

// moveSweeps implements [sqlstore.Dialect.MoveSweeps]. The SQL function locks the district's row first: a case row that
// moved during a commit would look like a conflict to that commit.
func (s *Store) moveSweeps(ctx context.Context, district string, rows []sqlstore.SweptRow) error {
	if s.readOnly { // the write would be refused, and would fail the read that called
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

	// The write only saves work, so exceeding sweepWait does not fail the read that called. The end of that read's own
	// context does.
	tookTooLong := limited.Err() != nil && ctx.Err() == nil
	if tookTooLong {
		return nil
	}
	return err
}

// sortableInstant converts an instant to a parameter; the zero time sorts before all others.
func sortableInstant(t time.Time) any {
	if t.IsZero() {
		return "-infinity"
	}
	return t
}

// IsElsewhere implements [store.WallClock]. Behind a pooler it compares the server with the pooler.
func (s *Store) IsElsewhere(ctx context.Context) (isElsewhere bool, err error) {
	err = s.get(ctx, &isElsewhere, sqlIsElsewhere)
	return isElsewhere, err
}
