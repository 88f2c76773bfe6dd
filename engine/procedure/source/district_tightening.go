package source

import (
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/sla"
)

// This file checks the limits with which a district shortens the allowances of a procedure.

// checkTightened checks the tightened allowances of one procedure: each on its own and then, if all are valid,
// together. def may be nil.
func (c *districtCheck) checkTightened(p *organisation.Procedure, m *procedure.Machine, def *procedure.Definition) {
	allValid := true
	for _, tightened := range p.Within {
		valid := c.checkTightening(pathOf(p)+".within."+tightened.Name, tightened, m)
		if !valid {
			allValid = false
		}
	}

	if len(p.Within) > 0 && allValid && def != nil {
		c.checkDesignedPaths(p, def)
	}
}

// checkTightening reports whether a district may replace one allowance of m by t. If it may not, it records a fault at
// the path at, unless there is one already.
func (c *districtCheck) checkTightening(at string, t organisation.Tightening, m *procedure.Machine) (valid bool) {
	// A tightening that has a fault already may have been read only in part, so a comparison would mislead.
	if c.hasFault(at, at) {
		return false
	}

	allowance, fixed, known := allowanceOf(m, t.Name)
	if !known {
		c.fault("C03", at, excerpt(t.Name)).Hint = didYouMean(t.Name, tightenableNames(m))
		return false
	}
	// The time of a wait is not the office's own. The other fixed allowances have no limit, or have one that is no
	// amount of time.
	if fixed {
		c.report(at, "a district cannot tighten the limit of «%s» (it is a wait, an until limit or a text); remove it", t.Name)
		return false
	}

	if isTighter(t.Items, allowance.Limits) {
		return true
	}

	fault := c.report(at, "allowance of «%s» is looser than the procedure; remove it or lower it", t.Name)
	// "4 hours" looks shorter than "1 day", so the message must say why it was refused. The hint is a best effort, and
	// compares only the first limits. An allowance that is not fixed has one. The test of t.Items is a safeguard for
	// the index: a tightening that was read without limits has a fault, and has returned above.
	inOtherUnit := len(t.Items) > 0 && t.Items[0].Limit.Unit.Kind() != allowance.Limits[0].Limit.Unit.Kind()
	if inOtherUnit {
		fault.Message = i18n.Rewordable("%v, in the same unit as the procedure: days and hours are never converted", fault.Message)
	}
	return false
}

// allowanceOf returns the allowance of a timer or state. fixed is true if a district may not
// tighten it, and known is false if there is no such name.
func allowanceOf(m *procedure.Machine, name string) (within procedure.Allowance, fixed, known bool) {
	isWait := false
	if timer := m.Timer(name); timer != nil {
		within = timer.Within
		isWait = timer.IsPeriod // like a wait, it is not the office's own time
	} else if state := m.State(name); state != nil {
		within = state.Within
		isWait = !state.Works()
	} else {
		return procedure.Allowance{}, false, false
	}

	// Only an amount of time can be shortened.
	hasNoAmount := func(l procedure.GuardedLimit) bool { return l.Limit.Until != "" || l.Limit.IsRest }
	fixed = isWait || len(within.Limits) == 0 || slices.ContainsFunc(within.Limits, hasNoAmount)
	return within, fixed, true
}

// tightenableNames returns the names of the deadlines and working states.
func tightenableNames(m *procedure.Machine) []string {
	var names []string
	for _, timer := range m.Deadlines() {
		names = append(names, timer.Name)
	}

	for _, state := range m.States {
		if state.Works() {
			names = append(names, state.Name)
		}
	}
	return names
}

// isTighter reports whether each item has the same guard as the limit at its index and is
// never due later.
func isTighter(items []organisation.TightenedLimit, limits []procedure.GuardedLimit) bool {
	if len(items) != len(limits) {
		return false
	}

	for i, original := range limits {
		guard := ""
		if original.When != nil {
			guard = original.When.Source
		}
		if items[i].When != guard || !neverLater(items[i].Limit, original.Limit.Limit) {
			return false
		}
	}
	return true
}

// neverLater reports whether a is never due later than b. It must be of the same kind. Unless only a is "same day", it
// must also have the same unit, no larger number and no earlier cut-off, since a later cut-off lets more cases start
// counting today.
func neverLater(a, b calendar.Limit) bool {
	if a.Unit.Kind() != b.Unit.Kind() {
		return false
	}

	switch {
	case a.Unit == calendar.SameDay && b.Unit != calendar.SameDay:
		return true
	case a.Unit != b.Unit:
		return false
	case a.Unit != calendar.SameDay && a.N > b.N:
		return false
	}
	return cutOffRank(a) >= cutOffRank(b)
}

// cutOffRank returns the cut-off in minutes after midnight. No cut-off ranks as the latest.
func cutOffRank(l calendar.Limit) int {
	switch l.CutOff {
	case 0:
		return 24 * 60
	case calendar.CutOffMidnight:
		return 0
	}
	return l.CutOff
}

// checkDesignedPaths compiles the procedure with its tightened allowances and reports the C35
// faults that it did not have before: paths whose steps take longer than their timer allows.
func (c *districtCheck) checkDesignedPaths(p *organisation.Procedure, def *procedure.Definition) {
	before := designedPathFaults(def)
	for _, fault := range designedPathFaults(withTightenings(def, p.Within)) {
		isSame := func(old procedure.Fault) bool {
			return old.Path == fault.Path && old.Warning == fault.Warning && slices.Equal(old.Args, fault.Args)
		}
		if slices.ContainsFunc(before, isSame) {
			continue
		}

		// The fault has a path of the procedure. Point at the same name in the district's file, if it is there.
		at := pathOf(p) + ".within"
		name := lastKey(strings.TrimSuffix(fault.Path, ".within"))
		if c.positions.has(at + "." + name) {
			at += "." + name
		}
		c.fault("C35", at, fault.Args...).Warning = fault.Warning
	}
}

// withTightenings returns a copy of def whose timers and states have a district's limits.
func withTightenings(def *procedure.Definition, tightenings []organisation.Tightening) *procedure.Definition {
	tightened := *def
	tightened.Timers = slices.Clone(def.Timers)
	tightened.States = slices.Clone(def.States)

	for _, t := range tightenings {
		within := tightenedAllowance(t.Items)
		// A tightening names either a timer or a state. They share one namespace, so at most one of them matches.
		for i := range tightened.Timers {
			if tightened.Timers[i].Name == t.Name {
				tightened.Timers[i].Within = within
			}
		}
		for i := range tightened.States {
			if tightened.States[i].Name == t.Name {
				tightened.States[i].Within = within
			}
		}
	}
	return &tightened
}

// tightenedAllowance converts a district's limits to the form that they have in a definition.
func tightenedAllowance(items []organisation.TightenedLimit) procedure.AllowanceDef {
	var within procedure.AllowanceDef
	for _, item := range items {
		limit := sla.Limit{Limit: item.Limit}
		within.Limits = append(within.Limits, procedure.LimitDef{When: item.When, Limit: limit})
	}
	return within
}

// designedPathFaults returns the C35 faults of d. They do not depend on its children.
func designedPathFaults(d *procedure.Definition) []procedure.Fault {
	_, faults := procedure.Compile(d, nil)
	return slices.DeleteFunc(faults, func(f procedure.Fault) bool { return f.Code != "C35" })
}
