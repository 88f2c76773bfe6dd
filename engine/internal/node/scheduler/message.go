package scheduler

import (
	"context"
	"errors"
	"log/slog"
	"time"

	"github.com/motcua/motcua/engine/decider"
	"github.com/motcua/motcua/engine/internal/node/catalogue"
	"github.com/motcua/motcua/engine/internal/node/clock"
	"github.com/motcua/motcua/engine/internal/node/directory"
	"github.com/motcua/motcua/engine/internal/node/txn"
	"github.com/motcua/motcua/engine/internal/record"
	"github.com/motcua/motcua/engine/journal"
	"github.com/motcua/motcua/engine/store"
)

// Message is an entry that affects other cases: it requests children, notifies them, closes them
// to an officer, reports to a parent, transfers its case, or corrects or erases values that relatives hold, too.
//
// A message takes effect once, however often it is delivered: the ids of children are
// derived, and a case remembers which messages have reached it.
type Message struct {
	// From is the case whose journal has Entry.
	From  store.Key
	Entry journal.Entry
}

// sender names the entry in a command for a relative.
func (m *Message) sender() decider.Sender {
	return decider.Sender{Case: m.From.Case.String(), Seq: m.Entry.Seq}
}

// isUrgent reports whether personal data stays readable for as long as the message has not arrived.
func (m *Message) isUrgent() bool {
	return m.Entry.Kind == journal.Erased || m.Entry.Kind == journal.Excluded
}

// IsMessage reports whether an entry of a case affects other cases.
func IsMessage(e *journal.Entry, hasParent bool) bool {
	if len(e.ChildRequests) > 0 || len(e.Notices) > 0 {
		return true
	}

	switch e.Kind {
	case journal.Erased, journal.Corrected, journal.Reopened, journal.Excluded, journal.Transferred:
		return true
	default:
		return hasParent && concernsParent(e)
	}
}

// concernsParent reports whether the parent of a case, if it has one, must learn of an entry.
func concernsParent(e *journal.Entry) bool {
	endsCase := e.Outcome != ""
	isOpen := e.Assignee != journal.Assignee{}
	repliesToParentEnd := isOpen && e.Kind == journal.Notified && e.Event == journal.EventParentEnded
	return endsCase || e.Kind == journal.Reopened || repliesToParentEnd
}

// mayBeMessage is IsMessage for a record of the log, which does not show whether its case
// has a parent. An unreadable record counts, so that delivery reports it.
func mayBeMessage(rec store.Record) bool {
	e, err := record.DecodeEntry(rec)
	if err != nil {
		return true
	}
	return IsMessage(&e, true) || txn.ChangesLinks(&e)
}

// Relay carries out messages between cases. It is safe for concurrent use.
type Relay struct {
	// CatchUp reconciles a district if it is behind its standard at an instant. It must be set before the node runs, and
	// is nil in a query, which writes nothing.
	CatchUp func(ctx context.Context, district string, at time.Time) time.Time

	store           store.Store
	machines        *catalogue.Machines
	districts       *directory.Districts
	configLogs      *directory.ConfigLogs
	clock           *clock.Clock
	cases           *txn.Cases
	log             *slog.Logger
	instantDelivery bool
	workers         *districtWorkers // told when a deferred child can be opened
}

func newRelay(config Config, workers *districtWorkers) *Relay {
	return &Relay{
		store:           config.Store,
		machines:        config.Machines,
		districts:       config.Districts,
		configLogs:      config.ConfigLogs,
		clock:           config.Clock,
		cases:           config.Cases,
		log:             config.Log,
		instantDelivery: config.InstantDelivery,
		workers:         workers,
	}
}

// Deliver carries out one message. acted reports whether it had a recipient, so that the scheduler looks for the work
// that it may have caused. An erasure counts as having one, because it acts on its own case. After an error, some of
// the recipients may have got the message, and it is safe to deliver it again.
func (co *Relay) Deliver(ctx context.Context, msg *Message) (acted bool, err error) {
	entry := &msg.Entry
	switch entry.Kind {
	case journal.Erased:
		if err := co.cases.Erase(ctx, msg.From, entry); err != nil {
			return false, err
		}
		return true, nil
	case journal.Corrected:
		return co.deliverCorrection(ctx, msg)
	case journal.Excluded:
		return co.PassExclusion(ctx, msg.From, entry)
	case journal.Transferred: // an office that is down must not keep the case from its new district
		_, err := co.deliverToChildren(ctx, msg)
		return true, errors.Join(err, co.DeliverTransfer(ctx, msg))
	}

	// Any other entry may have several kinds of recipient.
	acted, err = co.deliverToChildren(ctx, msg)
	if err != nil {
		return false, err
	}

	// A case takes no corrections from its relatives while it has ended, so a reopened one must catch up on them.
	if entry.Kind == journal.Reopened {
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

// deliverCorrection passes on the values that msg corrects, and then opens and recalls the requests that it replaces.
func (co *Relay) deliverCorrection(ctx context.Context, msg *Message) (acted bool, err error) {
	passedOn, err := co.passOnCorrection(ctx, msg)
	if err != nil {
		return false, err
	}
	delivered, err := co.deliverToChildren(ctx, msg)
	return passedOn || delivered, err
}

// deliverToChildren opens the children that a message requests, and then delivers its notices to children. It reports
// whether it has dealt with any.
func (co *Relay) deliverToChildren(ctx context.Context, msg *Message) (acted bool, err error) {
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

// inDistrict does the part of a message that concerns a district. A district other than the sender's gets a timeout, so
// that it cannot hold up the sender's work for long. On a virtual clock there is none, because a scenario must run the
// same way however slow the machine is.
func (co *Relay) inDistrict(
	ctx context.Context, msg *Message, district string, part func(context.Context) error,
) error {
	if district == msg.From.District {
		return part(ctx)
	}

	// Instant delivery is that of a query, which delivers the pending messages in memory. It needs a
	// *directory.MissingError to name a district that is down.
	if co.instantDelivery {
		if err := co.districts.Reach(ctx, district); err != nil {
			return err
		}
	}
	return co.withTimeout(ctx, part)
}

// withTimeout does work outside the sender's district within otherDistrictTimeout, unless the clock is virtual.
func (co *Relay) withTimeout(ctx context.Context, part func(context.Context) error) error {
	if co.clock.IsVirtual() {
		return part(ctx)
	}
	ctx, cancel := context.WithTimeout(ctx, otherDistrictTimeout)
	defer cancel()
	return part(ctx)
}

// ignoreNotFound returns err, or nil if err is a [store.ErrNotFound].
func ignoreNotFound(err error) error {
	if errors.Is(err, store.ErrNotFound) {
		return nil
	}
	return err
}
