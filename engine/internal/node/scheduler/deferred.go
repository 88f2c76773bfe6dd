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
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/internal/kv"
	"github.com/motcua/motcua/engine/internal/node/directory"
	"github.com/motcua/motcua/engine/internal/node/summary"
	"github.com/motcua/motcua/engine/internal/record"
	"github.com/motcua/motcua/engine/internal/register"
	"github.com/motcua/motcua/engine/store"
)

// acceptedFrom returns the first instant, not before the request msg, at which a district accepts a child that has a
// written procedure: it runs a version that applies and, unless it is the parent's own, it consents to the parent's. It
// returns zero if there is none yet.
func (co *Courier) acceptedFrom(ctx context.Context, msg *Message, req *casefile.ChildRequest) (time.Time, error) {
	requestedAt := msg.Entry.At
	isAtHome := req.District == msg.From.District

	// At home the cached register usually shows that the child is accepted, which spares a read of the store. Another
	// district's may lack the withdrawal of its consent.
	if isAtHome {
		isAccepted, err := co.isAcceptedByCachedRegister(ctx, req, requestedAt)
		if err != nil {
			return time.Time{}, err
		}
		if isAccepted {
			return requestedAt, nil
		}
	}

	read := co.registerReader()
	state, err := read(ctx, req.District)
	if errors.Is(err, directory.ErrNoDistrict) { // it may be created later, so the child waits instead of failing
		return time.Time{}, nil
	}
	if err != nil {
		return time.Time{}, err
	}
	if state.HasLeft() { // the district has moved to another database, and takes no cases here
		return time.Time{}, nil
	}

	// Either condition may end before the other begins, so they are tried in turn until both hold at one instant.
	for from := directory.AfterLastRecord(state, requestedAt); !from.IsZero(); {
		runsFrom, err := co.firstAcceptance(ctx, state, req, from)
		if err != nil {
			return time.Time{}, err
		}
		if runsFrom.IsZero() || isAtHome {
			return runsFrom, nil
		}

		from, err = read.ConsentedFrom(ctx, state, msg.From.District, runsFrom)
		if err != nil {
			return time.Time{}, err
		}
		if from.Equal(runsFrom) {
			return from, nil
		}
	}
	return time.Time{}, nil
}

// registerReader returns how the courier reads the registers that decide whether a child opens. A query may open many
// children in memory, and must not read a register for each.
func (co *Courier) registerReader() directory.RegisterReader {
	if co.instantDelivery {
		return co.registers.Recent
	}
	return co.registers.Refresh
}

// isAcceptedByCachedRegister reports whether the child's district runs a version that applies at an instant, as far as
// its cached register shows. A false result is not final: [Courier.acceptedFrom] then reads the register again.
func (co *Courier) isAcceptedByCachedRegister(
	ctx context.Context, req *casefile.ChildRequest, at time.Time,
) (bool, error) {
	state, err := co.registers.Get(ctx, req.District)
	if err != nil {
		return false, err
	}
	if state.HasLeft() { // the district has moved to another database, unless it has been reopened since
		return false, nil
	}

	begins, err := co.appliesFrom(ctx, state, req.Procedure, directory.AfterLastRecord(state, at))
	if err != nil {
		return false, err
	}
	return !begins.IsZero() && !begins.After(at), nil
}

// firstAcceptance goes through the changes of a register from the instant at, and returns the first instant at which
// the district runs a version of the child's procedure that applies. It returns zero if there is none yet.
func (co *Courier) firstAcceptance(
	ctx context.Context, state *register.State, req *casefile.ChildRequest, at time.Time,
) (time.Time, error) {
	for {
		begins, err := co.appliesFrom(ctx, state, req.Procedure, at)
		if err != nil {
			return time.Time{}, err
		}
		runsVersion := !begins.IsZero()
		if runsVersion && !begins.After(at) {
			return at, nil
		}

		// A version that applies only later counts if no change of the register can replace it before then.
		nextChange := state.Timeline.NextChange(at)
		if runsVersion && (nextChange.IsZero() || !begins.After(nextChange)) {
			return co.ifReached(ctx, req.District, begins)
		}
		if nextChange.IsZero() {
			return time.Time{}, nil
		}
		at = nextChange.Add(calendar.Tick) // a record counts only after its instant
	}
}

// appliesFrom returns when the version that a district runs at an instant begins to apply, or zero
// if it runs none.
func (co *Courier) appliesFrom(
	ctx context.Context, state *register.State, procedure string, at time.Time,
) (time.Time, error) {
	version := state.Timeline.At(at).Version(procedure)
	if version == 0 {
		return time.Time{}, nil
	}

	machine, err := co.machines.Find(ctx, procedure, version)
	if err != nil {
		return time.Time{}, err
	}
	if machine.Legal.From == 0 {
		return time.Unix(0, 0), nil // it has always applied, and the zero time would mean that there is no version
	}
	return state.LatestCalendar().Midnight(machine.Legal.From), nil
}

