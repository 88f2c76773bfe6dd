// Package sqlstore holds what the SQLite and PostgreSQL stores share: migrations, row types, and
// the reads, which are the same because both schemas have the same columns. Writes differ between
// the databases and stay in the stores. A store embeds a [Reader]:
//
//	s.Reader = sqlstore.NewReader(sqlstore.Dialect{Get: s.get, Select: s.all, …})
package sqlstore

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"iter"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/store"
)

// Query reads rows into dest: one, or all into a slice. Its errors are those of the
// port; one row that is not there is store.ErrNotFound.
type Query func(ctx context.Context, dest any, statement string, args ...any) error

// Dialect is what a [Reader] needs from a store.
type Dialect struct {
	// Get reads one row, and Select reads all rows into a slice.
	Get, Select Query
	// Instant converts a time to a parameter. The zero time sorts before all others.
	Instant func(time.Time) any
	// MoveSweeps moves the sweep bounds of cases to their wake times, unless a case has changed
	// since it was read. It does nothing in a read-only store.
	MoveSweeps func(ctx context.Context, district string, cases []SweptRow) error
	// Summaries returns [SQLSummaries] in the form that the database plans best for q.
	Summaries func(q *store.SummaryQuery) string
	// These statements differ between the databases. Count takes the district ids as a JSON array.
	CasesByNumberEnd, SearchSummaries, AwaitingAnswer, Count string
}

// Reader implements the reading methods of [store.Store].
type Reader struct{ db Dialect }

// NewReader returns a Reader that reads through d.
func NewReader(d Dialect) Reader { return Reader{d} }

// PageSize is how many rows a stream reads at a time, so that no read stays open while
// the caller works: it would keep dead rows, or the WAL, from being removed.
const PageSize = 256

// Clock reads the virtual clock; false where time is real.
func (r *Reader) Clock(ctx context.Context) (now time.Time, virtual bool, err error) {
	var at Instant
	err = r.db.Get(ctx, &at, SQLClock)
	if errors.Is(err, store.ErrNotFound) {
		return now, false, nil
	}
	if err == nil && at.Invalid {
		err = &store.CorruptError{Why: InvalidColumn("clock.now")}
	}
	return at.Time, true, err
}

// Districts implements [store.Store].
func (r *Reader) Districts(ctx context.Context) ([]store.District, error) {
	var rows []struct {
		Name         string  `db:"name"`
		LogSize      int64   `db:"log_size"`
		RegisterSize int64   `db:"register_size"`
		LastAt       Instant `db:"last_at"`
	}
	if err := r.db.Select(ctx, &rows, SQLDistricts); err != nil {
		return nil, err
	}
	var all []store.District
	for _, d := range rows {
		if d.LastAt.Invalid {
			return nil, &store.CorruptError{District: d.Name, Why: InvalidColumn("district.last_at")}
		}
		all = append(all, store.District{Name: d.Name, Log: d.LogSize, Register: d.RegisterSize, Last: d.LastAt.Time})
	}
	return all, nil
}

// List implements [store.Cases].
func (r *Reader) List(ctx context.Context, q store.Query) ([]store.Row, error) {
	if err := store.CheckLimit(q.Limit); err != nil {
		return nil, err
	}
	statement, args := sqlCases, []any{DistrictID(q.District), q.After[:], q.Limit, q.Officer, int(q.Status)}
	if q.Unit != "" {
		statement, args = sqlCasesOfUnit, append(args, q.Unit)
	}
	var found []CaseRow
	if err := r.db.Select(ctx, &found, statement, args...); err != nil {
		return nil, err
	}
	var rows []store.Row
	for i := range found {
		row, err := found[i].Row(q.District)
		if err != nil {
			return nil, err
		}
		rows = append(rows, row)
	}
	return rows, nil
}

// SweptRow is a case whose sweep bound was read.
type SweptRow struct {
	CaseRow
	SweepAt Instant `db:"sweep_at"`
}

