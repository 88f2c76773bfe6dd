package sqlite

import (
	"context"

	"github.com/google/uuid"

	"github.com/motcua/motcua/adapters/internal/sqlstore"
	"github.com/motcua/motcua/engine/store"
)

var _ store.Checker = (*Store)(nil)

// strayRow identifies an orphaned row that [Store.Check] has found, such as a case whose district does not exist.
type strayRow struct {
	CaseID []byte `db:"case_id"`
	Seq    int64  `db:"seq"`
}

// Check implements [store.Checker]. It searches the database for inconsistencies that ordinary reads would not reveal,
// and returns a [*store.CorruptError] for the first that it finds:
//
//   - a case, journal entry or configuration record of an unknown district
//   - a personal value whose journal entry or district does not exist
//   - a case number that belongs to no case
//   - a gap in the numbering of the stored procedure definitions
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
			// Configuration records and definitions belong to no case. Their empty case ID, like a malformed ID,
			// becomes uuid.Nil.
			id, _ := uuid.FromBytes(strays[0].CaseID)
			return &store.CorruptError{Case: id, Seq: strays[0].Seq, Why: sqlstore.InvalidColumn(check.column)}
		}
	}
	return nil
}
