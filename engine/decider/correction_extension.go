package decider

import (
	"cmp"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/journal"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/sla"
)

// This file decides corrections that change or remove a mistaken extension of a timer. Package casefile keeps the list
// of a case's extensions.

// hasCorrectableExtension reports whether any timer of c has an extension that a correction could still change or
// remove.
func hasCorrectableExtension(m *procedure.Machine, c *casefile.Case) bool {
	return slices.ContainsFunc(c.Fold.Granted, func(granted casefile.GrantedTime) bool {
		_, rule := casefile.CorrectableExtension(m, c, granted.Timer)
		return rule != nil
	})
}

// extensionFields returns the fields of the correction form in which an officer can change a mistaken extension. There
// is one field for each active timer whose latest extension can be corrected. [Field.Granted] shows the current amount
// of that extension.
func (d *env) extensionFields(time.Time) (fields []Field) {
	for _, timer := range d.activeTimers() {
		if granted, rule := casefile.CorrectableExtension(d.m, d.c, timer); rule != nil {
			field := d.amountField(rule)
			field.Granted = granted.Added
			fields = append(fields, field)
		}
	}
	return fields
}

// draftExtensions records in e, the draft of a correction, the timer extensions that the command changes
// (Command.Amounts), each with its old and new amount. It returns a refusal if a timer has no extension to correct, or
// if a command other than EventCorrect has amounts.
func (d *decider) draftExtensions(e *journal.Entry) error {
	if d.cmd.Event != journal.EventCorrect {
		return d.checkExtendsNoTimer()
	}

	for _, amount := range d.cmd.Amounts {
		granted, rule := casefile.CorrectableExtension(d.m, d.c, amount.Timer)
		if rule == nil {
			return d.refuseAmount(textNoExtension(d.timerTitle(amount.Timer)), amount.Timer)
		}

		corrected := journal.CorrectedExtension{
			Timer: amount.Timer, Entry: granted.Seq, Old: granted.Added, New: amount.Limit,
		}
		// The command may give a due date instead of an amount. Record the amount that leads to that date, so that the
		// head confirms exactly what the preview showed.
		if amount.Until != 0 {
			timer, err := d.withoutExtension(d.c.Timer(amount.Timer), granted)
			if err != nil {
				return err
			}
			corrected.New, err = d.amountUntil(&timer, rule, amount.Until)
			if err != nil {
				return err
			}
		}
		e.Correction.Extensions = append(e.Correction.Extensions, corrected)
	}
	return nil
}

// correctExtensions adds to the draft entry e the timer changes that result from the corrected extensions in
// e.Correction. If the current step got extra time from the extension of a case timer, the step timer is adjusted too.
func (d *decider) correctExtensions(e *journal.Entry) error {
	var transitions []int64 // the sequence numbers of the entries whose extensions of case timers are corrected
	for _, corrected := range e.Correction.Extensions {
		if err := d.correctExtension(e, corrected); err != nil {
			return err
		}
		// An extension of the step timer affects no other timer. One transition may have extended several case timers,
		// and is listed once.
		if corrected.Timer != sla.StepTimer && !slices.Contains(transitions, corrected.Entry) {
			transitions = append(transitions, corrected.Entry)
		}
	}

	// The current step got time from such a transition in one of two ways. Either the step was under way and was
	// extended along with the case timer, or it began with that transition or later and its limit was derived from the
	// extended timer.
	for _, seq := range transitions {
		if err := d.followAgain(e, seq); err != nil {
			return err
		}
	}
	if len(transitions) > 0 && slices.Min(transitions) <= d.c.Fold.VisitSeq {
		return d.measureStepAgain(e, slices.Min(transitions))
	}
	return nil
}

