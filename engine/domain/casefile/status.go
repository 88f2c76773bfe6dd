package casefile

import (
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/domain/sla"
	"github.com/motcua/motcua/engine/i18n"
)

// Status summarises a case for display: who must act, what they must do and by when, or what the case waits for. For an
// ended case only Title is set. For a case that has not been opened, Status is zero.
type Status struct {
	Title    i18n.Text // the title of the state, or a text saying that the case was voided or transferred
	Duty     i18n.Text
	Assignee journal.Assignee
	// Due is the earliest due date among the running timers. If Due is zero, Wait and NoDueReason explain why.
	Due time.Time
	// DueTimer names the timer that Due comes from.
	DueTimer string
	// StepDue is the due date of the current step. If another office does the step and was given an extension, StepDue
	// is the extended date. It is zero if the step has no due date, or if the case is suspended.
	StepDue time.Time
	// Wait says whom the case waits for, such as the applicant, or is [journal.WaitSuspended]. It is "" while the
	// assignee has work to do.
	Wait string
	// NoDueReason explains a missing due date, if the procedure gives an explanation.
	NoDueReason i18n.Text
}

// StatusOf returns a summary of c for display. m must be the version of the procedure that c runs, with its current
// titles and other texts.
func StatusOf(m *procedure.Machine, c *Case) Status {
	if !c.Started() {
		return Status{}
	}

	state := m.State(c.State)
	status := Status{Title: state.Title}
	if c.Voided {
		status.Title = VoidedTitle
	}
	if c.IsTransferred() {
		status.Title = TransferredTitle
	}
	if !c.Ended() {
		status.describeOpenCase(m, state, c)
	}
	return status
}

// describeOpenCase fills in every field of s except Title. c must be open, and state must be its current state.
func (s *Status) describeOpenCase(m *procedure.Machine, state *procedure.State, c *Case) {
	s.Duty = state.Duty
	s.Assignee = c.Assignee
	s.Wait = string(c.Wait)
	s.NoDueReason = state.Within.Reason
	if c.Supplied { // the requested documents have arrived, so the assignee must make the transition that ends the wait
		s.Duty = m.SupplementTransition(state).Title
		s.NoDueReason = textSupplied
	}

	if c.Suspended() { // a suspension pauses every timer
		s.Wait = journal.WaitSuspended
		s.NoDueReason = c.SuspendingTransition(state).Suspends.Reason
		return
	}

	// If this step was requested from another office, that office may have been given more time. Its new due date is
	// recorded in the request, and not in this case's timers.
	step := c.StepTimer
	if request := c.OpenStepsRequest(); request != nil && request.WasExtended() {
		step.Due = request.Due
	}
	s.StepDue = step.Due

	s.addTimer(&step)
	for i := range c.Timers {
		s.addTimer(&c.Timers[i])
	}
}

// addTimer updates s.Due from timer t, so that it holds the earliest date among the timers added so far. It ignores
// stopped and paused timers. The exception is a timer for the whole case that expired before it was paused, because the
// case is still late.
func (s *Status) addTimer(t *sla.Timer) {
	if !t.Active {
		return
	}

	// Ignore a paused step timer even if it has expired. addTimer is not called for a suspended case, so the pause
	// means that the applicant has supplied all the requested documents. The applicant's deadline no longer matters.
	isExpiredDeclared := t.Expired && t.Name != sla.StepTimer
	if t.Paused() && !isExpiredDeclared {
		return
	}

	// IsLater treats a zero time as the latest, so the first date is always taken and a missing date never is.
	if calendar.IsLater(s.Due, t.Due) {
		s.Due = t.Due
		s.DueTimer = t.Name
	}
}

// Task returns the name of the task that an external program may now complete for the case, or "" if there is none. A
// case has a task while it waits for a program to do a step, or for the applicant's payment. An ended or suspended case
// has no task. m is the case's procedure.
func (c *Case) Task(m *procedure.Machine) string {
	mayHaveTask := c.Wait == procedure.WaitsForProgram || c.Wait == procedure.WaitsForApplicant
	if c.Ended() || c.Suspended() || !mayHaveTask {
		return ""
	}
	return m.State(c.State).Task
}

// IsOverdue reports whether the case is open and has exceeded the time limit of its current turn, or of an active case
// timer (one that spans several steps). m is the case's procedure. To check only the date on which the applicant is due
// to get the result, use [Case.IsResultOverdue]. For the earlier turns in the step, use [Case.MissedTurn].
func (c *Case) IsOverdue(m *procedure.Machine) bool {
	if c.Ended() {
		return false
	}
	// In a waiting state, an expired step timer makes no office late.
	if c.StepTimer.Expired && m.State(c.State).Works() {
		return true
	}
	return slices.ContainsFunc(c.Timers, func(timer sla.Timer) bool { return timer.Active && timer.Expired })
}

// IsStepTimer reports whether the named timer limits only a single step, and not the whole case. Normally that means
// that the name is [sla.StepTimer].
//
// The exception is a child case with no other timer. Its one timer limits the whole case, so the result is false.
func (c *Case) IsStepTimer(name string) bool {
	return name == sla.StepTimer && (c.Parent.Case == "" || len(c.Timers) > 0)
}

var textSupplied = i18n.T("all requested documents have been supplied")
