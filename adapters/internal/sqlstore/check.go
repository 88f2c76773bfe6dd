package sqlstore

import (
	"context"

	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/store"
)

// CheckDistrict implements [store.Checker]. Each check is one statement, so it sees one snapshot.
func (r *Reader) CheckDistrict(ctx context.Context, district string) error {
	for _, c := range []struct {
		statement string
		why       i18n.Text
	}{
		{sqlWrongSweep, i18n.T("its timers would not fire on time, so it could stay off the overdue list («cases.sweep_at»)")},
		{sqlWrongSummary, i18n.T("case lists have the case, but it has no journal")},
		{sqlWrongTally, i18n.T("the totals for overviews do not add up to the cases in the lists")},
		{sqlWrongEpoch, InvalidColumn("district.epoch_at")},
	} {
		var rows []struct {
			CaseID ID    `db:"case_id"`
			Seq    int64 `db:"seq"`
		}
		if err := r.db.Select(ctx, &rows, c.statement, DistrictID(district)); err != nil {
			return err
		}
		if len(rows) > 0 {
			return &store.CorruptError{District: district, Case: rows[0].CaseID.UUID, Seq: rows[0].Seq, Why: c.why}
		}
	}
	return nil
}
