package overlay

import (
	"context"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/internal/node/scheduler"
	"github.com/motcua/motcua/engine/internal/record"
	"github.com/motcua/motcua/engine/journal"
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
	seq       int64     // of its last entry
	wake      time.Time // when its next timer falls due, or zero
	isOpen    bool
	isLate    bool // it has finished work that was late, which a corrected calendar may recount
	hasParent bool
	delivered int64 // the seq of the last entry that was checked for messages
}

// run projects the case tree of a case. It fires the earliest timer of any member,
// delivers the resulting messages, and repeats.
func (t *caseTree) run(ctx context.Context, key store.Key) error {
	if err := t.add(ctx, key); err != nil {
		return err
	}

	for {
		if err := t.deliver(ctx); err != nil {
			return err
		}

		// Relatives go on one timer at a time, because the message of one may change the timers of another.
		if next := t.nextDue(); next != nil && len(t.members) > 1 {
			if _, err := t.fire(ctx, next, next.wake); err != nil {
				return err
			}
			continue
		}

		// A case without relatives has no order to keep, so its timers fire in one go. If no timer is due, a change of
		// the register may still have to be applied.
		changed, err := t.fireAll(ctx)
		if err != nil {
			return err
		}
		// New entries may be messages, which need another round of delivery.
		if !changed {
			return nil
		}
	}
}

// nextDue returns the member with the earliest timer, or nil if no timer is due by the projector's instant.
func (t *caseTree) nextDue() *member {
	var next *member
	for i := range t.members {
		m := &t.members[i]
		isDue := !m.wake.IsZero() && !m.wake.After(t.until)
		if isDue && (next == nil || m.wake.Before(next.wake)) {
			next = m
		}
	}
	return next
}

// add adds a case and all its relatives. A child that is not opened yet is added by deliver.
func (t *caseTree) add(ctx context.Context, key store.Key) error {
	// Relatives name each other, so the recursion comes back to cases that are members already.
	if slices.ContainsFunc(t.members, func(m member) bool { return m.key == key }) {
		return nil
	}

	found, err := t.cases.ReadCases(ctx, []store.Key{key})
	if err != nil {
		return err
	}
	read := &found[0]
	// A case may not exist at the instant, like a child that is only requested. A damaged one is left out too, so that
	// the timers of its relatives still fire. Whoever reads it gets the error.
	if read.Err != nil {
		return nil
	}

	c := read.Case
	row := &read.Row
	added := member{
		key:       key,
		seq:       row.Seq,
		wake:      row.Wake,
		isOpen:    !c.Ended(),
		isLate:    c.HasLateWork(),
		hasParent: c.Parent.Case != "",
	}
	if !added.hasParent && len(c.Children) == 0 {
		added.delivered = row.Seq // it has no relative that a message could reach
	}
	t.members = append(t.members, added)

	for _, ref := range c.Relatives() {
		relative, err := record.RelativeKey(key, ref.District, ref.Case)
		if err != nil {
			return err
		}
		// For a district that is down, Reach returns an error that makes project give up this tree but not the query.
		if relative.District != key.District {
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

// deliver delivers the case tree's messages in rounds, because one may cause others, until none is left. Those of a
// round go in the order of their instants.
func (t *caseTree) deliver(ctx context.Context) error {
	for {
		messages, err := t.newMessages(ctx)
		if err != nil {
			return err
		}
		if len(messages) == 0 {
			return nil
		}

		slices.SortStableFunc(messages, func(a, b scheduler.Message) int { return a.Entry.At.Compare(b.Entry.At) })
		for i := range messages {
			if _, err := t.relay.Deliver(ctx, &messages[i]); err != nil {
				return err
			}
			if err := t.addRequestedChildren(ctx, &messages[i]); err != nil {
				return err
			}
		}

		if err := t.refresh(ctx); err != nil {
			return err
		}
	}
}

// addRequestedChildren adds the children that the delivery of a message has opened.
func (t *caseTree) addRequestedChildren(ctx context.Context, msg *scheduler.Message) error {
	for _, req := range msg.Entry.ChildRequests {
		child, err := record.RelativeKey(msg.From, req.District, req.ID)
		if err != nil {
			return err
		}
		if err := t.add(ctx, child); err != nil {
			return err
		}
	}
	return nil
}

// newMessages returns the messages among the members' entries that were not checked yet, except those that the
// delivery cursor of their district has passed.
func (t *caseTree) newMessages(ctx context.Context) (messages []scheduler.Message, err error) {
	for i := range t.members {
		sender := &t.members[i]
		if sender.delivered == sender.seq {
			continue
		}
		deliveryCursor, err := t.deliveredUpTo(ctx, sender.key.District)
		if err != nil {
			return nil, err
		}

		for rec, err := range t.store.Journal(ctx, sender.key.District, sender.key.Case, sender.delivered) {
			if err != nil {
				return nil, err
			}
			sender.delivered = rec.Seq
			if rec.Position <= deliveryCursor { // a scheduler has delivered it in the store
				continue
			}

			entry, err := record.DecodeEntry(rec)
			if err != nil {
				return nil, err
			}
			if scheduler.IsMessage(&entry, sender.hasParent) {
				messages = append(messages, scheduler.Message{From: sender.key, Entry: entry})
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

// fire fires the timers of a member up to now, and reports whether that wrote any entry.
func (t *caseTree) fire(ctx context.Context, m *member, now time.Time) (changed bool, err error) {
	state, err := t.configLogs.Get(ctx, m.key.District)
	if err != nil {
		return false, err
	}
	until := state.KnownUntil(now)
	result, err := t.cases.FireTimers(ctx, m.key, until)
	if err != nil {
		return false, err
	}

	// This is set even if nothing fired. A wake that was too early would otherwise make run pick the member for ever.
	m.wake = result.Wake
	if hasLeft := until.Before(now); hasLeft {
		m.wake = time.Time{}
	}

	entries := result.Entries
	if len(entries) == 0 {
		return false, nil
	}

	m.seq = entries[len(entries)-1].Seq
	m.isOpen = !result.After.Ended()
	m.isLate = result.After.HasLateWork()

	// Spare newMessages a read of the journal if it would find nothing.
	isMessage := func(e journal.Entry) bool { return scheduler.IsMessage(&e, m.hasParent) }
	wasUpToDate := m.delivered == entries[0].Seq-1
	if wasUpToDate && !slices.ContainsFunc(entries, isMessage) {
		m.delivered = m.seq
	}
	return true, nil
}

// fireAll brings every member that is open or was late up to the projector's instant. That includes those without a
// due timer, because the register may have changed since their last entry.
func (t *caseTree) fireAll(ctx context.Context) (changed bool, err error) {
	for i := range t.members {
		m := &t.members[i]
		if !m.isOpen && !m.isLate {
			continue
		}
		fired, err := t.fire(ctx, m, t.until)
		if err != nil {
			return changed, err
		}
		changed = changed || fired
	}
	return changed, nil
}
