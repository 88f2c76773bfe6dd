package procedure

import (
	"fmt"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
)

// clockSpan marks, by state index, where a clock may be on.
type clockSpan struct {
	on      []bool // running or paused
	running []bool // on and not paused
}

// checkClockSpans computes the span of each clock. It reports clocks that never start (C24),
// states without a limit in which a clock runs (C37), triggers on a clock that is never on in
// their state (C16), and working states left without a clock (C41).
func (c *compiler) checkClockSpans(g *graph) []clockSpan {
	spans := make([]clockSpan, len(c.m.Clocks))
	for i, k := range c.m.Clocks {
		spans[i] = g.spanOf(k)
		if !slices.Contains(spans[i].on, true) && slices.Contains(g.reached, true) {
			c.fault("C24 never", "clocks."+k.Name)
		}
	}
	for s, state := range g.states {
		for i, k := range c.m.Clocks {
			if spans[i].running[s] && len(state.Within.Limits) == 0 && !state.Works() { // else C07
				c.fault("C37", "states."+state.Name+".within", k.Name, state.Name)
			}
		}
		for _, m := range state.Moves {
			if m.triggeredBy(TriggerExpiryOf) && g.reached[s] {
				i := slices.IndexFunc(c.m.Clocks, func(k *Clock) bool { return k.Name == m.After.Clock })
				if !spans[i].on[s] && slices.Contains(spans[i].on, true) { // else C24
					c.fault("C16 clock", m.path)
				}
			}
		}
	}
	c.checkUntimed(g, spans)
	return spans
}

// spanOf computes where a clock may be on. A state may be entered with the clock on or off, so
// the search visits it up to twice.
func (g *graph) spanOf(k *Clock) clockSpan {
	span := clockSpan{make([]bool, len(g.states)), make([]bool, len(g.states))}
	off := make([]bool, len(g.states))
	var enter func(s int, on bool)
	enter = func(s int, on bool) {
		on = k.isOnAfter(g.states[s], on)
		seen := off
		if on {
			seen = span.on
		}
		if seen[s] {
			return
		}
		seen[s] = true
		span.running[s] = span.on[s] && !slices.Contains(k.PausedIn, g.states[s].Name)
		for _, e := range g.out[s] {
			enter(e.to, on)
		}
	}
	for _, e := range g.openings {
		enter(e.to, len(k.Starts) == 0)
	}
	return span
}

// isOnAfter reports whether the clock is on after entering s, given whether it was on before.
// Stopping takes precedence over pausing, and pausing over starting.
func (k *Clock) isOnAfter(s *State, on bool) bool {
	switch {
	case s.Final() || slices.Contains(k.Stops, s.Name):
		return false
	case slices.Contains(k.PausedIn, s.Name):
		return on
	default:
		return on || slices.Contains(k.Starts, s.Name)
	}
}

// checkUntimed warns about a clock that stops in a working state where no other clock runs
// (C41).
func (c *compiler) checkUntimed(g *graph, spans []clockSpan) {
	for i, k := range c.m.Clocks {
		for s, state := range g.states {
			if !slices.Contains(k.Stops, state.Name) || !state.Works() {
				continue
			}
			ends := false
			for from := range g.states {
				for _, e := range g.out[from] {
					ends = ends || e.to == s && spans[i].on[from]
				}
			}
			timed := slices.ContainsFunc(spans, func(r clockSpan) bool { return r.running[s] })
			if ends && !timed {
				c.warn("C41", "clocks."+k.Name+".stops", k.Name, state.Name)
			}
		}
	}
}

// maxSteps bounds one search for the longest designed path.
const maxSteps = 100_000

// unitLengths makes limits of different kinds comparable: 5 working days are 7 days, 8 working
// hours are 1 working day, and 30 days are 1 month. Lengths are in fifths of a minute of
// elapsed time, which makes all of them whole numbers.
var unitLengths = map[calendar.Unit]int64{
	calendar.SameDay:       10080,
	calendar.WorkingDay:    10080,
	calendar.WorkingMinute: 21,
	calendar.Day:           7200,
	calendar.Month:         216000,
	calendar.Minute:        5,
}

