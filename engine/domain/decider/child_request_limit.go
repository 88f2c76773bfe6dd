package decider

import (
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/domain/sla"
)

// The time limit of a request may depend on values that only the parent has. The parent therefore works out the limit
// and sends it with the request. The request counts that limit in its own calendar, in place of the limit that its own
// procedure declares.

// resolveLimit works out how long another office has to answer req, and sets req.Limit and req.Due. It selects one of
// the limits that the procedure declares. The given journal entry is the one that will make the request.
//
// The request may be for a step that the case has visited before. The office then gets the same time as the step timer,
// and req.Balance is set too.
func (d *decider) resolveLimit(draft *journal.Entry, declared *procedure.Child, req *journal.ChildRequest) error {
	_, limit, err := d.chooseLimit(&declared.Within)
	if err != nil {
		return err
	}

	// The child is opened at draft.At, even if draft is backdated.
	opening := journal.Entry{Kind: journal.Opened, At: draft.At, Actor: journal.Parent, Rules: draft.Rules}
	start := opening.StartOf(limit.Limit, d.cal)
	if limit.IsShare() { // a fraction of this case's total time, so convert it to working minutes here
		limit = d.limitOfShare(limit, d.draftTimer(draft, d.m.TotalName()), start)
	}
	if step := d.draftTimer(draft, sla.StepTimer); declared.IsSteps() && !step.Balance.IsZero() {
		limit = step.Limit
		req.Balance = step.Balance
	}

	due, err := d.counter().LimitDue(limit, start, nil)
	if err != nil {
		return err
	}

	// The limit depends on a date, which the child may not have, so convert it. A date that is not set or is beyond the
	// calendar cannot be converted, and Due then stays zero.
	if limit.IsDated() && !due.IsZero() {
		if declared.IsOpinion() && d.rules().CountsLimitsAlike() {
			limit = d.limitForOpinion(limit, start, due)
		} else if limit, err = d.limitUpTo(start, due); err != nil {
			return err
		}
		// Recompute due, because the duration may not end exactly at the date; see limitUpTo.
		due, err = d.counter().LimitDue(limit, start, nil)
		if err != nil {
			return err
		}
	}

	req.Limit = limit
	req.Due = due
	return nil
}

// leastTime is what an office gets if the date of its answer has passed, or leaves it no working time. Otherwise the
// request would time out before the office could answer.
var leastTime = calendar.Limit{N: 1, Unit: calendar.WorkingDay}

func (d *env) leavesNoTime(now, due time.Time) bool {
	return d.cal.Between(now, calendar.Later(now, due)) < time.Minute
}

// limitUpTo returns the working time from start until due, or else leastTime.
func (d *decider) limitUpTo(start, due time.Time) (sla.Limit, error) {
	if d.leavesNoTime(start, due) {
		return sla.Limit{Limit: leastTime}, nil
	}
	return d.limitEndingAt(due, start, nil)
}

// limitForOpinion returns limit, which ends at due, in a form that reads no field. now is when the office is told.
//
// A limit that counts from a date keeps its words, and carries that date. A limit that ends on a date becomes the clock
// time until then, so that no day off moves it.
func (d *env) limitForOpinion(limit sla.Limit, now, due time.Time) sla.Limit {
	switch {
	case due.IsZero():
		return limit
	case d.leavesNoTime(now, due):
		return sla.Limit{Limit: leastTime.CountedFrom(now)}
	case limit.Until == "":
		return sla.Limit{Limit: limit.Limit}
	}
	left := due.Sub(now).Truncate(time.Minute)
	return sla.Limit{Limit: calendar.Limit{N: int64(left / time.Minute), Unit: calendar.Minute}.CountedFrom(due.Add(-left))}
}

// followOpinionLimits adds to e a notice for each open opinion whose due date e changes, as it would change that of a
// timer with the same limit. An opinion that is overdue or was extended keeps its date.
func (d *decider) followOpinionLimits(e *journal.Entry) error {
	mayChangeLimit := len(e.Data)+len(e.TimerChanges) > 0 && e.Outcome == "" && e.Migration == nil
	isOnlyAsked := e.Kind == journal.CorrectionRequested
	if len(d.c.Children) == 0 || !mayChangeLimit || isOnlyAsked || d.c.Ended() || !d.rules().CountsLimitsAlike() {
		return nil
	}
	defer func(facts casefile.Facts) { d.facts = facts }(d.facts)

	for i := range d.c.Children {
		child := &d.c.Children[i]
		if _, request := procedure.SplitRequest(child.Procedure); request == "" { // it has limits of its own
			continue
		}
		isRecalled := slices.Contains(e.Notices, journal.ChildNotice{ID: child.ID, District: child.District})
		isRunning := d.c.IsOpenRequest(child) && child.ID != e.Child.ID && !isRecalled && !child.WasExtended()
		if !isRunning || child.IsAdvisory() || d.isOverdueRequest(child, e.At) {
			continue
		}
		declared := child.Declaration(d.m)
		if !declared.IsOpinion() {
			continue
		}
		if err := d.followOpinionLimit(e, child, &declared.Within); err != nil && !isRefusal(err) {
			return err
		}
	}
	return nil
}

