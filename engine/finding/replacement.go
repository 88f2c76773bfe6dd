package finding

import (
	"slices"
	"time"

	"github.com/motcua/motcua/engine/casefile"
)

// inheritedRun returns the clock of the voided case if t continues its run, or else nil.
func (s *search) inheritedRun(t *casefile.Timer) *casefile.Timer {
	clocks := s.Case.Predecessor.Clocks
	i := slices.IndexFunc(clocks, func(k casefile.Timer) bool { return k.Name == t.Name && k.Run == t.Run })
	if i < 0 {
		return nil
	}
	return &clocks[i]
}

// hasApologisedBeforeVoid reports whether the voided case had promised a new date for the run of a clock.
func (s *search) hasApologisedBeforeVoid(t *casefile.Timer) bool {
	run := s.inheritedRun(t)
	return run != nil && !run.Promised.IsZero()
}

// wasApologyOwedBeforeVoid reports whether a voided case had to apologise by a deadline that passed before this case
// was opened, and has no finding of its own about that.
func (s *search) wasApologyOwedBeforeVoid(clock *casefile.Timer, deadline time.Time) bool {
	voided := &s.Case.Predecessor
	run := s.inheritedRun(clock)
	hadSameDue := run != nil && run.Limit == clock.Limit && run.Started.Equal(clock.Started)

	// If the clock ran out before the void, that case has the finding, with its evidence and answers.
	wasLate := !voided.Due.IsZero() && voided.Due.Before(voided.Ended)
	hasOwnFinding := wasLate && clock.Due.Before(voided.Ended)

	// Between the void and the opening, there was no case in which to apologise.
	return hadSameDue && !hasOwnFinding && !deadline.After(voided.Ended)
}
