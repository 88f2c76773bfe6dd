package decider

import (
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/journal"
	"github.com/motcua/motcua/engine/organisation"
)

// This file decides the taking back of a move.
//
// The person who made the last move or forward may take it back within ten minutes,
// provided nobody has acted since. This corrects a mistake before anybody relies on it,
// and needs no legal basis.
//
//   - The journal keeps both the move and its taking back (law 8). State, holder, values,
//     documents, counts and limits return to what they were. Time is charged and due dates are
//     computed as if the move had not been made, so it does not count towards a loop.
//   - A move is final at once if others rely on it: it issued a document, requested a child
//     case or ended the case. The opening is final too, because it gave out a number. So is a move that
//     states when the applicant came, or taking it back would clear the lateness that it reveals.
//   - A move that issues only a request for documents is not final, because the applicant's notification is held back
//     for the same ten minutes.
//   - A move becomes final when a time limit that it met runs out. Work handed over in time
//     never becomes late, and taking back never makes a case lapse.
//   - Warnings, expiries and flags after the move do not make it final, since only time has passed.
//     Any other entry does: a claim, a note, a child's end, a change of the organisation.

// checkTakeBack refuses to take back the last move if the case has ended, the caller is stale, there is no such move,
// it is final at now, or the case cannot be restored.
func (d *env) checkTakeBack(now time.Time) error {
	if d.c.Ended() {
		return d.refuse(casefile.CodeClosed, textEndingIsFinal)
	}
	if err := d.checkExpect(); err != nil {
		return err
	}

	last := &d.c.Fold.LastTransition
	switch {
	case last.Seq == 0:
		return d.refuse(casefile.CodeFinal, textNoLastTransition)
	case last.IsFinal:
		return d.refuse(casefile.CodeFinal, textFinal(d.m))
	case !d.c.MayTakeBack(now):
		return withUntil(d.refuse(casefile.CodeFinal, textTooLate), last.At.Add(casefile.TakeBackWithin))
	}

	return d.checkRestorable(last.Before, now)
}

// checkRestorable refuses to take a move back if the case as it was before the move would have lost its holder by now,
// or anything but a warning would have fallen due in it, such as an expiry or an automatic move. Work that was handed
// over in time must never become late.
func (d *env) checkRestorable(before *casefile.Case, now time.Time) error {
	snapshot := *d
	snapshot.c = before
	trial := snapshot.fork()

	// Warnings are left out, because one that has fallen due makes nobody late.
	trial.setFacts(nil, "", before.At)
	next, err := trial.nextAlarm(false)
	trial.setView(now)

	// The unit has been dissolved, or the officer has lost the role. That refuses whatever nextAlarm has answered.
	if trial.reorganisedAssignee() != before.Assignee {
		return d.refuse(casefile.CodeFinal, textReorganised)
	}
	if err != nil {
		return err
	}
	if next.rank == rankNone || next.at.After(now) { // nothing would have fallen due without the move
		return nil
	}

	ranOut := next.at.Add(-calendar.Tick) // a limit's alarm is one tick after its due time
	return d.refuse(casefile.CodeFinal, textRanOut(d.cal.Local(ranOut)))
}

// authoriseTakeBack checks that the actor made the last move and has lost no role since, and returns whom they
// acted for.
func (d *env) authoriseTakeBack(time.Time) (string, error) {
	last := &d.c.Fold.LastTransition
	namesOtherPrincipal := d.cmd.For != "" && d.cmd.For != last.Principal
	if d.cmd.Actor != last.Actor || namesOtherPrincipal {
		return "", withArg(d.refuseWithNames(casefile.CodeNotYours, textNotMaker(last.Actor)), "officer", last.Actor)
	}
	if last.Actor != journal.Applicant && !d.view.IsServing(last.Actor) {
		return "", withArg(d.refuseWithNames(casefile.CodeNotYours, textNotServing(last.Actor)), "officer", last.Actor)
	}

	atTransition := d.org.At(last.At)
	if lostARole(atTransition, d.view, last.Actor) || lostARole(atTransition, d.view, last.Principal) {
		return "", d.refuse(casefile.CodeFinal, textReorganised)
	}
	return last.Principal, nil
}

// lostARole reports whether a person had a role then that they no longer have.
func lostARole(then, now *organisation.View, person string) bool {
	for _, unit := range then.Units() {
		isLost := func(role string) bool { return !now.HasRole(person, unit.ID, role) }
		for _, officer := range unit.Officers {
			if officer.ID == person && slices.ContainsFunc(officer.Roles, isLost) {
				return true
			}
		}
	}
	return false
}

// takeBack completes and emits the draft that takes the last move back.
func (d *decider) takeBack(e *journal.Entry) error {
	before := d.c.Fold.LastTransition.Before
	e.Kind = journal.TakenBack
	e.TakesBack = d.c.Fold.LastTransition.Seq
	e.Wait = before.Wait
	e.Assignee = d.withUnitDetails(before.Assignee)
	if before.State != d.c.State {
		e.To = before.State
	}

	// The requests have been told of a suspension that is taken back. They keep the minutes for which it lasted.
	if d.c.Suspended() {
		if err := d.resumeRequests(e); err != nil {
			return err
		}
	}
	return d.emit(e)
}