// isOverdueRequest reports whether child has missed its limit at the given time. It counts that limit again, because
// child.Due does not follow a day off that was entered after the request.
func (d *decider) isOverdueRequest(child *casefile.Child, at time.Time) bool {
	due, err := d.counter().LimitDue(child.Limit, child.RequestedAt, child.Pauses)
	if err != nil || due.IsZero() {
		due = child.Due
	}
	return !d.c.Suspended() && calendar.IsLater(at, due)
}

// followOpinionLimit is followOpinionLimits for one opinion, whose declared limits are budget.
func (d *decider) followOpinionLimit(e *journal.Entry, child *casefile.Child, budget *procedure.Budget) error {
	d.setFacts(nil, "", e.At)
	oldIndex, oldLimit, _ := d.chooseLimit(budget) // a condition that fails on a wrong value must not block its correction
	oldDue, _ := d.counter().LimitDue(oldLimit, child.RequestedAt, child.Pauses)

	d.setFacts(e, "", e.At)
	index, limit, err := d.chooseLimit(budget)
	if err != nil {
		return err
	}
	if e.Correction == nil { // only a correction chooses the limit again
		index, limit = oldIndex, d.withStartDate(oldLimit)
	}
	due, err := d.counter().LimitDue(limit, child.RequestedAt, child.Pauses)
	if err != nil {
		return err
	}

	// The office counts a fixed date as clock time, which a suspension prolongs and a new calendar leaves alone.
	hasDrifted := limit.Until != "" && (e.Kind == journal.Resumed || (e.Kind == journal.Recomputed && !due.Equal(child.Due)))
	if due.IsZero() || (index == oldIndex && due.Equal(oldDue) && !hasDrifted) {
		return nil
	}

	limit = d.limitForOpinion(limit, e.At, due)
	if due, err = d.counter().LimitDue(limit, child.RequestedAt, child.Pauses); err != nil {
		return err
	}
	e.Notices = append(e.Notices, journal.ChildNotice{
		ID: child.ID, District: child.District, Change: journal.NoticeExtends, Due: due, Limit: limit,
	})
	return nil
}

// wasCutShort reports whether the office stayed silent in request, but the values in d.facts give it more time than it
// had. Its silence then does not count, or an officer could get consent early by entering a wrong date.
func (d *decider) wasCutShort(request *casefile.Child, declared *procedure.Child) bool {
	if request.Progress != casefile.ChildSilent || request.WasExtended() || !d.rules().CountsLimitsAlike() {
		return false
	}

	// A migration may lengthen the limit too, but a request keeps the limit of its version.
	hasChanged := func(field procedure.Field) bool {
		reads := func(choice procedure.GuardedLimit) bool {
			return choice.Limit.Field() == field.Name || (choice.When != nil && choice.When.Reads(field.Name))
		}
		return slices.ContainsFunc(declared.Within.Limits, reads) && d.hasChangedSince(request, field.Name)
	}
	_, limit, err := d.chooseLimit(&declared.Within)
	if err != nil || !slices.ContainsFunc(d.m.Fields, hasChanged) {
		return false
	}
	due, _ := d.counter().LimitDue(limit, request.RequestedAt, request.Pauses) // zero after an error
	return due.After(calendar.Later(request.Due, request.EndedAt))
}

// followLimit gives a request the limit that its parent has sent in e.Request.Limit, and emits e.
func (d *decider) followLimit(e *journal.Entry) error {
	for _, name := range d.activeTimers() {
		timer := d.draftTimer(e, name)
		move := sla.Change{Timer: name, Kind: sla.Move, Limit: e.Request.Limit, OldDue: timer.Due}
		timer.Limit = e.Request.Limit
		change, err := d.counter().WithDates(timer, move, e.At)
		if err != nil {
			return err
		}
		change.DueAhead = calendar.IsLater(change.Due, e.EffectiveAt())
		e.TimerChanges = append(e.TimerChanges, change)
	}

	if err := d.emit(e); err != nil {
		return err
	}
	return d.retractAfter(e.EffectiveAt()) // the old date may have passed while the notice was on its way
}