// Due implements [store.Timers]. A case that is passed without being due gets its sweep bound moved.
func (r *Reader) Due(ctx context.Context, district string, after store.PageKey, now time.Time, limit int) (
	due []store.Row, next store.PageKey, more bool, err error,
) {
	if err := store.CheckLimit(limit); err != nil {
		return nil, after, false, err
	}
	var rows, passed []SweptRow
	if err := r.db.Select(ctx, &rows, sqlDue, DistrictID(district), r.db.Instant(after.At), after.Case[:], r.db.Instant(now), limit); err != nil {
		return nil, after, false, err
	}
	for i := range rows {
		c := &rows[i]
		row, err := c.Row(district)
		if c.SweepAt.Invalid {
			return nil, after, false, &store.CorruptError{District: district, Case: row.Case, Why: InvalidColumn("cases.sweep_at")}
		}
		after = store.PageKey{At: c.SweepAt.Time, Case: row.Case}
		switch {
		case err != nil:
			due = append(due, store.Row{District: district, Case: row.Case})
		case !row.Wake.IsZero() && !row.Wake.After(now):
			due = append(due, row)
		default:
			passed = append(passed, *c)
		}
	}
	if len(passed) > 0 {
		err = r.db.MoveSweeps(ctx, district, passed)
	}
	return due, after, len(rows) == limit, err
}

// Followers implements [store.Cases].
func (r *Reader) Followers(ctx context.Context, district string, id uuid.UUID) ([]uuid.UUID, error) {
	return r.caseIDs(ctx, district, sqlFollowers, id[:])
}

// CaseByNumber implements [store.Cases].
func (r *Reader) CaseByNumber(ctx context.Context, district string, n store.Number) (uuid.UUID, error) {
	ids, err := r.caseIDs(ctx, district, sqlCaseByNumber, n.Series, n.Count)
	if err == nil && len(ids) == 0 {
		err = fmt.Errorf("number %s in %q: %w", n, district, store.ErrNotFound)
	}
	if err != nil {
		return uuid.Nil, err
	}
	return ids[0], nil
}

// CasesByNumberEnd implements [store.Cases].
func (r *Reader) CasesByNumberEnd(ctx context.Context, district string, n store.Number, limit int) ([]uuid.UUID, error) {
	return r.caseIDs(ctx, district, r.db.CasesByNumberEnd, fmt.Sprintf("%04d", n.Count), n.Series, limit)
}

// caseIDs reads the ids of cases of a district.
func (r *Reader) caseIDs(ctx context.Context, district, statement string, args ...any) ([]uuid.UUID, error) {
	var rows []ID
	if err := r.db.Select(ctx, &rows, statement, append([]any{DistrictID(district)}, args...)...); err != nil {
		return nil, err
	}
	var ids []uuid.UUID
	for _, id := range rows {
		if id.Invalid {
			return nil, &store.CorruptError{District: district, Why: InvalidColumn("case_id")}
		}
		ids = append(ids, id.UUID)
	}
	return ids, nil
}

// Journal implements [store.Cases].
func (r *Reader) Journal(ctx context.Context, district string, id uuid.UUID, after int64) iter.Seq2[store.Record, error] {
	return pages(district, store.Record{Seq: after}, (*JournalRow).Record, func(rows *[]JournalRow, last store.Record) error {
		return r.db.Select(ctx, rows, sqlJournal, DistrictID(district), id[:], last.Seq, PageSize)
	})
}

// Log implements [store.Cases].
func (r *Reader) Log(ctx context.Context, district string, after int64) iter.Seq2[store.Record, error] {
	return pages(district, store.Record{Position: after}, (*JournalRow).Record, func(rows *[]JournalRow, last store.Record) error {
		return r.db.Select(ctx, rows, sqlLog, DistrictID(district), last.Position, PageSize)
	})
}

// Register implements [store.Registers].
func (r *Reader) Register(ctx context.Context, district string, after int64) iter.Seq2[store.RegisterRecord, error] {
	return pages(district, store.RegisterRecord{Position: after}, (*registered).record, func(rows *[]registered, last store.RegisterRecord) error {
		return r.db.Select(ctx, rows, sqlRegisterPage, DistrictID(district), last.Position, PageSize)
	})
}

