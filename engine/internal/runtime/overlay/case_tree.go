package overlay

import (
	"context"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/internal/runtime/scheduler"
	"github.com/motcua/motcua/engine/internal/storage/record"
	"github.com/motcua/motcua/engine/store"
)

// caseTree is a group of related cases: one case, its parent and children, their parents and children, and so on. A
// [Projector] brings such cases up to date together, because they send each other messages.
type caseTree struct {
	*Projector
	members []member
}

// member tracks the progress of one case while a [caseTree] fires timers and delivers messages in memory.
type member struct {
	key         store.Key
	seq         int64     // the sequence number of the case's last entry
	wake        time.Time // when the case's next timer is due, or zero
	isOpen      bool
	hasLateWork bool // the case finished some work late, so a corrected calendar may affect it even after it has ended
	hasParent   bool
	delivered   int64 // the sequence number of the last entry that was checked for messages
}

// run brings a case and all its related parent and child cases up to the time t.until, in memory. It fires the earliest
// due timer among those cases, delivers the messages that this causes between them, and repeats until nothing is left.
func (t *caseTree) run(ctx context.Context, key store.Key) error {
	if err := t.add(ctx, key); err != nil {
		return err
	}

	for {
		if err := t.deliver(ctx); err != nil {
			return err
		}

		// With several cases, fire one timer at a time, because a message from one case may change the timers of
		// another.
		if next := t.nextDue(); next != nil && len(t.members) > 1 {
			if _, err := t.fire(ctx, next, next.wake); err != nil {
				return err
			}
			continue
		}

		// A single case can fire all its timers at once. Call fireAll even if no timer is due, because a configuration
		// change may still have to be applied.
		changed, err := t.fireAll(ctx)
		if err != nil {
			return err
		}
		// New entries may need to be delivered, so stop only if there are none.
		if !changed {
			return nil
		}
	}
}

// nextDue returns the case in the tree whose timer is due first, or nil if no timer is due at or before t.until.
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

// add reads a case and appends it to t.members, and then does the same recursively for its parent and children. It
// skips cases that are damaged or do not exist yet.
func (t *caseTree) add(ctx context.Context, key store.Key) error {
	// Parents and children refer to each other, so the recursion returns to cases that were already added.
	if slices.ContainsFunc(t.members, func(m member) bool { return m.key == key }) {
		return nil
	}

	found, err := t.Config.Cases.ReadCases(ctx, []store.Key{key})
	if err != nil {
		return err
	}
	read := &found[0]
	// Skip a case that does not exist yet, such as a child that has only been requested. Skip a damaged case too, so
	// that the timers of its relatives still fire. A query that reads the damaged case gets the error then.
	if read.Err != nil {
		return nil
	}

	c := read.Case
	row := &read.Row
	added := member{
		key:         key,
		seq:         row.Seq,
		wake:        row.Wake,
		isOpen:      !c.Ended(),
		hasLateWork: c.HasLateWork(),
		hasParent:   c.Parent.Case != "",
	}
	if !added.hasParent && len(c.Children) == 0 {
		added.delivered = row.Seq // without relatives, the existing entries have no recipients
	}
	t.members = append(t.members, added)

	for _, ref := range c.Relatives() {
		relative, err := record.RelativeKey(key, ref.District, ref.Case)
		if err != nil {
			return err
		}
		// Check first that the other district is up. If it is not, [Projector.project] recognises this error, and skips
		// the tree without failing the query.
		if relative.District != key.District {
			if err := t.Districts.Reach(ctx, relative.District); err != nil {
				return err
			}
		}
		if err := t.add(ctx, relative); err != nil {
			return err
		}
	}
	return nil
}

// deliver delivers all pending messages between the cases in the tree. A message is a journal entry that affects
// another case, such as a request for a child case. A delivery can cause new messages, so deliver works in rounds until
// none are left. Each round delivers its messages in order of time.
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
			if _, err := t.Relay.Deliver(ctx, &messages[i]); err != nil {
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

// addRequestedChildren extends the tree with the child cases that msg has opened, so that their timers fire too. It is
// called after msg has been delivered.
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

// newMessages returns the undelivered messages in the journals of the tree's cases. It skips messages that the
// scheduler has already delivered in the real store. It remembers how far it has read each journal, so that no entry is
// returned twice.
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

		for rec, err := range t.Store.Journal(ctx, sender.key.District, sender.key.Case, sender.delivered) {
			if err != nil {
				return nil, err
			}
			sender.delivered = rec.Seq
			if rec.Position <= deliveryCursor { // the scheduler has already delivered it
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

// refresh updates t.members from the cases' current rows. It is called after messages have been delivered, because a
// delivery may add entries to a case, change its timers or end it.
func (t *caseTree) refresh(ctx context.Context) error {
	for i := range t.members {
		m := &t.members[i]
		row, err := t.Config.Cases.CaseRow(ctx, m.key)
		if err != nil {
			return err
		}
		if row.Seq != m.seq { // otherwise keep m.wake, the next timer, which may be more exact than the row's
			m.seq = row.Seq
			m.wake = row.Wake
			m.isOpen = row.Outcome == ""
		}
	}
	return nil
}

// fire fires one case's timers in memory, up to and including the given time. It updates the member m to match, and
// reports whether any entries were added to the case.
//
// If the case's district has been relocated to another database, timers fire only up to the time of the relocation.
func (t *caseTree) fire(ctx context.Context, m *member, now time.Time) (changed bool, err error) {
	state, err := t.ConfigLogs.Get(ctx, m.key.District)
	if err != nil {
		return false, err
	}
	until := state.KnownUntil(now)
	result, err := t.Config.Cases.FireTimers(ctx, m.key, until)
	if err != nil {
		return false, err
	}

	// Update m.wake even if nothing fired. Otherwise the case would still look due, and [caseTree.run] would pick it
	// for ever.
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
	m.hasLateWork = result.After.HasLateWork()

	// If no new entry is a message, mark the entries as checked, so that newMessages need not read the journal.
	isMessage := func(e journal.Entry) bool { return scheduler.IsMessage(&e, m.hasParent) }
	wasUpToDate := m.delivered == entries[0].Seq-1
	if wasUpToDate && !slices.ContainsFunc(entries, isMessage) {
		m.delivered = m.seq
	}
	return true, nil
}

// fireAll brings the cases in the tree up to the time t.until, and reports whether any entries were added.
//
// It visits every open case, even one with no timer due, because the district's configuration may have changed. It also
// visits ended cases that missed a deadline, because a correction to the calendar can move that deadline.
func (t *caseTree) fireAll(ctx context.Context) (changed bool, err error) {
	for i := range t.members {
		m := &t.members[i]
		if !m.isOpen && !m.hasLateWork {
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
