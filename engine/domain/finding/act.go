package finding

import (
	"slices"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/history"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/sla"
	"github.com/motcua/motcua/engine/i18n"
)

// actor returns the party that a finding should name for the action in e; see [history.History.ActorOf].
func (s *search) actor(e *history.Entry) Party {
	unit, officer := s.ActorOf(e)
	return Party{Part: Held, Unit: unit, Officer: officer}
}

// mergeEpisode lets a detector report a case only once. It replaces the current detector's findings with a single
// finding, which cites all their journal entries. A detector calls it last.
//
// If the findings all blame the same party, the result keeps the message and period of the first one added. A detector
// should therefore add its most serious finding first.
//
// If they blame different parties, none of their messages fits. The result then gets shared as its message, and covers
// all their periods.
func (s *search) mergeEpisode(shared i18n.Text) {
	parts := s.found[s.first:]
	if len(parts) < 2 {
		return
	}
	gravest := parts[0]

	slices.SortStableFunc(parts, func(a, b Finding) int { return a.At.Compare(b.At) })
	whole := Finding{Condition: shared, Since: parts[0].Since}
	for _, part := range parts {
		whole.At = part.At
		whole.From = calendar.Earliest(whole.From, part.From)
		whole.To = calendar.Later(whole.To, part.To)
		whole.Evidence = append(whole.Evidence, part.Evidence...)
		if !slices.Contains(whole.Parties, part.Parties[0]) {
			whole.Parties = append(whole.Parties, part.Parties[0])
		}
	}

	s.found = s.found[:s.first]
	if len(whole.Parties) > 1 {
		s.add(whole.At, whole)
		return
	}

	gravest.Evidence = whole.Evidence
	gravest.Since = whole.Since
	s.add(whole.At, gravest)
}

// partyAtFault returns the unit and officer who made a mistake, given the entry that corrects it. For example, if e
// corrects the time of receipt, the result is the officer who entered the application late.
func partyAtFault(e *history.Entry) Party {
	assignee := e.AtFault()
	return Party{Part: Held, Unit: assignee.Unit, Officer: assignee.Officer}
}

// timersStoppedBy returns the case's deadline timers that entry e stops or pauses, as they were just before e. It omits
// the timer of the current step, and any timer that only measures time without setting a deadline.
func timersStoppedBy(e *history.Entry) (timers []*sla.Timer) {
	for i := range e.TimerChanges {
		change := &e.TimerChanges[i]
		timer := e.Before.DeclaredTimer(change.Timer)
		isDeadline := timer != nil && !e.Machine.IsPeriod(timer.Name)
		if isDeadline && (change.Kind == sla.Pause || change.Kind == sla.Stop) {
			timers = append(timers, timer)
		}
	}
	return timers
}

// lastAssignee returns the unit and officer that last had work to do on an earlier case, such as a voided case that the
// current case replaces.
func lastAssignee(earlier *journal.Predecessor) []Party {
	return []Party{{Part: Held, Unit: earlier.Unit, Officer: earlier.Officer}}
}
