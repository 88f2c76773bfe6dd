package decider

import (
	"cmp"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/domain/sla"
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

// draftExtensions handles a command that corrects how much a timer was extended. For each timer in Command.Amounts, it
// records the old and new amount in e, the journal entry being built.
//
// It returns a refusal if a timer has no extension to correct, or if a command other than EventCorrect has amounts.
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
		// The command may give a due date instead of an amount. Record the amount that leads to that date, so that a
		// unit head who approves the correction approves exactly what was previewed.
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

// correctExtensions corrects earlier extensions of time limits, as listed in e.Correction.Extensions. It adds the
// resulting timer changes to e. Extending one of the case's overall timers may have given the current step extra time,
// so the step timer is adjusted too.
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

	// Adjust the current step. If the step began before the extension, it may have been extended too (followAgain).
	// Otherwise its limit may have been derived from the extended timer (measureStepAgain).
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

// correctExtension changes the amount of a timer's latest extension, by adding a timer change to the given journal
// entry. The new amount is in corrected.New, and zero removes the extension. It must differ from the old amount, and
// the procedure must allow it.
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

	// Do not give more time to an office that is already late, or cut the time that an applicant was given.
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

// addCorrectedExtension records in the journal entry e that the extension granted by entry seq is corrected to the
// given amount. It recalculates the due dates from t, a copy of the timer that must already have the corrected limit.
func (d *decider) addCorrectedExtension(e *journal.Entry, t *sla.Timer, seq int64, added calendar.Limit) error {
	old := d.draftTimer(e, t.Name)
	change := sla.Change{
		Kind:      sla.CorrectExtension,
		Extension: seq,
		Added:     added,
		Limit:     t.Limit,
		OldDue:    old.Due,
		Later:     t.Limit.N > old.Limit.N,
	}

	change, err := d.counter().WithDates(t, change, e.At)
	if err != nil {
		return err
	}
	e.TimerChanges = append(e.TimerChanges, change)
	return nil
}

// followAgain adjusts the current step's time limit when the extension granted in entry seq is corrected. It records
// the change in the given entry, which holds the correction.
//
// Extending one of a case's overall timers can also extend its current step, so the correction must apply to both. For
// example, if both count working days and the extension is corrected from 5 days to 3, the step's extra time shrinks to
// 3 days too. If entry seq extended several timers, the step gets the largest gain, as in extendStep.
func (d *decider) followAgain(draft *journal.Entry, seq int64) error {
	followed := d.c.FollowOf(seq)
	if followed == nil {
		return nil
	}
	step, err := d.withoutExtension(d.stepInDraft(draft), followed)
	if err != nil {
		return err
	}

	gain, err := d.gainFrom(draft, &step, seq)
	if err != nil {
		return err
	}
	step.Limit.N += gain.N
	return d.changeStep(draft, &step, seq, gain)
}

// gainFrom returns the most that step gains from an extension that entry seq granted, once the correction in draft is
// applied.
func (d *decider) gainFrom(draft *journal.Entry, step *sla.Timer, seq int64) (most calendar.Limit, err error) {
	for i := range d.c.Fold.Granted {
		granted := &d.c.Fold.Granted[i]
		// Consider only the extensions that entry seq gave to the case's overall timers. Skip the step's own gain
		// (IsFollow), and timers that set no deadline (IsPeriod).
		if granted.Seq != seq || granted.IsFollow || d.m.IsPeriod(granted.Timer) {
			continue
		}
		gain, err := d.gainOfStep(step, granted, correctedAmount(draft.Correction, granted))
		if err != nil {
			return calendar.Limit{}, err
		}
		if gain.N > most.N {
			most = gain
		}
	}
	return most, nil
}

// followedExtensions returns the extensions of the case's deadlines that were granted in the current turn. It returns
// nil if the step does not follow them, because it is a wait or was itself extended.
func (d *env) followedExtensions() []casefile.GrantedTime {
	granted := d.c.ExtensionsOfTurn()
	isOwn := func(g casefile.GrantedTime) bool { return g.Timer == sla.StepTimer }
	if !d.rules().CountsLimitsAlike() || !d.m.State(d.c.State).Works() || slices.ContainsFunc(granted, isOwn) {
		return nil
	}
	return slices.DeleteFunc(granted, func(g casefile.GrantedTime) bool { return d.m.IsPeriod(g.Timer) })
}

// extendStepAgain adds to the limit that the correction in draft has chosen for step what extendStep would have added
// for each of the followed extensions. It notes the latest of them in change, so that it can still be corrected.
func (d *decider) extendStepAgain(
	draft *journal.Entry, step *sla.Timer, followed []casefile.GrantedTime, change *sla.Change,
) (err error) {
	change.Extension = followed[len(followed)-1].Seq
	if !step.Limit.IsLength() {
		return nil
	}

	isOtherKind := func(g casefile.GrantedTime) bool { return g.Added.Unit.Kind() != step.Limit.Unit.Kind() }
	if slices.ContainsFunc(followed, isOtherKind) {
		if err := d.counter().ConvertToMinutes(step); err != nil {
			return err
		}
	}
	for _, granted := range slices.CompactFunc(followed, func(a, b casefile.GrantedTime) bool { return a.Seq == b.Seq }) {
		change.Added, err = d.gainFrom(draft, step, granted.Seq)
		if err != nil {
			return err
		}
		step.Limit.N += change.Added.N
	}
	return nil
}

// correctedAmount returns the amount that an extension has after correction c. That is the new amount if c changes the
// extension, and otherwise the original amount.
func correctedAmount(c *journal.Correction, granted *casefile.GrantedTime) calendar.Limit {
	if c == nil { // a new calendar has changed the step's limit
		return granted.Added
	}
	for _, corrected := range c.Extensions {
		if corrected.Timer == granted.Timer && corrected.Entry == granted.Seq {
			return corrected.New
		}
	}
	return granted.Added
}

// gainOfStep recomputes the current step's extra time when an extension is corrected. Extending one of a case's overall
// timers can also extend its current step. granted is such an extension, and amount is its corrected amount, which is
// zero if the extension is removed.
//
// The result is in a unit that can be added to the step's limit.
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
	// The extension and the step's limit use different kinds of unit, such as calendar days and working days. When such
	// an extension reaches a step, stepAfter converts the step's limit to working minutes. So a step with any other
	// unit gained nothing.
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

// measureStepAgain recalculates the current step's time limit after an extension of the case's deadline is corrected.
// Entry number seq granted the extension, and e is the correction. For example, a step may get whatever time the case
// has left. If the case had been extended by too much when the step began, the step's limit is too long as well.
//
// The limit is computed with and without the correction. Only the difference is applied, so that the step keeps any
// extension of its own.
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

// stepInDraft returns the current step's timer as it will be once the new journal entry e is applied. Unlike
// draftTimer, it returns a copy that the next call does not overwrite.
func (d *decider) stepInDraft(e *journal.Entry) *sla.Timer {
	step := *d.draftTimer(e, sla.StepTimer)
	step.Pauses = slices.Clone(step.Pauses)
	return &step
}

// changeStep updates the current step's time limit when an extension is corrected. Entry seq granted the extension, and
// entry e records the correction. step is a copy of the step timer that already has the new limit. added is the time
// that the corrected extension adds directly to the step, or zero.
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
