package procedure

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
)

// Size limits for a procedure definition.
const (
	maxStates      = 64
	maxTransitions = 32
	maxChildren    = 64
	maxSuppliers   = 64 // names in a document's "result_of" key
	maxWarnings    = 64 // for one timer or state
	maxName        = 64
)

// compiler holds the state of one compilation.
type compiler struct {
	def             *Definition
	children        func(string) *Definition // looks up another procedure by name; returns nil if there is none
	diagnostics     []Diagnostic
	readDiagnostics []Diagnostic // found earlier, by the parser
	guards          *guardEnv    // if nil, guards are not compiled
	isDerived       bool         // def is a generated child procedure, and so may have a reserved name
	m               *Machine     // the result, set by build
}

// Compile validates a procedure definition and compiles it into a state machine that cases can run. It returns all
// errors and warnings, sorted by path and code. The machine is nil if there is any error.
//
// The lookup function finds the other procedures that the definition refers to, such as those of its child cases. It
// must return nil for an unknown name. A nil lookup finds nothing.
//
// If the definition was parsed from a file, pass the parser's errors and warnings as readDiagnostics. Compile then
// avoids reporting the same mistakes again, and skips checks that those mistakes would make misleading. The parser's
// diagnostics are not included in the result, but an error among them makes the machine nil.
func Compile(
	d *Definition, lookup func(name string) *Definition, readDiagnostics ...Diagnostic,
) (*Machine, []Diagnostic) {
	if lookup == nil {
		lookup = func(string) *Definition { return nil }
	}
	c := &compiler{def: d, children: lookup, readDiagnostics: readDiagnostics}
	return c.compile()
}

// compile validates c.def and builds its state machine. It returns the sorted errors and warnings, and a nil machine if
// there is any error.
func (c *compiler) compile() (*Machine, []Diagnostic) {
	c.checkHeader()
	c.checkNames()
	c.checkTimers()
	c.checkStates()
	c.checkTransitions()

	// Build even an invalid definition. The remaining checks need the compiled form, and the author should see as many
	// errors as possible at once.
	c.guards = newGuardEnv(c.def, c.children)
	c.build()
	c.checkChildren()
	c.checkOpinionGuards()
	c.checkStepGuards()
	c.checkFormulas()
	if !slices.ContainsFunc(slices.Concat(c.diagnostics, c.readDiagnostics), Diagnostic.breaksGraph) {
		c.checkGraph()
	}
	// Generate the procedures for requests to other offices only if there are no errors so far, because they could
	// repeat those errors.
	if !hasErrors(c.diagnostics) && !hasErrors(c.readDiagnostics) {
		c.buildRequests() // may add errors
	}

	diags := sortDiagnostics(c.diagnostics)
	if hasErrors(diags) || hasErrors(c.readDiagnostics) {
		return nil, diags
	}

	c.m.computeHashes()
	c.m.fsms = newFSMPool(c.m)
	return c.m, diags
}

// addError records an error at path, a location in the file such as "states.sign.owner". The code may be followed by a
// word that selects a variant of the message, as in "C03 state". The args fill the message's placeholders.
func (c *compiler) addError(code, path string, args ...string) {
	code, cause, _ := strings.Cut(code, " ")
	c.add(Diagnostic{Code: code, Cause: cause, Path: path, Args: args})
}

// warn records a warning at path.
func (c *compiler) warn(code, path string, args ...string) {
	c.add(Diagnostic{Code: code, Path: path, Args: args, Warning: true})
}

// add records the diagnostic f, unless the parser has already reported a problem that covers f.Path.
func (c *compiler) add(f Diagnostic) {
	for i, arg := range f.Args {
		f.Args[i] = ShownName(arg)
	}
	if !c.isUnreadable(f.Path) {
		c.diagnostics = append(c.diagnostics, f)
	}
}

// isUnreadable reports whether the parser has already reported a problem at path, or failed to parse a value that
// encloses path. For example, an invalid value at "states.sign" also covers "states.sign.owner". The compiler uses this
// to avoid reporting one mistake twice.
func (c *compiler) isUnreadable(path string) bool {
	return slices.ContainsFunc(c.readDiagnostics, func(f Diagnostic) bool {
		if f.Path == path {
			return true
		}
		isBadValue := f.Code == "C04" || f.Code == "C05" || f.Code == "C38"
		return isBadValue && f.Path != "" && strings.HasPrefix(path, f.Path+".")
	})
}

