package procedure

import "slices"

// Repeats reports whether the engine makes the transition after every period, as in "after: every 7 days".
func (m *Transition) Repeats() bool { return m.triggeredBy(TriggerEvery) }

// IsTimedStay reports whether the engine makes the transition after a time in the state, which the case does not leave.
func (m *Transition) IsTimedStay() bool {
	leaves := func(b Branch) bool { return !b.Stays() }
	return m.triggeredBy(TriggerLimit, TriggerEvery) && !slices.ContainsFunc(m.Branches, leaves)
}

// OnlyReminds reports whether transition is a timed stay that starts no timer, and issues at most a notice. Only such a
// transition may repeat.
func (m *Machine) OnlyReminds(transition *Transition) bool {
	if !transition.IsTimedStay() {
		return false
	}

	isOtherPaper := func(issued IssuedDocument) bool { return issued != Notice }
	issuesOther := func(b Branch) bool { return slices.ContainsFunc(b.Issues, isOtherPaper) }
	isStarted := func(k *Timer) bool { return k.isStartedBy(transition) || k.isRestartedBy(transition) }
	return !slices.ContainsFunc(transition.Issues, isOtherPaper) &&
		!slices.ContainsFunc(transition.Branches, issuesOther) &&
		!slices.ContainsFunc(m.Timers, isStarted)
}