// pages yields the rows of a district page by page; the last of each, and of the
// first the one it is given, leads to the next.
func pages[R, T any](district string, last T, value func(*R, string) (T, error), read func(rows *[]R, last T) error) iter.Seq2[T, error] {
	return func(yield func(T, error) bool) {
		last := last
		for {
			var rows []R
			if err := read(&rows, last); err != nil {
				var none T
				yield(none, err)
				return
			}
			for i := range rows {
				var err error
				last, err = value(&rows[i], district)
				if !yield(last, err) || err != nil {
					return
				}
			}
			if len(rows) < PageSize {
				return
			}
		}
	}
}

// Command implements [store.Cases].
func (r *Reader) Command(ctx context.Context, district string, command uuid.UUID) (store.Record, error) {
	var e JournalRow
	if err := r.db.Get(ctx, &e, SQLCommand, DistrictID(district), command[:]); err != nil {
		return store.Record{}, fmt.Errorf("command %s in district %q: %w", command, district, err)
	}
	return e.Record(district)
}

// Cursor implements [store.Cursors].
func (r *Reader) Cursor(ctx context.Context, district, reader string) (position int64, err error) {
	err = r.db.Get(ctx, &position, sqlCursor, DistrictID(district), reader)
	if errors.Is(err, store.ErrNotFound) {
		return 0, nil
	}
	return position, err
}

// Cursors implements [store.Cursors].
func (r *Reader) Cursors(ctx context.Context) (map[string]map[string]int64, error) {
	var rows []struct {
		District string `db:"name"`
		Reader   string `db:"reader"`
		Position int64  `db:"position"`
	}
	err := r.db.Select(ctx, &rows, sqlCursors)
	all := map[string]map[string]int64{}
	for _, x := range rows {
		if all[x.District] == nil {
			all[x.District] = map[string]int64{}
		}
		all[x.District][x.Reader] = x.Position
	}
	return all, err
}

// AwaitingAnswer implements [store.Summaries].
func (r *Reader) AwaitingAnswer(ctx context.Context, district string) (map[uuid.UUID]string, error) {
	var rows []struct {
		CaseID ID     `db:"case_id"`
		Asked  string `db:"asked"`
	}
	err := r.db.Select(ctx, &rows, r.db.AwaitingAnswer, DistrictID(district))
	asked := map[uuid.UUID]string{}
	for _, x := range rows {
		asked[x.CaseID.UUID] = x.Asked
	}
	return asked, err
}

// Outdated implements [store.Summaries].
func (r *Reader) Outdated(ctx context.Context, district string, edition int64, now time.Time, limit int) ([]uuid.UUID, error) {
	return r.caseIDs(ctx, district, sqlOutdated, edition, r.db.Instant(now), limit)
}

// Count implements [store.Summaries].
func (r *Reader) Count(ctx context.Context, districts []string, now time.Time, by store.Grouping) (map[string][]store.Count, error) {
	names := map[int64]string{}
	for _, name := range districts {
		names[DistrictID(name)] = name
	}
	list, err := json.Marshal(slices.Collect(maps.Keys(names)))
	if err != nil {
		return nil, err
	}
	var found []struct {
		store.Count
		District int64   `db:"district_id"`
		LateAt   Instant `db:"late_at"`
	}
	err = r.db.Select(ctx, &found, r.db.Count, string(list), r.db.Instant(now), by.StoredIndex(), by.Procedure, by.Month, by.Unit, by.Found)
	all := map[string][]store.Count{}
	for i := range found {
		f := &found[i]
		f.LateSince = f.LateAt.Time
		all[names[f.District]] = append(all[names[f.District]], f.Count)
	}
	return all, err
}

// Private implements [store.PrivateValues].
func (r *Reader) Private(ctx context.Context, district string, id uuid.UUID) (values []store.PrivateValue, err error) {
	if err := r.db.Select(ctx, &values, sqlPrivate, DistrictID(district), id[:]); err != nil {
		return nil, err
	}
	return values, nil
}

