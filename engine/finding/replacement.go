package finding

import (
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/procedure"
)

// replaceWithin is the time allowed between a void and the replacement, for whoever had the case voided.
var replaceWithin = calendar.Limit{N: 1, Unit: calendar.WorkingDay}

// stintsSinceReceipt is [search.stints] together with the stints of the voided cases that this one replaces.
func (s *search) stintsSinceReceipt() []stint {
	own := s.stints()
	inherited := s.inheritedStints()
	if len(inherited) == 0 {
		return own
	}

	// A receipt that is stated for the replacement adds only the time before the voided case.
	earlier := cutStints(slices.Clone(own), inherited[0].from)
	own = slices.DeleteFunc(own, func(x stint) bool { return !x.to.After(s.Case.Opened) })
	return slices.Concat(earlier, inherited, own)
}

// inheritedStints returns the stints that the opening records. Their visits have negative numbers.
func (s *search) inheritedStints() []stint {
	var all []stint
	recorded := s.Case.InheritedStints()
	for i := range recorded {
		// The stints of one visit share their start, so the first of them gives the visit its number.
		isSameVisit := func(other casefile.Stint) bool { return other.Started.Equal(recorded[i].Started) }
		inherited := s.inheritedStint(&recorded[i])
		inherited.visit = -1 - slices.IndexFunc(recorded, isSameVisit)
		all = appendStint(all, inherited)
	}
	return all
}

// inheritedStint converts a stint that the opening records. The result is zero for the time after a void that no
// officer of the district asked for.
func (s *search) inheritedStint(recorded *casefile.Stint) stint {
	// The limits are counted again, because a day may have been closed since the void. The latest of the dates applies,
	// so that counting again cannot take away time that the holder had.
	stepDue := s.dueAfter(recorded.Limit, recorded.Started, recorded.Pauses)
	publishedDue := s.dueAfter(recorded.Published, recorded.Started, recorded.Pauses)
	due := calendar.Later(calendar.Later(stepDue, publishedDue), recorded.Due)

	inherited := stint{
		debt:  owedByHolder,
		state: s.latestName(recorded.State),
		gap:   recorded.Gap,
		seq:   openingSeq,
		from:  recorded.From,
		to:    recorded.To,
		limit: allowance{started: recorded.Started, due: due, pauses: recorded.Pauses},
	}

	party := recorded.Holder
	switch {
	case recorded.Gap == casefile.Voided: // from the void to the replacement; the record names only the officer
		party.Unit = unitOfOfficer(s.Register, party.Officer, recorded.From, s.Case.Predecessor.Unit)
		if party.Unit == "" {
			return stint{}
		}
		inherited.debt = owedInGap
		// timeUsed adds up a unit's gaps of one state under their greatest allowance. Without a state of its own, this gap
		// would lend its working day to gaps for which no time is allowed.
		inherited.state = casefile.EventVoid
		inherited.limit = allowance{started: recorded.From, due: s.dueAfter(replaceWithin, recorded.From, nil)}
	case recorded.Gap != "": // no time is allowed for any other gap
		party.Role = "" // as in withGap: without a role, a vacant post does not excuse the gap
		inherited.debt = owedInGap
		inherited.limit = allowance{started: recorded.From, due: recorded.From}
	case recorded.IsOutside:
		party = casefile.Holder{}
		inherited.debt = owedByOutsideBody
	case recorded.IsAsked:
		party = recorded.Asked
		inherited.debt = owedByAskedOffice
		inherited.askers = recorded.Askers
	}

	inherited.unit = party.Unit
	inherited.role = party.Role
	inherited.officer = party.Officer
	return inherited
}

// isInherited reports whether the stint belongs to a voided case.
func (x stint) isInherited() bool { return x.visit < 0 }

// latestName returns the name of a state after the migrations of the case.
func (s *search) latestName(state string) string {
	for i := range s.Entries {
		if m := s.Entries[i].Migration; m != nil {
			state = m.States.Rename(state)
		}
	}
	return state
}

