package node

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/backoff"
	"github.com/motcua/motcua/engine/internal/kv"
	"github.com/motcua/motcua/engine/store"
)

const (
	// A parked case waits firstBackOff, and twice as long after each further failure, up to maxBackOff.
	firstBackOff = 5 * time.Second
	maxBackOff   = time.Hour
	// maxErrorText is how many bytes of a handler's error are kept.
	maxErrorText = 300
)

// Parked is a case whose entry Seq a subscription has failed to handle. The item is stored before the
// cursor passes the entry. The case's later entries wait, and a retry reads them from its journal.
//
// The store may carry out a write long after its session has lost the claim. So a session passes entries
// only under an item of its own, which no earlier session can replace or erase.
type Parked struct {
	Subscription string    `json:"-"`
	District     string    `json:"-"`
	Case         uuid.UUID `json:"-"`

	Seq      int64
	Attempts int
	// Since is when the entry first failed, and Next when it is tried again, by the node's clock.
	Since, Next time.Time
	// Error is the last failure in English. ErrorVI is the same in Vietnamese, if it has such a text.
	Error   string
	ErrorVI string `json:",omitempty"`
	// Request is the latest request to retry that the last attempt knew.
	Request string `json:",omitempty"`

	items    []string // their names; several after a late write
	isQueued bool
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
// because only the holder of the claim may write them.
func (n *Node) RequestRetry(ctx context.Context, district, subscription string) error {
	return kv.Parked.PutBytes(ctx, n.Store, district, subscription, []byte(randomID()))
}

// ForgetParked erases the items of a subscription that has ended in a district.
func (n *Node) ForgetParked(ctx context.Context, district, subscription string) error {
	items, err := kv.Parked.Items(ctx, n.Store, district)
	if err != nil {
		return err
	}
	var names []string
	for _, item := range items {
		if name, _, _ := strings.Cut(item.Name, " "); name == subscription {
			names = append(names, item.Name)
		}
	}
	return kv.Parked.Delete(ctx, n.Store, district, names...)
}

// NoteParked tells the node's subscribers of cases that any node has parked.
func (n *Node) NoteParked(all []Parked) {
	subs := n.Subscriptions()
	for _, row := range all {
		if sub := subs[row.Subscription]; sub != nil {
			n.workers.get(row.District).subscriber(n.Store, sub).retryBy(row.Next)
		}
	}
	if len(all) > 0 {
		signal(n.wakeup)
	}
}

// loadParked reads the parked cases of a session.
func (p *session) loadParked(ctx context.Context) error {
	items, err := kv.Parked.Items(ctx, p.store, p.district)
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
		p.enqueue(ctx, turn{Record: store.Record{Case: id}, isRetry: true})
	}
	p.due = p.due[len(some):]
	return len(p.due) > 0, nil
}

// findDue fills p.due.
func (p *session) findDue(ctx context.Context) error {
	now, err := p.node.Trusted(ctx)
	if err != nil || !p.isRetryDue(now, true) {
		return err
	}
	request, err := kv.Parked.Bytes(ctx, p.store, p.district, p.sub.Name)
	if err != nil {
		p.retryBy(now)
		return err
	}
	var due []Parked
	p.mu.Lock()
	defer p.mu.Unlock()
	p.request = string(request)
	for _, row := range p.parked {
		switch {
		case row.isQueued:
		case row.Next.After(now) && row.Request == p.request:
			p.retryBy(row.Next)
		default:
			due = append(due, row)
		}
	}
	slices.SortFunc(due, func(a, b Parked) int { return cmp.Or(a.Next.Compare(b.Next), compareIDs(a.Case, b.Case)) })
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
	var position int64
	for rec, err := range p.store.Journal(ctx, p.district, row.Case, row.Seq-1) {
		if errors.Is(err, store.ErrCorrupt) {
			row.Request = p.latestRequest()
			return p.park(ctx, row, err)
		}
		if err != nil {
			return err
		}
		if position = rec.Position; !p.wants(rec) {
			continue
		}
		if ok, err := p.attempt(ctx, rec, row); !ok {
			return err
		}
	}
	if err := kv.Write(ctx, p.store, p.district, row.erasures("")...); err != nil {
		return err
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	delete(p.parked, row.Case)
	p.retried[row.Case] = position
	p.observe(position)
	return nil
}

// attempt hands a record to the handler, and parks its case if that fails. row is how the case is
// parked so far, or zero.
func (p *session) attempt(ctx context.Context, rec store.Record, row Parked) (ok bool, err error) {
	if row.Seq != rec.Seq {
		row = Parked{Subscription: p.sub.Name, District: p.district, Case: rec.Case, Seq: rec.Seq, items: row.items}
	}
	row.Request = p.latestRequest()
	p.handled.Store(true)
	abandon := func(failure error) { p.drain(ctx, row.Case, p.endTurn(row.Case, p.park(ctx, row, failure))) }
	if err = p.sub.Handle(ctx, Delivery{Record: rec, District: p.district, Attempt: row.Attempts + 1, Abandon: abandon}); err == nil {
		return true, nil
	}
	return false, p.park(ctx, row, err)
}

func (p *session) latestRequest() string {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.request
}

// park stores that an attempt has failed, unless the end of the session may be the reason.
func (p *session) park(ctx context.Context, row Parked, failure error) error {
	now, err := p.node.Trusted(ctx)
	if err = cmp.Or(ctx.Err(), err); err != nil {
		return err
	}
	if row.Attempts++; row.Since.IsZero() {
		row.Since = now
	}
	cut := func(text string) string { return strings.ToValidUTF8(text[:min(len(text), maxErrorText)], "") }
	row.Error, row.ErrorVI, row.isQueued = cut(failure.Error()), "", false
	if known, ok := failure.(i18n.Error); ok { // one that wraps it has added words of its own
		row.ErrorVI = cut(known.Text().VI)
	}
	row.Next = now.Add(backoff.Delay(firstBackOff, maxBackOff, row.Attempts))
	if err := p.putParked(ctx, row); err != nil {
		return err
	}
	if row.Request != p.latestRequest() { // a retry was requested during the attempt
		p.retryBy(now)
	}
	p.retryBy(row.Next)
	return nil
}

// itemName returns the name of this session's item about a case.
func (p *session) itemName(id uuid.UUID) string { return p.sub.Name + " " + id.String() + " " + p.id }

// putParked stores a parked case in an item of this session, and erases its other items.
func (p *session) putParked(ctx context.Context, row Parked) error {
	value, err := json.Marshal(row)
	if err != nil {
		return err
	}
	name := p.itemName(row.Case)
	if err := kv.Write(ctx, p.store, p.district, append(row.erasures(name), kv.Parked.Item(name, value))...); err != nil {
		return err
	}
	row.items = []string{name}
	p.mu.Lock()
	defer p.mu.Unlock()
	p.parked[row.Case] = row
	return nil
}