// Search implements [store.PrivateValues].
func (r *Reader) Search(ctx context.Context, district, text string, limit int) ([]uuid.UUID, error) {
	from, until := prefixed(text)
	for rows := limit; ; rows *= 4 { // a case may have several such values
		ids, err := r.caseIDs(ctx, district, sqlSearch, from, until, rows)
		if once := store.Distinct(ids, limit); err != nil || len(once) == limit || len(ids) < rows {
			return once, err
		}
	}
}

// prefixed are the bounds of the values that begin with a text: from is one, until is not.
// Between those of "" there is none.
func prefixed(text string) (from, until []byte) {
	if text == "" {
		return []byte{}, []byte{}
	}
	return []byte(text), append([]byte(text), 0xff)
}

// CasesByHandle implements [store.PrivateValues].
func (r *Reader) CasesByHandle(ctx context.Context, district string, handle []byte, limit int) ([]uuid.UUID, error) {
	return r.caseIDs(ctx, district, sqlCasesByHandle, handle, limit)
}

// Note implements [store.Notes].
func (r *Reader) Note(ctx context.Context, kind, district, name string) ([]byte, error) {
	var value []byte
	err := r.db.Get(ctx, &value, sqlNote, DistrictID(district), kind, name)
	return value, err
}

// Notes implements [store.Notes].
func (r *Reader) Notes(ctx context.Context, kind, district string) (all []store.Note, err error) {
	if district == "" {
		err = r.db.Select(ctx, &all, sqlAllNotes, kind)
	} else {
		err = r.db.Select(ctx, &all, sqlNotes, DistrictID(district), kind)
	}
	return all, err
}

// Secret implements [store.PrivateValues].
func (r *Reader) Secret(ctx context.Context, district string) ([]byte, error) {
	var secret []byte
	if err := r.db.Get(ctx, &secret, sqlSecret, DistrictID(district)); err != nil {
		return nil, fmt.Errorf("district %q: %w", district, err)
	}
	return secret, nil
}

// ListDefinitions implements [store.Definitions].
func (r *Reader) ListDefinitions(ctx context.Context, after int) ([]store.Definition, error) {
	var rows []definition
	if err := r.db.Select(ctx, &rows, sqlDefinitions, after); err != nil {
		return nil, err
	}
	var all []store.Definition
	for i := range rows {
		all = append(all, rows[i].definition())
	}
	return all, nil
}

// never stands for no instant in the columns due_at and again_at, where none comes last.
var never = time.Date(9999, time.December, 31, 23, 59, 59, 999_999_000, time.UTC)

// OrNever is what stands in those columns.
func OrNever(t time.Time) time.Time {
	if t.IsZero() {
		return never
	}
	return t
}

// instant is what was written by OrNever.
func (t *Instant) instant() time.Time {
	if t.Before(never) {
		return t.Time
	}
	return time.Time{}
}

// summary is a row of the table summary.
type summary struct {
	CaseID    ID      `db:"case_id"`
	Seq       int64   `db:"seq"`
	Edition   int64   `db:"edition"`
	AgainAt   Instant `db:"again_at"`
	Procedure string  `db:"procedure"`
	State     string  `db:"state"`
	Outcome   string  `db:"outcome"`
	Unit      string  `db:"unit"`
	Officer   string  `db:"officer"`
	Month     string  `db:"month"`
	OpenedAt  Instant `db:"opened_at"`
	ChangedAt Instant `db:"changed_at"`
	DueAt     Instant `db:"due_at"`
	LateAt    Instant `db:"late_at"`
	SettledAt Instant `db:"settled_at"`
	Late      bool    `db:"late"`
	Found     string  `db:"found"`
	Asked     string  `db:"asked"`
}

