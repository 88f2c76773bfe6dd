package journal

import (
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/sla"
)

// Predecessor is a snapshot of the earlier case that a new case follows, taken at the
// opening. It lets a resubmitted case show its true age from its own journal. It is zero
// if the earlier case ran another procedure, as before an appeal, unless it was voided.
// A child case has only Excluded, which is that of its parent.
type Predecessor struct {
	// Inferred means that nobody named the earlier case: it was found by its applicant. Only releases up to
	// 0.6.0 made such links.
	Inferred bool
	// Namesake is the id of an earlier case that only had the applicant's name, and that the new case does not follow.
	// Only release 0.4.0 recorded it.
	Namesake string
	// FirstOpened is when the first case of the chain was opened.
	FirstOpened time.Time
	// Seq is the earlier case's last entry. The other fields describe the case after that
	// entry.
	Seq int64

	// Unit last held the earlier case at a time when it was not waiting.
	Unit string
	// Officer is who had the case in that unit, or "".
	Officer string
	// Outcome tells how the earlier case ended. It is "" if that case is still open, unless it has issued its
	// refusal, which counts as its end.
	Outcome procedure.Outcome
	// Ended is when it ended, or zero.
	Ended time.Time
	// Since is when the run of the timer of Due started. It is zero if Due is, or if Receipt is set.
	Since time.Time
	// Due is the earliest due date among the timers that the end stopped, or zero if no timer was running.
	Due time.Time
	// ReceivedAt is set if the earlier case was voided, and not as a duplicate. It is when that case
	// was received. The new case counts from then, so that voiding does not extend the deadline.
	ReceivedAt time.Time
	// Excluded are the officers who were barred from the earlier case. They stay excluded.
	// The list is never modified.
	Excluded []string
	// Timer names the timer of Due.
	Timer string
	// EndedBy is who ended the earlier case, as in Entry.Actor, or who asked to void it.
	EndedBy string
	// Objections are those that stood in the earlier case, one for each office. The list is never modified.
	Objections []Objection
	// EarlierCases lists the earlier cases of the matter, the first one first. Voided cases are left out. The list is never
	// modified.
	EarlierCases []EarlierCase
	// OriginalDues are the first promises of the matter, which bind the new case too. The list is never modified.
	OriginalDues []OriginalDue

	// Stated and Timers are set only with Receipt. Stated is the time that counts as a
	// stated receipt of the new case: the one stated for the voided case or, under another procedure, Receipt.
	Stated time.Time
	// Timers are the timers of a voided case of the same procedure. Those that the void stopped are active again,
	// and no longer paused. The list is never modified.
	Timers []sla.Timer
	// Stops counts, with Timers, the requests for documents and the suspensions of the voided case. One that
	// had not ended at the void is left out, so that the replacement can repeat it. The list is never modified.
	Stops []Tally
	// Visits, set with Timers, have used some of the allowances of the steps. The list is never modified.
	Visits []sla.StateVisit
	// District is the district of the voided case. It is set whenever Receipt is.
	District string
}

// OfNamesake returns what an opening records of an earlier case, with the given id, that was matched by name alone.
// It omits whatever would move a timer, exclude an officer or hold an objection against the applicant.
func (p *Predecessor) OfNamesake(id string) Predecessor {
	return Predecessor{
		Inferred:    true,
		Namesake:    id,
		FirstOpened: p.FirstOpened,
		Seq:         p.Seq,
		Unit:        p.Unit,
		Officer:     p.Officer,
		Outcome:     p.Outcome,
		Ended:       p.Ended,
		EndedBy:     p.EndedBy,
		Timer:       p.Timer,
		Since:       p.Since,
		Due:         p.Due,
	}
}

// InheritedTimer returns the named timer of a voided case, or nil.
func (p *Predecessor) InheritedTimer(name string) *sla.Timer {
	for i := range p.Timers {
		if p.Timers[i].Name == name {
			return &p.Timers[i]
		}
	}
	return nil
}

// DropUnlessTakenOver drops the receipt and the timers if a case that is opened at the given time is too late to
// take them over.
func (p *Predecessor) DropUnlessTakenOver(cal *calendar.Calendar, opened time.Time) {
	if p.TakesOver(cal, opened) {
		return
	}

	p.ReceivedAt = time.Time{}
	p.Stated = time.Time{}
	p.Timers = nil
	p.Stops = nil
	p.Visits = nil
	p.District = ""
}

