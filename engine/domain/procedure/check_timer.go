package procedure

import (
	"fmt"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/sla"
	"github.com/motcua/motcua/engine/i18n"
)

// timerSpan records the states in which one timer may be active. The slices are indexed by state. A timer is "on" from
// when it starts until it stops, even while it is paused.
type timerSpan struct {
	on      []bool // running or paused
	running []bool // on and not paused
	off     []bool // not started, or stopped
	starts  []bool // a case may enter the state with the timer off, and the timer is then on
}

// everStarts reports whether there is any state in which the timer may be active.
func (s timerSpan) everStarts() bool { return slices.Contains(s.on, true) }

// checkTimerSpans works out the states in which each timer may be active, and returns the results in the order of
// c.m.Timers. It also reports these problems:
//
//   - A timer never starts (C24).
//   - An entry under "starts" or "restarts" can never have an effect (C76).
//   - A transition waits for a timer that is never active in its state (C16).
//   - A timer stops while the office still has work, and no other timer runs (C41).
//   - A deadline keeps running during a wait that has no time limit (C37). The case would become overdue although the
//     office owes no work.
func (c *compiler) checkTimerSpans(g *graph) []timerSpan {
	spans := make([]timerSpan, len(c.m.Timers))
	for i, timer := range c.m.Timers {
		spans[i] = g.spanOf(timer)

		// If no state is reachable at all, the mistake is in the opening transition and not in the timer.
		if !spans[i].everStarts() && slices.Contains(g.reached, true) {
			c.addError("C24 never", "timers."+timer.Name)
		}
		c.checkIdleStarts(g, timer, spans[i])
	}

	for s, state := range g.states {
		// A working state without a limit is reported as C07.
		isUnlimitedWait := len(state.Within.Limits) == 0 && !state.Works()
		for i, timer := range c.m.Timers {
			if spans[i].running[s] && isUnlimitedWait && !timer.IsPeriod {
				c.addError("C37", "states."+state.Name+".within", timer.Name, state.Name)
			}
		}

		if g.reached[s] { // no timer is on in an unreachable state (C08), so checking it would add misleading errors
			c.checkExpiryTriggers(state, s, spans)
		}
	}

	c.checkUntimed(g, spans)
	return spans
}

// checkIdleStarts reports warning C76 for each entry under the timer's "starts" that a case meets only while the timer
// is already on, and for each entry under "restarts" that never finds it on.
func (c *compiler) checkIdleStarts(g *graph, timer *Timer, span timerSpan) {
	// Another error can make an entry look idle. A generated child procedure has no author to warn.
	if hasErrors(c.diagnostics) || c.isDerived {
		return
	}

	var starting, restarting []string
	for s, state := range g.states {
		if span.starts[s] {
			starting = append(starting, state.Name)
		}
		for _, transition := range state.Transitions {
			if span.off[s] && !slices.Contains(timer.Stops, state.Name) && timer.isStartedBy(transition) {
				starting = append(starting, transition.Event)
			}
			staysOn := func(e edge) bool { return e.transition == transition && timer.isOnAfter(g.states[e.to], true) }
			if span.on[s] && (transition.canStay() || slices.ContainsFunc(g.out[s], staysOn)) {
				restarting = append(restarting, transition.Event)
			}
		}
	}

	for _, name := range slices.Concat(timer.Starts, timer.StartTransitions) {
		if !slices.Contains(starting, name) {
			c.warn("C76", "timers."+timer.Name+".starts", name)
		}
	}
	for _, event := range timer.Restarts {
		if !slices.Contains(restarting, event) {
			path := "timers." + timer.Name + ".restarts"
			c.add(Diagnostic{Code: "C76", Cause: "restarts", Path: path, Args: []string{event}, Warning: true})
		}
	}
}

// checkExpiryTriggers reports error C16 if a state has a transition that fires when a timer expires, but that timer is
// never active in the state. It skips a timer that never starts at all, because that is reported as C24.
//
// s is the state's index. spans gives, for each timer, the states in which it may be active.
func (c *compiler) checkExpiryTriggers(state *State, s int, spans []timerSpan) {
	for _, transition := range state.Transitions {
		if !transition.triggeredBy(TriggerExpiryOf) {
			continue
		}

		i := slices.IndexFunc(c.m.Timers, func(timer *Timer) bool { return timer.Name == transition.After.Timer })
		if !spans[i].on[s] && spans[i].everStarts() {
			c.addError("C16 timer", transition.path)
		}
	}
}

