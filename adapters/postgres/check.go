package postgres

import (
	"context"
	"fmt"
	"math"

	"github.com/google/uuid"

	"github.com/motcua/motcua/adapters/internal/sqlstore"
	"github.com/motcua/motcua/engine/store"
)

var _ store.Checker = (*Store)(nil)

// Check implements [store.Checker]. It looks for
//
//   - rows of a district that does not exist;
//   - districts whose id does not match their name, which the directory lacks, or whose cursors or
//     lease are impossible;
//   - private values without an entry, and numbers without a case;
//   - gaps in the numbering of definitions, and an invalid virtual clock.
//
// It cannot detect plausible values, such as another lease owner or another cursor within the log.
// It reads keys page by page, to keep its statements and their snapshots short.
func (s *Store) Check(ctx context.Context) error {
	if err := s.checkAllStrays(ctx); err != nil {
		return err
	}
	if err := s.checkDistricts(ctx); err != nil {
		return err
	}

	var discrepancy int64
	if err := s.get(ctx, &discrepancy, sqlCheckDefinitions); err != nil {
		return err
	}
	if discrepancy != 0 {
		return &store.CorruptError{Why: sqlstore.InvalidColumn("definition.number, catalogue.size")}
	}

	_, _, err := s.Now(ctx) // fails on an invalid virtual clock
	return err
}

// checkDistricts checks the row of each district, and the keys of its numbers and private values.
func (s *Store) checkDistricts(ctx context.Context) error {
	var districts []struct {
		ID    int64  `db:"district_id"`
		Name  string `db:"name"`
		Wrong string `db:"wrong"` // the name of an invalid column, or ""
	}
	if err := s.all(ctx, &districts, sqlCheckDistricts); err != nil {
		return err
	}

	// Read the directory second. On Citus it is a table of its own, in which a district is listed before it is created.
	// So a district that is created meanwhile is not mistaken for unlisted.
	directory, err := s.Directory(ctx)
	if err != nil {
		return err
	}
	listed := map[string]bool{}
	for _, listing := range directory {
		listed[listing.Name] = true
	}

	afterNumber := func(key keyRow) []any { return []any{key.Name, key.Number} }
	afterPrivate := func(key keyRow) []any { return []any{key.CaseID, key.Seq, key.Name} }
	for _, district := range districts {
		name := district.Name
		switch {
		case district.ID != sqlstore.DistrictID(name): // the store finds a district's rows by this function of its name
			return &store.CorruptError{District: name, Why: sqlstore.InvalidColumn("district.district_id")}
		case !listed[name]:
			return &store.CorruptError{District: name, Why: sqlstore.InvalidColumn("directory.name")}
		case district.Wrong != "":
			return &store.CorruptError{District: name, Why: sqlstore.InvalidColumn(district.Wrong)}
		}

		if err := s.checkKeys(ctx, name, sqlKeysOfNumbers, afterNumber); err != nil {
			return err
		}
		if err := s.checkKeys(ctx, name, sqlKeysOfPrivate, afterPrivate); err != nil {
			return err
		}
	}
	return nil
}

// checkAllStrays reports the first stray row: one whose district does not exist.
func (s *Store) checkAllStrays(ctx context.Context) error {
	// The expressions caseID and seq give the Case and Seq of the error. order follows the table's primary key. The
	// table item is left out, because items may be stored before their district exists.
	tables := []struct{ name, caseID, seq, order string }{
		{"register", "null::uuid", "position", "position"},
		{"cases", "case_id", "seq", "case_id"},
		{"journal", "case_id", "seq", "case_id, seq"},
		{"private", "case_id", "seq", "case_id, seq, name"},
		{"summary", "case_id", "seq", "case_id"},
		{"tally", "null::uuid", "cases", "grouping_id"},
		{"total", "null::uuid", "count", "month"},
		{"revision", "null::uuid", "number", "month"},
		{"numbers", "case_id", "number", "series, number"},
		{"reader", "null::uuid", "position", "reader"},
	}

	known := map[int64]bool{}
	for _, table := range tables {
		statement := fmt.Sprintf(sqlStray, table.name, table.caseID, table.seq, table.order)
		if err := s.checkStray(ctx, statement, table.name, known); err != nil {
			return err
		}
	}
	return nil
}

// checkStray reports the first row of a table whose district does not exist. It skips from one district id to the
// next instead of reading every key. known remembers districts that were found to exist, from one table to the next.
func (s *Store) checkStray(ctx context.Context, statement, table string, known map[int64]bool) error {
	from := int64(math.MinInt64)
	for {
		var rows []struct {
			District int64         `db:"district_id"`
			CaseID   uuid.NullUUID `db:"case_id"`
			Seq      int64         `db:"seq"`
		}
		if err := s.all(ctx, &rows, statement, from); err != nil {
			return err
		}
		if len(rows) == 0 {
			return nil
		}
		row := rows[0]

		exists := known[row.District]
		if !exists {
			if err := s.get(ctx, &exists, sqlExists, row.District); err != nil {
				return err
			}
		}
		if !exists {
			why := sqlstore.InvalidColumn(table + ".district_id")
			return &store.CorruptError{Case: row.CaseID.UUID, Seq: row.Seq, Why: why}
		}

		if row.District == math.MaxInt64 { // the next id would overflow
			return nil
		}
		known[row.District] = true
		from = row.District + 1
	}
}

// keyRow is the key of a row, and the name of its invalid column, if any.
type keyRow struct {
	CaseID uuid.UUID `db:"case_id"`
	Seq    int64     `db:"seq"`
	Number int64     `db:"number"`
	Name   string    `db:"name"`
	Wrong  string    `db:"wrong"`
}

// checkKeys pages through a table's keys in one district, and reports the first row that statement marks as wrong.
// after returns the parameters that select the rows after a key.
func (s *Store) checkKeys(ctx context.Context, district, statement string, after func(keyRow) []any) error {
	last := keyRow{Seq: math.MinInt64, Number: math.MinInt64} // sorts before every key
	for {
		args := append([]any{sqlstore.DistrictID(district), sqlstore.PageSize}, after(last)...)
		var rows []keyRow
		if err := s.all(ctx, &rows, statement, args...); err != nil {
			return err
		}

		for _, row := range rows {
			if row.Wrong != "" {
				why := sqlstore.InvalidColumn(row.Wrong)
				return &store.CorruptError{District: district, Case: row.CaseID, Seq: row.Seq, Why: why}
			}
		}

		if len(rows) < sqlstore.PageSize {
			return nil
		}
		last = rows[len(rows)-1]
	}
}
