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
	"github.com/motcua/motcua/engine/internal/backoff"
	"github.com/motcua/motcua/engine/internal/kv"
	"github.com/motcua/motcua/engine/internal/record"
	"github.com/motcua/motcua/engine/store"
)

const (
	// A parked case waits firstBackOff, and twice as long after each further failure, up to maxBackOff.
	firstBackOff = 5 * time.Second
	maxBackOff   = time.Hour
)

// Parked is a case whose entry Seq a subscription has failed to handle, or has postponed. The item is stored before
// the cursor passes the entry. The case's later entries wait, and a retry reads them from its journal.
//
// The store may carry out a write long after its session has lost the lease. So a session passes entries
// only under an item of its own, which no earlier session can replace or erase.
type Parked struct {
	Subscription string    `json:"-"`
	District     string    `json:"-"`
	Case         uuid.UUID `json:"-"`

	Seq      int64
	Attempts int
	// Since is when the entry first failed, and Next when it is tried again, by the node's clock.
	Since, Next time.Time
	// Reason is the last failure. It is zero if the case only waits for its time.
	Reason
	// Request is the latest request to retry that the last attempt knew.
	Request string `json:",omitempty"`

	items    []string // the names of its items in the store; several after a late write
	isQueued bool     // the session has selected it for a retry
}

// HasFailed reports whether the case waits because of a failure, its own or that of its destination.
func (p *Parked) HasFailed() bool { return p.Error != "" || p.Attempts > 0 }

// parkedName returns the name of the item that a session, or another writer, keeps about a case.
func parkedName(subscription string, id uuid.UUID, writer string) string {
	return subscription + " " + id.String() + " " + writer
}

// DecodeParked returns the parked cases that sorted items of [kv.Parked] hold. Of several items about a case, the
// one with the earliest entry counts. If a retry was requested after the last attempt, Next is Since.
func DecodeParked(items []store.Item) (all []Parked, err error) {
	type key struct{ district, subscription string }
	requests := map[key]string{}
	for _, item := range items {
		// An item under the bare name of a subscription is a request to retry. For the others, see parkedName.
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
		// Each attempt notes the latest request that it knew, so a different one has come later. Since lies in the
		// past, which makes the case due.
		if row.Request != requests[key{row.District, row.Subscription}] {
			row.Next = row.Since
		}
	}
	return all, nil
}

// decodeParkedItem decodes one item about a parked case. subscription and caseID are parts of the item's name.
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

// appendOrMergeParked appends row to a sorted list, or merges it with the last element if that is about the same case.
// The merged row is the one with the earlier entry, and has the item names of both.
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

// deletions returns the writes that delete the items of a parked case, except the item with the given name.
func (p *Parked) deletions(except string) (all []store.Item) {
	for _, name := range p.items {
		if name != except {
			all = append(all, kv.Parked.Deletion(name))
		}
	}
	return all
}

// RequestRetry makes the parked cases of a subscription in a district due. It leaves their items alone,
// because only the holder of the lease may write them.
func (dp *Dispatcher) RequestRetry(ctx context.Context, district, subscription string) error {
	return kv.Parked.PutBytes(ctx, dp.store, district, subscription, []byte(record.RandomID()))
}

// Purge erases the parked cases and dead letters of a subscription that has ended in a district.
func (dp *Dispatcher) Purge(ctx context.Context, district, subscription string) error {
	var deletions []store.Item
	for _, table := range []kv.Table{kv.Parked, kv.DeadLetter, kv.Rejecter} {
		items, err := table.Items(ctx, dp.store, district)
		if err != nil {
			return err
		}
		for _, item := range items {
			if name, _, _ := strings.Cut(item.Name, " "); name == subscription {
				deletions = append(deletions, table.Deletion(item.Name))
			}
		}
	}
	return kv.Write(ctx, dp.store, district, deletions...)
}