// isMissing reports whether the key at path is absent from the procedure file. The hasValue parameter says whether the
// parsed definition has a value for the key. That alone is not enough, because the value is also empty if the key is
// present but could not be parsed.
func (c *compiler) isMissing(path string, hasValue bool) bool {
	return !hasValue && !c.isUnreadable(path)
}

// breaksGraph reports whether f means that the procedure is too incomplete for checkGraph to run. The codes stand for
// an undeclared name (C03), a missing or invalid value (C04), and a state with the wrong set of keys (C06).
func (f Diagnostic) breaksGraph() bool { return f.Code == "C03" || f.Code == "C04" || f.Code == "C06" }

// itemPath returns the path, for a diagnostic, of item i in a list of n items. For example, i = 1 in "open.by" gives
// "open.by.2", because paths count from 1. If n is 1, it returns the list's own path, because the file may give a
// single item without list syntax.
func itemPath(path string, i, n int) string {
	if n == 1 {
		return path
	}
	return indexPath(path, i)
}

// indexPath returns the path, for a diagnostic, of the list item with index i. Paths count from 1, so i = 0 in
// "open.choose" gives "open.choose.1".
func indexPath(path string, i int) string { return path + "." + strconv.Itoa(i+1) }

// build converts c.def to a [Machine], and stores it in c.m. It tolerates an invalid definition, and leaves undeclared
// names as they are, so that later checks can report more errors.
func (c *compiler) build() {
	def := c.def
	// Sort declarations and sets, so that reordering them in the file does not change the compiled procedure's hashes.
	machine := &Machine{
		Language:     def.Language,
		Name:         def.Name,
		Version:      def.Version,
		Code:         def.Code,
		Level:        def.Level,
		Title:        def.Title,
		Legal:        def.Legal,
		Fee:          def.Fee,
		Sector:       def.Sector,
		Confidential: def.Confidential,
		internal:     def.Internal,
		Classes:      sortedByName(def.Classes, func(n Named) string { return n.Name }),
		Roles:        sortedByName(def.Roles, func(n Named) string { return n.Name }),
		Documents:    sortedByName(def.Documents, func(d Document) string { return d.Name }),
		Fields:       sortedByName(def.Data, func(f Field) string { return f.Name }),
		Events:       c.buildEvents(),
		LoopPolicy:   def.LoopPolicy,
		states:       map[string]*State{},
		isOffice:     map[string]bool{},
		mayBeUnbound: map[string]bool{},
	}
	for _, role := range def.Roles {
		machine.isOffice[role.Name] = def.IsOffice(role.Name)
		machine.mayBeUnbound[role.Name] = def.MayBeUnbound(role.Name)
	}
	for i := range machine.Documents {
		machine.Documents[i].ResultOf = sortedSet(machine.Documents[i].ResultOf)
	}
	c.m = machine // set it now, because the steps below look up its fields and events
	c.buildFormulas()

	for _, timer := range sortedByName(def.Timers, func(k TimerDef) string { return k.Name }) {
		machine.Timers = append(machine.Timers, c.buildTimer(timer))
	}

	// Open is nil only in an invalid definition.
	if def.Open != nil {
		machine.Open = c.buildTransition("open", def.Open)
		machine.Open.Event = OpenEvent
		machine.Open.Title = def.Open.Title
		// Check the forms that the opening transition issues. It belongs to no state, so buildState will not check it.
		c.checkGrounds(machine.Open)
	}

	for i := range def.States {
		machine.States = append(machine.States, c.buildState(&def.States[i]))
	}
	machine.States = sortedByName(machine.States, func(s *State) string { return s.Name })
	for _, state := range machine.States {
		machine.states[state.Name] = state
	}

	machine.addContactNeeds()
}

// addContactNeeds adds the applicant's contact details ([ContactFields]) as optional inputs for opening a case. It does
// so only if the procedure issues a receipt, because the prescribed receipt form shows those details. It skips any name
// that the procedure declares itself.
func (m *Machine) addContactNeeds() {
	if m.Open == nil {
		return
	}
	issuesReceipt := m.Open.MayIssue(Receipt) || len(m.transitionsIssuing(Receipt)) > 0
	if !issuesReceipt {
		return
	}

	for _, field := range ContactFields {
		if m.Field(field.Name) == nil && m.Document(field.Name) == nil {
			m.Open.Contact = append(m.Open.Contact, Need{Name: field.Name, Optional: true})
		}
	}
}