// correctExtension replaces the latest extension of a timer with the amount corrected.New, by adding a timer change to
// draft. A zero amount removes the extension. The amount must differ from the old amount, and the procedure must allow
// it.
//
// A correction must not hide lateness or take time from an applicant. It is therefore refused if it lengthens an
// expired timer, or shortens a wait for the applicant.
func (d *decider) correctExtension(draft *journal.Entry, corrected journal.CorrectedExtension) error {
	name := corrected.Timer
	title := d.timerTitle(name)
	// While the correction awaited approval, the timer may have stopped or been extended again.
	granted, rule := casefile.CorrectableExtension(d.m, d.c, name)
	if rule == nil || granted.Seq != corrected.Entry {
		return d.refuse(casefile.CodeTimer, textExtensionOutdated(title), name)
	}
	if corrected.New == granted.Added {
		refusal := withArg(d.refuse(casefile.CodeNeeds, textUnchanged(title), name), "problem", "unchanged")
		return withFieldError(refusal, casefile.ExtendPrefix+name, casefile.Invalid)
	}

	timer, err := d.withoutExtension(d.c.Timer(name), granted)
	if err != nil {
		return err
	}
	if isRemoved := corrected.New == (calendar.Limit{}); !isRemoved {
		if err := d.checkAmount(corrected.New, rule); err != nil {
			return err
		}
		if err := d.counter().RaiseLimit(&timer, corrected.New); err != nil {
			return err
		}
	}

	// Like a corrected value, a corrected extension must neither excuse an office whose time has run out, nor cut the
	// time that an applicant was given.
	isLonger := timer.Limit.N > d.c.Timer(name).Limit.N
	if isLonger && timer.Expired {
		return d.refuse(casefile.CodeTimer, textExtensionTooLate(title), name)
	}
	if !isLonger && name == sla.StepTimer && d.c.Wait == procedure.WaitsForApplicant {
		return d.refuse(casefile.CodeTimer, textWaitShrinks, name)
	}
	return d.addCorrectedExtension(draft, &timer, granted.Seq, corrected.New)
}

// withoutExtension returns a copy of timer t with the given extension subtracted from its limit. For example, if the
// extension raised a limit from 10 days to 13, the copy's limit is 10 days. The limit never drops below 1 unit, and the
// copy's due date is not recalculated.
func (d *decider) withoutExtension(t *sla.Timer, granted *casefile.GrantedTime) (sla.Timer, error) {
	timer := *t
	units := granted.Gained.N

	// The limit has been converted to working minutes since the extension, so subtract the working minutes that the
	// extension covers.
	if timer.Limit.Unit.Kind() != granted.Gained.Unit.Kind() {
		due, err := d.counter().UnpausedDue(&timer)
		if err != nil {
			return sla.Timer{}, err
		}
		// BeforeDue fails only outside the calendar, where the extension covers no known working time.
		earlier, _ := d.cal.BeforeDue(granted.Gained, due)
		units = d.counter().WorkingMinutes(earlier, due)
	}

	timer.Limit.N = max(timer.Limit.N-units, 1)
	return timer, nil
}

// addCorrectedExtension appends to the draft entry e the timer change that corrects an extension, with the recalculated
// due dates. t is a copy of the timer that already has the corrected limit. seq is the entry that granted the
// extension, and added is the corrected amount.
func (d *decider) addCorrectedExtension(e *journal.Entry, t *sla.Timer, seq int64, added calendar.Limit) error {
	old := d.draftTimer(e, t.Name)
	change := sla.Change{
		Kind:      sla.CorrectExtension,
		Extension: seq,
		Added:     added,
		Limit:     t.Limit,
		OldDue:    old.Due,
		OldTarget: old.Target,
		Later:     t.Limit.N > old.Limit.N,
	}

	change, err := d.counter().WithDates(t, change, d.terms(t, d.c.State), e.At)
	if err != nil {
		return err
	}
	e.TimerChanges = append(e.TimerChanges, change)
	return nil
}

// followAgain adjusts the current step's time limit when draft corrects an extension of a case timer. A transition that
// extends a case timer can extend the current step along with it. For example, if both timers count working days and
// the extension is corrected from 5 days to 3, the step's extra time shrinks to 3 days too. The seq parameter
// identifies the transition's entry.
//
// If the transition extended several timers, the step gets the largest gain, as in extendStep.
func (d *decider) followAgain(draft *journal.Entry, seq int64) error {
	followed := d.c.FollowOf(seq)
	if followed == nil {
		return nil
	}
	step, err := d.withoutExtension(d.stepInDraft(draft), followed)
	if err != nil {
		return err
	}

	var most calendar.Limit
	for i := range d.c.Fold.Granted {
		granted := &d.c.Fold.Granted[i]
		// Consider only the extensions that this transition gave to case timers. A record with IsFollow is the step's
		// own gain, which is being recalculated here. A period is a timer that sets no deadline, so it gives the step
		// no time.
		if granted.Seq != seq || granted.IsFollow || d.m.IsPeriod(granted.Timer) {
			continue
		}
		gain, err := d.gainOfStep(&step, granted, correctedAmount(draft.Correction, granted))
		if err != nil {
			return err
		}
		if gain.N > most.N {
			most = gain
		}
	}

	step.Limit.N += most.N
	return d.changeStep(draft, &step, seq, most)
}

