package scheduler

import (
	"context"
	"errors"
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/internal/configlog"
	"github.com/motcua/motcua/engine/internal/kv"
	"github.com/motcua/motcua/engine/internal/node/directory"
	"github.com/motcua/motcua/engine/internal/node/summary"
	"github.com/motcua/motcua/engine/internal/node/txn"
	"github.com/motcua/motcua/engine/internal/record"
	"github.com/motcua/motcua/engine/journal"
	"github.com/motcua/motcua/engine/store"
)

// openWritten opens a child with a written procedure at the first instant at which its district accepts it, unless it
// exists. It returns that instant, or zero if the child must wait. Its parent then waits too, because a missing child
// is no answer.
func (co *Relay) openWritten(ctx context.Context, msg *Message, req *journal.ChildRequest) (time.Time, error) {
	key, err := record.RelativeKey(msg.From, req.District, req.ID)
	if err != nil {
		return time.Time{}, err
	}
	opened, err := co.cases.ReadCase(ctx, key)
	if err == nil { // the message has been delivered before
		return opened.Case.Opened, nil
	}
	if !errors.Is(err, store.ErrNotFound) {
		return time.Time{}, err
	}

	child, err := co.newWrittenChild(ctx, msg, req, key)
	if err != nil {
		return time.Time{}, err
	}

	// At home the cached register usually lets the child open, which spares a read of the store. Another district's may
	// lack the withdrawal of its consent.
	if req.District == msg.From.District {
		at, err := co.openWhenAccepted(ctx, child, co.configLogs.Get)
		if err != nil {
			return time.Time{}, err
		}
		if !at.IsZero() {
			return at, nil
		}
	}

	if co.CatchUp != nil {
		now, err := co.clock.Now(ctx)
		if err != nil {
			return time.Time{}, err
		}
		co.CatchUp(ctx, req.District, now)
	}
	return co.openWhenAccepted(ctx, child, co.configLogReader())
}

// openWhenAccepted is [Courier.openWritten] by the register that read returns. An opening that is refused is tried
// again after each later change of that register, which may have supplied a missing unit.
func (co *Relay) openWhenAccepted(
	ctx context.Context, child *writtenChild, read directory.ConfigLogReader,
) (time.Time, error) {
	state, err := read(ctx, child.District)
	if errors.Is(err, directory.ErrNoDistrict) { // it may be created later, so the child waits instead of failing
		return time.Time{}, nil
	}
	if err != nil {
		return time.Time{}, err
	}
	if state.HasLeft() { // the district has moved to another database, and takes no cases here
		return time.Time{}, nil
	}

	// A district that was behind its standard takes the child only once it has the version that the others had.
	earliest := calendar.Later(child.earliest, state.CaughtUpWith(child.dated))
	for from := directory.AfterLastRecord(state, earliest); ; {
		at, err := co.acceptedFrom(ctx, state, child, from)
		if err != nil {
			return time.Time{}, err
		}
		if at.IsZero() {
			return time.Time{}, nil
		}

		isOpen, err := co.tryOpening(ctx, state, child, at)
		if err != nil {
			return time.Time{}, err
		}
		if isOpen {
			return at, nil
		}

		nextChange := state.Timeline.NextChange(at)
		if nextChange.IsZero() {
			return time.Time{}, nil
		}
		from = nextChange.Add(calendar.Tick)
	}
}

// tryOpening opens a child at an instant at which its district accepts it. It reports false if the opening is refused,
// or misses something that it needs.
func (co *Relay) tryOpening(
	ctx context.Context, state *configlog.State, child *writtenChild, at time.Time,
) (isOpen bool, err error) {
	version, _, err := co.versionOfWritten(ctx, state, child, at)
	if err != nil {
		return false, err
	}
	opening := txn.Target{Key: child.key, At: at, Version: version}
	failure := co.createChild(ctx, child.parentKey, child.ChildRequest, opening)
	if failure == nil {
		return true, nil
	}
	return co.checkFailedOpening(ctx, child.parentKey, child.key, failure)
}