// NoteParked tells the node's subscribers of cases that any node has parked.
func (dp *Dispatcher) NoteParked(all []Parked) {
	subs := dp.All()
	for _, row := range all {
		if sub := subs[row.Subscription]; sub != nil {
			dp.District(row.District).subscriber(sub).retryBy(row.Next)
		}
	}
	if len(all) > 0 {
		dp.wakeup.Raise()
	}
}

// loadParked reads the parked cases of the session's subscription, and the latest request to retry them.
func (s *session) loadParked(ctx context.Context) error {
	items, err := kv.Parked.Items(ctx, s.dispatcher.store, s.district)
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

	// The request to retry is the item under the bare name of the subscription; see [Dispatcher.RequestRetry].
	for _, item := range items {
		if item.Name == s.sub.Name {
			s.request = string(item.Value)
		}
	}
	return nil
}

// enqueueRetries queues some of the parked cases that are due, so that new entries need not wait for
// all of them. It reports whether more may be due.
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

// errRetryRequested ends a session, so that the next one reads the cases that came with the request. See [Requeue].
var errRetryRequested = errors.New("a retry was requested")

// isDue reports whether a parked case is to be tried now: its time has come, or a retry was requested since its last
// attempt.
func (s *session) isDue(row Parked, now time.Time) bool {
	return !row.Next.After(now) || row.Request != s.request
}

// parkedRow returns how a case is parked, and whether it is.
func (s *session) parkedRow(id uuid.UUID) (Parked, bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	row, isParked := s.parked[id]
	return row, isParked
}

