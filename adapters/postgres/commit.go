package postgres

import (
	"context"
	"encoding/binary"
	"fmt"
	"math"
	"time"

	"github.com/google/uuid"
	"github.com/jmoiron/sqlx"
	"github.com/lib/pq/oid"

	"github.com/motcua/motcua/adapters/internal/sqlstore"
	"github.com/motcua/motcua/engine/store"
)

// Commit implements [store.Committer].
//
// A change that the server refuses, though the port allows it, is found by
// doing the batch again one by one, in one transaction with a savepoint for
// each: its neighbours are unharmed, and still all of them are durable or none.
func (s *Store) Commit(ctx context.Context, changes []store.Change) ([]store.Outcome, error) {
	if len(changes) == 0 {
		return nil, s.open(ctx)
	}
	outcomes := make([]store.Outcome, len(changes))
	var good []int // the changes that can be stored, by their place
	for i := range changes {
		if err := changes[i].Check(); err != nil {
			outcomes[i] = store.Outcome{Kind: store.Failed, Err: err}
		} else {
			good = append(good, i)
		}
	}
	if len(good) == 0 {
		return outcomes, s.open(ctx)
	}
	whole := args(changes, good)
	var said answers
	err := s.write(ctx, func(ctx context.Context) (err error) {
		said, err = callCommit(ctx, s.db, whole, len(good))
		return err
	})
	if isPoison(err) {
		return s.oneByOne(ctx, changes, good, outcomes)
	}
	if err != nil {
		return nil, err
	}
	return outcomes, s.outcomes(ctx, changes, good, said, outcomes)
}

// answers are what commit_v1 says, one element of each for each change. The
// sequence is that of the case as it stood.
type answers struct{ kind, seq, position, register, number []int64 }

// Kinds of answers.
const (
	answerWon = iota + 1
	answerReplayed
	answerConflict
	answerUnknown
	answerFenced
)

