package node

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/store/record"
)

// Projector brings cases up to an instant for somebody who asks: over a store that keeps
// what is written in memory, it lets happen what nobody has written down yet. Each
// thing happens at its own instant, in the order of instants, and what cases tell each
// other arrives at once: as if somebody had swept and delivered all the time. So no
// answer depends on whether anybody did.
type Projector struct {
	node  *Node // Prompt, over a virtual clock that stands at until
	until time.Time
	past  bool

	mu           sync.Mutex
	done         map[store.Key]bool
	districtDone map[string]bool
	delivered    map[string]int64 // up to where a log is known to be delivered
	registerEnds map[string]int64 // where they end
	errs         errorList
}

// NewProjector returns one for a node. With past nothing is known of which cases were due.
func NewProjector(n *Node, until time.Time, past bool) *Projector {
	return &Projector{node: n, until: until, past: past, done: map[store.Key]bool{}, districtDone: map[string]bool{}, delivered: map[string]int64{}}
}

// Err are what could not be reckoned. Such cases stand as they were written down.
func (r *Projector) Err() error { return r.errs.join() }

// Case brings a case, and all that may have a say in it, up to the instant.
func (r *Projector) Case(ctx context.Context, k store.Key) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.project(ctx, k)
}

// District brings all cases of a district up to the instant.
func (r *Projector) District(ctx context.Context, district string) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.districtDone[district] {
		return nil
	}
	mark, more := store.PageKey{}, true
	for more {
		var due []store.Row
		var err error
		if due, mark, more, err = r.node.Store.Due(ctx, district, mark, r.until, casePage); err != nil {
			return err
		}
		for i := range due {
			if err := r.project(ctx, keyOf(&due[i])); err != nil {
				return err
			}
		}
	}
	if !r.past { // else every open case was due
		if err := r.projectUndelivered(ctx, district); err != nil {
			return err
		}
		if err := r.projectUncorrected(ctx, district); err != nil {
			return err
		}
	}
	r.districtDone[district] = true
	return nil
}

// projectUndelivered brings those cases up to the instant that ordered something of others which
// was not delivered yet.
func (r *Projector) projectUndelivered(ctx context.Context, district string) error {
	after, err := r.deliveredUpTo(ctx, district)
	if err != nil {
		return err
	}
	for rec, err := range r.node.Store.Log(ctx, district, after) {
		if err != nil {
			return err
		}
		if e, err := record.DecodeEntry(rec); err != nil || !isMessage(&e, true) {
			continue // whoever reads the case will say what is wrong with it
		}
		if err := r.project(ctx, store.Key{District: district, Case: rec.Case}); err != nil {
			return err
		}
	}
	return nil
}

// projectUncorrected brings those cases up to the instant that a record of the register
// concerns which was not put to them yet.
func (r *Projector) projectUncorrected(ctx context.Context, district string) error {
	if r.registerEnds == nil {
		all, err := r.node.Store.Districts(ctx)
		if err != nil {
			return err
		}
		r.registerEnds = map[string]int64{}
		for _, d := range all {
			r.registerEnds[d.Name] = d.Register
		}
	}
	size, there := r.registerEnds[district]
	done, err := r.node.Store.Cursor(ctx, district, correctionReader)
	if err != nil || there && done >= size {
		return err
	}
	state, err := r.node.Districts.Refresh(ctx, district)
	if err != nil {
		return err
	}
	for row, err := range store.All(ctx, r.node.Store, store.Query{District: district, Status: store.Open}) {
		if err != nil {
			return err
		}
		c, _, err := r.node.Read(ctx, &row)
		if err == nil && !casefile.IsBehindRegister(state, state.Timeline, c, r.until) {
			continue
		}
		if err := r.project(ctx, keyOf(&row)); err != nil {
			return err
		}
	}
	return nil
}

// deliveredUpTo is up to where the log of a district was delivered.
func (r *Projector) deliveredUpTo(ctx context.Context, district string) (int64, error) {
	at, known := r.delivered[district]
	if known {
		return at, nil
	}
	at, err := r.node.Store.Cursor(ctx, district, deliveryReader)
	if err == nil {
		r.delivered[district] = at
	}
	return at, err
}

// project brings a case and its relatives up to the instant, once. Only a store that fails
// is an error: a case that cannot be decided stands as it is.
func (r *Projector) project(ctx context.Context, k store.Key) error {
	if r.done[k] {
		return nil
	}
	f := family{Projector: r}
	err := f.run(ctx, k)
	for i := range f.members {
		r.done[f.members[i].key] = true
	}
	r.done[k] = true
	if errors.Is(err, store.ErrUnavailable) || ctx.Err() != nil {
		return err
	}
	if err != nil {
		r.errs.add(fmt.Errorf("case %s: %w", k.Case, err))
	}
	return nil
}

// family is a case with its parent and children, theirs, and so on.
type family struct {
	*Projector
	members []member
}

// member is a case of a family.
type member struct {
	key       store.Key
	seq       int64
	wake      time.Time
	isOpen    bool
	hasParent bool  // it has one
	delivered int64 // entries up to this one were delivered
}

func (f *family) run(ctx context.Context, k store.Key) error {
	if err := f.add(ctx, k); err != nil {
		return err
	}
	for {
		if err := f.deliver(ctx); err != nil {
			return err
		}
		next := -1
		for i := range f.members {
			if w := f.members[i].wake; !w.IsZero() && !w.After(f.until) && (next < 0 || w.Before(f.members[next].wake)) {
				next = i
			}
		}
		if len(f.members) == 1 || next < 0 { // alone, or only the register may have changed something
			if changed, err := f.settleAll(ctx); err != nil || !changed {
				return err
			}
		} else if _, err := f.settle(ctx, next, f.members[next].wake); err != nil {
			return err
		}
	}
}