// spanOf returns the states in which timer may be active, by following every path through the procedure. The search
// visits each state at most twice: once with the timer on, and once with it off.
func (g *graph) spanOf(timer *Timer) timerSpan {
	span := timerSpan{
		on:      make([]bool, len(g.states)),
		running: make([]bool, len(g.states)),
		off:     make([]bool, len(g.states)),
		starts:  make([]bool, len(g.states)),
	}

	var enter func(s int, wasOn bool)
	enter = func(s int, wasOn bool) {
		isOn := timer.isOnAfter(g.states[s], wasOn)
		span.starts[s] = span.starts[s] || (isOn && !wasOn)
		seen := span.off
		if isOn {
			seen = span.on
		}
		if seen[s] {
			return
		}

		seen[s] = true
		// Read span.on and not isOn, so that a second visit with the timer off does not clear the flag.
		span.running[s] = span.on[s] && !slices.Contains(timer.PausedIn, g.states[s].Name)
		for _, e := range g.out[s] {
			enter(e.to, isOn)
		}
	}

	for _, e := range g.openings {
		enter(e.to, timer.StartsAtOpening())
	}
	for s, state := range g.states {
		if g.reached[s] && slices.ContainsFunc(state.Transitions, timer.isStartedBy) {
			enter(s, true)
		}
	}
	return span
}

func (k *Timer) isStartedBy(transition *Transition) bool {
	return slices.Contains(k.StartTransitions, transition.Event)
}

func (k *Timer) isRestartedBy(transition *Transition) bool {
	return slices.Contains(k.Restarts, transition.Event)
}

// isOnAfter reports whether the timer is on (running or paused) after a case enters the given state. wasOn says whether
// the timer was on before. A state that stops or pauses the timer never starts it, even if it is also listed in
// k.Starts.
func (k *Timer) isOnAfter(s *State, wasOn bool) bool {
	switch {
	case s.Final() || slices.Contains(k.Stops, s.Name):
		return false
	case slices.Contains(k.PausedIn, s.Name):
		return wasOn
	default:
		return wasOn || slices.Contains(k.Starts, s.Name)
	}
}

// checkUntimed reports warning C41 if a timer stops in a state where the office still has work, and no other timer runs
// there. A delay in that state could never make the case late.
//
// Timers that set no deadline are ignored. spans gives, for each timer, the states in which it may be active.
func (c *compiler) checkUntimed(g *graph, spans []timerSpan) {
	var deadlines []timerSpan
	for i, timer := range c.m.Timers {
		if !timer.IsPeriod {
			deadlines = append(deadlines, spans[i])
		}
	}

	for i, timer := range c.m.Timers {
		for s, state := range g.states {
			if timer.IsPeriod || !slices.Contains(timer.Stops, state.Name) || !state.Works() {
				continue
			}

			// The stop matters only if a case can arrive in this state with the timer on.
			endsHere := g.isEnteredFrom(spans[i].on, s)
			anotherRuns := slices.ContainsFunc(deadlines, func(span timerSpan) bool { return span.running[s] })
			if endsHere && !anotherRuns {
				c.warn("C41", "timers."+timer.Name+".stops", timer.Name, state.Name)
			}
		}
	}
}

// maxSteps is the most visits to states that one pathSearch may make before it gives up.
const maxSteps = 100_000

