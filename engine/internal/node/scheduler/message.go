package scheduler

import (
	"context"
	"errors"
	"log/slog"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/internal/node/catalogue"
	"github.com/motcua/motcua/engine/internal/node/clock"
	"github.com/motcua/motcua/engine/internal/node/directory"
	"github.com/motcua/motcua/engine/internal/node/txn"
	"github.com/motcua/motcua/engine/internal/record"
	"github.com/motcua/motcua/engine/store"
)

// Message is an entry that affects other cases: it requests children, notifies them, closes them
// to an officer, reports to a parent, or corrects or erases values that relatives hold, too.
//
// A message takes effect once, however often it is delivered: the ids of children are
// derived, and a case remembers which messages have reached it.
type Message struct {
	// From is the case whose journal has Entry.
	From  store.Key
	Entry casefile.Entry
}

// sender names the entry in a command for a relative.
func (m *Message) sender() casefile.Sender {
	return casefile.Sender{Case: m.From.Case.String(), Seq: m.Entry.Seq}
}

// isUrgent reports whether personal data stays readable for as long as the message has not arrived.
func (m *Message) isUrgent() bool {
	return m.Entry.Kind == casefile.Erased || m.Entry.Kind == casefile.Excluded
}

// IsMessage reports whether an entry of a case affects other cases.
func IsMessage(e *casefile.Entry, hasParent bool) bool {
	return len(e.ChildRequests) > 0 || len(e.Notices) > 0 || e.Kind == casefile.Erased || e.Kind == casefile.Corrected ||
		e.Kind == casefile.Reopened || e.Kind == casefile.Excluded || hasParent && concernsParent(e)
}

// concernsParent reports whether the parent of a case, if it has one, must learn of an entry.
func concernsParent(e *casefile.Entry) bool {
	return e.Outcome != "" || e.Kind == casefile.Reopened || e.Kind == casefile.Notified && e.Event == casefile.EventParentEnded
}

// mayBeMessage is IsMessage for a record of the log, which does not show whether its case
// has a parent. An unreadable record counts, so that delivery reports it.
func mayBeMessage(rec store.Record) bool {
	e, err := record.DecodeEntry(rec)
	return err != nil || IsMessage(&e, true)
}

// Courier carries out messages between cases. It is safe for concurrent use.
type Courier struct {
	store           store.Store
	machines        *catalogue.Machines
	districts       *directory.Districts
	registers       *directory.Registers
	clock           *clock.Clock
	cases           *txn.Cases
	log             *slog.Logger
	instantDelivery bool
	workers         *districtWorkers // told when a deferred child can be opened
}

func newCourier(config Config, workers *districtWorkers) *Courier {
	return &Courier{
		store:           config.Store,
		machines:        config.Machines,
		districts:       config.Districts,
		registers:       config.Registers,
		clock:           config.Clock,
		cases:           config.Cases,
		log:             config.Log,
		instantDelivery: config.InstantDelivery,
		workers:         workers,
	}
}

// Deliver carries out one message, and reports whether it had a recipient.
func (co *Courier) Deliver(ctx context.Context, m *Message) (acted bool, err error) {
	e := &m.Entry
	if e.Kind == casefile.Erased {
		return true, co.cases.Erase(ctx, m.From, e)
	}
	if e.Kind == casefile.Corrected {
		return co.passOn(ctx, m)
	}
	if e.Kind == casefile.Excluded {
		return co.PassExclusion(ctx, m.From, e)
	}
	for i := range e.ChildRequests {
		req := &e.ChildRequests[i]
		if err := co.to(ctx, m, req.District, func(ctx context.Context) error { return co.openChild(ctx, m, req) }); err != nil {
			return acted, err
		}
		acted = true
	}
	for i := range e.Notices {
		notice := &e.Notices[i]
		if err := co.to(ctx, m, notice.District, func(ctx context.Context) error { return co.notifyChild(ctx, m, notice) }); err != nil {
			return acted, err
		}
		acted = true
	}
	if e.Kind == casefile.Reopened {
		corrected, err := co.catchUp(ctx, m)
		if acted = acted || corrected; err != nil {
			return acted, err
		}
	}
	if !concernsParent(e) {
		return acted, nil
	}
	notified, err := co.notifyParent(ctx, m)
	return acted || notified, err
}

// to does the part of a message that concerns a district. If that is not the sender's, it must
// answer, and soon.
func (co *Courier) to(ctx context.Context, m *Message, district string, part func(context.Context) error) error {
	if district == m.From.District {
		return part(ctx)
	}
	if co.instantDelivery {
		if err := co.districts.Reach(ctx, district); err != nil {
			return err
		}
	}
	if !co.clock.IsVirtual() {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, abroadTimeout)
		defer cancel()
	}
	return part(ctx)
}

// ignoreNotFound returns err, or nil if err is a [store.ErrNotFound].
func ignoreNotFound(err error) error {
	if errors.Is(err, store.ErrNotFound) {
		return nil
	}
	return err
}
