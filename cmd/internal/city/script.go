package city

import (
	"slices"
	"time"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/sla"
)

// Scenarios are written with the functions of this file. Those that return no result abort the script if they fail.

// tryScript runs a script and reports whether it reached its end.
func (p *process) tryScript(script func(*process)) (done bool) {
	p.aborted = false
	defer func() {
		p.mainPathOnly = false
		if p.aborted {
			_ = recover()
		}
	}()
	script(p)
	return true
}

// require aborts the script unless ok. The process goes on.
func (p *process) require(ok bool) {
	if !ok {
		p.aborted = true
		panic(p)
	}
}

// runUntil advances the case along its main path until a condition holds. It aborts the script if the case ends first.
func (p *process) runUntil(holds func() bool) {
	before := p.mainPathOnly
	p.mainPathOnly = true
	for p.require(p.observe()); !holds(); p.require(p.observe()) {
		p.step()
	}
	p.mainPathOnly = before
}

// takeOnWhere runs the case until a matching move is possible, and has an officer take the case on.
func (p *process) takeOnWhere(matches transitionFilter) {
	p.runUntil(func() bool { return p.isWorkDue() && p.canMake(matches) && p.takeOn() })
}

// takeOnSomewhere takes the case on in a random visit that matches. A nil condition matches every working visit.
func (p *process) takeOnSomewhere(matches func() bool) {
	p.runUntil(func() bool {
		isCandidate := p.isWorkDue() && (matches == nil || matches())
		if !isCandidate || !p.city.chance(50) {
			return false
		}
		if !p.takeOn() {
			return false
		}

		// takeOn also succeeds at a vacant desk, where nobody has taken the case on.
		return p.isWorkDue() && len(p.actorsIn(procedure.ByAssignee)) > 0
	})
}

// isWorkDue reports whether an office has to work on the case now, within a limit.
func (p *process) isWorkDue() bool {
	v := &p.latest
	return v.Outcome == "" && v.WaitsFor == "" && !v.Suspended && !v.Due.IsZero()
}

// hasDays reports whether a timer is running and every running timer has more than two working days left.
func (p *process) hasDays() bool {
	due := p.firstTimerDue()
	return due != nil && p.minutesUntil(due()) > 2*workingDay
}

// justArrived reports whether the case has just come from another unit for a working step of more than a day.
func (p *process) justArrived() bool {
	isNewInUnit := p.handedOverAt.Equal(p.latest.At)
	return p.isWorkDue() && isNewInUnit && !isReview(p.current()) && p.minutesUntil(p.latest.Due) > 9*60
}

// handsOver reports whether the main move leads to another unit.
func (p *process) handsOver() bool {
	main := p.mainTransition(p.current())
	if main == nil {
		return false
	}
	next := p.State(p.target(main, p.latest.State))
	return next.Outcome == "" && !p.sameUnits(p.latest.Assignee.Role, next.Owner)
}

// canAddWork reports whether the main move accepts inputs.
func (p *process) canAddWork() bool {
	main := p.mainTransition(p.current())
	return main != nil && len(main.Needs) > 0
}

// canSkipWork reports whether the main move hands the case over, needs no input and issues no document.
func (p *process) canSkipWork() bool {
	main := p.mainTransition(p.current())
	return p.handsOver() && len(main.Issues) == 0 && needsNothing(main)
}

// matchingTransitions returns the manual moves of the current state that match.
func (p *process) matchingTransitions(matches transitionFilter) (list []*procedure.Transition) {
	s := p.current()
	for _, trans := range s.Transitions {
		if !trans.Automatic() && matches(p.site, s, trans) {
			list = append(list, trans)
		}
	}
	return list
}

// canMake reports whether the current state has a matching move.
func (p *process) canMake(matches transitionFilter) bool {
	return len(p.matchingTransitions(matches)) > 0
}

// mustMake makes a matching move, or aborts the script.
func (p *process) mustMake(matches transitionFilter, edits ...func(*engine.Command)) {
	p.require(p.tryMake(matches, edits...))
}

// tryMake makes the first matching move that anybody may make, and reports whether one was accepted.
func (p *process) tryMake(matches transitionFilter, edits ...func(*engine.Command)) bool {
	return p.tryMakeAs(func(string) bool { return true }, matches, edits...)
}

// tryMakeAs is tryMake restricted to some roles.
func (p *process) tryMakeAs(role func(string) bool, matches transitionFilter, edits ...func(*engine.Command)) bool {
	for _, trans := range p.matchingTransitions(matches) {
		for _, by := range trans.By {
			if !role(by) {
				continue
			}
			for _, who := range p.actorsIn(by) {
				actor, onBehalfOf := p.actorFor(who, p.city.now)
				options := p.allowed(actor, onBehalfOf)
				for i := range options {
					if options[i].Event == trans.Event && p.transition(&options[i], actor, onBehalfOf, edits...) {
						return true
					}
				}
			}
		}
	}
	return false
}

