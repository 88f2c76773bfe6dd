package annex

import (
	"cmp"
	"slices"
	"strings"
)

// sum returns the counted minutes of the steps among some rows, in a class.
func sum(rows []*entry, class string) (minutes int64) {
	var running runningSum
	for _, e := range rows {
		running.add(e, class)
	}
	return running.minutes()
}

// runningSum adds up the steps among consecutive rows. Of a step and its alternatives, the longest counts.
type runningSum struct {
	earlier int64 // the minutes before the current step
	longest int64 // of the current step and its alternatives so far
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

// statement is an amount that may be the total of a table.
type statement struct {
	row    *entry
	amount amount
}

// statedTotals returns all that may be the total of a table, the likeliest first: the amounts in its rows of totals
// from the last one up, in its title, in the lines before its steps that speak of the time, and in its parents.
func (t *table) statedTotals() (stated []statement) {
	rows := filter(t.rows, func(e *entry) bool { return e.Kind == KindTotal })
	slices.Reverse(rows)
	if t.hasTitle() { // otherwise t.title is the first step, whose time is its own
		rows = append(rows, t.title)
	}

	first, _ := t.stepSpan()
	// An alternative may stand above the first step, but its time is its own too. The totals are listed already.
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

// statedAmounts returns the amounts in the time cell of a row, or else those in its words.
func (e *entry) statedAmounts() []amount {
	if e.time() != "" {
		if amounts := totalsIn(e.time(), cmp.Or(e.heading.units[ordinary], days)); len(amounts) > 0 {
			return amounts
		}
	}

	// An amount in a title may be part of the procedure's name.
	if e.Kind == KindTitle && !timeWords().MatchString(e.duty) && !strings.Contains(e.duty, "(") {
		return nil
	}
	return totalsIn(strings.Join(e.filled(), "; "), "")
}

// matching returns the statements of so many minutes.
func matching(stated []statement, minutes int64) []statement {
	return filter(stated, func(s statement) bool { return s.amount.minutes() == minutes })
}

// balance compares the steps of a table with its total, in one class.
type balance struct {
	class  string
	steps  amount // their sum
	stated amount // the total, or zero if it is missing
}

func (b balance) isRight() bool { return !b.stated.isZero() && b.stated.minutes() == b.steps.minutes() }

// binding returns the total that the procedure gets. The sum stands in for a missing one.
func (b balance) binding() amount { return cmp.Or(b.stated, b.steps) }

// balances returns the row that states the total, or else the title, and the balance of each class that has limits of
// its own, after the ordinary one.
func (t *table) balances() (*entry, []balance) {
	total := t.total()
	balances := []balance{{class: ordinary, steps: t.sumAs(total.amount, ordinary), stated: total.amount}}

	heading := t.steps()[0].heading
	if heading == nil { // the officer has marked a step above the first heading, where no class has a column
		return total.row, balances
	}
	for _, class := range heading.classes() {
		cell := total.row.times[class]
		// A bare number has the unit that the heading gives, or else that of the ordinary total, or else is in days.
		stated := firstAmount(cell, cmp.Or(heading.units[class], total.amount.unit, days)).inOfficeHours()

		// A total of 0 says that the class has no other limit. Without any total, it has one if the sum of its steps
		// differs from the ordinary sum, unless that is only because its column is filled with zeros.
		minutes := sum(t.rows, class)
		stepsDiffer := minutes != 0 && minutes != sum(t.rows, ordinary)
		if !stated.isZero() || (stepsDiffer && !zeroTime().MatchString(cell)) {
			balances = append(balances, balance{class: class, steps: t.sumAs(total.amount, class), stated: stated})
		}
	}
	return total.row, balances
}

// total returns the stated amount that equals the sum of the steps, or else the likeliest. If none is stated, it
// returns the title with a zero amount.
func (t *table) total() statement {
	stated := t.statedTotals()
	if right := matching(stated, sum(t.rows, ordinary)); len(right) > 0 {
		stated = right
	}
	if len(stated) == 0 {
		return statement{row: t.title}
	}

	// A table may leave out "làm việc" in its last row, having said it above.
	total := stated[0]
	saysWorking := func(s statement) bool { return s.amount.isWorking() && s.amount.minutes() == total.amount.minutes() }
	if slices.ContainsFunc(stated, saysWorking) {
		total.amount = total.amount.inWorkingTime()
	}
	total.amount = total.amount.inOfficeHours()
	return total
}

// sumAs returns the sum of the steps in a class, or zero if they have no time. It is written like the total, or like
// the steps if that is zero.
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
