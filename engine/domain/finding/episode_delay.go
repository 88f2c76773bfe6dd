package finding

import (
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/history"
	"github.com/motcua/motcua/engine/domain/sla"
)

// delayEpisode remembers that a unit already has a finding for delaying the case. Further delays by that unit are
// merged into the same finding, until the case's timer is stopped or restarted.
type delayEpisode struct {
	index int            // the position of the finding in search.found
	state *casefile.Case // the case when the delay arose
}

// addDelay adds f, a finding that a unit delayed the case. Its At and Since fields must be set. c is a snapshot of the
// case during the delay.
//
// A unit gets only one finding of delay for each run of a case timer, from its start to its stop or restart. If the
// unit already has one, addDelay merges f's evidence and times into it.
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

// markIndirect sets f.Indirect if the finding f blames a unit for a delay although another unit had the case. For
// example, if a case waits because a unit has a vacant post, the unit above it is blamed. Both units may then have
// findings that cite the same entries, and [ID] uses Indirect to tell these findings apart.
//
// f.Evidence must be sorted, because its first entry determines which unit had the case.
func (s *search) markIndirect(f *Finding) {
	if f.Family == Delay && s.Machine != nil {
		f.Indirect = s.CaseAfter(f.Evidence[0]).Assignee.Unit != f.Parties[0].Unit
	}
}

// findingOfEpisode looks for an existing finding that already blames the given unit for a delay, so that the delay is
// not reported twice. It returns nil if there is none.
//
// c is a snapshot of the case during the delay. A finding matches if one of the case's timers stayed active, without a
// restart, between that finding and c. It also matches if none was active at either time.
func (s *search) findingOfEpisode(unit string, c *casefile.Case) *Finding {
	for _, episode := range s.delays {
		f := &s.found[episode.index]
		if f.Parties[0].Unit == unit && isSameRun(episode.state, c) {
			return f
		}
	}
	return nil
}

// isSameRun reports whether a and b, two snapshots of one case, fall within the same run of a case timer: some timer is
// active in both, and was not restarted in between. It also returns true if neither snapshot has an active case timer.
func isSameRun(a, b *casefile.Case) bool {
	if !hasRunningTimer(a) {
		return !hasRunningTimer(b)
	}

	return slices.ContainsFunc(a.Timers, func(timer sla.Timer) bool {
		other := b.DeclaredTimer(timer.Name)
		return timer.Active && other != nil && other.Active && other.Run == timer.Run
	})
}

// loopLifetime is the longest that a loop stays in effect after its last handover. A loop is a finding that units
// passed a case back and forth. While it is in effect, further delays by those units are not reported separately.
// Without a limit, a unit could explain the loop and then shelve the case indefinitely.
var loopLifetime = calendar.Limit{N: 10, Unit: calendar.WorkingDay}

// isInLoop reports whether the delay that holder caused from arose to until is already covered by a finding that the
// case was passed back and forth. Such a delay is not reported separately.
//
// A loop covers the delay if all of these hold:
//
//   - The loop names holder's unit, or holder. A loop that names one officer hides no colleague's delay.
//   - The loop had begun when the delay started.
//   - The case made no progress between the loop's last entry and the start of the delay.
//   - The delay ended less than loopLifetime after the loop did.
func (s *search) isInLoop(holder Party, arose, until time.Time) bool {
	isHolder := func(named Party) bool {
		isColleague := named.Officer != "" && holder.Officer != "" && named.Officer != holder.Officer
		return named.Unit == holder.Unit && !isColleague
	}
	isEarlierProgress := func(e history.Entry) bool { return e.IsProgress && e.EffectiveAt().Before(arose) }
	return slices.ContainsFunc(s.loops, func(loop Finding) bool {
		isParty := slices.ContainsFunc(loop.Parties, isHolder)
		hadBegun := !arose.Before(loop.From)
		hadEnded := slices.ContainsFunc(s.Entries[loop.Seq:], isEarlierProgress)
		return isParty && hadBegun && !hadEnded && isWithin(s.Calendar, loopLifetime, loop.To, until)
	})
}

func hasRunningTimer(c *casefile.Case) bool {
	return slices.ContainsFunc(c.Timers, func(k sla.Timer) bool { return k.Active })
}