func (c *compiler) buildTimer(def TimerDef) *Timer {
	timer := &Timer{
		Name:     def.Name,
		Title:    def.Title,
		Basis:    def.Basis,
		Within:   c.buildBudget("timers."+def.Name+".within", def.Within),
		Ending:   def.Ending,
		Restarts: sortedSet(def.Restarts),
		Stops:    sortedSet(def.Stops),
		PausedIn: sortedSet(def.PausedIn),
		WarnAt:   sortedWarnings(def.WarnAt),
		IsPeriod: def.IsPeriod,
	}
	for i := range timer.Within.Limits {
		limit := &timer.Within.Limits[i].Limit
		limit.Ending = cmp.Or(def.Ending, limit.Ending)
	}

	for _, name := range sortedSet(def.Starts) {
		if c.def.hasState(name) {
			timer.Starts = append(timer.Starts, name)
		} else {
			timer.StartTransitions = append(timer.StartTransitions, name)
		}
	}
	return timer
}

// buildState compiles one state, including its child cases and the transitions that it gets from the "everywhere" list.
// It also runs the checks that need the state's complete list of transitions.
func (c *compiler) buildState(def *StateDef) *State {
	path := "states." + def.Name
	// An open state need not have a title, and then uses its duty as the title.
	state := &State{
		Name:           def.Name,
		Title:          cmp.Or(def.Title, def.Duty),
		Owner:          def.Owner,
		Duty:           def.Duty,
		At:             def.At,
		Within:         c.buildBudget(path+".within", def.Within),
		WaitsFor:       def.WaitsFor,
		Agency:         def.Agency,
		Task:           def.Task,
		Attempts:       def.Attempts,
		RetryAfter:     def.RetryAfter,
		ForwardTo:      sortedSet(def.ForwardTo),
		WarnAt:         sortedWarnings(def.WarnAt),
		Outcome:        def.Outcome,
		NationalStatus: def.NationalStatus,
	}
	// A state with a task waits for the external program that does the task. The file cannot declare that wait, so set
	// WaitsFor here, or the time would count as the office's work. A state whose task is a payment keeps waiting for
	// the applicant.
	if state.Task != "" && !state.IsPayment() {
		state.WaitsFor = WaitsForProgram
	}

	for _, child := range sortedByName(c.def.Opens(def), func(o ChildDef) string { return o.Name }) {
		state.Opens = append(state.Opens, c.buildChild(path+".opens."+writtenName(child.Name), child))
	}
	if def.At != "" {
		c.buildOffice(path, def, state)
	}

	state.Transitions = c.buildStateTransitions(path, def)
	for _, transition := range state.Transitions {
		// The file gives an event's title on only one of its transitions, so copy it to the others.
		transition.Title = c.m.Event(transition.Event).Title
		c.checkTransitionInState(def, state, transition)
	}

	c.checkParentTransitions(state)
	c.checkTask(def, state)
	c.checkFailure(state)
	c.checkRetryAfter(state)
	return state
}

func (c *compiler) buildChild(path string, def ChildDef) Child {
	child := Child{
		Name:      def.Name,
		Procedure: cmp.Or(def.Procedure, requestName(c.def.Name, def.Name)),
		At:        def.At,
		IsAtField: c.def.isAtField(def.At),
		Within:    c.buildBudget(path+".within", def.Within),
		WarnAt:    sortedWarnings(def.WarnAt),
		Silence:   def.Silence,
		With:      sortedPairs(def.With),
		Returns:   sortedPairs(def.Returns),
		ForEach:   def.ForEach,
		AtColumn:  def.AtColumn,
	}

	list := c.def.field(def.ForEach)
	switch {
	case def.ForEach == "":
		child.When = c.buildGuard(path+".when", def.When)
	case list != nil && list.Type == List: // otherwise checkForEach reports an error
		child.When = c.buildItemGuard(path+".when", def.When, list)
		child.followUp = c.buildFollowUp(&child)
	}
	return child
}

// buildStateTransitions compiles the transitions of a state, and returns them sorted by event. The result includes a
// copy of each applicable transition from the procedure's "everywhere" list, which all open states share.
func (c *compiler) buildStateTransitions(path string, state *StateDef) []*Transition {
	var transitions []*Transition
	for i := range state.Transitions {
		own := &state.Transitions[i]
		transitions = append(transitions, c.buildTransition(path+".transitions."+own.Event, own))
	}

	isFinal := state.Outcome != ""
	for i := range c.def.Everywhere {
		shared := &c.def.Everywhere[i]
		// "everywhere" excludes final states, which no transition can leave.
		if isFinal || slices.Contains(shared.Except, state.Name) {
			continue
		}
		if slices.ContainsFunc(state.Transitions, func(own TransitionDef) bool { return own.Event == shared.Event }) {
			continue // reported as C12
		}

		transition := c.buildTransition("everywhere."+shared.Event, shared)
		transition.everywhere = true
		transitions = append(transitions, transition)
	}

	// Check the maximum only now, because it includes the shared transitions.
	if len(transitions) > maxTransitions {
		c.addError("C04", path+".transitions", "transitions", wantTransitions)
	}
	return sortedByName(transitions, func(m *Transition) string { return m.Event })
}

