package node

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/internal/concurrent"
	"github.com/motcua/motcua/engine/internal/record"
	"github.com/motcua/motcua/engine/store"
)

// Projector brings cases up to an instant in memory, for a query. It commits to an
// [Overlay] whatever was due but not yet written. Events happen at their own instants, in
// order, and messages arrive at once, as if a node had swept and delivered all the time.
// So no answer depends on whether one did. It is safe for concurrent use.
type Projector struct {
	node  *Node // has InstantDelivery, and a virtual clock that shows until
	until time.Time
	past  bool

	mu           sync.Mutex
	done         map[store.Key]bool
	districtDone map[string]bool
	delivered    map[string]int64 // the delivery cursor, by district
	missing      []string
	errs         concurrent.Errors
}

// NewProjector returns a projector for a node over an Overlay. isPast says that until is
// in the past, where the store does not know which cases were due.
func NewProjector(n *Node, until time.Time, isPast bool) *Projector {
	return &Projector{
		node: n, until: until, past: isPast,
		done: map[store.Key]bool{}, districtDone: map[string]bool{}, delivered: map[string]int64{},
	}
}

// Err returns the errors of the cases that could not be projected. Those cases are shown
// as they were written.
func (p *Projector) Err() error { return p.errs.Join() }

// Missing returns the districts that were the reason for such an error because they did not answer.
// They may repeat.
func (p *Projector) Missing() []string {
	p.mu.Lock()
	defer p.mu.Unlock()
	return slices.Clone(p.missing)
}

// Case brings a case and its relatives up to the instant.
func (p *Projector) Case(ctx context.Context, k store.Key) error {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.project(ctx, k)
}

// District brings all cases of a district up to the instant.
func (p *Projector) District(ctx context.Context, district string) error {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.districtDone[district] {
		return nil
	}
	after, more := store.PageKey{}, true
	for more {
		var due []store.Row
		var err error
		if due, after, more, err = p.node.Store.Due(ctx, district, after, p.until, casePage); err != nil {
			return err
		}
		for i := range due {
			if err := p.project(ctx, record.KeyOf(&due[i])); err != nil {
				return err
			}
		}
	}
	if !p.past { // in the past, Due has returned every open case
		if err := p.projectUndelivered(ctx, district); err != nil {
			return err
		}
	}
	if err := p.projectUncorrected(ctx, district); err != nil {
		return err
	}
	p.districtDone[district] = true
	return nil
}

// projectUndelivered projects the cases that have sent a message which is not delivered yet.
func (p *Projector) projectUndelivered(ctx context.Context, district string) error {
	after, err := p.deliveredUpTo(ctx, district)
	if err != nil {
		return err
	}
	for rec, err := range p.node.Store.Log(ctx, district, after) {
		if err != nil {
			return err
		}
		if e, err := record.DecodeEntry(rec); err != nil || !isMessage(&e, true) {
			continue // an unreadable entry is reported when its case is read
		}
		if err := p.project(ctx, store.Key{District: district, Case: rec.Case}); err != nil {
			return err
		}
	}
	return nil
}

// projectUncorrected projects the cases that a new record of the register concerns and has
// not reached yet.
func (p *Projector) projectUncorrected(ctx context.Context, district string) error {
	found, err := p.node.Store.Districts(ctx, district)
	if err != nil {
		return err
	}
	done, err := CorrectedUpTo(ctx, p.node.Store, district)
	if err != nil || len(found) > 0 && done >= found[0].Register {
		return err
	}
	state, err := p.node.Districts.Refresh(ctx, district)
	if p.past && errors.Is(err, ErrNoDistrict) { // it did not exist yet
		return nil
	}
	if err != nil {
		return err
	}
	if done >= state.Changed { // the new records are only evidence, such as that of a token
		return nil
	}
	cases := p.node.casesToCorrect
	if p.past { // Due has returned every open case
		cases = p.node.casesToRecount
	}
	for row, err := range eachRow(cases(ctx, state, done)) {
		if err != nil {
			return err
		}
		c, _, err := p.node.Read(ctx, &row)
		if err == nil && !casefile.IsBehindRegister(state, state.Timeline, c, p.until) {
			continue
		}
		if err := p.project(ctx, record.KeyOf(&row)); err != nil {
			return err
		}
	}
	return nil
}

// deliveredUpTo returns the delivery cursor of a district.
func (p *Projector) deliveredUpTo(ctx context.Context, district string) (int64, error) {
	at, known := p.delivered[district]
	if known {
		return at, nil
	}
	at, err := p.node.Store.Cursor(ctx, district, deliveryReader)
	if err != nil {
		return at, err
	}
	p.delivered[district] = at
	return at, nil
}

// project brings a case and its relatives up to the instant, once. Only a failure of the
// store is an error; a case that cannot be decided stays as it is, and so does one with a
// relative in a district that does not answer.
func (p *Projector) project(ctx context.Context, k store.Key) error {
	if p.done[k] {
		return nil
	}
	f := family{Projector: p}
	err := f.run(ctx, k)
	for i := range f.members {
		p.done[f.members[i].key] = true
	}
	p.done[k] = true
	missing, failure := Missing(err)
	if errors.Is(failure, store.ErrUnavailable) || ctx.Err() != nil {
		return err
	}
	p.missing = append(p.missing, missing...)
	if err != nil {
		p.errs.Add(fmt.Errorf("case %s: %w", k.Case, err))
	}
	return nil
}

