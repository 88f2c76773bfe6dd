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

// actor returns the party that a finding should name for the action recorded in entry e. This is the officer who made
// the entry, even if the case was assigned to somebody else. For a correction, it is the officer who requested the
// correction.
//
// If no officer of this district acted, the result is the unit to which the case was assigned.
func (s *search) actor(e *history.Entry) Party {
	officer := e.Actor
	onBehalfOf := e.For
	at := e.At
	if correction := e.Correction; correction != nil {
		officer = correction.By
		onBehalfOf = correction.For
		at = s.requestOf(e).At // the officer may have changed units before a head confirmed the correction
	}

	// An officer who acts for a colleague counts as a member of the colleague's unit. A case has no assignee before it
	// is opened or after it has ended, so fall back on the unit to which e assigns the case.
	holdingUnit := cmp.Or(e.Before.Assignee.Unit, e.Assignee.Unit)
	unit := cmp.Or(
		s.UnitOfOfficer(onBehalfOf, at, holdingUnit),
		s.UnitOfOfficer(officer, at, holdingUnit),
	)
	if unit == "" { // the actor is, for example, the applicant, the engine or another district's officer
		return Party{Part: Held, Unit: holdingUnit}
	}
	return Party{Part: Held, Unit: unit, Officer: officer}
}

// requestOf returns the entry in which an officer asked a head to approve the given correction. If the correction
// needed no approval, requestOf returns the correction itself.
func (s *search) requestOf(correction *history.Entry) *history.Entry {
	return &s.Entries[cmp.Or(correction.Correction.Request, correction.Seq)-1]
}

// mergeEpisode lets a detector report a case only once. It replaces the current detector's findings (detected problems)
// with a single finding, which cites all their journal entries. A detector calls it last.
//
// If the findings all blame the same party, the result keeps the message and period of the first one added. A detector
// should therefore add its most serious finding first.
//
// If they blame different parties, none of their messages fits. The result then gets the message passed as the
// argument, and covers all their periods.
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