// ifReached returns an instant if it has come. Otherwise it returns zero, and has the deferred
// children of a district tried again then.
func (co *Courier) ifReached(ctx context.Context, district string, at time.Time) (time.Time, error) {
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

// deferChild stores an item for a child that cannot be opened yet. If the child turns out to be accepted by then, it
// opens the district's deferred children at once.
func (co *Courier) deferChild(ctx context.Context, msg *Message, req *casefile.ChildRequest) error {
	deferred := deferredChild{District: msg.From.District, Case: msg.From.Case, Seq: msg.Entry.Seq}
	err := kv.Child.Put(ctx, co.store, req.District, req.ID, deferred)
	// A projection cannot store items. Its query must not fail for that, and just sees no child yet.
	if errors.Is(err, store.ErrReadOnly) {
		return nil
	}
	if err != nil {
		return err
	}

	// The procedure may have been recorded meanwhile, by someone who did not see the item.
	at, err := co.acceptedFrom(ctx, msg, req)
	if err != nil {
		return err
	}
	if at.IsZero() {
		return nil
	}
	return co.openDeferredChildren(ctx, req.District)
}

// openDeferredChildren opens the deferred children that a district can take now, and
// removes their items.
func (co *Courier) openDeferredChildren(ctx context.Context, district string) error {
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

// openDeferredChild opens the child of an item of [kv.Child] and removes the item, unless the child must wait longer.
// The item goes last, so that the next call completes one that was interrupted.
func (co *Courier) openDeferredChild(ctx context.Context, item store.Item) error {
	msg, err := co.readDeferredRequest(ctx, item)
	if err != nil {
		return err
	}
	requests := msg.Entry.ChildRequests
	i := slices.IndexFunc(requests, func(req casefile.ChildRequest) bool { return req.ID == item.Name })
	// A restore of the parent's district may have lost the request but not the item. There is then nothing to open.
	if i < 0 {
		return kv.Child.Delete(ctx, co.store, item.District, item.Name)
	}
	req := &requests[i]

	// openChild makes this test too, but does not tell whether the child still waits, nor the instant of its opening.
	at, err := co.acceptedFrom(ctx, msg, req)
	if err != nil {
		return err
	}
	if at.IsZero() {
		return nil
	}

	if err := co.openChild(ctx, msg, req); err != nil {
		return err
	}
	if err := co.redeliver(ctx, msg, req, at); err != nil {
		return err
	}
	return kv.Child.Delete(ctx, co.store, item.District, item.Name)
}

// readDeferredRequest returns the message that an item of [kv.Child] names. Its Entry is zero if the parent's journal
// is not that long.
func (co *Courier) readDeferredRequest(ctx context.Context, item store.Item) (*Message, error) {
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
// openChild, so that later messages reach the child by themselves. Erasures are not repeated, because the opening
// copies private values from the parent's store, which no longer has the erased ones.
func (co *Courier) redeliver(ctx context.Context, msg *Message, req *casefile.ChildRequest, openedAt time.Time) error {
	child, err := record.RelativeKey(msg.From, req.District, req.ID)
	if err != nil {
		return err
	}
	journal, err := co.cases.ReadJournal(ctx, msg.From)
	if err != nil {
		return err
	}

	missed := slices.Clone(journal.Entries) // caches share the journal
	missed = slices.DeleteFunc(missed, func(e casefile.Entry) bool { return e.Seq <= msg.Entry.Seq })
	// No message can reach the child before its opening.
	for i := range missed {
		missed[i].At = calendar.Later(missed[i].At, openedAt)
	}

	// Exclusions come first, because the officer can read the child until then.
	for i := range missed {
		if missed[i].Kind != casefile.Excluded {
			continue
		}
		if _, err := co.PassExclusion(ctx, msg.From, &missed[i]); err != nil {
			return err
		}
	}

	for _, entry := range missed {
		i := slices.IndexFunc(entry.Notices, func(notice casefile.ChildNotice) bool { return notice.ID == req.ID })
		if i < 0 {
			continue
		}
		if err := co.notifyChild(ctx, &Message{From: msg.From, Entry: entry}, &entry.Notices[i]); err != nil {
			return err
		}
	}

	// The parent may also have corrected values that the child has just been given by the original request.
	_, err = co.sendCorrections(ctx, msg.From, child, math.MaxInt64, openedAt)
	return err
}

// retryChildren opens the deferred children of a district that it can take now. Call it when
// [districtWorker.childrenAreDue].
func (s *Scheduler) retryChildren(ctx context.Context, w *districtWorker, now time.Time) error {
	state, err := s.registers.Refresh(ctx, w.district)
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

	if err := s.courier.openDeferredChildren(ctx, w.district); err != nil {
		w.expectChildren(now) // so that the next round tries again
		return err
	}
	return nil
}
