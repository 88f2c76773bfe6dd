package casefile

import (
	"cmp"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/procedure"
)

// Status summarises a case for display: its holder, duty and due date, or what it waits for. An
// ended case has only a Title, and an unopened case has nothing.
type Status struct {
	Title  i18n.Text // of the state
	Duty   i18n.Text
	Holder Holder
	// Due is the date to work to: the earliest due date or target among the running timers. If it
	// is zero, Wait and NoDueReason explain why.
	Due time.Time
	// DueTimer names the timer that Due comes from. IsTarget means that Due is the
	// district's own target, and missing it makes nobody overdue.
	DueTimer string
	IsTarget bool
	// Limit is like Due but ignores targets: after it, an office is late. LimitTimer names
	// its timer.
	Limit      time.Time
	LimitTimer string
	// Wait is whom the case waits for, or WaitSuspended. It is "" while the holder has to
	// work.
	Wait string
	// NoDueReason explains a missing due date, if the procedure gives an explanation.
	NoDueReason i18n.Text
}

// StatusOf returns the status of c. m is the procedure the case is pinned to, in its
// current wording.
func StatusOf(m *procedure.Machine, c *Case) Status {
	if !c.Started() {
		return Status{}
	}
	state := m.State(c.State)
	s := Status{Title: state.Title}
	if c.Voided {
		s.Title = VoidedTitle
	}
	if c.Ended() {
		return s
	}
	s.Duty = state.Duty
	s.Holder = c.Holder
	s.Wait = string(c.Wait)
	if c.Supplied {
		s.Duty = m.SupplementMove(state).Title
	}
	if c.Suspended() {
		s.Wait = WaitSuspended
		s.NoDueReason = state.Move(c.Suspension.Event).Suspends.Reason
		return s
	}
	s.NoDueReason = state.Within.Reason
	if c.Supplied {
		s.NoDueReason = textSupplied
	}
	s.addTimer(&c.Visit)
	for i := range c.Clocks {
		s.addTimer(&c.Clocks[i])
	}
	return s
}

// addTimer lowers Due and Limit to the timer's dates if they are earlier. A pause that
// began after the due changes nothing.
func (s *Status) addTimer(t *Timer) {
	if !t.Active || t.Paused() && (!t.Expired || t.Name == procedure.VisitClock) {
		return
	}
	if !t.Due.IsZero() && (s.Limit.IsZero() || t.Due.Before(s.Limit)) {
		s.Limit, s.LimitTimer = t.Due, t.Name
	}
	for _, at := range [...]time.Time{t.Due, t.Target} {
		if !at.IsZero() && (s.Due.IsZero() || at.Before(s.Due)) {
			s.Due = at
			s.DueTimer = t.Name
			s.IsTarget = at != t.Due
		}
	}
}

// Task returns the task for which the case is waiting on a program, or "". m is the case's procedure.
func (c *Case) Task(m *procedure.Machine) string {
	if c.Ended() || c.Suspended() || c.Wait != procedure.WaitsForProgram {
		return ""
	}
	return m.State(c.State).Task
}

// IsOverdue reports whether the case is open and an office is late in it, in the current step or on a running clock.
// m is the case's procedure.
func (c *Case) IsOverdue(m *procedure.Machine) bool {
	if c.Ended() {
		return false
	}
	return c.Visit.Expired && m.State(c.State).Works() ||
		slices.ContainsFunc(c.Clocks, func(k Timer) bool { return k.Active && k.Expired })
}

// ResultTimer returns the running timer that sets the applicant's due date, or nil. Of several clocks it is the one that
// started first, and then the one that ends last, as on the receipt. The others limit a part of the work.
func (c *Case) ResultTimer() *Timer {
	if c.Ended() {
		return nil
	}
	if !c.IsStepTimer(procedure.VisitClock) && c.Wait == "" {
		return &c.Visit
	}
	var result *Timer
	for i := range c.Clocks {
		k := &c.Clocks[i]
		if !k.Active {
			continue
		}
		if result == nil || cmp.Or(k.FirstStarted.Compare(result.FirstStarted), result.Due.Compare(k.Due)) < 0 {
			result = k
		}
	}
	return result
}

// IsResultOverdue reports whether the case is open and has missed the applicant's due date.
func (c *Case) IsResultOverdue() bool {
	t := c.ResultTimer()
	return t != nil && t.Expired
}

// IsStepTimer reports whether the named timer limits only a step. In a request without a clock, the limit of the step
// is that of the whole request.
func (c *Case) IsStepTimer(name string) bool {
	return name == procedure.VisitClock && (c.Parent.Case == "" || len(c.Clocks) > 0)
}