// checkDesignedPaths reports warning C35 if the time limits of consecutive states add up to more than a timer allows.
// An example is three steps of 4 days each under a 10-day timer. This is not an error, because some officially
// published procedures have the same flaw.
//
// Only "designed" paths count, which are those on which nothing goes wrong. Such a path never repeats a state, sends
// the case back, or extends or restarts the timer. It also uses no transition that all states share, such as
// withdrawal.
func (c *compiler) checkDesignedPaths(g *graph, spans []timerSpan) {
	for i, declared := range c.m.Timers {
		if declared.IsPeriod { // the timer sets no deadline, so no work has to fit within it
			continue
		}

		for index, guarded := range declared.Within.Limits {
			// Skip a limit that ends on a date, because it has no length. Also skip an invalid limit, which the parser
			// has already reported.
			limit := guarded.Limit
			if limit.Until != "" || limit.Check() != nil {
				continue
			}

			search := pathSearch{g: g, timer: declared, span: spans[i], index: index, limit: limit}
			for _, s := range search.starts() {
				search.visit(s, 0)
			}

			path := "timers." + declared.Name + ".within"
			switch {
			case search.steps > maxSteps: // with only one argument, the message says that the search gave up
				c.warn("C35", path, declared.Name)
			case search.longest > search.lengthOf(limit):
				c.warn("C35", path, search.bestText(), search.lengthText(), declared.Name, limit.Text().String())
			}
		}
	}
}

// pathSearch checks whether a procedure's states fit within a timer's limit. For example, three consecutive states of 4
// days each do not fit within 10 days. It searches depth first for the path whose time limits add up to the most, and
// gives up after maxSteps visits to states.
//
// A timer can have different limits for different conditions, and each limit needs its own pathSearch.
type pathSearch struct {
	g     *graph
	timer *Timer
	span  timerSpan
	index int // the index of limit in timer.Within.Limits
	limit sla.Limit

	steps   int
	path    []int // the state indexes on the current path
	longest int64
	best    []int // the longest path so far; the field longest holds its total time
}

// starts returns the indexes of the reachable states in which the timer can start or restart. The search for the
// timer's longest path begins at each of them.
func (ps *pathSearch) starts() []int {
	var starts []int
	for s := range ps.g.states {
		if ps.g.reached[s] && ps.span.on[s] && ps.timer.startsIn(ps.g, s) {
			starts = append(starts, s)
		}
		for _, e := range ps.g.out[s] {
			if ps.span.on[s] && ps.timer.isRestartedBy(e.transition) && ps.timer.isOnAfter(ps.g.states[e.to], true) {
				starts = append(starts, e.to)
			}
		}
	}
	return starts
}

// visit is one step of a depth-first search through the states that ps.timer covers. The search finds the path with the
// largest sum of time limits, and gives up after maxSteps calls.
//
// visit appends the state with index s to the current path, and saves the path if it is the longest so far. length is
// the path's total time before that state.
func (ps *pathSearch) visit(s int, length int64) {
	ps.steps++
	if ps.steps > maxSteps {
		return
	}

	ps.path = append(ps.path, s)
	length += ps.lengthOf(ps.stateLimit(s))
	if length > ps.longest {
		ps.longest = length
		ps.best = slices.Clone(ps.path)
	}

	for _, e := range ps.g.out[s] {
		staysOn := ps.timer.isOnAfter(ps.g.states[e.to], true)
		if staysOn && ps.isDesigned(e) && ps.canTake(e) {
			ps.visit(e.to, length)
		}
	}
	ps.path = ps.path[:len(ps.path)-1]
}

// isDesigned reports whether edge e is normal progress for a case that has passed through the states in ps.path. Only
// normal progress counts when checking that a procedure's steps fit within a timer's limit.
//
// A transition is not normal progress if it sends the case back, extends or restarts the timer, or revisits a state.
// Nor is a transition that all states share, such as withdrawal.
func (ps *pathSearch) isDesigned(e edge) bool {
	if e.branch.SendsBack || e.transition.everywhere || ps.timer.isRestartedBy(e.transition) {
		return false
	}
	extendsTimer := slices.ContainsFunc(e.transition.Extends, func(x Extension) bool {
		return x.Timer == ps.timer.Name
	})
	return !extendsTimer && !slices.Contains(ps.path, e.to)
}

