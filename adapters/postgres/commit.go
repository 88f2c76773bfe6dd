package postgres

import (
	"cmp"
	"context"
	"database/sql"
	"errors"
	"fmt"
	"slices"

	"github.com/google/uuid"
	"github.com/jmoiron/sqlx"
	"github.com/lib/pq/oid"

	"github.com/motcua/motcua/adapters/internal/sqlstore"
	"github.com/motcua/motcua/engine/store"
)

// MixesDistricts implements [store.Committer]. On Citus a transaction of several districts would
// need a two-phase commit, and would fail with any of their workers.
func (s *Store) MixesDistricts() bool { return !s.apart }

// pending is a change that passed Check, and the place of its outcome.
type pending struct {
	*store.Change
	district int64
	outcome  *store.Outcome
}

// Commit implements [store.Committer].
//
// If the server rejects a change that [store.Change.Check] allows, the changes of its district are
// repeated in one transaction with a savepoint each, so that only that change fails.
func (s *Store) Commit(ctx context.Context, changes []store.Change) ([]store.Outcome, error) {
	if err := s.checkUsable(ctx); err != nil || len(changes) == 0 {
		return nil, err
	}
	outcomes := make([]store.Outcome, len(changes))
	batch := make([]pending, 0, len(changes))
	for i := range changes {
		if err := changes[i].Check(); err != nil {
			outcomes[i] = store.Outcome{Kind: store.Failed, Err: err}
		} else {
			batch = append(batch, pending{&changes[i], sqlstore.DistrictID(changes[i].Row.District), &outcomes[i]})
		}
	}
	// Every writer locks districts in this order, so none deadlocks.
	slices.SortStableFunc(batch, func(a, b pending) int { return cmp.Compare(a.district, b.district) })
	var err error
	switch {
	case s.apart:
		err = eachDistrict(ctx, batch, s.commit)
	case len(batch) > 0:
		err = s.commit(ctx, batch)
	}
	if errors.Is(err, sql.ErrNoRows) { // see ifSameTables
		err = s.replaced(ctx)
	}
	if err != nil {
		return nil, err
	}
	return outcomes, nil
}

// Command implements [store.Store]. The engine acknowledges a repeated command that it finds here, so the entry must
// be as durable as a commit. PostgreSQL shows a commit that no standby has confirmed once its wait is cancelled or the
// server restarts. So Command ends with a write that changes nothing, and which the standby confirms after the entry.
func (s *Store) Command(ctx context.Context, district string, command uuid.UUID) (store.Record, error) {
	first, err := s.Reader.Command(ctx, district, command)
	if err != nil {
		return first, err
	}
	if !s.readOnly {
		const nowhere = -1 // no cursor is there, so the call only locks the district
		_, err = call[int](ctx, s, sqlSetCursor, sqlstore.DistrictID(district), "", nowhere, nowhere)
	}
	return first, err
}

// eachDistrict calls do for the changes of each district of a sorted batch, until it fails.
func eachDistrict(ctx context.Context, batch []pending, do func(context.Context, []pending) error) error {
	for len(batch) > 0 {
		n := 1
		for n < len(batch) && batch[n].district == batch[0].district {
			n++
		}
		if err := do(ctx, batch[:n]); err != nil {
			return err
		}
		batch = batch[n:]
	}
	return nil
}

// commit commits a sorted batch in one transaction, and sets its outcomes.
func (s *Store) commit(ctx context.Context, batch []pending) error {
	statement, args := sqlCommit, commitArgs(batch)
	if !s.apart && len(batch) > 1 && !repeatsCase(batch) {
		statement, args = sqlBatch, args[1:]
	}
	mixed := batch[0].district != batch[len(batch)-1].district
	var district any
	if !mixed {
		district = batch[0].district
	}
	var result intArray
	err := s.write(ctx, district, func(ctx context.Context) error {
		err := s.db.GetContext(ctx, &result, s.ifSameTables(statement), args...)
		if mixed && isTransient(err) { // not tried again: the engine sends each district alone
			return fmt.Errorf("%w: one of several districts is busy: %s", store.ErrUnavailable, err.Error())
		}
		return err
	})
	switch {
	case isPoison(err):
		return eachDistrict(ctx, batch, s.commitOneByOne)
	case err != nil:
		return err
	}
	return s.setOutcomes(ctx, batch, result)
}

