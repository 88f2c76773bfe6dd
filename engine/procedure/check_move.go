package procedure

import (
	"slices"
)

// checkMoves checks each move as the file has it: its names, its branches (C13), and the keys
// that an automatic move, the opening or a suspension may not have (C14, C27).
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
			clashes := func(e MoveDef) bool { return e.Event == m.Event && !slices.Contains(e.Except, s.Name) }
			if slices.ContainsFunc(d.Everywhere, clashes) {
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
		if r != ByHolder && r != ByApplicant && r != ByParent && r != ByProgram {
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

func (c *compiler) checkNeedsAndIssues(path string, needs []Need, issues []IssuedDocument) {
	c.checkSet(path+".needs", mapSlice(needs, func(n Need) string { return n.Name }), func(at, name string) {
		if name != NeedReason && name != NeedLacks {
			c.checkNeed(at, name)
		}
	})
	for i, n := range needs {
		if f := c.def.field(n.Name); f != nil && f.FromParent && !n.Optional { // nobody else could make the move
			c.fault("C04", indexPath(path+".needs", i), n.Name, n.Name+"? (from_parent)")
		}
	}
	c.checkSet(path+".issues", toStrings(issues), func(at, name string) {
		if !hasDocument(c.def.Documents, name) {
			checkOneOf(c, at, IssuedDocument(name), issuedDocuments)
		}
	})
}

// checkChoose checks the branches of a move (C13).
func (c *compiler) checkChoose(path string, m *MoveDef) {
	n := len(m.Choose)
	misordered := false
	for i, b := range m.Choose {
		at := indexPath(path+".choose", i)
		misordered = misordered || (b.When == "") != (i == n-1)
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
	case misordered:
		c.fault("C13", path+".choose")
	}
	if n > 0 && m.SendsBack && len(m.destinations()) == 0 {
		c.fault("C29 stays", path)
	}
}

// checkTrigger checks after, and that an automatic move has no keys that only apply to a
// person (C14).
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
	needsPerson := len(m.By)+len(m.NotBy)+len(m.Needs)+len(m.Extends)+m.AtMost > 0 || m.sendsBack()
	for _, b := range m.Choose {
		needsPerson = needsPerson || len(b.Needs) > 0 || !b.Refuse.IsZero()
	}
	if needsPerson {
		c.fault("C14", path)
	}
}

// checkOpening checks that the opening leads to a state and is not made by the holder, since
// there is none yet.
func (c *compiler) checkOpening(m *MoveDef) {
	if len(m.By) == 0 {
		c.fault("C04", "open.by", "by", wantOpener)
	}
	if i := slices.Index(m.By, ByHolder); i >= 0 {
		c.fault("C04", itemPath("open.by", i, len(m.By)), ByHolder, wantOpener)
	}
	if i := slices.Index(m.By, ByProgram); i >= 0 {
		c.fault("C04", itemPath("open.by", i, len(m.By)), ByProgram, wantOpener)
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

// checkMoveInState runs the checks of a move that depend on its state. Their results can
// differ between the copies of a move of everywhere.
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

// checkGrounds checks that a move needs what the law requires on the slips it issues (C33). A
// refusal, a supplement request and an apology need grounds. A supplement request also needs
// the list of missing documents, and an apology exactly one new date.
func (c *compiler) checkGrounds(m *Move) {
	for i := range m.Branches {
		b := &m.Branches[i]
		if !b.Refuse.IsZero() {
			continue
		}
		issues := slices.Concat(m.Issues, b.Issues)
		if i := slices.IndexFunc(issues, IssuedDocument.IsAttachment); i >= 0 && (m.Automatic() || slices.Contains(m.By, ByParent)) {
			c.fault("C04", b.path, string(issues[i]), wantPerson) // nobody could be told that the file is missing
		}
		has := func(s IssuedDocument) bool { return slices.Contains(issues, s) }
		grounds := false
		lacks := false
		dates := 0
		for _, n := range slices.Concat(m.Needs, b.Needs) {
			f := c.def.field(n.Name)
			isDate := f != nil && (f.Type == Date || f.Type == Instant)
			switch {
			case isDate && n.Optional:
				dates = 2 // an optional date makes the promise ambiguous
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

// checkParentMoves checks that the move made when the parent case ends is unique and cannot be
// refused (C32).
func (c *compiler) checkParentMoves(s *State) {
	n := 0
	for _, m := range s.Moves {
		if !slices.Contains(m.By, ByParent) {
			continue
		}
		n++
		to := c.def.State(m.Branches[0].To)
		final := to != nil && to.Outcome != ""
		if n > 1 || len(m.Branches) > 1 || !final || len(m.Needs)+len(m.NotBy)+m.AtMost > 0 || m.When != nil {
			c.fault("C32", m.path)
		}
	}
}
