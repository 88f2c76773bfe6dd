package sim

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/motcua/motcua/adapters/sqlite"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
)

// fault is a failure that is injected into the deliveries between a case and its requests. The empty string means no
// failure.
type fault string

const (
	// undelivered means that the recipient's entry is not stored.
	undelivered fault = "undelivered"
	// unacknowledged means that it is stored, but that the sender is told of a failure.
	unacknowledged fault = "unacknowledged"
	// stopped means that the server stops before it has delivered anything.
	stopped fault = "stopped"
)

var errDeliveryFails = fmt.Errorf("%w: a delivery fails", store.ErrUnavailable)

// faultyStore is a store that injects the world's current fault into deliveries. Commands and timers are not affected.
type faultyStore struct {
	*sqlite.Store
	w *world
}

func (s faultyStore) Commit(ctx context.Context, changes []store.Change) ([]store.Outcome, error) {
	if s.w.fault == "" || !slices.ContainsFunc(changes, isDelivery) {
		return s.Store.Commit(ctx, changes)
	}
	if s.w.fault == unacknowledged {
		if _, err := s.Store.Commit(ctx, changes); err != nil {
			return nil, err
		}
	}

	// After an error of the whole call, the engine would sleep in real time before it tried again.
	return slices.Repeat([]store.Outcome{{Kind: store.Failed, Err: errDeliveryFails}}, len(changes)), nil
}

// isDelivery reports whether a change records a message from a parent or a child. A transition or a question to the
// head that results from such a message does not count. It names the other case too, but may be stored later, with a
// command or by a timer.
func isDelivery(change store.Change) bool {
	// The command that reopens a request also records the extension that the request has missed.
	isReopening := func(record store.Record) bool {
		_, e, _ := journal.DecodeEntry(record.Bytes)
		return e.Kind == journal.Reopened && e.Actor != journal.Parent && e.Actor != journal.Engine
	}
	if slices.ContainsFunc(change.Entries, isReopening) {
		return false
	}

	return slices.ContainsFunc(change.Entries, func(record store.Record) bool {
		_, e, _ := journal.DecodeEntry(record.Bytes) // the engine has just encoded it
		switch e.Kind {
		case journal.ChildEnded, journal.ChildReopened, journal.Notified:
			return true
		case journal.Opened, journal.Reopened, journal.Excluded:
			return e.Actor == journal.Parent || e.OpensSuccessor() || e.UndoesTransfer()
		case journal.Corrected:
			return e.Child.ID != ""
		}
		return e.IsFromParent()
	})
}

// crossing separates the two commands of a step "delay".
const crossing = " crossing"

// drawDelay draws a command in a case that makes requests, or in a request. Half of the time, it draws another in a
// relative. None is confidential, because a paired run leaves those out.
func drawDelay(w *world, d dice, s step) (step, bool) {
	keep := func(o *view.Option) bool {
		return o.Possible && (isTransition(o.Event) || isCorrection(o.Event) || slices.Contains(requestEvents, o.Event))
	}
	tree := shuffled(d, w.caseTree(pick(d, w.parents()...)))
	if len(tree) < 2 || isConfidential(w.cases[tree[0]]) {
		return s, false
	}

	s = s.with("fault", pick(d, undelivered, undelivered, unacknowledged, stopped)).with("for", pick(d, "1m", "3h", "49h", "96h"))
	s, ok := w.drawOption(d, s, tree[0], keep)
	if second, isPossible := w.drawOption(d, crossing, tree[1], keep); isPossible && d.oneIn(2) {
		s += second
	}
	return s, ok
}

// drawTransfer draws the transfer of a case to the other ward, whose delivery may have a fault.
func drawTransfer(w *world, d dice, s step) (step, bool) {
	label := pick(d, w.labelsOf(func(c *view.CaseDetail) bool { return c.Parent == nil && c.Outcome == "" })...)
	other := map[string]string{wardA: wardB, wardB: wardA}[deref(w.cases[label]).District]

	s = s.with("fault", pick(d, "", undelivered, unacknowledged, stopped)).with("for", pick(d, "1m", "3h", "49h"))
	s = s.with(engine.KeyDistrict, other).with("via", d.maybe(3, "page"))
	return w.drawOption(d, s, label, func(o *view.Option) bool { return o.Possible && o.Event == journal.EventTransfer })
}

// delay sends a command, and makes all deliveries fail for a while. The step may have a second, crossing command, whose
// author has not seen the first. The deliveries catch up before the step ends, so the invariants see the lasting
// effects of the delay.
func (w *world) delay(s step) {
	first, second, isCrossed := strings.Cut(string(s), crossing)
	writes := []*write{w.prepareCommand(step(first))}
	if isCrossed {
		writes = append(writes, w.prepareCommand(step(s.action()+second)))
	}

	w.fault = fault(s.get("fault"))
	for i, wr := range filter(writes, func(wr *write) bool { return wr != nil }) {
		if i > 0 { // the first command may have changed what is possible
			wr.offered = nil
		}
		w.deliver(wr)
	}

	if w.fault == stopped {
		w.mail.forgetFailures() // a stopped server cannot know whether the mail server stayed down
		w.restart(step("restart").with("after", s.get("for")))
	} else {
		w.pass(0) // the first attempt precedes every timer
		w.pass(s.duration("for"))
		// Failing deliveries use up the 100 punctual retries of Engine.Advance, so mail was tried far less often than on
		// a real clock.
		if w.fault != "" {
			w.mail.forgetFailures()
		}
	}
	w.fault = ""
	w.checkBackground(w.engine.RunOnce(w.ctx))
}

func drawRedelivery(w *world, _ dice, s step) (step, bool) {
	return s, len(w.parents()) > 0 || len(w.labelsOf(isTransferred)) > 0
}

// redeliver restarts a server that has not saved how far it has delivered, so that every message arrives again.
func (w *world) redeliver(step) {
	w.stop()
	db, err := sql.Open("sqlite", w.database())
	w.check(err)
	_, err = db.Exec(`delete from reader where reader = ?`, store.DeliveryCursor)
	w.check(errors.Join(err, db.Close()))
	w.check(w.start())

	w.checkBackground(w.engine.RunOnce(w.ctx))
	known := w.cases
	w.observe()
	for _, label := range sortedKeys(w.cases) {
		if !w.isUnapproved && w.cases[label].Seq != deref(known[label]).Seq {
			w.fail("a message that is delivered again changes case %s", label)
		}
	}
}
