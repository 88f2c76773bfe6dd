package memory

import (
	"context"
	"fmt"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/store"
)

// MixesDistricts implements [store.Committer]. All districts share one lock, so none is slower than
// another.
func (s *Store) MixesDistricts() bool { return true }

// Commit implements [store.Committer].
func (s *Store) Commit(ctx context.Context, changes []store.Change) (outcomes []store.Outcome, err error) {
	err = s.write(ctx, func() error {
		outcomes = make([]store.Outcome, len(changes))
		for i := range changes {
			outcomes[i] = s.decide(&changes[i])
		}
		return nil
	})
	return outcomes, err
}

// decide returns the outcome of one change and applies it if it wins. Replays are checked before
// conflicts, because a replayed change expects an outdated seq.
func (s *Store) decide(c *store.Change) store.Outcome {
	if err := c.Check(); err != nil {
		return store.Outcome{Kind: store.Failed, Err: err}
	}
	d := s.districts[c.Row.District]
	if d == nil {
		return store.Outcome{Kind: store.Failed, Err: unknownDistrict(c.Row.District)}
	}
	if first := d.replay(c); first != nil {
		return store.Outcome{Kind: store.Replayed, First: copyRecord(*first)}
	}
	if c.Fence != 0 && c.Fence != d.lease.fence {
		return store.Outcome{Kind: store.Failed, Err: fmt.Errorf("district %q, fence %d: %w", c.Row.District, c.Fence, store.ErrFenced)}
	}
	if !d.isCurrent(c) || !d.knewRegister(c) {
		return store.Outcome{Kind: store.Conflict, Seq: d.seq(c.Row.Case), Register: int64(len(d.register))}
	}
	return s.apply(d, c)
}

// apply writes a change that has passed all checks.
func (s *Store) apply(d *district, c *store.Change) store.Outcome {
	n, err := d.assignNumber(c)
	if err != nil {
		return store.Outcome{Kind: store.Failed, Err: err}
	}
	s.advanceClock(c.Row.At)
	won := store.Outcome{Kind: store.Won, Seq: c.Row.Seq, Position: d.write(c, n)}
	if c.Expect == 0 {
		won.Count = n.Count
	}
	return won
}

// replay returns the entry that the change's command created earlier, or nil.
func (d *district) replay(c *store.Change) *store.Record { return d.commands[c.Command()] }

func (d *district) seq(id uuid.UUID) int64 {
	if f := d.cases[id]; f != nil {
		return f.row.Seq
	}
	return 0
}

// isCurrent reports whether the case is unchanged since the decision.
func (d *district) isCurrent(c *store.Change) bool {
	var row store.Row
	if f := d.cases[c.Row.Case]; f != nil {
		row = f.row
	}
	return row.Seq == c.Expect && row.At.Equal(c.Since)
}

// knewRegister reports whether the decision saw the district's epoch, and every register record made
// before its last entry.
func (d *district) knewRegister(c *store.Change) bool {
	n := int64(len(d.register))
	return c.Epoch.Equal(d.epoch) && (c.Register == n || c.Register < n && !d.register[c.Register].At.Before(c.Row.At))
}

// assignNumber returns the number of the case, and counts it in its series if the change opens it.
func (d *district) assignNumber(c *store.Change) (store.Number, error) {
	if c.Expect > 0 {
		return d.cases[c.Row.Case].row.Number, nil
	}
	n := c.Row.Number
	if n.Series != "" && n.Count == 0 {
		if n.Count = int64(len(d.numbers[n.Series])) + 1; n.Count > store.MaxPerSeries {
			return n, fmt.Errorf("series %q: %w", n.Series, store.ErrFull)
		}
		d.numbers[n.Series] = append(d.numbers[n.Series], c.Row.Case)
	}
	return n, nil
}

// write appends the entries and replaces the row. It returns the position of the
// first entry.
func (d *district) write(c *store.Change, n store.Number) int64 {
	first := int64(len(d.log)) + 1
	f := d.cases[c.Row.Case]
	if f == nil {
		f = &storedCase{}
		d.cases[c.Row.Case] = f
	}
	f.row = copyRow(c.Row)
	f.row.Number = n
	for i := range c.Entries {
		e := copyRecord(c.Entries[i])
		e.Case, e.Position = c.Row.Case, first+int64(i)
		f.entries = append(f.entries, &e)
		d.log = append(d.log, &e)
		if e.Command != uuid.Nil {
			d.commands[e.Command] = &e
		}
	}
	for _, p := range c.Private {
		f.private = append(f.private, copyPrivate(p))
		d.addToIndex(c.Row.Case, p)
		if p.Name == store.HandleName {
			d.handles[string(p.Value)] = append(d.handles[string(p.Value)], c.Row.Case)
		}
	}
	if c.Row.At.After(d.last) {
		d.last = c.Row.At
	}
	return first
}
