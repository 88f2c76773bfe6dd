// Package sqlstore answers the questions that the SQL stores are asked alike: their
// tables have the same columns, so that one question is one statement of the store
// and one function here. A store embeds a [Reader].
//
//	s.Reader = sqlstore.New(s.get, s.all, sqlstore.Statements{Cases: sqlCases, …})
//
// Not for: what writes, and what each database does in
// its own way, such as timers.
package sqlstore

import (
	"context"
	"encoding/hex"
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

// Statements are those of a store. The number of the district is their first
// parameter wherever there is one; ids are bytes.
type Statements struct {
	Districts, Secret  string
	Cases, CasesOfUnit string
	// CasesNamed takes ids as a JSON array of hexadecimal texts, Count the numbers of
	// districts as one.
	CasesNamed                                   string
	Followers, Numbered, Ending, Search, Bearers string
	Journal, Log, Command, Private               string
	Note, Notes, AllNotes                        string
	Due, Outdated, Asked, Count                  string
	// OpenSummaries reads those of open cases alone and sorts them, DueSummaries those that
	// come next by their dues.
	Summaries, OpenSummaries, DueSummaries string
	// Sought reads those of cases that are sought.
	Sought          string
	Clock           string
	Register        string
	Cursor, Cursors string
	Definitions     string
}

// Reader is the part of a store that it implements.
type Reader struct {
	get, all Query
	instant  func(time.Time) any
	sql      Statements
}

// New makes the reader of a store. instant writes an instant as a parameter; the zero
// time lies before all others.
func New(get, all Query, instant func(time.Time) any, sql Statements) Reader {
	return Reader{get, all, instant, sql}
}

// PageSize is how many rows a stream reads at a time, so that no read stays open while
// the caller works: it would keep dead rows, or the WAL, from being removed.
const PageSize = 256

// Clock reads the virtual clock; false where time is real.
func (r *Reader) Clock(ctx context.Context) (now time.Time, virtual bool, err error) {
	var at Instant
	err = r.get(ctx, &at, r.sql.Clock)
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
	if err := r.all(ctx, &rows, r.sql.Districts); err != nil {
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

// Rows implements [store.Cases], one district after the other.
func (r *Reader) Rows(ctx context.Context, keys []store.Key) ([]store.Row, error) {
	ids := map[string][]string{}
	for _, k := range keys {
		ids[k.District] = append(ids[k.District], hex.EncodeToString(k.Case[:]))
	}
	there := make(map[store.Key]store.Row, len(keys))
	for district, named := range ids {
		list, err := json.Marshal(named)
		if err != nil {
			return nil, err
		}
		var found []CaseRow
		if err := r.all(ctx, &found, r.sql.CasesNamed, DistrictID(district), string(list)); err != nil {
			return nil, err
		}
		for i := range found {
			row, err := found[i].Row(district)
			if err != nil {
				return nil, err
			}
			there[store.Key{District: district, Case: row.Case}] = row
		}
	}
	rows := make([]store.Row, len(keys))
	for i, k := range keys {
		rows[i] = there[k]
	}
	return rows, nil
}

// List implements [store.Cases].
func (r *Reader) List(ctx context.Context, q store.Query) ([]store.Row, error) {
	if q.Limit < 1 {
		return nil, fmt.Errorf("%w: limit %d", store.ErrInvalid, q.Limit)
	}
	statement, args := r.sql.Cases, []any{DistrictID(q.District), q.After[:], q.Limit, q.Officer, int(q.Status)}
	if q.Unit != "" {
		statement, args = r.sql.CasesOfUnit, append(args, q.Unit)
	}
	var found []CaseRow
	if err := r.all(ctx, &found, statement, args...); err != nil {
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

// Swept is a case whose sweep bound was read.
type Swept struct {
	CaseRow
	SweepAt Instant `db:"sweep_at"`
}

// Due implements [store.Timers], but for the cases that it passes without anything
// being due: the store has to move their bounds.
func (r *Reader) Due(ctx context.Context, district string, after store.PageKey, now time.Time, limit int) (due []store.Row, passed []Swept, next store.PageKey, more bool, err error) {
	if limit < 1 {
		return nil, nil, after, false, fmt.Errorf("%w: limit %d", store.ErrInvalid, limit)
	}
	var rows []Swept
	if err := r.all(ctx, &rows, r.sql.Due, DistrictID(district), r.instant(after.At), after.Case[:], r.instant(now), limit); err != nil {
		return nil, nil, after, false, err
	}
	for i := range rows {
		c := &rows[i]
		row, err := c.Row(district)
		if c.SweepAt.Invalid {
			return nil, nil, after, false, &store.CorruptError{District: district, Case: row.Case, Why: InvalidColumn("cases.sweep_at")}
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
	return due, passed, after, len(rows) == limit, nil
}

// Followers implements [store.Cases].
func (r *Reader) Followers(ctx context.Context, district string, id uuid.UUID) ([]uuid.UUID, error) {
	return r.IDs(ctx, district, r.sql.Followers, id[:])
}

// CaseByNumber implements [store.Cases].
func (r *Reader) CaseByNumber(ctx context.Context, district string, n store.Number) (uuid.UUID, error) {
	ids, err := r.IDs(ctx, district, r.sql.Numbered, n.Series, n.Count)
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
	return r.IDs(ctx, district, r.sql.Ending, fmt.Sprintf("%04d", n.Count), n.Series, limit)
}

// IDs reads the ids of cases of a district.
func (r *Reader) IDs(ctx context.Context, district, statement string, args ...any) ([]uuid.UUID, error) {
	var rows []ID
	if err := r.all(ctx, &rows, statement, append([]any{DistrictID(district)}, args...)...); err != nil {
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
		return r.all(ctx, rows, r.sql.Journal, DistrictID(district), id[:], last.Seq, PageSize)
	})
}

// Log implements [store.Cases].
func (r *Reader) Log(ctx context.Context, district string, after int64) iter.Seq2[store.Record, error] {
	return pages(district, store.Record{Position: after}, (*JournalRow).Record, func(rows *[]JournalRow, last store.Record) error {
		return r.all(ctx, rows, r.sql.Log, DistrictID(district), last.Position, PageSize)
	})
}

// Register implements [store.Registers].
func (r *Reader) Register(ctx context.Context, district string, after int64) iter.Seq2[store.RegisterRecord, error] {
	return pages(district, store.RegisterRecord{Position: after}, (*registered).record, func(rows *[]registered, last store.RegisterRecord) error {
		return r.all(ctx, rows, r.sql.Register, DistrictID(district), last.Position, PageSize)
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
	if err := r.get(ctx, &e, r.sql.Command, DistrictID(district), command[:]); err != nil {
		return store.Record{}, fmt.Errorf("command %s in district %q: %w", command, district, err)
	}
	return e.Record(district)
}

// Cursor implements [store.Cursors].
func (r *Reader) Cursor(ctx context.Context, district, reader string) (position int64, err error) {
	err = r.get(ctx, &position, r.sql.Cursor, DistrictID(district), reader)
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
	err := r.all(ctx, &rows, r.sql.Cursors)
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
	err := r.all(ctx, &rows, r.sql.Asked, DistrictID(district))
	asked := map[uuid.UUID]string{}
	for _, x := range rows {
		asked[x.CaseID.UUID] = x.Asked
	}
	return asked, err
}

// Outdated implements [store.Summaries].
func (r *Reader) Outdated(ctx context.Context, district string, edition int64, now time.Time, limit int) ([]uuid.UUID, error) {
	return r.IDs(ctx, district, r.sql.Outdated, edition, r.instant(now), limit)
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
	err = r.all(ctx, &found, r.sql.Count, string(list), r.instant(now), by.StoredIndex(), by.Procedure, by.Month, by.Unit, by.Found)
	all := map[string][]store.Count{}
	for i := range found {
		f := &found[i]
		f.LateSince = f.LateAt.Time
		all[names[f.District]] = append(all[names[f.District]], f.Count)
	}
	return all, err
}

// Private implements [store.PrivateValues].
func (r *Reader) Private(ctx context.Context, district string, id uuid.UUID) ([]store.PrivateValue, error) {
	var rows []struct {
		Seq   int64  `db:"seq"`
		Name  string `db:"name"`
		Salt  []byte `db:"salt"`
		Value []byte `db:"value"`
	}
	if err := r.all(ctx, &rows, r.sql.Private, DistrictID(district), id[:]); err != nil {
		return nil, err
	}
	var all []store.PrivateValue
	for _, p := range rows {
		all = append(all, store.PrivateValue{Seq: p.Seq, Name: p.Name, Salt: p.Salt, Value: p.Value})
	}
	return all, nil
}

// Search implements [store.PrivateValues].
func (r *Reader) Search(ctx context.Context, district, text string, limit int) ([]uuid.UUID, error) {
	from, until := prefixed(text)
	for rows := limit; ; rows *= 4 { // a case may have several such values
		ids, err := r.IDs(ctx, district, r.sql.Search, from, until, rows)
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
	return r.IDs(ctx, district, r.sql.Bearers, handle, limit)
}

// Note implements [store.Notes].
func (r *Reader) Note(ctx context.Context, kind, district, name string) ([]byte, error) {
	var value []byte
	err := r.get(ctx, &value, r.sql.Note, DistrictID(district), kind, name)
	return value, err
}

// Notes implements [store.Notes].
func (r *Reader) Notes(ctx context.Context, kind, district string) (all []store.Note, err error) {
	if district == "" {
		err = r.all(ctx, &all, r.sql.AllNotes, kind)
	} else {
		err = r.all(ctx, &all, r.sql.Notes, DistrictID(district), kind)
	}
	return all, err
}

// Secret implements [store.PrivateValues].
func (r *Reader) Secret(ctx context.Context, district string) ([]byte, error) {
	var secret []byte
	if err := r.get(ctx, &secret, r.sql.Secret, DistrictID(district)); err != nil {
		return nil, fmt.Errorf("district %q: %w", district, err)
	}
	return secret, nil
}

// ListDefinitions implements [store.Definitions].
func (r *Reader) ListDefinitions(ctx context.Context, after int) ([]store.Definition, error) {
	var rows []definition
	if err := r.all(ctx, &rows, r.sql.Definitions, after); err != nil {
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
	if q.Limit < 1 {
		return nil, fmt.Errorf("%w: limit %d", store.ErrInvalid, q.Limit)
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
	args := []any{DistrictID(q.District), r.instant(after.At), after.Case[:], q.Limit, q.Officer, int(q.Status), q.Unit, q.Procedure, q.State, q.Outcome, nil}
	if !q.Late.IsZero() {
		args[10] = r.instant(q.Late)
	}
	for _, by := range []store.Order{store.ByDue, store.ByOpening, store.ByChange} {
		args = append(args, r.instant(spans[by].From), r.instant(spans[by].Until))
	}
	if q.Search != (store.SearchTerms{}) {
		for _, text := range q.Search.Prefixes {
			from, until := prefixed(text)
			args = append(args, from, until)
		}
		args = append(args, fmt.Sprintf("%04d", q.Search.NumberEnd.Count), q.Search.NumberEnd.Series)
	}
	var found []summary
	if err := r.all(ctx, &found, r.ordered(&q), args...); err != nil {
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

// ordered is the statement that reads summaries, in the order of a query. Written is that
// of the openings. A query that only open cases can match reads no others, however many
// have ended.
func (r *Reader) ordered(q *store.SummaryQuery) string {
	open := q.Status == store.Open || q.Unit != "" || q.Officer != "" || !q.Late.IsZero() || q.Due != (store.Span{})
	column := [...]string{store.ByOpening: "opened_at", store.ByDue: "due_at", store.ByChange: "changed_at"}[q.Order]
	if q.Search != (store.SearchTerms{}) {
		after, latest := ">", ""
		if q.Descending {
			after, latest = "<", " desc"
		}
		return strings.NewReplacer("(o.opened_at, o.case_id) >", "(o."+column+", o.case_id) "+after, "by o.opened_at, o.case_id", "by o."+column+latest+", o.case_id"+latest,
			"s."+column+" >=", "o."+column+" >=", "s."+column+" <", "o."+column+" <").Replace(r.sql.Sought)
	}
	statement, index, by := r.sql.Summaries, "summary_"+strings.TrimSuffix(column, "_at"), column+", case_id"
	switch {
	case open && q.Order == store.ByDue:
		statement = r.sql.DueSummaries
	case open:
		statement, index = r.sql.OpenSummaries, "summary_late"
	case q.Procedure != "":
		index = "summary_procedure"
	case q.Order == store.ByDue:
		index = "sqlite_autoindex_summary_1"
		if q.Status == store.Ended { // none has a due
			by = "case_id"
		}
	}
	after := ">"
	if q.Descending {
		after, by = "<", strings.Replace(by, ",", " desc,", 1)+" desc"
	}
	procedure := "'' or procedure"
	if q.Procedure != "" { // so that its index serves
		procedure = "procedure and procedure"
	}
	return strings.NewReplacer("summary_opened", index, "(opened_at, case_id) >", "("+column+", case_id) "+after,
		"by opened_at, case_id", "by "+by, "'' or procedure", procedure).Replace(statement)
}