// Length returns a number by which limits of any kind can be roughly ordered. It is 0 for an
// "until" limit. It caps the count at 2³⁰, so that sums fit in 64 bits.
func (l Limit) Length() int64 { return min(l.N, 1<<30) * unitLengths[l.Unit] }

// checkDesignedPaths warns if the longest designed path under a clock exceeds the clock's limit
// (C35). A designed path visits no state twice and uses no return, no move of everywhere and no
// move that extends the clock. Each state counts with its full allowance.
//
// It is no error, because published procedures do it. The clock binds all the same.
func (c *compiler) checkDesignedPaths(g *graph, spans []clockSpan) {
	for i, k := range c.m.Clocks {
		for index, l := range k.Within.Limits {
			if l.Limit.Until != "" || l.Limit.Check() != nil {
				continue
			}
			w := pathSearch{def: c.def, g: g, clock: k, span: spans[i], index: index, limit: l.Limit}
			for _, s := range w.starts() {
				w.visit(s, 0)
			}
			switch path := "clocks." + k.Name + ".within"; {
			case w.steps > maxSteps:
				c.warn("C35", path, k.Name)
			case w.longest > w.lengthOf(w.limit):
				c.warn("C35", path, w.bestText(), w.lengthText(), k.Name, w.limit.Text().String())
			}
		}
	}
}

// pathSearch is a depth-first search for the longest designed path under one limit of a clock.
type pathSearch struct {
	def   *Definition
	g     *graph
	clock *Clock
	span  clockSpan
	index int // of limit among the clock's limits
	limit Limit

	steps   int
	path    []int // the states being visited
	longest int64
	best    []int // the path whose length is longest
}

// starts returns the states whose entry starts the clock.
func (w *pathSearch) starts() []int {
	var s []int
	for i := range w.g.states {
		if w.g.reached[i] && w.span.on[i] && w.clock.startsIn(w.g, i) {
			s = append(s, i)
		}
	}
	return s
}

func (w *pathSearch) visit(s int, length int64) {
	if w.steps++; w.steps > maxSteps {
		return
	}
	w.path = append(w.path, s)
	if length += w.lengthOf(w.stateLimit(s)); length > w.longest {
		w.longest, w.best = length, slices.Clone(w.path)
	}
	for _, e := range w.g.out[s] {
		on := w.clock.isOnAfter(w.g.states[e.to], true)
		extends := slices.ContainsFunc(e.move.Extends, func(x Extension) bool { return x.Clock == w.clock.Name })
		if on && !e.branch.SendsBack && !e.move.everywhere && !extends && !slices.Contains(w.path, e.to) && w.canTake(e) {
			w.visit(e.to, length)
		}
	}
	w.path = w.path[:len(w.path)-1]
}

// canTake reports whether a branch can be chosen in a case that has this limit of the clock.
func (w *pathSearch) canTake(e edge) bool {
	for i := range e.move.Branches {
		b := &e.move.Branches[i]
		if b.path == e.branch.path {
			break
		}
		if b.When != nil && b.When.source() == w.clock.Within.Limits[w.index].When.source() {
			return false // that branch is taken first
		}
	}
	return !w.isFalse(e.move.When) && !w.isFalse(e.branch.When)
}

// isFalse reports whether g is the guard of an earlier limit of the clock.
func (w *pathSearch) isFalse(g *Guard) bool {
	return g != nil && slices.ContainsFunc(w.clock.Within.Limits[:w.index], func(k GuardedLimit) bool { return k.When.source() == g.source() })
}

// lengthOf returns the length of l. Under a clock that counts weekends too, 8 working hours are
// one of its days, so that fractions of a day add up as they were published.
func (w *pathSearch) lengthOf(l Limit) int64 {
	if l.Unit == calendar.WorkingMinute && !w.limit.Unit.IsWorkingTime() {
		return l.Length() / 7 * 5
	}
	return l.Length()
}

