package subscription

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/internal/lib/backoff"
	"github.com/motcua/motcua/engine/internal/storage/kv"
	"github.com/motcua/motcua/engine/internal/storage/record"
	"github.com/motcua/motcua/engine/store"
)

const (
	// A failed delivery is retried after firstBackOff. The delay doubles with each further failure, up to maxBackOff.
	firstBackOff = 5 * time.Second
	maxBackOff   = time.Hour
)

// Parked describes a case whose deliveries to a subscription are on hold, because the handler failed on one of its
// entries or postponed it. Other cases continue. A retry delivers the case's journal from entry number Seq onwards.
//
// A Parked value must be stored, as a key-value item, before the subscription's saved log position moves past that
// entry.
//
// Nodes take turns at running a subscription, and each turn is called a session. Before a session skips any of the
// case's entries, it stores a copy of the Parked value under a key of its own. If sessions shared one key, a delayed
// write from an earlier session could overwrite or delete the only copy.
type Parked struct {
	Subscription string    `json:"-"`
	District     string    `json:"-"`
	Case         uuid.UUID `json:"-"`

	Seq      int64
	Attempts int
	// Since is when the entry first failed, and Next is when it will be retried. Both use the engine's clock.
	Since, Next time.Time
	// Reason is the last error. It is zero if the delivery was only postponed.
	Reason
	// Request is the id of the latest request for an immediate retry, as of the last attempt. If
	// Dispatcher.RequestRetry has stored a different id since, the case is due now.
	Request string `json:",omitempty"`

	items    []string // the names of the stored items; a delayed write can leave several
	isQueued bool     // the session has selected the case for a retry
}

// HasFailed reports whether the case's messages are parked because a delivery failed or its destination is unavailable.
// It is false if the next message is simply not due yet.
func (p *Parked) HasFailed() bool { return p.Error != "" || p.Attempts > 0 }

// parkedName returns the storage key for a [Parked] record, which notes that a delivery for a case must be retried.
// writer uniquely identifies the writer, usually a session, so that different writers never overwrite each other's
// records.
func parkedName(subscription string, id uuid.UUID, writer string) string {
	return subscription + " " + id.String() + " " + writer
}

// DecodeParked decodes items from the table [kv.Parked], and returns the cases whose deliveries are waiting for a
// retry. The items must be sorted as the store returns them.
//
// If a subscription has several items for one case, the result describes the earliest undelivered entry. If
// [Dispatcher.RequestRetry] was called after a case's last attempt, the case is returned as due for a retry now.
func DecodeParked(items []store.Item) (all []Parked, err error) {
	type key struct{ district, subscription string }
	requests := map[key]string{}
	for _, item := range items {
		// An item that is named only after a subscription is a retry request. Other names come from parkedName.
		subscription, rest, _ := strings.Cut(item.Name, " ")
		if rest == "" {
			requests[key{item.District, subscription}] = string(item.Value)
			continue
		}

		caseID, _, _ := strings.Cut(rest, " ")
		row, err := decodeParkedItem(item, subscription, caseID)
		if err != nil {
			return nil, item.Unreadable(err)
		}
		all = appendOrMergeParked(all, row)
	}

	for i := range all {
		row := &all[i]
		// Each attempt stores the id of the latest retry request, so a different id means that a retry has been
		// requested since. Make the case due by setting Next to a time in the past.
		if row.Request != requests[key{row.District, row.Subscription}] {
			row.Next = row.Since
		}
	}
	return all, nil
}

// decodeParkedItem decodes a stored item that records a pending retry: a case's entries have yet to be delivered to a
// subscription. The subscription name and the case id are not in item.Value, so the caller takes them from item.Name.
func decodeParkedItem(item store.Item, subscription, caseID string) (Parked, error) {
	id, err := uuid.Parse(caseID)
	if err != nil {
		return Parked{}, err
	}
	row := Parked{Subscription: subscription, District: item.District, Case: id, items: []string{item.Name}}
	if err := json.Unmarshal(item.Value, &row); err != nil {
		return Parked{}, err
	}
	return row, nil
}

// appendOrMergeParked adds row to a sorted list of the cases that are waiting for a delivery retry, and returns the
// updated list.
//
// The store can hold several items for the same subscription and case, but the list needs only one element for them. So
// if the last element is for the same district, subscription and case as row, the two are merged. The lower Seq wins,
// so that the retry misses no entry. The names of all the items are kept, so that they can be deleted later.
func appendOrMergeParked(all []Parked, row Parked) []Parked {
	if len(all) == 0 {
		return append(all, row)
	}
	last := &all[len(all)-1]
	isSameCase := last.District == row.District && last.Subscription == row.Subscription && last.Case == row.Case
	if !isSameCase {
		return append(all, row)
	}

	names := append(last.items, row.items...)
	if row.Seq <= last.Seq {
		*last = row
	}
	last.items = names
	return all
}

