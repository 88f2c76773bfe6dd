package procedure

import (
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
)

// clockSpan says where a clock may be on, and where it may be running.
type clockSpan struct {
	on      []bool // running or paused, by state
	running []bool
}

// checkClockSpans follows each clock over all paths. It finds clocks that never start
// (C24), states without a limit in which one runs (C37), triggers on a clock
// that is never on there (C16), and offices left without any clock (C41).
func (c *compiler) checkClockSpans(p *graph) []clockSpan {
	runs := make([]clockSpan, len(c.m.Clocks))
	for i, k := range c.m.Clocks {
		runs[i] = p.spanOf(k)
		if !slices.Contains(runs[i].on, true) && slices.Contains(p.reached, true) {
			c.fault("C24 never", "clocks."+k.Name)
		}
	}
	for s, state := range p.states {
		for i, k := range c.m.Clocks {
			if runs[i].running[s] && len(state.Within.Limits) == 0 && !state.Works() { // else C07
				c.fault("C37", "states."+state.Name+".within", k.Name, state.Name)
			}
		}
		for _, m := range state.Moves {
			if m.triggeredBy(TriggerExpiryOf) && p.reached[s] {
				i := slices.IndexFunc(c.m.Clocks, func(k *Clock) bool { return k.Name == m.After.Clock })
				if !runs[i].on[s] && slices.Contains(runs[i].on, true) { // else C24
					c.fault("C16 clock", m.path)
				}
			}
		}
	}
	c.checkUntimed(p, runs)
	return runs
}

// spanOf marks where a clock may be on. A state is entered with the clock off
// or on; both are followed.
func (p *graph) spanOf(k *Clock) clockSpan {
	r := clockSpan{make([]bool, len(p.states)), make([]bool, len(p.states))}
	off := make([]bool, len(p.states))
	var enter func(s int, on bool)
	enter = func(s int, on bool) {
		on = k.isOnAfter(p.states[s], on)
		seen := off
		if on {
			seen = r.on
		}
		if seen[s] {
			return
		}
		seen[s] = true
		r.running[s] = r.on[s] && !slices.Contains(k.PausedIn, p.states[s].Name)
		for _, e := range p.out[s] {
			enter(e.to, on)
		}
	}
	for _, e := range p.openings {
		enter(e.to, len(k.Starts) == 0)
	}
	return r
}

// isOnAfter reports whether the clock is on once the state has been entered: stop
// beats pause beats start.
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

// checkUntimed warns of a clock that ends where an office works and no other clock
// runs (C41).
func (c *compiler) checkUntimed(p *graph, runs []clockSpan) {
	for i, k := range c.m.Clocks {
		for s, state := range p.states {
			if !slices.Contains(k.Stops, state.Name) || !state.Works() {
				continue
			}
			ends := false
			for from := range p.states {
				for _, e := range p.out[from] {
					ends = ends || e.to == s && runs[i].on[from]
				}
			}
			timed := slices.ContainsFunc(runs, func(r clockSpan) bool { return r.running[s] })
			if ends && !timed {
				c.warn("C41", "clocks."+k.Name+".stops", k.Name, state.Name)
			}
		}
	}
}

// maxSteps is how many steps of designed paths are looked at for one clock.
const maxSteps = 100_000

// Across kinds, 5 working days are 7 days, 8 working hours are 1 working day,
// 30 days are 1 month. These are the units in the largest measure that divides
// them all: a fifth of a minute of elapsed time.
var unitLengths = map[calendar.Unit]int64{
	calendar.SameDay:       10080,
	calendar.WorkingDay:    10080,
	calendar.WorkingMinute: 21,
	calendar.Day:           7200,
	calendar.Month:         216000,
	calendar.Minute:        5,
}

// lengthOf is the length of a limit. Beyond a thousand million units it grows no
// further, so that sums stay inside 64 bits.
func lengthOf(l calendar.Limit) int64 { return min(l.N, 1<<30) * unitLengths[l.Unit] }

