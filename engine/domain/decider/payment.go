package decider

import (
	"cmp"
	"math"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/organisation"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/i18n"
)

// This file decides how money comes in: by a payment of its own, or by a transition that raises the total. It also takes
// a case that owes nothing out of its payment step.
//
// No clerk can take money out of the books alone. A payment of its own cannot be taken back, and one in a transition
// only on its own day. Anything else needs a head; see payment_correction.go and payment_refund.go.

// paymentOptions returns the commands that record money in c, regardless of who sends them.
func paymentOptions(m *procedure.Machine, c *casefile.Case) (options []Option) {
	if !c.Started() || !m.TakesPayments() || c.IsTransferred() {
		return nil
	}
	if !c.Voided {
		options = append(options, builtinOption(journal.EventPay))
	}
	if c.ApprovedRefund() > 0 {
		options = append(options, builtinOption(journal.EventPayOut))
	}
	return options
}

// checkTakesPayments refuses a command about money if the procedure records none.
func (d *env) checkTakesPayments() error {
	if !d.m.TakesPayments() || !d.rules().KeepsCashBook() {
		return d.refuse(casefile.CodeNoSuchTransition,
			i18n.T("this procedure records no payments; for that it needs the field fee_paid, of the type money"))
	}
	return nil
}

// checkPay refuses a payment that the case cannot take now.
//
// A program may pay only while the case waits for payment. Afterwards a cashier may have entered the same transfer, so
// the program gets the refusal that the step's own transition would get.
func (d *env) checkPay(now time.Time) error {
	if err := d.checkTakesPayments(); err != nil {
		return err
	}

	if d.cmd.Actor == journal.Program {
		if err := d.checkActive(now); err != nil {
			return err
		}
		if !d.m.State(d.c.State).IsPayment() || d.c.Wait != procedure.WaitsForApplicant || d.isPaidUp() {
			return d.refuse(casefile.CodeNoSuchTransition, i18n.T("the case does not wait for a payment; ask the cashier whether this one was entered already"))
		}
	}

	switch {
	case d.c.Voided:
		return d.refuse(casefile.CodeClosed, i18n.T("a voided case takes no payment; record it in the case that replaces this one"))
	case d.c.IsTransferred():
		return d.refuse(casefile.CodeClosed, textMoneyTransferred)
	}
	return d.checkExpect()
}

// authorisePay returns a refusal unless the actor may take a payment. The string result is the officer for whom the
// actor substitutes, or "".
func (d *env) authorisePay(now time.Time) (string, error) {
	if d.cmd.Actor != journal.Program {
		return d.authorisePayOut(now)
	}
	if d.cmd.For != "" || (d.cmd.Tasks != nil && !slices.Contains(d.cmd.Tasks, d.c.Task(d.m))) {
		return "", withArg(d.refuse(casefile.CodeNotYours, textOtherTask), "by", journal.ByTaker)
	}
	return "", nil
}

// mayTakePayment reports whether person is an officer with one of the roles that take payments.
func (d *env) mayTakePayment(person string) bool {
	return journal.IsOfficer(person) &&
		slices.ContainsFunc(d.m.Takers(), func(role string) bool { return d.hasRole(person, role) })
}

// MayTakePayment reports whether the sender of cmd may take a payment in c at now. c need not be opened yet, so that the
// form for a new case can ask for the fee.
func MayTakePayment(m *procedure.Machine, org *organisation.Timeline, c *casefile.Case, cmd *Command, now time.Time) bool {
	if !m.TakesPayments() || slices.Contains(cmd.Disabled, journal.EventPay) {
		return false
	}
	d := env{m: m, org: org, c: c, cmd: &Command{Actor: cmd.Actor}}
	d.setView(now)
	_, ok := d.findPrincipal(now, d.mayTakePayment)
	return ok
}

// pay completes and emits e, the entry of a payment of its own. The entry also records the fee at that moment.
func (d *decider) pay(e *journal.Entry) error {
	if err := d.checkSum(d.roomForPayment()); err != nil {
		return err
	}
	e.Kind = journal.Paid
	e.Amount = d.cmd.Sum
	d.computeFee(e)
	return d.emit(e)
}

// roomForPayment returns the largest payment with which the total stays within the bounds of its field.
func (d *env) roomForPayment() int64 {
	most := d.m.Field(procedure.FeePaid).Capped(procedure.Value{Type: procedure.Money, Int: math.MaxInt64})
	return max(most.Int-d.c.TotalPaid(), 0)
}

// checkSum refuses the command unless it has an amount from 1 to most. An amount that cannot be read is reported with
// the other field errors.
func (d *env) checkSum(most int64) error {
	switch sum := d.cmd.Sum; {
	case casefile.HasKey(d.cmd.FieldErrors, casefile.AmountName):
		return nil
	case sum <= 0:
		return withProblem(d.refuse(casefile.CodeNeeds, textMissing(labelAmount), casefile.AmountName), casefile.Missing)
	case sum > most:
		reason := i18n.T("the amount can be at most %s", casefile.AmountText(most, d.cal.Zone()))
		return withFieldError(d.refuse(casefile.CodeNeeds, reason, casefile.AmountName), casefile.AmountName, casefile.Invalid)
	}
	return nil
}

