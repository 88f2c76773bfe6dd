package procedure

import "slices"

// IsDueDate reports whether the office must finish a case by the date in the named field. A date on which a period or a
// step ends, or from which a limit is counted back, is no due date: it may be a fact of the application.
func (m *Machine) IsDueDate(field string) bool {
	return slices.ContainsFunc(m.Timers, func(t *Timer) bool { return !t.IsPeriod && t.Within.endsOn(field) })
}

// IsDeadline reports whether the named date field looks ahead: it is a due date, a step ends on it, or it is entered
// with an apology for a delay or with a suspension.
func (m *Machine) IsDeadline(field string) bool {
	looksAhead := func(t *Transition) bool { return (t.Suspends != nil || t.MayIssue(Apology)) && t.AcceptsInput(field) }
	return m.IsDueDate(field) || slices.ContainsFunc(m.States, func(s *State) bool {
		return s.Within.endsOn(field) || slices.ContainsFunc(s.Transitions, looksAhead)
	})
}

func (b Budget) endsOn(field string) bool {
	return slices.ContainsFunc(b.Limits, func(l GuardedLimit) bool { return l.Limit.Until == field && l.Limit.Lead.N == 0 })
}
