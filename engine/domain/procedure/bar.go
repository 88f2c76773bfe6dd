package procedure

import (
	"slices"

	"github.com/motcua/motcua/engine/calendar"
)

// IsBarred reports whether the procedure forbids an officer to take a case on from state until a period expires, as
// when a permit cannot be granted while the neighbours may object. That is so if no way towards the result is open
// under facts, but one would be if the named periods had expired. A period is a timer with [Timer.IsPeriod].
func (m *Machine) IsBarred(state *State, facts Facts, periods []string) bool {
	return state.Works() && !m.mayGoOn(state, facts) && m.mayGoOn(state, afterPeriods{facts, periods})
}

// mayGoOn reports whether facts leave a way open from state towards the result. A condition that cannot be evaluated
// closes no way, because it reads a value that the command would supply.
func (m *Machine) mayGoOn(state *State, facts Facts) bool {
	return slices.ContainsFunc(state.Transitions, func(t *Transition) bool {
		if t.Automatic() && (t.After.Kind != TriggerExpiryOf || !m.IsPeriod(t.After.Timer) || !facts.Expired(t.After.Timer)) {
			return false
		}
		if holds, err := t.When.Eval(facts); err == nil && !holds {
			return false
		}

		for i := range t.Branches {
			holds, err := t.Branches[i].When.Eval(facts)
			if (holds || err != nil) && m.leavesForGood(state, t, &t.Branches[i]) {
				return true
			}
			if holds {
				break
			}
		}
		return false
	})
}

// leavesForGood reports whether branch b of t is onward, and is not a detour that must come back to the state from.
func (m *Machine) leavesForGood(from *State, t *Transition, b *Branch) bool {
	if !m.IsOnward(from, t, b) {
		return false
	}
	return !m.LeadsToResult(from.Name) || m.leadsToResult(m.State(b.To), map[string]bool{from.Name: true})
}

// afterPeriods supposes that some periods of a case have expired.
type afterPeriods struct {
	Facts
	periods []string
}

func (f afterPeriods) Expired(timer string) bool {
	return slices.Contains(f.periods, timer) || f.Facts.Expired(timer)
}

// barringPeriod returns a period that would bar a case with no values in state, or "" if there is none. It ignores a
// period that some waiting state already waits for.
func (m *Machine) barringPeriod(state *State) string {
	var periods []string
	for _, timer := range m.Timers {
		if timer.IsPeriod {
			periods = append(periods, timer.Name)
		}
	}

	for i, period := range periods {
		others := afterPeriods{noFacts{}, slices.Concat(periods[:i], periods[i+1:])}
		if !m.waitsForExpiryOf(period) && m.IsBarred(state, others, periods) {
			return period
		}
	}
	return ""
}

func (m *Machine) waitsForExpiryOf(timer string) bool {
	followsExpiry := func(t *Transition) bool {
		return t.Automatic() && t.After.Kind == TriggerExpiryOf && t.After.Timer == timer
	}
	return slices.ContainsFunc(m.States, func(s *State) bool {
		return s.WaitsFor != "" && slices.ContainsFunc(s.Transitions, followsExpiry)
	})
}

// noFacts describes a case that has no values and no past.
type noFacts struct{}

func (noFacts) Has(string) bool                      { return false }
func (noFacts) Value(string) Value                   { return Value{} }
func (noFacts) Visits(string) int64                  { return 1 }
func (noFacts) Count(string) int64                   { return 0 }
func (noFacts) Child(string) (string, Outcome)       { return "", "" }
func (noFacts) Outcomes() []Outcome                  { return nil }
func (noFacts) Overdue(string) bool                  { return false }
func (noFacts) Expired(string) bool                  { return false }
func (noFacts) Classes() []string                    { return nil }
func (noFacts) Received() calendar.Date              { return 0 }
func (noFacts) DaysOver(string) int64                { return 0 }
func (noFacts) DistrictCalendar() *calendar.Calendar { return nil }
