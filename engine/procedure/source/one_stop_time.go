package source

import (
	"cmp"
	"slices"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/sla"
)

// This file is the part of [oneStop] that shares the total among the rows. A table has one column of times for each
// class of districts that it treats differently, and one for all others. Each column is shared on its own.

// has reports whether a class has a time of its own.
func (t timesByClass) has(class string) bool {
	_, ok := t[class]
	return ok
}

// hasClass reports whether any class has a time of its own.
func (t timesByClass) hasClass() bool {
	return len(t) > 1 || (len(t) == 1 && !t.has(anyClass))
}

// in returns the time that applies in a class.
func (t timesByClass) in(class string) procedure.BudgetDef {
	if t.has(class) {
		return t[class]
	}
	return t[anyClass]
}

// columns returns the classes that have a time of their own in the total or in a step, in the order of their
// declaration, and then [anyClass].
func (s *shortForm) columns() []string {
	var columns []string
	for _, class := range s.def.Classes {
		isInStep := func(row step) bool { return row.times.has(class.Name) }
		if s.total.has(class.Name) || slices.ContainsFunc(s.steps, isInStep) {
			columns = append(columns, class.Name)
		}
	}
	return append(columns, anyClass)
}

// budgetOf returns the times as one list of limits, in which the first column that applies to a case wins.
func (s *shortForm) budgetOf(times timesByClass) procedure.BudgetDef {
	usual := times[anyClass]
	// A list of limits must end with one for all other districts. There is none if the step has no time, gives a
	// reason, or has an "as NAME" that shareTotal has left.
	if len(usual.Limits) == 0 {
		return usual
	}

	// If one class differs, even those with the usual time get an item. A district of both would otherwise get its
	// total from one column and a step from another.
	columns := s.columns()
	differs := func(class string) bool { return !slices.Equal(times.in(class).Limits, usual.Limits) }
	if !slices.ContainsFunc(columns, differs) {
		return usual
	}

	var limits []procedure.LimitDef
	for _, class := range columns[:len(columns)-1] { // the last column is anyClass
		for _, item := range times.in(class).Limits {
			guard := "'" + class + "' in classes"
			if item.When != "" {
				guard += " && (" + item.When + ")"
			}
			limits = append(limits, procedure.LimitDef{When: guard, Limit: item.Limit})
		}
	}
	return procedure.BudgetDef{Limits: append(limits, usual.Limits...)}
}

// countRowTimes applies [shortForm.shareTotal] to each column. It ends with [anyClass], because the other columns read
// that one as it is written.
func (s *shortForm) countRowTimes() {
	for _, class := range s.columns() {
		s.shareTotal(class)
	}
}

// shareTotal turns the time of each counted row of work in one column, if it is a single amount, into a share of the
// total. Rows that share one time divide it equally, and a counted row without a time gets the rest of the total.
func (s *shortForm) shareTotal(class string) {
	minutes := map[string]int64{} // that each row states itself
	sharers := map[string]int64{} // the number of rows that use the time of each row
	var sum int64
	for _, row := range s.steps {
		if row.pauses { // its time is not part of the total
			continue
		}

		// A wait that the total counts uses up a part of it, but must keep its length. So it adds to the sum and gets
		// no entry in minutes. One that has no length of its own is treated like any other row.
		within := row.times.in(class)
		if row.isWait() && len(within.Limits) > 0 {
			sum += waitMinutes(within, s.total.in(class))
			continue
		}

		own := rowMinutes(within)
		minutes[row.state.Name] = own
		sum += own
		sharers[cmp.Or(within.As, row.state.Name)]++
	}

	for _, row := range s.steps {
		// The legal timer is paused in such a row and has stopped at the hand-over, so neither shares in the total.
		if row.pauses || row.state.Name == collectState {
			continue
		}

		within := row.times.in(class)
		timeOf := cmp.Or(within.As, row.state.Name)
		isStated := within.As != "" || len(within.Limits) > 0 || !within.Reason.IsZero()
		// "as legal" asks for the time of the total itself, and so counts like a row without a time.
		switch {
		case minutes[timeOf] > 0:
			// The division must not leave a row with no time at all.
			share := calendar.Limit{N: max(minutes[timeOf]/sharers[timeOf], 1), Unit: calendar.WorkingMinute}
			row.times[class] = budgetOfLimit(sla.Limit{Limit: share, Of: sum})
		case timeOf == legalTimer || !isStated:
			row.times[class] = budgetOfLimit(sla.Limit{IsRest: true})
		default:
			// Any other time stays as it is written, such as the length of a wait, which must not shrink, a reason, or
			// a list of guarded limits. An "as" with an unknown name is left for the compiler to report.
		}
	}
}

// waitMinutes returns the office minutes that a counted wait adds to the sum of the rows. Under a total in working
// time, five of seven calendar days count, because the total does not run at weekends.
func waitMinutes(wait, total procedure.BudgetDef) int64 {
	if isWorkingTime(total) && !isWorkingTime(wait) {
		return rowMinutes(wait) * 5 / 7
	}
	return rowMinutes(wait)
}

// addTimes returns the time of two rows together. A row whose time is not a single amount adds none.
func addTimes(a, b procedure.BudgetDef) procedure.BudgetDef {
	minutesA := rowMinutes(a)
	minutesB := rowMinutes(b)
	if minutesB == 0 {
		return a
	}
	if minutesA == 0 {
		return b
	}

	// Amounts of different units, and "same day", can be added only as office minutes.
	sum := a.Limits[0].Limit
	next := b.Limits[0].Limit
	if sum.Unit != next.Unit || sum.Unit == calendar.SameDay {
		return procedure.Within(minutesA+minutesB, calendar.WorkingMinute)
	}
	sum.N += next.N
	return budgetOfLimit(sum)
}

// rowMinutes returns the office minutes of a row. It is 0 unless the row has one limit that is an amount of time.
func rowMinutes(a procedure.BudgetDef) int64 {
	if len(a.Limits) != 1 {
		return 0
	}
	return a.Limits[0].Limit.OfficeMinutes()
}
