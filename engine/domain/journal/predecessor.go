package journal

import (
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/domain/sla"
)

// Predecessor is a snapshot of an earlier case, stored in the first entry of a new case that follows it. For example,
// an applicant applies again after a refusal, or a case is voided and entered again. With the snapshot, the new case's
// own journal shows how old the application really is.
//
// There is no snapshot if the two cases run different procedures, as with an appeal, unless the new case replaces a
// voided case. A child case uses only the field Excluded, which lists the officers who are barred from its parent.
type Predecessor struct {
	// FirstOpened is when the first of the linked cases was received.
	FirstOpened time.Time
	// Seq is the sequence number of the earlier case's last entry. The other fields describe the case after that entry.
	Seq int64

	// Unit is the last unit that had the earlier case while the case was not waiting.
	Unit string
	// Officer is the officer who had the case in Unit, or "".
	Officer string
	// Outcome says how the earlier case ended, or is "" if it is still open. A case that has issued its refusal counts
	// as ended.
	Outcome procedure.Outcome
	// Ended is when the earlier case ended, or zero.
	Ended time.Time
	// Since is when the timer named in the Timer field last started. It is zero if Due is zero, or if ReceivedAt is
	// set.
	Since time.Time
	// Due is the earliest due date among the timers that were running when the earlier case ended, or zero if there
	// were none.
	Due time.Time
	// ReceivedAt is when the earlier case was received. It is set only if that case was voided, and not as a duplicate.
	// The new case's timers count from this time, so that voiding a case does not extend its deadline.
	ReceivedAt time.Time
	// Excluded lists the officers who were barred from the earlier case. They are barred from the new case too. The
	// list is never modified.
	Excluded []string
	// Timer is the name of the timer to which Due belongs.
	Timer string
	// EndedBy is the actor who ended the earlier case, or who asked to void it.
	EndedBy string
	// Objections lists the objections of other offices that were still in force in the earlier case, one for each
	// office. The list is never modified.
	Objections []Opinion
	// Conditions lists the agreements with a condition that were still in force, unless the earlier case was
	// granted. The list is never modified.
	Conditions []Opinion
	// EarlierCases lists the application's earlier cases, oldest first. Voided cases are left out. The list is never
	// modified.
	EarlierCases []EarlierCase
	// OriginalDues holds, for each timer, the earliest due date that the application was ever given. These dates apply
	// to the new case too. The list is never modified.
	OriginalDues []OriginalDue

	// Stated is a backdated time of receipt for the new case. It is set only if ReceivedAt is set.
	//
	// If both cases run the same procedure, Stated is when an officer said that the voided case really arrived, or zero
	// if nobody did. Otherwise it equals ReceivedAt.
	Stated time.Time
	// Timers holds the timers that the new case inherits from a voided case of the same procedure. A timer that stopped
	// only because the case was voided is stored as running. The list is set only if ReceivedAt is set, and is never
	// modified.
	Timers []sla.Timer
	// Stops counts, by event, how often the voided case requested documents or was suspended. A request or suspension
	// that was still in progress is left out, so that the new case can repeat it. Stops is set only with Timers, and is
	// never modified.
	Stops []Tally
	// Visits lists the time that the voided case spent in its steps, which counts against the new case's limits for
	// those steps. It is set only with Timers, and is never modified.
	Visits []sla.StateVisit
	// District is the district of the voided case. It is set whenever ReceivedAt is set.
	District string
	// Paid is the fee that was paid in the voided case and stays in the books there. The new case does not take that
	// amount again. It is set only if ReceivedAt is set, so that a later application cannot be passed off as paid.
	Paid int64
}

// InheritedTimer returns the inherited timer with the given name, or nil if there is none. A new case inherits timers
// when it replaces a voided case.
func (p *Predecessor) InheritedTimer(name string) *sla.Timer {
	for i := range p.Timers {
		if p.Timers[i].Name == name {
			return &p.Timers[i]
		}
	}
	return nil
}

// DropUnlessTakenOver removes what a new case would inherit from a voided case, if the new case is opened too long
// after the voiding; see [Predecessor.TakesOver]. It clears the time of receipt, the timers and the related fields.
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
	p.Paid = 0
}

// followWithin is how soon after the end of a case a new case must be opened to count as its continuation; see
// TakesOver and ContinuesGrant.
var followWithin = calendar.Limit{N: 10, Unit: calendar.WorkingDay}

// TakesOver reports whether a new case inherits the time of receipt (p.ReceivedAt) from the voided case that it
// replaces. A voided case is one that was cancelled as a mistake. The new case must be opened within ten working days
// of the voiding.
func (p *Predecessor) TakesOver(cal *calendar.Calendar, opened time.Time) bool {
	return !p.ReceivedAt.IsZero() && p.endedWithin(cal, followWithin, opened)
}