// canTake reports whether a case that has the time limit ps.limit could follow edge e, one branch of a transition.
//
// For example, a timer may allow 5 days if a case is urgent, and 10 days otherwise. When checking that the procedure's
// steps fit in 10 days, the search must skip a branch that only urgent cases take. Guards are compared only by their
// source text.
func (ps *pathSearch) canTake(e edge) bool {
	trueGuard := ps.timer.Within.Limits[ps.index].When.source()
	for i := range e.transition.Branches {
		earlier := &e.transition.Branches[i]
		if earlier.path == e.branch.path {
			break
		}
		if earlier.When != nil && earlier.When.source() == trueGuard {
			return false // the earlier branch would be taken instead
		}
	}

	return !ps.isFalse(e.transition.When) && !ps.isFalse(e.branch.When)
}

// isFalse reports whether a guard must be false for every case that has the time limit ps.limit.
//
// A timer uses the first of its limits whose guard is true. For example, it may allow 5 days if a case is urgent, and
// 10 days otherwise. If ps.limit is the 10 days, the guard "urgent" must be false. Guards are compared only by their
// source text.
func (ps *pathSearch) isFalse(guard *Guard) bool {
	if guard == nil {
		return false
	}
	earlier := ps.timer.Within.Limits[:ps.index]
	return slices.ContainsFunc(earlier, func(l GuardedLimit) bool { return l.When.source() == guard.source() })
}

// lengthOf converts a time limit to a number, so that limits in different units can be added up and compared. The
// number is approximate; see [sla.Limit.Length].
//
// If the timer being checked counts calendar days, 8 working hours count as exactly one day. Two steps of 4 working
// hours then fit a 1-day timer, as officially published procedures assume.
func (ps *pathSearch) lengthOf(l sla.Limit) int64 {
	if l.Unit == calendar.WorkingMinute && !ps.limit.Unit.IsWorkingTime() {
		return l.Length() / 7 * 5 // Length scales working time by 7/5 to allow for weekends; undo that
	}
	return l.Length()
}

// stateLimit returns how much of the timer's time a case may spend in a state, which is given by its index. That is the
// state's own time limit. If several of the state's limits could apply, it is the longest of them.
//
// The result is zero if the timer is paused in the state, or if the state has no limit.
func (ps *pathSearch) stateLimit(s int) sla.Limit {
	state := ps.g.states[s]
	if slices.Contains(ps.timer.PausedIn, state.Name) {
		return sla.Limit{}
	}

	var largest sla.Limit
	for _, limit := range ps.compatibleLimits(state.Within.Limits) {
		if ps.lengthOf(limit) > ps.lengthOf(largest) {
			largest = limit
		}
	}
	return largest
}

// compatibleLimits filters a state's time limits, and keeps those that can apply to the same case as the timer's limit,
// ps.limit.
//
// Each limit may have a condition, such as that the case is urgent. If one of the state's limits has the same condition
// as ps.limit, only that one is returned. Otherwise the result is every limit that cannot be ruled out.
func (ps *pathSearch) compatibleLimits(limits []GuardedLimit) []sla.Limit {
	timerGuard := ps.timer.Within.Limits[ps.index].When.source()

	var compatible []sla.Limit
	for _, guarded := range limits {
		guard := guarded.When.source()
		if guard == timerGuard && guard != "" {
			return []sla.Limit{guarded.Limit}
		}
		if !ps.isFalse(guarded.When) {
			compatible = append(compatible, guarded.Limit)
		}
	}
	return compatible
}

// bestText formats the longest path that the search found, as in "check → sign", for a warning that the path takes too
// long. A state that waits until a date has no fixed length, so the text notes that its time was not counted.
func (ps *pathSearch) bestText() string {
	isUntil := func(l GuardedLimit) bool { return l.Limit.IgnoresStart() }

	var steps []i18n.Text
	for _, s := range ps.best {
		state := ps.g.states[s]
		step := i18n.Verbatim(state.Name)
		if wait := find(state.Within.Limits, isUntil); wait != nil {
			step = i18n.T("%s (excluding the wait until %s)", state.Name, wait.Limit.Until)
		}
		steps = append(steps, step)
	}
	return i18n.Join(steps, " → ").String()
}

