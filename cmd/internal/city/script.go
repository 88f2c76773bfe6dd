package city

import (
	"slices"
	"time"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/organisation"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/domain/sla"
)

// This file has the building blocks of the scenarios' scripts. A helper that returns no result aborts the script if it
// fails; see [process.require].

// tryScript runs a script, and reports whether the script ran to its end. It returns false if the script was aborted by
// [process.require], whose panic it recovers.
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

// require aborts the running script unless ok is true. It does so with a panic that [process.tryScript] recovers. The
// simulated case then continues normally.
func (p *process) require(ok bool) {
	if !ok {
		p.aborted = true
		panic(p)
	}
}

// runUntil simulates normal work on the case, without detours, until the given condition is true. Scripts use it to
// bring a case to the point where their scenario begins. It aborts the script if the case ends first.
func (p *process) runUntil(holds func() bool) {
	before := p.mainPathOnly
	p.mainPathOnly = true
	for p.require(p.observe()); !holds(); p.require(p.observe()) {
		p.step()
	}
	p.mainPathOnly = before
}

// takeOnWhere simulates normal work until the case reaches a step with a transition that the given filter accepts. An
// officer then picks up the case. It aborts the script if the case ends first.
func (p *process) takeOnWhere(matches transitionFilter) {
	p.runUntil(func() bool { return p.isWorkDue() && p.canMake(matches) && p.takeOn() })
}

// takeOnSomewhere simulates normal work up to a randomly chosen step, and has an officer pick up the case there.
// Scripts use it to vary where their scenario happens. The given function, if not nil, restricts the choice to steps at
// which it returns true. The script is aborted if the case ends first.
func (p *process) takeOnSomewhere(matches func() bool) {
	p.runUntil(func() bool {
		isCandidate := p.isWorkDue() && (matches == nil || matches())
		if !isCandidate || !p.city.chance(50) {
			return false
		}
		if !p.takeOn() {
			return false
		}

		// takeOn also returns true if the unit has no available officer, so check for one.
		return p.isWorkDue() && len(p.actorsIn(procedure.ByAssignee)) > 0
	})
}

// isWorkDue reports whether an office must work on the case now: the case is open, is neither waiting nor suspended,
// and its step has a due date.
func (p *process) isWorkDue() bool {
	v := &p.latest
	return v.Outcome == "" && v.WaitsFor == "" && !v.Suspended && !v.Due.IsZero()
}

// hasDaysLeft reports whether the case's nearest deadline is more than two working days away, which gives a script time
// to act out a delay. It ignores expired timers, and returns false if no timer is running.
func (p *process) hasDaysLeft() bool {
	due := p.firstTimerDue()
	return due != nil && p.minutesUntil(due()) > 2*workingDay
}

// justArrived reports whether the case has just been handed to another unit, for a step that should take real work.
// Such a step has more than nine working hours left, and is not merely a review of somebody else's work. Scripts use it
// to find a place where passing the case straight on would be suspicious.
func (p *process) justArrived() bool {
	isNewInUnit := p.handedOverAt.Equal(p.latest.At)
	return p.isWorkDue() && isNewInUnit && !isReview(p.current()) && p.minutesUntil(p.latest.Due) > 9*60
}

// handsOver reports whether the normal transition from the current state passes the case to another unit.
func (p *process) handsOver() bool {
	main := p.mainTransition(p.current())
	if main == nil {
		return false
	}
	next := p.State(p.target(main, p.latest.State))
	return next.Outcome == "" && !p.sameUnits(p.latest.Assignee.Role, next.Owner)
}

// canAddWork reports whether the normal transition from the current state accepts any inputs. Inputs show in the
// journal that the unit did some work.
func (p *process) canAddWork() bool {
	main := p.mainTransition(p.current())
	return main != nil && len(main.Needs) > 0
}

// canSkipWork reports whether the unit can pass the case on without any sign of work. The normal transition must lead
// to another unit, require no input and issue no document.
func (p *process) canSkipWork() bool {
	main := p.mainTransition(p.current())
	return p.handsOver() && len(main.Issues) == 0 && needsNothing(main)
}

// matchingTransitions returns those manual transitions of the case's current state that the given filter accepts.
func (p *process) matchingTransitions(matches transitionFilter) (list []*procedure.Transition) {
	s := p.current()
	for _, trans := range s.Transitions {
		if !trans.Automatic() && matches(p.site, s, trans) {
			list = append(list, trans)
		}
	}
	return list
}

// canMake reports whether the current state has a manual transition that the given filter accepts. It does not check
// that anybody is allowed to make it.
func (p *process) canMake(matches transitionFilter) bool {
	return len(p.matchingTransitions(matches)) > 0
}

