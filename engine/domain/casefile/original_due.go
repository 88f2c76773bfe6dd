package casefile

import (
	"cmp"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/domain/sla"
)

// OriginalDueStatus says whether a case met its original due date, the earliest due date that the applicant was given.
// Pauses and extensions can make the legal due date later than the original due date.
type OriginalDueStatus string

// Values of OriginalDueStatus. The original due date is the earliest that the applicant was given. The legal due date
// includes pauses and extensions, and so may be later. A case has the first status that applies.
const (
	// OriginalDueLate means that the case missed its legal due date.
	OriginalDueLate OriginalDueStatus = "late"
	// OriginalDuePending means that the case is open, and that its original due date has not passed.
	OriginalDuePending OriginalDueStatus = "pending"
	// OriginalDueKept means that the case was granted or refused by its original due date.
	OriginalDueKept OriginalDueStatus = "kept"
	// OriginalDueConfirmed means that the original due date was missed, but that somebody outside the office, such as
	// the applicant, can confirm the reasons for the delay.
	OriginalDueConfirmed OriginalDueStatus = "confirmed"
	// OriginalDueUnconfirmed means that only the office's own records show the case to be on time, because they justify
	// a missed original due date or say that the result was ready before it was entered.
	OriginalDueUnconfirmed OriginalDueStatus = "unconfirmed"
)

// Valid reports whether s is empty or one of the OriginalDueStatus constants.
func (s OriginalDueStatus) Valid() bool {
	all := []OriginalDueStatus{
		OriginalDueLate, OriginalDuePending, OriginalDueKept, OriginalDueConfirmed, OriginalDueUnconfirmed,
	}
	return s == "" || slices.Contains(all, s)
}

// OriginalDueLedger tracks the original due date of each of a case's timers, which is the soonest due date that the
// timer has ever had. It also records every postponement of that date, and who can attest that the reason for the
// postponement was real. Call [OriginalDueLedger.Step] for each journal entry, in order. The zero value is ready to
// use.
type OriginalDueLedger struct {
	// OriginalDues has one element for each timer that has had a due date, in this case or in an earlier case that it
	// continues.
	OriginalDues []journal.OriginalDue
	// IsWaitChosen may be set before Step, to say that the entry ends a wait for a date which the office could have
	// avoided. The procedure then does not vouch for that wait. Leave it false for the dates that a later case
	// inherits, because those are stored in its journal and must replay unchanged.
	IsWaitChosen bool

	cause   journal.Attester // attester of the latest command or child's answer
	causeAt time.Time        // when that command or answer was recorded
	waitDue time.Time        // the date that the case is waiting for, or zero
	// answerDue is when another district must answer the request that the case is waiting for, or zero.
	answerDue time.Time
	// isWaitRepeated reports that the case is repeating a wait for a date. That happens if it replaces a voided case
	// that had already been in the same state.
	isWaitRepeated bool
}

// Step records each timer's first due date, and any postponement that entry e causes. Call it just after e has been
// applied to c.
//
// A postponement gives the office more time, so Step also records and returns who can confirm the reason for it. That
// may be the applicant, for example. If there is only the office's word, it is the office itself.
func (l *OriginalDueLedger) Step(c *Case, e *journal.Entry) journal.Attester {
	if e.Kind == journal.Opened {
		l.OriginalDues = inheritedOriginalDues(c.Predecessor.OriginalDues)
	}

	postponement := journal.Postponement{Entry: e.Seq, AttestedBy: l.attesterOf(c, e)}
	if postponement.AttestedBy == journal.AttestedByProcedure && !l.waitDue.IsZero() {
		postponement.WaitDue = l.waitDue
		postponement.WaitEnded = e.EffectiveAt()
	}
	for i := range c.Timers {
		l.follow(&c.Timers[i], e, postponement)
	}

	l.answerDue = c.answerDueFromOtherDistrict()
	l.waitDue = time.Time{}
	if c.Wait == procedure.WaitsForDate {
		l.waitDue = c.StepTimer.Due
		l.isWaitRepeated = slices.ContainsFunc(c.Predecessor.Visits, func(v sla.StateVisit) bool {
			return v.Step == c.State
		})
	}
	return postponement.AttestedBy
}

