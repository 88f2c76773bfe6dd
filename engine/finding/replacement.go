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
		x := s.inheritedStint(&recorded[i])
		x.visit = -1 - slices.IndexFunc(recorded, func(r casefile.Stint) bool { return r.Started.Equal(recorded[i].Started) })
		all = appendStint(all, x)
	}
	return all
}

func (s *search) inheritedStint(r *casefile.Stint) stint {
	x := stint{debt: owedByHolder, state: s.latestName(r.State), gap: r.Gap, seq: 1, from: r.From, to: r.To}
	// The limits are counted again, because a day may have been closed since the void.
	due := calendar.Later(s.dueAfter(r.Limit, r.Started, r.Pauses), s.dueAfter(r.Published, r.Started, r.Pauses))
	x.limit = allowance{started: r.Started, due: calendar.Later(due, r.Due), pauses: r.Pauses}
	party := r.Holder
	switch {
	case r.Gap == casefile.Voided:
		party.Unit = unitOfOfficer(s.Register, party.Officer, r.From, s.Case.Predecessor.Unit)
		if party.Unit == "" {
			return stint{}
		}
		x.debt = owedInGap
		x.state = casefile.EventVoid // keeps its allowance from the other gaps
		x.limit = allowance{started: r.From, due: s.dueAfter(replaceWithin, r.From, nil)}
	case r.Gap != "":
		party.Role = ""
		x.debt = owedInGap
		x.limit = allowance{started: r.From, due: r.From}
	case r.IsOutside:
		party = casefile.Holder{}
		x.debt = owedByOutsideBody
	case r.IsAsked:
		party = r.Asked
		x.debt = owedByAskedOffice
		x.askers = r.Askers
	}
	x.unit = party.Unit
	x.role = party.Role
	x.officer = party.Officer
	return x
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
func (s *search) dueAfter(l calendar.Limit, from time.Time, pauses []calendar.Pause) time.Time {
	if l == (calendar.Limit{}) {
		return time.Time{}
	}
	due, _, err := s.Calendar.Due(l, from, pauses)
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
	p := &s.Case.Predecessor
	return len(p.Stints) > 0 && due.Before(p.Ended) && !p.Due.IsZero() && p.Due.Before(p.Ended)
}

// delayBeforeVoid returns who is responsible for a limit that had already ended late when the voided case handed its
// clock on. No entry of the replacement records such a limit as overdue.
func (s *search) delayBeforeVoid() (d delay, isLate bool) {
	if len(s.Case.InheritedStints()) == 0 {
		return delay{}, false
	}
	for _, clock := range s.Case.Clocks {
		var limits []casefile.Timer
		for _, past := range clock.Past {
			limits = append(limits, casefile.Timer{Started: past.Started, Stopped: past.Stopped, Pauses: past.Pauses, Due: past.Due})
		}
		for _, t := range append(limits, clock) {
			if !t.Due.IsZero() && t.Stopped.After(t.Due) && !t.Stopped.After(s.Case.Predecessor.Ended) {
				return s.delayOfRun(&t, t.Due), true
			}
		}
	}
	return delay{}, false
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
func (s *search) owedApologyBeforeVoid(t *casefile.Timer, by time.Time) (Party, bool) {
	run := s.inheritedRun(t)
	if run == nil || run.Limit != t.Limit || !run.Started.Equal(t.Started) || s.ranOutInVoidedCase(t.Due) {
		return Party{}, false
	}
	if by.IsZero() || by.After(s.Case.Predecessor.Ended) {
		return Party{}, false
	}
	able := slices.DeleteFunc(s.inheritedStints(), func(x stint) bool {
		state := s.Machine.State(x.state)
		return x.debt != owedByHolder || state == nil || !offers(state, procedure.Apology)
	})
	day := s.Calendar.DateOf(by.Add(-calendar.Tick))
	steps := s.timeUsed(able, s.Calendar.Midnight(day), by, nil)
	if len(steps) == 0 {
		return Party{}, false
	}
	return longestUnit(steps).party(), true
}