// findDue fills s.due with the parked cases that are to be tried now, provided that a scheduled retry has come due. If
// it then finds that a retry was requested after the session began, it returns errRetryRequested instead.
func (s *session) findDue(ctx context.Context) error {
	now, err := s.dispatcher.clock.Trusted(ctx)
	if err != nil {
		return err
	}
	if !s.clearDueRetry(now) {
		return nil
	}

	// Both of these errors end the session. retryBy makes the cleared retry due again, so that another session follows.
	request, err := kv.Parked.Bytes(ctx, s.dispatcher.store, s.district, s.sub.Name)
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

// selectDue adds the parked cases that are due to s.due, unless they are queued already, and schedules the others.
func (s *session) selectDue(now time.Time) {
	s.mu.Lock()
	defer s.mu.Unlock()

	var due []Parked
	for _, row := range s.parked {
		if row.isQueued { // an earlier call has selected it, and that retry has not finished
			continue
		}
		if s.isDue(row, now) {
			due = append(due, row)
		} else {
			s.retryBy(row.Next)
		}
	}

	// While a destination is down, its cases are postponed to the end of the same pause, and so fall due together. Fewer
	// attempts go first then, so that the case whose failure caused the pause is not always the one that tests it.
	slices.SortFunc(due, func(a, b Parked) int {
		return cmp.Or(a.Next.Compare(b.Next), cmp.Compare(a.Attempts, b.Attempts), record.CompareIDs(a.Case, b.Case))
	})
	// enqueueRetries takes maxHandlers cases at a time, and the session may end before it comes to the rest. Keeping
	// the retry due for them is only a safeguard, because [session.run] ends by scheduling the parked cases again.
	if len(due) > maxHandlers {
		s.retryBy(now)
	}

	for _, row := range due {
		row.isQueued = true
		s.parked[row.Case] = row
		s.due = append(s.due, row.Case)
	}
}

// retry handles the entries of a parked case to the end of its journal, and then erases its items, unless the case is
// parked again on the way. It must not stop where this session has read the log, because an earlier one may have passed
// more under those items.
func (s *session) retry(ctx context.Context, row Parked) error {
	if row.Case == uuid.Nil { // epochs are parked as the entries of a case with this id
		return s.retryEpochs(ctx, row)
	}

	var position int64
	for rec, err := range s.dispatcher.store.Journal(ctx, s.district, row.Case, row.Seq-1) {
		if errors.Is(err, store.ErrCorrupt) { // one damaged journal must not end the session of all cases
			return s.park(ctx, row, err)
		}
		if err != nil {
			return err
		}

		// This session may meet the same entries in the log later. The position tells it to pass over them.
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

// unpark erases the items of a case that has been handled up to a position of the log.
func (s *session) unpark(ctx context.Context, row Parked, position int64) error {
	if err := kv.Write(ctx, s.dispatcher.store, s.district, row.deletions("")...); err != nil {
		return err
	}

	s.mu.Lock()
	defer s.mu.Unlock()
	delete(s.parked, row.Case)
	s.retried[row.Case] = position
	s.observe(position)
	return nil
}

// attempt hands a record or an epoch to the handler, and reports whether the case can go on. After ErrRejected it
// stores a dead letter, and the case goes on. Any other failure parks the case. row is how the case is parked so far,
// or zero. An error means that the result of the attempt may not have been stored.
func (s *session) attempt(ctx context.Context, delivery Delivery, row Parked) (canGoOn bool, err error) {
	// Attempts are counted for each entry, so another entry starts afresh. The names of the case's items are kept, so
	// that parking it again erases those of earlier sessions.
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
		// The program's handler hangs or has ended its goroutine. Handle will not return, so do here what its callers
		// would have done.
		err := s.park(ctx, row, failure)
		hasMore := s.dequeue(row.Case, err)
		s.drain(ctx, row.Case, hasMore)
	}

	failure := s.sub.Handle(ctx, delivery)
	switch {
	case errors.Is(failure, ErrRejected):
		err = s.putDeadLetter(ctx, delivery.Record, failure)
	case failure != nil:
		return false, s.park(ctx, row, failure)
	case s.sub.ReadsPresent:
		// Such a handler has acted on the case as it is now, which makes up for any entry that it rejected before.
		letter := DeadLetter{Subscription: s.sub.Name, Case: delivery.Case}
		err = DropDeadLetter(ctx, s.dispatcher.store, s.district, letter)
	}
	if err != nil {
		return false, err
	}
	return true, nil
}

// park stores that an attempt has failed or was postponed, unless the end of the session may be the reason.
func (s *session) park(ctx context.Context, row Parked, failure error) error {
	now, err := s.dispatcher.clock.Trusted(ctx)
	// A handler that was cut off by the end of the session is not to blame. The next session hands it the entry again.
	// This precedes the check of err, because the end of the session may have failed the read of the clock too.
	if ctx.Err() != nil {
		return ctx.Err()
	}
	if err != nil {
		return err
	}

	// Since keeps the time of the entry's first failure across later attempts.
	if !row.HasFailed() {
		row.Since = now
	}
	row.Next = now
	row.Request = s.request // that request to retry is served, and must not make the case due again
	row.isQueued = false    // so that selectDue can pick the case for its next retry

	reason := ReasonOf(failure)
	// The handler names the time itself if its destination is paused, or its message is not due yet.
	if postponed, ok := errors.AsType[*PostponedError](failure); ok {
		row.Next = postponed.Until
		reason = postponed.Reason
	}
	row.Reason = cmp.Or(reason, row.Reason) // a postponement without a reason keeps the last failure

	// A postponement without a failed attempt neither counts as one nor lengthens the backoff.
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

// itemName returns the name of this session's item about a case.
func (s *session) itemName(id uuid.UUID) string { return parkedName(s.sub.Name, id, s.id) }

// putParked stores a parked case in an item of this session, and erases its other items.
func (s *session) putParked(ctx context.Context, row Parked) error {
	value, err := json.Marshal(row)
	if err != nil {
		return err
	}

	name := s.itemName(row.Case)
	writes := append(row.deletions(name), kv.Parked.Item(name, value))
	if err := kv.Write(ctx, s.dispatcher.store, s.district, writes...); err != nil {
		return err
	}

	row.items = []string{name}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.parked[row.Case] = row
	return nil
}
