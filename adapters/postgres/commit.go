package postgres

import (
	"context"
	"fmt"

	"github.com/google/uuid"
	"github.com/jmoiron/sqlx"
	"github.com/lib/pq/oid"

	"github.com/motcua/motcua/adapters/internal/sqlstore"
	"github.com/motcua/motcua/engine/store"
)

// MixesDistricts implements [store.Committer].
func (s *Store) MixesDistricts() bool { return true }

// Commit implements [store.Committer].
//
// If the server rejects a change that [store.Change.Check] allows, the batch is repeated in one
// transaction with a savepoint per change. Only that change fails, and the batch is still atomic.
func (s *Store) Commit(ctx context.Context, changes []store.Change) ([]store.Outcome, error) {
	if len(changes) == 0 {
		return nil, s.checkUsable(ctx)
	}
	outcomes := make([]store.Outcome, len(changes))
	var valid []int // indexes of the changes that pass Check
	for i := range changes {
		if err := changes[i].Check(); err != nil {
			outcomes[i] = store.Outcome{Kind: store.Failed, Err: err}
		} else {
			valid = append(valid, i)
		}
	}
	if len(valid) == 0 {
		return outcomes, s.checkUsable(ctx)
	}
	args := commitArgs(changes, valid)
	var result commitResult
	err := s.write(ctx, func(ctx context.Context) (err error) {
		result, err = callCommit(ctx, s.db, args, len(valid))
		return err
	})
	if isPoison(err) {
		return s.commitOneByOne(ctx, changes, valid, outcomes)
	}
	if err != nil {
		return nil, err
	}
	return outcomes, s.fillOutcomes(ctx, changes, valid, result, outcomes)
}

// commitResult is what commit_v1 returns: one element of each slice per change. seq is that of the
// case before the change.
type commitResult struct{ kind, seq, position, register, number []int64 }

// The values of commitResult.kind.
const (
	kindWon = iota + 1
	kindReplayed
	kindConflict
	kindUnknownDistrict
	kindFenced
)

// fillOutcomes converts a result to the outcomes of the changes at the indexes valid. The original
// entries of replayed commands take a second query: replays are rare, and entries never change.
func (s *Store) fillOutcomes(ctx context.Context, changes []store.Change, valid []int, result commitResult, outcomes []store.Outcome) error {
	districts, commands := array{elem: oid.T_int8}, array{elem: oid.T_uuid}
	var replays []int
	for k, i := range valid {
		c := &changes[i]
		switch result.kind[k] {
		case kindWon:
			outcomes[i] = store.Outcome{Kind: store.Won, Seq: c.Row.Seq, Count: result.number[k], Position: result.position[k]}
		case kindReplayed:
			districts.int(sqlstore.DistrictID(c.Row.District))
			commands.id(c.Command())
			replays = append(replays, i)
		case kindConflict:
			outcomes[i] = store.Outcome{Kind: store.Conflict, Seq: result.seq[k], Register: result.register[k]}
		case kindUnknownDistrict:
			outcomes[i] = store.Outcome{Kind: store.Failed, Err: fmt.Errorf("district %q: %w", c.Row.District, store.ErrNotFound)}
		case kindFenced:
			outcomes[i] = store.Outcome{Kind: store.Failed, Err: fmt.Errorf("district %q, fence %d: %w", c.Row.District, c.Fence, store.ErrFenced)}
		default:
			return fmt.Errorf("%w: the commit function returned %d", store.ErrCorrupt, result.kind[k])
		}
	}
	if len(replays) == 0 {
		return nil
	}
	var found []struct {
		N int64 `db:"n"`
		sqlstore.JournalRow
	}
	if err := s.all(ctx, &found, sqlReplays, districts.bytes(), commands.bytes()); err != nil {
		return err
	}
	if len(found) != len(replays) {
		return fmt.Errorf("%w: found %d of %d entries of repeated commands", store.ErrCorrupt, len(found), len(replays))
	}
	for k := range found {
		i := replays[found[k].N-1]
		first, err := found[k].Record(changes[i].Row.District)
		if err != nil {
			return err
		}
		outcomes[i] = store.Outcome{Kind: store.Replayed, First: first}
	}
	return nil
}

// callCommit calls commit_v1.
func callCommit(ctx context.Context, on sqlx.QueryerContext, args []any, changes int) (result commitResult, err error) {
	var kind, seq, position, register, number intArray
	row := on.QueryRowxContext(ctx, sqlCommit, args...)
	if err := row.Scan(&kind, &seq, &position, &register, &number); err != nil {
		return result, err
	}
	if len(kind) != changes || len(seq) != changes || len(position) != changes || len(register) != changes || len(number) != changes {
		return result, fmt.Errorf("%w: the commit function returned %d results for %d changes", store.ErrCorrupt, len(kind), changes)
	}
	return commitResult{kind, seq, position, register, number}, nil
}