// follow keeps the history of one timer's due date up to date after entry e. The history holds the original (soonest)
// due date and every postponement, and begins when the timer first has a due date.
//
// If e has made the due date later, the given postponement is recorded with the new date. If e undoes earlier entries,
// their postponements are removed.
func (l *OriginalDueLedger) follow(timer *sla.Timer, e *journal.Entry, postponement journal.Postponement) {
	i := slices.IndexFunc(l.OriginalDues, func(p journal.OriginalDue) bool { return p.Timer == timer.Name })
	if i < 0 {
		due := cmp.Or(timer.FirstDue, timer.Due)
		if due.IsZero() {
			return
		}
		i = len(l.OriginalDues)
		l.OriginalDues = append(l.OriginalDues, journal.OriginalDue{Timer: timer.Name, Due: due})
	}

	original := &l.OriginalDues[i]
	if corrected := e.TimerChange(timer.Name, sla.Correct); corrected != nil && !corrected.FirstDue.IsZero() {
		*original = journal.OriginalDue{Timer: timer.Name, Due: corrected.FirstDue}
	}
	// Correcting the time of receipt to an earlier time brings the original due date forward. Read timer.FirstDue, the
	// due date without any pauses, because a paused timer may have no Due.
	original.Due = calendar.Earliest(original.Due, timer.FirstDue)
	if e.TakesBack > 0 {
		isUndone := func(d journal.Postponement) bool { return d.Entry >= e.TakesBack }
		original.Postponements = slices.DeleteFunc(original.Postponements, isUndone)
	}

	switch {
	case !timer.Due.IsZero():
		postponement.To = timer.Due
		postponement.AttestedBy = cmp.Or(original.NextAttester, postponement.AttestedBy)
		original.MoveDate(postponement)
		original.NextAttester = ""
	case timer.Paused() && postponement.AttestedBy == journal.AttestedByOffice && original.GainsInPause(e):
		// The office has given a paused timer more time, for example by an extension. That postponement can be recorded
		// only when the pause ends and the new due date is known. Remember to attribute it to the office then, and not
		// to whoever ends the pause.
		original.NextAttester = journal.AttestedByOffice
	}
}

