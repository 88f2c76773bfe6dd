package procedure

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
)

// Bounds of a definition.
const (
	maxStates    = 64
	maxMoves     = 32
	maxChildren  = 64
	maxSuppliers = 64 // of one document
	maxWarnings  = 64 // of one clock or visit
	maxName      = 64
)

// compiler carries one compilation.
type compiler struct {
	def        *Definition
	children   func(string) *Definition
	faults     []Fault
	readFaults []Fault
	guards     *guardEnv
	m          *Machine
}

// Compile checks what a definition means and compiles it. All faults come at
// once, sorted by path, then code; the machine is nil when one of them is not
// a warning.
//
// children finds the definition of another procedure by name, which this one
// opens or whose result it needs; nil, or a nil answer, is a procedure that is
// not in the catalogue.
//
// found are the faults that the reader of the file met already. They are not
// repeated in the answer, and nothing is said that would only echo them: not at
// their paths, not below a value that could not be read, and no check of the
// graph while one of them is a C03, C04 or C06. With any of them, warnings
// apart, the machine is nil.
func Compile(d *Definition, children func(name string) *Definition, found ...Fault) (*Machine, []Fault) {
	if children == nil {
		children = func(string) *Definition { return nil }
	}
	c := &compiler{def: d, children: children, readFaults: found}
	c.checkHeader()
	c.checkNames()
	c.checkClocks()
	c.checkStates()
	c.checkMoves()
	c.guards = newGuardEnv(d, children)
	c.build()
	c.checkChildren()
	if !slices.ContainsFunc(slices.Concat(c.faults, found), Fault.breaksGraph) {
		c.checkGraph()
	}
	if !hasErrors(c.faults) && !hasErrors(found) {
		c.checkAgainstFSM()
	}
	faults := sortFaults(c.faults)
	if hasErrors(faults) || hasErrors(found) {
		return nil, faults
	}
	c.m.computeHashes()
	return c.m, faults
}

// fault reports code at path, unless the reader of the file was there before.
func (c *compiler) fault(code, path string, args ...string) {
	code, cause, _ := strings.Cut(code, " ")
	c.add(Fault{Code: code, Cause: cause, Path: path, Args: args})
}

// warn is fault, as a warning.
func (c *compiler) warn(code, path string, args ...string) {
	c.add(Fault{Code: code, Path: path, Args: args, Warning: true})
}

func (c *compiler) add(f Fault) {
	if !c.isUnreadable(f.Path) {
		c.faults = append(c.faults, f)
	}
}

// isUnreadable reports whether the reader could not read what stands at path.
func (c *compiler) isUnreadable(path string) bool {
	return slices.ContainsFunc(c.readFaults, func(k Fault) bool {
		if k.Path == path {
			return true
		}
		value := k.Code == "C04" || k.Code == "C05" || k.Code == "C38"
		return value && k.Path != "" && strings.HasPrefix(path, k.Path+".")
	})
}

// breaksGraph reports whether f leaves a name, a value or a state too incomplete for the graph checks.
func (f Fault) breaksGraph() bool { return f.Code == "C03" || f.Code == "C04" || f.Code == "C06" }

// itemPath is the path of item i (from 0) of the n in a list that may also be
// written as one word.
func itemPath(path string, i, n int) string {
	if n == 1 {
		return path
	}
	return indexPath(path, i)
}

// indexPath is the path of item i (from 0) of a list.
func indexPath(path string, i int) string { return path + "." + strconv.Itoa(i+1) }

// build writes the definition out into its compiled form: everywhere into the
// states, shorthand into lists, sets in order of name, guards compiled. It
// takes whatever the checks let through or reported; unknown names stay.
func (c *compiler) build() {
	d := c.def
	m := &Machine{
		Language: d.Language, Name: d.Name, Version: d.Version, Code: d.Code,
		Title: d.Title, Legal: d.Legal, Fee: d.Fee,
		Roles:      sortedByName(d.Roles, func(n Named) string { return n.Name }),
		Documents:  sortedByName(d.Documents, func(n Document) string { return n.Name }),
		Fields:     sortedByName(d.Data, func(f Field) string { return f.Name }),
		Events:     c.buildEvents(),
		LoopPolicy: d.LoopPolicy,
		states:     map[string]*State{},
	}
	for i := range m.Documents {
		m.Documents[i].ResultOf = sortedSet(m.Documents[i].ResultOf)
	}
	c.m = m
	for _, k := range sortedByName(d.Clocks, func(k ClockDef) string { return k.Name }) {
		m.Clocks = append(m.Clocks, &Clock{
			Name: k.Name, Title: k.Title, Basis: k.Basis,
			Within: c.buildAllowance("clocks."+k.Name+".within", k.Within),
			Starts: sortedSet(k.Starts), Stops: sortedSet(k.Stops), PausedIn: sortedSet(k.PausedIn),
			WarnAt: sortedWarnings(k.WarnAt),
		})
	}
	if d.Open != nil {
		m.Open = c.buildMove("open", d.Open)
		m.Open.Event, m.Open.Title = OpenEvent, d.Open.Title
		c.checkGrounds(m.Open)
	}
	for i := range d.States {
		m.States = append(m.States, c.buildState(&d.States[i]))
	}
	m.States = sortedByName(m.States, func(s *State) string { return s.Name })
	for _, s := range m.States {
		m.states[s.Name] = s
	}
	m.addContactNeeds()
}