// commitOneByOne commits a batch in one transaction, with a savepoint for each change. It locks all
// districts first, in the order that every writer uses.
func (s *Store) commitOneByOne(ctx context.Context, changes []store.Change, valid []int, outcomes []store.Outcome) ([]store.Outcome, error) {
	districts := array{elem: oid.T_int8}
	single := make([][]any, len(valid))
	for k, i := range valid {
		districts.int(sqlstore.DistrictID(changes[i].Row.District))
		single[k] = commitArgs(changes, valid[k:k+1])
	}
	result := make([]commitResult, len(valid))
	refused := make([]error, len(valid))
	err := s.write(ctx, func(ctx context.Context) error {
		t, err := s.db.BeginTxx(ctx, nil)
		if err != nil {
			return err
		}
		defer func() { _ = t.Rollback() }() // a no-op after Commit
		if _, err := t.ExecContext(ctx, sqlLock, districts.bytes()); err != nil {
			return err
		}
		for k := range single {
			if result[k], refused[k], err = commitInSavepoint(ctx, t, single[k]); err != nil {
				return err
			}
		}
		return t.Commit()
	})
	if err != nil {
		return nil, err
	}
	for k, i := range valid {
		if refused[k] != nil {
			outcomes[i] = store.Outcome{Kind: store.Failed, Err: translate(refused[k])}
		} else if err := s.fillOutcomes(ctx, changes, valid[k:k+1], result[k], outcomes); err != nil {
			return nil, err
		}
	}
	return outcomes, nil
}

// commitInSavepoint applies one change inside t. If the server rejects the change, it rolls back to
// the savepoint and returns the reason as refused.
func commitInSavepoint(ctx context.Context, t *sqlx.Tx, args []any) (result commitResult, refused, err error) {
	if _, err := t.ExecContext(ctx, sqlSavepoint); err != nil {
		return result, nil, err
	}
	result, err = callCommit(ctx, t, args, 1)
	switch {
	case isPoison(err):
		_, rollbackErr := t.ExecContext(ctx, sqlRollbackSavepoint)
		return result, err, rollbackErr
	case err != nil:
		return result, nil, err
	}
	_, err = t.ExecContext(ctx, sqlReleaseSavepoint)
	return result, nil, err
}

// commitArgs encodes the changes at the indexes which as the parameters of commit_v1. The result
// shares no memory with the changes.
func commitArgs(changes []store.Change, which []int) []any {
	arrays := make([]array, len(commitTypes))
	for i, elem := range commitTypes {
		arrays[i] = array{elem: elem, sizeHint: typicalElement * len(which)}
	}
	docs, bytes := &arrays[15], &arrays[22] // the two large arrays
	for _, i := range which {
		docs.sizeHint += len(changes[i].Row.Doc)
		for k := range changes[i].Entries {
			bytes.sizeHint += typicalElement + len(changes[i].Entries[k].Bytes)
		}
	}
	for n, i := range which {
		c := &changes[i]
		putCase(arrays[1:18], c)
		putEntries(arrays[18:23], int64(n)+1, c)
		putPrivate(arrays[23:], int64(n)+1, c)
	}
	for _, end := range segments(changes, which) {
		arrays[0].int(end)
	}
	all := make([]any, len(arrays))
	for i := range arrays {
		all[i] = arrays[i].bytes()
	}
	return all
}

// typicalElement is the encoded size of a hash; most elements are shorter.
const typicalElement = 4 + 32

// commitTypes are the element types of the parameters of commit_v1.
var commitTypes = []oid.Oid{
	oid.T_int8,
	oid.T_int8, oid.T_uuid, oid.T_int8, oid.T_timestamptz, oid.T_int8, oid.T_uuid, oid.T_int8,
	oid.T_int8, oid.T_timestamptz, oid.T_text, oid.T_text, oid.T_text, oid.T_uuid, oid.T_timestamptz, oid.T_bytea, oid.T_text, oid.T_int8,
	oid.T_int8, oid.T_int8, oid.T_uuid, oid.T_bytea, oid.T_bytea,
	oid.T_int8, oid.T_int8, oid.T_text, oid.T_bytea, oid.T_bytea,
}

func putCase(a []array, c *store.Change) {
	r := &c.Row
	a[0].int(sqlstore.DistrictID(r.District))
	a[1].id(r.Case)
	a[2].int(c.Expect)
	a[3].instant(c.Since)
	a[4].int(c.Register)
	a[5].id(c.Command())
	a[6].int(c.Fence)
	a[7].int(r.Seq)
	a[8].instant(r.At)
	a[9].text(r.Outcome)
	a[10].text(r.Unit)
	a[11].text(r.Officer)
	a[12].id(r.Follows)
	a[13].instant(r.Wake)
	a[14].blob(r.Doc)
	a[15].text(r.Number.Series)
	a[16].int(r.Number.Count)
}

func putEntries(a []array, n int64, c *store.Change) {
	for i := range c.Entries {
		e := &c.Entries[i]
		a[0].int(n)
		a[1].int(e.Seq)
		a[2].id(e.Command)
		a[3].blob(e.Hash[:])
		a[4].blob(e.Bytes)
	}
}

func putPrivate(a []array, n int64, c *store.Change) {
	for i := range c.Private {
		p := &c.Private[i]
		a[0].int(n)
		a[1].int(p.Seq)
		a[2].text(p.Name)
		a[3].blob(p.Salt)
		a[4].blob(p.Value)
	}
}

// segments splits a batch before each change that repeats a case or a command id, and returns the
// 1-based index of the last change of each segment.
func segments(changes []store.Change, which []int) []int64 {
	type key struct {
		district string
		id       uuid.UUID
		command  bool
	}
	var ends []int64
	seen := make(map[key]bool, 2*len(which))
	for n, i := range which {
		c := &changes[i]
		caseKey := key{c.Row.District, c.Row.Case, false}
		commandKey := key{c.Row.District, c.Command(), true}
		if seen[caseKey] || commandKey.id != uuid.Nil && seen[commandKey] {
			ends = append(ends, int64(n))
			clear(seen)
		}
		seen[caseKey], seen[commandKey] = true, true
	}
	return append(ends, int64(len(which)))
}