// attesterOf returns who or what vouches for the event that entry e records. This matters if e postpones a due date,
// because the office gains from the postponement. The result, called the attester, is:
//
//   - the applicant, if they acted personally. Using the access code printed on their receipt is not enough, because
//     the office knows that code too;
//   - another district, if it answered a request;
//   - the procedure itself, if e marks the end of a prescribed waiting period;
//   - otherwise only the office that has the case.
//
// A command or a child case's answer can trigger an automatic transition at once. That transition gets the attester of
// its trigger, which attesterOf saves in l.cause.
func (l *OriginalDueLedger) attesterOf(c *Case, e *journal.Entry) journal.Attester {
	attester := journal.AttestedByOffice
	isConsequence := e.Actor == journal.Engine && e.At.Equal(l.causeAt) &&
		(e.IsTransition() || e.Kind == journal.Supplied)
	endsWaitForDate := e.Kind == journal.Moved && !l.waitDue.IsZero() && !e.EffectiveAt().Before(l.waitDue)
	isTimeout := e.Kind == journal.Moved && e.Actor == journal.Engine && e.Child.ID == "" && !isConsequence
	isAnswerOverdue := !l.answerDue.IsZero() && e.EffectiveAt().After(l.answerDue)
	isUnanswered := e.Outcome != "" && e.Outcome != procedure.Done && e.Outcome != procedure.Refused

	switch {
	case e.Outcome == procedure.Lapsed, e.Outcome == procedure.Transferred:
	case e.Actor == journal.Applicant && e.Channel != journal.ChannelReceipt && !c.Fold.hasRepeatedRequest:
		attester = journal.AttestedByApplicant
	case e.Kind == journal.ChildEnded:
		attester = c.AttesterOfAnswer(c.Child(e.Child.ID))
	// The entry ends a waiting period, but c replaces a voided case that had already entered the same wait. The
	// procedure prescribes the wait only once, so only the office vouches for the repetition.
	case endsWaitForDate && l.isWaitRepeated:
	case endsWaitForDate && l.IsWaitChosen:
	case endsWaitForDate && !isUnanswered:
		attester = journal.AttestedByProcedure
	case isTimeout && isAnswerOverdue && !isUnanswered: // the wait for another district has timed out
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

// answerDueFromOtherDistrict returns the earliest due date of the answers that the case is awaiting from other
// districts, or the zero time if there is none. Only requests that the procedure prescribes count.
func (c *Case) answerDueFromOtherDistrict() (due time.Time) {
	if c.Wait != procedure.WaitsForChild {
		return time.Time{}
	}
	for i := range c.Children {
		child := &c.Children[i]
		if child.Open() && c.AttesterOfAnswer(child) == journal.AttestedByOtherDistrict && c.IsCurrent(child) {
			due = calendar.Earliest(due, child.Due)
		}
	}
	return due
}

// AttesterOfAnswer returns who or what vouches for the time that the case spent waiting for another office. The child
// parameter is the request to that office. An open request is treated as if it had been answered. The result is:
//
//   - AttestedByOtherDistrict if the procedure prescribed the request, and another district answered it;
//   - AttestedByProcedure if such a request timed out;
//   - otherwise AttestedByOffice, meaning that there is only the word of the case's own office. For example, the
//     request stayed in the same district, or was declined or recalled.
func (c *Case) AttesterOfAnswer(child *Child) journal.Attester {
	switch {
	case child.District == c.District, child.AtDesk != "", child.IsDeclined(), child.IsRecalled():
		return journal.AttestedByOffice
	case child.IsBinding: // an officer chose whom to ask, and for how long
		return journal.AttestedByOffice
	case child.Progress == ChildSilent:
		return journal.AttestedByProcedure
	}
	return journal.AttestedByOtherDistrict
}

// inheritedOriginalDues returns a deep copy of an earlier case's original due dates, for a new case that continues the
// earlier case. Every postponement is attributed to entry 1, the new case's opening, because the earlier case's
// sequence numbers mean nothing in the new journal.
func inheritedOriginalDues(earlier []journal.OriginalDue) (originals []journal.OriginalDue) {
	for _, original := range earlier {
		original.Postponements = append([]journal.Postponement(nil), original.Postponements...)
		for i := range original.Postponements {
			original.Postponements[i].Entry = 1
		}
		originals = append(originals, original)
	}
	return originals
}

// noteOriginalDues records how entry e affects the due dates that the applicant was first given. If e ends the case, it
// also saves who can confirm why the case ended, such as the applicant or the office.
func (p *PredecessorBuilder) noteOriginalDues(e *journal.Entry) {
	attester := p.ledger.Step(&p.c, e)
	if e.Outcome != "" {
		p.endingAttester = attester
	}
}

// originalDuesToInherit returns the history of due dates that a new case inherits from an earlier case of the same
// application. This keeps a fresh start from hiding how long the applicant has waited. For each timer, the history has
// the soonest due date and every postponement. The result is nil if the earlier case was granted, was voided as a
// duplicate, or is still open and has issued no refusal.
//
// If the new case gets a later due date, that counts as one more postponement. NextAttester in each result says who can
// confirm why the earlier case ended: for example, the applicant, if they withdrew it themselves.
func (p *PredecessorBuilder) originalDuesToInherit() []journal.OriginalDue {
	isAtWork := !p.c.Ended() && !p.isRefused
	if isAtWork || p.c.Outcome == procedure.Done || p.c.IsDuplicate() {
		return nil
	}

	attester := p.endingAttester
	if p.isRefused { // even if the applicant ended the case, that was only by collecting the office's refusal
		attester = journal.AttestedByOffice
	}
	originals := slices.DeleteFunc(inheritedOriginalDues(p.ledger.OriginalDues), func(o journal.OriginalDue) bool {
		return p.startsAfresh(o.Timer)
	})
	for i := range originals {
		if originals[i].NextAttester != journal.AttestedByOffice {
			originals[i].NextAttester = attester
		}
	}
	return originals
}
