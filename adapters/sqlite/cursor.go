package sqlite

import (
	"bytes"
	"context"
	"fmt"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/store"
)

// SetCursor implements [store.Cursors]. A cursor records how far a background task (the reader) has processed a
// district's log. SetCursor moves the reader's cursor in the named district from one position to another. It returns
// [store.ErrConflict] if the cursor is not at the given starting position.
func (s *Store) SetCursor(ctx context.Context, name, reader string, from, to int64) error {
	if err := store.CheckCursor(name, reader, from, to); err != nil {
		return err
	}

	return s.write(ctx, func(t *tx) error {
		district, err := t.district(name)
		if err != nil {
			return err
		}
		return t.moveCursor(district, reader, from, to)
	})
}

// moveCursor does the work of [Store.SetCursor] within t.
func (t *tx) moveCursor(district districtRow, reader string, from, to int64) (err error) {
	var moved int64
	if from == 0 { // a cursor has no row until it is first set
		moved, err = t.exec(sqlNewCursor, district.ID, reader, to)
	} else {
		moved, err = t.exec(sqlSetCursor, district.ID, reader, to, from)
	}
	if err != nil {
		return err
	}

	if moved == 0 {
		return fmt.Errorf("cursor %q of district %q is not at %d: %w", reader, district.Name, from, store.ErrConflict)
	}
	return nil
}

// Lease implements [store.Leases]. A lease is the exclusive right to run a district's background work. Lease acquires
// or renews this right in the named district, for the given owner and duration. It returns [store.ErrFenced] while
// another owner holds the lease.
//
// The result is a fencing token, a number that increases whenever the lease gets a new owner. It lets [Store.Commit]
// reject work from a previous owner.
func (s *Store) Lease(
	ctx context.Context, name string, owner uuid.UUID, lifetime time.Duration,
) (fence int64, err error) {
	if err := store.CheckLease(owner, lifetime); err != nil {
		return 0, err
	}

	err = s.write(ctx, func(t *tx) error {
		district, err := t.district(name)
		if err != nil {
			return err
		}

		now := s.wallNow()
		fence = district.Fence
		if isNewOwner := !bytes.Equal(district.LeaseOwner, owner[:]); isNewOwner {
			if now.Before(district.LeaseUntil.Time) {
				return fmt.Errorf("district %q: %w", name, store.ErrFenced)
			}
			fence++ // Commit now rejects changes that carry the previous owner's token
		}

		_, err = t.exec(sqlTakeLease, district.ID, fence, owner[:], micros(now.Add(lifetime)))
		return err
	})
	if err != nil {
		return 0, err
	}
	return fence, nil
}
