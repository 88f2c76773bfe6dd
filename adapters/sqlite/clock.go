package sqlite

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"time"

	"github.com/motcua/motcua/adapters/internal/sqlstore"
	"github.com/motcua/motcua/engine/store"
)

// Now implements [store.Clock]. Time stands still in a copy that is opened read-only.
func (s *Store) Now(ctx context.Context) (time.Time, bool, error) {
	if s.conn == nil && !s.copy.At.IsZero() {
		return s.copy.At, true, s.checkUsable(ctx)
	}
	if !s.virtual {
		if err := s.checkUsable(ctx); err != nil {
			return time.Time{}, false, err
		}
		return s.wallNow(), false, nil
	}
	return s.Clock(ctx)
}

// Advance implements [store.Clock].
func (s *Store) Advance(ctx context.Context, to time.Time) error {
	return s.write(ctx, func(t *tx) error {
		if !s.virtual {
			return store.ErrNotVirtual
		}
		return t.advanceClock(to)
	})
}

// advanceClock moves a virtual clock forward to an instant. It never moves it back.
func (t *tx) advanceClock(to time.Time) error {
	if !t.s.virtual || to.IsZero() {
		return nil
	}
	_, err := t.exec(sqlAdvanceClock, to.UnixMicro())
	return err
}

// makeVirtual gives a database that has no district yet a virtual clock.
func (s *Store) makeVirtual(ctx context.Context) error {
	return s.write(ctx, func(t *tx) error {
		var now sql.NullInt64
		if found, err := t.get(&now, sqlstore.SQLClock); found || err != nil {
			return err
		}
		var d districtRow
		if found, err := t.get(&d, sqlstore.SQLDistricts); err != nil {
			return err
		} else if found {
			return fmt.Errorf("%w: it already has districts that run on real time", store.ErrNotVirtual)
		}
		_, err := t.exec(sqlNewClock)
		return err
	})
}

// wallNow returns the wall clock, truncated to microseconds.
func (s *Store) wallNow() time.Time { return s.wall().UTC().Truncate(time.Microsecond) }

// moveSweeps implements [sqlstore.Dialect.MoveSweeps] in one short transaction.
func (s *Store) moveSweeps(ctx context.Context, name string, cases []sqlstore.SweptRow) error {
	if s.conn == nil {
		return nil
	}
	return s.write(ctx, func(t *tx) error {
		for i := range cases {
			if _, err := t.exec(sqlMoveSweep, sqlstore.DistrictID(name), cases[i].CaseID.UUID[:], cases[i].Seq); err != nil {
				return err
			}
		}
		return nil
	})
}

// NextSweeps implements [store.Timers].
func (s *Store) NextSweeps(ctx context.Context, sweeps []store.Sweep) ([]time.Time, error) {
	next := make([]time.Time, len(sweeps))
	for i, w := range sweeps {
		var at int64
		err := s.get(ctx, &at, sqlNextSweep, sqlstore.DistrictID(w.District), sortableInstant(w.After.At), w.After.Case[:])
		if errors.Is(err, store.ErrNotFound) {
			continue
		}
		if err != nil {
			return nil, err
		}
		next[i] = time.UnixMicro(at).UTC()
	}
	return next, nil
}
