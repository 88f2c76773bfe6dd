package sqlite

import (
	"context"

	"github.com/google/uuid"

	"github.com/motcua/motcua/adapters/internal/sqlstore"
	"github.com/motcua/motcua/engine/store"
)

var _ store.Checker = (*Store)(nil)

// strayRow identifies a row that no read would return.
type strayRow struct {
	CaseID []byte `db:"case_id"`
	Seq    int64  `db:"seq"`
}

// Check implements [store.Checker]. It looks for register records, cases and entries of an unknown district, private
// values without an entry or a district, numbers without a case, and gaps in the numbering of definitions.
func (s *Store) Check(ctx context.Context) error {
	checks := []struct{ statement, column string }{
		{sqlStrayConfigLog, "register.district_id"},
		{sqlStrayCases, "cases.district_id"},
		{sqlStrayJournal, "journal.district_id"},
		{sqlStrayPrivate, "private.seq"},
		{sqlStrayNumber, "numbers.number"},
		{sqlStrayDefinition, "definition.number"},
	}

	for _, check := range checks {
		var strays []strayRow
		if err := s.all(ctx, &strays, check.statement); err != nil {
			return err
		}

		if len(strays) > 0 {
			// Register records and definitions have no case. Their empty id, like a malformed one, becomes uuid.Nil.
			id, _ := uuid.FromBytes(strays[0].CaseID)
			return &store.CorruptError{Case: id, Seq: strays[0].Seq, Why: sqlstore.InvalidColumn(check.column)}
		}
	}
	return nil
}
