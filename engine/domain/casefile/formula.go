package casefile

import (
	"cmp"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/domain/sla"
)

// IsComputed reports whether the named field has a value that its formula gave.
func (c *Case) IsComputed(field string) bool {
	value := journal.FindFieldValue(c.Data, field)
	return value != nil && value.IsComputed()
}

// ComputesOnlyOnInput reports whether formula is evaluated only when one of its inputs changes. That is so if it reads
// personal data. After a transfer it is also so if it counts in the calendar, because an application that came in time
// must not become late by the days off of another district.
func (c *Case) ComputesOnlyOnInput(formula *procedure.Formula) bool {
	return formula.IsPersonal() || (c.CameByTransfer() && formula.ReadsCalendar() && !formula.ReadsHistory())
}

// HasFixedFee reports whether [procedure.FeeDue] no longer follows its formula under rules, because an officer replaced
// the amount or a migration kept it. Before edition 12, any payment fixed it too.
func (c *Case) HasFixedFee(rules journal.Edition) bool {
	fee := journal.FindFieldValue(c.Data, procedure.FeeDue)
	if fee == nil {
		return false
	}
	return fee.Source == journal.Replaced || fee.Source == journal.Kept || (c.HasPaid() && !rules.FollowsWhatIsOwed())
}

// HasCoveredFee reports whether a payment has covered the fee, so that only a changed input can change it.
func (c *Case) HasCoveredFee() bool { return c.Fold.coveredBy > 0 }

// ForFee returns the facts from which to compute the fee. Once a payment covers the fee, they are those of the time of
// that payment, with the values of f. Otherwise the result is f.
//
// For example, a fine of 1,000 grows by 10 a day from 12 March. If 1,030 is paid on 15 March, it stays 1,030. If only
// 1,000 is paid then, it goes on growing, unless a correction shows that the payment was made by 12 March.
func (f *Facts) ForFee(m *procedure.Machine) *Facts {
	c := f.Case
	payment := cmp.Or(c.Fold.coveredBy, c.LatestPayment().Of)
	if payment == 0 {
		return f
	}

	then := *f
	then.Draft = new(*f.Draft)
	then.Draft.Data = slices.Clone(f.Draft.Data)
	then.Instant, then.isPast = cmp.Or(c.Payment(payment).at, c.Opened), true
	for _, dated := range cmp.Or(f.Draft.Correction, &journal.Correction{}).Dated {
		if dated.Payment == payment {
			then.Instant = dated.At
		}
	}
	for _, formula := range m.Formulas {
		if formula.Field.Name != procedure.FeeDue {
			then.recompute(formula, &then, journal.RulesEdition)
		}
	}
	if c.HasCoveredFee() {
		return &then
	}

	// The latest payment fell short, but the draft may correct the mistake that made it seem so.
	paid := c.amountPaid()
	if corrected := journal.FindFieldValue(f.Draft.Data, procedure.FeePaid); corrected != nil && f.Draft.Correction != nil {
		paid = corrected.Value
	}
	formula := m.Formula(procedure.FeeDue)
	if fee, err := formula.Eval(&then); err == nil && !paid.IsLess(formula.Field.Capped(fee)) {
		return &then
	}
	return f
}

// keepFee fixes the fee that the case has now; see [journal.Migration.KeepsFee].
func (c *Case) keepFee() {
	if fee := journal.FindFieldValue(c.Data, procedure.FeeDue); fee != nil && fee.Source != journal.Replaced {
		fee.Source = journal.Kept
	}
}

// WithCurrentValues returns c with the computed values that a transition at now would give it, such as a penalty that
// has grown since the last entry. The result shares memory with c, and must not be modified.
func (c *Case) WithCurrentValues(m *procedure.Machine, cal *calendar.Calendar, now time.Time) *Case {
	if len(m.Formulas) == 0 || c.Ended() {
		return c
	}
	facts := Facts{Case: c, Draft: &journal.Entry{}, Instant: calendar.Later(now, c.At), Calendar: cal}
	facts.Recompute(m, journal.RulesEdition)

	current := *c
	current.Data = slices.Clone(c.Data)
	for _, value := range facts.Draft.Data {
		current.Data = withValue(current.Data, value)
	}
	return &current
}

// Recompute evaluates the formulas of the values that are computed already, and puts those that change into f.Draft.
// It leaves alone a value whose formula fails or reads personal data, and a fee that is fixed or is being paid. A fee
// that is covered changes only if f.Draft is a correction.
func (f *Facts) Recompute(m *procedure.Machine, rules journal.Edition) {
	staysCovered := rules.FollowsWhatIsOwed() && f.Case.HasCoveredFee() && f.Draft.Correction == nil
	isBeingPaid := f.Case.Started() && f.Draft.RecordsFee()
	keepsFee := f.Case.HasFixedFee(rules) || isBeingPaid || staysCovered
	for _, formula := range m.Formulas {
		switch {
		case formula.Field.Name != procedure.FeeDue:
			f.recompute(formula, f, rules)
		case !keepsFee && rules.FollowsWhatIsOwed():
			f.recompute(formula, f.ForFee(m), rules)
		case !keepsFee:
			f.recompute(formula, f, rules)
		}
	}
}