// deletions returns the store writes that delete a case's saved retry state, which may consist of several key-value
// items. Pass the name of one item to keep, or "" to delete them all.
func (p *Parked) deletions(except string) (all []store.Item) {
	for _, name := range p.items {
		if name != except {
			all = append(all, kv.Parked.Deletion(name))
		}
	}
	return all
}

// RequestRetry asks a subscription to retry all its failed deliveries in a district now, instead of at their scheduled
// times.
//
// Those times are stored in [Parked] records, which only the node with the subscription's lease may change. So
// RequestRetry just stores a new random id as a signal. When that node sees the new id, it treats all the retries as
// due.
func (dp *Dispatcher) RequestRetry(ctx context.Context, district, subscription string) error {
	return kv.Parked.PutBytes(ctx, dp.Store, district, subscription, []byte(record.RandomID()))
}

// Purge deletes the records of a subscription's failed deliveries in a district, both those waiting for a retry and
// those rejected permanently. Call it when the subscription is removed, for example when a webhook is deleted.
func (dp *Dispatcher) Purge(ctx context.Context, district, subscription string) error {
	var deletions []store.Item
	for _, table := range []kv.Table{kv.Parked, kv.DeadLetter, kv.Rejecter} {
		items, err := table.Items(ctx, dp.Store, district)
		if err != nil {
			return err
		}
		for _, item := range items {
			if name, _, _ := strings.Cut(item.Name, " "); name == subscription {
				deletions = append(deletions, table.Deletion(item.Name))
			}
		}
	}
	return kv.Write(ctx, dp.Store, district, deletions...)
}

// NoteParked schedules retries for failed or postponed deliveries that the caller has read from the store. This lets a
// node retry deliveries that were left by another node, or before a restart. Deliveries for subscriptions that this
// node does not have are ignored.
func (dp *Dispatcher) NoteParked(all []Parked) {
	subs := dp.All()
	for _, row := range all {
		if sub := subs[row.Subscription]; sub != nil {
			dp.District(row.District).subscriber(sub).retryBy(row.Next)
		}
	}
	if len(all) > 0 {
		dp.Wakeup.Raise()
	}
}

// loadParked reads from the store which cases are waiting for a delivery retry, and schedules those retries. It fills
// s.parked with the cases of this session's subscription and district. It also sets s.request to the id of the latest
// [Dispatcher.RequestRetry] call.
func (s *session) loadParked(ctx context.Context) error {
	items, err := kv.Parked.Items(ctx, s.dispatcher.Store, s.district)
	if err != nil {
		return err
	}
	all, err := DecodeParked(items)
	if err != nil {
		return err
	}

	s.parked = map[uuid.UUID]Parked{}
	for _, row := range all {
		if row.Subscription == s.sub.Name {
			s.parked[row.Case] = row
			s.retryBy(row.Next)
		}
	}

	// A retry request is stored under the subscription's name alone.
	for _, item := range items {
		if item.Name == s.sub.Name {
			s.request = string(item.Value)
		}
	}
	return nil
}

// enqueueRetries queues the next batch of failed deliveries that are due for a retry. A batch has at most maxHandlers
// cases, so that new entries need not wait behind a long list of retries. The result is true if more due cases remain.
func (s *session) enqueueRetries(ctx context.Context) (more bool, err error) {
	if len(s.due) == 0 {
		if err := s.findDue(ctx); err != nil {
			return false, err
		}
	}

	batch := s.due[:min(len(s.due), maxHandlers)]
	for _, id := range batch {
		s.enqueue(ctx, queueItem{Record: store.Record{Case: id}, isRetry: true})
	}
	s.due = s.due[len(batch):]
	return len(s.due) > 0, nil
}

// errRetryRequested ends a delivery session if [Dispatcher.RequestRetry] has been called since the session began. The
// next session then reloads the list of cases whose deliveries await a retry, including any that [Requeue] has added.
var errRetryRequested = errors.New("a retry was requested")

// isDue reports whether a case's failed or postponed delivery should be retried now. That is so if its retry time has
// come, or if [Dispatcher.RequestRetry] was called after its last attempt.
func (s *session) isDue(row Parked, now time.Time) bool {
	return !row.Next.After(now) || row.Request != s.request
}

