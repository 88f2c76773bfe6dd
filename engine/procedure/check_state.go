package procedure

import (
	"slices"
	"strconv"
	"strings"
)

// checkStates checks that each state is either open or final (C06), that a working state has a
// limit (C07), and that the names it uses are declared.
func (c *compiler) checkStates() {
	c.checkNationalStatus()
	for i := range c.def.States {
		s := &c.def.States[i]
		path := "states." + s.Name
		if s.Outcome != "" {
			c.checkFinalState(path, s)
		} else {
			c.checkOpenState(path, s)
		}
	}
}

// checkNationalStatus checks that either every state has a national status or none has (C44),
// so that reporting to the portal cannot fail at a forgotten state.
func (c *compiler) checkNationalStatus() {
	anyHasStatus := slices.ContainsFunc(c.def.States, func(s StateDef) bool { return s.NationalStatus != 0 })
	for i := range c.def.States {
		s := &c.def.States[i]
		path := "states." + s.Name
		switch {
		case s.NationalStatus == 0 && anyHasStatus && !c.isUnreadable(path+".national_status"):
			c.fault("C44", path, s.Name)
		case s.NationalStatus != 0 && s.NationalStatus.Text().IsZero():
			c.fault("C04", path+".national_status", strconv.Itoa(int(s.NationalStatus)), wantStatus)
		}
	}
}

func (c *compiler) checkFinalState(path string, s *StateDef) {
	checkOneOf(c, path+".outcome", s.Outcome, outcomes)
	hasOpenKeys := s.Owner != "" || !s.Duty.IsZero() || s.Within.isSet() || s.WaitsFor != "" || s.Task != "" || !s.Agency.IsZero() ||
		len(s.ForwardTo)+len(s.WarnAt)+len(s.Opens)+len(s.Moves) > 0
	if hasOpenKeys {
		c.fault("C06 final", path)
	}
	c.checkTitle(path+".title", s.Title)
}

func (c *compiler) checkOpenState(path string, s *StateDef) {
	missing := func(key string, given bool) bool { return !given && !c.isUnreadable(path+"."+key) }
	waits := s.WaitsFor != "" || c.isUnreadable(path+".waits_for")
	complete := true
	if missing("owner", s.Owner != "") || missing("duty", !s.Duty.IsZero()) ||
		missing("moves", len(s.Moves) > 0) || waits && missing("within", s.Within.isSet()) {
		complete = c.isUnreadable(path + ".outcome")
	}
	if !complete {
		c.fault("C06", path)
	}
	if s.Within.As != "" && len(s.Within.Limits) == 0 {
		c.fault("C04", path+".within", s.Within.As, wantShared)
	} else if complete && s.Task != "" && len(s.Within.Limits) == 0 {
		c.fault("C07 task", path+".within")
	} else if complete && !waits && len(s.Within.Limits) == 0 {
		c.fault("C07", path+".within")
	}
	if isWaitedFor := slices.Contains(waitTargets, WaitsFor(s.Owner)); isWaitedFor && findNamed(c.def.Roles, s.Owner) == nil {
		c.fault("C03 owner", path+".owner", s.Owner)
	} else if s.Owner != "" {
		c.checkRoleName(path+".owner", s.Owner)
	}
	if s.WaitsFor != "" {
		checkOneOf(c, path+".waits_for", s.WaitsFor, waitTargets)
	}
	if !s.Agency.IsZero() && s.WaitsFor != WaitsForAgency {
		c.fault("C04", path+".agency", "agency", "waits_for: agency")
	}
	if limits := s.Within.Limits; len(limits) == 1 && limits[0].Limit.IsShare() {
		c.checkShare(path+".within", limits[0].Limit)
	} else {
		c.checkAllowance(path+".within", s.Within)
	}
	c.checkWarnings(path+".warn_at", s.WarnAt, s.Within)
	c.checkSet(path+".forward_to", s.ForwardTo, c.checkRoleName)
}

