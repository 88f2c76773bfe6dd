package projection

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/internal/node/scheduler"
	"github.com/motcua/motcua/engine/internal/record"
	"github.com/motcua/motcua/engine/store"
)

// caseTree is a case with all its relatives: its parent, its children, theirs, and so on.
type caseTree struct {
	*Projector
	members []member
}

// member is a case of a case tree.
type member struct {
	key       store.Key
	seq       int64
	wake      time.Time
	isOpen    bool
	isLate    bool // it has finished work that was late, which a corrected calendar may recount
	hasParent bool
	delivered int64 // the last entry that was checked for messages
}

// run projects the case tree of a case. It fires the earliest timer of any member,
// delivers the resulting messages, and repeats.
func (t *caseTree) run(ctx context.Context, k store.Key) error {
	if err := t.add(ctx, k); err != nil {
		return err
	}
	for {
		if err := t.deliver(ctx); err != nil {
			return err
		}
		next := -1
		for i := range t.members {
			if w := t.members[i].wake; !w.IsZero() && !w.After(t.until) && (next < 0 || w.Before(t.members[next].wake)) {
				next = i
			}
		}
		if len(t.members) == 1 || next < 0 { // no order to keep, or no timer left
			if changed, err := t.fireAll(ctx); err != nil || !changed {
				return err
			}
		} else if _, err := t.fire(ctx, next, t.members[next].wake); err != nil {
			return err
		}
	}
}

// add adds a case and all its relatives. A child that is not opened yet is added by deliver.
func (t *caseTree) add(ctx context.Context, k store.Key) error {
	if slices.ContainsFunc(t.members, func(m member) bool { return m.key == k }) {
		return nil
	}
	row, err := t.cases.CaseRow(ctx, k)
	if errors.Is(err, store.ErrNotFound) {
		return nil
	}
	if err != nil {
		return err
	}
	c, _, err := t.cases.Read(ctx, &row)
	if err != nil {
		return err
	}
	m := member{key: k, seq: row.Seq, wake: row.Wake, isOpen: !c.Ended(), isLate: c.HasLateWork(), hasParent: c.Parent.Case != ""}
	if !m.hasParent && len(c.Children) == 0 {
		m.delivered = row.Seq // it has no recipient for a message
	}
	t.members = append(t.members, m)
	for _, ref := range c.Relatives() {
		relative, err := record.RelativeKey(k, ref.District, ref.Case)
		if err != nil {
			return err
		}
		if relative.District != k.District {
			if err := t.districts.Reach(ctx, relative.District); err != nil {
				return err
			}
		}
		if err := t.add(ctx, relative); err != nil {
			return err
		}
	}
	return nil
}

// deliver delivers the case tree's messages in the order of their instants, until none is left.
func (t *caseTree) deliver(ctx context.Context) error {
	for {
		messages, err := t.newMessages(ctx)
		if err != nil || len(messages) == 0 {
			return err
		}
		slices.SortStableFunc(messages, func(a, b scheduler.Message) int { return a.Entry.At.Compare(b.Entry.At) })
		for i := range messages {
			msg := &messages[i]
			if _, err := t.courier.Deliver(ctx, msg); err != nil {
				return err
			}
			for _, req := range msg.Entry.ChildRequests {
				child, err := record.RelativeKey(msg.From, req.District, req.ID)
				if err != nil {
					return err
				}
				if err := t.add(ctx, child); err != nil {
					return err
				}
			}
		}
		if err := t.refresh(ctx); err != nil {
			return err
		}
	}
}

// newMessages returns the undelivered messages that members have written since the last call.
func (t *caseTree) newMessages(ctx context.Context) (messages []scheduler.Message, err error) {
	for i := range t.members {
		m := &t.members[i]
		if m.delivered == m.seq {
			continue
		}
		delivered, err := t.deliveredUpTo(ctx, m.key.District)
		if err != nil {
			return nil, err
		}
		for rec, err := range t.store.Journal(ctx, m.key.District, m.key.Case, m.delivered) {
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
			if scheduler.IsMessage(&e, m.hasParent) {
				messages = append(messages, scheduler.Message{From: m.key, Entry: e})
			}
		}
	}
	return messages, nil
}

// refresh rereads the members that messages may have changed.
func (t *caseTree) refresh(ctx context.Context) error {
	for i := range t.members {
		m := &t.members[i]
		row, err := t.cases.CaseRow(ctx, m.key)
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
func (t *caseTree) fire(ctx context.Context, i int, now time.Time) (changed bool, err error) {
	m := &t.members[i]
	res, err := t.cases.FireTimers(ctx, m.key, now)
	if err != nil {
		return false, err
	}
	m.wake = res.Wake
	if n := len(res.Entries); n > 0 {
		m.seq, m.isOpen = res.Entries[n-1].Seq, !res.After.Ended()
		m.isLate = res.After.HasLateWork()
		sends := slices.ContainsFunc(res.Entries, func(e casefile.Entry) bool { return scheduler.IsMessage(&e, m.hasParent) })
		if !sends && m.delivered == res.Entries[0].Seq-1 { // so that its journal is not read for nothing
			m.delivered = m.seq
		}
	}
	return len(res.Entries) > 0, nil
}

// fireAll fires the timers of every member that is open or was late up to the given time, because the
// register may have changed since its last timer.
func (t *caseTree) fireAll(ctx context.Context) (changed bool, err error) {
	for i := range t.members {
		if m := &t.members[i]; !m.isOpen && !m.isLate {
			continue
		}
		settled, err := t.fire(ctx, i, t.until)
		if changed = changed || settled; err != nil {
			return changed, err
		}
	}
	return changed, nil
}