// acceptedFrom returns the first instant, not before from, at which a district accepts a child: it has a version that
// applies and, unless it is the parent's own, it consents to the parent's. It returns zero if there is none yet.
func (co *Relay) acceptedFrom(
	ctx context.Context, state *configlog.State, child *writtenChild, from time.Time,
) (time.Time, error) {
	asker := child.parentKey.District

	// Either condition may end before the other begins, so they are tried in turn until both hold at one instant.
	for !from.IsZero() {
		runsFrom, err := co.firstAcceptance(ctx, state, child, from)
		if err != nil {
			return time.Time{}, err
		}
		if runsFrom.IsZero() || child.District == asker {
			return runsFrom, nil
		}

		from, err = co.configLogReader().ConsentedFrom(ctx, state, asker, runsFrom)
		if err != nil {
			return time.Time{}, err
		}
		if from.Equal(runsFrom) {
			return from, nil
		}
	}
	return time.Time{}, nil
}

// configLogReader returns how the courier reads the registers that decide whether a child opens. A query may open many
// children in memory, and must not read a register for each.
func (co *Relay) configLogReader() directory.ConfigLogReader {
	if co.instantDelivery {
		return co.configLogs.Recent
	}
	return co.configLogs.Refresh
}

// firstAcceptance goes through the changes of a register from the instant at, and returns the first instant at which
// the district runs a version of the child's procedure that applies. It returns zero if there is none yet.
func (co *Relay) firstAcceptance(
	ctx context.Context, state *configlog.State, child *writtenChild, at time.Time,
) (time.Time, error) {
	for {
		version, begins, err := co.versionOfWritten(ctx, state, child, at)
		if err != nil {
			return time.Time{}, err
		}
		runsVersion := version != 0
		if runsVersion && !begins.After(at) {
			return at, nil
		}

		// A version that applies only later counts if no change of the register can replace it before then.
		nextChange := state.Timeline.NextChange(at)
		if runsVersion && (nextChange.IsZero() || !begins.After(nextChange)) {
			return co.ifReached(ctx, child.District, begins)
		}
		if nextChange.IsZero() {
			return time.Time{}, nil
		}
		at = nextChange.Add(calendar.Tick) // a record counts only after its instant
	}
}

// ifReached returns an instant if it has come. Otherwise it returns zero, and has the deferred
// children of a district tried again then.
func (co *Relay) ifReached(ctx context.Context, district string, at time.Time) (time.Time, error) {
	now, err := co.clock.Now(ctx)
	if err != nil {
		return time.Time{}, err
	}
	if at.After(now) {
		co.workers.get(district).expectChildren(at)
		return time.Time{}, nil
	}
	return at, nil
}

// deferredChild is the value of an item of [kv.Child]: the entry that requested the child.
type deferredChild struct {
	District string    `json:"district"`
	Case     uuid.UUID `json:"case"`
	Seq      int64     `json:"seq"`
}

// openOrDefer opens a child with a written procedure, or else stores an item, so that it is tried again.
func (co *Relay) openOrDefer(ctx context.Context, msg *Message, req *journal.ChildRequest) error {
	at, err := co.openWritten(ctx, msg, req)
	if err != nil {
		return err
	}
	if !at.IsZero() {
		return nil
	}

	deferred := deferredChild{District: msg.From.District, Case: msg.From.Case, Seq: msg.Entry.Seq}
	err = kv.Child.Put(ctx, co.store, req.District, req.ID, deferred)
	// A projection cannot store items. Its query must not fail for that, and just sees no child yet.
	if errors.Is(err, store.ErrReadOnly) {
		return nil
	}
	if err != nil {
		return err
	}

	// The procedure may have been recorded meanwhile, by someone who did not see the item.
	return co.completeDeferred(ctx, msg, req)
}

// openDeferredChildren opens the deferred children that a district can take now, and
// removes their items.
func (co *Relay) openDeferredChildren(ctx context.Context, district string) error {
	items, err := kv.Child.Items(ctx, co.store, district)
	if err != nil {
		return err
	}
	var errs []error
	for _, item := range items {
		if err := co.openDeferredChild(ctx, item); err != nil {
			errs = append(errs, fmt.Errorf("child %s: %w", item.Name, err))
		}
	}
	return errors.Join(errs...)
}

