package journal

import (
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/sla"
)

// DeadlineEvent identifies the deadline that an entry concerns: a timer's due date or a warning. A timer can start
// several times, and Run says which start is meant, counted from 1.
type DeadlineEvent struct {
	// Timer is the name of a timer that the procedure declares, or [sla.StepTimer]. For an automatic transition, it is
	// the timer that triggered the transition, or "".
	Timer string
	Run   int
	// Due is the deadline that passed. In a Warned entry, it is the due date that the warning is about.
	Due time.Time
	// WarningIndex is the index of the warning in the list that the procedure declares. For the default reminder of an
	// applicant, it is the length of that list.
	WarningIndex int
	// Class says what an Expired or Warned entry means, for example that the office is late or only that a wait is
	// over. Reason is set in a NotTaken entry, and says why an automatic transition could not be made.
	Class  DeadlineClass
	Reason NotTakenReason
	// Retracts is set in a Retracted entry. It is the sequence number of the expiry or warning that no longer applies.
	Retracts int64
}

// DeadlineClass says what a timer's expiry or warning means.
type DeadlineClass string

const (
	// Overdue means that the office has missed a due date. The entry names the assignee at that time.
	Overdue DeadlineClass = "overdue"
	// WaitOver means that the time limit of a wait has passed, or that of a timer which only measures a period. Nobody
	// is late. In a Warned entry, it means that the case is still waiting.
	WaitOver DeadlineClass = "wait_over"
	// AdvanceWarning is a warning before the due date.
	AdvanceWarning DeadlineClass = "ahead"
	// Reminder is a warning after the due date. Unless it repeats, it is given once for each due date in force. The
	// class also marks a transition that only reminds; see [Entry.IsTimedReminder].
	Reminder DeadlineClass = "reminder"
	// ApplicantReminder is a warning, before or after the due date, of the time by which the applicant must act.
	ApplicantReminder DeadlineClass = "applicant"
	// PromiseAhead is a warning before the new date that was promised in an apology for lateness.
	PromiseAhead DeadlineClass = "promise_ahead"
	// PromiseBroken means that the date promised in an apology has passed. Lateness is still counted from the due date.
	PromiseBroken DeadlineClass = "promise_broken"
)

// IsTimedReminder reports whether the entry makes or skips a transition that only reminds; see
// [procedure.Machine.OnlyReminds]. Like a warning, such an entry records the passing of time, and is nobody's work.
func (e *Entry) IsTimedReminder() bool {
	return (e.Kind == Stayed || e.Kind == NotTaken) && e.Deadline.Class == Reminder
}

// NotTakenReason says why an automatic transition could not be made when it fell due.
type NotTakenReason string

const (
	// GuardFalse means that the transition's guard was false, or that the transition was refused for a reason not
	// listed below.
	GuardFalse NotTakenReason = "guard"
	// GuardFailed means that a guard could not be evaluated.
	GuardFailed NotTakenReason = "guard_error"
	// Unbound means that the district had given no unit the role that would get the case.
	Unbound NotTakenReason = "unbound"
	// Vacant means that a timeout would have ended a child case, although no officer had been able to answer it.
	Vacant NotTakenReason = "vacant"
	// Unasked means that a timeout would have ended a request for an opinion, although the office's district had not
	// accepted the request.
	Unasked NotTakenReason = "unasked"
)

// Suspension describes a period during which all of a case's timers are paused. Its fields include:
//
//   - Since: when the suspension began.
//   - Limit: its longest duration, or zero if it lasts until somebody resumes the case.
//   - Due: when Limit runs out. The case then resumes automatically, unless it has a parent case that is still
//     suspended.
//   - By: who may resume the case, in the form of [procedure.Transition.By].
type Suspension struct {
	Event string // the transition that suspended the case
	Limit sla.Limit
	Due   time.Time
	Since time.Time
	By    []string
}

// Gap is a past period that counts against a case's timers, although the journal did not show the case as being worked
// on at the time. One example is the time from a mistaken ending until the case was reopened. Another is the time from
// receiving an application on paper until it was entered.
type Gap struct {
	From, To time.Time
	// Assignee is who is held responsible for the period. It is zero if nobody is, as for a backlog of cases received
	// before the district adopted the procedure.
	Assignee Assignee
	// Wait says what the case was waiting for: a [procedure.WaitsFor], [WaitSuspended] or [WaitParent]. It is "" if the
	// assignee should have been working on the case.
	Wait string
}

// WaitSuspended is the value of [casefile.Status.Wait] and [Gap.Wait] while a case is suspended.
const WaitSuspended = "suspended"

// WaitParent is the value of [Gap.Wait] for the time in which a child case was closed because its parent had ended by
// mistake.
const WaitParent = "parent"

// StartOf returns the time from which limit counts if e starts it. That is when e takes effect, unless e follows from an
// expiry at 24:00. Such an entry is dated just after midnight, but the day that has ended is the start day of what
// follows. A limit in days then counts from the last instant of that day, and any other limit from midnight.
//
// For example, a wait ends on Tuesday at 24:00. The 3 working days of the next step are Wednesday, Thursday and Friday.
func (e *Entry) StartOf(limit calendar.Limit, cal *calendar.Calendar) time.Time {
	at := e.EffectiveAt()
	isConsequence := !IsPerson(e.Actor) && (e.IsTransition() || e.Kind == Opened)
	if !isConsequence || !e.Rules.CountsFromExpiredDay() {
		return at
	}

	midnight := at.Add(-calendar.Tick)
	switch {
	case !midnight.Equal(cal.Midnight(cal.DateOf(at))):
		return at
	case limit.Unit == calendar.SameDay || limit.Unit == calendar.Minute || limit.Unit == calendar.WorkingMinute:
		return midnight
	}
	return midnight.Add(-calendar.Tick)
}