// lengthText formats the total time of the longest path that the search found, such as "10.5 working days". The text is
// for a warning that the steps take longer than their timer allows, so it uses the timer's unit.
//
// The total is rounded up. The text begins with "about" if the total is an estimate, as when working days were
// converted to calendar days.
func (ps *pathSearch) lengthText() string {
	unit := ps.limit.Unit
	if unit == calendar.SameDay { // "same day" has no count in which to state a length
		unit = calendar.WorkingDay
	}
	unitLength := sla.Limit{Limit: calendar.Limit{N: 1, Unit: unit}}.Length()
	text := calendar.Limit{N: (ps.longest + unitLength - 1) / unitLength, Unit: unit}.Text()

	isEstimate := slices.ContainsFunc(ps.best, func(s int) bool { return !convertsExactly(ps.stateLimit(s).Unit, unit) })
	if isEstimate {
		return i18n.T("about %s", text).String()
	}

	// Show fractions of a day, because rounding up would exaggerate a path that is only a few hours too long. Other
	// units stay rounded.
	countsDays := unit == calendar.WorkingDay || unit == calendar.Day
	if !countsDays || ps.longest%unitLength == 0 {
		return text.String()
	}

	// Show at most two decimal places.
	hundredths := (ps.longest*100 + unitLength - 1) / unitLength
	digits := fmt.Sprintf("%d.%02d", hundredths/100, hundredths%100)
	days := i18n.Number(strings.TrimSuffix(strings.TrimRight(digits, "0"), "."))
	if unit == calendar.WorkingDay {
		return i18n.T("%s working days", days).String()
	}
	return i18n.T("%s days", days).String()
}

// convertsExactly reports whether a time limit can be converted from one unit to another without estimating. If not, an
// error message says "about" before the converted length. For example, converting working days to calendar days, or
// months to days, is only an estimate.
//
// Working minutes count as exact in any unit, because published procedures equate 8 working hours with one day, even a
// calendar day. The zero unit stands for no time at all, and is also exact.
func convertsExactly(from, to calendar.Unit) bool {
	if from == 0 || from == calendar.WorkingMinute {
		return true
	}
	mixesWorkingTime := from.IsWorkingTime() != to.IsWorkingTime()
	mixesMonths := (from == calendar.Month) != (to == calendar.Month)
	return !mixesWorkingTime && !mixesMonths
}

// checkBudget validates the "within" key of a timer or state, calling checkItem for each of its time limits. The first
// limit whose condition is true applies to a case, and the last limit is the default. So the last limit must have no
// condition, and every other limit must have one (error C15).
func (c *compiler) checkBudget(path string, budget BudgetDef, checkItem func(path string, limit sla.Limit)) {
	if budget.NotCounting != "" && !budget.Reason.IsZero() {
		c.addError("C80", notCountingPath(path))
	}
	if budget.As != "" {
		return // the limits were copied from the timer or state that As names, and are checked there
	}

	// A Reason explains why a wait has no limit, so it cannot be combined with limits.
	count := len(budget.Limits)
	if count > 0 && !budget.Reason.IsZero() {
		c.addError("C04", path, budget.Reason.String(), wantLimit)
	}

	for i, item := range budget.Limits {
		at := itemPath(path, i, count)
		checkItem(at, item.Limit)
		c.checkNotCounting(path, budget.NotCounting, item.Limit)

		isUnguarded := item.When == ""
		isLast := i == count-1
		if isUnguarded != isLast {
			c.addError("C15", at)
		}
	}
}

// checkLimitOrShare validates one time limit of a state. Besides an ordinary limit such as "5 working days", a state
// may be given a share of the time allowed for the whole case, such as "rest of the total".
func (c *compiler) checkLimitOrShare(path string, limit sla.Limit) {
	if limit.IsShare() {
		c.checkShare(path, limit)
	} else {
		c.checkLimit(path, limit)
	}
}

// checkShare validates a state's time limit that is a share of the time allowed for the whole case. The share must be a
// fraction, such as "40 of 80 working hours", or "rest of the total".
//
// There must also be a clear total to share. Violations are error C04.
func (c *compiler) checkShare(path string, share sla.Limit) {
	isInMinutes := share.Unit == calendar.WorkingMinute && share.CutOff == 0
	isPart := isInMinutes && 0 < share.N && share.N <= share.Of && !share.IsRest
	isRest := share == sla.Limit{IsRest: true}
	isWellFormed := isPart || isRest

	switch {
	case !c.def.HasTotal():
		c.addError("C04", path, share.String(), wantOwnLimit)
	case !isWellFormed:
		c.addError("C04", path, share.String(), wantShare)
	}
}