// Summaries implements [store.Summaries].
func (r *Reader) Summaries(ctx context.Context, q store.SummaryQuery) ([]store.Summary, error) {
	if err := store.CheckLimit(q.Limit); err != nil {
		return nil, err
	}
	spans := [...]store.Span{store.ByOpening: q.Opened, store.ByDue: q.Due, store.ByChange: q.Changed}
	for i := range spans {
		if spans[i] == (store.Span{}) {
			spans[i].Until = never.Add(time.Microsecond)
		} else if spans[i].Until.IsZero() {
			spans[i].Until = never
		}
	}
	after := store.PageKey{At: spans[q.Order].From}
	switch {
	case q.After != nil:
		after = store.PageKey{At: OrNever(q.After.At), Case: q.After.Case}
	case q.Descending:
		after.At = spans[q.Order].Until
	}
	args := []any{DistrictID(q.District), r.db.Instant(after.At), after.Case[:], q.Limit, q.Officer, int(q.Status), q.Unit, q.Procedure, q.State, q.Outcome, nil}
	if !q.Late.IsZero() {
		args[10] = r.db.Instant(q.Late)
	}
	for _, by := range []store.Order{store.ByDue, store.ByOpening, store.ByChange} {
		args = append(args, r.db.Instant(spans[by].From), r.db.Instant(spans[by].Until))
	}
	if q.Search != (store.SearchTerms{}) {
		for _, text := range q.Search.Prefixes {
			from, until := prefixed(text)
			args = append(args, from, until)
		}
		args = append(args, fmt.Sprintf("%04d", q.Search.NumberEnd.Count), q.Search.NumberEnd.Series)
	}
	var found []summary
	if err := r.db.Select(ctx, &found, r.summariesStatement(&q), args...); err != nil {
		return nil, err
	}
	rows := make([]store.Summary, len(found))
	for i, f := range found {
		rows[i] = store.Summary{Case: f.CaseID.UUID, Seq: f.Seq, Edition: f.Edition, RefreshAt: f.AgainAt.instant(), Procedure: f.Procedure, State: f.State, Outcome: f.Outcome,
			Unit: f.Unit, Officer: f.Officer, Month: f.Month, Opened: f.OpenedAt.Time, Changed: f.ChangedAt.Time, Due: f.DueAt.instant(), Late: f.LateAt.Time,
			Settled: f.SettledAt.Time, SettledLate: f.Late, Found: f.Found, AwaitsAnswerFrom: f.Asked}
	}
	return rows, nil
}

// OnlyOpen reports whether only open cases can match q. Such a query should not read ended cases,
// of which there are far more.
func OnlyOpen(q *store.SummaryQuery) bool {
	return q.Status == store.Open || q.Unit != "" || q.Officer != "" || !q.Late.IsZero() || q.Due != (store.Span{})
}

// summariesStatement returns the statement for q. Statements are written for the ascending order
// of openings, and the order of q is substituted here.
func (r *Reader) summariesStatement(q *store.SummaryQuery) string {
	column := [...]string{store.ByOpening: "opened_at", store.ByDue: "due_at", store.ByChange: "changed_at"}[q.Order]
	after, direction := ">", ""
	if q.Descending {
		after, direction = "<", " desc"
	}
	if q.Search != (store.SearchTerms{}) {
		return strings.NewReplacer(
			"(o.opened_at, o.case_id) >", "(o."+column+", o.case_id) "+after,
			"by o.opened_at, o.case_id", "by o."+column+direction+", o.case_id"+direction,
			"s."+column+" >=", "o."+column+" >=", // o is read through the index of the order
			"s."+column+" <", "o."+column+" <",
		).Replace(r.db.SearchSummaries)
	}
	orderBy := column + direction + ", case_id" + direction
	if q.Order == store.ByDue && q.Status == store.Ended && q.Procedure == "" && !OnlyOpen(q) {
		orderBy = "case_id" + direction // ended cases have no due, so the primary key has this order
	}
	changes := []string{"(opened_at, case_id) >", "(" + column + ", case_id) " + after, "by opened_at, case_id", "by " + orderBy}
	if q.Procedure != "" {
		changes = append(changes, "$8 = '' or ", "") // an "or" would rule out the index on procedure
	}
	return strings.NewReplacer(changes...).Replace(r.db.Summaries(q))
}