// checkDesignedPaths compares the allowances along every designed path with those of
// the clocks that run there (C35): the longest path that visits no state twice,
// without returns, moves of everywhere and moves that extend the clock, each
// state at its full allowance.
// Inside one kind of limit more than the clock allows is a fault. Across kinds,
// or with what an agency, a child or a date takes, it is a warning.
func (c *compiler) checkDesignedPaths(p *graph, runs []clockSpan) {
	for i, k := range c.m.Clocks {
		for item, l := range k.Within.Limits {
			if l.Limit.Until != "" || l.Limit.Check() != nil {
				continue
			}
			w := pathSearch{g: p, clock: k, span: runs[i], index: item, limit: l.Limit.Limit}
			if !c.reportLongPath(&w, true) && !c.reportLongPath(&w, false) && w.steps > maxSteps {
				c.warn("C35", "clocks."+k.Name+".within", k.Name)
			}
		}
	}
}

// reportLongPath looks for a path longer than the limit and reports the longest.
func (c *compiler) reportLongPath(w *pathSearch, strict bool) bool {
	w.strict, w.steps, w.longest, w.best = strict, 0, 0, nil
	for _, s := range w.starts() {
		w.visit(s, 0)
	}
	if w.steps > maxSteps || w.longest <= lengthOf(w.limit) {
		return false
	}
	f := Fault{
		Code: "C35", Path: "clocks." + w.clock.Name + ".within", Warning: !strict,
		Args: []string{w.bestText(), w.lengthText(), w.clock.Name, w.limit.Text().String()},
	}
	c.add(f)
	return true
}

// pathSearch is a search for the longest path under one clock and one of its limits.
type pathSearch struct {
	g      *graph
	clock  *Clock
	span   clockSpan
	index  int // which of the clock's limits
	limit  calendar.Limit
	strict bool // only what is surely the office's, in the clock's kind

	steps   int
	path    []int
	longest int64
	best    []int
}

// starts are the states whose entry starts the clock.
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
		brings := slices.ContainsFunc(e.move.Extends, func(x Extension) bool { return x.Clock == w.clock.Name })
		if on && !e.branch.SendsBack && !e.move.everywhere && !brings && !slices.Contains(w.path, e.to) {
			w.visit(e.to, length)
		}
	}
	w.path = w.path[:len(w.path)-1]
}

// stateLength is the allowance of a state, in measures: none while the clock is
// paused, none for an until or a stated wait.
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

// compatibleLimits are the limits of a state that may hold together with the clock's: the
// one with the same guard text when there is one, else all whose guards are not
// known to be false because the clock passed them over.
func (w *pathSearch) compatibleLimits(limits []GuardedLimit) []Limit {
	mine := w.clock.Within.Limits[w.index].When.source()
	var all []Limit
	for _, l := range limits {
		guard := l.When.source()
		if guard == mine && guard != "" {
			return []Limit{l.Limit}
		}
		passed := slices.ContainsFunc(w.clock.Within.Limits[:w.index], func(k GuardedLimit) bool { return k.When.source() == guard })
		if !passed {
			all = append(all, l.Limit)
		}
	}
	return all
}

// bestText writes the longest path and names the dates in it that are not
// counted.
func (w *pathSearch) bestText() string {
	var vi, en []string
	for _, s := range w.best {
		state := w.g.states[s]
		t := i18n.Text{VI: state.Name, EN: state.Name}
		if l := find(state.Within.Limits, func(l GuardedLimit) bool { return l.Limit.Until != "" }); l != nil {
			t = i18n.Textf("%s (không kể đến %s)", "%s (not counting until %s)", state.Name, l.Limit.Until)
		}
		vi, en = append(vi, t.VI), append(en, t.EN)
	}
	return i18n.Text{VI: strings.Join(vi, " → "), EN: strings.Join(en, " → ")}.String()
}

// lengthText writes the longest length in the clock's unit, rounded up.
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
