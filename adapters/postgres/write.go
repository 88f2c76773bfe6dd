package postgres

import (
	"context"
	"encoding/json"
	"fmt"
	"strings"
	"time"

	"github.com/google/uuid"
	"github.com/lib/pq"
	"github.com/lib/pq/oid"

	"github.com/motcua/motcua/adapters/internal/sqlstore"
	"github.com/motcua/motcua/engine/store"
)

// Result codes of the SQL functions that modify the database, such as motcua.cursor. resultConflict means that the
// stored state is not what the caller expected. resultPast means that a new configuration record is dated too early.
// Changes to cases have their own codes; see kindWon.
const (
	resultDone     = 1
	resultConflict = 2
	resultPast     = 3
	resultUnknown  = 4 // no such district; when creating a district, its id is already taken
)

// Append implements [store.ConfigLogs]. It atomically adds records to a district's configuration log. The expect
// parameter is the position of the log's last record, or 0 to create the district.
func (s *Store) Append(
	ctx context.Context, district string, expect int64, records []store.ConfigLogRecord, items ...store.Item,
) error {
	if err := store.CheckConfigLog(district, expect, records); err != nil {
		return err
	}
	if err := store.CheckItems(district, items); err != nil {
		return err
	}
	id := sqlstore.DistrictID(district)

	times := array{elem: oid.T_timestamptz}
	kinds := array{elem: oid.T_text}
	hashes := array{elem: oid.T_bytea}
	bodies := array{elem: oid.T_bytea}
	for i := range records {
		record := &records[i]
		times.instant(record.At)
		kinds.text(record.Kind)
		hashes.blob(record.Hash[:])
		bodies.blob(record.Bytes)
	}

	// On Citus, the coordinator lists the districts in a directory table, which needs a separate write. Make that write
	// first, so that a failure between the two writes cannot leave a district that is missing from the directory.
	isNewDistrict := expect == 0
	if s.distributed && isNewDistrict {
		if _, err := call[string](ctx, s, sqlEnlist, id, district); err != nil {
			return err
		}
	}

	statement := sqlAppend
	args := []any{id, district, expect, times.bytes(), kinds.bytes(), hashes.bytes(), bodies.bytes()}
	if len(items) > 0 {
		statement = sqlAppendWithItems
		args = append(args, itemArrays(items)...)
	}
	answer, err := call[[]byte](ctx, s, statement, args...)
	if err != nil {
		return err
	}
	return appendError(answer, district, expect)
}

// appendError converts the JSON result of the SQL function motcua.append, which appends to a district's configuration
// log, into a Go error. It returns nil if the records were appended. The district's name and the expected log position
// only add detail to the error.
func appendError(answer []byte, district string, expect int64) error {
	var result struct {
		Kind int
		Size int64     // with resultConflict, the position of the log's last record
		At   time.Time // with resultPast, the earliest time that a new record may have
	}
	if err := json.Unmarshal(answer, &result); err != nil {
		return fmt.Errorf("%w: the configuration log of %q answered %s: %w", store.ErrCorrupt, district, answer, err)
	}

	switch result.Kind {
	case resultConflict:
		return fmt.Errorf("configuration log of %q is at %d, not %d: %w", district, result.Size, expect, store.ErrConflict)
	case resultPast:
		return &store.PastError{District: district, NotBefore: result.At.UTC()}
	case resultUnknown:
		return fmt.Errorf("%w: the id of district %q collides with that of another district", store.ErrInvalid, district)
	}
	return nil
}

// SetCursor implements [store.Cursors]. It records how far the background task named reader has processed a district's
// log, by moving its cursor from oldPosition to newPosition. SetCursor returns ErrConflict if the stored position is
// not oldPosition.
func (s *Store) SetCursor(ctx context.Context, district, reader string, oldPosition, newPosition int64) error {
	if err := store.CheckCursor(district, reader, oldPosition, newPosition); err != nil {
		return err
	}

	result, err := call[int](ctx, s, sqlSetCursor, sqlstore.DistrictID(district), reader, oldPosition, newPosition)
	if err != nil {
		return err
	}
	return cursorError(result, district, reader, oldPosition)
}

// cursorError converts the result code of an SQL function that moves a cursor into a Go error, or nil for success. A
// cursor records how far a background task (the reader) has processed a district's log. The from parameter is the
// position at which the caller expected the cursor to be.
func cursorError(result int, district, reader string, from int64) error {
	switch result {
	case resultDone:
		return nil
	case resultUnknown:
		return fmt.Errorf("district %q: %w", district, store.ErrNotFound)
	default:
		return fmt.Errorf("cursor %q of district %q is not at %d: %w", reader, district, from, store.ErrConflict)
	}
}

