package sqlite

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/adapters/internal/sqlstore"
	"github.com/motcua/motcua/engine/store"
)

// Append implements [store.Registers].
func (s *Store) Append(ctx context.Context, name string, expect int64, records []store.RegisterRecord) error {
	if err := store.CheckRegister(name, expect, records); err != nil {
		return err
	}
	return s.write(ctx, func(t *tx) error {
		d, err := t.district(name)
		if errors.Is(err, store.ErrNotFound) && expect == 0 {
			if _, err := t.exec(sqlNewDistrict, sqlstore.DistrictID(name), name); err != nil {
				return err
			}
			d, err = t.district(name)
		} else if errors.Is(err, store.ErrNotFound) {
			err = nil // reported as a conflict below
		}
		if err != nil {
			return err
		}
		if d.RegisterSize != expect {
			return fmt.Errorf("register of %q is at %d, not %d: %w", name, d.RegisterSize, expect, store.ErrConflict)
		}
		last, epoch := d.LastAt.Time, d.EpochAt.Time
		for i := range records {
			r := &records[i]
			if r.At.Before(last) {
				return &store.PastError{District: name, NotBefore: last}
			}
			if last = r.At; r.Kind == store.EpochKind {
				epoch = r.At
			}
			if _, err := t.exec(sqlNewRegister, d.ID, r.Position, r.At.UnixMicro(), r.Kind, r.Hash[:], r.Bytes); err != nil {
				return err
			}
		}
		if _, err := t.exec(sqlGrowRegister, d.ID, expect+int64(len(records)), micros(last), micros(epoch)); err != nil {
			return err
		}
		return t.advanceClock(last)
	})
}

// SetCursor implements [store.Cursors].
func (s *Store) SetCursor(ctx context.Context, name, reader string, from, to int64) error {
	if err := store.CheckCursor(name, reader, from, to); err != nil {
		return err
	}
	return s.write(ctx, func(t *tx) error {
		d, err := t.district(name)
		if err != nil {
			return err
		}
		return t.moveCursor(d, reader, from, to)
	})
}

// moveCursor moves a cursor if it is at from.
func (t *tx) moveCursor(d districtRow, reader string, from, to int64) (err error) {
	var n int64
	if from == 0 {
		n, err = t.exec(sqlNewCursor, d.ID, reader, to)
	} else {
		n, err = t.exec(sqlSetCursor, d.ID, reader, to, from)
	}
	if err != nil {
		return err
	}
	if n == 0 {
		return fmt.Errorf("cursor %q of district %q is not at %d: %w", reader, d.Name, from, store.ErrConflict)
	}
	return nil
}

// PutItems implements [store.Items]. Old values are overwritten, and personal ones leave no copy, as in Erase.
func (s *Store) PutItems(ctx context.Context, district string, items []store.Item) error {
	if err := store.CheckItems(district, items); err != nil || len(items) == 0 {
		return err
	}
	id, erased := sqlstore.DistrictID(district), int64(0)
	err := s.write(ctx, func(t *tx) error {
		isErasure := false
		for _, n := range items {
			removed, err := t.exec(sqlEraseItem, id, n.Kind, n.Name)
			if err != nil {
				return err
			}
			if len(n.Value) > 0 {
				_, err = t.exec(sqlPutItem, id, district, n.Kind, n.Name, n.Value)
			}
			if err != nil {
				return err
			}
			erased += removed
			isErasure = isErasure || removed > 0 && n.IsErasure
		}
		if isErasure {
			return t.clearGaps(false)
		}
		return nil
	})
	if err != nil || erased == 0 {
		return err
	}
	return s.emptyWAL(ctx)
}

// PutDefinitions implements [store.Definitions].
func (s *Store) PutDefinitions(ctx context.Context, ds []store.Definition) error {
	if err := store.CheckDefinitions(ds); err != nil {
		return err
	}
	return s.write(ctx, func(t *tx) error {
		for _, d := range ds {
			var others int
			if _, err := t.get(&others, sqlOtherDefinition, d.Procedure, d.Version, sqlstore.HexBytes(d.RulesHash)); err != nil {
				return err
			}
			if others > 0 {
				return fmt.Errorf("procedure %q, version %s: %w", d.Procedure, d.Version, store.ErrConflict)
			}
			if _, err := t.exec(sqlNewDefinition, d.Procedure, d.Version, sqlstore.HexBytes(d.RulesHash), sqlstore.HexBytes(d.TextsHash), d.Source); err != nil {
				return err
			}
		}
		return nil
	})
}

// Erase implements [store.PrivateValues]. It leaves no copy of the values in the file or its WAL, nor of an item that
// was deleted before.
func (s *Store) Erase(ctx context.Context, name string, id uuid.UUID, names ...string) (int, error) {
	erased := 0
	err := s.write(ctx, func(t *tx) error {
		d := sqlstore.DistrictID(name)
		if len(names) == 0 {
			if _, err := t.exec(sqlEraseSearchValues, d, id[:], ""); err != nil {
				return err
			}
			n, err := t.exec(sqlErase, d, id[:])
			if err != nil {
				return err
			}
			erased = int(n)
		}
		for _, field := range names {
			if _, err := t.exec(sqlEraseSearchValues, d, id[:], field); err != nil {
				return err
			}
			n, err := t.exec(sqlEraseName, d, id[:], field)
			if err != nil {
				return err
			}
			erased += int(n)
		}
		if erased == 0 {
			return nil
		}
		return t.clearGaps(true)
	})
	if err != nil || erased == 0 {
		return 0, err
	}
	return erased, s.emptyWAL(ctx)
}

