package procedure

import (
	"slices"
	"strconv"
)

// checkMoves checks each move as the file says it: its names, its branches
// (C13), and what an automatic move, an opening and a suspension may not have
// (C14, C27).
func (c *compiler) checkMoves() {
	d := c.def
	if d.Open != nil {
		c.checkMove("open", d.Open)
		c.checkOpening(d.Open)
	}
	for i := range d.Everywhere {
		m := &d.Everywhere[i]
		c.checkMove("everywhere."+m.Event, m)
		c.checkSet("everywhere."+m.Event+".except", m.Except, c.checkStateName)
	}
	for _, s := range d.States {
		for i := range s.Moves {
			m := &s.Moves[i]
			path := "states." + s.Name + ".moves." + m.Event
			c.checkMove(path, m)
			if len(m.Except) > 0 {
				c.fault("C01", path+".except", "except")
			}
			outside := func(e MoveDef) bool { return e.Event == m.Event && !slices.Contains(e.Except, s.Name) }
			if slices.ContainsFunc(d.Everywhere, outside) {
				c.fault("C12", path)
			}
		}
	}
}

func (c *compiler) checkMove(path string, m *MoveDef) {
	if m.To != "" {
		c.checkStateName(path+".to", m.To)
	}
	c.checkSet(path+".by", m.By, func(at, r string) {
		if r != ByHolder && r != ByApplicant && r != ByParent {
			c.checkRoleName(at, r)
		}
	})
	c.checkSet(path+".not_by", m.NotBy, c.checkEventName)
	c.checkNeedsAndIssues(path, m.Needs, m.Issues)
	if m.AtMost < 0 {
		c.fault("C04", path+".at_most", "at_most", wantCount)
	}
	c.checkChoose(path, m)
	c.checkTrigger(path, m)
	for i, e := range m.Extends {
		at := path + ".extends." + e.Clock
		if e.Clock != VisitClock {
			c.checkClockName(at, e.Clock)
		}
		if e.Limit.Until == "" && !isAmount(e.Limit) {
			c.fault("C04", at, "extends", wantKind)
		}
		if slices.ContainsFunc(m.Extends[:i], func(o Extension) bool { return o.Clock == e.Clock }) {
			c.fault("C10", at)
		}
	}
	if s := m.Suspends; s != nil {
		switch {
		case (s.Limit == Limit{}) == s.Reason.IsZero():
			c.fault("C04", path+".suspends", "suspends", wantLimit)
		case s.Reason.IsZero():
			c.checkLimit(path+".suspends", s.Limit)
		}
		if len(m.destinations()) > 0 || m.After != nil {
			c.fault("C27", path)
		}
	}
}

// checkNeedsAndIssues checks the names of needs and issues.
func (c *compiler) checkNeedsAndIssues(path string, needs []Need, issues []IssuedDocument) {
	c.checkSet(path+".needs", mapSlice(needs, func(n Need) string { return n.Name }), func(at, name string) {
		if name != NeedReason && name != NeedLacks {
			c.checkNeed(at, name)
		}
	})
	c.checkSet(path+".issues", toStrings(issues), func(at, name string) {
		checkOneOf(c, at, IssuedDocument(name), issuedDocuments)
	})
}

func (c *compiler) checkChoose(path string, m *MoveDef) {
	n := len(m.Choose)
	wrong := false
	for i, b := range m.Choose {
		at := indexPath(path+".choose", i)
		wrong = wrong || (b.When == "") != (i == n-1)
		if !b.Refuse.IsZero() && (b.To != "" || b.SendsBack || len(b.Needs)+len(b.Issues) > 0) {
			c.fault("C13 refuse", at)
		}
		if b.To != "" {
			c.checkStateName(at+".to", b.To)
		}
		c.checkNeedsAndIssues(at, b.Needs, b.Issues)
	}
	switch {
	case n > 0 && m.To != "":
		c.fault("C13 to", path+".choose")
	case n == 1:
		c.fault("C13 few", path+".choose")
	case wrong:
		c.fault("C13", path+".choose")
	}
	if n > 0 && m.SendsBack && len(m.destinations()) == 0 {
		c.fault("C29 stays", path)
	}
}

func (c *compiler) checkTrigger(path string, m *MoveDef) {
	t := m.After
	if t == nil {
		return
	}
	switch t.Kind {
	case TriggerLimit:
		c.checkLimit(path+".after", t.Limit)
	case TriggerExpiryOf:
		c.checkClockName(path+".after", t.Clock)
	}
	bound := len(m.By)+len(m.NotBy)+len(m.Needs)+len(m.Extends)+m.AtMost > 0 || m.sendsBack()
	for _, b := range m.Choose {
		bound = bound || len(b.Needs) > 0 || !b.Refuse.IsZero()
	}
	if bound {
		c.fault("C14", path)
	}
}