// payForm adds the amount and the reference to o, the form of a payment. It returns refused.
func (d *decider) payForm(o *Option, refused error, _ time.Time) error {
	// The reference is free text, so it is stored outside the journal as the entry's reason.
	reference := Field{
		Name: casefile.ReferenceName, Title: i18n.T("Reference, such as the number of the receipt"), kind: valueField,
		Type: procedure.String, Need: Optional, Filled: d.hasInput(procedure.NeedReason),
	}
	o.Fields = append(o.Fields, d.sumField(labelAmount), reference)
	return refused
}

func (d *env) sumField(title i18n.Text) Field {
	return Field{
		Name: casefile.AmountName, Title: title, kind: valueField, Type: procedure.Money, Need: Required, Min: "1",
		Filled: d.cmd.Sum > 0 || casefile.HasKey(d.cmd.FieldErrors, casefile.AmountName),
	}
}

// checkFeeTotal refuses the transition in e if it would lower the total that the applicant has paid.
func (d *env) checkFeeTotal(e *journal.Entry) error {
	given := journal.FindFieldValue(e.Data, procedure.FeePaid)
	if given == nil || given.Value.Type != procedure.Money || !d.rules().KeepsPayments() {
		return nil
	}
	if paid := d.c.TotalPaid(); given.Value.Int < paid {
		reason := i18n.T("%s has already been paid; enter the total including that amount, or nothing if no more is paid; if that amount is wrong, correct it",
			casefile.AmountText(paid, d.cal.Zone()))
		return withFieldError(d.refuse(casefile.CodeNeeds, reason, given.Name), given.Name, casefile.Invalid)
	}
	return nil
}

// checkPaymentOfToday refuses to take back a transition that recorded a payment on an earlier day, because the cash of
// that day may have been counted. Nor can a payment be undone that has been refunded.
func (d *env) checkPaymentOfToday(now time.Time) error {
	last := &d.c.Fold.LastTransition
	undone := d.c.PaidInTransitionsSince(last.Seq)
	if !d.rules().KeepsCashBook() && last.Before != nil {
		undone = d.c.TotalPaid() - last.Before.TotalPaid()
	}

	switch {
	case undone <= 0 || last.Before == nil || !d.rules().KeepsPayments():
		return nil
	case d.cal.DateOf(last.At) != d.cal.DateOf(now):
		return d.refuse(casefile.CodeFinal,
			i18n.T("the action recorded a payment on an earlier day, so it cannot be taken back; if the amount is wrong, correct it"))
	case d.c.Refunded() > 0 && undone > d.c.Refundable():
		return d.refuse(casefile.CodeFinal, textRefundedPayment)
	}
	return nil
}

func (d *env) isPaidUp() bool {
	return d.rules().FollowsWhatIsOwed() && d.cal != nil && d.c.IsPaidUp(d.m, d.cal)
}

// offerPaymentTransition stores in *first the transition that takes a paid-up case out of its payment step. It leaves
// the case to the step's owner if there is a choice, if the transition needs other input, or if it was tried already.
func (d *decider) offerPaymentTransition(first *alarm, state *procedure.State) {
	transitions := state.PaymentTransitions()
	if len(transitions) != 1 || d.isUsed(transitions[0].Event, "", time.Time{}) || isUsedUp(d.c, transitions[0]) {
		return
	}
	trans := transitions[0]

	needsInput := func(need procedure.Need) bool { return !need.Optional && need.Name != procedure.FeePaid }
	// Whoever reopened the case would otherwise see it end again at once.
	reopened := d.c.Fold.Reopened
	isReopened := !reopened.Before(d.c.StepTimer.Started) && !d.c.LatestPayment().Entered.After(reopened)
	isBarred := func(branch procedure.Branch) bool {
		endsCase := branch.To != "" && d.m.State(branch.To).Final()
		return slices.ContainsFunc(branch.Needs, needsInput) || (endsCase && isReopened)
	}
	if !slices.ContainsFunc(trans.Needs, needsInput) && !slices.ContainsFunc(trans.Branches, isBarred) {
		d.offer(first, alarm{at: d.c.At, rank: rankPaidUp, name: trans.Event, transition: trans})
	}
}

// inputOfPaidUp returns the values with which the engine makes trans, the transition of a payment step. They hold the
// total that was paid, so that a guard can compare it with the fee even if it is 0.
func (d *env) inputOfPaidUp(trans *procedure.Transition) []journal.FieldValue {
	field := d.m.Field(procedure.FeePaid)
	switch {
	case !trans.AcceptsInput(procedure.FeePaid) || field.Personal:
		return nil
	case field.Type == procedure.Money:
		return []journal.FieldValue{d.c.TotalPaidValue(0)}
	}
	nothing, _ := field.Parse("0")
	return []journal.FieldValue{{Name: field.Name, Value: cmp.Or(d.c.Value(field.Name), nothing)}}
}

// confirmsPayment reports whether e is the transition of a payment step, which the engine made as nothing was owed.
func (d *env) confirmsPayment(e *journal.Entry) bool {
	isOfEntry := func(trans *procedure.Transition) bool { return trans.Event == e.Event }
	if !e.IsTransition() || e.Actor != journal.Engine || !d.rules().FollowsWhatIsOwed() {
		return false
	}
	return slices.ContainsFunc(d.m.States, func(s *procedure.State) bool {
		return slices.ContainsFunc(s.PaymentTransitions(), isOfEntry)
	})
}

var (
	labelAmount          = i18n.T("Amount")
	textMoneyTransferred = i18n.T("the case was transferred; only the district that has it now can take or refund its fee")
)
