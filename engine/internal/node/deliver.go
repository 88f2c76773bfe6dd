package node

import (
	"context"
	"errors"
	"fmt"
	"iter"
	"maps"
	"math"
	"slices"
	"sync"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/store/record"
)

// maxParallelCases is how many entries with messages are delivered at a time.
const maxParallelCases = 256

// message is an entry that orders something of other cases.
type message struct {
	position int64
	district string
	from     uuid.UUID // a case of it
	entry    casefile.Entry
}

// deliverAll acts on what the log of a district orders: opens children, tells
// parents how children ended, and children that their parent has. Each is once
// in effect, however often and by whomever it is delivered: children's ids are
// derived, and a case remembers what reached it. It reports whether anything
// was delivered.
func (n *Node) deliverAll(ctx context.Context, district string) (acted bool, err error) {
	d := n.workers.get(district)
	d.working.Lock()
	defer d.working.Unlock()
	return n.deliver(ctx, d, math.MaxInt64)
}

// deliver delivers what was recorded since the last time: what this node wrote
// itself, then the rest of the log, unless it is known to end at a position that
// was reached. What fails is kept and tried again; it never holds back what
// comes after.
func (n *Node) deliver(ctx context.Context, d *districtWorker, end int64) (acted bool, err error) {
	p := &d.delivery
	if !p.loaded {
		if err := n.loadReader(ctx, d.district, p); err != nil {
			return false, err
		}
		d.mu.Lock()
		d.outbox.noted = p.cursor
		d.mu.Unlock()
	}
	var faults []error
	again := p.failed
	p.failed = nil
	for _, pos := range again {
		for rec, err := range n.Store.Log(ctx, d.district, pos-1) {
			rec.Position = pos // an error comes without a record
			letters := d.open(rec, err, &faults)
			acted = n.post(ctx, d, letters, &faults) || acted
			break
		}
	}
	var letters []message
	d.mu.Lock()
	letters, p.read = d.after(p.read)
	d.mu.Unlock()
	for rec, err := range n.logAfter(ctx, d.district, p.read, end) {
		if err != nil {
			faults = append(faults, err)
			break
		}
		letters = append(letters, d.open(rec, nil, &faults)...)
		p.read = rec.Position
		if len(letters) >= maxParallelCases {
			acted = n.post(ctx, d, letters, &faults) || acted
			letters = nil
		}
		if ctx.Err() != nil {
			break
		}
	}
	acted = n.post(ctx, d, letters, &faults) || acted
	if len(p.failed) == 0 {
		d.mu.Lock()
		d.delivered(p.read)
		d.mu.Unlock()
	}
	if d.fence == 0 || time.Since(p.noted) >= cursorSaveInterval {
		faults = append(faults, n.noteCursor(ctx, d))
	}
	return acted, errors.Join(faults...)
}

// logAfter reads the log of a district that may end at a position, from there on
// nothing.
func (n *Node) logAfter(ctx context.Context, district string, after, end int64) iter.Seq2[store.Record, error] {
	if after >= end {
		return func(func(store.Record, error) bool) {}
	}
	return n.Store.Log(ctx, district, after)
}

// isMessage reports whether an entry orders something of other cases; of a
// case's end and of its answers only a parent is told.
func isMessage(e *casefile.Entry, parent bool) bool {
	return len(e.ChildRequests) > 0 || len(e.Notices) > 0 || e.Kind == casefile.Erased || parent && (e.Outcome != "" || e.Kind == casefile.Notified)
}

// open reads a record; it is a message if it orders something.
func (d *districtWorker) open(rec store.Record, err error, faults *[]error) []message {
	var e casefile.Entry
	if err == nil {
		e, err = record.DecodeEntry(rec)
	}
	if err != nil {
		d.delivery.failed = append(d.delivery.failed, rec.Position)
		*faults = append(*faults, fmt.Errorf("position %d: %w", rec.Position, err))
		return nil
	}
	if !isMessage(&e, true) { // perhaps it has one
		return nil
	}
	return []message{{position: rec.Position, district: d.district, from: rec.Case, entry: e}}
}

// post delivers letters: those of one case in their order, those of different
// cases at a time. It reports whether one arrived: what fails alike gives
// nobody more to do.
func (n *Node) post(ctx context.Context, d *districtWorker, letters []message, faults *[]error) (acted bool) {
	var order []uuid.UUID
	byCase := map[uuid.UUID][]message{}
	for _, l := range letters {
		if byCase[l.from] == nil {
			order = append(order, l.from)
		}
		byCase[l.from] = append(byCase[l.from], l)
	}
	var mu sync.Mutex
	var all sync.WaitGroup
	places := n.places(maxParallelCases)
	for _, from := range order {
		places <- struct{}{}
		all.Go(func() {
			defer func() { <-places }()
			for _, l := range byCase[from] {
				did, err := n.deliverMessage(ctx, &l)
				mu.Lock()
				acted = acted || did && err == nil
				if err != nil {
					d.delivery.failed = append(d.delivery.failed, l.position)
				}
				if err != nil && len(*faults) < maxErrors {
					*faults = append(*faults, fmt.Errorf("position %d: %w", l.position, err))
				}
				mu.Unlock()
			}
		})
	}
	all.Wait()
	slices.Sort(d.delivery.failed)
	return acted
}

