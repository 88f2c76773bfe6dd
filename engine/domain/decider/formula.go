package decider

import (
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/i18n"
)

// This file gives computed fields their values.
//
// A formula is evaluated at each transition, before the guards, and in any other entry that changes one of its inputs.
// If the result has changed, it goes into the entry's Data, marked as [journal.Computed]. A replay leaves such values
// out of the command, and so computes them again.
//
// The fee has rules of its own. It is fixed once an officer replaces it. Once a payment covers it, it is evaluated only
// when an input changes, and as of that payment; see [casefile.Facts.ForFee].
//
// A formula that reads personal data is evaluated only when a command changes one of its inputs, with the texts in
// [Command.Personal]. If a text is missing because it was erased, the field keeps its value. A replay has none of the
// texts, and takes the result from [Command.Computed].

// occasion says what kind of entry the computed fields are being updated for.
type occasion int

const (
	atTransition          occasion = iota // a command makes a transition
	atAutomaticTransition                 // the engine makes a transition by itself
	atCorrection                          // a command corrects values, or the time of receipt
	atDelivery                            // a related case passes values on, which cannot be refused
)

// compute adds to e, the entry being built, the computed values that change as of instant. It returns a refusal if a
// formula fails on which e depends, or if e has a typed value for a field whose formula gives one.
func (d *env) compute(e *journal.Entry, on occasion, instant time.Time) (refused error) {
	if len(d.m.Formulas) == 0 {
		return nil
	}

	// A confirmation starts with the values of its request, which may have been computed from other facts.
	e.Data = slices.DeleteFunc(e.Data, journal.FieldValue.IsComputed)
	facts := &casefile.Facts{Case: d.c, Draft: e, Instant: instant, Calendar: d.cal}
	for _, formula := range d.m.Formulas {
		refused = joinRefusals(refused, d.computeField(formula, facts, on))
	}
	return refused
}

// computeDelivered is compute for values from a related case. A formula that fails leaves its field as it is.
func (d *env) computeDelivered(e *journal.Entry) { _ = d.compute(e, atDelivery, e.At) }

// computeFee adds to e the computed fee as of now, if it has changed. It is for entries that concern money alone, and so
// leave the case's other values as they are.
func (d *env) computeFee(e *journal.Entry) {
	if len(d.m.Formulas) == 0 {
		return
	}
	facts := casefile.Facts{Case: d.c, Draft: &journal.Entry{Correction: e.Correction}, Instant: e.At, Calendar: d.cal}
	facts.Recompute(d.m, d.rules())
	if fee := journal.FindFieldValue(facts.Draft.Data, procedure.FeeDue); fee != nil {
		e.Data = append(e.Data, *fee)
	}
}

// followTimers computes the values in e again once its timer changes are known. For example, a period that e starts from
// a past date may be over already.
func (d *env) followTimers(e *journal.Entry) {
	takesValues := e.Kind == journal.Opened || e.Kind == journal.Moved || e.Kind == journal.Stayed ||
		e.Kind == journal.Corrected || e.Kind == journal.ReceivedEarlier
	if len(d.m.Formulas) == 0 || len(e.TimerChanges) == 0 || !takesValues || e.OpensSuccessor() {
		return
	}
	facts := casefile.Facts{Case: d.c, Draft: e, Instant: e.EffectiveAt(), Calendar: d.cal}
	facts.Recompute(d.m, d.rules())
}

