package finding

import (
	"slices"
	"time"

	"github.com/motcua/motcua/engine/sla"
)

// inheritedRun returns the voided case's copy of timer t. A case that replaces a voided case takes over its timers. The
// result is nil if this case replaces none, did not inherit t, or has since restarted t.
func (s *search) inheritedRun(t *sla.Timer) *sla.Timer {
	timers := s.Case.Predecessor.Timers
	i := slices.IndexFunc(timers, func(k sla.Timer) bool { return k.Name == t.Name && k.Run == t.Run })
	if i < 0 {
		return nil
	}
	return &timers[i]
}

// hasApologisedBeforeVoid reports whether the applicant already received an apology for delay in a voided case that
// this case replaces. The apology counts only if it promised a new date for timer t, and this case continues that
// timer.
func (s *search) hasApologisedBeforeVoid(t *sla.Timer) bool {
	run := s.inheritedRun(t)
	return run != nil && !run.Promised.IsZero()
}

// wasApologyOwedBeforeVoid decides whether a missing apology for delay should be reported in this case, which replaces
// a voided (cancelled) case. It is called when the deadline for the apology passed before this case was opened.
//
// It returns true if the apology should have been sent in the voided case, but no finding of that case reports it. The
// voided case must have had the same timer with the same limit, and must still have been open at the deadline.
func (s *search) wasApologyOwedBeforeVoid(timer *sla.Timer, deadline time.Time) bool {
	voided := &s.Case.Predecessor
	run := s.inheritedRun(timer)
	hadSameDue := run != nil && run.Limit == timer.Limit && run.Started.Equal(timer.Started)

	// If the timer expired before the case was voided, the voided case already reports the missing apology.
	wasLate := !voided.Due.IsZero() && voided.Due.Before(voided.Ended)
	hasOwnFinding := wasLate && timer.Due.Before(voided.Ended)

	// If the deadline fell between the void and the opening of this case, there was no case in which to apologise.
	return hadSameDue && !hasOwnFinding && !deadline.After(voided.Ended)
}
