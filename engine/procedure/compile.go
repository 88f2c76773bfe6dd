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
	maxSuppliers = 64 // procedures in one result_of
	maxWarnings  = 64 // for one clock or visit
	maxName      = 64
)

// compiler holds the state of one compilation.
type compiler struct {
	def        *Definition
	children   func(string) *Definition
	faults     []Fault
	readFaults []Fault   // found earlier, by the reader of the file
	guards     *guardEnv // nil: guards are ignored
	isDerived  bool      // def is that of an opinion, whose name no written procedure may have
	m          *Machine
}

// Compile checks a definition and compiles it. It returns all errors and warnings at once, sorted
// by path and code. The machine is nil if there is an error.
//
// lookup finds another procedure that this one opens or whose result it needs. It returns nil
// for one that is not in the catalogue. A nil lookup knows no procedures.
//
// readFaults are the errors and warnings that the parser has already found. Compile does not return
// them, and it suppresses their consequences: it reports nothing at their paths or below an
// unreadable value, and skips the graph checks if one of them is a C03, C04 or C06. If one of them
// is an error, the machine is nil.
func Compile(d *Definition, lookup func(name string) *Definition, readFaults ...Fault) (*Machine, []Fault) {
	if lookup == nil {
		lookup = func(string) *Definition { return nil }
	}
	c := &compiler{def: d, children: lookup, readFaults: readFaults}
	return c.compile()
}

func (c *compiler) compile() (*Machine, []Fault) {
	c.checkHeader()
	c.checkNames()
	c.checkClocks()
	c.checkStates()
	c.checkMoves()
	c.guards = newGuardEnv(c.def, c.children)
	c.build()
	c.checkChildren()
	if !slices.ContainsFunc(slices.Concat(c.faults, c.readFaults), Fault.breaksGraph) {
		c.checkGraph()
	}
	if !hasErrors(c.faults) && !hasErrors(c.readFaults) {
		c.buildOpinions()
	}
	faults := sortFaults(c.faults)
	if hasErrors(faults) || hasErrors(c.readFaults) {
		return nil, faults
	}
	c.m.computeHashes()
	c.m.fsms = newFSMPool(c.m)
	return c.m, faults
}

// fault records an error at path. code may include a cause, as in "C03 state".
func (c *compiler) fault(code, path string, args ...string) {
	code, cause, _ := strings.Cut(code, " ")
	c.add(Fault{Code: code, Cause: cause, Path: path, Args: args})
}

// warn records a warning at path.
func (c *compiler) warn(code, path string, args ...string) {
	c.add(Fault{Code: code, Path: path, Args: args, Warning: true})
}

// add records f, unless it only follows from a fault that the reader found.
func (c *compiler) add(f Fault) {
	if !c.isUnreadable(f.Path) {
		c.faults = append(c.faults, f)
	}
}

// isUnreadable reports whether the reader found a fault at path, or could not read a value
// that contains it.
func (c *compiler) isUnreadable(path string) bool {
	return slices.ContainsFunc(c.readFaults, func(f Fault) bool {
		if f.Path == path {
			return true
		}
		value := f.Code == "C04" || f.Code == "C05" || f.Code == "C38"
		return value && f.Path != "" && strings.HasPrefix(path, f.Path+".")
	})
}

// breaksGraph reports whether f leaves a name, a value or a state too incomplete for the graph checks.
func (f Fault) breaksGraph() bool { return f.Code == "C03" || f.Code == "C04" || f.Code == "C06" }

// itemPath returns the path of item i (from 0) in a list of n items that may also be written
// as one word. A single item has the path of the list.
func itemPath(path string, i, n int) string {
	if n == 1 {
		return path
	}
	return indexPath(path, i)
}

// indexPath returns the path of item i (from 0) of a list. Paths count from 1.
func indexPath(path string, i int) string { return path + "." + strconv.Itoa(i+1) }

// build creates the compiled form in c.m. It also accepts a definition with faults, and keeps
// unknown names as they are.
func (c *compiler) build() {
	d := c.def
	m := &Machine{
		Language: d.Language, Name: d.Name, Version: d.Version, Code: d.Code, Level: d.Level,
		Title: d.Title, Legal: d.Legal, Fee: d.Fee, Sector: d.Sector, Confidential: d.Confidential,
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

// addContactNeeds lets the opening accept the [ContactFields] if the procedure issues a
// receipt. It skips names that the procedure declares itself.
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
		Outcome:   def.Outcome, NationalStatus: def.NationalStatus, Task: def.Task, Agency: def.Agency,
	}
	if s.Task != "" {
		s.WaitsFor = WaitsForProgram
	}
	for _, o := range sortedByName(def.Opens, func(o ChildDef) string { return o.Name }) {
		s.Opens = append(s.Opens, Child{
			Name: o.Name, Procedure: cmp.Or(o.Procedure, opinionName(c.def.Name, o.Name)), At: o.At,
			Within: normaliseLimit(o.Within), Silence: o.Silence,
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
	c.checkTask(def, s)
	return s
}

func (c *compiler) buildMove(path string, def *MoveDef) *Move {
	m := &Move{
		Event: def.Event, By: sortedSet(def.By), NotBy: sortedSet(def.NotBy), Needs: sortedNeeds(def.Needs),
		When:   c.buildGuard(path+".when", def.When),
		AtMost: def.AtMost, After: def.After, Issues: sortedSet(def.Issues),
		Extends:  sortedByName(def.Extends, func(e Extension) string { return e.Clock }),
		Suspends: def.Suspends, NoTakeBack: def.NoTakeBack,
		path: path,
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

// buildEvents returns every event of the states with its title, sorted by name.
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
