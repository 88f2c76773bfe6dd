package finding

import (
	"slices"
	"time"

	"github.com/motcua/motcua/engine/domain/sla"
)

// inheritedRun returns timer t as it was when this case inherited it. A case inherits timers when it replaces a voided
// case. The result is nil if t was not inherited, or has since been restarted.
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

// wasApologyOwedBeforeVoid reports whether this case inherits the blame for a missing apology from the voided case that
// it replaces. An office that will miss a timer's due date must apologise by the given deadline. The function is for
// deadlines that passed before this case was opened.
//
// It returns true if the voided case:
//
//   - had the same timer, with the same start and limit;
//   - was still open at the deadline; and
//   - is not already blamed for the missing apology.
func (s *search) wasApologyOwedBeforeVoid(timer *sla.Timer, deadline time.Time) bool {
	voided := &s.Case.Predecessor
	run := s.inheritedRun(timer)
	hadSameDue := run != nil && run.Limit == timer.Limit && run.Started.Equal(timer.Started)

	// If the timer expired before the earlier case was voided, that case is already blamed for the missing apology.
	wasLate := !voided.Due.IsZero() && voided.Due.Before(voided.Ended)
	hasOwnFinding := wasLate && timer.Due.Before(voided.Ended)

	// If the deadline fell between the void and the opening of this case, there was no case in which to apologise.
	return hadSameDue && !hasOwnFinding && !deadline.After(voided.Ended)
}
