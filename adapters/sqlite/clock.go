package sqlite

import (
	"context"
	"database/sql"
	"fmt"
	"time"

	"github.com/motcua/motcua/adapters/internal/sqlstore"
	"github.com/motcua/motcua/engine/store"
)

// Now implements [store.Clock]. It returns the system time, or the stored time if the database has a virtual clock.
//
// A backup that is opened read-only shows its cases as they were when it was made. Its clock therefore stands still at
// the time of the backup, and is reported as virtual.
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

// Advance implements [store.Clock]. It moves the database's virtual clock forward to the given time. It returns
// [store.ErrNotVirtual] if the database uses real time.
func (s *Store) Advance(ctx context.Context, to time.Time) error {
	return s.write(ctx, func(t *tx) error {
		if !s.virtual {
			return store.ErrNotVirtual
		}
		return t.advanceClock(to)
	})
}

// advanceClock moves the database's virtual clock forward to the given time. It does nothing if the clock is already
// later, if the time is zero, or if the database uses real time.
func (t *tx) advanceClock(to time.Time) error {
	if !t.s.virtual || to.IsZero() {
		return nil
	}
	_, err := t.exec(sqlAdvanceClock, to.UnixMicro())
	return err
}

// makeVirtual switches the database from real time to a virtual clock, unless it already has such a clock. It returns
// [store.ErrNotVirtual] if the database already has a district that runs on real time.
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

		// Refuse to convert a database that is in use, because anyone who can set the clock could fake its deadlines.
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

// wallNow returns the real time in UTC, truncated to the microsecond precision of stored times.
func (s *Store) wallNow() time.Time { return s.wall().UTC().Truncate(time.Microsecond) }

// moveSweeps implements [sqlstore.Dialect.MoveSweeps]. It reschedules cases of the named district whose timers were
// checked but were not due yet. Each case will next be checked when its next timer fires.
//
// A case is skipped if it has changed since it was read. In a read-only store, moveSweeps does nothing.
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