// buildTransition compiles one transition. The path parameter locates it in the file, for diagnostics. The caller must
// set Title, because the file may give the title on another transition with the same event.
func (c *compiler) buildTransition(path string, def *TransitionDef) *Transition {
	transition := &Transition{
		Event:      def.Event,
		By:         sortedSet(def.By),
		NotBy:      sortedSet(def.NotBy),
		Needs:      sortedNeeds(def.Needs),
		When:       c.buildGuard(path+".when", def.When),
		AtMost:     def.AtMost,
		Issues:     sortedSet(def.Issues),
		Extends:    sortedByName(def.Extends, func(e Extension) string { return e.Timer }),
		NoTakeBack: def.NoTakeBack,
		path:       path,
	}
	// Without a "by" key, the case's assignee makes the transition, unless an "after" key makes it automatic.
	if len(def.By) == 0 && def.After == nil {
		transition.By = []string{ByAssignee}
	}

	// Normalise time limits, so that the compiled procedure's hash does not depend on how a limit is spelt.
	for i := range transition.Extends {
		transition.Extends[i].Limit = normaliseLimit(transition.Extends[i].Limit)
	}
	if trigger := def.After; trigger != nil {
		transition.After = &Trigger{Kind: trigger.Kind, Limit: normaliseLimit(trigger.Limit), Timer: trigger.Timer}
	}
	if transition.IsFailure() {
		transition.By = []string{ByProgram}
	}
	if suspension := def.Suspends; suspension != nil {
		transition.Suspends = &Suspension{Limit: normaliseLimit(suspension.Limit), Reason: suspension.Reason}
	}

	transition.Branches = c.buildBranches(path, def)
	return transition
}

// buildBranches compiles the branches of a transition, which are the alternative results listed under its "choose" key.
// A transition without that key gets a single, unconditional branch.
func (c *compiler) buildBranches(path string, transition *TransitionDef) []Branch {
	if len(transition.Choose) == 0 {
		return []Branch{{To: transition.To, SendsBack: transition.SendsBack, path: path}}
	}

	var branches []Branch
	for i, def := range transition.Choose {
		at := indexPath(path+".choose", i)
		// A "sends_back" on the whole transition applies only to branches that lead to another state.
		inheritsSendsBack := transition.SendsBack && def.To != ""
		branches = append(branches, Branch{
			When:      c.buildGuard(at+".when", def.When),
			To:        def.To,
			Refuse:    def.Refuse,
			Needs:     sortedNeeds(def.Needs),
			Issues:    sortedSet(def.Issues),
			SendsBack: def.SendsBack || inheritsSendsBack,
			path:      at,
		})
	}
	return branches
}

func (c *compiler) buildBudget(path string, def BudgetDef) Budget {
	budget := Budget{Reason: def.Reason}
	for i, item := range def.Limits {
		guard := c.buildGuard(itemPath(path, i, len(def.Limits))+".when", item.When)
		limit := GuardedLimit{When: guard, Limit: normaliseLimit(item.Limit)}
		limit.Limit.NotCounting = def.NotCounting
		limit.AnchorTitle = c.m.AnchorTitle(item.Limit)
		if timer := c.def.timer(item.Limit.ExpiryOf()); timer != nil { // c.m may not have the timer yet
			limit.AnchorTitle = timer.Title
			c.m.countsBackFromExpiry = true
		}
		budget.Limits = append(budget.Limits, limit)
	}
	return budget
}

// buildEvents returns the distinct event names of the procedure's transitions, with their titles, sorted by name. The
// event that opens a case is not included.
func (c *compiler) buildEvents() []Named {
	var events []Named
	for _, transition := range c.def.transitions() {
		event := findNamed(events, transition.Event)
		switch {
		case event == nil:
			events = append(events, Named{Name: transition.Event, Title: transition.Title})
		case event.Title.IsZero(): // the title can be on any one of the event's transitions
			event.Title = transition.Title
		}
	}
	return sortedByName(events, func(n Named) string { return n.Name })
}

func sortedNeeds(needs []Need) []Need {
	return sortedByName(needs, func(n Need) string { return n.Name })
}

func sortedPairs(pairs []Pair) []Pair {
	return sortedByName(pairs, func(p Pair) string { return p.To })
}
