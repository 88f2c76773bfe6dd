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
	"github.com/motcua/motcua/engine/domain/configlog"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/internal/runtime/directory"
	"github.com/motcua/motcua/engine/internal/runtime/summary"
	"github.com/motcua/motcua/engine/internal/runtime/txn"
	"github.com/motcua/motcua/engine/internal/storage/kv"
	"github.com/motcua/motcua/engine/internal/storage/record"
	"github.com/motcua/motcua/engine/store"
)

// openWritten tries to open a child case whose procedure has its own published file (a "written" procedure, as opposed
// to one generated from the parent's). It returns the child's opening time, which is the earliest time when the child's
// district can accept it. If the child already exists, it returns the existing opening time.
//
// It returns the zero time if the district is not ready, for example because it has not adopted the procedure. The
// caller must then try again later.
func (co *Relay) openWritten(ctx context.Context, msg *Message, req *journal.ChildRequest) (time.Time, error) {
	key, err := record.RelativeKey(msg.From, req.District, req.ID)
	if err != nil {
		return time.Time{}, err
	}
	opened, err := co.Cases.ReadCase(ctx, key)
	if err == nil { // the message has already been delivered
		return opened.Case.Opened, nil
	}
	if !errors.Is(err, store.ErrNotFound) {
		return time.Time{}, err
	}

	child, err := co.newWrittenChild(ctx, msg, req, key)
	if err != nil {
		return time.Time{}, err
	}

	// Within one district, try the cached configuration first, which usually saves a read. Do not trust the cache for
	// another district, which may since have withdrawn its consent to take the child.
	if req.District == msg.From.District {
		at, err := co.openWhenAccepted(ctx, child, co.ConfigLogs.Get)
		if err != nil {
			return time.Time{}, err
		}
		if !at.IsZero() {
			return at, nil
		}
	}

	if co.CatchUp != nil {
		now, err := co.Clock.Now(ctx)
		if err != nil {
			return time.Time{}, err
		}
		co.CatchUp(ctx, req.District, now)
	}
	return co.openWhenAccepted(ctx, child, co.configLogReader())
}

// openWhenAccepted opens a child case, dated at the earliest time when its district can accept it, and returns that
// time. It returns the zero time if the child must wait. The given function reads the district's configuration.
//
// An opening can be refused, for example if the district has no unit to handle the child. A later change to the
// configuration may have fixed that, so openWhenAccepted tries again as of each later change.
func (co *Relay) openWhenAccepted(
	ctx context.Context, child *writtenChild, read directory.ConfigLogReader,
) (time.Time, error) {
	state, err := read(ctx, child.District)
	if errors.Is(err, directory.ErrNoDistrict) { // the district may be created later, so wait instead of failing
		return time.Time{}, nil
	}
	if err != nil {
		return time.Time{}, err
	}
	if state.HasLeft() { // the district has been relocated to another database, and takes no cases here
		return time.Time{}, nil
	}

	// A district can be late in recording a scheduled switch to a new procedure version, for example after an outage.
	// If such a switch applies to this child, date the opening after it was recorded, so that the child gets the right
	// version.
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

// tryOpening tries to open a child case at the given time, and reports whether the child now exists. The caller must
// have checked with [Relay.acceptedFrom] that the district accepts the child at that time.
//
// It returns an error only if the failure may be temporary. A failure that a retry would not cure, such as a refusal,
// is logged and gives false.
func (co *Relay) tryOpening(
	ctx context.Context, state *configlog.State, child *writtenChild, at time.Time,
) (isOpen bool, err error) {
	version, _, err := co.versionOfWritten(ctx, state, child, at)
	if err != nil {
		return false, err
	}
	opening := txn.Target{Key: child.key, At: at, Version: version}
	failure := co.createChild(ctx, child.msg, child.ChildRequest, opening)
	if failure == nil {
		return true, nil
	}
	return co.checkFailedOpening(ctx, child.msg.From, child.key, failure)
}

// acceptedFrom returns the earliest time, at or after the given time, at which a district can accept a child case. It
// returns the zero time if the district cannot accept it yet.
//
// There are two conditions. The district must run a version of the child's procedure; see [Relay.firstAcceptance]. If
// the parent is in another district, the child's district must also have consented to take work from there.
func (co *Relay) acceptedFrom(
	ctx context.Context, state *configlog.State, child *writtenChild, from time.Time,
) (time.Time, error) {
	asker := child.msg.From.District

	// One condition may stop holding before the other starts, so check them alternately until both hold at the same
	// time.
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

// configLogReader returns the function that the relay uses to read a district's configuration before opening a child
// case. Normally that function checks the store for new records on every call.
//
// During a read-only query, the relay only simulates the opening in memory. It then accepts a recently cached
// configuration, to avoid reading the store for each of many children.
func (co *Relay) configLogReader() directory.ConfigLogReader {
	if co.InstantDelivery {
		return co.ConfigLogs.Recent
	}
	return co.ConfigLogs.Refresh
}

// firstAcceptance returns the earliest time at which a district has a usable version of a child case's procedure. The
// district must have adopted the version, and the version's legal start date must have come. The result is the zero
// time if there is no such version yet.
//
// The search starts at the given time, and goes forward through the district's configuration history.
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

		// If the version comes into force later, use that date, unless a configuration change could replace the version
		// first.
		nextChange := state.Timeline.NextChange(at)
		if runsVersion && (nextChange.IsZero() || !begins.After(nextChange)) {
			return co.ifReached(ctx, child.District, begins)
		}
		if nextChange.IsZero() {
			return time.Time{}, nil
		}
		at = nextChange.Add(calendar.Tick) // a record takes effect just after its own time
	}
}

