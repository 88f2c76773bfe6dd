package procedure

import "slices"

// IsDueDate reports whether a timer, or the time limit of a step, can run until the date in the named field.
func (m *Machine) IsDueDate(field string) bool {
	endsThen := func(limit GuardedLimit) bool { return limit.Limit.Until == field }
	return slices.ContainsFunc(m.Timers, func(t *Timer) bool { return slices.ContainsFunc(t.Within.Limits, endsThen) }) ||
		slices.ContainsFunc(m.States, func(s *State) bool { return slices.ContainsFunc(s.Within.Limits, endsThen) })
}

// IsDeadline reports whether the named date field looks ahead: it is a due date, or it is entered with an apology for a
// delay or with a suspension.
func (m *Machine) IsDeadline(field string) bool {
	looksAhead := func(t *Transition) bool { return (t.Suspends != nil || t.MayIssue(Apology)) && t.AcceptsInput(field) }
	return m.IsDueDate(field) ||
		slices.ContainsFunc(m.States, func(s *State) bool { return slices.ContainsFunc(s.Transitions, looksAhead) })
}
