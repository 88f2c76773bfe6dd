package postgres

import (
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/google/uuid"
	"github.com/lib/pq/oid"

	"github.com/motcua/motcua/adapters/internal/sqlstore"
	"github.com/motcua/motcua/engine/store"
)

// Answers of the functions, apart from the commit's.
const (
	saidDone     = 1
	saidConflict = 2
	saidPast     = 3
	saidUnknown  = 4 // or, of a first record, that the number is another's
)

// Append implements [store.Registers].
func (s *Store) Append(ctx context.Context, name string, expect int64, records []store.RegisterRecord) error {
	if err := store.CheckRegister(name, expect, records); err != nil {
		return err
	}
	at, kind := array{of: oid.T_timestamptz}, array{of: oid.T_text}
	hash, bytes := array{of: oid.T_bytea}, array{of: oid.T_bytea}
	for i := range records {
		r := &records[i]
		at.instant(r.At)
		kind.text(r.Kind)
		hash.blob(r.Hash[:])
		bytes.blob(r.Bytes)
	}
	said, err := call[struct {
		Kind int              `db:"o_kind"`
		Size int64            `db:"o_size"`
		At   sqlstore.Instant `db:"o_at"`
	}](ctx, s, sqlAppend, sqlstore.DistrictID(name), name, expect, at.bytes(), kind.bytes(), hash.bytes(), bytes.bytes())
	switch {
	case err != nil:
		return err
	case said.Kind == saidConflict:
		return fmt.Errorf("register of %q at %d, not %d: %w", name, said.Size, expect, store.ErrConflict)
	case said.Kind == saidPast:
		return &store.PastError{District: name, NotBefore: said.At.Time}
	case said.Kind == saidUnknown:
		return fmt.Errorf("%w: the number of district %q is that of another name", store.ErrInvalid, name)
	}
	return nil
}

// SetCursor implements [store.Cursors].
func (s *Store) SetCursor(ctx context.Context, name, reader string, from, to int64) error {
	if err := store.CheckCursor(name, reader, from, to); err != nil {
		return err
	}
	said, err := call[int](ctx, s, sqlMoveRead, sqlstore.DistrictID(name), reader, from, to)
	return cursorMoved(said, err, name, reader, from)
}

// cursorMoved says what the answer of a function that moves a cursor means.
func cursorMoved(said int, err error, name, reader string, from int64) error {
	switch {
	case err != nil:
		return err
	case said == saidUnknown:
		return fmt.Errorf("district %q: %w", name, store.ErrNotFound)
	case said != saidDone:
		return fmt.Errorf("cursor %q of district %q is not at %d: %w", reader, name, from, store.ErrConflict)
	}
	return nil
}

// PutNotes implements [store.Notes]. Old values leave the files as with Erase.
func (s *Store) PutNotes(ctx context.Context, district string, notes []store.Note) error {
	if err := store.CheckNotes(district, notes); err != nil || len(notes) == 0 {
		return err
	}
	kind, name, value := array{of: oid.T_text}, array{of: oid.T_text}, array{of: oid.T_bytea}
	for _, n := range notes {
		kind.text(n.Kind)
		name.text(n.Name)
		if len(n.Value) == 0 {
			value.null()
		} else {
			value.blob(n.Value)
		}
	}
	_, err := call[string](ctx, s, sqlPutNotes, sqlstore.DistrictID(district), district, kind.bytes(), name.bytes(), value.bytes())
	return err
}

// PutDefinitions implements [store.Definitions].
func (s *Store) PutDefinitions(ctx context.Context, ds []store.Definition) error {
	if err := store.CheckDefinitions(ds); err != nil || len(ds) == 0 {
		return err
	}
	a := [5]array{{of: oid.T_text}, {of: oid.T_text}, {of: oid.T_bytea}, {of: oid.T_bytea}, {of: oid.T_bytea}}
	for _, d := range ds {
		a[0].text(d.Procedure)
		a[1].text(d.Version)
		a[2].blob(sqlstore.HexBytes(d.Identity))
		a[3].blob(sqlstore.HexBytes(d.Wording))
		a[4].blob(d.Source)
	}
	fits, err := call[bool](ctx, s, sqlDefine, a[0].bytes(), a[1].bytes(), a[2].bytes(), a[3].bytes(), a[4].bytes())
	if err == nil && !fits {
		err = fmt.Errorf("a procedure and version that is there: %w", store.ErrConflict)
	}
	return err
}