// ContinuesGrant reports whether a new case, opened at the given time, comes within ten working days of the approval of
// the earlier case p. An audit reports such openings, because an office could close an unfinished case as approved, and
// then enter it again to get a new time limit.
func (p *Predecessor) ContinuesGrant(cal *calendar.Calendar, opened time.Time) bool {
	return p.Outcome == procedure.Done && !p.Ended.IsZero() && p.endedWithin(cal, followWithin, opened)
}

// endedWithin reports whether a new case, opened at the given time, followed the end of its predecessor p within the
// given limit. It also returns true if the calendar cannot compute when that limit runs out.
func (p *Predecessor) endedWithin(cal *calendar.Calendar, limit calendar.Limit, opened time.Time) bool {
	last, _, err := cal.Due(limit, p.Ended, nil)
	if err != nil {
		return true
	}
	return !opened.After(last)
}

// Previous returns the details of the case that p refers to, if that case left the application unresolved, for example
// by a refusal or a transfer. They are the last element of p.EarlierCases. It returns nil if the case is not in that
// list, as when it was voided or granted.
func (p *Predecessor) Previous() *EarlierCase {
	if len(p.EarlierCases) == 0 || !LeavesUnresolved(p.Outcome) {
		return nil
	}
	return &p.EarlierCases[len(p.EarlierCases)-1]
}

// ForOtherDistrict returns a copy of p, the snapshot of an earlier case, for a new case in another district, as after a
// transfer. The copy omits the fields Unit, Officer and Excluded, which refer to the earlier district's staff. It keeps
// Objections and Conditions, because whoever decides the application must know of them.
//
// [Opening.Follows] is not set across districts, so use EarlierCases to identify the earlier case.
func (p *Predecessor) ForOtherDistrict() Predecessor {
	shared := *p
	shared.Unit = ""
	shared.Officer = ""
	shared.Excluded = nil
	return shared
}

// Tally counts how often a case entered the state, or made the transition, with the given Name.
type Tally struct {
	Name string
	N    int64
}

// EarlierCase describes a previous case of the same application: a case that was transferred to another district, or
// that ended without success before the applicant applied again. It contains no reasons and no personal data, because
// it may be stored in another district.
type EarlierCase struct {
	CaseRef
	// Number is the case's number, as printed on its receipt.
	Number string
	// Outcome and Ended say how and when the case ended.
	Outcome procedure.Outcome
	Ended   time.Time
	// EndedBy is the actor who ended the case; see [Entry.Actor].
	EndedBy string
	// Unit and Officer are the last assignee that had the case while it was not waiting. Officer may be "".
	Unit, Officer string
	// Since and Due are the start and the due date of the step in which that assignee had the case. Due is zero if the
	// step had no limit.
	Since, Due time.Time
	// HeldFrom and HeldUntil give the last unbroken period of that step in which the assignee had the case. The period
	// excludes the time of earlier assignees, and any wait before the ending.
	HeldFrom, HeldUntil time.Time
	// Absences lists the times between HeldFrom and HeldUntil in which the officer was on leave or the post was vacant.
	Absences []calendar.Pause
	// IsRenewed reports that the next case was opened with at least one new file.
	IsRenewed bool
}

// IsEndedByOfficer reports whether an officer ended the case, rather than the applicant, the engine or a program.
func (c *EarlierCase) IsEndedByOfficer() bool { return IsOfficer(c.EndedBy) }

// LeavesUnresolved reports whether a case that ends with outcome leaves the applicant without what they applied for, so
// that a later case may continue the same application.
func LeavesUnresolved(outcome procedure.Outcome) bool {
	switch outcome {
	case procedure.Refused, procedure.Withdrawn, procedure.Lapsed, procedure.Transferred:
		return true
	}
	return false
}

// Opinion records that another office, when asked about an earlier case, objected or set a condition. It omits the
// office's words, which may contain personal data.
type Opinion struct {
	// ID is the id of the child case in which the office gave its opinion.
	ID string
	// Name is the name that the earlier case's procedure gave to the request for the opinion.
	Name string
	// District and Unit identify the office that was asked. Unit is "" if the request named no unit.
	District, Unit string
	// At is when the office answered.
	At time.Time
	// Procedure is the child case's procedure, and State is the state in which it ended. An objection has them only
	// after a transfer, and then binds the new case like an answer of its own. An objection to an application that is
	// filed again is only a warning.
	Procedure, State string
}