// checkChildren checks each child case against the names of this procedure (C03) and against
// the child's procedure (C34).
func (c *compiler) checkChildren() {
	for _, s := range c.def.States {
		for i := range s.Opens {
			o := &s.Opens[i]
			path := "states." + s.Name + ".opens." + o.Name
			if o.At != "" {
				c.checkRoleName(path+".at", o.At)
			}
			if o.Procedure == "" && !c.isUnreadable(path+".procedure") {
				c.checkOpinion(path, o)
				continue
			}
			if o.Within != (Limit{}) || o.Silence != "" {
				c.fault("C34 written", path)
			}
			declared := true
			for _, p := range o.With {
				declared = (p.From == PassesTrue || c.checkNeed(path+".with."+p.To, p.From)) && declared
			}
			for _, p := range o.Returns {
				declared = c.resolveField(path+".returns."+p.To, p.To) != nil && declared
			}
			if declared && !c.isUnreadable(path+".procedure") {
				c.checkChild(path, o)
			}
		}
	}
}

// checkChild reports the first reason why the child cannot be opened as o describes.
func (c *compiler) checkChild(path string, o *ChildDef) {
	switch d := c.children(o.Procedure); {
	case o.Procedure == c.def.Name:
		c.fault("C34 itself", path, o.Procedure)
	case d == nil || d.Open == nil || strings.Contains(o.Procedure, opinionSeparator):
		c.fault("C34 missing", path, o.Procedure)
	case !slices.Contains(d.Open.By, ByParent):
		c.fault("C34 parent", path, o.Procedure)
	case c.opensTransitively(d, c.def.Name, map[string]bool{}):
		c.fault("C34 itself", path, o.Procedure)
	case !c.coversOpening(o, d):
		c.fault("C34", path, o.Procedure)
	case !c.returnsMatch(o, d):
		c.fault("C34 returns", path, o.Procedure)
	case d.Confidential != c.def.Confidential:
		c.fault("C34 confidential", path, o.Procedure)
	}
}

// coversOpening reports whether with passes everything that the opening of d requires, and
// only compatible values that it accepts.
func (c *compiler) coversOpening(o *ChildDef, d *Definition) bool {
	accepted := slices.Clone(d.Open.Needs)
	for _, b := range d.Open.Choose {
		accepted = append(accepted, b.Needs...)
	}
	given := func(name string) bool {
		return slices.ContainsFunc(o.With, func(p Pair) bool { return p.To == name })
	}
	for _, n := range d.Open.Needs {
		if !n.Optional && !given(n.Name) {
			return false
		}
	}
	for i, p := range o.With {
		repeated := slices.ContainsFunc(o.With[:i], func(q Pair) bool { return q.To == p.To })
		isAccepted := slices.ContainsFunc(accepted, func(n Need) bool { return n.Name == p.To })
		if repeated || !isAccepted || !compatible(c.def, p.From, d, p.To) {
			return false
		}
	}
	return true
}

// returnsMatch reports whether returns fills each field once, from a compatible field of d.
func (c *compiler) returnsMatch(o *ChildDef, d *Definition) bool {
	for i, p := range o.Returns {
		repeated := slices.ContainsFunc(o.Returns[:i], func(q Pair) bool { return q.To == p.To })
		if repeated || d.field(p.From) == nil || !compatible(c.def, p.To, d, p.From) {
			return false
		}
	}
	return true
}

// compatible reports whether name in d and other in e are both documents, or are fields that
// agree in type, values and being personal.
func compatible(d *Definition, name string, e *Definition, other string) bool {
	f, g := d.field(name), e.field(other)
	if f == nil && name == PassesTrue {
		f = &Field{Type: Boolean}
	}
	if f == nil || g == nil {
		return hasDocument(d.Documents, name) && hasDocument(e.Documents, other)
	}
	return f.Type == g.Type && f.Personal == g.Personal && slices.Equal(sortedSet(f.Values), sortedSet(g.Values))
}

// opensTransitively reports whether d or one of its descendants opens the procedure name. seen
// holds the procedures already visited. An unknown procedure opens nothing.
func (c *compiler) opensTransitively(d *Definition, name string, seen map[string]bool) bool {
	for _, s := range d.States {
		for _, o := range s.Opens {
			if o.Procedure == name {
				return true
			}
			if o.Procedure == "" || seen[o.Procedure] { // an opinion opens nothing
				continue
			}
			seen[o.Procedure] = true
			if next := c.children(o.Procedure); next != nil && c.opensTransitively(next, name, seen) {
				return true
			}
		}
	}
	return false
}
