package sqlite

import (
	"context"
	"database/sql"
	"fmt"
	"time"

	"github.com/motcua/motcua/adapters/internal/sqlstore"
	"github.com/motcua/motcua/engine/store"
)

// Now implements [store.Clock]. Time stands still in a copy that is opened read-only.
func (s *Store) Now(ctx context.Context) (now time.Time, virtual bool, err error) {
	if isReadOnlyCopy := s.conn == nil && !s.copy.At.IsZero(); isReadOnlyCopy {
		return s.copy.At, true, s.checkUsable(ctx)
	}
	if s.virtual {
		return s.Clock(ctx)
	}

	if err := s.checkUsable(ctx); err != nil {
		return time.Time{}, false, err
	}
	return s.wallNow(), false, nil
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

// makeVirtual gives a virtual clock to a database that has none. It returns ErrNotVirtual if such a database already
// has a district.
func (s *Store) makeVirtual(ctx context.Context) error {
	return s.write(ctx, func(t *tx) error {
		var now sql.NullInt64
		isVirtual, err := t.get(&now, sqlstore.SQLClock)
		if err != nil {
			return err
		}
		if isVirtual {
			return nil
		}

		// Districts have records in real time, and a clock that can be set by hand would let their deadlines be faked.
		var first districtRow
		hasDistricts, err := t.get(&first, sqlstore.SQLDirectory)
		if err != nil {
			return err
		}
		if hasDistricts {
			return fmt.Errorf("%w: it already has districts that run on real time", store.ErrNotVirtual)
		}

		_, err = t.exec(sqlNewClock)
		return err
	})
}

// wallNow returns the wall clock, truncated to microseconds.
func (s *Store) wallNow() time.Time { return s.wall().UTC().Truncate(time.Microsecond) }

// moveSweeps implements [sqlstore.Dialect.MoveSweeps] in one short transaction.
func (s *Store) moveSweeps(ctx context.Context, name string, cases []sqlstore.SweptRow) error {
	if isReadOnly := s.conn == nil; isReadOnly {
		return nil
	}

	districtID := sqlstore.DistrictID(name)
	return s.write(ctx, func(t *tx) error {
		for i := range cases {
			if _, err := t.exec(sqlMoveSweep, districtID, cases[i].CaseID.UUID[:], cases[i].Seq); err != nil {
				return err
			}
		}
		return nil
	})
}