// parkedRow returns the retry state of a case whose deliveries are on hold after a failure or a postponement. It
// returns false if the case is not on hold.
func (s *session) parkedRow(id uuid.UUID) (Parked, bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	row, isParked := s.parked[id]
	return row, isParked
}

// findDue adds to s.due the cases whose failed or postponed deliveries should be retried now. It does nothing until the
// earliest scheduled retry time has come.
//
// If [Dispatcher.RequestRetry] was called after this session began, findDue returns errRetryRequested instead. That
// ends the session, so that the next session reloads the list of waiting cases.
func (s *session) findDue(ctx context.Context) error {
	now, err := s.dispatcher.Clock.Trusted(ctx)
	if err != nil {
		return err
	}
	if !s.clearDueRetry(now) {
		return nil
	}

	// clearDueRetry has cleared the retry time. Both errors below end the session, so set that time again to make
	// another session start.
	request, err := kv.Parked.Bytes(ctx, s.dispatcher.Store, s.district, s.sub.Name)
	if err != nil {
		s.retryBy(now)
		return err
	}
	if string(request) != s.request {
		s.retryBy(now)
		return errRetryRequested
	}

	s.selectDue(now)
	return nil
}

// selectDue goes through the cases whose deliveries are waiting for a retry. It appends the cases that are due now to
// s.due, and marks them as queued. For the other cases, it schedules a later check.
func (s *session) selectDue(now time.Time) {
	s.mu.Lock()
	defer s.mu.Unlock()

	var due []Parked
	for _, row := range s.parked {
		if row.isQueued { // selected by an earlier call, and that retry has not finished
			continue
		}
		if s.isDue(row, now) {
			due = append(due, row)
		} else {
			s.retryBy(row.Next)
		}
	}

	// While a destination, such as a webhook, is down, all its cases are postponed to the same time. Break the tie by
	// fewest attempts. Otherwise one case that always fails could be tried first every time, and pause the destination
	// again.
	slices.SortFunc(due, func(a, b Parked) int {
		return cmp.Or(a.Next.Compare(b.Next), cmp.Compare(a.Attempts, b.Attempts), record.CompareIDs(a.Case, b.Case))
	})
	// Retries are queued in batches of maxHandlers, and the session may end before the last batch. Schedule an
	// immediate check, so that no case is forgotten. This is only a safeguard, because [session.run] also reschedules
	// the remaining retries when it ends.
	if len(due) > maxHandlers {
		s.retryBy(now)
	}

	for _, row := range due {
		row.isQueued = true
		s.parked[row.Case] = row
		s.due = append(s.due, row.Case)
	}
}

// retry resumes delivery for a case that was parked after a failure or a postponement. row is the case's retry state.
// retry passes the case's entries to the handler, from row.Seq to the end of the journal, and then unparks the case. If
// the handler fails again, the case is parked at the failing entry, and retry returns nil.
//
// Delivery must go on to the end of the journal, even past this session's position in the district's log. An earlier
// session may have read further in the log, and skipped the case's entries there because the case was parked.
func (s *session) retry(ctx context.Context, row Parked) error {
	if row.Case == uuid.Nil { // the nil id stands for pending notices of data loss; see epoch.go
		return s.retryEpochs(ctx, row)
	}

	var position int64
	for rec, err := range s.dispatcher.Store.Journal(ctx, s.district, row.Case, row.Seq-1) {
		if errors.Is(err, store.ErrCorrupt) { // one damaged journal must not stop delivery for the other cases
			return s.park(ctx, row, err)
		}
		if err != nil {
			return err
		}

		// Remember the position, so that the session skips these entries if it meets them in the log later.
		position = rec.Position
		if !s.sub.wantsRecord(rec) {
			continue
		}
		canGoOn, err := s.attempt(ctx, Delivery{Record: rec}, row)
		if err != nil {
			return err
		}
		if !canGoOn { // the case is parked again, at this entry
			return nil
		}
	}
	return s.unpark(ctx, row, position)
}

// unpark resumes normal delivery of a case's entries to a subscriber. The case was parked when a delivery failed or was
// postponed, and a retry has now succeeded. unpark also deletes the stored [Parked] record.
//
// position is the log position of the last entry that the retry read. The session will skip the case's entries up to
// that position, so that they are not delivered twice.
func (s *session) unpark(ctx context.Context, row Parked, position int64) error {
	if err := kv.Write(ctx, s.dispatcher.Store, s.district, row.deletions("")...); err != nil {
		return err
	}

	s.mu.Lock()
	defer s.mu.Unlock()
	delete(s.parked, row.Case)
	s.retried[row.Case] = position
	s.observe(position)
	return nil
}

