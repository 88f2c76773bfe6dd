package sqlstore

import (
	"context"

	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/store"
)

// CheckDistrict implements [store.Checker]. It verifies that a district's derived data, such as the timer index and
// report totals, agrees with the rows from which it was derived. It returns a *store.CorruptError for the first
// mismatch. Concurrent writes cause no false alarms, because each check is a single SQL statement and so sees a
// consistent snapshot.
func (r *Reader) CheckDistrict(ctx context.Context, district string) error {
	checks := []struct {
		statement string // selects a damaged row
		why       i18n.Text
	}{
		{sqlWrongSweep, i18n.T("the time of the case's next deadline check (“cases.sweep_at”) is wrong, so the case could be missing from the overdue list")},
		{sqlWrongSummary, i18n.T("the case appears in case lists, but has no journal")},
		{sqlWrongTally, wrongTotals()},
		{sqlWrongEpoch, InvalidColumn("district.epoch_at")},
		{sqlWrongItem, InvalidColumn("item.district")},
	}

	for _, check := range checks {
		var damaged []struct {
			CaseID ID    `db:"case_id"`
			Seq    int64 `db:"seq"`
		}
		if err := r.db.Select(ctx, &damaged, check.statement, DistrictID(district)); err != nil {
			return err
		}

		if len(damaged) > 0 {
			first := damaged[0]
			return &store.CorruptError{District: district, Case: first.CaseID.UUID, Seq: first.Seq, Why: check.why}
		}
	}
	return r.checkTotals(ctx, district)
}

// wrongTotals returns the error message for stored report totals that differ from the sums over the individual cases.
func wrongTotals() i18n.Text {
	return i18n.T("the report totals stored in the database differ from the sums over the individual cases")
}

// AlteredSchema returns a *store.CorruptError for the named table, index or trigger. A store returns it when that
// object differs from what the migrations create, which suggests that somebody has altered the database.
func AlteredSchema(name string) error {
	why := i18n.T("the database object “%s” differs from the schema that motcua creates; it may have been altered outside motcua", name)
	return &store.CorruptError{Why: why}
}