// outcomes writes the answers down in the places of their changes. The first
// answers to commands that were sent again are read apart: they are in the
// journal for ever, and are seldom asked for.
func (s *Store) outcomes(ctx context.Context, changes []store.Change, good []int, said answers, outcomes []store.Outcome) error {
	districts, commands := array{of: oid.T_int8}, array{of: oid.T_uuid}
	var replays []int
	for k, i := range good {
		c := &changes[i]
		switch said.kind[k] {
		case answerWon:
			outcomes[i] = store.Outcome{Kind: store.Won, Seq: c.Row.Seq, Count: said.number[k], Position: said.position[k]}
		case answerReplayed:
			districts.int(sqlstore.DistrictID(c.Row.District))
			commands.id(c.Command())
			replays = append(replays, i)
		case answerConflict:
			outcomes[i] = store.Outcome{Kind: store.Conflict, Seq: said.seq[k], Register: said.register[k]}
		case answerUnknown:
			outcomes[i] = store.Outcome{Kind: store.Failed, Err: fmt.Errorf("district %q: %w", c.Row.District, store.ErrNotFound)}
		case answerFenced:
			outcomes[i] = store.Outcome{Kind: store.Failed, Err: fmt.Errorf("district %q, fence %d: %w", c.Row.District, c.Fence, store.ErrFenced)}
		default:
			return fmt.Errorf("%w: the commit function answers %d", store.ErrCorrupt, said.kind[k])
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
		return fmt.Errorf("%w: %d of %d entries of commands that were just seen", store.ErrCorrupt, len(found), len(replays))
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

// callCommit calls the function.
func callCommit(ctx context.Context, on sqlx.QueryerContext, args []any, changes int) (said answers, err error) {
	var kind, seq, position, register, number ints
	row := on.QueryRowxContext(ctx, sqlCommit, args...)
	if err := row.Scan(&kind, &seq, &position, &register, &number); err != nil {
		return said, err
	}
	if len(kind) != changes || len(seq) != changes || len(position) != changes || len(register) != changes || len(number) != changes {
		return said, fmt.Errorf("%w: the commit function gives %d answers to %d changes", store.ErrCorrupt, len(kind), changes)
	}
	return answers{kind, seq, position, register, number}, nil
}

// oneByOne commits the changes of a batch in one transaction, each under a
// savepoint. All districts are held first, in the order in which everybody
// takes them.
func (s *Store) oneByOne(ctx context.Context, changes []store.Change, good []int, outcomes []store.Outcome) ([]store.Outcome, error) {
	districts := array{of: oid.T_int8}
	single := make([][]any, len(good))
	for k, i := range good {
		districts.int(sqlstore.DistrictID(changes[i].Row.District))
		single[k] = args(changes, good[k:k+1])
	}
	said := make([]answers, len(good))
	refused := make([]error, len(good))
	err := s.write(ctx, func(ctx context.Context) error {
		t, err := s.db.BeginTxx(ctx, nil)
		if err != nil {
			return err
		}
		defer func() { _ = t.Rollback() }() // after a commit it does nothing
		if _, err := t.ExecContext(ctx, sqlLock, districts.bytes()); err != nil {
			return err
		}
		for k := range single {
			if said[k], refused[k], err = savepoint(ctx, t, single[k]); err != nil {
				return err
			}
		}
		return t.Commit()
	})
	if err != nil {
		return nil, err
	}
	for k, i := range good {
		if refused[k] != nil {
			outcomes[i] = store.Outcome{Kind: store.Failed, Err: translate(refused[k])}
		} else if err := s.outcomes(ctx, changes, good[k:k+1], said[k], outcomes); err != nil {
			return nil, err
		}
	}
	return outcomes, nil
}

// savepoint commits one change inside a transaction, or takes it back if the
// server refuses it.
func savepoint(ctx context.Context, t *sqlx.Tx, args []any) (said answers, refused, err error) {
	if _, err := t.ExecContext(ctx, sqlMark); err != nil {
		return said, nil, err
	}
	said, err = callCommit(ctx, t, args, 1)
	switch {
	case isPoison(err):
		_, back := t.ExecContext(ctx, sqlBackOut)
		return said, err, back
	case err != nil:
		return said, nil, err
	}
	_, err = t.ExecContext(ctx, sqlGoOn)
	return said, nil, err
}

// args writes changes as the parameters of commit_v1, in its order. Nothing
// of the changes is kept.
func args(changes []store.Change, which []int) []any {
	arrays := make([]array, len(shape))
	for i, of := range shape {
		arrays[i] = array{of: of, room: usual * len(which)}
	}
	docs, bytes := &arrays[15], &arrays[22] // the long ones
	for _, i := range which {
		docs.room += len(changes[i].Row.Doc)
		for k := range changes[i].Entries {
			bytes.room += usual + len(changes[i].Entries[k].Bytes)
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

// usual is the length of an element with a hash in it; most are shorter.
const usual = 4 + 32

// shape is the element type of each array of commit_v1.
var shape = []oid.Oid{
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

// segments cuts a batch before every change that names a case or a command
// again, and returns the number of the last change of each segment.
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
		one := key{c.Row.District, c.Row.Case, false}
		two := key{c.Row.District, c.Command(), true}
		if seen[one] || two.id != uuid.Nil && seen[two] {
			ends = append(ends, int64(n))
			clear(seen)
		}
		seen[one], seen[two] = true, true
	}
	return append(ends, int64(len(which)))
}

// array is a one-dimensional array in the wire format of PostgreSQL. It is
// sent as it stands: no text, no quoting, a quarter less work.
type array struct {
	of    oid.Oid
	room  int // bytes that its elements will take, as far as known: a long array is then not copied as it grows
	n     uint32
	nulls uint32 // 1 when an element is NULL
	body  []byte // the header, left empty until bytes, then the elements
}

// header is the length of: dimensions, nulls, element type, length, lower bound.
const header = 5 * 4

// bytes is the parameter.
func (a *array) bytes() []byte {
	if a.body == nil {
		a.body = make([]byte, header)
	}
	for i, v := range [...]uint32{1, a.nulls, uint32(a.of), a.n, 1} {
		binary.BigEndian.PutUint32(a.body[4*i:], v)
	}
	return a.body
}

func (a *array) size(n int) {
	if a.body == nil {
		a.body = make([]byte, header, header+max(a.room, 4+n))
	}
	a.n++
	a.body = binary.BigEndian.AppendUint32(a.body, uint32(n))
}

func (a *array) null() {
	a.nulls = 1
	a.size(-1)
}

func (a *array) int(v int64) {
	a.size(8)
	a.body = binary.BigEndian.AppendUint64(a.body, uint64(v))
}

func (a *array) bool(b bool) {
	a.size(1)
	if b {
		a.body = append(a.body, 1)
	} else {
		a.body = append(a.body, 0)
	}
}

func (a *array) text(s string) {
	a.size(len(s))
	a.body = append(a.body, s...)
}

func (a *array) blob(b []byte) {
	a.size(len(b))
	a.body = append(a.body, b...)
}

// id adds an id; uuid.Nil is NULL.
func (a *array) id(u uuid.UUID) {
	if u == uuid.Nil {
		a.null()
		return
	}
	a.blob(u[:])
}

// epoch is where the server counts its microseconds from: 2000-01-01, UTC.
var epoch = time.Date(2000, 1, 1, 0, 0, 0, 0, time.UTC).UnixMicro()

// bound adds an instant after which something begins; the zero time is
// before all others.
func (a *array) bound(t time.Time) {
	if t.IsZero() {
		a.int(math.MinInt64) // -infinity
		return
	}
	a.instant(t)
}

// instant adds an instant; the zero time is NULL.
func (a *array) instant(t time.Time) {
	if t.IsZero() {
		a.null()
		return
	}
	a.int(t.UnixMicro() - epoch)
}

// ints is an array of whole numbers as the server writes it: {1,2,3}.
type ints []int64

// Scan implements [sql.Scanner].
func (a *ints) Scan(value any) error {
	b, ok := value.([]byte)
	if !ok || len(b) < 2 || b[0] != '{' {
		return fmt.Errorf("%w: %T where an array of numbers was asked for", store.ErrCorrupt, value)
	}
	*a = make(ints, 0, len(b)/2)
	n, sign := int64(0), int64(1)
	for _, c := range b[1:] {
		switch {
		case c == '-':
			sign = -1
		case c >= '0' && c <= '9':
			n = 10*n + int64(c-'0')
		case c == ',' || c == '}':
			*a = append(*a, sign*n)
			n, sign = 0, 1
		default:
			return fmt.Errorf("%w: %.40q is no array of numbers", store.ErrCorrupt, b)
		}
	}
	return nil
}
