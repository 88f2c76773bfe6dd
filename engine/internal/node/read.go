package node

import (
	"context"
	"errors"
	"fmt"
	"math"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/journal"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/register"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/store/record"
)

// LoadedCase is a case with everything that a decision about it reads.
type LoadedCase struct {
	Case    *casefile.Case
	Machine *procedure.Machine
	Number  store.Number
	// Calendar is set only by Load and Peek, like the unexported fields after head.
	Calendar *calendar.Calendar

	head      [32]byte // hash of the last entry; zero before the opening
	register  *register.State
	fromStore bool // the row was read for this decision, so it is not stale
	fromCache bool // the row is the one that this node wrote last
}

// decode returns the case that a row holds. It refolds a row of an older encoding.
func (n *Node) decode(ctx context.Context, row *store.Row) (c *LoadedCase, err error) {
	if record.IsOutdated(row) {
		return n.refold(ctx, row)
	}
	c = &LoadedCase{Number: row.Number}
	if c.Case, c.head, err = record.DecodeCase(row); err == nil {
		c.Machine, err = n.Machines.Get(ctx, c.Case.Identity)
	}
	return c, err
}

// refold makes the case of a row anew from its journal.
func (n *Node) refold(ctx context.Context, row *store.Row) (*LoadedCase, error) {
	c, err := n.fold(ctx, row.District, row.Case, row.Seq)
	if err == nil {
		c.Number = row.Number
	}
	return c, err
}

// Read returns the case that a row holds, and its procedure.
func (n *Node) Read(ctx context.Context, row *store.Row) (*casefile.Case, *procedure.Machine, error) {
	c, err := n.decode(ctx, row)
	if err != nil {
		return nil, nil, err
	}
	return c.Case, c.Machine, nil
}

// Fold returns a case as it stood after an entry, made anew from its journal,
// and its procedure.
func (n *Node) Fold(ctx context.Context, district string, id uuid.UUID, seq int64) (*casefile.Case, *procedure.Machine, error) {
	c, err := n.fold(ctx, district, id, seq)
	if err != nil {
		return nil, nil, err
	}
	return c.Case, c.Machine, nil
}

func (n *Node) fold(ctx context.Context, district string, id uuid.UUID, seq int64) (*LoadedCase, error) {
	c := &LoadedCase{Case: &casefile.Case{ID: id.String(), District: district}}
	err := n.follow(ctx, district, id, seq, func(e *casefile.Entry, head [32]byte) error {
		c.head = head
		return casefile.Apply(c.Case, e)
	})
	if err == nil && (c.Case.Seq == 0 || c.Case.Seq < seq) {
		err = fmt.Errorf("entry %d of case %s: %w", seq, id, store.ErrNotFound)
	}
	if err == nil {
		c.Machine, err = n.Machines.Get(ctx, c.Case.Identity)
	}
	return c, err
}

// follow hands out the entries of a journal, up to one, with their hashes. An
// entry that does not follow is a *store.CorruptError.
func (n *Node) follow(ctx context.Context, district string, id uuid.UUID, seq int64, step func(*casefile.Entry, [32]byte) error) error {
	for rec, err := range n.Store.Journal(ctx, district, id, 0) {
		if err != nil || rec.Seq > seq {
			return err
		}
		e, err := record.DecodeEntry(rec)
		if err != nil {
			return err
		}
		var broken *casefile.FoldError
		if err = step(&e, rec.Hash); errors.As(err, &broken) {
			return &store.CorruptError{District: district, Case: id, Seq: rec.Seq, Why: journal.Unreadable(err)}
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// Predecessor is what an opening of a procedure says of the case that it follows,
// once all that is due there by an instant has happened.
func (n *Node) Predecessor(ctx context.Context, district string, id uuid.UUID, procedure string, now time.Time) (casefile.Predecessor, error) {
	if err := n.settle(ctx, district, id, now); err != nil {
		return casefile.Predecessor{}, err
	}
	var past casefile.PredecessorBuilder
	err := n.follow(ctx, district, id, math.MaxInt64, func(e *casefile.Entry, _ [32]byte) error { return past.Step(e) })
	return past.Predecessor(procedure), err
}

// newRowLoader reads the rows of cases, those that several callers want at a time in one
// call.
func newRowLoader(s store.Cases) *batcher[store.Key, store.Row] {
	read := func(ctx context.Context, asked []*job[store.Key, store.Row]) {
		keys := make([]store.Key, len(asked))
		for i, a := range asked {
			keys[i] = a.request
		}
		found, err := s.Rows(ctx, keys)
		if err == nil && len(found) != len(keys) {
			err = fmt.Errorf("%w: %d rows for %d cases", store.ErrUnavailable, len(found), len(keys))
		}
		for i, a := range asked {
			if a.err = err; err == nil {
				a.result = found[i]
			}
		}
	}
	return &batcher[store.Key, store.Row]{maxBatch: maxBatchRows, maxWorkers: 2, minBacklog: minBacklog, call: read}
}

// CaseRow returns the row of a case; store.ErrNotFound if there is none.
func (n *Node) CaseRow(ctx context.Context, district string, id uuid.UUID) (store.Row, error) {
	row, err := n.rows.do(ctx, store.Key{District: district, Case: id})
	if err == nil && row.Seq == 0 {
		err = fmt.Errorf("case %s of district %q: %w", id, district, store.ErrNotFound)
	}
	return row, err
}
