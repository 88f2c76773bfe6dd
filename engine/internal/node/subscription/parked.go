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

	items    []string // their names; several after a late write
	isQueued bool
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
		name, id, _ := strings.Cut(item.Name, " ")
		if id == "" {
			requests[key{item.District, name}] = string(item.Value)
			continue
		}
		id, _, _ = strings.Cut(id, " ")
		row := Parked{Subscription: name, District: item.District, items: []string{item.Name}}
		if row.Case, err = uuid.Parse(id); err == nil {
			err = json.Unmarshal(item.Value, &row)
		}
		if err != nil {
			return nil, item.Unreadable(err)
		}
		if i := len(all) - 1; i >= 0 && all[i].District == row.District && all[i].Subscription == name && all[i].Case == row.Case {
			before := all[i]
			if before.Seq < row.Seq {
				row = before
			}
			all, row.items = all[:i], append(before.items, item.Name)
		}
		all = append(all, row)
	}
	for i := range all {
		if row := &all[i]; row.Request != requests[key{row.District, row.Subscription}] {
			row.Next = row.Since
		}
	}
	return all, nil
}

// erasures returns the items that erase those of a parked case, except one.
func (p *Parked) erasures(except string) (all []store.Item) {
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

// loadParked reads the parked cases of a session.
func (p *session) loadParked(ctx context.Context) error {
	items, err := kv.Parked.Items(ctx, p.dispatcher.store, p.district)
	if err != nil {
		return err
	}
	all, err := DecodeParked(items)
	p.parked = map[uuid.UUID]Parked{}
	for _, row := range all {
		if row.Subscription == p.sub.Name {
			p.parked[row.Case] = row
			p.retryBy(row.Next)
		}
	}
	for _, item := range items {
		if item.Name == p.sub.Name {
			p.request = string(item.Value)
		}
	}
	return err
}

// enqueueRetries queues some of the parked cases that are due, so that new entries need not wait for
// all of them. It reports whether more may be due.
func (p *session) enqueueRetries(ctx context.Context) (more bool, err error) {
	if len(p.due) == 0 {
		if err := p.findDue(ctx); err != nil {
			return false, err
		}
	}
	some := p.due[:min(len(p.due), maxHandlers)]
	for _, id := range some {
		p.enqueue(ctx, queueItem{Record: store.Record{Case: id}, isRetry: true})
	}
	p.due = p.due[len(some):]
	return len(p.due) > 0, nil
}

// errRetryRequested ends a session, so that the next one reads the cases that came with the request. See [Requeue].
var errRetryRequested = errors.New("a retry was requested")

// isDue reports whether a parked case is to be tried now.
func (p *session) isDue(row Parked, now time.Time) bool {
	return !row.Next.After(now) || row.Request != p.request
}

// parkedRow returns how a case is parked, and whether it is.
func (p *session) parkedRow(id uuid.UUID) (Parked, bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	row, isParked := p.parked[id]
	return row, isParked
}

// findDue fills p.due.
func (p *session) findDue(ctx context.Context) error {
	now, err := p.dispatcher.clock.Trusted(ctx)
	if err != nil || !p.isRetryDue(now, true) {
		return err
	}
	request, err := kv.Parked.Bytes(ctx, p.dispatcher.store, p.district, p.sub.Name)
	if err != nil || string(request) != p.request {
		p.retryBy(now)
		return cmp.Or(err, errRetryRequested)
	}
	var due []Parked
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, row := range p.parked {
		switch {
		case row.isQueued:
		case !p.isDue(row, now):
			p.retryBy(row.Next)
		default:
			due = append(due, row)
		}
	}
	slices.SortFunc(due, func(a, b Parked) int { // after a pause, the case that caused it must not always be the first
		return cmp.Or(a.Next.Compare(b.Next), cmp.Compare(a.Attempts, b.Attempts), record.CompareIDs(a.Case, b.Case))
	})
	if len(due) > maxHandlers {
		p.retryBy(now) // the session may end before it has come to all
	}
	for _, row := range due {
		row.isQueued = true
		p.parked[row.Case], p.due = row, append(p.due, row.Case)
	}
	return nil
}

// retry handles the entries of a parked case to the end of its journal, and then erases its item. It must
// not stop where this session has read the log, because an earlier one may have passed more under that item.
func (p *session) retry(ctx context.Context, row Parked) error {
	if row.Case == uuid.Nil {
		if ok, err := p.retryEpochs(ctx, row); !ok {
			return err
		}
		return p.unpark(ctx, row, 0)
	}
	var position int64
	for rec, err := range p.dispatcher.store.Journal(ctx, p.district, row.Case, row.Seq-1) {
		if errors.Is(err, store.ErrCorrupt) {
			return p.park(ctx, row, err)
		}
		if err != nil {
			return err
		}
		if position = rec.Position; !p.sub.wantsRecord(rec) {
			continue
		}
		if ok, err := p.attempt(ctx, Delivery{Record: rec}, row); !ok {
			return err
		}
	}
	return p.unpark(ctx, row, position)
}

// unpark erases the items of a case that has been handled up to a position of the log.
func (p *session) unpark(ctx context.Context, row Parked, position int64) error {
	if err := kv.Write(ctx, p.dispatcher.store, p.district, row.erasures("")...); err != nil {
		return err
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	delete(p.parked, row.Case)
	p.retried[row.Case] = position
	p.observe(position)
	return nil
}

// attempt hands a record or an epoch to the handler, and reports whether the case can go on. If not, the case is
// parked. row is how the case is parked so far, or zero.
func (p *session) attempt(ctx context.Context, d Delivery, row Parked) (ok bool, err error) {
	if row.Seq != d.Seq {
		row = Parked{Subscription: p.sub.Name, District: p.district, Case: d.Case, Seq: d.Seq, items: row.items}
	}
	p.handled.Store(true)
	d.District, d.Attempt = p.district, row.Attempts+1
	d.Abandon = func(failure error) { p.drain(ctx, row.Case, p.dequeue(row.Case, p.park(ctx, row, failure))) }
	switch err = p.sub.Handle(ctx, d); {
	case errors.Is(err, ErrRejected):
		err = p.putDeadLetter(ctx, d.Record, err)
	case err != nil:
		return false, p.park(ctx, row, err)
	case p.sub.ReadsPresent:
		err = DropDeadLetter(ctx, p.dispatcher.store, p.district, DeadLetter{Subscription: p.sub.Name, Case: d.Case})
	}
	return err == nil, err
}

// park stores that an attempt has failed or was postponed, unless the end of the session may be the reason.
func (p *session) park(ctx context.Context, row Parked, failure error) error {
	now, err := p.dispatcher.clock.Trusted(ctx)
	if err = cmp.Or(ctx.Err(), err); err != nil {
		return err
	}
	if !row.HasFailed() {
		row.Since = now
	}
	row.Next = now
	row.Request = p.request
	row.isQueued = false
	reason := ReasonOf(failure)
	if postponed, ok := errors.AsType[*PostponedError](failure); ok {
		row.Next, reason = postponed.Until, postponed.Reason
	}
	if WasTried(failure) {
		row.Attempts++
		row.Next = calendar.Later(row.Next, now.Add(backoff.Delay(firstBackOff, maxBackOff, row.Attempts)))
	}
	row.Reason = cmp.Or(reason, row.Reason)
	if err := p.putParked(ctx, row); err != nil {
		return err
	}
	p.retryBy(row.Next)
	return nil
}

// itemName returns the name of this session's item about a case.
func (p *session) itemName(id uuid.UUID) string { return parkedName(p.sub.Name, id, p.id) }

// putParked stores a parked case in an item of this session, and erases its other items.
func (p *session) putParked(ctx context.Context, row Parked) error {
	value, err := json.Marshal(row)
	if err != nil {
		return err
	}
	name := p.itemName(row.Case)
	if err := kv.Write(ctx, p.dispatcher.store, p.district, append(row.erasures(name), kv.Parked.Item(name, value))...); err != nil {
		return err
	}
	row.items = []string{name}
	p.mu.Lock()
	defer p.mu.Unlock()
	p.parked[row.Case] = row
	return nil
}
