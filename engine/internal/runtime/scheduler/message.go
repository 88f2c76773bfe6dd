package scheduler

import (
	"context"
	"errors"
	"time"

	"github.com/motcua/motcua/engine/domain/decider"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/internal/runtime/txn"
	"github.com/motcua/motcua/engine/internal/storage/record"
	"github.com/motcua/motcua/engine/store"
)

// Message is a journal entry that affects other cases, and so must be delivered by the [Relay]. For example, it may ask
// for a child case, report a child's result to its parent, or correct data that a related case has copied. [IsMessage]
// has the full list.
//
// Delivery is idempotent, because the ids of child cases are deterministic, and each case remembers which messages it
// has received.
type Message struct {
	// From is the sender: the case whose journal contains Entry.
	From  store.Key
	Entry journal.Entry

	parent *txn.LoadedCase // the sender, as read once for all the children that Entry requests, or nil
}

// parentOf returns the case that sends msg, which requests child cases.
func (co *Relay) parentOf(ctx context.Context, msg *Message) (*txn.LoadedCase, error) {
	if msg.parent != nil {
		return msg.parent, nil
	}
	return co.Cases.ReadCase(ctx, msg.From)
}

// sender identifies the message by its case and sequence number, for use in the command that is sent to the recipient.
func (m *Message) sender() decider.Sender {
	return decider.Sender{Case: m.From.Case.String(), Seq: m.Entry.Seq}
}

// isUrgent reports whether the message erases personal data or excludes an officer from a case. Such a message must not
// wait, because the data stays readable until it is delivered.
func (m *Message) isUrgent() bool {
	return m.Entry.Kind == journal.Erased || m.Entry.Kind == journal.Excluded
}

// IsMessage reports whether a journal entry affects other cases, and so must be delivered by the [Relay]. The hasParent
// parameter says whether the entry belongs to a child case, whose ending must be reported to its parent.
func IsMessage(e *journal.Entry, hasParent bool) bool {
	if len(e.ChildRequests) > 0 || len(e.Notices) > 0 {
		return true
	}

	isPassedOn := e.Kind == journal.Erased || e.Kind == journal.Excluded || e.Kind == journal.Transferred
	return isPassedOn || e.HasEffect(journal.ReplacesValues|journal.OpensAgain) || (hasParent && concernsParent(e))
}

// concernsParent reports whether a child case must report a journal entry to its parent. That is so if the entry ends
// the child, reopens it, or records that the child stays open although the parent has ended.
func concernsParent(e *journal.Entry) bool {
	endsCase := e.Outcome != ""
	isOpen := e.Assignee != journal.Assignee{}
	repliesToParentEnd := isOpen && e.Kind == journal.Notified && e.Event == journal.EventParentEnded
	return endsCase || e.HasEffect(journal.OpensAgain) || repliesToParentEnd
}

// mayBeMessage reports whether a record in a district's log may need to be delivered to other cases. It assumes that
// the record's case has a parent, because the log does not say. It returns true for a record that cannot be decoded, so
// that delivery reports the damage.
func mayBeMessage(rec store.Record) bool {
	e, err := record.DecodeEntry(rec)
	if err != nil {
		return true
	}
	return IsMessage(&e, true) || txn.ChangesLinks(&e)
}

// Relay delivers messages between cases, using the journals as a transactional outbox. For example, it opens the child
// case that a parent has asked for, and later reports the child's result to the parent. See [Message]. A Relay is safe
// for concurrent use.
type Relay struct {
	Config
	// CatchUp brings a district's configuration up to date with the settings that it shares with the rest of its
	// province. The relay calls it before deciding that the district cannot accept a child case yet. It must be set
	// before background work starts. It is nil during a query, which must not write.
	CatchUp func(ctx context.Context, district string, at time.Time) time.Time

	workers *districtWorkers // notified of the time at which a waiting child case can be opened
}