// computeField updates the field of formula in facts.Draft.
func (d *env) computeField(formula *procedure.Formula, facts *casefile.Facts, on occasion) error {
	e, name := facts.Draft, formula.Field.Name
	given := journal.FindFieldValue(e.Data, name)
	isDue := d.isDue(formula, e, on)
	if name == procedure.FeeDue {
		facts, isDue = d.followPayments(formula, facts, on, isDue)
	}
	if (given == nil && !isDue) || (given != nil && on == atDelivery) {
		return nil
	}
	if formula.IsPersonal() && on == atAutomaticTransition { // a replay would not know the result
		return nil
	}

	result, err := d.evaluate(formula, facts)
	if given == nil && on == atCorrection && d.wouldRevealInput(formula, e) {
		result.Value = procedure.Value{}
	}
	isTyped := given != nil && on != atAutomaticTransition && e.Actor != journal.Parent
	switch {
	case isTyped && result.IsRemoval() && err == nil:
		// The formula lacks an input, so the field may be typed. A personal formula may merely have lost it by erasure.
		if formula.IsPersonal() && d.c.IsComputed(name) {
			return d.refuseTyped(formula.Field)
		}
	case isTyped && (!isDue || given.Value != result.Value):
		return d.replaceFee(e, formula.Field, given)
	case err != nil && d.dependsOn(formula, e, on):
		return err
	case err != nil, result.Name == "": // the field keeps its value
	case !result.IsRemoval():
		d.putComputed(e, result, isDue)
	case given == nil && d.c.IsComputed(name) && on != atAutomaticTransition: // there is no value to record
		if err := d.checkRemovals(result); err != nil {
			return err
		}
		d.putComputed(e, result, isDue)
	}
	return nil
}

// followPayments adapts the evaluation of the fee's formula to what was paid. It returns the facts from which to compute
// the fee, and whether to compute it. isDue is that answer for any other formula.
func (d *env) followPayments(
	formula *procedure.Formula, facts *casefile.Facts, on occasion, isDue bool,
) (*casefile.Facts, bool) {
	e, rules := facts.Draft, d.rules()
	isTyped := journal.FindFieldValue(e.Data, procedure.FeeDue) != nil
	switch {
	case !rules.FollowsWhatIsOwed() && d.c.HasFixedFee(rules):
		return facts, !isTyped && on == atCorrection && d.paysComputedFee(formula, facts)
	case !rules.FollowsWhatIsOwed():
		return facts, isDue
	case d.c.HasFixedFee(rules):
		return facts, false
	}

	correctsPayment := e.Correction != nil && (len(e.Correction.Dated) > 0 || e.Correction.Amount != 0)
	if d.c.HasCoveredFee() {
		isDue = givesInput(formula, e) || e.Kind == journal.ReceivedEarlier || (isDue && isTyped)
	}
	return facts.ForFee(d.m), isDue || correctsPayment
}

// givesInput reports whether e gives a value that formula reads, as opposed to time changing such a value.
func givesInput(formula *procedure.Formula, e *journal.Entry) bool {
	isInput := func(v journal.FieldValue) bool { return !v.IsComputed() && formula.Reads(v.Name) }
	return slices.ContainsFunc(e.Data, isInput) || (e.Kind == journal.ReceivedEarlier && formula.ReadsReceipt())
}

// dependsOn reports whether a failure of formula must refuse e, because e gives one of its inputs or is a transition
// whose route depends on the result. Any other command goes through, so that no formula can lock a case.
func (d *env) dependsOn(formula *procedure.Formula, e *journal.Entry, on occasion) bool {
	if !d.rules().FollowsWhatIsOwed() || !d.c.Started() || givesInput(formula, e) {
		return true
	}

	event := e.Event
	if on == atTransition { // the draft of a form has no event
		event = d.cmd.Event
	}
	trans := d.m.State(d.c.State).Transition(event)
	return trans != nil && slices.ContainsFunc(d.m.Formulas, func(read *procedure.Formula) bool {
		return (read == formula || read.Reads(formula.Field.Name)) && guardsRead(trans, read.Field.Name)
	})
}

// stopsAtMax reports whether an amount that formula gives above its field's maximum is cut down to it. It is not if
// facts.Draft takes it there with an input, which is then probably mistyped.
func (d *env) stopsAtMax(formula *procedure.Formula, facts *casefile.Facts) bool {
	if !d.rules().FollowsWhatIsOwed() || !d.c.Started() {
		return false
	}
	if !givesInput(formula, facts.Draft) {
		return true
	}
	without := d.c.WithCurrentValues(d.m, facts.Calendar, facts.Instant).Value(formula.Field.Name)
	most, _ := formula.Field.Parse(formula.Field.Max)
	return without == most
}

// mayWaive reports whether field is a fee that the command's actor may lower below its minimum, given a reason.
func (d *env) mayWaive(field *procedure.Field) bool {
	if field.Name != procedure.FeeDue || field.Min == "" || strings.HasPrefix(field.Min, "-") {
		return false
	}
	hasFee := d.m.Formula(field.Name) != nil || journal.FindFieldValue(d.c.Data, field.Name) != nil
	return hasFee && field.Type != procedure.String && journal.IsOfficer(d.cmd.Actor) && d.rules().FollowsWhatIsOwed()
}

