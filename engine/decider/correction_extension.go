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

// This file decides the correction of a wrong extension. Package casefile keeps the extensions of a case.

// hasCorrectableExtension reports whether a correction could replace an extension of the case.
func hasCorrectableExtension(m *procedure.Machine, c *casefile.Case) bool {
	return slices.ContainsFunc(c.Fold.Granted, func(granted casefile.GrantedTime) bool {
		_, rule := casefile.CorrectableExtension(m, c, granted.Timer)
		return rule != nil
	})
}

// extensionFields returns a field for each extension that a correction could replace.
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

// draftExtensions copies the command's amounts into the draft of a correction. Only EventCorrect takes any.
func (d *decider) draftExtensions(e *journal.Entry) error {
	if d.cmd.Event != journal.EventCorrect {
		return d.checkExtendsNoTimer()
	}

	for _, amount := range d.cmd.Amounts {
		granted, rule := casefile.CorrectableExtension(d.m, d.c, amount.Timer)
		if rule == nil {
			return d.refuseAmount(textNoExtension(d.timerTitle(amount.Timer)), amount.Timer)
		}

		corrected := journal.CorrectedExtension{Timer: amount.Timer, Entry: granted.Seq, Old: granted.Added, New: amount.Limit}
		// The command may give a due date instead of an amount. The draft records the amount that leads to that date,
		// so that a head confirms what the preview has shown.
		if amount.Until != 0 {
			timer, err := d.withoutGain(d.c.Timer(amount.Timer), granted)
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

// correctExtensions adds to the draft what its corrected extensions do to their timers, and to the current step.
func (d *decider) correctExtensions(e *journal.Entry) error {
	var transitions []int64 // the entries whose extensions of timers are corrected
	for _, corrected := range e.Correction.Extensions {
		if err := d.correctExtension(e, corrected); err != nil {
			return err
		}
		// A step's own extension affects no other timer. One move may have extended several declared timers, and is
		// listed once.
		if corrected.Timer != sla.StepTimer && !slices.Contains(transitions, corrected.Entry) {
			transitions = append(transitions, corrected.Entry)
		}
	}

	// The step got time from such a move in one of two ways: it was under way and followed the declared timer, or it
	// began with that move or later, and was measured by the extended timer.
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

// correctExtension checks one corrected extension, and adds the change of its timer to the draft.
func (d *decider) correctExtension(draft *journal.Entry, corrected journal.CorrectedExtension) error {
	name := corrected.Timer
	title := d.timerTitle(name)
	// While the request waited for a head, the timer may have stopped or got another extension.
	granted, rule := casefile.CorrectableExtension(d.m, d.c, name)
	if rule == nil || granted.Seq != corrected.Entry {
		return d.refuse(casefile.CodeTimer, textExtensionOutdated(title), name)
	}
	if corrected.New == granted.Added {
		refusal := withArg(d.refuse(casefile.CodeNeeds, textUnchanged(title), name), "problem", "unchanged")
		return blame(refusal, casefile.ExtendPrefix+name, casefile.Invalid)
	}

	timer, err := d.withoutGain(d.c.Timer(name), granted)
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

	// As with a value, a correction must neither excuse an office whose time has run out, nor cut the time that an
	// applicant was given.
	isLonger := timer.Limit.N > d.c.Timer(name).Limit.N
	if isLonger && timer.Expired {
		return d.refuse(casefile.CodeTimer, textExtensionTooLate(title), name)
	}
	if !isLonger && name == sla.StepTimer && d.c.Wait == procedure.WaitsForApplicant {
		return d.refuse(casefile.CodeTimer, textWaitShrinks, name)
	}
	return d.addCorrectedExtension(draft, &timer, granted.Seq, corrected.New)
}

// withoutGain returns a copy of a timer, with a limit that lacks what an extension has added to it.
func (d *decider) withoutGain(t *sla.Timer, granted *casefile.GrantedTime) (sla.Timer, error) {
	timer := *t
	units := granted.Gained.N

	// The limit has since been turned into working minutes, so it loses those that the extension covers.
	if timer.Limit.Unit.Kind() != granted.Gained.Unit.Kind() {
		due, err := d.counter().UnpausedDue(&timer)
		if err != nil {
			return sla.Timer{}, err
		}
		// The count fails only outside the calendar, where the extension covers no known working time.
		earlier, _ := d.cal.BeforeDue(granted.Gained, due)
		units = d.counter().WorkingMinutes(earlier, due)
	}

	timer.Limit.N = max(timer.Limit.N-units, 1)
	return timer, nil
}

// addCorrectedExtension adds to the draft the change that gives a timer the limit of t, which is a copy of it. added is
// what the timer now has from the entry seq.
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

// followAgain gives the current step what the move seq would have given it with the corrected amounts, if the step
// followed that move. As in extendStep, the timer that gives most counts, and a period gives nothing.
func (d *decider) followAgain(draft *journal.Entry, seq int64) error {
	followed := d.c.FollowOf(seq)
	if followed == nil {
		return nil
	}
	step, err := d.withoutGain(d.stepInDraft(draft), followed)
	if err != nil {
		return err
	}

	var most calendar.Limit
	for i := range d.c.Fold.Granted {
		granted := &d.c.Fold.Granted[i]
		// The record with IsFollow is the step's own gain from the move, which is what is being worked out anew.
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

// correctedAmount returns the amount that an extension has after the correction.
func correctedAmount(c *journal.Correction, granted *casefile.GrantedTime) calendar.Limit {
	for _, corrected := range c.Extensions {
		if corrected.Timer == granted.Timer && corrected.Entry == granted.Seq {
			return corrected.New
		}
	}
	return granted.Added
}

// gainOfStep returns the time, in the step's kind of unit, that a step would get if the extension of a declared timer
// had the given amount. It is zero for the zero amount, which stands for a removed extension.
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
	// Following a declared timer of another kind turns a step into working minutes. A step that is in another unit has
	// therefore followed another timer, and gets nothing from this one.
	if step.Limit.Unit != calendar.WorkingMinute {
		return calendar.Limit{}, nil
	}

	timer, err := d.withoutGain(d.c.DeclaredTimer(granted.Timer), granted)
	if err != nil {
		return calendar.Limit{}, err
	}
	extended := timer
	if err := d.counter().RaiseLimit(&extended, amount); err != nil {
		return calendar.Limit{}, err
	}
	return d.minutesGained(timer, extended.Limit)
}

// measureStepAgain corrects a step that began with or after the entry seq, which extended a declared timer. The step
// gains or loses the difference that the draft's changes make to stepLimit, and so keeps any extension of its own.
func (d *decider) measureStepAgain(e *journal.Entry, seq int64) error {
	step := d.stepInDraft(e)
	state := d.m.State(d.c.State)
	if step.LimitIndex >= len(state.Within.Limits) { // the state has no limit
		return nil
	}

	declared := state.Within.Limits[step.LimitIndex].Limit
	start := cmp.Or(step.Balance.Since, step.Started)
	was, err := d.stepLimit(&journal.Entry{}, declared, state, start) // an empty draft leaves the timers as they are
	if err != nil {
		return err
	}
	is, err := d.stepLimit(e, declared, state, start)
	if err != nil {
		return err
	}
	was = d.counter().LeftOf(was, step.Balance)
	is = d.counter().LeftOf(is, step.Balance)

	// The two are equal if the step's limit does not depend on what was corrected. A step whose limit has been
	// converted to another unit cannot take the difference.
	if was == is || is.Unit != step.Limit.Unit {
		return nil
	}

	step.Limit.N = max(step.Limit.N+is.N-was.N, 1)
	return d.changeStep(e, step, seq, calendar.Limit{})
}

// stepInDraft returns a copy of the step's timer as the draft leaves it. Unlike that of draftTimer, it stays valid.
func (d *decider) stepInDraft(e *journal.Entry) *sla.Timer {
	step := *d.draftTimer(e, sla.StepTimer)
	step.Pauses = slices.Clone(step.Pauses)
	return &step
}

// changeStep is addCorrectedExtension for a step that follows a declared timer. A step that has run out gets no more
// time.
func (d *decider) changeStep(e *journal.Entry, step *sla.Timer, seq int64, added calendar.Limit) error {
	old := d.draftTimer(e, sla.StepTimer).Limit
	wouldHideLateness := step.Expired && step.Limit.N > old.N
	if step.Limit == old || wouldHideLateness {
		return nil
	}
	return d.addCorrectedExtension(e, step, seq, added)
}