// isAmount reports whether a limit is a plain amount of time, such as "2 working days". Only such an amount can be
// added to or subtracted from another limit. For example, an end date and "same day" are not amounts. Nor is a limit
// that depends on a cut-off time of day.
func isAmount(l sla.Limit) bool {
	isValidCount := !l.IsDated() && !l.IsShare() && l.Check() == nil
	return isValidCount && l.Unit != calendar.SameDay && l.CutOff == 0
}

// checkWarnings validates the "warn_at" key of a state or timer, which says when to warn that time is running out. Each
// warning must be a percentage of the time limit, or an amount of time such as "2 working days". budget holds the time
// limits. Violations are error C04.
func (c *compiler) checkWarnings(path string, warnings []sla.Warning, budget BudgetDef) {
	// A waiting state may give a reason instead of a limit. It then has no due date to warn about.
	if len(warnings) > 0 && !budget.Reason.IsZero() {
		c.addError("C04", path, "warn_at", wantWarnable)
		return
	}
	// Bound the number of warnings, because the engine goes through all of them whenever it works out what is due next
	// in a case.
	if len(warnings) > maxWarnings {
		c.addError("C04", path, "warn_at", wantWarnings)
	}

	for i, warning := range warnings {
		at := itemPath(path, i, len(warnings))
		switch {
		// A percentage needs limits of a fixed length, which rules out months, "same day" and end dates.
		case warning.Percent != 0:
			isInRange := 1 <= warning.Percent && warning.Percent <= 100
			hasLimitToo := warning.Limit != calendar.Limit{} || warning.Repeats
			if !isInRange || hasLimitToo || !allowsPercent(budget.Limits) {
				c.addError("C04", at, "warn_at", wantPercent)
			}
		case !isAmount(sla.Limit{Limit: warning.Limit}), warning.Repeats && !warning.After:
			c.addError("C04", at, "warn_at", wantAmount)
		}
	}
}

// allowsPercent reports whether every limit has a fixed length, so that a warning can be set at a percentage of it.
// Months, "same day" and limits that end on a date have no fixed length.
func allowsPercent(limits []LimitDef) bool {
	for _, l := range limits {
		if l.Limit.Until != "" || l.Limit.Unit == calendar.Month || l.Limit.Unit == calendar.SameDay {
			return false
		}
	}
	return true
}

// checkTimers validates the declaration of each timer: its title, legal basis, limits, warnings and the states that it
// names. A timer must not start in a state that stops or pauses it (error C24). It may pause only in a state that waits
// for somebody else (error C25).
func (c *compiler) checkTimers() {
	for _, timer := range c.def.Timers {
		path := "timers." + timer.Name
		c.checkTitle(path+".title", timer.Title)
		if len(timer.Basis) == 0 {
			c.addError("C04", path+".basis", "basis", wantBasis)
		}
		if len(timer.Within.Limits) == 0 { // unlike a waiting state, a timer cannot give a reason in place of a limit
			c.addError("C04", path+".within", "within", wantLimit)
		} else {
			c.checkBudget(path+".within", timer.Within, c.checkLimit)
		}
		switch {
		case timer.Within.isUnreadable(): // that is reported, and says nothing about the ending
		case timer.Ending != calendar.Ending{} && !slices.ContainsFunc(timer.Within.Limits, c.endsWithDate):
			c.addError("C73", path+".within")
		case timer.Ending.RollsForward && !slices.ContainsFunc(timer.Within.Limits, countsForward):
			c.addError("C73 before", path+".roll_forward")
		}

		c.checkSet(path+".starts", timer.Starts, c.checkStart)
		c.checkSet(path+".restarts", timer.Restarts, c.checkRestart)
		c.checkSet(path+".stops", timer.Stops, c.checkStateName)
		c.checkSet(path+".paused_in", timer.PausedIn, func(at, name string) {
			c.checkStateName(at, name)

			// A timer must not pause while the office works, because that would hide the office's own time. A timer
			// that runs until a date cannot pause at all, because a pause would not move the date.
			switch state := c.def.State(name); {
			case timer.Within.hasUntil():
				c.addError("C25 until", path+".paused_in")
			case state != nil && !state.waits():
				c.addError("C25", at, name)
			}
		})
		if timer.IsPeriod && len(timer.WarnAt) > 0 { // the timer sets no due date to warn about
			c.addError("C04", path+".warn_at", "warn_at", wantWarnable)
		} else {
			c.checkWarnings(path+".warn_at", timer.WarnAt, timer.Within)
		}

		starts := timer.Starts
		// A timer with no "starts" key begins when the case opens. If Open is nil, checkHeader reports it.
		if len(starts) == 0 && c.def.Open != nil {
			starts = c.def.Open.destinations()
		}
		// Reject a state that both starts the timer and stops or pauses it, because one of the two would be ignored. A
		// stop overrides a start, and a start overrides a pause.
		stopsOrPauses := func(state string) bool {
			return slices.Contains(timer.Stops, state) || slices.Contains(timer.PausedIn, state)
		}
		if slices.ContainsFunc(starts, stopsOrPauses) {
			c.addError("C24", path)
		}
	}
}

