package casefile

import (
	"cmp"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/journal"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/sla"
)

// OriginalDueStatus is what has become of a first promise.
type OriginalDueStatus string

// A first promise has the first of these statuses that applies.
const (
	OriginalDueLate        OriginalDueStatus = "late"        // the legal date was missed
	OriginalDuePending     OriginalDueStatus = "pending"     // the case is open within the promise
	OriginalDueKept        OriginalDueStatus = "kept"        // the case was granted or refused within the promise
	OriginalDueConfirmed   OriginalDueStatus = "confirmed"   // deductions that are not the office's cover the miss
	OriginalDueUnconfirmed OriginalDueStatus = "unconfirmed" // the case is on time only by the office's word
)

// Valid reports whether s is empty or one of the constants.
func (s OriginalDueStatus) Valid() bool {
	all := []OriginalDueStatus{
		OriginalDueLate, OriginalDuePending, OriginalDueKept, OriginalDueConfirmed, OriginalDueUnconfirmed,
	}
	return s == "" || slices.Contains(all, s)
}

// OriginalDueLedger follows the first promises of a case through its journal. The zero value is ready for use.
type OriginalDueLedger struct {
	// OriginalDues has one element for each deadline that has had a due date, in this case or an earlier one.
	OriginalDues []journal.OriginalDue

	cause   journal.Attester // of the last command or answer
	causeAt time.Time        // when that was recorded
	waitDue time.Time        // the date that the case waits for, or zero
	// isWaitRepeated reports that the case replaces a voided one, which had been in that wait too.
	isWaitRepeated bool
}

// Step adds an entry that has just been applied to c, and returns who vouches for it.
func (l *OriginalDueLedger) Step(c *Case, e *journal.Entry) journal.Attester {
	if e.Kind == journal.Opened {
		l.OriginalDues = inheritedOriginalDues(c.Predecessor.OriginalDues)
	}

	move := journal.Postponement{Entry: e.Seq, AttestedBy: l.vouch(c, e)}
	if move.AttestedBy == journal.AttestedByProcedure && !l.waitDue.IsZero() {
		move.WaitDue = l.waitDue
		move.WaitEnded = e.EffectiveAt()
	}
	for i := range c.Timers {
		l.follow(&c.Timers[i], e, move)
	}

	l.waitDue = time.Time{}
	if c.Wait == procedure.WaitsForDate {
		l.waitDue = c.StepTimer.Due
		l.isWaitRepeated = slices.ContainsFunc(c.Predecessor.Visits, func(v sla.StateVisit) bool { return v.Step == c.State })
	}
	return move.AttestedBy
}

// follow brings the first promise of one deadline up to date after an entry.
func (l *OriginalDueLedger) follow(timer *sla.Timer, e *journal.Entry, move journal.Postponement) {
	i := slices.IndexFunc(l.OriginalDues, func(p journal.OriginalDue) bool { return p.Timer == timer.Name })
	if i < 0 {
		due := cmp.Or(timer.FirstDue, timer.Due)
		if due.IsZero() {
			return
		}
		i = len(l.OriginalDues)
		l.OriginalDues = append(l.OriginalDues, journal.OriginalDue{Timer: timer.Name, Due: due})
	}

	promise := &l.OriginalDues[i]
	promise.Due = calendar.Earliest(promise.Due, timer.FirstDue) // an earlier receipt counts even during a pause
	if e.TakesBack > 0 {
		isUndone := func(d journal.Postponement) bool { return d.Entry >= e.TakesBack }
		promise.Postponements = slices.DeleteFunc(promise.Postponements, isUndone)
	}

	switch {
	case !timer.Due.IsZero():
		move.To = timer.Due
		move.AttestedBy = cmp.Or(promise.NextAttester, move.AttestedBy)
		promise.MoveDate(move)
		promise.NextAttester = ""
	case timer.Paused() && move.AttestedBy == journal.AttestedByOffice && promise.GainsInPause(e):
		// The gain shows only when the pause ends, and whoever ends it cannot vouch for that.
		promise.NextAttester = journal.AttestedByOffice
	}
}

// vouch returns who vouches for an entry. What the engine does at once because of a command or an answer rests on the
// same word as that.
func (l *OriginalDueLedger) vouch(c *Case, e *journal.Entry) journal.Attester {
	attester := journal.AttestedByOffice
	isConsequence := e.Actor == journal.Engine && e.At.Equal(l.causeAt) && (e.IsTransition() || e.Kind == journal.Supplied)
	endsWaitForDate := e.Kind == journal.Moved && !l.waitDue.IsZero() && !e.EffectiveAt().Before(l.waitDue)
	isUnanswered := e.Outcome != "" && e.Outcome != procedure.Done && e.Outcome != procedure.Refused

	switch {
	case e.Outcome == procedure.Lapsed, e.Outcome == procedure.Transferred:
	case e.Actor == journal.Applicant && e.Channel != journal.ChannelReceipt && !c.Fold.hasRepeatedRequest:
		attester = journal.AttestedByApplicant
	case e.Kind == journal.ChildEnded:
		attester = c.AttesterOfAnswer(c.Child(e.Child.ID))
	case endsWaitForDate && l.isWaitRepeated && e.Rules >= applicationEdition: // the procedure prescribes only one
	case endsWaitForDate && !isUnanswered:
		attester = journal.AttestedByProcedure
	case isConsequence:
		attester = l.cause
	}

	if e.Actor != journal.Engine || e.Kind == journal.ChildEnded {
		l.cause = attester
		l.causeAt = e.At
	}
	return attester
}

// AttesterOfAnswer returns who vouches for the end of a request.
func (c *Case) AttesterOfAnswer(child *Child) journal.Attester {
	switch {
	case child.District == c.District, child.AtDesk != "", child.IsDeclined, child.IsRecalled:
		return journal.AttestedByOffice
	case child.IsBinding: // the office chose whom to ask, and for how long
		return journal.AttestedByOffice
	case child.IsSilent:
		return journal.AttestedByProcedure
	}
	return journal.AttestedByOtherDistrict
}

// inheritedOriginalDues returns a deep copy of the first promises of an earlier case, whose entries mean nothing in
// the next.
func inheritedOriginalDues(earlier []journal.OriginalDue) (promises []journal.OriginalDue) {
	for _, promise := range earlier {
		promise.Postponements = append([]journal.Postponement(nil), promise.Postponements...)
		for i := range promise.Postponements {
			promise.Postponements[i].Entry = 1
		}
		promises = append(promises, promise)
	}
	return promises
}

// noteOriginalDues keeps track of the first promises, and of who vouches for the ending.
func (p *PredecessorBuilder) noteOriginalDues(e *journal.Entry) {
	attester := p.ledger.Step(&p.c, e)
	if e.Outcome != "" {
		p.endingAttester = attester
	}
}

// originalDuesToInherit returns Predecessor.OriginalDues. A matter that was granted, or is still being worked on,
// leaves none.
func (p *PredecessorBuilder) originalDuesToInherit() []journal.OriginalDue {
	isAtWork := !p.c.Ended() && !p.isRefused
	if isAtWork || p.c.Outcome == procedure.Done || p.c.IsDuplicate() {
		return nil
	}

	attester := p.endingAttester
	if p.isRefused { // the applicant may have ended the case, but only by collecting the refusal
		attester = journal.AttestedByOffice
	}
	promises := inheritedOriginalDues(p.ledger.OriginalDues)
	for i := range promises {
		if promises[i].NextAttester != journal.AttestedByOffice {
			promises[i].NextAttester = attester
		}
	}
	return promises
}
