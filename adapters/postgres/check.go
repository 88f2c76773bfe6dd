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

// Check implements [store.Checker]. It returns a [*store.CorruptError] for the first of these kinds of damage that it
// finds:
//
//   - a row that belongs to a district that does not exist;
//   - a district whose id does not match its name, or that [Store.Directory] does not list;
//   - an impossible log cursor or lease;
//   - a personal value without a journal entry, or a case number without a case;
//   - a gap in the numbering of the stored procedure definitions;
//   - an invalid virtual clock.
//
// Check cannot detect a wrong but plausible value, such as a different lease owner. It reads keys page by page, to keep
// its statements and their snapshots short.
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

	_, _, err := s.Now(ctx) // fails if the virtual clock is invalid
	return err
}

// checkDistricts is the part of [Store.Check] that looks for damage in each district. It validates the district's own
// row. It also checks that every case number has a case, and that every personal value has a journal entry. It returns
// a *store.CorruptError for the first damaged row.
func (s *Store) checkDistricts(ctx context.Context) error {
	var districts []struct {
		ID    int64  `db:"district_id"`
		Name  string `db:"name"`
		Wrong string `db:"wrong"` // the name of an invalid column, or ""
	}
	if err := s.all(ctx, &districts, sqlCheckDistricts); err != nil {
		return err
	}

	// Every district must also be listed in the store's directory, which on Citus is a separate table. A district is
	// listed before it is created. So read the directory second, or a district created between the two reads would be
	// reported as unlisted.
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
		case district.ID != sqlstore.DistrictID(name): // the store derives the id from the name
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

// checkAllStrays looks for stray rows, which belong to a district that does not exist. It returns a *store.CorruptError
// for the first stray row in any of the listed tables.
func (s *Store) checkAllStrays(ctx context.Context) error {
	// The caseID and seq fields are SQL expressions that identify a stray row in the error. The order field lists the
	// key columns to sort by after the district id.
	//
	// The table "item" is omitted, because its rows may be stored before their district exists.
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

// checkStray returns a *store.CorruptError if a table has a row whose district does not exist. The statement must
// select the table's first row whose district id is at least $1, so that only one row per district is read.
//
// known caches the ids of existing districts across calls. checkStray adds to it.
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

// keyRow is one row of a query that checkKeys runs. It holds the key of a table row; each query sets only the fields
// that its table has. Wrong names the row's invalid column, or is "" if the row is valid.
type keyRow struct {
	CaseID uuid.UUID `db:"case_id"`
	Seq    int64     `db:"seq"`
	Number int64     `db:"number"`
	Name   string    `db:"name"`
	Wrong  string    `db:"wrong"`
}

// checkKeys runs an integrity query over one district's rows in a table, page by page. It returns a *store.CorruptError
// for the first row in which the query reports an invalid column (keyRow.Wrong).
//
// The callback converts the last row of a page to the query parameters that select the next page.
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