// recompute is [Facts.Recompute] for one formula, which reads inputs.
func (f *Facts) recompute(formula *procedure.Formula, inputs *Facts, rules journal.Edition) {
	name := formula.Field.Name
	old := f.FieldValue(name)
	if old == nil || !old.IsComputed() || f.Case.ComputesOnlyOnInput(formula) {
		return
	}

	value, err := formula.Eval(inputs)
	if rules.FollowsWhatIsOwed() {
		value = formula.Field.Capped(value)
	}
	if err == nil && value != old.Value {
		result := journal.FieldValue{Name: name, Value: value, Source: journal.Computed}
		f.Draft.Data = Upsert(f.Draft.Data, name, result, NameOfFieldValue)
	}
}

// personalFacts adds the values of some personal fields to the facts of a case.
type personalFacts struct {
	*Facts
	personal map[string]procedure.Value
}

func (f personalFacts) Value(field string) procedure.Value {
	if value, ok := f.personal[field]; ok {
		return value
	}
	return f.Facts.Value(field)
}

// WithPersonal returns f together with the personal values that formula reads. textOf returns the text of such a value,
// or "" if it is not known, in which case WithPersonal reports false.
func (f *Facts) WithPersonal(
	m *procedure.Machine, formula *procedure.Formula, textOf func(*journal.FieldValue) string,
) (procedure.Facts, bool) {
	if !formula.IsPersonal() {
		return f, true
	}

	inputs := personalFacts{f, map[string]procedure.Value{}}
	for _, value := range slices.Concat(f.Case.Data, f.drafted()) {
		name := value.Name
		stored := f.FieldValue(name)
		if stored == nil || !formula.ReadsPersonal(name) || f.isRemovedCell(name) {
			continue
		}
		text := textOf(stored)
		value, isValid := m.Field(name).Parse(text)
		if text == "" || !isValid {
			return nil, false
		}
		inputs.personal[name] = value
	}
	return inputs, true
}

// Received returns the local day on which this application was received, once f.Draft has opened the case or corrected
// that time. A transfer and the replacement of a voided case continue the same application. Filing again does not.
func (f *Facts) Received() calendar.Date {
	arrived, rules := f.Case.Arrived, f.Case.Fold.openingRules
	switch {
	case !f.Case.Started():
		arrived, rules = f.Instant, journal.RulesEdition
		if f.Draft != nil {
			rules = cmp.Or(f.Draft.Rules, rules)
		}
	case f.Draft != nil && f.Draft.Kind == journal.ReceivedEarlier && f.Draft.Correction.Supply == 0:
		arrived = f.Draft.Gap.From
	}

	earlier := calendar.Earliest(f.Case.Predecessor.ReceivedAt, f.Case.Origin.Received)
	if !rules.DatesEachApplication() {
		earlier = f.Case.Predecessor.FirstOpened
	}
	return f.zone().DateOf(calendar.Earliest(arrived, earlier))
}

// DaysOver returns the number of calendar days from the due date of the named timer until f.Instant, or until the timer
// stopped. Days in a pause do not count. For example, if a timer was due on 16 March, the result is 0 on that day and
// 1 on 17 March.
func (f *Facts) DaysOver(declared string) int64 {
	timer := f.draftTimer(declared)
	if timer.Due.IsZero() {
		return 0
	}

	end := f.Instant
	if !timer.Active && (!f.isPast || timer.Stopped.Before(end)) {
		end = timer.Stopped
	}
	lastDay := f.zone().DateOf(timer.Due.Add(-calendar.Tick)) // a limit that ends at 24:00 is due on the day before
	daysAfter := func(at time.Time) int64 { return int64(max(0, f.zone().DateOf(at)-lastDay)) }

	days := daysAfter(end)
	for _, pause := range timer.PausesSince(timer.Due) {
		days -= daysAfter(calendar.Earliest(pause.To, end)) - daysAfter(calendar.Earliest(pause.From, end))
	}
	return days
}

// draftTimer returns a copy of the named timer, with the changes that f.Draft has so far.
func (f *Facts) draftTimer(declared string) *sla.Timer {
	timer := &sla.Timer{Name: declared}
	if current := f.Case.DeclaredTimer(declared); current != nil {
		timer = &copyTimers(nil, []sla.Timer{*current})[0]
	}
	for i := 0; f.Draft != nil && i < len(f.Draft.TimerChanges); i++ {
		if change := &f.Draft.TimerChanges[i]; change.Timer == declared {
			f.Case.ChangeTimer(timer, change, f.Draft)
		}
	}
	return timer
}
