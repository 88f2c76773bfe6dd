package procedure

import (
	"slices"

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

// lengthOf returns the length of l on the scale of unitLengths. It caps the count at 2³⁰, so
// that sums fit in 64 bits.
func lengthOf(l calendar.Limit) int64 { return min(l.N, 1<<30) * unitLengths[l.Unit] }

// checkDesignedPaths checks that the longest designed path under each clock fits the clock's
// limit (C35). A designed path visits no state twice and uses no return, no move of everywhere
// and no move that extends the clock. Each state counts with its full allowance.
//
// An excess within one kind of limit is an error. An excess that appears only across kinds, or
// only with the time spent waiting for an agency, a child or a date, is a warning.
func (c *compiler) checkDesignedPaths(g *graph, spans []clockSpan) {
	for i, k := range c.m.Clocks {
		for index, l := range k.Within.Limits {
			if l.Limit.Until != "" || l.Limit.Check() != nil {
				continue
			}
			search := pathSearch{g: g, clock: k, span: spans[i], index: index, limit: l.Limit.Limit}
			if !c.reportLongPath(&search, true) && !c.reportLongPath(&search, false) && search.steps > maxSteps {
				c.warn("C35", "clocks."+k.Name+".within", k.Name)
			}
		}
	}
}

// reportLongPath runs the search. If the longest path exceeds the limit, it records a C35 and
// returns true.
func (c *compiler) reportLongPath(w *pathSearch, strict bool) bool {
	w.strict, w.steps, w.longest, w.best = strict, 0, 0, nil
	for _, s := range w.starts() {
		w.visit(s, 0)
	}
	if w.steps > maxSteps || w.longest <= lengthOf(w.limit) {
		return false
	}
	c.add(Fault{
		Code: "C35", Path: "clocks." + w.clock.Name + ".within", Warning: !strict,
		Args: []string{w.bestText(), w.lengthText(), w.clock.Name, w.limit.Text().String()},
	})
	return true
}

// pathSearch is a depth-first search for the longest designed path under one limit of a clock.
type pathSearch struct {
	g      *graph
	clock  *Clock
	span   clockSpan
	index  int // of limit among the clock's limits
	limit  calendar.Limit
	strict bool // count only limits of the clock's kind, and no waits but those for the applicant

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
	if length += w.stateLength(s); length > w.longest {
		w.longest, w.best = length, slices.Clone(w.path)
	}
	for _, e := range w.g.out[s] {
		on := w.clock.isOnAfter(w.g.states[e.to], true)
		extends := slices.ContainsFunc(e.move.Extends, func(x Extension) bool { return x.Clock == w.clock.Name })
		if on && !e.branch.SendsBack && !e.move.everywhere && !extends && !slices.Contains(w.path, e.to) {
			w.visit(e.to, length)
		}
	}
	w.path = w.path[:len(w.path)-1]
}

// stateLength returns the largest allowance of a state. It is 0 while the clock is paused, and
// for an until or a stated wait.
func (w *pathSearch) stateLength(s int) int64 {
	state := w.g.states[s]
	if slices.Contains(w.clock.PausedIn, state.Name) {
		return 0
	}
	if w.strict && state.WaitsFor != "" && state.WaitsFor != WaitsForApplicant {
		return 0
	}
	var most int64
	for _, l := range w.compatibleLimits(state.Within.Limits) {
		if l.Until == "" && (!w.strict || l.Unit.Kind() == w.limit.Unit.Kind()) {
			most = max(most, lengthOf(l.Limit))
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
		isFalse := slices.ContainsFunc(w.clock.Within.Limits[:w.index], func(k GuardedLimit) bool { return k.When.source() == guard })
		if !isFalse {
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
			t = i18n.Textf("%s (không kể đến %s)", "%s (excluding the wait until %s)", state.Name, l.Limit.Until)
		}
		steps = append(steps, t)
	}
	return i18n.Join(steps, " → ").String()
}

// lengthText formats the length of the longest path in the clock's unit, rounded up.
func (w *pathSearch) lengthText() string {
	unit := w.limit.Unit
	if unit == calendar.SameDay {
		unit = calendar.WorkingDay
	}
	n := (w.longest + unitLengths[unit] - 1) / unitLengths[unit]
	t := calendar.Limit{N: n, Unit: unit}.Text()
	if !w.strict {
		t.VI, t.EN = "khoảng "+t.VI, "about "+t.EN
	}
	return t.String()
}

// checkAllowance checks each limit of a clock or state (C04), and that all but the last have a
// guard (C15).
func (c *compiler) checkAllowance(path string, a AllowanceDef) {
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
	if l.Check() != nil {
		c.fault("C04", path, l.String(), wantLimit)
	}
}

// isAmount reports whether l can be added to or subtracted from another limit: it is valid,
// has no cut-off, and is neither "same day" nor an until.
func isAmount(l Limit) bool {
	return l.Until == "" && l.Check() == nil && l.Unit != calendar.SameDay && l.CutOff == 0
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
		case !isAmount(Limit{Limit: w.Limit}) || !warningFits(w, a.Limits):
			c.fault("C04", at, "warn_at", wantKind)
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

// warningFits reports whether a warning that is a time before or after due suits every limit.
// It must be of the limit's kind. For an until, it must count days if it comes before, and may
// be of any kind if it comes after.
func warningFits(w Warning, limits []LimitDef) bool {
	dates := w.Limit.Unit == calendar.Day || w.Limit.Unit == calendar.WorkingDay
	for _, l := range limits {
		if l.Limit.Until != "" {
			if !w.After && !dates {
				return false
			}
		} else if l.Limit.Unit.Kind() != w.Limit.Unit.Kind() {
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
			if s := c.def.state(name); k.Within.hasUntil() || s != nil && s.WaitsFor == "" {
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
		otherKind := func(l LimitDef) bool { return l.Limit.Unit.Kind() != e.Limit.Unit.Kind() }
		switch path := m.path + ".extends." + e.Clock; {
		case within.isUnreadable(): // C04
		case within.hasUntil():
			c.fault("C26 until", path)
		case e.Limit.Until != "" || len(within.Limits) == 0 || slices.ContainsFunc(within.Limits, otherKind):
			c.fault("C26", path)
		}
	}
}
