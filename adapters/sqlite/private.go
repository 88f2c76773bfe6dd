package sqlite

import (
	"context"
	"fmt"

	"github.com/google/uuid"

	"github.com/motcua/motcua/adapters/internal/sqlstore"
	"github.com/motcua/motcua/engine/store"
)

// Erase implements [store.PrivateValues].
//
// SQLite may leave copies of deleted data in the file and its write-ahead log (WAL), so Erase clears those too. The WAL
// is emptied after the commit, so if that fails, Erase returns both the count and the error. Inside [Store.Atomically],
// the cleanup is deferred to the end of the transaction.
func (s *Store) Erase(ctx context.Context, name string, id uuid.UUID, first, last int64, names ...string) (int, error) {
	var erased int64
	err := s.write(ctx, func(t *tx) (err error) {
		erased, err = t.deletePrivate(sqlstore.DistrictID(name), id, first, last, names)
		if err != nil {
			return err
		}
		// Skip the cleanup if nothing was erased, because it blocks other writers.
		if erased == 0 {
			return nil
		}
		// Also clean the table of key-value items, which holds officers' drafts of forms. An earlier draft may have
		// quoted the erased values, and copies of it may remain because saving a draft skips this cleanup.
		return t.clearGaps(itemAndPrivatePages)
	})
	if err != nil {
		return 0, err
	}

	if erased == 0 {
		return 0, nil
	}
	return int(erased), s.emptyWAL(ctx)
}

// deletePrivate deletes the personal values of the entries first to last of a case, and returns how many it deleted.
// If any names are given, only values with those names are deleted.
//
// The extra rows that make a value searchable are deleted too, but are not counted.
func (t *tx) deletePrivate(districtID int64, id uuid.UUID, first, last int64, names []string) (int64, error) {
	if len(names) == 0 {
		// For this statement, "" matches every name.
		if _, err := t.exec(sqlEraseSearchValues, districtID, id[:], first, last, ""); err != nil {
			return 0, err
		}
		return t.exec(sqlErase, districtID, id[:], first, last)
	}

	var total int64
	for _, name := range names {
		if _, err := t.exec(sqlEraseSearchValues, districtID, id[:], first, last, name); err != nil {
			return 0, err
		}
		deleted, err := t.exec(sqlEraseName, districtID, id[:], first, last, name)
		if err != nil {
			return 0, err
		}
		total += deleted
	}
	return total, nil
}

// SetSecret implements [store.PrivateValues]. It replaces the named district's secret key, from which the look-up codes
// on applicants' receipts are derived. It is used when a district is copied from another database, so that existing
// codes stay valid. It returns [store.ErrConflict] if the district already has journal entries.
func (s *Store) SetSecret(ctx context.Context, name string, secret []byte) error {
	if err := store.CheckSecret(secret); err != nil {
		return err
	}

	return s.write(ctx, func(t *tx) error {
		district, err := t.district(name)
		if err != nil {
			return err
		}

		updated, err := t.exec(sqlSetSecret, district.ID, secret)
		if err != nil {
			return err
		}
		// The statement updates nothing if the district has entries. The look-up codes on receipts and the pseudonyms
		// of applicants are derived from the secret, so a new secret would invalidate those of existing cases.
		if updated == 0 {
			return fmt.Errorf("district %q has entries: %w", name, store.ErrConflict)
		}
		return nil
	})
}
