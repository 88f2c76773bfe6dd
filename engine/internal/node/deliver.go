package node

import (
	"context"
	"errors"
	"fmt"
	"math"
	"sync/atomic"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/internal/concurrent"
	"github.com/motcua/motcua/engine/internal/record"
	"github.com/motcua/motcua/engine/store"
)

// cursorSaveInterval is how long the stored delivery cursor may lag behind under a lease.
// After a restart the entries in between are delivered again, with no effect.
const cursorSaveInterval = time.Second

// A message to another district may hold up the work of its own for abroadTimeout. It is then tried
// again after abroadPause.
const (
	abroadTimeout = 2 * time.Second
	abroadPause   = 10 * time.Second
)

// message is an entry that affects other cases: it requests children, notifies them, closes them
// to an officer, reports to a parent, or corrects or erases values that relatives hold, too.
//
// A message takes effect once, however often it is delivered: the ids of children are
// derived, and a case remembers which messages have reached it.
type message struct {
	from  store.Key
	entry casefile.Entry
}

// sender names the entry in a command for a relative.
func (m *message) sender() casefile.Sender {
	return casefile.Sender{Case: m.from.Case.String(), Seq: m.entry.Seq}
}

// isUrgent reports whether personal data stays readable for as long as the message has not arrived.
func (m *message) isUrgent() bool {
	return m.entry.Kind == casefile.Erased || m.entry.Kind == casefile.Excluded
}

// isMessage reports whether an entry of a case affects other cases.
func isMessage(e *casefile.Entry, hasParent bool) bool {
	return len(e.ChildRequests) > 0 || len(e.Notices) > 0 || e.Kind == casefile.Erased || e.Kind == casefile.Corrected ||
		e.Kind == casefile.Reopened || e.Kind == casefile.Excluded || hasParent && concernsParent(e)
}

// concernsParent reports whether the parent of a case, if it has one, must learn of an entry.
func concernsParent(e *casefile.Entry) bool {
	return e.Outcome != "" || e.Kind == casefile.Reopened || e.Kind == casefile.Notified && e.Event == casefile.EventParentEnded
}

// mayBeMessage is isMessage for a record of the log, which does not show whether its case
// has a parent. An unreadable record counts, so that delivery reports it.
func mayBeMessage(rec store.Record) bool {
	e, err := record.DecodeEntry(rec)
	return err != nil || isMessage(&e, true)
}

// deliverAll delivers the messages of a district up to the end of its log, without a lease.
func (n *Node) deliverAll(ctx context.Context, district string) error {
	w := n.workers.get(district)
	w.working.Lock()
	defer w.working.Unlock()
	_, err := n.deliver(ctx, w, math.MaxInt64)
	return err
}

// deliver runs the delivery reader of a district, and reports whether a message arrived.
func (n *Node) deliver(ctx context.Context, w *districtWorker, end int64) (arrived bool, err error) {
	r := &w.delivery
	var errs concurrent.Errors
	err = r.catchUp(ctx, end, func(page []store.Record) error {
		arrived = n.deliverPage(ctx, r, page, &errs) || arrived
		return nil
	})
	if r.loaded && (w.fence == 0 || time.Since(r.savedAt) >= cursorSaveInterval) {
		err = errors.Join(err, r.save(ctx))
	}
	return arrived, errors.Join(errs.Join(), err)
}