// Deliver applies one message to each of its recipients. After an error, some recipients may already have the message,
// but it is safe to deliver it again.
//
// It reports whether there was a recipient, so that the scheduler knows to look for new work. A successful erasure of
// personal data always gives true.
func (co *Relay) Deliver(ctx context.Context, msg *Message) (acted bool, err error) {
	entry := &msg.Entry
	switch {
	case entry.Kind == journal.Erased:
		if err := co.Cases.Erase(ctx, msg.From, entry); err != nil {
			return false, err
		}
		return true, nil
	case entry.HasEffect(journal.ReplacesValues):
		return co.deliverCorrection(ctx, msg)
	case entry.Kind == journal.Excluded:
		return co.PassExclusion(ctx, msg.From, entry)
	case entry.Kind == journal.Transferred: // deliver the transfer even if a child's district is down
		_, err := co.deliverToChildren(ctx, msg)
		return true, errors.Join(err, co.DeliverTransfer(ctx, msg))
	}

	// Any other entry may have both children and a parent as recipients.
	acted, err = co.deliverToChildren(ctx, msg)
	if err != nil {
		return false, err
	}

	// An ended case accepts no corrections from related cases, so a reopened case must catch up on them.
	if entry.HasEffect(journal.OpensAgain) {
		corrected, err := co.fetchMissedCorrections(ctx, msg)
		if err != nil {
			return false, err
		}
		acted = acted || corrected
	}

	if !concernsParent(entry) {
		return acted, nil
	}
	notified, err := co.notifyParent(ctx, msg)
	if err != nil {
		return false, err
	}
	return acted || notified, nil
}

// deliverCorrection delivers an entry that corrects a case's data, and reports whether there was any recipient. It
// first forwards the corrected values to the related cases that have copies.
//
// A correction can also replace the case's requests to other offices, which are child cases. deliverCorrection then
// opens the new requests, and tells the old ones that they are no longer needed.
func (co *Relay) deliverCorrection(ctx context.Context, msg *Message) (acted bool, err error) {
	passedOn, err := co.passOnCorrection(ctx, msg)
	if err != nil {
		return false, err
	}
	delivered, err := co.deliverToChildren(ctx, msg)
	return passedOn || delivered, err
}

// deliverToChildren opens the child cases that msg asks for, and then delivers the notices in msg to existing children.
// It stops at the first error. It reports whether msg had any such requests or notices.
func (co *Relay) deliverToChildren(ctx context.Context, msg *Message) (acted bool, err error) {
	// A list can have hundreds of requests, and its case is as long. If this read fails, the first child reports that.
	if len(msg.Entry.ChildRequests) > 1 {
		msg = new(*msg)
		msg.parent, _ = co.Cases.ReadCase(ctx, msg.From)
	}

	for i := range msg.Entry.ChildRequests {
		req := &msg.Entry.ChildRequests[i]
		open := func(ctx context.Context) error { return co.openChild(ctx, msg, req) }
		if err := co.inDistrict(ctx, msg, req.District, open); err != nil {
			return false, err
		}
		acted = true
	}

	for i := range msg.Entry.Notices {
		notice := &msg.Entry.Notices[i]
		notify := func(ctx context.Context) error { return co.notifyChild(ctx, msg, notice) }
		if err := co.inDistrict(ctx, msg, notice.District, notify); err != nil {
			return false, err
		}
		acted = true
	}
	return acted, nil
}

// inDistrict calls a function that delivers msg to a recipient in the given district. If that is not the sender's
// district, the call gets a timeout. A slow district then cannot hold up the sender's background work.
func (co *Relay) inDistrict(
	ctx context.Context, msg *Message, district string, part func(context.Context) error,
) error {
	if district == msg.From.District {
		return part(ctx)
	}

	// InstantDelivery is set when the relay serves a query. Check first that the district is reachable,
	// because a query needs a *directory.MissingError to report which district is down.
	if co.InstantDelivery {
		if err := co.Districts.Reach(ctx, district); err != nil {
			return err
		}
	}
	return co.withTimeout(ctx, part)
}

// withTimeout calls the given function with a deadline of otherDistrictTimeout. Use it for any access to another
// district, which may be slow or down. There is no deadline on a virtual clock, because a simulation must give the same
// result however slow the machine is.
func (co *Relay) withTimeout(ctx context.Context, part func(context.Context) error) error {
	if co.Clock.IsVirtual() {
		return part(ctx)
	}
	ctx, cancel := context.WithTimeout(ctx, otherDistrictTimeout)
	defer cancel()
	return part(ctx)
}

// ignoreNotFound returns nil if err matches [store.ErrNotFound], and otherwise returns err.
func ignoreNotFound(err error) error {
	if errors.Is(err, store.ErrNotFound) {
		return nil
	}
	return err
}