// ifReached is called when a child case cannot be opened before a given time. If that time has come, ifReached returns
// it. Otherwise it returns the zero time, and asks the scheduler to retry the district's waiting children when the time
// comes.
func (co *Relay) ifReached(ctx context.Context, district string, at time.Time) (time.Time, error) {
	now, err := co.Clock.Now(ctx)
	if err != nil {
		return time.Time{}, err
	}
	if at.After(now) {
		co.workers.get(district).expectChildren(at)
		return time.Time{}, nil
	}
	return at, nil
}

// deferredChild is stored in [kv.Child] for a child case that cannot be opened yet, so that the opening can be retried.
// It identifies the entry in the parent's journal that asked for the child.
type deferredChild struct {
	District string    `json:"district"`
	Case     uuid.UUID `json:"case"`
	Seq      int64     `json:"seq"`
}

// openOrDefer opens a child case that has its own published procedure. If the child's district is not ready, for
// example because it has not adopted the procedure, openOrDefer stores a [deferredChild] so that the scheduler retries
// later.
func (co *Relay) openOrDefer(ctx context.Context, msg *Message, req *journal.ChildRequest) error {
	at, err := co.openWritten(ctx, msg, req)
	if err != nil {
		return err
	}
	if !at.IsZero() {
		return nil
	}

	deferred := deferredChild{District: msg.From.District, Case: msg.From.Case, Seq: msg.Entry.Seq}
	err = kv.Child.Put(ctx, co.Store, req.District, req.ID, deferred)
	// This code also runs during queries, when the store is read-only. The query must not fail, and simply sees no
	// child yet.
	if errors.Is(err, store.ErrReadOnly) {
		return nil
	}
	if err != nil {
		return err
	}

	// Try once more. Another process may have adopted the procedure just now, and looked for deferred children before
	// this one was stored.
	return co.completeDeferred(ctx, msg, req)
}

