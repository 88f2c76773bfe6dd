package casefile

import (
	"errors"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/procedure"
)

// followRegister takes the case through the records made from its last entry until
// before now.
func (d *decider) followRegister(now time.Time) error {
	if d.calendars == nil || !d.c.Started() {
		return nil
	}
	settled := false // while true, Wake is valid and settling before it would find nothing
	for r := d.org.NextChange(d.c.At); !r.IsZero() && r.Before(now) && !d.c.Ended(); r = d.org.NextChange(r.Add(calendar.Tick)) {
		at := r.Add(calendar.Tick)
		if wake := d.out.Wake; !settled || !wake.IsZero() && !wake.After(at) {
			if err := d.settle(at); err != nil {
				return err
			}
			settled = true
		}
		if d.c.Ended() {
			break
		}
		changed, err := d.applyRegisterChange(at)
		if err != nil {
			return err
		}
		settled = settled && !changed
	}
	return nil
}

// applyRegisterChange writes an entry if the register at the given instant gives the
// case another calendar or another holder.
func (d *decider) applyRegisterChange(at time.Time) (changed bool, err error) {
	d.setView(at)
	cal := d.calendars.CalendarAt(at)
	if cal == nil {
		return false, errors.New("casefile: the register has no calendar at " + at.String())
	}
	recount := cal.Version() != d.c.Calendar
	h := d.reorganisedHolder()
	if !recount && h == d.c.Holder {
		return false, nil
	}
	d.cal = cal
	e := d.draft(at, Reorganised)
	e.Holder = h
	if !recount {
		return true, d.emit(e)
	}
	e.Kind = Recomputed
	if err := d.recomputeTimers(e); err != nil {
		return true, err
	}
	return true, d.liftCorrected()
}

// IsBehindRegister reports whether the register, as of now, gives an open case another
// calendar or holder, which DecideIn would record.
func IsBehindRegister(calendars Calendars, org *organisation.Timeline, c *Case, now time.Time) bool {
	d := decider{org: org, c: c}
	d.setView(now)
	cal := calendars.CalendarAt(now)
	return !c.Ended() && (cal != nil && cal.Version() != c.Calendar || d.reorganisedHolder() != c.Holder)
}

// reorganisedHolder returns the holder under the current view of the organisation. A
// successor takes over from a dissolved unit, and a case returns to its unit's pool if
// the officer who claimed it lost the role.
func (d *decider) reorganisedHolder() Holder {
	h := d.c.Holder
	if successors := d.view.Successors(h.Unit); len(successors) > 0 {
		h.Unit = d.pickSuccessor(successors)
		h = d.withUnitDetails(h)
	}
	if h.Officer != "" && !d.view.HasRole(h.Officer, h.Unit, h.Role) {
		h.Officer = ""
	}
	return h
}

// pickSuccessor chooses which successor of a dissolved unit gets the case: the one where
// its officer now has the role, else the first that is bound to the role, else the
// first.
func (d *decider) pickSuccessor(successors []string) string {
	h := d.c.Holder
	for _, unit := range successors {
		if h.Officer != "" && d.view.HasRole(h.Officer, unit, h.Role) {
			return unit
		}
	}
	for _, unit := range d.view.BoundUnits(d.c.Procedure, h.Role) {
		if slices.Contains(successors, unit) {
			return unit
		}
	}
	return successors[0]
}

// recomputeTimers recounts every due under the corrected calendar and emits the draft.
// Runs that have ended are left alone, so work handed over in time never becomes late,
// nor the reverse.
func (d *decider) recomputeTimers(e *Entry) error {
	e.Event = EventRecompute
	d.setFacts(nil, "", e.At)
	for _, name := range d.activeTimers() {
		if err := d.recomputeTimer(e, d.draftTimer(e, name)); err != nil {
			return err
		}
	}
	if s := &d.c.Suspension; d.c.Suspended() {
		e.Suspension = *s
		due, err := d.limitDue(s.Limit, s.Since, nil)
		if err != nil {
			return err
		}
		e.Suspension.Due = due
	}
	return d.emit(e)
}

// recomputeTimer adds the change of one timer under the corrected calendar.
func (d *decider) recomputeTimer(e *Entry, t *Timer) (err error) {
	change := TimerChange{Timer: t.Name, Kind: TimerRecompute, OldDue: t.Due, OldTarget: t.Target, FirstDue: t.FirstDue}
	if change.Due, err = d.recomputedDue(t); err != nil {
		return err
	}
	if change.Target, err = d.timerTarget(t, d.c.State); err != nil {
		return err
	}
	if first := d.firstLimit(t); first != (procedure.Limit{}) && t.Limit.Until == "" && (t.Run == 1 || t.Name == procedure.VisitClock) {
		if change.FirstDue, err = d.limitDue(first, t.Started, nil); err != nil {
			return err
		}
	}
	e.TimerChanges = append(e.TimerChanges, change)
	return nil
}

// allowance returns the declared allowance of the current visit or of a clock.
func (d *decider) allowance(name string) *procedure.Allowance {
	if name == procedure.VisitClock {
		return &d.m.State(d.c.State).Within
	}
	return &d.m.Clock(name).Within
}

// recomputedDue returns the due of a timer under the corrected calendar. An "until"
// limit that has expired or is paused keeps its due.
func (d *decider) recomputedDue(t *Timer) (time.Time, error) {
	if t.Limit.Until != "" && (t.Expired || t.Paused()) {
		return t.Due, nil
	}
	return d.limitDue(t.Limit, t.Started, t.Pauses)
}

// liftCorrected lifts the expiries and missed targets of current runs whose due the
// correction has moved later. If the new due has passed too, settling records it again.
func (d *decider) liftCorrected() error {
	for i := 0; i < len(d.c.fold.deadlines); {
		passed := &d.c.fold.deadlines[i]
		t := d.c.Timer(passed.Timer)
		due := passed.Due
		if t.isInRun(passed.Run) {
			switch passed.kind {
			case Expired:
				if passed.limit.Until != "" {
					break // the field may hold another date by now
				}
				var err error
				if due, err = d.limitDue(passed.limit, t.Started, t.Pauses); err != nil {
					return err
				}
			case TargetMissed:
				due = t.Target
			}
		}
		if !due.After(passed.Due) {
			i++
			continue
		}
		if err := d.liftDeadline(passed); err != nil {
			return err
		}
	}
	return nil
}
