package sqlite

import (
	"context"
	"errors"
	"fmt"

	"github.com/motcua/motcua/adapters/internal/sqlstore"
	"github.com/motcua/motcua/engine/store"
)

// Append implements [store.ConfigLogs]. It adds records to the named district's configuration log, which records
// changes to staff, calendars and procedure versions. The first append creates the district.
//
// The expect parameter is the number of records that the caller believes the log to have. If the log has a different
// number, Append returns [store.ErrConflict].
func (s *Store) Append(
	ctx context.Context, name string, expect int64, records []store.ConfigLogRecord, items ...store.Item,
) error {
	if err := store.CheckConfigLog(name, expect, records); err != nil {
		return err
	}
	if err := store.CheckItems(name, items); err != nil {
		return err
	}

	return s.writeWithItems(ctx, name, items, func(t *tx) error {
		district, err := t.districtForAppend(name, expect)
		if err != nil {
			return err
		}
		if district.ConfigLogSize != expect {
			return fmt.Errorf("configuration log of %q is at %d, not %d: %w",
				name, district.ConfigLogSize, expect, store.ErrConflict)
		}
		return t.appendRecords(&district, records)
	})
}

// districtForAppend returns the row of a district whose configuration log is about to get new records. The caller
// passes the number of records that it expects the log to have already.
//
// If the district does not exist and no records are expected, the district is created. If it does not exist but records
// are expected, the result is an empty row, which makes the caller report a conflict.
func (t *tx) districtForAppend(name string, expect int64) (districtRow, error) {
	district, err := t.district(name)
	if !errors.Is(err, store.ErrNotFound) {
		return district, err
	}
	if expect > 0 {
		return districtRow{}, nil
	}

	if _, err := t.exec(sqlNewDistrict, sqlstore.DistrictID(name), name); err != nil {
		return districtRow{}, err
	}
	return t.district(name)
}

// appendRecords adds records to the end of a district's configuration log, and updates the district's row. It returns a
// [*store.PastError] if a record is backdated, that is, older than the district's latest record or journal entry. A
// backdated change to staff or calendars would alter past decisions.
func (t *tx) appendRecords(district *districtRow, records []store.ConfigLogRecord) error {
	last := district.LastAt.Time
	epoch := district.EpochAt.Time
	for i := range records {
		record := &records[i]
		if record.At.Before(last) {
			return &store.PastError{District: district.Name, NotBefore: last}
		}

		last = record.At
		// This kind of record marks a break in the district's history, such as a restore from a backup. Store its time,
		// so that Commit can reject changes that were decided before the break.
		if record.Kind == store.EpochKind {
			epoch = record.At
		}

		_, err := t.exec(sqlNewConfigLog,
			district.ID, record.Position, record.At.UnixMicro(), record.Kind, record.Hash[:], record.Bytes)
		if err != nil {
			return err
		}
	}

	size := district.ConfigLogSize + int64(len(records))
	if _, err := t.exec(sqlGrowConfigLog, district.ID, size, micros(last), micros(epoch)); err != nil {
		return err
	}
	return t.advanceClock(last)
}
