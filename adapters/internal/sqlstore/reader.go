// Package sqlstore contains the code that the SQLite and PostgreSQL stores share: read queries, row types and migration
// checks. The read queries can be shared because both schemas have the same columns. Writes differ between the
// databases, so each store implements its own. A store embeds a [Reader]:
//
//	s.Reader = sqlstore.NewReader(sqlstore.Dialect{Get: s.get, Select: s.all, …})
package sqlstore

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"iter"
	"maps"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/store"
)

// Query is a function that runs a SQL statement and scans the result into dest. It must translate driver errors into
// the errors of package store. If it expects a single row and finds no row, it returns store.ErrNotFound.
type Query func(ctx context.Context, dest any, statement string, args ...any) error

// Dialect holds the functions and SQL statements that differ between SQLite and PostgreSQL. Each store passes its own
// Dialect to [NewReader].
type Dialect struct {
	// Get reads one row, and Select reads all rows into a slice.
	Get, Select Query
	// Instant converts a time to a SQL parameter. The zero time must sort before all other times.
	Instant func(time.Time) any
	// IDs converts a list of district ids to a single SQL parameter.
	IDs func([]int64) any
	// CaseIDs converts a list of case ids to a single SQL parameter.
	CaseIDs func([]uuid.UUID) any
	// MoveSweeps reschedules cases that were checked for due timers too early. The sweep_at column says when to check a
	// case. MoveSweeps sets it to the time of the case's next timer, but no earlier than the case's last journal entry.
	//
	// It skips a case that has changed since it was read, and does nothing in a read-only store.
	MoveSweeps func(ctx context.Context, district string, cases []SweptRow) error
	// Summaries returns the variant of [SQLSummaries] that the database executes most efficiently for q.
	Summaries func(q *store.SummaryQuery) string
	// These are the SQL statements that each database needs in its own syntax.
	AllDistricts, OneDistrict, CasesByNumberEnd, SearchSummaries, AwaitingAnswer string
	// These statements also differ between the databases, and take a list of district ids as a parameter.
	Count, SomeDistricts, SomeCursors string
}

// Reader implements the read-only methods of [store.Store] in SQL. The SQLite and PostgreSQL stores both embed a
// Reader.
type Reader struct{ db Dialect }

// NewReader returns a Reader that runs its queries through the database-specific functions in d.
func NewReader(d Dialect) Reader { return Reader{d} }

// PageSize is the number of rows that iterators such as [Reader.Log] fetch per query. They read in pages so that no
// query stays open while the caller works. An open query would keep the database from cleaning up dead rows or its
// write-ahead log.
const PageSize = 256

// Clock returns the time of the database's virtual clock, which tests and simulations use in place of the real time. If
// the database has no virtual clock, it returns the zero time and false.
func (r *Reader) Clock(ctx context.Context) (now time.Time, virtual bool, err error) {
	var at Instant
	err = r.db.Get(ctx, &at, SQLClock)
	if errors.Is(err, store.ErrNotFound) {
		return time.Time{}, false, nil
	}
	if err != nil {
		return at.Time, true, err
	}

	if at.Invalid {
		return at.Time, true, &store.CorruptError{Why: InvalidColumn("clock.now")}
	}
	return at.Time, true, nil
}

// selectDistricts runs a query about the named districts, and scans the rows into dest. The caller supplies three
// versions of the SQL: for all districts, for one district and for several. The number of names selects the version,
// and no names means all districts.
func (r *Reader) selectDistricts(ctx context.Context, dest any, names []string, all, one, some string) error {
	switch len(names) {
	case 0:
		return r.db.Select(ctx, dest, all)
	case 1:
		return r.db.Select(ctx, dest, one, DistrictID(names[0]))
	}

	ids := make([]int64, len(names))
	for i, name := range names {
		ids[i] = DistrictID(name)
	}
	return r.db.Select(ctx, dest, some, r.db.IDs(ids))
}

// selectCases runs a query about the given cases of a district, and scans the rows into dest. The caller supplies two
// versions of the SQL: for one case, which the database need not plan each time, and for several.
func (r *Reader) selectCases(ctx context.Context, dest any, district string, ids []uuid.UUID, one, some string) error {
	if len(ids) == 1 {
		return r.db.Select(ctx, dest, one, DistrictID(district), UUID(ids[0]))
	}
	return r.db.Select(ctx, dest, some, DistrictID(district), r.db.CaseIDs(ids))
}

// Directory implements [store.Store] for a database on one machine. It lists all districts, sorted by name.
func (r *Reader) Directory(ctx context.Context) (all []store.Listing, err error) {
	err = r.db.Select(ctx, &all, SQLDirectory)
	return all, err
}