// PutItems implements [store.Items]. It atomically writes key-value items, and deletes those whose Value is empty. The
// bytes of an old value stay on disk for a while; see [Store.Erase].
func (s *Store) PutItems(ctx context.Context, district string, items []store.Item) error {
	if err := store.CheckItems(district, items); err != nil {
		return err
	}
	if len(items) == 0 {
		return nil
	}

	args := append([]any{sqlstore.DistrictID(district), district}, itemArrays(items)...)
	_, err := call[string](ctx, s, sqlPutItems, args...)
	return err
}

// SwapItems implements [store.Swapper].
func (s *Store) SwapItems(ctx context.Context, district string, swaps []store.Swap) ([]bool, error) {
	if err := store.CheckSwaps(district, swaps); err != nil {
		return nil, err
	}

	items := make([]store.Item, len(swaps))
	seen := array{elem: oid.T_bytea}
	for i, swap := range swaps {
		items[i] = swap.Item
		seen.blob(swap.Seen)
	}
	args := append([]any{sqlstore.DistrictID(district), district, seen.bytes()}, itemArrays(items)...)
	return call[pq.BoolArray](ctx, s, sqlSwapItems, args...)
}

// itemArrays returns the kinds, names and values of items as three SQL arguments.
func itemArrays(items []store.Item) []any {
	kinds := array{elem: oid.T_text}
	names := array{elem: oid.T_text}
	values := array{elem: oid.T_bytea}
	for _, item := range items {
		kinds.text(item.Kind)
		names.text(item.Name)
		if len(item.Value) == 0 {
			values.null() // deletes the item
		} else {
			values.blob(item.Value)
		}
	}
	return []any{kinds.bytes(), names.bytes(), values.bytes()}
}

// PutDefinitions implements [store.Definitions].
func (s *Store) PutDefinitions(ctx context.Context, definitions []store.Definition) error {
	if err := store.CheckDefinitions(definitions); err != nil {
		return err
	}
	if len(definitions) == 0 {
		return nil
	}

	procedures := array{elem: oid.T_text}
	versions := array{elem: oid.T_text}
	rulesHashes := array{elem: oid.T_bytea}
	textsHashes := array{elem: oid.T_bytea}
	sources := array{elem: oid.T_bytea}
	for _, definition := range definitions {
		procedures.text(definition.Procedure)
		versions.text(definition.Version)
		rulesHashes.blob(sqlstore.HexBytes(definition.RulesHash))
		textsHashes.blob(sqlstore.HexBytes(definition.TextsHash))
		sources.blob(definition.Source)
	}

	stored, err := call[bool](ctx, s, sqlDefine,
		procedures.bytes(), versions.bytes(), rulesHashes.bytes(), textsHashes.bytes(), sources.bytes())
	if err != nil {
		return err
	}
	// The SQL function stores nothing if one of the versions already exists with other rules or texts.
	if !stored {
		return fmt.Errorf("the procedure version already exists: %w", store.ErrConflict)
	}
	return nil
}

// Lease implements [store.Leases]. It acquires or renews the right of one engine instance (the owner) to do a
// district's background work. It returns a fencing token, which increases whenever the lease gets a new owner. The
// lifetime is measured by the database server's clock.
func (s *Store) Lease(
	ctx context.Context, name string, owner uuid.UUID, lifetime time.Duration,
) (fence int64, err error) {
	if err := store.CheckLease(owner, lifetime); err != nil {
		return 0, err
	}

	fence, err = call[int64](ctx, s, sqlLease, sqlstore.DistrictID(name), owner, lifetime.Microseconds())
	if err != nil {
		return 0, err
	}

	switch {
	case fence == 0: // another owner holds the lease
		return 0, fmt.Errorf("district %q: %w", name, store.ErrFenced)
	case fence < 0:
		return 0, fmt.Errorf("district %q: %w", name, store.ErrNotFound)
	}
	return fence, nil
}

// summariesStatement returns the SQL statement that lists the case summaries for query. If only open cases can match,
// it rewrites the generic statement so that PostgreSQL does not scan the far more numerous ended cases. It implements
// [sqlstore.Dialect.Summaries].
func summariesStatement(query *store.SummaryQuery) string {
	if !sqlstore.OnlyOpen(query) {
		return sqlstore.SQLSummaries
	}

	// The partial index summary_due lists the open cases by due date. PostgreSQL uses it only if the statement repeats
	// the index's condition.
	if query.Order == store.ByDue {
		return strings.Replace(sqlstore.SQLSummaries, "summary where", "summary where outcome = '' and", 1)
	}

	// For any other order, select the open cases first, in a WITH clause named "summary", and query that instead of the
	// table.
	fromOpenCases := strings.Replace(sqlstore.SQLSummaries, "motcua.summary where district_id = $1 and", "summary where", 1)
	return sqlOpenCasesFirst + fromOpenCases
}

