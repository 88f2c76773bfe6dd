package annex

import (
	"cmp"
	"slices"
	"strings"
)

// sum adds up the time limits of the steps in rows, in minutes, counting a day as 8 hours. A table can have a time
// column for each class of districts, such as remote districts, and the class parameter selects the column. Steps that
// are marked "not counted" add nothing.
func sum(rows []*entry, class string) (minutes int64) {
	var running runningSum
	for _, e := range rows {
		running.add(e, class)
	}
	return running.minutes()
}

// runningSum adds up the time limits of steps as their rows are added in order. A step may be followed by alternative
// rows, which can replace it. Only the longest limit in such a group counts.
type runningSum struct {
	earlier int64 // the sum in minutes of the steps before the current step
	longest int64 // the longest limit in minutes among the current step and its alternatives
}

func (s *runningSum) add(e *entry, class string) {
	if e.Kind == KindStep {
		s.earlier += s.longest
		s.longest = 0
	}
	if e.isWork() {
		s.longest = max(s.longest, e.limitIn(class).counted)
	}
}

func (s *runningSum) minutes() int64 { return s.earlier + s.longest }

// statement is a duration that may be a procedure's total time limit, together with the row that states it.
type statement struct {
	row    *entry
	amount amount
}

// statedTotals returns every duration that could be the procedure's total time limit, with the most likely first. It
// searches these places in order:
//
//   - the table's total rows, from the bottom up
//   - the title
//   - any rows that mention time and come before the first step
//   - the titles of the sections that contain the table, innermost first
func (t *table) statedTotals() (stated []statement) {
	rows := filter(t.rows, func(e *entry) bool { return e.Kind == KindTotal })
	slices.Reverse(rows)
	if t.hasTitle() { // otherwise t.title is the first step, whose time is not a total
		rows = append(rows, t.title)
	}

	first, _ := t.stepSpan()
	// Among the rows above the first step, skip tasks, whose time is not a total. Also skip total rows, which are
	// already listed.
	speaksOfTime := func(e *entry) bool { return !e.isWork() && e.Kind != KindTotal && timeWords().MatchString(e.duty) }
	rows = append(rows, filter(t.rows[:first], speaksOfTime)...)
	for _, parent := range slices.Backward(t.parents) {
		rows = append(rows, parent)
	}

	for _, e := range rows {
		for _, found := range e.statedAmounts() {
			stated = append(stated, statement{row: e, amount: found})
		}
	}
	return stated
}

// statedAmounts returns the durations in the row that could be a procedure's total time limit. It uses the row's time
// cell if that cell has a duration, and otherwise searches all the row's text.
func (e *entry) statedAmounts() []amount {
	if e.time() != "" {
		if amounts := totalsIn(e.time(), cmp.Or(e.heading.units[ordinary], days)); len(amounts) > 0 {
			return amounts
		}
	}

	// Ignore a title unless it mentions time or has brackets, because a duration may just be part of the procedure's
	// name.
	if e.Kind == KindTitle && !timeWords().MatchString(e.duty) && !strings.Contains(e.duty, "(") {
		return nil
	}
	return totalsIn(strings.Join(e.filled(), "; "), "")
}

// matching returns the candidate totals that last exactly the given number of minutes.
func matching(stated []statement, minutes int64) []statement {
	return filter(stated, func(s statement) bool { return s.amount.minutes() == minutes })
}

// balance compares the sum of a table's step time limits with the total that the table states. A table has one balance
// for its default limits, and one for each class of districts (such as remote districts) that has its own limits.
type balance struct {
	class  string
	steps  amount // the sum of the steps
	stated amount // the stated total, or zero if there is none
}

func (b balance) isRight() bool { return !b.stated.isZero() && b.stated.minutes() == b.steps.minutes() }

// binding returns the total time limit that the imported procedure gets: the stated total, or the sum of the steps if
// no total is stated.
func (b balance) binding() amount { return cmp.Or(b.stated, b.steps) }

// balances compares the sum of the table's step time limits with the stated total. The first comparison is for the
// default limits. One more follows for each class of districts, such as remote districts, that has its own limits.
//
// The method also returns the row that states the total, or the title row if no total is stated.
func (t *table) balances() (*entry, []balance) {
	total := t.total()
	balances := []balance{{class: ordinary, steps: t.sumAs(total.amount, ordinary), stated: total.amount}}

	heading := t.steps()[0].heading
	if heading == nil { // the user marked a step above the first heading, so there are no columns for classes
		return total.row, balances
	}
	for _, class := range heading.classes() {
		cell := total.row.times[class]
		// A bare number takes its unit from the column heading, or else from the default total. The last resort is
		// days.
		stated := firstAmount(cell, cmp.Or(heading.units[class], total.amount.unit, days)).inOfficeHours()

		// Include the class if the table states a total for it. Also include it if its steps add up to a non-zero sum
		// that differs from the default sum, unless its total is written as 0.
		minutes := sum(t.rows, class)
		stepsDiffer := minutes != 0 && minutes != sum(t.rows, ordinary)
		if !stated.isZero() || (stepsDiffer && !zeroTime().MatchString(cell)) {
			balances = append(balances, balance{class: class, steps: t.sumAs(total.amount, class), stated: stated})
		}
	}
	return total.row, balances
}

// total returns the procedure's stated total time limit and the row that states it. If the table has several
// candidates, the method prefers a candidate that equals the sum of the steps. If there is no candidate, it returns the
// title row with a zero amount.
func (t *table) total() statement {
	stated := t.statedTotals()
	if right := matching(stated, sum(t.rows, ordinary)); len(right) > 0 {
		stated = right
	}
	if len(stated) == 0 {
		return statement{row: t.title}
	}

	// The total row may omit "làm việc" (working), although another row gives the same total in working time.
	total := stated[0]
	saysWorking := func(s statement) bool { return s.amount.isWorking() && s.amount.minutes() == total.amount.minutes() }
	if slices.ContainsFunc(stated, saysWorking) {
		total.amount = total.amount.inWorkingTime()
	}
	total.amount = total.amount.inOfficeHours()
	return total
}

// sumAs returns the sum of the table's step time limits, in units that are easy to compare with the given total. For
// example, 960 minutes become "2 days" (of 8 hours) if the total is in days, and "16 hours" if it is in hours. If the
// total is zero, the steps' own units are used.
//
// The class parameter selects a column of limits, such as the one for remote districts. The result is zero if no step
// has a limit that counts towards the total.
func (t *table) sumAs(total amount, class string) amount {
	minutes := sum(t.rows, class)
	if minutes == 0 {
		return amount{}
	}

	models := []amount{total}
	if total.isZero() {
		models = nil
		for _, step := range t.steps() {
			models = append(models, step.limitIn(class).amount)
		}
	}
	isInDays := func(a amount) bool { return !a.isZero() && !a.isInHours() }
	inHours := !slices.ContainsFunc(models, isInDays)
	return amountOfMinutes(minutes, inHours, slices.ContainsFunc(models, amount.isWorking)).inOfficeHours()
}
