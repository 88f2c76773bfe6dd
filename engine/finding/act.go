package finding

import (
	"cmp"
	"slices"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/history"
	"github.com/motcua/motcua/engine/journal"
	"github.com/motcua/motcua/engine/sla"
)

// actor returns who answers for what an entry does (law 4): the officer who made it, or who asked for the correction
// that it carries out. If no officer of the district did, it is the unit that had the case.
func (s *search) actor(e *history.Entry) Party {
	officer := e.Actor
	onBehalfOf := e.For
	at := e.At
	if correction := e.Correction; correction != nil {
		officer = correction.By
		onBehalfOf = correction.For
		at = s.requestOf(e).At // the officer may have changed units by the time that a head confirms it
	}

	// An officer who acts for a colleague does so in that colleague's unit. A case has no holder before its opening or
	// after its end, and the unit that gets it with the entry then stands in.
	holdingUnit := cmp.Or(e.Before.Assignee.Unit, e.Assignee.Unit)
	unit := cmp.Or(
		s.UnitOfOfficer(onBehalfOf, at, holdingUnit),
		s.UnitOfOfficer(officer, at, holdingUnit),
	)
	if unit == "" { // as for an act of the applicant, of the engine or of another district's officer
		return Party{Part: Held, Unit: holdingUnit}
	}
	return Party{Part: Held, Unit: unit, Officer: officer}
}

// requestOf returns the entry that asked for a correction. That is the correction itself if it needed no request.
func (s *search) requestOf(correction *history.Entry) *history.Entry {
	return &s.Entries[cmp.Or(correction.Correction.Request, correction.Seq)-1]
}

// mergeEpisode replaces the findings of the current indicator by one that cites all their entries. It states the
// condition of the first, so a detector looks for the gravest condition first. If the findings name different parties,
// that sentence would blame one for the acts of all. The result then covers the whole period, and its condition is the
// argument shared.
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

// partyAtFault returns who made the mistake that an entry corrects.
func partyAtFault(e *history.Entry) Party {
	assignee := e.AtFault()
	return Party{Part: Held, Unit: assignee.Unit, Officer: assignee.Officer}
}

// timersStoppedBy returns the deadlines that an entry stops or pauses, as they were before it.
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

// lastAssignee returns the last holder who owed work on an earlier case.
func lastAssignee(earlier *journal.Predecessor) []Party {
	return []Party{{Part: Held, Unit: earlier.Unit, Officer: earlier.Officer}}
}