// Summarise implements [store.Summaries]. It writes case summaries, which a background task (the reader) has computed
// from a district's log. In the same transaction, it records the task's new position in that log, as [Store.SetCursor]
// does.
func (s *Store) Summarise(ctx context.Context, district, reader string, from, to int64, rows []store.Summary) error {
	if err := store.CheckSummaries(district, reader, from, to, rows); err != nil {
		return err
	}

	columns := make([]array, len(summaryTypes))
	for i, elem := range summaryTypes {
		columns[i] = newArray(elem, len(rows))
	}
	for i := range rows {
		putSummary(columns, &rows[i])
	}

	args := []any{sqlstore.DistrictID(district), reader, from, to}
	for i := range columns {
		args = append(args, columns[i].bytes())
	}
	result, err := call[int](ctx, s, sqlSummarise, args...)
	if err != nil {
		return err
	}
	return cursorError(result, district, reader, from)
}

// summaryTypes lists the PostgreSQL type of each column of a case summary. The SQL function motcua.summarise writes
// many summaries at once, and takes one array for each column. The order must match putSummary, which fills those
// arrays.
var summaryTypes = [...]oid.Oid{
	oid.T_uuid, oid.T_int8, oid.T_int8, oid.T_timestamptz,
	oid.T_text, oid.T_text, oid.T_text, oid.T_text, oid.T_text, oid.T_text,
	oid.T_timestamptz, oid.T_timestamptz, oid.T_timestamptz, oid.T_bool,
	oid.T_text, oid.T_timestamptz, oid.T_timestamptz, oid.T_text,
	oid.T_timestamptz, oid.T_text, oid.T_text, oid.T_timestamptz, oid.T_text,
}

// putSummary appends each field of summary to the array for its column, so that many summaries can be written in one
// SQL call. A zero RefreshAt or Due is stored as a date in the far future, so that it sorts after real dates. Any other
// zero time is stored as NULL.
func putSummary(columns []array, summary *store.Summary) {
	columns[0].id(summary.Case)
	columns[1].int(summary.Seq)
	columns[2].int(summary.Edition)
	columns[3].instant(sqlstore.OrNever(summary.RefreshAt))

	columns[4].text(summary.Procedure)
	columns[5].text(summary.State)
	columns[6].text(summary.Outcome)
	columns[7].text(summary.Unit)
	columns[8].text(summary.Officer)
	columns[9].text(summary.Month)

	columns[10].instant(sqlstore.OrNever(summary.Due))
	columns[11].instant(summary.Late)
	columns[12].instant(summary.Resolved)
	columns[13].bool(summary.ResolvedLate)

	columns[14].text(summary.Found)
	columns[15].instant(summary.Opened)
	columns[16].instant(summary.Changed)
	columns[17].text(summary.AwaitsAnswerFrom)

	columns[18].instant(summary.Received)
	columns[19].text(string(summary.Figures))
	columns[20].text(summary.CountsIn)
	columns[21].instant(summary.CountedAt)
	columns[22].text(summary.WorklistRow)
}

// Erase implements [store.PrivateValues].
//
// The values become unreadable at once. Their bytes remain in the table's files until its next vacuum, and in the
// write-ahead log, the log's archive and backups until those expire.
func (s *Store) Erase(
	ctx context.Context, district string, id uuid.UUID, first, last int64, names ...string,
) (int, error) {
	list := array{elem: oid.T_text}
	for _, name := range names {
		list.text(name)
	}
	return call[int](ctx, s, sqlErase, sqlstore.DistrictID(district), id, first, last, list.bytes())
}

// SetSecret implements [store.PrivateValues]. It replaces a district's secret key, so that a district copied from
// another database keeps its key. It returns ErrConflict if the district already has journal entries.
func (s *Store) SetSecret(ctx context.Context, district string, secret []byte) error {
	if err := store.CheckSecret(secret); err != nil {
		return err
	}

	result, err := call[int](ctx, s, sqlSetSecret, sqlstore.DistrictID(district), secret)
	if err != nil {
		return err
	}

	switch result {
	case resultDone:
		return nil
	case resultUnknown:
		return fmt.Errorf("district %q: %w", district, store.ErrNotFound)
	default:
		return fmt.Errorf("district %q has entries: %w", district, store.ErrConflict)
	}
}