// correctedAmount returns the amount that an extension has after correction c. That is the new amount if c changes the
// extension, and otherwise the original amount.
func correctedAmount(c *journal.Correction, granted *casefile.GrantedTime) calendar.Limit {
	for _, corrected := range c.Extensions {
		if corrected.Timer == granted.Timer && corrected.Entry == granted.Seq {
			return corrected.New
		}
	}
	return granted.Added
}

// gainOfStep returns the total extra time that the current step gets from a corrected extension of a case timer. (A
// step can be extended along with a case timer.) The granted parameter is the original extension, and amount is its
// corrected length, or zero if it is removed. The result is in a unit that can be added to the step's limit.
func (d *decider) gainOfStep(
	step *sla.Timer, granted *casefile.GrantedTime, amount calendar.Limit,
) (calendar.Limit, error) {
	if amount == (calendar.Limit{}) {
		return calendar.Limit{}, nil
	}
	if amount.Unit.Kind() == step.Limit.Unit.Kind() {
		amount.N = max(amount.N, 1) // "same day" may have an N of 0
		return amount, nil
	}
	// The amount and the step's limit have different kinds of unit, such as calendar days and working days. In that
	// situation, extending a step converts its limit to working minutes (see stepAfter). If the limit is in any other
	// unit, this timer never extended the step.
	if step.Limit.Unit != calendar.WorkingMinute {
		return calendar.Limit{}, nil
	}

	timer, err := d.withoutExtension(d.c.DeclaredTimer(granted.Timer), granted)
	if err != nil {
		return calendar.Limit{}, err
	}
	extended := timer
	if err := d.counter().RaiseLimit(&extended, amount); err != nil {
		return calendar.Limit{}, err
	}
	return d.minutesGained(timer, extended.Limit)
}

// measureStepAgain adjusts the current step's time limit when the draft entry e corrects an extension of a case timer.
// A step's limit can be derived from a case timer, for example as whatever time the case has left; see stepLimit. So a
// step that began with or after the extension may have got the wrong limit. The seq parameter identifies the entry that
// granted the extension.
//
// The function derives the limit with and without the correction, and applies only the difference, so that the step
// keeps any extension of its own.
func (d *decider) measureStepAgain(e *journal.Entry, seq int64) error {
	step := d.stepInDraft(e)
	state := d.m.State(d.c.State)
	if step.LimitIndex >= len(state.Within.Limits) { // the state has no limit
		return nil
	}

	declared := state.Within.Limits[step.LimitIndex].Limit
	start := cmp.Or(step.Balance.Since, step.Started)
	// An empty entry gives the limit without the correction.
	was, err := d.stepLimit(&journal.Entry{}, declared, state, start)
	if err != nil {
		return err
	}
	is, err := d.stepLimit(e, declared, state, start)
	if err != nil {
		return err
	}
	was = d.counter().LeftOf(was, step.Balance)
	is = d.counter().LeftOf(is, step.Balance)

	// The two limits are equal if the step's limit does not depend on the corrected extension. Also stop if the step's
	// limit has since been converted to another unit, because the difference could not be added to it.
	if was == is || is.Unit != step.Limit.Unit {
		return nil
	}

	step.Limit.N = max(step.Limit.N+is.N-was.N, 1)
	return d.changeStep(e, step, seq, calendar.Limit{})
}

// stepInDraft returns a copy of the step timer with the changes in the draft entry e applied. Unlike the result of
// draftTimer, the copy is not overwritten by the next call.
func (d *decider) stepInDraft(e *journal.Entry) *sla.Timer {
	step := *d.draftTimer(e, sla.StepTimer)
	step.Pauses = slices.Clone(step.Pauses)
	return &step
}

// changeStep updates the step timer after an extension of a case timer was corrected, by adding a timer change to the
// draft entry e. The step parameter is a copy of the step timer that already has the new limit. The seq parameter
// identifies the entry that granted the extension. The added parameter is the time that the step now gains along with
// that extension, or zero.
//
// It does nothing if the limit is unchanged. Nor does it lengthen the limit of an expired step, because that would hide
// the lateness.
func (d *decider) changeStep(e *journal.Entry, step *sla.Timer, seq int64, added calendar.Limit) error {
	old := d.draftTimer(e, sla.StepTimer).Limit
	wouldHideLateness := step.Expired && step.Limit.N > old.N
	if step.Limit == old || wouldHideLateness {
		return nil
	}
	return d.addCorrectedExtension(e, step, seq, added)
}