// Districts implements [store.Store]. For each named district, it reports where the district's logs end and whether any
// background work is pending. With no names, it covers all districts. The result is sorted by name.
func (r *Reader) Districts(ctx context.Context, names ...string) ([]store.District, error) {
	var rows []headRow
	err := r.selectDistricts(ctx, &rows, names, r.db.AllDistricts, r.db.OneDistrict, r.db.SomeDistricts)
	if err != nil {
		return nil, err
	}

	var all []store.District
	for i := range rows {
		district, err := rows[i].district()
		if err != nil {
			return nil, err
		}
		all = append(all, district)
	}
	slices.SortFunc(all, func(a, b store.District) int { return strings.Compare(a.Name, b.Name) })
	return all, nil
}

// List implements [store.Cases]. It returns one page of a district's case rows, in order of case id.
func (r *Reader) List(ctx context.Context, query store.Query) ([]store.Row, error) {
	if err := store.CheckLimit(query.Limit); err != nil {
		return nil, err
	}

	var found []CaseRow
	districtID := DistrictID(query.District)
	err := r.db.Select(ctx, &found, sqlCases, districtID, UUID(query.After), query.Limit, int(query.Status))
	if err != nil {
		return nil, err
	}

	var rows []store.Row
	for i := range found {
		row, err := found[i].Row(query.District)
		if err != nil {
			return nil, err
		}
		rows = append(rows, row)
	}
	return rows, nil
}

// SweptRow is a case row that [Reader.Due] has read while looking for timers to fire. WakeAt is when the case's next
// timer fires, and SweepAt is an indexed copy of that time. To save index updates, a commit that postpones a timer may
// leave the copy unchanged, so SweepAt can be too early.
type SweptRow struct {
	CaseRow
	SweepAt Instant `db:"sweep_at"`
}

// Due implements [store.Timers]. It returns one page of the cases that have a timer due at or before the given time.
//
// The query uses sweep_at, an indexed copy of the time of each case's next timer. To save index updates, a commit that
// postpones a timer may leave the copy unchanged. The query can thus find cases that are not yet due. Due leaves those
// cases out, and corrects their sweep_at with [Dialect.MoveSweeps].
func (r *Reader) Due(
	ctx context.Context, district string, after store.PageKey, now time.Time, limit int,
) (due []store.Row, next store.PageKey, more bool, err error) {
	if err := store.CheckLimit(limit); err != nil {
		return nil, after, false, err
	}

	var page []SweptRow
	err = r.db.Select(ctx, &page, sqlDue,
		DistrictID(district), r.db.Instant(after.At), UUID(after.Case), r.db.Instant(now), limit)
	if err != nil {
		return nil, after, false, err
	}

	next = after
	var notDue []SweptRow
	for i := range page {
		swept := &page[i]
		id := swept.CaseID.UUID
		// An invalid sweep_at must fail the call, because that column is part of the page key, which is needed to
		// continue.
		if swept.SweepAt.Invalid {
			why := InvalidColumn("cases.sweep_at")
			return nil, next, false, &store.CorruptError{District: district, Case: id, Why: why}
		}
		next = store.PageKey{At: swept.SweepAt.Time, Case: id}

		row, err := swept.Row(district)
		switch {
		case err != nil:
			// Other damage to a row must not keep the remaining timers from firing. The caller gets the error when it
			// reads that case.
			due = append(due, store.Row{District: district, Case: id})
		case !row.Wake.IsZero() && !row.Wake.After(now):
			due = append(due, row)
		default: // the case's next timer fires later, or it no longer has a timer
			notDue = append(notDue, *swept)
		}
	}

	if len(notDue) > 0 {
		err = r.db.MoveSweeps(ctx, district, notDue)
	}
	return due, next, len(page) == limit, err
}

// Followers implements [store.Cases]. It returns the ids of the cases that correct, repeat or appeal the given case.
func (r *Reader) Followers(ctx context.Context, district string, id uuid.UUID) ([]uuid.UUID, error) {
	return r.caseIDs(ctx, district, sqlFollowers, UUID(id))
}

// CaseByNumber implements [store.Cases]. It returns the id of the case with the given public case number, or
// store.ErrNotFound.
func (r *Reader) CaseByNumber(ctx context.Context, district string, n store.Number) (uuid.UUID, error) {
	ids, err := r.caseIDs(ctx, district, sqlCaseByNumber, n.Series, n.Count)
	if err != nil {
		return uuid.Nil, err
	}
	if len(ids) == 0 {
		return uuid.Nil, fmt.Errorf("number %s in %q: %w", n, district, store.ErrNotFound)
	}
	return ids[0], nil
}