// dueAfter returns when a limit is due, or zero if there is no limit or the calendar cannot tell.
func (s *search) dueAfter(limit calendar.Limit, from time.Time, pauses []calendar.Pause) time.Time {
	if limit == (calendar.Limit{}) {
		return time.Time{}
	}

	due, _, err := s.Calendar.Due(limit, from, pauses)
	if err != nil {
		return time.Time{}
	}
	return due
}

// backlogEnd returns when a backlog case was first entered, even if that entry was voided. It is zero for other cases.
func (s *search) backlogEnd() time.Time {
	inherited := s.Case.InheritedStints()
	switch {
	case len(inherited) > 0 && (s.isBacklog() || s.precedesAdoption(s.Case.Predecessor.Receipt)):
		return inherited[0].From
	case s.isBacklog():
		return s.Case.Opened
	}
	return time.Time{}
}

// ranOutInVoidedCase reports whether a due date passed before the void, in a case that was late by its own clock. That
// case has the findings, with their evidence and answers, so the replacement does not repeat them.
func (s *search) ranOutInVoidedCase(due time.Time) bool {
	voided := &s.Case.Predecessor
	wasLate := !voided.Due.IsZero() && voided.Due.Before(voided.Ended)
	return len(voided.Stints) > 0 && wasLate && due.Before(voided.Ended)
}

// delayBeforeVoid returns who is responsible for a limit that had already ended late when the voided case handed its
// clock on. No entry of the replacement records such a limit as overdue.
func (s *search) delayBeforeVoid() (d delay, isLate bool) {
	if len(s.Case.InheritedStints()) == 0 {
		return delay{}, false
	}

	voidedAt := s.Case.Predecessor.Ended
	for _, clock := range s.Case.Clocks {
		for _, limit := range pastAndCurrentLimits(clock) {
			stoppedLate := !limit.Due.IsZero() && limit.Stopped.After(limit.Due)
			if stoppedLate && !limit.Stopped.After(voidedAt) {
				return s.delayOfRun(&limit, limit.Due), true
			}
		}
	}
	return delay{}, false
}

// pastAndCurrentLimits returns a timer for each past limit of a clock, followed by the clock itself.
func pastAndCurrentLimits(clock casefile.Timer) []casefile.Timer {
	var limits []casefile.Timer
	for _, past := range clock.Past {
		limit := casefile.Timer{Started: past.Started, Stopped: past.Stopped, Pauses: past.Pauses, Due: past.Due}
		limits = append(limits, limit)
	}
	return append(limits, clock)
}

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

// owedApologyBeforeVoid is [search.owedApology] for a deadline that passed before the case was opened. Nobody owed
// one unless a voided case had the same due date.
func (s *search) owedApologyBeforeVoid(clock *casefile.Timer, deadline time.Time) (Party, bool) {
	run := s.inheritedRun(clock)
	hadSameDue := run != nil && run.Limit == clock.Limit && run.Started.Equal(clock.Started)
	if !hadSameDue || s.ranOutInVoidedCase(clock.Due) {
		return Party{}, false
	}

	// A zero deadline means that no apology is owed. Between the void and the opening, there was no case in which to
	// apologise.
	if deadline.IsZero() || deadline.After(s.Case.Predecessor.Ended) {
		return Party{}, false
	}

	// As in owedApology, the apology falls to whoever could have made it for longest on the last day. The voided case's
	// journal is not at hand, so its stints must show who that was. A state that this case's version lacks cannot show it.
	able := slices.DeleteFunc(s.inheritedStints(), func(x stint) bool {
		state := s.Machine.State(x.state)
		return x.debt != owedByHolder || state == nil || !offers(state, procedure.Apology)
	})
	day := s.Calendar.DateOf(deadline.Add(-calendar.Tick))
	steps := s.timeUsed(able, s.Calendar.Midnight(day), deadline, nil)
	if len(steps) == 0 {
		return Party{}, false
	}
	return longestUnit(steps).party(), true
}