// SetSecret implements [store.PrivateValues].
func (s *Store) SetSecret(ctx context.Context, name string, secret []byte) error {
	if err := store.CheckSecret(secret); err != nil {
		return err
	}
	return s.write(ctx, func(t *tx) error {
		d, err := t.district(name)
		if err != nil {
			return err
		}
		n, err := t.exec(sqlSetSecret, d.ID, secret)
		if err != nil {
			return err
		}
		if n == 0 {
			return fmt.Errorf("district %q has entries: %w", name, store.ErrConflict)
		}
		return nil
	})
}

// Lease implements [store.Leases].
func (s *Store) Lease(ctx context.Context, name string, owner uuid.UUID, life time.Duration) (fence int64, err error) {
	if err := store.CheckLease(owner, life); err != nil {
		return 0, err
	}
	err = s.write(ctx, func(t *tx) error {
		d, err := t.district(name)
		if err != nil {
			return err
		}
		now := s.wallNow()
		if string(d.LeaseOwner) != string(owner[:]) {
			if now.Before(d.LeaseUntil.Time) {
				return fmt.Errorf("district %q: %w", name, store.ErrFenced)
			}
			d.Fence++
		}
		fence = d.Fence
		_, err = t.exec(sqlTakeLease, d.ID, fence, owner[:], micros(now.Add(life)))
		return err
	})
	if err != nil {
		return 0, err
	}
	return fence, nil
}

// Summarise implements [store.Summaries].
func (s *Store) Summarise(ctx context.Context, name, reader string, from, to int64, rows []store.Summary) error {
	if err := store.CheckSummaries(name, reader, from, to, rows); err != nil {
		return err
	}
	return s.write(ctx, func(t *tx) error {
		d, err := t.district(name)
		if err != nil {
			return err
		}
		if from != to {
			if err := t.moveCursor(d, reader, from, to); err != nil {
				return err
			}
		}
		changes := map[store.Group]store.Count{}
		for i := range rows {
			r := &rows[i]
			var old store.Count
			if _, err := t.get(&old, sqlSummaryCount, d.ID, r.Case[:]); err != nil {
				return err
			}
			n, err := t.exec(sqlSummarise, d.ID, r.Case[:], r.Seq, r.Edition, sqlstore.OrNever(r.RefreshAt).UnixMicro(),
				r.Procedure, r.State, r.Outcome, r.Unit, r.Officer, r.Month,
				sqlstore.OrNever(r.Due).UnixMicro(), micros(r.Late), micros(r.Settled), r.SettledLate, r.Found,
				r.Opened.UnixMicro(), r.Changed.UnixMicro(), r.AwaitsAnswerFrom)
			if err != nil {
				return err
			}
			if n > 0 { // the stored row was not newer
				addCount(changes, r.Group(), r.Count(), 1)
				addCount(changes, old.Group, old, -1)
			}
		}
		return t.tally(d.ID, changes)
	})
}

// summariesStatement implements [sqlstore.Dialect.Summaries]. It names the index to use, because
// the planner has no statistics.
func summariesStatement(q *store.SummaryQuery) string {
	var index string
	switch open := sqlstore.OnlyOpen(q); {
	case open && q.Order == store.ByDue:
		index = "summary_due where outcome = '' and"
	case open:
		index = "summary_late where outcome = '' and"
	case q.Procedure != "":
		index = "summary_procedure where"
	case q.Order == store.ByDue:
		index = "sqlite_autoindex_summary_1 where" // the primary key
	case q.Order == store.ByChange:
		index = "summary_changed where"
	default:
		index = "summary_opened where"
	}
	return strings.Replace(sqlstore.SQLSummaries, "summary where", "summary indexed by "+index, 1)
}

// addCount adds n times c to the count of group g.
func addCount(to map[store.Group]store.Count, g store.Group, c store.Count, n int64) {
	sum := to[g]
	to[g] = store.Count{Cases: sum.Cases + n*c.Cases, Settled: sum.Settled + n*c.Settled, SettledLate: sum.SettledLate + n*c.SettledLate}
}

// tally adds changes, keyed by the finest grouping, to the counts of every stored grouping.
func (t *tx) tally(district int64, changes map[store.Group]store.Count) error {
	for id, by := range store.StoredGroupings {
		sums := map[store.Group]store.Count{}
		for g, c := range changes {
			addCount(sums, by.Reduce(g), c, 1)
		}
		for g, c := range sums {
			if c == (store.Count{}) {
				continue
			}
			if _, err := t.exec(sqlTally, district, id, g.Procedure, g.Month, g.Unit, g.Outcome, g.Found, c.Cases, c.Settled, c.SettledLate); err != nil {
				return err
			}
		}
	}
	return nil
}