// checkOpening checks the move from nothing: somebody who holds nothing yet
// makes it, and it leads somewhere.
func (c *compiler) checkOpening(m *MoveDef) {
	if len(m.By) == 0 {
		c.fault("C04", "open.by", "by", wantOpener)
	}
	if i := slices.Index(m.By, ByHolder); i >= 0 {
		c.fault("C04", itemPath("open.by", i, len(m.By)), ByHolder, wantOpener)
	}
	if m.To == "" && len(m.Choose) == 0 {
		c.fault("C04", "open.to", "to", wantMove)
	}
	for i, b := range m.Choose {
		if b.To == "" && b.Refuse.IsZero() {
			c.fault("C04", indexPath("open.choose", i), "to", wantMove)
		}
	}
	if m.After != nil || len(m.NotBy)+len(m.Extends)+m.AtMost > 0 || m.sendsBack() || m.Suspends != nil {
		c.fault("C14 open", "open")
	}
}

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

// isSet reports whether the key within is there.
func (a AllowanceDef) isSet() bool { return len(a.Limits) > 0 || !a.Reason.IsZero() }

// hasUntil reports whether one of the limits is an until.
func (a AllowanceDef) hasUntil() bool {
	return slices.ContainsFunc(a.Limits, func(l LimitDef) bool { return l.Limit.Until != "" })
}

// checkMoveInState checks a move in the state it was written into: what depends on
// the state, and so may differ between copies of a move of everywhere.
func (c *compiler) checkMoveInState(def *StateDef, s *State, m *Move) {
	for i := range m.Branches {
		b := &m.Branches[i]
		if b.To == s.Name {
			c.fault("C11", b.path+".to")
		}
		if b.SendsBack && b.Stays() {
			c.fault("C29 stays", b.path)
		}
	}
	if m.triggeredBy(TriggerExpiry) && len(s.Within.Limits) == 0 {
		c.fault("C16", m.path)
	}
	c.checkExtensions(def, m)
	c.checkGrounds(m)
}

// checkGrounds asks for what the law wants on a slip (C33): grounds for a
// refusal, a request for supplement and an apology, what is lacking for the
// second, one new date for the third.
func (c *compiler) checkGrounds(m *Move) {
	for i := range m.Branches {
		b := &m.Branches[i]
		if !b.Refuse.IsZero() {
			continue
		}
		issues := slices.Concat(m.Issues, b.Issues)
		has := func(s IssuedDocument) bool { return slices.Contains(issues, s) }
		grounds, lacks, dates := false, false, 0
		for _, n := range slices.Concat(m.Needs, b.Needs) {
			f := c.def.field(n.Name)
			isDate := f != nil && (f.Type == Date || f.Type == Instant)
			switch {
			case isDate && n.Optional:
				dates = 2 // an optional date leaves open which is promised
			case isDate:
				dates++
			case n.Optional:
			case n.Name == NeedLacks:
				lacks = true
			case n.Name == NeedReason, hasDocument(c.def.Documents, n.Name):
				grounds = true
			}
		}
		stated := grounds || !has(Refusal) && !has(SupplementRequest) && !has(Apology)
		switch {
		case !stated:
			c.fault("C33", b.path)
		case has(SupplementRequest) && !lacks:
			c.fault("C33 lacks", b.path)
		case has(Apology) && dates != 1:
			c.fault("C33 date", b.path)
		}
	}
}

// checkParentMoves holds the moves that the end of a parent case takes to a form
// that always works (C32).
func (c *compiler) checkParentMoves(s *State) {
	n := 0
	for _, m := range s.Moves {
		if !slices.Contains(m.By, ByParent) {
			continue
		}
		n++
		to := c.def.state(m.Branches[0].To)
		final := to != nil && to.Outcome != ""
		if n > 1 || len(m.Branches) > 1 || !final || len(m.Needs)+len(m.NotBy)+m.AtMost > 0 || m.When != nil {
			c.fault("C32", m.path)
		}
	}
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

// checkNeed reports whether name is a document or field of this procedure, and
// reports it otherwise.
func (c *compiler) checkNeed(path, name string) bool {
	if !hasDocument(c.def.Documents, name) && c.def.field(name) == nil {
		c.fault("C03 need", path, name)
		return false
	}
	return true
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
