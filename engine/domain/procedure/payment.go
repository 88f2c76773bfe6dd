package procedure

import (
	"slices"
	"strconv"
	"strings"
)

// TakesPayments reports whether the cases of m can record payments and refunds. That needs the field [FeePaid], as a
// whole amount that the journal may hold. A request to another office has no fee of its own, although it may be sent its
// parent's.
func (m *Machine) TakesPayments() bool {
	field := m.Field(FeePaid)
	return field != nil && field.Type == Money && !field.Personal && !m.IsRequest()
}

// Takers returns the roles that may take a payment. If m has a payment step, they are the roles that can complete it.
// Otherwise they are the roles that may open a case, or make a transition that takes [FeePaid].
func (m *Machine) Takers() []string {
	var roles []string
	hasPaymentStep := slices.ContainsFunc(m.States, (*State).IsPayment)
	if !hasPaymentStep {
		roles = slices.Clone(m.Open.By)
	}

	for _, state := range m.States {
		transitions := state.PaymentTransitions()
		if !hasPaymentStep {
			transitions = state.transitionsThat(func(t *Transition) bool { return t.AcceptsInput(FeePaid) })
		}
		for _, transition := range transitions {
			roles = append(roles, transition.By...)
			if slices.Contains(transition.By, ByAssignee) {
				roles = append(roles, state.Owner)
			}
		}
	}
	slices.Sort(roles)
	return slices.DeleteFunc(slices.Compact(roles), func(by string) bool { return m.Role(by) == nil })
}

// PaymentTransitions returns the transitions that confirm the payment in s: those that a program may make, or that take
// [FeePaid]. It returns nil unless s is a payment step.
func (s *State) PaymentTransitions() []*Transition {
	return s.transitionsThat(func(t *Transition) bool {
		return s.IsPayment() && !t.Automatic() && (slices.Contains(t.By, ByProgram) || t.AcceptsInput(FeePaid))
	})
}

func (s *State) transitionsThat(matches func(*Transition) bool) (found []*Transition) {
	for _, transition := range s.Transitions {
		if matches(transition) {
			found = append(found, transition)
		}
	}
	return found
}

// FixedFee returns the amount under the procedure's key "fee". ok is false if the fee is missing or stated in words.
func (m *Machine) FixedFee() (amount int64, ok bool) {
	match := feeInDong.FindStringSubmatch(m.Fee.EN)
	if match == nil {
		return 0, false
	}
	amount, err := strconv.ParseInt(strings.ReplaceAll(match[1], ",", ""), 10, 64)
	return amount, err == nil
}

// Capped returns the field's maximum if value is a fee or another amount of money above it, and otherwise value.
func (f *Field) Capped(value Value) Value {
	isMoney := f.Type == Money || (f.Name == FeeDue && f.Type == Decimal)
	if !isMoney || f.Max == "" {
		return value
	}
	if most, ok := f.Parse(f.Max); ok && most.IsLess(value) {
		return most
	}
	return value
}

// IsLess reports whether v is a smaller number than other. It returns false unless both are numbers.
func (v Value) IsLess(other Value) bool {
	if v.Type == Money && other.Type == Money { // the usual case, which needs no fractions
		return v.Int < other.Int
	}
	return isLess(v.digits(), other.digits())
}

// IsAmount reports whether v is a number, and so can be compared with [Value.IsLess].
func (v Value) IsAmount() bool { return v.Type == Money || v.Type == Integer || v.Type == Decimal }

func (v Value) digits() string {
	switch v.Type {
	case Money, Integer:
		return strconv.FormatInt(v.Int, 10)
	case Decimal:
		return v.Text
	}
	return ""
}