// family is a case with all its relatives: its parent, its children, theirs, and so on.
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
	isLate    bool // it has finished work that was late, which a corrected calendar may recount
	hasParent bool
	delivered int64 // the last entry that was checked for messages
}

// run projects the family of a case. It fires the earliest timer of any member,
// delivers the resulting messages, and repeats.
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
		if len(f.members) == 1 || next < 0 { // no order to keep, or no timer left
			if changed, err := f.fireAll(ctx); err != nil || !changed {
				return err
			}
		} else if _, err := f.fire(ctx, next, f.members[next].wake); err != nil {
			return err
		}
	}
}

// add adds a case and all its relatives. A child that is not opened yet is added by deliver.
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
	m := member{key: k, seq: row.Seq, wake: row.Wake, isOpen: !c.Ended(), isLate: c.HasLateWork(), hasParent: c.Parent.Case != ""}
	if !m.hasParent && len(c.Children) == 0 {
		m.delivered = row.Seq // it has no recipient for a message
	}
	f.members = append(f.members, m)
	for _, ref := range c.Relatives() {
		relative, err := record.RelativeKey(k, ref.District, ref.Case)
		if err != nil {
			return err
		}
		if relative.District != k.District {
			if err := f.node.Reach(ctx, relative.District); err != nil {
				return err
			}
		}
		if err := f.add(ctx, relative); err != nil {
			return err
		}
	}
	return nil
}

// deliver delivers the family's messages in the order of their instants, until none is left.
func (f *family) deliver(ctx context.Context) error {
	for {
		messages, err := f.newMessages(ctx)
		if err != nil || len(messages) == 0 {
			return err
		}
		slices.SortStableFunc(messages, func(a, b message) int { return a.entry.At.Compare(b.entry.At) })
		for i := range messages {
			msg := &messages[i]
			if _, err := f.node.deliverMessage(ctx, msg); err != nil {
				return err
			}
			for _, req := range msg.entry.ChildRequests {
				child, err := record.RelativeKey(msg.from, req.District, req.ID)
				if err != nil {
					return err
				}
				if err := f.add(ctx, child); err != nil {
					return err
				}
			}
		}
		if err := f.refresh(ctx); err != nil {
			return err
		}
	}
}

// newMessages returns the undelivered messages that members have written since the last call.
func (f *family) newMessages(ctx context.Context) (messages []message, err error) {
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
				messages = append(messages, message{from: m.key, entry: e})
			}
		}
	}
	return messages, nil
}

// refresh rereads the members that messages may have changed.
func (f *family) refresh(ctx context.Context) error {
	for i := range f.members {
		m := &f.members[i]
		row, err := f.node.CaseRow(ctx, m.key)
		if err != nil {
			return err
		}
		if row.Seq != m.seq { // otherwise m.wake may be more exact than the row's
			m.seq = row.Seq
			m.wake = row.Wake
			m.isOpen = row.Outcome == ""
		}
	}
	return nil
}

// fire fires the timers of member i up to now.
func (f *family) fire(ctx context.Context, i int, now time.Time) (changed bool, err error) {
	m := &f.members[i]
	res, err := f.node.fire(ctx, m.key, now)
	if err != nil {
		return false, err
	}
	m.wake = res.Wake
	if n := len(res.Entries); n > 0 {
		m.seq, m.isOpen = res.Entries[n-1].Seq, !res.After.Ended()
		m.isLate = res.After.HasLateWork()
		sends := slices.ContainsFunc(res.Entries, func(e casefile.Entry) bool { return isMessage(&e, m.hasParent) })
		if !sends && m.delivered == res.Entries[0].Seq-1 { // so that its journal is not read for nothing
			m.delivered = m.seq
		}
	}
	return len(res.Entries) > 0, nil
}

// fireAll fires the timers of every member that is open or was late up to the given time, because the
// register may have changed since its last timer.
func (f *family) fireAll(ctx context.Context) (changed bool, err error) {
	for i := range f.members {
		if m := &f.members[i]; !m.isOpen && !m.isLate {
			continue
		}
		settled, err := f.fire(ctx, i, f.until)
		if changed = changed || settled; err != nil {
			return changed, err
		}
	}
	return changed, nil
}

// FireFamily fires the timers of the open descendants of a case up to now, and delivers their
// messages. A command that moves a virtual clock forward needs that, because nobody else
// does it before the command is decided. A missing case is no error.
func (n *Node) FireFamily(ctx context.Context, k store.Key, now time.Time) error {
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
		child, err := record.RelativeKey(k, ref.District, ref.ID)
		if err != nil {
			return err
		}
		if _, err := n.CaseRow(ctx, child); errors.Is(err, store.ErrNotFound) { // requested, but not opened yet
			if err := n.deliverAll(ctx, k.District); err != nil {
				return err
			}
		}
		if err := n.FireFamily(ctx, child, now); err != nil {
			return err
		}
		if _, err := n.fire(ctx, child, now); err != nil && !errors.Is(err, store.ErrNotFound) {
			return err
		}
		if err := n.deliverAll(ctx, child.District); err != nil {
			return err
		}
	}
	return nil
}
