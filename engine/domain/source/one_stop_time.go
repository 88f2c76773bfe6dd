package source

import (
	"cmp"
	"slices"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/domain/sla"
)

// This file holds the parts of the [oneStop] template that divide the total time for a case among the steps.
//
// A procedure can give different times to classes of districts, such as remote districts. The times for one class are
// called a "column", as in the official tables, and one more column covers all other districts. Each column is divided
// separately.

// has reports whether t sets a time specifically for the given class of districts.
func (t timesByClass) has(class string) bool {
	_, ok := t[class]
	return ok
}

// hasClass reports whether t sets a time for any class of districts, apart from the default time.
func (t timesByClass) hasClass() bool {
	return len(t) > 1 || (len(t) == 1 && !t.has(anyClass))
}

// in returns the time for the given class of districts, or the default time if the class has none of its own.
func (t timesByClass) in(class string) procedure.BudgetDef {
	if t.has(class) {
		return t[class]
	}
	return t[anyClass]
}

// columns returns the names of the district classes (such as remote districts) for which the file gives special time
// limits, either for the whole case or for a step. The names are in order of declaration. The last element is always
// [anyClass], which stands for all other districts.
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

// budgetOf combines the time limits for different classes of districts into one list of conditional limits. A case gets
// the first limit whose condition it meets. For example, the result can mean "10 days in a remote district, otherwise 5
// days". If no class differs from the default, the result is just the default.
func (s *shortForm) budgetOf(times timesByClass) procedure.BudgetDef {
	usual := times[anyClass]
	// The list must end with a default limit. There is none if the step states no time, gives a reason for having no
	// limit, or just refers to another limit by name.
	if len(usual.Limits) == 0 {
		return usual
	}

	// A district can be in two classes, and the first that matches must supply all of its limits. So if any class
	// differs from the default, list every class that has limits anywhere in the file, even one that uses the default
	// here.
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

// countRowTimes converts each step's time limit into a share of the case's total time, such as "8 of 40 working hours".
// It does so separately for each class of districts that has its own limits, such as remote districts. The default
// limits ([anyClass]) are converted last, because the other classes need their original values as a fallback.
func (s *shortForm) countRowTimes() {
	for _, class := range s.columns() {
		s.shareTotal(class)
	}
}

// shareTotal rewrites the steps' time limits as shares of the case's total time, for one class of districts (such as
// remote districts). For example, two steps of 8 and 32 working hours get "8 of 40" and "32 of 40" working hours. If a
// case has only 20 hours in total, these steps then get 4 and 16.
//
// A step can say "within: as STEP" to share another step's time, which is then divided equally. A step without a time
// limit gets the rest of the total. Waits of a fixed length, and steps that pause the case's timer, must not shrink and
// are left unchanged.
func (s *shortForm) shareTotal(class string) {
	minutes := map[string]int64{} // the time that each step states, by step name
	sharers := map[string]int64{} // how many steps use that time, by step name
	var sum int64
	for _, row := range s.steps {
		if row.pauses { // its time is not part of the total
			continue
		}

		// A wait of fixed length uses up part of the total, but must not shrink. Add it to the sum without giving it a
		// share.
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
		// These steps get no share, because the case's timer is paused or has stopped in them.
		if row.pauses || row.state.Name == collectState {
			continue
		}

		within := row.times.in(class)
		timeOf := cmp.Or(within.As, row.state.Name)
		isStated := within.As != "" || len(within.Limits) > 0 || !within.Reason.IsZero()
		// timeOf names the step whose time this step uses, normally the step itself. If the file says "within: as
		// legal", timeOf names the timer for the whole case instead, and the step gets the rest of the total.
		switch {
		case minutes[timeOf] > 0:
			// Give the step at least one minute, even if the division rounds down to zero.
			share := calendar.Limit{N: max(minutes[timeOf]/sharers[timeOf], 1), Unit: calendar.WorkingMinute}
			row.times[class] = budgetOfLimit(sla.Limit{Limit: share, Of: sum})
		case timeOf == legalTimer || !isStated:
			row.times[class] = budgetOfLimit(sla.Limit{IsRest: true})
		default:
			// Leave any other time as written, such as the length of a wait, a reason, or a list of conditional limits.
			// The compiler reports an "as" with an unknown name.
		}
	}
}

// waitMinutes returns how much of a case's total time limit is used up by a waiting step. The result is in working
// minutes, at 8 hours a day.
//
// A limit in working days does not run at weekends, but a wait in calendar days does. In that combination only five
// days in seven count, so a wait of 7 days uses 5 working days, or 2400 minutes.
func waitMinutes(wait, total procedure.BudgetDef) int64 {
	if isWorkingTime(total) && !isWorkingTime(wait) {
		return rowMinutes(wait) * 5 / 7
	}
	return rowMinutes(wait)
}

// addTimes returns the sum of the time limits of two steps. For example, 2 days and 3 days give 5 days. A limit that is
// not a single amount of time, such as "rest of the total", adds nothing. If neither limit is a single amount, addTimes
// returns the first.
func addTimes(a, b procedure.BudgetDef) procedure.BudgetDef {
	minutesA := rowMinutes(a)
	minutesB := rowMinutes(b)
	if minutesB == 0 {
		return a
	}
	if minutesA == 0 {
		return b
	}

	// Convert to working minutes if the units differ or are "same day", because such amounts cannot be added directly.
	sum := a.Limits[0].Limit
	next := b.Limits[0].Limit
	if sum.Unit != next.Unit || sum.Unit == calendar.SameDay {
		return procedure.Within(minutesA+minutesB, calendar.WorkingMinute)
	}
	sum.N += next.N
	return budgetOfLimit(sum)
}

// rowMinutes converts a step's time limit to working minutes, counting every day as 8 hours. It returns 0 unless the
// limit is a single amount of time.
func rowMinutes(a procedure.BudgetDef) int64 {
	if len(a.Limits) != 1 {
		return 0
	}
	return a.Limits[0].Limit.OfficeMinutes()
}
