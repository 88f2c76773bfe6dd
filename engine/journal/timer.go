package journal

import (
	"time"

	"github.com/motcua/motcua/engine/sla"
)

// DeadlineEvent describes a due date, target or warning that passed or was lifted.
type DeadlineEvent struct {
	// Timer is a declared timer's name or sla.Step. For an automatic move it is the timer
	// whose expiry triggered the move, or "".
	Timer string
	Run   int
	// Due is the deadline that passed. For Warned it is the due date that the warning is about.
	Due time.Time
	// WarningIndex is the warning's index in the procedure's list.
	WarningIndex int
	// Class is set for expiries and warnings, and Reason for NotTaken.
	Class  DeadlineClass
	Reason NotTakenReason
	// Retracts is the sequence number of the entry that a Lifted withdraws.
	Retracts int64
}

// DeadlineClass tells what an expiry or a warning means.
type DeadlineClass string

const (
	// Overdue means that an office is late. The entry names the holder at that time.
	Overdue DeadlineClass = "overdue"
	// WaitOver means that a wait or a period ran out. Nobody is late.
	WaitOver DeadlineClass = "wait_over"
	// AdvanceWarning is a warning before the due date.
	AdvanceWarning DeadlineClass = "ahead"
	// Reminder is a warning while the case is late, given once for each due date in force.
	Reminder DeadlineClass = "reminder"
	// PromiseAhead is a warning before the date that an apology has promised.
	PromiseAhead DeadlineClass = "promise_ahead"
	// PromiseBroken means that the promised date has passed. Lateness is still counted from the due date.
	PromiseBroken DeadlineClass = "promise_broken"
)

// NotTakenReason tells why an automatic move was not taken.
type NotTakenReason string

const (
	// GuardFalse means that the move's guard was false.
	GuardFalse NotTakenReason = "guard"
	// GuardFailed means that a guard could not be evaluated.
	GuardFailed NotTakenReason = "guard_error"
	// Unbound means that no unit was bound to the role that would hold the case.
	Unbound NotTakenReason = "unbound"
	// Vacant means that a timeout would have ended a child case that no officer could
	// answer.
	Vacant NotTakenReason = "vacant"
	// Unasked means that silence would have ended an opinion which the office's district had not taken.
	Unasked NotTakenReason = "unasked"
)

// Suspension describes a suspended case. It ends at Due at the latest, or lasts until
// somebody resumes if Limit is zero. By lists who may resume, as in procedure.Move.By.
type Suspension struct {
	Event string // the move that suspended the case
	Limit sla.Limit
	Due   time.Time
	Since time.Time
	By    []string
}

// Gap is a period in which the timers of a case count although the journal showed no holder: from a
// false ending to the reopening, or from a receipt on paper to the entry that records it.
type Gap struct {
	From, To time.Time
	// Assignee is charged with the time. It is zero if the gap charges nobody, as for a backlog.
	Assignee Assignee
	// Wait is a procedure.WaitsFor, WaitSuspended or WaitParent, or "" if the holder owed work.
	Wait string
}

// WaitSuspended is the value of Status.Wait and Gap.Wait while a case is suspended.
const WaitSuspended = "suspended"

// WaitParent is the value of Gap.Wait for the time in which a child case was closed
// because its parent had ended by mistake.
const WaitParent = "parent"
