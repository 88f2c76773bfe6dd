package finding

import (
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/internal/history"
	"github.com/motcua/motcua/engine/sla"
)

// delayEpisode is one run of a timer for one of the units that delayed the case.
type delayEpisode struct {
	index int            // of its finding in search.found
	state *casefile.Case // when the delay arose
}

// addDelay adds a finding, which has its At and Since, about a delay that arose while the case stood as c. If the
// episode has a finding already, that one grows by the evidence of f.
func (s *search) addDelay(f Finding, c *casefile.Case) {
	known := s.findingOfEpisode(f.Parties[0].Unit, c)
	if known == nil {
		s.delays = append(s.delays, delayEpisode{index: len(s.found), state: c})
		s.add(f.At, f)
		return
	}

	known.Evidence = append(known.Evidence, f.Evidence...)
	slices.Sort(known.Evidence)
	known.Evidence = slices.Compact(known.Evidence)
	known.Seq = slices.Max(known.Evidence)
	s.markIndirect(known)

	known.At = calendar.Later(known.At, f.At)
	known.Since = calendar.Earliest(known.Since, f.Since)
}

// markIndirect sets Indirect in a finding whose Cites are sorted.
func (s *search) markIndirect(f *Finding) {
	if f.Family == Delay && s.Machine != nil {
		_, afterFirst := s.After(&s.Entries[f.Evidence[0]-1])
		f.Indirect = afterFirst.Assignee.Unit != f.Parties[0].Unit
	}
}

// findingOfEpisode returns the finding about a unit's delay in the same run of a timer as c, or nil.
func (s *search) findingOfEpisode(unit string, c *casefile.Case) *Finding {
	for _, episode := range s.delays {
		f := &s.found[episode.index]
		if f.Parties[0].Unit == unit && isSameRun(episode.state, c) {
			return f
		}
	}
	return nil
}

// isSameRun reports whether two states of a case lie in the same run of a timer, or both outside any.
func isSameRun(a, b *casefile.Case) bool {
	if !hasRunningTimer(a) {
		return !hasRunningTimer(b)
	}

	return slices.ContainsFunc(a.Timers, func(timer sla.Timer) bool {
		other := b.DeclaredTimer(timer.Name)
		return timer.Active && other != nil && other.Active && other.Run == timer.Run
	})
}

// loopLifetime is how long after its last handover a loop still explains a delay. Without such a bound, a unit could answer
// for the loop and then shelve the case for good.
var loopLifetime = calendar.Limit{N: 10, Unit: calendar.WorkingDay}

// isInLoop reports whether a unit answers for a loop that had begun when a delay arose, that no progress had ended by
// then, and that the delay has not outlived. Such a delay belongs to the loop's finding.
func (s *search) isInLoop(unit string, arose, until time.Time) bool {
	isEarlierProgress := func(e history.Entry) bool { return e.IsProgress && e.EffectiveAt().Before(arose) }
	return slices.ContainsFunc(s.loops, func(loop Finding) bool {
		isParty := slices.ContainsFunc(loop.Parties, func(p Party) bool { return p.Unit == unit })
		hadBegun := !arose.Before(loop.From)
		hadEnded := slices.ContainsFunc(s.Entries[loop.Seq:], isEarlierProgress)
		return isParty && hadBegun && !hadEnded && isWithin(s.Calendar, loopLifetime, loop.To, until)
	})
}

// hasRunningTimer reports whether any timer of a case is active.
func hasRunningTimer(c *casefile.Case) bool {
	return slices.ContainsFunc(c.Timers, func(k sla.Timer) bool { return k.Active })
}