// attempt calls the subscription's handler for one delivery, and records any failure. The row parameter is the case's
// retry state, or zero if the case is not being retried.
//
// It returns true if the case's later entries can now be delivered. That is so after a success, and after a permanent
// rejection ([ErrRejected]), which is stored as a [DeadLetter]. After any other handler error, the case is [Parked] for
// a retry. An error from attempt itself means that the outcome may not have been stored.
func (s *session) attempt(ctx context.Context, delivery Delivery, row Parked) (canGoOn bool, err error) {
	// Attempts are counted per entry, so start afresh for a different entry. Keep row.items, the keys under which the
	// old retry state is stored, so that storing the new state deletes the old.
	if row.Seq != delivery.Seq {
		row = Parked{
			Subscription: s.sub.Name,
			District:     s.district,
			Case:         delivery.Case,
			Seq:          delivery.Seq,
			items:        row.items,
		}
	}

	s.handled.Store(true)
	delivery.District = s.district
	delivery.Attempt = row.Attempts + 1
	delivery.Abandon = func(failure error) {
		// Abandon is called if the handler hangs or exits its goroutine, so that the call to Handle below never
		// returns. Record the failure and continue with the case's queue here instead.
		err := s.park(ctx, row, failure)
		hasMore := s.dequeue(row.Case, err)
		s.drain(ctx, row.Case, hasMore)
	}

	failure := s.sub.Handle(ctx, delivery)
	switch {
	case errors.Is(failure, ErrRejected):
		err = s.dispatcher.PutDeadLetter(ctx, s.sub.Name, delivery, failure)
	case failure != nil:
		return false, s.park(ctx, row, failure)
	}
	if err != nil {
		return false, err
	}
	return true, nil
}

// park suspends the delivery of a case's journal entries to a subscriber whose handler has failed or asked for a
// postponement. It stores the handler's error and schedules a retry, with exponential backoff after a failed attempt.
//
// If ctx is done, park stores nothing and returns the context's error, because the cancellation may have caused the
// failure.
func (s *session) park(ctx context.Context, row Parked, failure error) error {
	now, err := s.dispatcher.Clock.Trusted(ctx)
	// The next session will deliver the entry again. Check ctx before err, because cancellation may have made the clock
	// read fail too.
	if ctx.Err() != nil {
		return ctx.Err()
	}
	if err != nil {
		return err
	}

	// Since is the time of the first failure, so later attempts must not change it.
	if !row.HasFailed() {
		row.Since = now
	}
	row.Next = now
	row.Request = s.request // marks the latest RequestRetry call as served
	row.isQueued = false    // so that selectDue can pick the case for its next retry

	reason := ReasonOf(failure)
	// The handler chooses the retry time itself if its destination is paused or its message is not due yet.
	if postponed, ok := errors.AsType[*PostponedError](failure); ok {
		row.Next = postponed.Until
		reason = postponed.Reason
	}
	row.Reason = cmp.Or(reason, row.Reason) // a postponement without a reason keeps the last error

	// A mere postponement does not count as an attempt, and does not lengthen the backoff.
	if WasTried(failure) {
		row.Attempts++
		delay := backoff.Delay(firstBackOff, maxBackOff, row.Attempts)
		row.Next = calendar.Later(row.Next, now.Add(delay))
	}

	if err := s.putParked(ctx, row); err != nil {
		return err
	}
	s.retryBy(row.Next)
	return nil
}

// itemName returns the key under which this session stores the retry state of a case's failed or postponed delivery.
func (s *session) itemName(id uuid.UUID) string { return parkedName(s.sub.Name, id, s.id) }

// putParked saves the retry state of a case whose deliveries are on hold, both in the store and in s.parked. The state
// is stored under a key that belongs to this session. Any copies under other keys, such as those of earlier sessions,
// are deleted in the same write.
func (s *session) putParked(ctx context.Context, row Parked) error {
	value, err := json.Marshal(row)
	if err != nil {
		return err
	}

	name := s.itemName(row.Case)
	writes := append(row.deletions(name), kv.Parked.Item(name, value))
	if err := kv.Write(ctx, s.dispatcher.Store, s.district, writes...); err != nil {
		return err
	}

	row.items = []string{name}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.parked[row.Case] = row
	return nil
}