// moveSweeps implements [sqlstore.Dialect.MoveSweeps]. The function locks the district's row first:
// a case row that moved during a commit would look like a conflict to that commit.
func (s *Store) moveSweeps(ctx context.Context, name string, rows []sqlstore.SweptRow) error {
	if s.readOnly {
		return nil
	}
	cases, seqs := array{of: oid.T_uuid}, array{of: oid.T_int8}
	for i := range rows {
		cases.id(rows[i].CaseID.UUID)
		seqs.int(rows[i].Seq)
	}
	_, err := call[string](ctx, s, sqlMoveSweep, sqlstore.DistrictID(name), cases.bytes(), seqs.bytes())
	return err
}

// NextSweeps implements [store.Timers].
func (s *Store) NextSweeps(ctx context.Context, sweeps []store.Sweep) ([]time.Time, error) {
	if len(sweeps) == 0 {
		return nil, s.open(ctx)
	}
	districts, marks, cases := array{of: oid.T_int8}, array{of: oid.T_timestamptz}, array{of: oid.T_uuid}
	for _, w := range sweeps {
		districts.int(sqlstore.DistrictID(w.District))
		marks.bound(w.After.At)
		cases.blob(w.After.Case[:])
	}
	var found []struct {
		N       int64            `db:"n"`
		SweepAt sqlstore.Instant `db:"sweep_at"`
	}
	if err := s.all(ctx, &found, sqlNextSweep, districts.bytes(), marks.bytes(), cases.bytes()); err != nil {
		return nil, err
	}
	next := make([]time.Time, len(sweeps))
	for _, f := range found {
		if f.SweepAt.Invalid {
			return nil, &store.CorruptError{District: sweeps[f.N-1].District, Why: sqlstore.InvalidColumn("cases.sweep_at")}
		}
		next[f.N-1] = f.SweepAt.Time
	}
	return next, nil
}

// instantOf writes an instant; the zero time lies before all others.
func instantOf(t time.Time) any {
	if t.IsZero() {
		return "-infinity"
	}
	return t
}

// Lease implements [store.Leases]. The wall clock is the server's.
func (s *Store) Lease(ctx context.Context, name string, owner uuid.UUID, life time.Duration) (fence int64, err error) {
	if err := store.CheckLease(owner, life); err != nil {
		return 0, err
	}
	fence, err = call[int64](ctx, s, sqlLease, sqlstore.DistrictID(name), owner, life.Microseconds())
	switch {
	case err != nil:
		return 0, err
	case fence == 0:
		return 0, fmt.Errorf("district %q: %w", name, store.ErrFenced)
	case fence < 0:
		return 0, fmt.Errorf("district %q: %w", name, store.ErrNotFound)
	}
	return fence, nil
}

// summariesStatement implements [sqlstore.Dialect.Summaries].
func summariesStatement(q *store.SummaryQuery) string {
	switch {
	case !sqlstore.OnlyOpen(q):
		return sqlstore.SQLSummaries
	case q.Order == store.ByDue: // the partial index summary_due has this order
		return strings.Replace(sqlstore.SQLSummaries, "summary where", "summary where outcome = '' and", 1)
	}
	return sqlOpen + strings.Replace(sqlstore.SQLSummaries, "motcua.summary where district_id = $1 and", "summary where", 1)
}

// Summarise implements [store.Summaries].
func (s *Store) Summarise(ctx context.Context, name, reader string, from, to int64, rows []store.Summary) error {
	if err := store.CheckSummaries(name, reader, from, to, rows); err != nil {
		return err
	}
	a := make([]array, 18)
	for i, of := range []oid.Oid{
		oid.T_uuid, oid.T_int8, oid.T_int8, oid.T_timestamptz, oid.T_text, oid.T_text, oid.T_text,
		oid.T_text, oid.T_text, oid.T_text, oid.T_timestamptz, oid.T_timestamptz,
		oid.T_timestamptz, oid.T_bool, oid.T_text, oid.T_timestamptz, oid.T_timestamptz, oid.T_text,
	} {
		a[i] = array{of: of, room: usual * len(rows)}
	}
	for i := range rows {
		r := &rows[i]
		a[0].id(r.Case)
		a[1].int(r.Seq)
		a[2].int(r.Edition)
		a[3].instant(sqlstore.OrNever(r.RefreshAt))
		for k, text := range []string{r.Procedure, r.State, r.Outcome, r.Unit, r.Officer, r.Month} {
			a[4+k].text(text)
		}
		a[10].instant(sqlstore.OrNever(r.Due))
		a[11].instant(r.Late)
		a[12].instant(r.Settled)
		a[13].bool(r.SettledLate)
		a[14].text(r.Found)
		a[15].instant(r.Opened)
		a[16].instant(r.Changed)
		a[17].text(r.AwaitsAnswerFrom)
	}
	args := []any{sqlstore.DistrictID(name), reader, from, to}
	for i := range a {
		args = append(args, a[i].bytes())
	}
	moved, err := call[int](ctx, s, sqlSummarise, args...)
	return cursorMoved(moved, err, name, reader, from)
}