// stateLimit returns the largest limit of a state. It is zero while the clock is paused, for a
// stated wait, and for a state that shares a limit which is counted elsewhere.
func (w *pathSearch) stateLimit(s int) (most Limit) {
	state := w.g.states[s]
	if slices.Contains(w.clock.PausedIn, state.Name) || w.def.State(state.Name).Within.As != "" {
		return most
	}
	for _, l := range w.compatibleLimits(state.Within.Limits) {
		if w.lengthOf(l) > w.lengthOf(most) {
			most = l
		}
	}
	return most
}

// compatibleLimits returns the limits of a state that can apply together with the clock's
// limit. A limit with the same guard is the only one. Otherwise all can apply, except those
// whose guard belongs to an earlier limit of the clock and so is false.
func (w *pathSearch) compatibleLimits(limits []GuardedLimit) []Limit {
	clockGuard := w.clock.Within.Limits[w.index].When.source()
	var all []Limit
	for _, l := range limits {
		guard := l.When.source()
		if guard == clockGuard && guard != "" {
			return []Limit{l.Limit}
		}
		if !w.isFalse(l.When) {
			all = append(all, l.Limit)
		}
	}
	return all
}

// bestText formats the longest path, noting the until limits on it, which are not counted.
func (w *pathSearch) bestText() string {
	var steps []i18n.Text
	for _, s := range w.best {
		state := w.g.states[s]
		t := i18n.Verbatim(state.Name)
		if l := find(state.Within.Limits, func(l GuardedLimit) bool { return l.Limit.Until != "" }); l != nil {
			t = i18n.T("%s (excluding the wait until %s)", state.Name, l.Limit.Until)
		}
		steps = append(steps, t)
	}
	return i18n.Join(steps, " → ").String()
}

// lengthText formats the length of the longest path in the clock's unit, rounded up. It is an
// estimate if the path mixes working days, plain days and months.
func (w *pathSearch) lengthText() string {
	unit := w.limit.Unit
	if unit == calendar.SameDay {
		unit = calendar.WorkingDay
	}
	one := unitLengths[unit]
	t := calendar.Limit{N: (w.longest + one - 1) / one, Unit: unit}.Text()
	estimated := slices.ContainsFunc(w.best, func(s int) bool {
		u := w.stateLimit(s).Unit
		return u != 0 && u != calendar.WorkingMinute && (u.IsWorkingTime() != unit.IsWorkingTime() || (u == calendar.Month) != (unit == calendar.Month))
	})
	switch {
	case estimated:
		t = i18n.T("about %s", t)
	case w.longest%one != 0 && (unit == calendar.WorkingDay || unit == calendar.Day):
		hundredths := (w.longest*100 + one - 1) / one
		n := i18n.Number(strings.TrimSuffix(strings.TrimRight(fmt.Sprintf("%d.%02d", hundredths/100, hundredths%100), "0"), "."))
		t = i18n.T("%s days", n)
		if unit == calendar.WorkingDay {
			t = i18n.T("%s working days", n)
		}
	}
	return t.String()
}

// checkAllowance checks each limit of a clock or state (C04), and that all but the last have a
// guard (C15).
func (c *compiler) checkAllowance(path string, a AllowanceDef) {
	if a.As != "" {
		return // checked where it is written
	}
	n := len(a.Limits)
	if n > 0 && !a.Reason.IsZero() {
		c.fault("C04", path, a.Reason.String(), wantLimit)
	}
	for i, l := range a.Limits {
		at := itemPath(path, i, n)
		c.checkLimit(at, l.Limit)
		if (l.When == "") != (i == n-1) {
			c.fault("C15", at)
		}
	}
}

// checkLimit checks one limit. An until must name a date or instant field that is not
// personal.
func (c *compiler) checkLimit(path string, l Limit) {
	if l.Until != "" {
		f := c.resolveField(path, l.Until)
		switch {
		case f == nil:
		case f.Type != Date && f.Type != Instant:
			c.fault("C04", path, l.Until, wantDateField)
		case f.Personal:
			c.fault("C20", path, l.Until)
		}
		return
	}
	if l.Check() != nil || l.IsShare() {
		c.fault("C04", path, l.String(), wantLimit)
	}
}