// add takes a case into the family, with all its relatives. One that was not opened yet
// joins once it is.
func (f *family) add(ctx context.Context, k store.Key) error {
	if slices.ContainsFunc(f.members, func(m member) bool { return m.key == k }) {
		return nil
	}
	row, err := f.node.CaseRow(ctx, k)
	if errors.Is(err, store.ErrNotFound) {
		return nil
	}
	if err != nil {
		return err
	}
	c, _, err := f.node.Read(ctx, &row)
	if err != nil {
		return err
	}
	m := member{key: k, seq: row.Seq, wake: row.Wake, isOpen: !c.Ended(), hasParent: c.Parent.Case != ""}
	if !m.hasParent && len(c.Children) == 0 {
		m.delivered = row.Seq // it has nobody to tell
	}
	f.members = append(f.members, m)
	for _, r := range c.Relatives() {
		relative, err := relativeKey(k, r.District, r.Case)
		if err == nil {
			err = f.add(ctx, relative)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// deliver does what entries of the family order of each other, in the order of their
// instants, until nothing is left to be told.
func (f *family) deliver(ctx context.Context) error {
	for {
		letters, err := f.newMessages(ctx)
		if err != nil || len(letters) == 0 {
			return err
		}
		slices.SortStableFunc(letters, func(a, b message) int { return a.entry.At.Compare(b.entry.At) })
		for i := range letters {
			l := &letters[i]
			if _, err := f.node.deliverMessage(ctx, l); err != nil {
				return err
			}
			for _, o := range l.entry.ChildRequests {
				child, err := relativeKey(l.from, o.District, o.ID)
				if err == nil {
					err = f.add(ctx, child)
				}
				if err != nil {
					return err
				}
			}
		}
		if err := f.refresh(ctx); err != nil {
			return err
		}
	}
}

// newMessages are the messages that were written since the last time.
func (f *family) newMessages(ctx context.Context) (letters []message, err error) {
	for i := range f.members {
		m := &f.members[i]
		if m.delivered == m.seq {
			continue
		}
		delivered, err := f.deliveredUpTo(ctx, m.key.District)
		if err != nil {
			return nil, err
		}
		for rec, err := range f.node.Store.Journal(ctx, m.key.District, m.key.Case, m.delivered) {
			if err != nil {
				return nil, err
			}
			m.delivered = rec.Seq
			if rec.Position <= delivered {
				continue
			}
			e, err := record.DecodeEntry(rec)
			if err != nil {
				return nil, err
			}
			if isMessage(&e, m.hasParent) {
				letters = append(letters, message{from: m.key, entry: e})
			}
		}
	}
	return letters, nil
}

// refresh finds out what others did to the members.
func (f *family) refresh(ctx context.Context) error {
	for i := range f.members {
		m := &f.members[i]
		row, err := f.node.CaseRow(ctx, m.key)
		if err != nil {
			return err
		}
		if row.Seq != m.seq { // else its wake-up may be known better than the row has it
			m.seq, m.wake, m.isOpen = row.Seq, row.Wake, row.Outcome == ""
		}
	}
	return nil
}

// settle lets happen in a member what is due at or before an instant.
func (f *family) settle(ctx context.Context, i int, now time.Time) (changed bool, err error) {
	m := &f.members[i]
	res, err := f.node.settle(ctx, m.key, now)
	if err != nil {
		return false, err
	}
	m.wake = res.Wake
	if n := len(res.Entries); n > 0 {
		m.seq, m.isOpen = res.Entries[n-1].Seq, !res.After.Ended()
	}
	return len(res.Entries) > 0, nil
}

// settleAll brings the members up to the instant, for the register may have changed since
// something last fell due.
func (f *family) settleAll(ctx context.Context) (changed bool, err error) {
	for i := range f.members {
		if !f.members[i].isOpen {
			continue
		}
		did, err := f.settle(ctx, i, f.until)
		if changed = changed || did; err != nil {
			return changed, err
		}
	}
	return changed, nil
}

// SettleFamily settles the open descendants of a case up to now, and delivers their
// messages. A command that moves a virtual clock forward needs that, because nobody else
// does it before the command is decided. A missing case is no error.
func (n *Node) SettleFamily(ctx context.Context, k store.Key, now time.Time) error {
	row, err := n.CaseRow(ctx, k)
	if errors.Is(err, store.ErrNotFound) {
		return nil
	}
	if err != nil {
		return err
	}
	c, _, err := n.Read(ctx, &row)
	if err != nil {
		return err
	}
	for _, ref := range c.Children {
		if !ref.Open() {
			continue
		}
		child, err := relativeKey(k, ref.District, ref.ID)
		if err != nil {
			return err
		}
		if _, err := n.CaseRow(ctx, child); errors.Is(err, store.ErrNotFound) { // requested, but not opened yet
			if err := n.deliverAll(ctx, k.District); err != nil {
				return err
			}
		}
		if err := n.SettleFamily(ctx, child, now); err != nil {
			return err
		}
		if _, err := n.settle(ctx, child, now); err != nil && !errors.Is(err, store.ErrNotFound) {
			return err
		}
		if err := n.deliverAll(ctx, child.District); err != nil {
			return err
		}
	}
	return nil
}
