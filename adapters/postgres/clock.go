package postgres

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/lib/pq/oid"

	"github.com/motcua/motcua/adapters/internal/sqlstore"
	"github.com/motcua/motcua/engine/store"
)

// Now implements [store.Clock]. A real clock is this machine's, so it costs no round trip. Every
// new connection compares it with the server's.
func (s *Store) Now(ctx context.Context) (time.Time, bool, error) {
	if !s.virtual {
		if err := s.checkUsable(ctx); err != nil {
			return time.Time{}, false, err
		}
		return s.wallNow(), false, nil
	}
	// No commit moves the clock's row, because on Citus it lies on another machine.
	advanced, virtual, err := s.Clock(ctx)
	if err != nil {
		return advanced, virtual, err
	}
	var committed sqlstore.Instant
	err = s.get(ctx, &committed, sqlLatest)
	if committed.After(advanced) {
		return committed.Time, virtual, err
	}
	return advanced, virtual, err
}

// Advance implements [store.Clock].
func (s *Store) Advance(ctx context.Context, to time.Time) error {
	virtual, err := call[bool](ctx, s, sqlAdvance, sortableInstant(to)) // the zero time moves nothing
	if err != nil {
		return err
	}
	if !virtual {
		err = store.ErrNotVirtual
	}
	return err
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

// moveSweeps implements [sqlstore.Dialect.MoveSweeps]. The function locks the district's row first:
// a case row that moved during a commit would look like a conflict to that commit.
func (s *Store) moveSweeps(ctx context.Context, name string, rows []sqlstore.SweptRow) error {
	if s.readOnly {
		return nil
	}
	cases := array{elem: oid.T_uuid}
	seqs := array{elem: oid.T_int8}
	for i := range rows {
		cases.id(rows[i].CaseID.UUID)
		seqs.int(rows[i].Seq)
	}
	brief, cancel := context.WithTimeout(ctx, sweepWait)
	defer cancel()
	_, err := call[string](brief, s, sqlMoveSweep, sqlstore.DistrictID(name), cases.bytes(), seqs.bytes())
	if brief.Err() != nil && ctx.Err() == nil {
		return nil
	}
	return err
}

// NextSweeps implements [store.Timers].
func (s *Store) NextSweeps(ctx context.Context, sweeps []store.Sweep) ([]time.Time, error) {
	if len(sweeps) == 0 {
		return nil, s.checkUsable(ctx)
	}
	ids := make([]int64, len(sweeps))
	order := make([]int, len(sweeps))
	for i, w := range sweeps {
		ids[i], order[i] = sqlstore.DistrictID(w.District), i
	}
	slices.SortFunc(order, func(a, b int) int { return cmp.Compare(ids[a], ids[b]) })
	districts := array{elem: oid.T_int8}
	marks := array{elem: oid.T_timestamptz}
	cases := array{elem: oid.T_uuid}
	for _, i := range order {
		districts.int(ids[i])
		marks.lowerBound(sweeps[i].After.At)
		cases.blob(sweeps[i].After.Case[:])
	}
	var found []struct {
		N       int64            `db:"n"`
		SweepAt sqlstore.Instant `db:"sweep_at"`
	}
	if err := s.all(ctx, &found, sqlNextSweep, districtIDs{ids[0], districts.bytes()}, marks.bytes(), cases.bytes()); err != nil {
		return nil, err
	}
	next := make([]time.Time, len(sweeps))
	for _, f := range found {
		i := order[f.N-1]
		if f.SweepAt.Invalid {
			return nil, &store.CorruptError{District: sweeps[i].District, Why: sqlstore.InvalidColumn("cases.sweep_at")}
		}
		next[i] = f.SweepAt.Time
	}
	return next, nil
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
