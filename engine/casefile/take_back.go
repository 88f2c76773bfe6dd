package casefile

import (
	"errors"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/organisation"
)

// TakeBackWithin is how long after a move its author may take it back, inclusive.
const TakeBackWithin = 10 * time.Minute

// errNeedsJournal means that a case decoded from bytes lacks the snapshot from before
// its last move. Fold the case from its journal to take that move back, to reopen the case
// or to call [Forms].
var errNeedsJournal = errors.New("casefile: the journal is needed to restore the case to before its last move")

// lastMove is a person's latest move, as long as nobody has acted since. The zero value
// means none.
type lastMove struct {
	seq       int64
	at        time.Time
	actor     string
	principal string // as in Entry.For
	isFinal   bool   // others rely on it
	// before is the case before the move, unless the move is final, or the case before its
	// ending. It is not encoded, because few moves are undone; see errNeedsJournal.
	before *Case
}

// recordLastMove remembers the entry's move together with a snapshot of the case before
// it. Warnings and expiries keep the previous move revocable, and any other entry
// replaces it. An ended case keeps the snapshot from before its ending, to be reopened.
func (c *Case) recordLastMove(e *Entry) {
	if e.Kind == Warned || e.Kind == Expired || e.Kind == TargetMissed || c.Ended() {
		return
	}
	before := c.fold.lastMove.before
	c.fold.lastMove = lastMove{} // so that the snapshot has no last move of its own
	before = before.snapshot(nil)
	if e.Kind == Moved {
		c.rememberWait()
	}
	isPersonsMove := e.isMove() && isPerson(e.Actor) && e.Actor != Program
	if isPersonsMove && !e.isBinding() || e.Kind == Moved && e.Outcome != "" {
		before = before.snapshot(c)
	}
	if isPersonsMove {
		c.fold.lastMove = lastMove{seq: e.Seq, at: e.At, actor: e.Actor, principal: e.For, isFinal: e.isBinding()}
	}
	c.fold.lastMove.before = before
}

// snapshot copies o into c and returns c. Either may be nil. An unstarted case stands
// for "no snapshot", which lets its slices be reused.
func (c *Case) snapshot(o *Case) *Case {
	switch {
	case o != nil && o.Started():
		if c == nil {
			c = new(Case)
		}
		c.copyFrom(o)
	case c != nil:
		c.Seq = 0
	}
	return c
}

// isMove reports whether the entry is a move of the procedure or a forward.
func (e *Entry) isMove() bool {
	return e.Kind == Moved || e.Kind == Stayed || e.Kind == Suspended || e.Kind == Forwarded
}

// isBinding reports whether others rely on the entry at once: it issued a document,
// requested a child, stated when the applicant came or ended the case, or its procedure says so.
func (e *Entry) isBinding() bool {
	return len(e.Issued)+len(e.IssuedFiles) > 0 || len(e.ChildRequests) > 0 || e.Outcome != "" || e.NoTakeBack || !e.StatedSupply().IsZero()
}

// takeBack restores the case from the snapshot before its last move.
func (c *Case) takeBack(e *Entry) {
	c.copyFrom(c.fold.lastMove.before.Clone()) // cloned, because the snapshot is part of c
	c.Holder = e.Holder
	c.Seq = e.Seq
	c.At = e.At
	c.recordActivity(e)
}

// mayTakeBack reports whether the last move is still revocable at now, regardless of who
// asks.
func (c *Case) mayTakeBack(now time.Time) bool {
	return c.fold.lastMove.seq > 0 && !c.fold.lastMove.isFinal && !now.After(c.fold.lastMove.at.Add(TakeBackWithin))
}

// checkTakeBack refuses to take back the last move if it is final at now.
func (d *decider) checkTakeBack(now time.Time) error {
	if d.c.Ended() {
		return d.refuse(CodeClosed, textEndingIsFinal)
	}
	if err := d.checkExpect(); err != nil {
		return err
	}
	last := &d.c.fold.lastMove
	switch {
	case last.seq == 0:
		return d.refuse(CodeFinal, textNoLastMove)
	case last.isFinal:
		return d.refuse(CodeFinal, textFinal(d.m))
	case !d.c.mayTakeBack(now):
		return withUntil(d.refuse(CodeFinal, textTooLate), d.c.fold.lastMove.at.Add(TakeBackWithin))
	}
	if last.before == nil || !last.before.Started() {
		return errNeedsJournal
	}
	// Look at the case as it was before the move: has a limit run out, or its holder gone, since?
	current := d.c
	d.c = last.before
	d.setFacts(nil, "", d.c.At)
	missed, err := d.nextAlarm(false)
	d.setView(now)
	reorganised := d.reorganisedHolder() != d.c.Holder
	d.c = current
	if reorganised {
		return d.refuse(CodeFinal, textReorganised)
	}
	if err != nil || missed.rank == rankNone || missed.at.After(now) {
		return err
	}
	return d.refuse(CodeFinal, textRanOut(d.cal.Local(missed.at.Add(-calendar.Tick))))
}

// authoriseTakeBack checks that the actor made the last move, and returns whom they
// acted for.
func (d *decider) authoriseTakeBack(time.Time) (string, error) {
	last := &d.c.fold.lastMove
	if d.cmd.Actor != last.actor || d.cmd.For != "" && d.cmd.For != last.principal {
		return "", withArg(d.refuseWithNames(CodeNotYours, textNotMaker(last.actor)), "officer", last.actor)
	}
	if last.actor != Applicant && !d.view.IsServing(last.actor) {
		return "", withArg(d.refuseWithNames(CodeNotYours, textNotServing(last.actor)), "officer", last.actor)
	}
	if then := d.org.At(last.at); lostARole(then, d.view, last.actor) || lostARole(then, d.view, last.principal) {
		return "", d.refuse(CodeFinal, textReorganised)
	}
	return last.principal, nil
}

// lostARole reports whether a person had a role then that they no longer have.
func lostARole(then, now *organisation.View, person string) bool {
	for _, u := range then.Units() {
		for _, o := range u.Officers {
			if o.ID == person && slices.ContainsFunc(o.Roles, func(role string) bool { return !now.HasRole(person, u.ID, role) }) {
				return true
			}
		}
	}
	return false
}

// takeBack completes and emits the draft that takes the last move back.
func (d *decider) takeBack(e *Entry) error {
	before := d.c.fold.lastMove.before
	e.Kind = TakenBack
	e.TakesBack = d.c.fold.lastMove.seq
	e.Wait = before.Wait
	e.Holder = d.withUnitDetails(before.Holder)
	if before.State != d.c.State {
		e.To = before.State
	}
	return d.emit(e)
}

// WithoutTakenBack returns a journal without its TakenBack entries, the moves they undo
// and the entries in between, and without the moves and expiries that a reopening cancelled. The result has gaps
// in its sequence numbers.
func WithoutTakenBack(entries []Entry) []Entry {
	var kept []Entry
	for _, e := range entries {
		if e.Kind == Reopened {
			kept = slices.DeleteFunc(kept, func(x Entry) bool { return x.Seq >= e.TakesBack && (x.isMove() || x.Kind == Expired) })
		}
		if e.Kind != TakenBack {
			kept = append(kept, e)
			continue
		}
		for len(kept) > 0 && kept[len(kept)-1].Seq >= e.TakesBack {
			kept = kept[:len(kept)-1]
		}
	}
	return kept
}