// noteCursor moves the store's cursor to where everything is delivered.
func (n *Node) noteCursor(ctx context.Context, d *districtWorker) error {
	p := &d.delivery
	to := p.reached()
	if to <= p.cursor {
		return nil
	}
	err := p.note(to, n.Store.SetCursor(ctx, d.district, p.name, p.cursor, to))
	if p.loaded {
		d.mu.Lock()
		d.outbox.noted = to
		d.mu.Unlock()
	}
	return err
}

// deliverMessage does what one entry of a log orders of other cases.
func (n *Node) deliverMessage(ctx context.Context, l *message) (acted bool, _ error) {
	e, district := &l.entry, l.district
	if e.Kind == casefile.Erased {
		return true, n.Erase(ctx, district, l.from, e)
	}
	for i := range e.ChildRequests {
		if err := n.openChild(ctx, district, l.from, e, &e.ChildRequests[i]); err != nil {
			return acted, err
		}
		acted = true
	}
	for i := range e.Notices {
		if err := n.notifyChild(ctx, l.from, e, &e.Notices[i]); err != nil {
			return acted, err
		}
		acted = true
	}
	if e.Outcome == "" && e.Kind != casefile.Notified {
		return acted, nil
	}
	row, err := n.CaseRow(ctx, district, l.from)
	if err != nil {
		return acted, err
	}
	c, _, err := n.Read(ctx, &row)
	if err != nil || c.Parent.Case == "" {
		return acted, err
	}
	switch {
	case e.Outcome != "":
		return true, n.reportChildEnd(ctx, c, e)
	case e.Child.ID == c.Parent.Case:
		return true, n.replyToParent(ctx, c, e)
	}
	return acted, nil
}

// send puts a message between cases to one of them. A refusal means that it
// has no place there any more, or has reached it before: that is its end.
func (n *Node) send(ctx context.Context, district, id string, cmd casefile.Command, at *casefile.Entry, inherited []store.PrivateValue) error {
	caseID, err := uuid.Parse(id)
	if err != nil {
		return fmt.Errorf("case id %q: %w", id, err)
	}
	now := at.At
	if !n.InstantDelivery {
		if now, err = n.Now(ctx); err != nil {
			return err
		}
	}
	if now.Before(at.At) {
		now = at.At
	}
	_, err = n.execute(ctx, Request{District: district, Case: caseID, At: now}, &cmd, inherited)
	if errors.Is(err, casefile.ErrNotRelated) {
		n.Log.ErrorContext(ctx, "a message between cases that are not related", "district", district, "case", id, "error", err)
		return nil
	}
	return err
}

const (
	// mostStretches is how many stretches of a log a node keeps in mind. With
	// more it has lost the thread, because others write there too: it reads on.
	mostStretches = 4096
	// mostUnnoted is how many entries may pass before the cursor is written
	// down though there was nothing to deliver: after a restart they are read.
	mostUnnoted = 10_000
)

// outbox is how far the log of a district was delivered, and what of the rest
// this node wrote itself: that it need not read again. Until the log was
// delivered once it keeps nothing.
type outbox struct {
	done  int64             // nothing is left to deliver up to here; -1 at first
	noted int64             // the store's cursor
	own   map[int64]stretch // beyond done, by their first positions
}

// stretch is what one change appended to a log.
type stretch struct {
	to      int64
	letters []message
}

// wrote notes what became durable at a position.
func (o *outbox) wrote(first int64, s stretch) {
	if o.done < 0 || first <= o.done {
		return
	}
	if o.own == nil || len(o.own) == mostStretches {
		o.own = map[int64]stretch{}
	}
	o.own[first] = s
	o.advance()
}

// advance passes what holds no message.
func (o *outbox) advance() {
	for {
		s, ok := o.own[o.done+1]
		if !ok || len(s.letters) > 0 {
			return
		}
		delete(o.own, o.done+1)
		o.done = s.to
	}
}

// after returns the letters that this node wrote right after a position, and
// how far it knows the log.
func (o *outbox) after(read int64) (letters []message, to int64) {
	to = max(read, o.done)
	for {
		s, ok := o.own[to+1]
		if !ok {
			return letters, to
		}
		letters = append(letters, s.letters...)
		to = s.to
	}
}

// delivered notes that nothing is left to deliver up to a position.
func (o *outbox) delivered(to int64) {
	o.done = max(o.done, to)
	maps.DeleteFunc(o.own, func(first int64, _ stretch) bool { return first <= o.done })
	o.advance()
}

// written tells the district's duty what a commit appended to its log, and
// reports whether there is anything to deliver. c is the case after it.
func (n *Node) written(ch *store.Change, position int64, c *casefile.Case, entries []casefile.Entry) (letters bool) {
	s := stretch{to: position + int64(len(entries)) - 1}
	for i := range entries {
		if !isMessage(&entries[i], c.Parent.Case != "") {
			continue
		}
		// Read anew, for the other one is the caller's.
		e, err := record.DecodeEntry(ch.Entries[i])
		if err != nil {
			return true // whoever reads the log will say so
		}
		s.letters = append(s.letters, message{position: position + int64(i), district: ch.Row.District, from: ch.Row.Case, entry: e})
	}
	d := n.workers.get(ch.Row.District)
	d.mu.Lock()
	defer d.mu.Unlock()
	d.outbox.wrote(position, s)
	d.recent.wrote(position, stretch{to: s.to, letters: []message{{position: s.to, from: ch.Row.Case}}})
	return len(s.letters) > 0
}