// addContactNeeds lets the opening of a procedure that gives out a receipt take what that says of
// the applicant.
func (m *Machine) addContactNeeds() {
	if m.Open == nil || !m.Open.canIssue(Receipt) && len(m.movesIssuing(Receipt)) == 0 {
		return
	}
	for _, f := range ContactFields {
		if m.Field(f.Name) == nil && m.Document(f.Name) == nil {
			m.Open.Contact = append(m.Open.Contact, Need{Name: f.Name, Optional: true})
		}
	}
}

func (c *compiler) buildState(def *StateDef) *State {
	path := "states." + def.Name
	s := &State{
		Name: def.Name, Title: cmp.Or(def.Title, def.Duty), Owner: def.Owner, Duty: def.Duty, WaitsFor: def.WaitsFor,
		Within:    c.buildAllowance(path+".within", def.Within),
		ForwardTo: sortedSet(def.ForwardTo),
		WarnAt:    sortedWarnings(def.WarnAt),
		Outcome:   def.Outcome, NationalStatus: def.NationalStatus,
	}
	for _, o := range sortedByName(def.Opens, func(o ChildDef) string { return o.Name }) {
		s.Opens = append(s.Opens, Child{
			Name: o.Name, Procedure: o.Procedure, At: o.At,
			When: c.buildGuard(path+".opens."+o.Name+".when", o.When),
			With: sortedPairs(o.With), Returns: sortedPairs(o.Returns),
		})
	}
	own := func(event string) bool {
		return slices.ContainsFunc(def.Moves, func(m MoveDef) bool { return m.Event == event })
	}
	for i := range def.Moves {
		s.Moves = append(s.Moves, c.buildMove(path+".moves."+def.Moves[i].Event, &def.Moves[i]))
	}
	for i := range c.def.Everywhere {
		e := &c.def.Everywhere[i]
		if !s.Final() && !slices.Contains(e.Except, s.Name) && !own(e.Event) {
			m := c.buildMove("everywhere."+e.Event, e)
			m.everywhere = true
			s.Moves = append(s.Moves, m)
		}
	}
	if len(s.Moves) > maxMoves {
		c.fault("C04", path+".moves", "moves", wantMoves)
	}
	s.Moves = sortedByName(s.Moves, func(m *Move) string { return m.Event })
	for _, m := range s.Moves {
		if t := findNamed(c.m.Events, m.Event); t != nil {
			m.Title = t.Title
		}
		c.checkMoveInState(def, s, m)
	}
	c.checkParentMoves(s)
	return s
}

func (c *compiler) buildMove(path string, def *MoveDef) *Move {
	m := &Move{
		Event: def.Event, By: sortedSet(def.By), NotBy: sortedSet(def.NotBy), Needs: sortedNeeds(def.Needs),
		When:   c.buildGuard(path+".when", def.When),
		AtMost: def.AtMost, After: def.After, Issues: sortedSet(def.Issues),
		Extends:  sortedByName(def.Extends, func(e Extension) string { return e.Clock }),
		Suspends: def.Suspends,
		path:     path,
	}
	if len(m.By) == 0 && m.After == nil {
		m.By = []string{ByHolder}
	}
	for i := range m.Extends {
		m.Extends[i].Limit = normaliseLimit(m.Extends[i].Limit)
	}
	if t := def.After; t != nil {
		m.After = &Trigger{Kind: t.Kind, Limit: normaliseLimit(t.Limit), Clock: t.Clock}
	}
	if s := def.Suspends; s != nil {
		m.Suspends = &Suspension{Limit: normaliseLimit(s.Limit), Reason: s.Reason}
	}
	if len(def.Choose) == 0 {
		m.Branches = []Branch{{To: def.To, SendsBack: def.SendsBack, path: path}}
	}
	for i, b := range def.Choose {
		at := indexPath(path+".choose", i)
		m.Branches = append(m.Branches, Branch{
			When: c.buildGuard(at+".when", b.When), To: b.To, Refuse: b.Refuse,
			Needs: sortedNeeds(b.Needs), Issues: sortedSet(b.Issues),
			SendsBack: b.SendsBack || def.SendsBack && b.To != "",
			path:      at,
		})
	}
	return m
}

func (c *compiler) buildAllowance(path string, def AllowanceDef) Allowance {
	a := Allowance{Reason: def.Reason}
	for i, l := range def.Limits {
		g := c.buildGuard(itemPath(path, i, len(def.Limits))+".when", l.When)
		limit := GuardedLimit{When: g, Limit: normaliseLimit(l.Limit)}
		if f := c.m.Field(l.Limit.Until); f != nil {
			limit.UntilTitle = f.Title
		}
		a.Limits = append(a.Limits, limit)
	}
	return a
}

// buildEvents gathers every event of the states with its title.
func (c *compiler) buildEvents() []Named {
	var all []Named
	for _, m := range c.def.moves() {
		if e := findNamed(all, m.Event); e == nil {
			all = append(all, Named{m.Event, m.Title})
		} else if e.Title.IsZero() {
			e.Title = m.Title
		}
	}
	return sortedByName(all, func(n Named) string { return n.Name })
}

func sortedNeeds(needs []Need) []Need {
	return sortedByName(needs, func(n Need) string { return n.Name })
}

func sortedPairs(pairs []Pair) []Pair {
	return sortedByName(pairs, func(p Pair) string { return p.To })
}