// deliverPage delivers the messages of one case in order, and those of different cases in
// parallel. It reports whether a message arrived.
//
// A message that follows a failed one of its case waits for it, because it may mean nothing to a
// relative that lacks the first. One that is urgent is tried at once, and again in its turn.
func (n *Node) deliverPage(ctx context.Context, r *reader, page []store.Record, errs *concurrent.Errors) bool {
	var cases []uuid.UUID
	byCase := map[uuid.UUID][]int{} // indexes into page
	for i, rec := range page {
		if byCase[rec.Case] == nil {
			cases = append(cases, rec.Case)
		}
		byCase[rec.Case] = append(byCase[rec.Case], i)
	}
	var arrived atomic.Bool
	failures := make([]error, len(page))
	waits := make([]bool, len(page))
	firstFailures := r.firstFailures()
	concurrent.Each(len(cases), n.parallelism(maxParallelCases), func(c int) {
		failedAt, hasFailed := firstFailures[cases[c]]
		for _, i := range byCase[cases[c]] {
			m := message{from: store.Key{District: r.district, Case: cases[c]}}
			acted := false
			waits[i] = hasFailed && failedAt < page[i].Position
			if m.entry, failures[i] = record.DecodeEntry(page[i]); failures[i] == nil && (!waits[i] || m.isUrgent()) {
				acted, failures[i] = n.deliverMessage(ctx, &m)
			}
			if failures[i] != nil && !waits[i] {
				failedAt, hasFailed = page[i].Position, true
			}
			if acted && failures[i] == nil && !waits[i] { // or every pass would call for another
				arrived.Store(true)
			}
		}
	})
	for i, err := range failures {
		if err != nil || waits[i] {
			r.fail(page[i].Position, page[i].Case)
		}
		if errors.Is(err, context.DeadlineExceeded) && ctx.Err() == nil {
			r.retryAt = time.Now().Add(abroadPause)
		}
		if err != nil {
			errs.Add(fmt.Errorf("position %d: %w", page[i].Position, err))
		}
	}
	return arrived.Load()
}

// deliverMessage carries out one message, and reports whether it had a recipient.
func (n *Node) deliverMessage(ctx context.Context, m *message) (acted bool, err error) {
	e := &m.entry
	if e.Kind == casefile.Erased {
		return true, n.Erase(ctx, m.from, e)
	}
	if e.Kind == casefile.Corrected {
		return n.passOn(ctx, m)
	}
	if e.Kind == casefile.Excluded {
		return n.PassExclusion(ctx, m.from, e)
	}
	for i := range e.ChildRequests {
		req := &e.ChildRequests[i]
		if err := n.to(ctx, m, req.District, func(ctx context.Context) error { return n.openChild(ctx, m, req) }); err != nil {
			return acted, err
		}
		acted = true
	}
	for i := range e.Notices {
		notice := &e.Notices[i]
		if err := n.to(ctx, m, notice.District, func(ctx context.Context) error { return n.notifyChild(ctx, m, notice) }); err != nil {
			return acted, err
		}
		acted = true
	}
	if e.Kind == casefile.Reopened {
		corrected, err := n.catchUp(ctx, m)
		if acted = acted || corrected; err != nil {
			return acted, err
		}
	}
	if !concernsParent(e) {
		return acted, nil
	}
	notified, err := n.notifyParent(ctx, m)
	return acted || notified, err
}

// to does the part of a message that concerns a district. If that is not the sender's, it must
// answer, and soon.
func (n *Node) to(ctx context.Context, m *message, district string, part func(context.Context) error) error {
	if district == m.from.District {
		return part(ctx)
	}
	if n.InstantDelivery {
		if err := n.Reach(ctx, district); err != nil {
			return err
		}
	}
	if !n.Virtual {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, abroadTimeout)
		defer cancel()
	}
	return part(ctx)
}

// send executes the command of a message on its recipient, not before the instant sentAt. It
// ignores a refusal, which means that the message has arrived before or no longer applies.
func (n *Node) send(ctx context.Context, to store.Key, cmd *casefile.Command, sentAt time.Time, inherited []store.PrivateValue) error {
	at := sentAt
	if !n.InstantDelivery {
		now, err := n.Now(ctx)
		if err != nil {
			return err
		}
		at = calendar.Later(at, now)
	}
	_, err := n.execute(ctx, Request{Key: to, At: at, Refold: cmd.Event == casefile.EventParentReopened}, cmd, inherited)
	if errors.Is(err, casefile.ErrNotRelated) {
		n.Log.ErrorContext(ctx, "dropped a message between unrelated cases", "district", to.District, "case", to.Case.String(), "error", err)
		return nil
	}
	return err
}
