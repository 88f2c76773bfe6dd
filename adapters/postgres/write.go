package postgres

import (
	"context"
	"encoding/json"
	"fmt"
	"strings"
	"time"

	"github.com/google/uuid"
	"github.com/lib/pq/oid"

	"github.com/motcua/motcua/adapters/internal/sqlstore"
	"github.com/motcua/motcua/engine/store"
)

// The results of the SQL functions other than commit_v1.
const (
	resultDone     = 1
	resultConflict = 2
	resultPast     = 3
	resultUnknown  = 4 // unknown district; from append_v1, the district id belongs to another name
)

// Append implements [store.Registers].
func (s *Store) Append(ctx context.Context, name string, expect int64, records []store.RegisterRecord) error {
	if err := store.CheckRegister(name, expect, records); err != nil {
		return err
	}
	at := array{elem: oid.T_timestamptz}
	kind := array{elem: oid.T_text}
	hash := array{elem: oid.T_bytea}
	bytes := array{elem: oid.T_bytea}
	for i := range records {
		r := &records[i]
		at.instant(r.At)
		kind.text(r.Kind)
		hash.blob(r.Hash[:])
		bytes.blob(r.Bytes)
	}
	if s.distributed && expect == 0 { // first, so that no district is ever missing from the directory
		if _, err := call[string](ctx, s, sqlEnlist, sqlstore.DistrictID(name), name); err != nil {
			return err
		}
	}
	answer, err := call[[]byte](ctx, s, sqlAppend, sqlstore.DistrictID(name), name, expect, at.bytes(), kind.bytes(), hash.bytes(), bytes.bytes())
	if err != nil {
		return err
	}
	var result struct {
		Kind int
		Size int64
		At   time.Time
	}
	switch err := json.Unmarshal(answer, &result); {
	case err != nil:
		return fmt.Errorf("%w: the register of %q answered %s: %w", store.ErrCorrupt, name, answer, err)
	case result.Kind == resultConflict:
		return fmt.Errorf("register of %q is at %d, not %d: %w", name, result.Size, expect, store.ErrConflict)
	case result.Kind == resultPast:
		return &store.PastError{District: name, NotBefore: result.At.UTC()}
	case result.Kind == resultUnknown:
		return fmt.Errorf("%w: the id of district %q collides with that of another district", store.ErrInvalid, name)
	}
	return nil
}

// SetCursor implements [store.Cursors].
func (s *Store) SetCursor(ctx context.Context, name, reader string, from, to int64) error {
	if err := store.CheckCursor(name, reader, from, to); err != nil {
		return err
	}
	result, err := call[int](ctx, s, sqlSetCursor, sqlstore.DistrictID(name), reader, from, to)
	return cursorError(result, err, name, reader, from)
}

// cursorError converts the result of a function that moves a cursor.
func cursorError(result int, err error, name, reader string, from int64) error {
	switch {
	case err != nil:
		return err
	case result == resultUnknown:
		return fmt.Errorf("district %q: %w", name, store.ErrNotFound)
	case result != resultDone:
		return fmt.Errorf("cursor %q of district %q is not at %d: %w", reader, name, from, store.ErrConflict)
	}
	return nil
}

// PutItems implements [store.Items]. Old values leave the files as described at Erase.
func (s *Store) PutItems(ctx context.Context, district string, items []store.Item) error {
	if err := store.CheckItems(district, items); err != nil || len(items) == 0 {
		return err
	}
	kind := array{elem: oid.T_text}
	name := array{elem: oid.T_text}
	value := array{elem: oid.T_bytea}
	for _, n := range items {
		kind.text(n.Kind)
		name.text(n.Name)
		if len(n.Value) == 0 {
			value.null()
		} else {
			value.blob(n.Value)
		}
	}
	_, err := call[string](ctx, s, sqlPutItems, sqlstore.DistrictID(district), district, kind.bytes(), name.bytes(), value.bytes())
	return err
}

// PutDefinitions implements [store.Definitions].
func (s *Store) PutDefinitions(ctx context.Context, ds []store.Definition) error {
	if err := store.CheckDefinitions(ds); err != nil || len(ds) == 0 {
		return err
	}
	a := [5]array{{elem: oid.T_text}, {elem: oid.T_text}, {elem: oid.T_bytea}, {elem: oid.T_bytea}, {elem: oid.T_bytea}}
	for _, d := range ds {
		a[0].text(d.Procedure)
		a[1].text(d.Version)
		a[2].blob(sqlstore.HexBytes(d.RulesHash))
		a[3].blob(sqlstore.HexBytes(d.TextsHash))
		a[4].blob(d.Source)
	}
	stored, err := call[bool](ctx, s, sqlDefine, a[0].bytes(), a[1].bytes(), a[2].bytes(), a[3].bytes(), a[4].bytes())
	if err != nil {
		return err
	}
	if !stored {
		return fmt.Errorf("the procedure version already exists: %w", store.ErrConflict)
	}
	return nil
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
	return sqlOpenCasesFirst + strings.Replace(sqlstore.SQLSummaries, "motcua.summary where district_id = $1 and", "summary where", 1)
}

// Summarise implements [store.Summaries].
func (s *Store) Summarise(ctx context.Context, name, reader string, from, to int64, rows []store.Summary) error {
	if err := store.CheckSummaries(name, reader, from, to, rows); err != nil {
		return err
	}
	a := make([]array, 18)
	for i, elem := range []oid.Oid{
		oid.T_uuid, oid.T_int8, oid.T_int8, oid.T_timestamptz, oid.T_text, oid.T_text, oid.T_text,
		oid.T_text, oid.T_text, oid.T_text, oid.T_timestamptz, oid.T_timestamptz,
		oid.T_timestamptz, oid.T_bool, oid.T_text, oid.T_timestamptz, oid.T_timestamptz, oid.T_text,
	} {
		a[i] = array{elem: elem, sizeHint: typicalElement * len(rows)}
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
	return cursorError(moved, err, name, reader, from)
}

// Erase implements [store.PrivateValues]. The values become unreadable at once. Their bytes leave
// the table at its next vacuum, and the write-ahead log, its archive and backups when those expire.
func (s *Store) Erase(ctx context.Context, name string, id uuid.UUID, names ...string) (int, error) {
	list := array{elem: oid.T_text}
	for _, field := range names {
		list.text(field)
	}
	return call[int](ctx, s, sqlErase, sqlstore.DistrictID(name), id, list.bytes())
}

// SetSecret implements [store.PrivateValues].
func (s *Store) SetSecret(ctx context.Context, name string, secret []byte) error {
	if err := store.CheckSecret(secret); err != nil {
		return err
	}
	switch result, err := call[int](ctx, s, sqlSetSecret, sqlstore.DistrictID(name), secret); {
	case err != nil:
		return err
	case result == resultUnknown:
		return fmt.Errorf("district %q: %w", name, store.ErrNotFound)
	case result != resultDone:
		return fmt.Errorf("district %q has entries: %w", name, store.ErrConflict)
	}
	return nil
}
