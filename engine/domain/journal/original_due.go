package journal

import (
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/sla"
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
	// NextAttester, if set, becomes the AttestedBy of the next postponement, which says on whose word the date moved.
	// It is kept here until the new date is known. For example, if a paused timer is extended, its due date is known
	// only when it resumes.
	NextAttester Attester
}

// Postponement records that a timer's due date moved to a later date, for example after a pause or an extension. The To
// field is the new date. AttestedBy says whose word supports the postponement, such as the applicant's or just the
// office's own.
type Postponement struct {
	// Entry is the sequence number of the entry that moved the date. It is 1 if the postponement was inherited from an
	// earlier case that this case continues.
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

// The values of Attester. When a due date is postponed, they say who can vouch that the postponement was justified.
const (
	// AttestedByApplicant means that the applicant acted personally. Acting with the access code printed on the receipt
	// does not count, because the office also knows that code.
	AttestedByApplicant     Attester = "applicant"
	AttestedByOtherDistrict Attester = "other_district" // another district answered a request
	// AttestedByProcedure means that the procedure allows the time. Examples are a waiting period that every grant
	// needs, and a timer that restarted because the case was transferred to another district soon after it was received.
	AttestedByProcedure Attester = "procedure"
	AttestedByOffice    Attester = "office" // only the office itself, in all other situations
)

// LegalDate returns the due date set by the latest postponement, or p.Due if there has been none.
func (p *OriginalDue) LegalDate() time.Time {
	if n := len(p.Postponements); n > 0 {
		return p.Postponements[n-1].To
	}
	return p.Due
}

// MoveDate records a new due date in p, the history of a timer's due date. The new date is postponement.To.
//
// A later date is appended to p.Postponements. An earlier date shortens or removes the most recent postponements. A
// date before the original due date also replaces p.Due.
//
// For example, suppose that the date was postponed from 5 June to 10 June and then to 15 June. Moving it to 12 June
// leaves postponements to 10 and 12 June. Only the date of the second postponement changes; its other fields are kept.
func (p *OriginalDue) MoveDate(postponement Postponement) {
	p.Due = calendar.Earliest(p.Due, postponement.To)
	to := postponement.To
	for p.LegalDate().After(to) {
		last := len(p.Postponements) - 1
		postponement = p.Postponements[last]
		postponement.To = to
		p.Postponements = p.Postponements[:last]
	}

	if to.After(p.LegalDate()) {
		p.Postponements = append(p.Postponements, postponement)
	}
}

// GainsInPause reports whether e gives more time to the timer p.Timer while that timer is paused. The entry may extend
// the timer, add a holiday, or keep the timer paused by going from one wait straight to another. Call it only if the
// timer is paused after e.
//
// A paused timer has no due date, so the extra time shows only when it resumes. The caller uses the result to attribute
// that time to the office, rather than to whoever ends the pause.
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