// wouldRevealInput reports whether the correction e must not record the new answer of formula, because the old answer
// was about the same personal values. If a birth was 61 days before one day of receipt and not before the previous day,
// the two answers give its date away. An answer that the procedure's rules need is recorded all the same.
func (d *env) wouldRevealInput(formula *procedure.Formula, e *journal.Entry) bool {
	name := formula.Field.Name
	isPersonalInput := func(v journal.FieldValue) bool { return formula.ReadsPersonal(v.Name) }
	readsAnswer := func(f *procedure.Formula) bool { return f.Reads(name) }
	isNeeded := d.m.Reads(name) || slices.ContainsFunc(d.m.Formulas, readsAnswer)
	return formula.IsPersonal() && !isNeeded && !slices.ContainsFunc(e.Data, isPersonalInput)
}

// isDue reports whether the entry e calls for formula to be evaluated again.
func (d *env) isDue(formula *procedure.Formula, e *journal.Entry, on occasion) bool {
	isTransition := on == atTransition || on == atAutomaticTransition
	return !d.c.Started() || (isTransition && !d.c.ComputesOnlyOnInput(formula)) ||
		(e.Kind == journal.ReceivedEarlier && formula.ReadsReceipt()) ||
		slices.ContainsFunc(e.Data, func(v journal.FieldValue) bool { return formula.Reads(v.Name) })
}

// paysComputedFee reports whether, after the correction facts.Draft, the amount paid is what the fee's formula gives.
// Under edition 11, only that makes a fee follow its formula again once something is paid.
func (d *env) paysComputedFee(formula *procedure.Formula, facts *casefile.Facts) bool {
	if !d.c.IsComputed(procedure.FeeDue) {
		return false
	}
	fee, err := formula.Eval(facts)
	return err == nil && fee == facts.Value(procedure.FeePaid)
}

// putComputed replaces whatever e has for the field with result, but leaves result out if the case has it already or
// if the field is not due to be computed.
func (d *env) putComputed(e *journal.Entry, result journal.FieldValue, isDue bool) {
	e.Data = slices.DeleteFunc(e.Data, func(v journal.FieldValue) bool { return v.Name == result.Name })
	if isDue && !slices.Contains(d.c.Data, result) {
		e.Data = casefile.Upsert(e.Data, result.Name, result, casefile.NameOfFieldValue)
	}
}

// evaluate returns the result of formula, which is a removal if an input has no value. It returns the zero FieldValue if
// the text of a personal input is not known, unless a replay supplies the result. Any error is a refusal.
func (d *env) evaluate(formula *procedure.Formula, facts *casefile.Facts) (journal.FieldValue, error) {
	field := formula.Field
	result := journal.FieldValue{Name: field.Name, Source: journal.Computed}

	inputs, isReadable := facts.WithPersonal(d.m, formula, d.cmd.personalText)
	if !isReadable {
		recorded := journal.FindFieldValue(d.cmd.Computed, field.Name)
		if recorded == nil {
			return journal.FieldValue{}, nil
		}
		result.Value, _ = field.Parse(recorded.Input().Text) // zero for a removal
		return result, nil
	}

	value, err := formula.Eval(inputs)
	if failure, ok := errors.AsType[*procedure.GuardError](err); ok {
		if failure.Reason == procedure.UnknownFact {
			return result, nil
		}
		return result, d.refuseFormula(formula, facts.Draft, formulaFailures[failure.Reason])
	}

	result.Value = value
	if facts.Draft.Actor == journal.Parent { // see brokenLimit
		return result, nil
	}
	if capped := field.Capped(value); capped != value && d.stopsAtMax(formula, facts) {
		result.Value = capped
	}
	if broken := d.checkLimits(field, result.Input().Text, facts.Instant); !broken.IsZero() {
		return result, d.refuseFormula(formula, facts.Draft, i18n.T("its value %s", broken))
	}
	return result, nil
}