// checkShare checks a state's share of the total.
func (c *compiler) checkShare(path string, l Limit) {
	isPart := l.Unit == calendar.WorkingMinute && l.CutOff == 0 && 0 < l.N && l.N <= l.Of && !l.IsRest
	if len(c.def.Clocks) != 1 || c.def.Clocks[0].Within.hasUntil() || !isPart && l != (Limit{IsRest: true}) {
		c.fault("C04", path, l.String(), wantShare)
	}
}

// isAmount reports whether l can be added to or subtracted from another limit: it is valid,
// has no cut-off, and is neither "same day" nor an until.
func isAmount(l Limit) bool {
	return l.Until == "" && !l.IsShare() && l.Check() == nil && l.Unit != calendar.SameDay && l.CutOff == 0
}

// checkWarnings checks that warn_at suits its allowance (C04).
func (c *compiler) checkWarnings(path string, warnings []Warning, a AllowanceDef) {
	if len(warnings) > 0 && !a.Reason.IsZero() {
		c.fault("C04", path, "warn_at", wantWarnable)
		return
	}
	if len(warnings) > maxWarnings {
		c.fault("C04", path, "warn_at", wantWarnings)
	}
	for i, w := range warnings {
		at := itemPath(path, i, len(warnings))
		switch {
		case w.Percent != 0:
			if w.Percent < 1 || w.Percent > 100 || w.Limit != (calendar.Limit{}) || !allowsPercent(a.Limits) {
				c.fault("C04", at, "warn_at", wantPercent)
			}
		case !isAmount(Limit{Limit: w.Limit}):
			c.fault("C04", at, "warn_at", wantAmount)
		}
	}
}

// allowsPercent reports whether a percentage can be taken of every limit.
func allowsPercent(limits []LimitDef) bool {
	for _, l := range limits {
		if l.Limit.Until != "" || l.Limit.Unit == calendar.Month || l.Limit.Unit == calendar.SameDay {
			return false
		}
	}
	return true
}

// checkClocks checks each clock on its own: its limits, the states it names, that it does not
// start where it stops or pauses (C24), and that it pauses only in waiting states (C25).
func (c *compiler) checkClocks() {
	for _, k := range c.def.Clocks {
		path := "clocks." + k.Name
		c.checkTitle(path+".title", k.Title)
		if len(k.Basis) == 0 {
			c.fault("C04", path+".basis", "basis", wantBasis)
		}
		if len(k.Within.Limits) == 0 {
			c.fault("C04", path+".within", "within", wantLimit)
		} else {
			c.checkAllowance(path+".within", k.Within)
		}
		c.checkSet(path+".starts", k.Starts, c.checkStateName)
		c.checkSet(path+".stops", k.Stops, c.checkStateName)
		c.checkSet(path+".paused_in", k.PausedIn, func(at, name string) {
			c.checkStateName(at, name)
			if s := c.def.State(name); k.Within.hasUntil() || s != nil && s.WaitsFor == "" {
				c.fault("C25", at, name)
			}
		})
		c.checkWarnings(path+".warn_at", k.WarnAt, k.Within)
		starts := k.Starts
		if len(starts) == 0 && c.def.Open != nil {
			starts = c.def.Open.destinations()
		}
		for _, s := range starts {
			if slices.Contains(k.Stops, s) || slices.Contains(k.PausedIn, s) {
				c.fault("C24", path)
				break
			}
		}
	}
}

// checkExtensions checks that each extension is of the same kind as the limit it extends
// (C26).
func (c *compiler) checkExtensions(s *StateDef, m *Move) {
	for _, e := range m.Extends {
		within := s.Within
		if e.Clock != VisitClock {
			k := c.def.clock(e.Clock)
			if k == nil {
				continue // C03
			}
			within = k.Within
		}
		otherKind := func(l LimitDef) bool { return l.Limit.Unit.Kind() != e.Limit.Unit.Kind() || l.Limit.IsShare() }
		switch path := m.path + ".extends." + e.Clock; {
		case within.isUnreadable(): // C04
		case within.hasUntil():
			c.fault("C26 until", path)
		case e.Limit.Until != "" || len(within.Limits) == 0 || slices.ContainsFunc(within.Limits, otherKind):
			c.fault("C26", path)
		}
	}
}
