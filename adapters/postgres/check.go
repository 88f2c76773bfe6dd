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
// It reads keys page by page, so that no statement runs long and no snapshot stays open.
func (s *Store) Check(ctx context.Context) error {
	known := map[int64]bool{}
	for _, c := range []struct{ table, id, seq, order string }{
		{"register", "null::uuid", "position", "position"},
		{"cases", "case_id", "seq", "case_id"},
		{"journal", "case_id", "seq", "case_id, seq"},
		{"private", "case_id", "seq", "case_id, seq, name"},
		{"summary", "case_id", "seq", "case_id"},
		{"tally", "null::uuid", "cases", "grouping_id"},
		{"numbers", "case_id", "number", "series, number"},
		{"reader", "null::uuid", "position", "reader"},
	} {
		if err := s.checkStray(ctx, fmt.Sprintf(sqlStray, c.table, c.id, c.seq, c.order), c.table, known); err != nil {
			return err
		}
	}
	var districts []struct {
		ID    int64  `db:"district_id"`
		Name  string `db:"name"`
		Wrong string `db:"wrong"`
	}
	if err := s.all(ctx, &districts, sqlCheckDistricts); err != nil {
		return err
	}
	directory, err := s.Directory(ctx) // after the districts, each of which was listed before it began
	if err != nil {
		return err
	}
	listed := map[string]bool{}
	for _, l := range directory {
		listed[l.Name] = true
	}
	for _, d := range districts {
		switch {
		case d.ID != sqlstore.DistrictID(d.Name):
			return &store.CorruptError{District: d.Name, Why: sqlstore.InvalidColumn("district.district_id")}
		case !listed[d.Name]:
			return &store.CorruptError{District: d.Name, Why: sqlstore.InvalidColumn("directory.name")}
		case d.Wrong != "":
			return &store.CorruptError{District: d.Name, Why: sqlstore.InvalidColumn(d.Wrong)}
		}
		for _, c := range []struct {
			statement string
			next      func(keyRow) []any
		}{
			{sqlKeysOfNumbers, func(k keyRow) []any { return []any{k.Name, k.Number} }},
			{sqlKeysOfPrivate, func(k keyRow) []any { return []any{k.CaseID, k.Seq, k.Name} }},
		} {
			if err := s.checkKeys(ctx, d.Name, c.statement, c.next); err != nil {
				return err
			}
		}
	}
	var off int64
	if err := s.get(ctx, &off, sqlCheckDefinitions); err != nil {
		return err
	}
	if off != 0 {
		return &store.CorruptError{Why: sqlstore.InvalidColumn("definition.number, catalogue.size")}
	}
	_, _, err = s.Now(ctx) // fails on an invalid virtual clock
	return err
}

// checkStray reports the first row of a table whose district does not exist. It skips from one
// district id to the next instead of reading every key. known are the districts that surely exist.
func (s *Store) checkStray(ctx context.Context, statement, table string, known map[int64]bool) error {
	for from := int64(math.MinInt64); ; {
		var rows []struct {
			District int64         `db:"district_id"`
			CaseID   uuid.NullUUID `db:"case_id"`
			Seq      int64         `db:"seq"`
		}
		if err := s.all(ctx, &rows, statement, from); err != nil || len(rows) == 0 {
			return err
		}
		r := rows[0]
		exists := known[r.District]
		if !exists {
			if err := s.get(ctx, &exists, sqlExists, r.District); err != nil {
				return err
			}
		}
		if !exists {
			return &store.CorruptError{Case: r.CaseID.UUID, Seq: r.Seq, Why: sqlstore.InvalidColumn(table + ".district_id")}
		}
		if r.District == math.MaxInt64 {
			return nil
		}
		known[r.District], from = true, r.District+1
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

// checkKeys pages through a table's keys in one district. next returns the parameters that select
// the rows after a key.
func (s *Store) checkKeys(ctx context.Context, name, statement string, next func(keyRow) []any) error {
	last := keyRow{Seq: math.MinInt64, Number: math.MinInt64}
	for {
		var rows []keyRow
		if err := s.all(ctx, &rows, statement, append([]any{sqlstore.DistrictID(name), sqlstore.PageSize}, next(last)...)...); err != nil {
			return err
		}
		for _, last = range rows {
			if last.Wrong != "" {
				return &store.CorruptError{District: name, Case: last.CaseID, Seq: last.Seq, Why: sqlstore.InvalidColumn(last.Wrong)}
			}
		}
		if len(rows) < sqlstore.PageSize {
			return nil
		}
	}
}