// mustMake is like [process.tryMake], but aborts the script if no transition is accepted.
func (p *process) mustMake(matches transitionFilter, edits ...func(*engine.Command)) {
	p.require(p.tryMake(matches, edits...))
}

// tryMake simulates an authorised person making one of the transitions that the given filter selects, and reports
// whether the engine accepted the command. The command gets random inputs, which the optional functions can then edit.
func (p *process) tryMake(matches transitionFilter, edits ...func(*engine.Command)) bool {
	return p.tryMakeAs(func(string) bool { return true }, matches, edits...)
}

// tryMakeAs simulates somebody making one of the current state's transitions, and reports whether the engine accepted
// the command. role and matches select the roles that may act and the transitions to try. Every available person in
// those roles is tried, until one succeeds. The command gets random inputs, and edits can then change it.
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

// forward has an officer forward the case to the given unit, with a random reason. It aborts the script if the engine
// refuses.
func (p *process) forward(to string) {
	officer := p.latest.Assignee.Officer
	if officer == "" {
		officer = p.city.pick(p.actorsIn(procedure.ByAssignee))
	}
	cmd := p.command(engine.Forward, officer)
	cmd.Input = map[string]any{engine.KeyUnit: to, engine.KeyReason: p.city.pick(reasons).In(p.city.Lang)}
	p.require(p.do(cmd))
}

// forwardTargets returns the other units that the case can be forwarded to. Units in the step's own role come first,
// followed by those in the roles that the state's ForwardTo lists.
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

// delay is a range of working minutes from which a random waiting time is drawn.
type delay struct{ low, high int }

// Typical delays of simulated people, as ranges of working minutes. The first two are how long an officer keeps a case
// before passing it on. The third is how long an applicant waits before applying again.
var (
	afterReading   = delay{80, 200}
	withoutReading = delay{3, 40}
	daysLater      = delay{workingDay, 4 * workingDay}
)

// mustWait sleeps for a random time in the given range. It aborts the script if the case leaves its state or unit
// meanwhile.
func (p *process) mustWait(d delay) { p.require(p.wait(p.city.between(d.low, d.high))) }

// spend sleeps for a random share of [process.timeLeft], between low and high percent. It aborts the script if the case
// leaves its state or unit meanwhile.
func (p *process) spend(low, high int) { p.require(p.wait(p.shareOfTimeLeft(low, high))) }

// idlePast leaves the case untouched until some time after a deadline. The delay is a random number of working hours
// between low and high. It returns early if the case leaves its state or unit.
//
// instant returns the deadline. It is a function because a correction of the calendar can move the deadline during the
// wait. If it is nil, there is no deadline, and the script is aborted.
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

// idleUntilDeadline simulates an officer who ignores the case until its nearest deadline is at most 40 working minutes
// away. It aborts the script if there are two working days or less to begin with, or if the case leaves its state or
// unit meanwhile.
func (p *process) idleUntilDeadline() {
	p.require(p.hasDaysLeft())
	for due := p.firstTimerDue(); p.minutesUntil(due()) > 40; {
		p.require(p.wait(p.minutesUntil(due()) - p.city.between(10, 39)))
	}
}

func (p *process) stepDue() time.Time { return p.latest.Due }

// firstTimer returns the running case timer that is due first, or nil if there is none. Timers that have already
// expired are ignored.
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

// firstTimerDue returns a function that gives the due date of the timer that is now the most urgent. The function reads
// the latest state of the case, so it reflects later changes to that due date. firstTimerDue returns nil if no timer is
// running.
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

// limitEnd returns when a time limit of an indicator runs out. The limit is one of the indicator's named settings. For
// example, the setting "after" of the indicator "idle" says how long a case may lie untouched.
//
// The limit starts at the given time, and does not run during the pauses. limitEnd returns false if there is no such
// setting, or if the calendar cannot compute the date.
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

// thresholdFrom returns a function that computes when the case will count as idle, if nobody touches it after the given
// time. If the current step has a due date, the result is never before that date.
//
// The threshold argument selects how long the case may lie untouched, by naming a setting of the rule that detects idle
// cases:
//
//   - "after" is the normal limit.
//   - "urgent" applies once a reminder or requested documents have arrived.
//
// The running script is aborted if there is no such setting.
func (p *process) thresholdFrom(threshold string, since time.Time) func() time.Time {
	_, ok := p.limitEnd("idle", threshold, since)
	p.require(ok)
	return func() time.Time {
		at, _ := p.limitEnd("idle", threshold, since)
		return calendar.Later(at, p.latest.Due)
	}
}
