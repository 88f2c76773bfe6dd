package journal

import (
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/sla"
)

// OriginalDue tracks the earliest due date that an application was ever given under one timer. It also records how that
// date was postponed, for example by pauses and extensions. It carries over to a new case when the application is
// transferred or filed again.
type OriginalDue struct {
	Timer string
	Due   time.Time
	// Postponements lists, in order, the changes that lead from Due to the most recent due date; see
	// [OriginalDue.LegalDate].
	Postponements []Postponement
	// NextAttester, if set, becomes the AttestedBy of the next postponement. It is needed when the cause of a
	// postponement is recorded before the new due date is known. Examples are an extension during a pause, and the
	// ending of a case whose application continues in a new case.
	NextAttester Attester
}

// Postponement records that a timer's due date moved to a later date, for example after a pause or an extension. To is
// the new date. AttestedBy says who confirms the reason for it, such as the applicant or only the office itself.
type Postponement struct {
	// Entry is the sequence number of the entry that moved the date. It is 1 if the date moved in an earlier case.
	Entry      int64
	To         time.Time
	AttestedBy Attester
	// WaitDue and WaitEnded are set if the entry ended a wait for a date, such as a public posting. They are when the
	// wait was due to end, and when it did end.
	WaitDue, WaitEnded time.Time
}

// Attester says on whose word a due date was postponed. It distinguishes the postponements that somebody else confirms
// from those that rest only on the word of the office that gains the time.
type Attester string

// The values of Attester, which says who confirms the reason for postponing a due date.
const (
	// AttestedByApplicant means that the applicant acted personally. Acting with the access code printed on the receipt
	// does not count, because the office also knows that code.
	AttestedByApplicant     Attester = "applicant"
	AttestedByOtherDistrict Attester = "other_district" // another district answered a request
	// AttestedByProcedure means that the procedure allows the time. Examples are a waiting period that ended on its
	// date, and a timer that restarted because the case was transferred to another district soon after it was received.
	AttestedByProcedure Attester = "procedure"
	AttestedByOffice    Attester = "office" // only the office itself, in all other situations
)

// LegalDate returns the timer's most recent due date: the date of the last postponement, or p.Due if the date was never
// postponed.
func (p *OriginalDue) LegalDate() time.Time {
	if n := len(p.Postponements); n > 0 {
		return p.Postponements[n-1].To
	}
	return p.Due
}

// MoveDate records in p, the history of a timer's due date, that the date has changed to move.To. A later date is
// appended to p.Postponements. An earlier date shortens or removes the most recent postponements. If it is earlier than
// the original date, p.Due, it replaces that too.
//
// For example, suppose that the date was postponed from 5 June to 10 June and then to 15 June. Moving it to 12 June
// leaves postponements to 10 and 12 June. Only the date of the second postponement changes; its other fields are kept.
func (p *OriginalDue) MoveDate(move Postponement) {
	p.Due = calendar.Earliest(p.Due, move.To)
	to := move.To
	for p.LegalDate().After(to) {
		last := len(p.Postponements) - 1
		move = p.Postponements[last]
		move.To = to
		p.Postponements = p.Postponements[:last]
	}

	if to.After(p.LegalDate()) {
		p.Postponements = append(p.Postponements, move)
	}
}

// GainsInPause reports whether e gives more time to the paused timer that p tracks, as an extension or a new holiday
// does. An entry that ends one wait while the timer stays paused for another counts too. Call it only if the timer is
// paused after e.
//
// A paused timer has no due date, so the postponement appears only when the timer resumes. The caller uses the result
// to attribute that postponement to the office that added the time, rather than to whoever ends the pause.
func (p *OriginalDue) GainsInPause(e *Entry) bool {
	endsWait := e.Kind == Moved || e.Kind == Resumed
	for i := range e.TimerChanges {
		change := &e.TimerChanges[i]
		addsDayOff := change.Kind == sla.Recompute && change.FirstDue.After(p.Due)
		switch {
		case change.Timer != p.Timer:
		case change.Kind == sla.Extend, change.Later, addsDayOff:
			return true
		case change.Kind == sla.Pause:
			endsWait = false
		}
	}
	return endsWait
}