// openDeferredChild is [Courier.completeDeferred] for an item of [kv.Child].
func (co *Relay) openDeferredChild(ctx context.Context, item store.Item) error {
	msg, err := co.readDeferredRequest(ctx, item)
	if err != nil {
		return err
	}
	requests := msg.Entry.ChildRequests
	i := slices.IndexFunc(requests, func(req journal.ChildRequest) bool { return req.ID == item.Name })
	// A restore of the parent's district may have lost the request but not the item. There is then nothing to open.
	if i < 0 {
		return kv.Child.Delete(ctx, co.store, item.District, item.Name)
	}
	return co.completeDeferred(ctx, msg, &requests[i])
}

// completeDeferred opens a deferred child and removes its item, unless the child must wait longer. The item goes last,
// so that the next call completes one that was interrupted.
func (co *Relay) completeDeferred(ctx context.Context, msg *Message, req *journal.ChildRequest) error {
	at, err := co.openWritten(ctx, msg, req)
	if err != nil {
		return err
	}
	if at.IsZero() {
		return nil
	}

	if err := co.redeliver(ctx, msg, req, at); err != nil {
		return err
	}
	return kv.Child.Delete(ctx, co.store, req.District, req.ID)
}

// readDeferredRequest returns the message that an item of [kv.Child] names. Its Entry is zero if the parent's journal
// is not that long.
func (co *Relay) readDeferredRequest(ctx context.Context, item store.Item) (*Message, error) {
	deferred, err := kv.Decode[deferredChild](item)
	if err != nil {
		return nil, err
	}

	msg := &Message{From: store.Key{District: deferred.District, Case: deferred.Case}}
	for rec, err := range co.store.Journal(ctx, deferred.District, deferred.Case, deferred.Seq-1) {
		if err != nil {
			return nil, err
		}
		msg.Entry, err = record.DecodeEntry(rec)
		if err != nil {
			return nil, err
		}
		break
	}
	return msg, nil
}

// redeliver gives a deferred child what its parent has told its children since the request msg. It must be called after
// the opening, so that later messages reach the child by themselves. Erasures are not repeated, because the opening
// copies private values from the parent's store, which no longer has the erased ones.
func (co *Relay) redeliver(ctx context.Context, msg *Message, req *journal.ChildRequest, openedAt time.Time) error {
	child, err := record.RelativeKey(msg.From, req.District, req.ID)
	if err != nil {
		return err
	}
	caseJournal, err := co.cases.ReadJournal(ctx, msg.From)
	if err != nil {
		return err
	}

	missed := slices.Clone(caseJournal.Entries) // caches share the journal
	missed = slices.DeleteFunc(missed, func(e journal.Entry) bool { return e.Seq <= msg.Entry.Seq })
	// No message can reach the child before its opening.
	for i := range missed {
		missed[i].At = calendar.Later(missed[i].At, openedAt)
	}

	// Exclusions come first, because the officer can read the child until then.
	for i := range missed {
		if missed[i].Kind != journal.Excluded {
			continue
		}
		if _, err := co.PassExclusion(ctx, msg.From, &missed[i]); err != nil {
			return err
		}
	}

	for _, entry := range missed {
		for _, notice := range entry.Notices {
			if notice.ID != req.ID {
				continue
			}
			if err := co.notifyChild(ctx, &Message{From: msg.From, Entry: entry}, &notice); err != nil {
				return err
			}
		}
	}

	// The parent may also have corrected values that the child has just been given by the original request.
	_, err = co.sendCorrections(ctx, msg.From, child, math.MaxInt64, openedAt)
	return err
}

// retryChildren opens the deferred children of a district that it can take now. Call it when
// [districtWorker.childrenAreDue].
func (s *Scheduler) retryChildren(ctx context.Context, w *districtWorker, now time.Time) error {
	state, err := s.configLogs.Refresh(ctx, w.district)
	if err != nil {
		return err
	}
	// A try just after a midnight is repeated, because another node may still be deferring a child until that midnight.
	zone := state.Zone()
	nextMidnight := zone.At(zone.DateOf(now.Add(-summary.RenewalInterval))+1, 0)

	// This comes before the try, because a child that still has to wait sets the next date.
	w.mu.Lock()
	w.childrenDue = time.Time{}
	w.childrenTriedAt = now
	w.childrenWaitUntil = nextMidnight
	w.mu.Unlock()

	if err := s.relay.openDeferredChildren(ctx, w.district); err != nil {
		w.expectChildren(now) // so that the next round tries again
		return err
	}
	return nil
}