// personalText returns the text of a personal value, or "" if cmd does not have it.
func (cmd *Command) personalText(value *journal.FieldValue) string {
	commitment := value.Commitment
	for i := range cmd.Inputs {
		if in := &cmd.Inputs[i]; in.Commitment == commitment && in.Text != "" {
			return in.Text
		}
	}
	return cmd.Personal[commitment]
}

// replaceFee handles given, a value in e that somebody has typed although the field's formula applies. Only the fee can
// be replaced, by an officer who gives a reason.
func (d *env) replaceFee(e *journal.Entry, field *procedure.Field, given *journal.FieldValue) error {
	hasReason := e.Correction != nil || !e.Reason.IsZero()
	if field.Name != procedure.FeeDue || given.IsRemoval() || !journal.IsOfficer(e.Actor) || !hasReason {
		return d.refuseTyped(field)
	}
	given.Source = journal.Replaced
	return nil
}

// mayReplaceFee reports whether trans takes a value for a fee that has a formula. It then accepts a reason too.
func mayReplaceFee(m *procedure.Machine, trans *procedure.Transition) bool {
	return m.Formula(procedure.FeeDue) != nil && trans.AcceptsInput(procedure.FeeDue)
}

// previewInput validates the input of a transition's form, copies it into draft, and sets option.Computed. It adds a
// field for the reason if the input replaces the fee.
func (d *env) previewInput(option *Option, draft *journal.Entry) error {
	if err := d.checkInput(draft, option.Transition); err != nil || len(d.m.Formulas) == 0 {
		return err
	}

	draft.Actor = d.cmd.Actor
	d.recordClasses(draft)
	err := d.compute(draft, atTransition, draft.At)
	for _, value := range draft.Data {
		if value.IsComputed() && !value.IsRemoval() {
			option.Computed = append(option.Computed, value)
		}
	}

	fee := journal.FindFieldValue(draft.Data, procedure.FeeDue)
	needsReason := fee != nil && !fee.IsComputed() && (fee.Source == journal.Replaced || err != nil)
	if needsReason && !slices.ContainsFunc(option.Fields, func(f Field) bool { return f.kind == reasonField }) {
		field := d.needField(option.Transition, procedure.Need{Name: procedure.NeedReason}, draft.At)
		field.Need = Conditional // the actor can leave the fee empty instead
		option.Fields = append(option.Fields, field)
	}
	return err
}

// hidesComputed reports whether a form leaves out the named input, because its formula has given it a value that
// nobody may replace.
func (d *env) hidesComputed(name string) bool {
	return d.m.Formula(name) != nil && d.c.IsComputed(name) && name != procedure.FeeDue
}

func (d *env) refuseTyped(field *procedure.Field) error {
	reason := i18n.T("“%s” is computed from the case's other values; leave it empty", field.Title)
	if field.Name == procedure.FeeDue && journal.IsOfficer(d.cmd.Actor) {
		reason = i18n.T("“%s” is computed from the case's other values; leave it empty, or give a reason for charging another amount", field.Title)
	}
	return withFieldError(d.refuse(casefile.CodeNeeds, reason, field.Name), field.Name, casefile.Invalid)
}

var formulaFailures = map[procedure.GuardReason]i18n.Text{
	procedure.DivisionByZero:  i18n.T("its formula divides by zero"),
	procedure.Overflow:        i18n.T("the number is too large"),
	procedure.OutsideCalendar: i18n.T("it counts working days that the district's calendar does not cover"),
}

// refuseFormula returns the refusal for a formula that has failed in the entry e. It names the inputs that e gives or,
// if there are none, those that the case has.
func (d *env) refuseFormula(formula *procedure.Formula, e *journal.Entry, why i18n.Text) error {
	for _, values := range [][]journal.FieldValue{e.Data, d.c.Data} {
		var titles []i18n.Text
		for _, value := range values {
			if formula.Reads(value.Name) && !value.IsComputed() && value.Name == procedure.FieldOf(value.Name) {
				titles = append(titles, i18n.T("“%s”", d.titleOf(value.Name)))
			}
		}
		if len(titles) > 0 {
			why = i18n.T("%s; check %s", why, i18n.Join(titles, ", "))
			break
		}
	}
	return d.refuse(casefile.CodeGuardError, i18n.T("“%s” cannot be computed: %s", formula.Field.Title, why))
}
