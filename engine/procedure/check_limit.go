package procedure

import (
	"slices"

	"github.com/motcua/motcua/engine/calendar"
)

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
