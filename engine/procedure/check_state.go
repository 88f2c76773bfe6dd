package procedure

import (
	"slices"
	"strconv"
)

// checkStates checks that each state is open or final (C06), that its owner has
// a limit where it works (C07), and the names it gives.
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

// checkNationalStatus asks for a status of every state or of none (C44): what is
// sent to the portal must not fail at the one state that was forgotten.
func (c *compiler) checkNationalStatus() {
	some := slices.ContainsFunc(c.def.States, func(s StateDef) bool { return s.NationalStatus != 0 })
	for i := range c.def.States {
		s := &c.def.States[i]
		path := "states." + s.Name
		switch {
		case s.NationalStatus == 0 && some && !c.isUnreadable(path+".national_status"):
			c.fault("C44", path, s.Name)
		case s.NationalStatus != 0 && s.NationalStatus.Text().IsZero():
			c.fault("C04", path+".national_status", strconv.Itoa(int(s.NationalStatus)), wantStatus)
		}
	}
}

func (c *compiler) checkFinalState(path string, s *StateDef) {
	checkOneOf(c, path+".outcome", s.Outcome, outcomes)
	more := s.Owner != "" || !s.Duty.IsZero() || s.Within.isSet() || s.WaitsFor != "" ||
		len(s.ForwardTo)+len(s.WarnAt)+len(s.Opens)+len(s.Moves) > 0
	if more {
		c.fault("C06 final", path)
	}
	c.checkTitle(path+".title", s.Title)
}

func (c *compiler) checkOpenState(path string, s *StateDef) {
	missing := func(key string, given bool) bool { return !given && !c.isUnreadable(path+"."+key) }
	waits := s.WaitsFor != "" || c.isUnreadable(path+".waits_for")
	whole := true
	if missing("owner", s.Owner != "") || missing("duty", !s.Duty.IsZero()) ||
		missing("moves", len(s.Moves) > 0) || waits && missing("within", s.Within.isSet()) {
		whole = c.isUnreadable(path + ".outcome")
	}
	if !whole {
		c.fault("C06", path)
	}
	if whole && !waits && len(s.Within.Limits) == 0 {
		c.fault("C07", path+".within")
	}
	if s.Owner != "" {
		c.checkRoleName(path+".owner", s.Owner)
	}
	if s.WaitsFor != "" {
		checkOneOf(c, path+".waits_for", s.WaitsFor, waitTargets)
	}
	c.checkAllowance(path+".within", s.Within)
	c.checkWarnings(path+".warn_at", s.WarnAt, s.Within)
	c.checkSet(path+".forward_to", s.ForwardTo, c.checkRoleName)
}

// checkChildren checks what each state opens against the procedures it opens
// (C34), and the names of this one.
func (c *compiler) checkChildren() {
	for _, s := range c.def.States {
		for i := range s.Opens {
			o := &s.Opens[i]
			path := "states." + s.Name + ".opens." + o.Name
			if o.At != "" {
				c.checkRoleName(path+".at", o.At)
			}
			own := true
			for _, p := range o.With {
				own = c.checkNeed(path+".with."+p.To, p.From) && own
			}
			for _, p := range o.Returns {
				own = c.resolveField(path+".returns."+p.To, p.To) != nil && own
			}
			if own && !c.isUnreadable(path+".procedure") {
				c.checkChild(path, o)
			}
		}
	}
}

// checkChild says why the child's procedure cannot be opened as o says.
func (c *compiler) checkChild(path string, o *ChildDef) {
	switch d := c.children(o.Procedure); {
	case o.Procedure == c.def.Name:
		c.fault("C34 itself", path, o.Procedure)
	case d == nil || d.Open == nil:
		c.fault("C34 missing", path, o.Procedure)
	case !slices.Contains(d.Open.By, ByParent):
		c.fault("C34 parent", path, o.Procedure)
	case c.opensTransitively(d, c.def.Name, map[string]bool{}):
		c.fault("C34 itself", path, o.Procedure)
	case !c.coversOpening(o, d):
		c.fault("C34", path, o.Procedure)
	case !c.returnsMatch(o, d):
		c.fault("C34 returns", path, o.Procedure)
	}
}

// coversOpening reports whether with hands down everything the child's opening needs,
// and nothing that it does not take or that is of another kind.
func (c *compiler) coversOpening(o *ChildDef, d *Definition) bool {
	takes := slices.Clone(d.Open.Needs)
	for _, b := range d.Open.Choose {
		takes = append(takes, b.Needs...)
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
		taken := slices.ContainsFunc(takes, func(n Need) bool { return n.Name == p.To })
		if repeated || !taken || !compatible(c.def, p.From, d, p.To) {
			return false
		}
	}
	return true
}

// returnsMatch reports whether what returns is a field of the child, alike.
func (c *compiler) returnsMatch(o *ChildDef, d *Definition) bool {
	for i, p := range o.Returns {
		repeated := slices.ContainsFunc(o.Returns[:i], func(q Pair) bool { return q.To == p.To })
		if repeated || d.field(p.From) == nil || !compatible(c.def, p.To, d, p.From) {
			return false
		}
	}
	return true
}

// compatible reports whether name of d and other of e are both documents, or fields
// of one type, with the same values, equally personal.
func compatible(d *Definition, name string, e *Definition, other string) bool {
	f, g := d.field(name), e.field(other)
	if f == nil || g == nil {
		return hasDocument(d.Documents, name) && hasDocument(e.Documents, other)
	}
	return f.Type == g.Type && f.Personal == g.Personal && slices.Equal(sortedSet(f.Values), sortedSet(g.Values))
}

// opensTransitively reports whether d, or what it opens, opens the procedure name.
// What is not in the catalogue opens nothing; seen are those it looked at.
func (c *compiler) opensTransitively(d *Definition, name string, seen map[string]bool) bool {
	for _, s := range d.States {
		for _, o := range s.Opens {
			if o.Procedure == name {
				return true
			}
			if seen[o.Procedure] {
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