func isOfficial(role string) bool { return role != procedure.ByApplicant }

// forward forwards the case to another unit, or aborts the script.
func (p *process) forward(to string) {
	officer := p.latest.Assignee.Officer
	if officer == "" {
		officer = pick(p.city, p.actorsIn(procedure.ByAssignee))
	}
	cmd := p.command(engine.Forward, officer)
	cmd.Input = map[string]any{engine.KeyUnit: to, engine.KeyReason: pick(p.city, reasons)}
	p.require(p.do(cmd))
}

// forwardTargets returns the other units to which the case may be forwarded, those of the owning role first.
func (p *process) forwardTargets() (units []*organisation.Unit) {
	s := p.current()
	for _, role := range append([]string{s.Owner}, s.ForwardTo...) {
		for _, id := range p.unitsOf(role) {
			if u := p.unit(id); u != nil && id != p.latest.Assignee.Unit && !slices.Contains(units, u) {
				units = append(units, u)
			}
		}
	}
	return units
}

// delay is a range of working minutes.
type delay struct{ low, high int }

// Delays before a case is handed on, or before an applicant returns.
var (
	afterReading   = delay{80, 200}
	withoutReading = delay{3, 40}
	daysLater      = delay{workingDay, 4 * workingDay}
)

// mustWait waits for a delay, or aborts the script if the visit ends meanwhile.
func (p *process) mustWait(d delay) { p.require(p.wait(p.city.between(d.low, d.high))) }

// spend waits for low to high percent of the time left, or aborts the script.
func (p *process) spend(low, high int) { p.require(p.wait(p.shareOfTimeLeft(low, high))) }

// idlePast leaves the case alone until low to high working hours after an instant. The instant is a function because a
// corrected calendar may move it. A nil function aborts the script: the timer that it chose has stopped meanwhile.
func (p *process) idlePast(instant func() time.Time, low, high int) {
	p.require(instant != nil)

	for first := true; first || !instant().Before(p.city.now); first = false {
		at, err := p.addWorkingMinutes(calendar.Later(instant(), p.city.now), 60*p.city.between(low, high))
		p.require(err == nil)
		if !p.waitUntil(at) {
			return
		}
	}
}

// idleUntilDeadline leaves the case alone until its first timer has at most 40 working minutes left.
func (p *process) idleUntilDeadline() {
	p.require(p.hasDays())
	for due := p.firstTimerDue(); p.minutesUntil(due()) > 40; {
		p.require(p.wait(p.minutesUntil(due()) - p.city.between(10, 39)))
	}
}

func (p *process) stepDue() time.Time { return p.latest.Due }

// firstTimer returns the running timer that expires first, or nil.
func (p *process) firstTimer() (first *sla.Timer) {
	for i := range p.latest.Timers {
		timer := &p.latest.Timers[i]
		isRunning := timer.Active && !timer.Expired && !timer.Due.IsZero()
		if isRunning && (first == nil || timer.Due.Before(first.Due)) {
			first = timer
		}
	}
	return first
}

// firstTimerDue returns a function that gives the due instant of the first timer, or nil if no timer is running.
func (p *process) firstTimerDue() func() time.Time {
	first := p.firstTimer()
	if first == nil {
		return nil
	}
	name := first.Name
	return func() time.Time {
		return p.latest.Timers[slices.IndexFunc(p.latest.Timers, func(k sla.Timer) bool { return k.Name == name })].Due
	}
}

// limitEnd returns when a limit that is a parameter of an indicator ends. It returns false if there is no such limit.
func (p *process) limitEnd(indicator, name string, since time.Time, pauses ...calendar.Pause) (time.Time, bool) {
	limit, err := calendar.ParseLimit(p.city.parameter(indicator, name))
	if err != nil {
		return time.Time{}, false
	}

	at, _, err := p.cal.Due(limit, since, pauses)
	if err != nil {
		return at, false
	}
	return at, true
}

// thresholdFrom returns a function that gives the instant by which both a threshold of idle and the step's limit
// have passed.
func (p *process) thresholdFrom(threshold string, since time.Time) func() time.Time {
	_, ok := p.limitEnd("idle", threshold, since)
	p.require(ok)
	return func() time.Time {
		at, _ := p.limitEnd("idle", threshold, since)
		return calendar.Later(at, p.latest.Due)
	}
}
