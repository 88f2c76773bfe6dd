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
	row, err := f.cases.CaseRow(ctx, k)
	if errors.Is(err, store.ErrNotFound) {
		return nil
	}
	if err != nil {
		return err
	}
	c, _, err := f.cases.Read(ctx, &row)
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
			if err := f.districts.Reach(ctx, relative.District); err != nil {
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
		slices.SortStableFunc(messages, func(a, b scheduler.Message) int { return a.Entry.At.Compare(b.Entry.At) })
		for i := range messages {
			msg := &messages[i]
			if _, err := f.courier.Deliver(ctx, msg); err != nil {
				return err
			}
			for _, req := range msg.Entry.ChildRequests {
				child, err := record.RelativeKey(msg.From, req.District, req.ID)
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
func (f *family) newMessages(ctx context.Context) (messages []scheduler.Message, err error) {
	for i := range f.members {
		m := &f.members[i]
		if m.delivered == m.seq {
			continue
		}
		delivered, err := f.deliveredUpTo(ctx, m.key.District)
		if err != nil {
			return nil, err
		}
		for rec, err := range f.store.Journal(ctx, m.key.District, m.key.Case, m.delivered) {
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
func (f *family) refresh(ctx context.Context) error {
	for i := range f.members {
		m := &f.members[i]
		row, err := f.cases.CaseRow(ctx, m.key)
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
	res, err := f.cases.FireTimers(ctx, m.key, now)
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