// openDeferredChildren retries all child cases that are waiting to be opened in a district. Children that the district
// now accepts are opened, and removed from the waiting list in [kv.Child]. A failure in one child does not stop the
// others.
func (co *Relay) openDeferredChildren(ctx context.Context, district string) error {
	items, err := kv.Child.Items(ctx, co.Store, district)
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

// openDeferredChild retries one child case that is waiting to be opened. The item is the child's record in [kv.Child],
// which points to the parent's entry that asked for the child.
func (co *Relay) openDeferredChild(ctx context.Context, item store.Item) error {
	msg, err := co.readDeferredRequest(ctx, item)
	if err != nil {
		return err
	}
	requests := msg.Entry.ChildRequests
	i := slices.IndexFunc(requests, func(req journal.ChildRequest) bool { return req.ID == item.Name })
	// A restore of the parent's district may have lost the request but not the item. There is then nothing to open.
	if i < 0 {
		return kv.Child.Delete(ctx, co.Store, item.District, item.Name)
	}
	return co.completeDeferred(ctx, msg, &requests[i])
}

// completeDeferred tries again to open a child case that was put on a waiting list because its district could not
// accept it yet. It does nothing if the child must wait longer. After opening the child, it delivers the messages that
// the child has missed, and removes the child from the list. The removal comes last, so that an interrupted call is
// completed by the next attempt.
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
	return kv.Child.Delete(ctx, co.Store, req.District, req.ID)
}

// readDeferredRequest loads the journal entry in which a parent case requested a child case. The item must hold a
// [deferredChild], the record of a child that is still waiting to be opened. The returned Entry is zero if the parent's
// journal no longer has that entry, as after a restore.
func (co *Relay) readDeferredRequest(ctx context.Context, item store.Item) (*Message, error) {
	deferred, err := kv.Decode[deferredChild](item)
	if err != nil {
		return nil, err
	}

	msg := &Message{From: store.Key{District: deferred.District, Case: deferred.Case}}
	for rec, err := range co.Store.Journal(ctx, deferred.District, deferred.Case, deferred.Seq-1) {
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

// redeliver sends a child case the messages from its parent that it missed while it was waiting to be opened. These are
// notices, data corrections, and exclusions that bar an officer from the case. msg holds the parent's entry that asked
// for the child.
//
// Call redeliver after opening the child, so that any later message reaches the child in the normal way. Erasures need
// no redelivery, because the child copies its personal data from the parent, where the erased values are already gone.
func (co *Relay) redeliver(ctx context.Context, msg *Message, req *journal.ChildRequest, openedAt time.Time) error {
	child, err := record.RelativeKey(msg.From, req.District, req.ID)
	if err != nil {
		return err
	}
	caseJournal, err := co.Cases.ReadJournal(ctx, msg.From)
	if err != nil {
		return err
	}

	missed := slices.Clone(caseJournal.Entries) // the journal is shared with caches
	missed = slices.DeleteFunc(missed, func(e journal.Entry) bool { return e.Seq <= msg.Entry.Seq })
	// A message cannot be dated before the child's opening.
	for i := range missed {
		missed[i].At = calendar.Later(missed[i].At, openedAt)
	}

	// Deliver exclusions first, because a barred officer can read the child case until the exclusion reaches it.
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

	// The child was opened with the values in the original request, which the parent may have corrected since.
	_, err = co.sendCorrections(ctx, msg.From, child, math.MaxInt64, openedAt)
	return err
}

// retryChildren tries again to open the child cases that a district could not accept earlier, for example because it
// had not adopted their procedure. It also resets the schedule for the next attempt. Call it when
// [districtWorker.childrenAreDue] reports true.
func (s *Scheduler) retryChildren(ctx context.Context, w *districtWorker, now time.Time) error {
	state, err := s.ConfigLogs.Refresh(ctx, w.district)
	if err != nil {
		return err
	}
	// A procedure version may come into force at midnight, so schedule a retry for then. Keep retrying for a short
	// while after midnight, because another node may still be adding a child to the waiting list.
	zone := state.Zone()
	nextMidnight := zone.At(zone.DateOf(now.Add(-summary.RenewalInterval))+1, 0)

	// Reset the schedule before the attempt, because a child that still has to wait sets childrenDue again.
	w.mu.Lock()
	w.childrenDue = time.Time{}
	w.childrenTriedAt = now
	w.childrenWaitUntil = nextMidnight
	w.mu.Unlock()

	if err := s.relay.openDeferredChildren(ctx, w.district); err != nil {
		w.expectChildren(now) // try again in the next round
		return err
	}
	return nil
}