// repeatsCase reports whether two changes are for the same case, which batch_v1 would try in vain.
func repeatsCase(batch []pending) bool {
	seen := make(map[uuid.UUID]struct{}, len(batch))
	for _, c := range batch {
		seen[c.Row.Case] = struct{}{}
	}
	return len(seen) < len(batch)
}

// The kinds of outcome in the result of commit_v1.
const (
	kindWon = iota + 1
	kindReplayed
	kindConflict
	kindUnknownDistrict
	kindFenced
	kindFull
)

// resultWidth is how many numbers commit_v1 returns for each change.
const resultWidth = 3

// setOutcomes converts the result of commit_v1 to the outcomes of a batch.
func (s *Store) setOutcomes(ctx context.Context, batch []pending, result []int64) error {
	if len(result) != resultWidth*len(batch) {
		return fmt.Errorf("%w: the commit function returned %d numbers for %d changes", store.ErrCorrupt, len(result), len(batch))
	}
	var replays []pending
	for i, c := range batch {
		switch r := result[resultWidth*i:]; r[0] {
		case kindWon:
			*c.outcome = store.Outcome{Kind: store.Won, Seq: c.Row.Seq, Position: r[1], Count: r[2]}
		case kindReplayed:
			replays = append(replays, c)
		case kindConflict:
			*c.outcome = store.Outcome{Kind: store.Conflict, Seq: r[1], Register: r[2]}
		case kindUnknownDistrict:
			c.fail(fmt.Errorf("district %q: %w", c.Row.District, store.ErrNotFound))
		case kindFenced:
			c.fail(fmt.Errorf("district %q, fence %d: %w", c.Row.District, c.Fence, store.ErrFenced))
		case kindFull:
			c.fail(fmt.Errorf("series %q: %w", c.Row.Number.Series, store.ErrFull))
		default:
			return fmt.Errorf("%w: the commit function returned %d", store.ErrCorrupt, r[0])
		}
	}
	return eachDistrict(ctx, replays, s.setReplays)
}

func (c pending) fail(err error) { *c.outcome = store.Outcome{Kind: store.Failed, Err: err} }

// setReplays sets the outcomes of replayed changes of one district. Their original entries take a
// second query: replays are rare, and entries never change.
func (s *Store) setReplays(ctx context.Context, replays []pending) error {
	commands := array{elem: oid.T_uuid}
	for _, c := range replays {
		commands.id(c.Command())
	}
	var found []sqlstore.JournalRow
	if err := s.all(ctx, &found, sqlReplays, replays[0].district, commands.bytes()); err != nil {
		return err
	}
	firsts := map[uuid.UUID]store.Record{}
	for i := range found {
		first, err := found[i].Record(replays[0].Row.District)
		if err != nil {
			return err
		}
		firsts[first.Command] = first
	}
	for _, c := range replays {
		first, ok := firsts[c.Command()]
		if !ok {
			return fmt.Errorf("%w: the entry of the repeated command %s is missing", store.ErrCorrupt, c.Command())
		}
		*c.outcome = store.Outcome{Kind: store.Replayed, First: first}
	}
	return nil
}