// endsWithDate reports whether limit l is due on a whole day, such as "5 working days" or "until" a date field. It
// returns false if l is due at an exact time, such as "4 hours" or "until" an instant field.
func (c *compiler) endsWithDate(l LimitDef) bool {
	if field := c.def.field(l.Limit.Until); field != nil && countsForward(l) {
		return field.Type == Date
	}
	return !isInHours(l.Limit)
}

// checkStart validates one name in a timer's "starts" key. The name must be a declared state or event (error C03).
//
// An event is allowed only if its transitions never change the case's state (error C24). To start a timer on a change
// of state, the author must name the new state instead.
func (c *compiler) checkStart(path, name string) {
	if c.def.hasState(name) || !c.def.hasEvent(name) {
		c.checkStateName(path, name)
		return
	}
	for _, transition := range c.def.transitions() {
		if transition.Event == name && slices.ContainsFunc(transition.destinations(), c.def.hasState) {
			c.addError("C24 leaves", path, name)
		}
	}
}

// checkRestart validates one name in a timer's "restarts" key, which must be a declared event (error C03).
func (c *compiler) checkRestart(path, name string) {
	switch {
	case c.def.hasEvent(name):
	case c.def.hasState(name):
		c.addError("C03 restarts", path, name)
	default:
		c.addError("C03 event", path, name)
	}
}

// checkExtensions reports error C26 if a transition tries to extend a time limit that cannot be extended. The
// transition's "extends" key names either a timer or the limit of the current state.
//
// Both the limit and the extension must be fixed amounts of time, in the same kind of unit. For example, 5 calendar
// days cannot be added to 10 working days, and nothing can be added to a limit that ends on a date.
func (c *compiler) checkExtensions(state *StateDef, transition *Transition) {
	for _, extension := range transition.Extends {
		extended := state.Within
		if extension.Timer != sla.StepTimer {
			timer := c.def.timer(extension.Timer)
			if timer == nil {
				continue // reported as C03
			}
			extended = timer.Within
		}

		// A state's limit may be a share of the time for the whole case, such as "rest of the total". Each case
		// computes its own share, so there is no fixed amount to add to. The transition can extend the overall deadline
		// instead.
		isOtherKind := func(l LimitDef) bool {
			return l.Limit.Unit.Kind() != extension.Limit.Unit.Kind() || l.Limit.IsShare()
		}
		isStatedWait := len(extended.Limits) == 0 // the state is a wait that gives a reason in place of a limit

		path := transition.path + ".extends." + extension.Timer
		switch {
		case extended.isUnreadable(): // the invalid limit is reported elsewhere, and its unit is unknown
		case extended.hasUntil(): // the limit follows a date field, so the message suggests changing that field
			c.addError("C26 until", path)
		case extension.Limit.Until != "" || isStatedWait || slices.ContainsFunc(extended.Limits, isOtherKind):
			c.addError("C26", path)
		}
	}
}