// CasesByNumberEnd implements [store.Cases]. It finds cases by the last part of their public case number, such as
// "1201-0001".
func (r *Reader) CasesByNumberEnd(
	ctx context.Context, district string, end store.Number, limit int,
) ([]uuid.UUID, error) {
	return r.caseIDs(ctx, district, r.db.CasesByNumberEnd, fmt.Sprintf("%04d", end.Count), end.Series, limit)
}

// caseIDs runs a SQL statement that selects one column of case ids, and returns the ids. The statement's first
// parameter is the district's id, and args are the remaining parameters. It returns a *store.CorruptError if a stored
// id is malformed.
func (r *Reader) caseIDs(ctx context.Context, district, statement string, args ...any) ([]uuid.UUID, error) {
	var rows []ID
	args = append([]any{DistrictID(district)}, args...)
	if err := r.db.Select(ctx, &rows, statement, args...); err != nil {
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

// Journal implements [store.Cases]. It yields a case's entries in order, starting after the given sequence number. Pass
// 0 for the whole journal.
func (r *Reader) Journal(
	ctx context.Context, district string, id uuid.UUID, after int64,
) iter.Seq2[store.Record, error] {
	readPage := func(rows *[]JournalRow, last store.Record) error {
		return r.db.Select(ctx, rows, sqlJournal, DistrictID(district), UUID(id), last.Seq, PageSize)
	}
	return pages(district, store.Record{Seq: after}, (*JournalRow).Record, readPage)
}

// Load implements [store.Cases]. It returns the row and the whole journal of each case in keys, using one query per
// district.
func (r *Reader) Load(ctx context.Context, keys []store.Key) ([]store.Loaded, error) {
	all := make([]store.Loaded, len(keys))
	byDistrict := map[string]map[uuid.UUID]*store.Loaded{}
	for i, key := range keys {
		if byDistrict[key.District] == nil {
			byDistrict[key.District] = map[uuid.UUID]*store.Loaded{}
		}
		byDistrict[key.District][key.Case] = &all[i]
	}

	for district, cases := range byDistrict {
		if err := r.loadInto(ctx, district, cases); err != nil {
			return nil, err
		}
	}

	// If a key is repeated, only its last occurrence has been filled in, so copy the result to the others.
	for i, key := range keys {
		all[i] = *byDistrict[key.District][key.Case]
	}
	return all, nil
}

// loadInto reads the rows and journals of several cases of one district in a single query. The map gives the id of each
// case to read, and a pointer to the struct to fill in. The struct of an unknown case stays zero.
func (r *Reader) loadInto(ctx context.Context, district string, cases map[uuid.UUID]*store.Loaded) error {
	var rows []*loadedRow
	if err := r.selectCases(ctx, &rows, district, slices.Collect(maps.Keys(cases)), sqlLoadOne, sqlLoad); err != nil {
		return err
	}

	sortLoaded(rows)
	for _, row := range rows {
		row.addTo(cases[row.CaseID.UUID], district)
	}
	return nil
}

// LoadWith is like [Reader.Load], but reads all the cases with the given statement, whatever their districts. The
// statement must return the columns of sqlLoad, and as "n" the position of the row's case in keys, counted from 1.
func (r *Reader) LoadWith(
	ctx context.Context, keys []store.Key, statement string, args ...any,
) ([]store.Loaded, error) {
	var rows []*loadedRow
	if err := r.db.Select(ctx, &rows, statement, args...); err != nil {
		return nil, err
	}

	sortLoaded(rows)
	all := make([]store.Loaded, len(keys))
	for _, row := range rows {
		row.addTo(&all[row.Ordinal-1], keys[row.Ordinal-1].District)
	}
	return all, nil
}

// sortLoaded sorts rows as [loadedRow.addTo] needs them: each case's own row first, and then its entries in sequence.
func sortLoaded(rows []*loadedRow) {
	place := func(row *loadedRow) int64 {
		if !row.IsEntry {
			return math.MinInt64
		}
		return row.Seq
	}
	slices.SortFunc(rows, func(a, b *loadedRow) int { return cmp.Compare(place(a), place(b)) })
}

// Dependents implements [store.Cases]. It returns the data that is stored alongside each case's journal, such as the
// case's personal values and its summary for lists. An audit checks this data against the journal.
func (r *Reader) Dependents(ctx context.Context, district string, ids []uuid.UUID) ([]store.Dependents, error) {
	cases := r.db.CaseIDs(ids)
	numbered, err := r.caseIDs(ctx, district, sqlNumberedCases, cases)
	if err != nil {
		return nil, err
	}

	private, err := r.Private(ctx, district, ids)
	if err != nil {
		return nil, err
	}

	var summaries []summaryRow
	if err := r.db.Select(ctx, &summaries, sqlSummaryOfMany, DistrictID(district), cases); err != nil {
		return nil, err
	}

	// The statements return their rows in no order, so each row is matched to its case by id.
	all := make([]store.Dependents, len(ids))
	byCase := make(map[uuid.UUID]*store.Dependents, len(ids))
	for i, id := range ids {
		all[i].Private = private[i]
		byCase[id] = &all[i]
	}
	for _, id := range numbered {
		byCase[id].NumberResolves = true
	}

	for i := range summaries {
		summary, err := summaries[i].summary(district)
		if err != nil {
			return nil, err
		}
		byCase[summary.Case].Summary = summary
	}
	return all, nil
}

// Log implements [store.Cases]. It yields the journal entries of all the district's cases in commit order, starting
// after the given position. Pass 0 for the whole log.
func (r *Reader) Log(ctx context.Context, district string, after int64) iter.Seq2[store.Record, error] {
	readPage := func(rows *[]JournalRow, last store.Record) error {
		return r.db.Select(ctx, rows, sqlLog, DistrictID(district), last.Position, PageSize)
	}
	return pages(district, store.Record{Position: after}, (*JournalRow).Record, readPage)
}

// ConfigLog implements [store.ConfigLogs]. It yields the district's configuration changes in order, starting after the
// given position. Pass 0 for the whole log.
func (r *Reader) ConfigLog(ctx context.Context, district string, after int64) iter.Seq2[store.ConfigLogRecord, error] {
	readPage := func(rows *[]configLogRow, last store.ConfigLogRecord) error {
		return r.db.Select(ctx, rows, sqlConfigLogPage, DistrictID(district), last.Position, PageSize)
	}
	return pages(district, store.ConfigLogRecord{Position: after}, (*configLogRow).record, readPage)
}

// pages returns an iterator that reads a long query result page by page, starting after the given value. It converts
// each row to a T, and stops at the first error.
//
// The readPage callback receives the last value yielded, or at first the starting value. It must fetch the next
// [PageSize] rows, or all that remain.
func pages[R, T any](
	district string, after T, convert func(row *R, district string) (T, error), readPage func(rows *[]R, last T) error,
) iter.Seq2[T, error] {
	return func(yield func(T, error) bool) {
		last := after
		for {
			var rows []R
			if err := readPage(&rows, last); err != nil {
				var none T
				yield(none, err)
				return
			}

			for i := range rows {
				value, err := convert(&rows[i], district)
				if err != nil {
					yield(value, err)
					return
				}
				if !yield(value, nil) {
					return
				}
				last = value
			}

			if len(rows) < PageSize {
				return
			}
		}
	}
}

// Command implements [store.Cases]. It returns the journal entry that was created by the command with the given id, or
// store.ErrNotFound.
func (r *Reader) Command(ctx context.Context, district string, command uuid.UUID) (store.Record, error) {
	var row JournalRow
	if err := r.db.Get(ctx, &row, SQLCommand, DistrictID(district), UUID(command)); err != nil {
		return store.Record{}, fmt.Errorf("command %s in district %q: %w", command, district, err)
	}
	return row.Record(district)
}

// Cursor implements [store.Cursors]. It returns the position up to which the named background task has processed the
// district's log, or 0 if no position is stored.
func (r *Reader) Cursor(ctx context.Context, district, reader string) (position int64, err error) {
	err = r.db.Get(ctx, &position, sqlCursor, DistrictID(district), reader)
	if errors.Is(err, store.ErrNotFound) {
		return 0, nil
	}
	return position, err
}

// Cursors implements [store.Cursors]. It returns the last log position that each background task has processed, keyed
// by district and then by task name. If no districts are given, it covers all districts.
func (r *Reader) Cursors(ctx context.Context, districts ...string) (map[string]map[string]int64, error) {
	var rows []struct {
		District string `db:"name"`
		Reader   string `db:"reader"`
		Position int64  `db:"position"`
	}
	err := r.selectDistricts(ctx, &rows, districts, sqlCursors, sqlCursorsOfOne, r.db.SomeCursors)

	all := map[string]map[string]int64{}
	for _, row := range rows {
		if all[row.District] == nil {
			all[row.District] = map[string]int64{}
		}
		all[row.District][row.Reader] = row.Position
	}
	return all, err
}

// Private implements [store.PrivateValues]. It returns the personal data of each case, in the order of ids. Personal
// data is stored outside the journal, so that it can be erased.
func (r *Reader) Private(ctx context.Context, district string, ids []uuid.UUID) ([][]store.PrivateValue, error) {
	var rows []struct {
		CaseID ID `db:"case_id"`
		store.PrivateValue
	}
	if err := r.selectCases(ctx, &rows, district, ids, sqlPrivateOfOne, sqlPrivate); err != nil {
		return nil, err
	}

	byCase := make(map[uuid.UUID][]store.PrivateValue, len(ids))
	for _, row := range rows {
		byCase[row.CaseID.UUID] = append(byCase[row.CaseID.UUID], row.PrivateValue)
	}

	// The statement returns its rows in no order.
	values := make([][]store.PrivateValue, len(ids))
	for i, id := range ids {
		values[i] = byCase[id]
		slices.SortFunc(values[i], func(a, b store.PrivateValue) int {
			return cmp.Or(cmp.Compare(a.Seq, b.Seq), cmp.Compare(a.Name, b.Name))
		})
	}
	return values, nil
}

// Search implements [store.PrivateValues]. It returns at most limit cases that have a searchable personal value, such
// as the applicant's name, beginning with text.
func (r *Reader) Search(ctx context.Context, district, text string, limit int) ([]uuid.UUID, error) {
	from, until := PrefixRange(text)

	// A case may have several matching values, so it can take more than limit rows to find limit cases.
	for rowLimit := limit; ; rowLimit *= 4 {
		ids, err := r.caseIDs(ctx, district, sqlSearch, from, until, rowLimit)
		if err != nil {
			return nil, err
		}

		cases := store.Distinct(ids, limit)
		hasReadAll := len(ids) < rowLimit
		if len(cases) == limit || hasReadAll {
			return cases, nil
		}
	}
}

// SearchAny implements [store.PrivateValues] with one statement for each text.
func (r *Reader) SearchAny(ctx context.Context, district string, texts []string, limit int) ([]uuid.UUID, error) {
	return store.SearchEach(ctx, r.Search, district, texts, limit)
}

// PrefixRange returns the bounds for a prefix search in SQL: a UTF-8 value begins with text if from <= value < until.
// If text is "", the range matches nothing.
func PrefixRange(text string) (from, until []byte) {
	if text == "" {
		return []byte{}, []byte{}
	}
	return []byte(text), append([]byte(text), 0xff) // greater than any byte of UTF-8
}

// CasesByHandle implements [store.PrivateValues]. It finds one applicant's cases by their handle, a keyed hash that
// identifies the applicant.
func (r *Reader) CasesByHandle(ctx context.Context, district string, handle []byte, limit int) ([]uuid.UUID, error) {
	return r.caseIDs(ctx, district, sqlCasesByHandle, handle, limit)
}

// Item implements [store.Items]. It returns one value from the key-value store, or store.ErrNotFound.
func (r *Reader) Item(ctx context.Context, kind, district, name string) ([]byte, error) {
	var value []byte
	err := r.db.Get(ctx, &value, sqlItem, DistrictID(district), kind, name)
	return value, err
}

// Items implements [store.Items]. It returns the key-value items of one kind in a district, or in all districts if
// district is "".
func (r *Reader) Items(ctx context.Context, kind, district string) (all []store.Item, err error) {
	if district == "" {
		err = r.db.Select(ctx, &all, sqlAllItems, kind)
	} else {
		err = r.db.Select(ctx, &all, sqlItems, DistrictID(district), kind)
	}
	return all, err
}

// Secret implements [store.PrivateValues]. It returns the district's random key for keyed hashes of personal data, such
// as the hash that identifies an applicant.
func (r *Reader) Secret(ctx context.Context, district string) ([]byte, error) {
	var secret []byte
	if err := r.db.Get(ctx, &secret, sqlSecret, DistrictID(district)); err != nil {
		return nil, fmt.Errorf("district %q: %w", district, err)
	}
	return secret, nil
}

// ListDefinitions implements [store.Definitions]. It returns the published procedure files in the order in which they
// were stored, skipping the given number of files at the start.
func (r *Reader) ListDefinitions(ctx context.Context, after int) ([]store.Definition, error) {
	var rows []definitionRow
	if err := r.db.Select(ctx, &rows, sqlDefinitions, after); err != nil {
		return nil, err
	}

	var all []store.Definition
	for i := range rows {
		all = append(all, rows[i].definition())
	}
	return all, nil
}