// commitOneByOne commits the changes of one district in one transaction, with a savepoint each.
func (s *Store) commitOneByOne(ctx context.Context, batch []pending) error {
	args := make([][]any, len(batch))
	for i := range batch {
		args[i] = commitArgs(batch[i : i+1])
	}
	results := make([]intArray, len(batch))
	refused := make([]error, len(batch))
	err := s.write(ctx, batch[0].district, func(ctx context.Context) error {
		t, err := s.db.BeginTxx(ctx, nil)
		if err != nil {
			return err
		}
		defer func() { _ = t.Rollback() }() // a no-op after Commit
		for i := range args {
			if results[i], refused[i], err = s.commitInSavepoint(ctx, t, args[i]); err != nil {
				return err
			}
		}
		return t.Commit()
	})
	if err != nil {
		return err
	}
	for i := range batch {
		if refused[i] != nil {
			batch[i].fail(translate(refused[i]))
			continue
		}
		if err := s.setOutcomes(ctx, batch[i:i+1], results[i]); err != nil {
			return err
		}
	}
	return nil
}

// commitInSavepoint applies one change inside t. If the server rejects the change, it rolls back to
// the savepoint and returns the reason as refused.
func (s *Store) commitInSavepoint(ctx context.Context, t *sqlx.Tx, args []any) (result intArray, refused, err error) {
	if _, err := t.ExecContext(ctx, sqlSavepoint); err != nil {
		return nil, nil, err
	}
	switch err = t.GetContext(ctx, &result, s.ifSameTables(sqlCommit), args...); {
	case isPoison(err):
		_, rollbackErr := t.ExecContext(ctx, sqlRollbackSavepoint)
		return nil, err, rollbackErr
	case err != nil:
		return nil, nil, err
	}
	_, err = t.ExecContext(ctx, sqlReleaseSavepoint)
	return result, nil, err
}

// commitArgs encodes a sorted batch as the parameters of commit_v1. Those of batch_v1 are the same
// without the first. The result shares no memory with the changes.
func commitArgs(batch []pending) []any {
	arrays := make([]array, len(commitTypes))
	for i, elem := range commitTypes {
		arrays[i] = array{elem: elem, sizeHint: typicalElement * len(batch)}
	}
	docs, bytes := &arrays[15], &arrays[22] // the two large arrays
	for _, c := range batch {
		docs.sizeHint += len(c.Row.Doc)
		for k := range c.Entries {
			bytes.sizeHint += typicalElement + len(c.Entries[k].Bytes)
		}
	}
	for n, c := range batch {
		putCase(arrays[:18], c)
		putEntries(arrays[18:23], int64(n)+1, c.Change)
		putPrivate(arrays[23:], int64(n)+1, c.Change)
	}
	args := append(make([]any, 0, 1+len(arrays)), batch[0].district)
	for i := range arrays {
		args = append(args, arrays[i].bytes())
	}
	return args
}

// typicalElement is the encoded size of a hash; most elements are shorter.
const typicalElement = 4 + 32

// commitTypes are the element types of the arrays that commit_v1 and batch_v1 take.
var commitTypes = []oid.Oid{
	oid.T_int8, oid.T_uuid, oid.T_int8, oid.T_timestamptz, oid.T_int8, oid.T_timestamptz, oid.T_uuid, oid.T_int8,
	oid.T_int8, oid.T_timestamptz, oid.T_text, oid.T_text, oid.T_text, oid.T_uuid, oid.T_timestamptz, oid.T_bytea, oid.T_text, oid.T_int8,
	oid.T_int8, oid.T_int8, oid.T_uuid, oid.T_bytea, oid.T_bytea,
	oid.T_int8, oid.T_int8, oid.T_text, oid.T_bytea, oid.T_bytea,
}

func putCase(a []array, c pending) {
	r := &c.Row
	a[0].int(c.district)
	a[1].id(r.Case)
	a[2].int(c.Expect)
	a[3].instant(c.Since)
	a[4].int(c.Register)
	a[5].instant(c.Epoch)
	a[6].id(c.Command())
	a[7].int(c.Fence)
	a[8].int(r.Seq)
	a[9].instant(r.At)
	a[10].text(r.Outcome)
	a[11].text(r.Unit)
	a[12].text(r.Officer)
	a[13].id(r.Follows)
	a[14].instant(r.Wake)
	a[15].blob(r.Doc)
	a[16].text(r.Number.Series)
	a[17].int(r.Number.Count)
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