// followWithin is how long after a case is voided another one takes over its time of receipt.
var followWithin = calendar.Limit{N: 10, Unit: calendar.WorkingDay}

// TakesOver reports whether a case that is opened at the given time counts from Receipt.
func (p *Predecessor) TakesOver(cal *calendar.Calendar, opened time.Time) bool {
	return !p.ReceivedAt.IsZero() && p.endedWithin(cal, followWithin, opened)
}

// ContinuesGrant reports whether a case that is opened at the given time follows one of the same procedure that was
// granted at most ten working days before.
func (p *Predecessor) ContinuesGrant(cal *calendar.Calendar, opened time.Time) bool {
	return p.Outcome == procedure.Done && !p.Ended.IsZero() && p.endedWithin(cal, followWithin, opened)
}

// endedWithin reports whether a case that is opened at the given time follows the earlier case's end within a limit.
func (p *Predecessor) endedWithin(cal *calendar.Calendar, limit calendar.Limit, opened time.Time) bool {
	last, _, err := cal.Due(limit, p.Ended, nil)
	if err != nil {
		return true // a limit that the calendar cannot count has no due date to miss
	}
	return !opened.After(last)
}

// Previous returns the case of which p is a snapshot, as the trail has it. It returns nil if that case is not in the
// trail, as when it was voided or granted.
func (p *Predecessor) Previous() *EarlierCase {
	if len(p.EarlierCases) == 0 || !LeavesUnresolved(p.Outcome) {
		return nil
	}
	return &p.EarlierCases[len(p.EarlierCases)-1]
}

// ForOtherDistrict returns the snapshot for an opening in another district, whose Follows stays "". Only the trail then
// names the earlier case. What refers to the staff of the earlier district is left out. Objections stay, because
// whoever decides the matter must know of them.
func (p *Predecessor) ForOtherDistrict() Predecessor {
	shared := *p
	shared.Unit = ""
	shared.Officer = ""
	shared.Excluded = nil
	return shared
}

// Tally counts how often a state was entered or a move was made.
type Tally struct {
	Name string
	N    int64
}

// EarlierCase is one case in the trail of a matter: an application that was transferred, or ended and filed again. It
// has no reason and no personal value, because it may be stored in another district.
type EarlierCase struct {
	CaseRef
	// Number is the case's number, as its receipt prints it.
	Number string
	// Outcome and Ended tell how and when the case ended.
	Outcome procedure.Outcome
	Ended   time.Time
	// EndedBy is who ended the case, as in Entry.Actor.
	EndedBy string
	// Unit and Officer last held the case at a time when it was not waiting. Officer may be "".
	Unit, Officer string
	// Since and Due are the start and the due date of their visit. Due is zero if the visit had no limit.
	Since, Due time.Time
	// HeldFrom and HeldUntil bound the part of that visit in which they last had the case without a break. They leave
	// out the time of earlier holders, and any wait before the ending.
	HeldFrom, HeldUntil time.Time
	// Absences are the parts of that time in which the officer was on leave, or the post was vacant. They are recorded
	// from rules edition 6.
	Absences []calendar.Pause
	// IsRenewed reports that the opening of the next case brought a new file.
	IsRenewed bool
}

// IsEndedByOfficer reports whether an officer recorded the ending.
func (c *EarlierCase) IsEndedByOfficer() bool { return IsOfficer(c.EndedBy) }

// LeavesUnresolved reports whether the applicant still lacks what they came for after a case has ended so.
func LeavesUnresolved(outcome procedure.Outcome) bool {
	switch outcome {
	case procedure.Refused, procedure.Withdrawn, procedure.Lapsed, procedure.Transferred:
		return true
	}
	return false
}

// Objection says which office objected to an earlier case, and when. It has no reason, which may be personal.
type Objection struct {
	// ID is the id of the request that the office answered.
	ID string
	// Name is what the earlier case's procedure called the request.
	Name string
	// District and Unit were asked. Unit is "" if the request named none.
	District, Unit string
	// At is when the office objected.
	At time.Time
}
