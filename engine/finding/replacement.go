package finding

import (
	"slices"
	"time"

	"github.com/motcua/motcua/engine/sla"
)

// inheritedRun returns the timer of the voided case if t continues its run, or else nil.
func (s *search) inheritedRun(t *sla.Timer) *sla.Timer {
	timers := s.Case.Predecessor.Timers
	i := slices.IndexFunc(timers, func(k sla.Timer) bool { return k.Name == t.Name && k.Run == t.Run })
	if i < 0 {
		return nil
	}
	return &timers[i]
}

// hasApologisedBeforeVoid reports whether the voided case had promised a new date for the run of a timer.
func (s *search) hasApologisedBeforeVoid(t *sla.Timer) bool {
	run := s.inheritedRun(t)
	return run != nil && !run.Promised.IsZero()
}

// wasApologyOwedBeforeVoid reports whether a voided case had to apologise by a deadline that passed before this case
// was opened, and has no finding of its own about that.
func (s *search) wasApologyOwedBeforeVoid(timer *sla.Timer, deadline time.Time) bool {
	voided := &s.Case.Predecessor
	run := s.inheritedRun(timer)
	hadSameDue := run != nil && run.Limit == timer.Limit && run.Started.Equal(timer.Started)

	// If the timer ran out before the void, that case has the finding, with its evidence and answers.
	wasLate := !voided.Due.IsZero() && voided.Due.Before(voided.Ended)
	hasOwnFinding := wasLate && timer.Due.Before(voided.Ended)

	// Between the void and the opening, there was no case in which to apologise.
	return hadSameDue && !hasOwnFinding && !deadline.After(voided.Ended)
}
