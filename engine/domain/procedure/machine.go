package procedure

import (
	"cmp"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/sla"
	"github.com/motcua/motcua/engine/i18n"
)

// Machine is a compiled procedure, as returned by [Compile]. It is read-only and safe for concurrent use.
//
// Its lists are sorted by name unless noted otherwise, so that the order of the procedure file cannot affect how a case
// runs.
type Machine struct {
	// Language is the version of the file format, which is always 1.
	Language int
	// Name identifies the procedure in its catalogue.
	Name string
	// Version counts from 1. The rules of a published version never change.
	Version int
	// Code is the procedure's official code, or "". Several codes are joined by ", ".
	Code string
	// Level is the level of government that decides the cases: "commune", "province" or "ministry". It may be empty.
	Level string
	// Title is the name that people see.
	Title i18n.Text
	// Legal is the legal basis, with the dates on which these rules apply.
	Legal Legal
	// Fee describes the fee in words. It may be empty.
	Fee i18n.Text
	// Sector is the area of administration, such as land, under which reports group the cases. It may be empty.
	Sector i18n.Text

	// Classes lists the classes of districts, such as remote communes, that the procedure's conditions may test for.
	Classes []Named
	// Roles lists the roles that own states and make transitions. Each district assigns the roles to its own units.
	Roles []Named
	// Documents lists the documents that transitions may require or issue.
	Documents []Document
	// Fields lists the data fields that the procedure declares. It omits the implicit [ContactFields].
	Fields []Field
	// Formulas lists the formulas of the computed fields. Each comes after the formulas whose fields it reads.
	Formulas []*Formula
	// Timers lists the timers that can span several states.
	Timers []*Timer
	// Events lists the names and titles of the transitions of all states.
	Events []Named
	// Open is the transition that opens a case. Its Event is OpenEvent.
	Open *Transition
	// LoopPolicy limits how often two units may send a case back to each other. It is nil if there is no limit.
	LoopPolicy *LoopPolicy
	// States lists all states, including the final states.
	States []*State
	// Requests lists the sub-procedures that [Compile] generates for tasks given to other offices, such as providing an
	// opinion. It omits the sub-procedure for optional, advisory opinions; use [Machine.Request] to get that one.
	Requests []*Machine

	// Confidential hides each case from everybody who does not work on it, whatever their rank.
	Confidential bool

	// RulesHash is the hexadecimal SHA-256 of everything that affects how a case runs. See [Machine.Canonical].
	RulesHash string
	// TextsHash is the hexadecimal SHA-256 of the titles and other display texts. See [Machine.Texts].
	TextsHash string

	internal bool // see [Machine.IsInternal]
	states   map[string]*State

	countsBackFromExpiry bool
	fsms                 *fsmPool
	advisory             *Machine // the generated procedure for advisory opinions, or nil if cases cannot ask for them

	// These maps are keyed by role. They say whether the role stands for another office ([Definition.IsOffice]), and
	// whether a district may leave it without a unit ([Definition.MayBeUnbound]).
	isOffice, mayBeUnbound map[string]bool
}

// Timer declares a time limit that can span several states, such as the legal deadline for a decision. Within gives the
// time allowed, and Basis cites the laws that set it. Starts, Stops and PausedIn list the states in which the timer
// starts, stops and pauses. The timer also stops in every final state.
type Timer struct {
	Name   string
	Title  i18n.Text
	Basis  []string
	Within Budget
	// Ending says exactly when the timer expires, such as at midnight. Each limit in Within has a copy of it.
	Ending           calendar.Ending
	Starts           []string // the states that start the timer
	StartTransitions []string // events that also start the timer; their transitions do not change the state
	Restarts         []string // events that make the timer count from zero if it is running or paused
	Stops            []string
	PausedIn         []string
	WarnAt           []sla.Warning
	// IsPeriod means that the timer only measures time and sets no deadline. Conditions can test whether it has
	// expired, but its expiry makes nobody late.
	IsPeriod bool
}

// StartsAtOpening reports whether the timer starts when a case is opened. That is the default if no state or transition
// starts it.
func (k *Timer) StartsAtOpening() bool { return len(k.Starts) == 0 && len(k.StartTransitions) == 0 }

// RunsLike reports whether two timers are started, restarted, paused and stopped by the same states and transitions.
// Their time limits may differ. It is used to compare a timer across two versions of a procedure.
func (k *Timer) RunsLike(o *Timer) bool {
	startsAlike := slices.Equal(k.Starts, o.Starts) && slices.Equal(k.StartTransitions, o.StartTransitions)
	haltsAlike := slices.Equal(k.PausedIn, o.PausedIn) && slices.Equal(k.Stops, o.Stops)
	return startsAlike && haltsAlike && slices.Equal(k.Restarts, o.Restarts)
}

// State is a state of a procedure's state machine. In an open state, Owner names the role that is responsible for the
// case, and Duty says what to do. A final state ends the case, and has an Outcome instead.
type State struct {
	Name        string
	Title       i18n.Text // defaults to Duty
	Owner       string    // the name of a role
	Duty        i18n.Text
	At          string       // if another office does the work, the role or District field that names the office
	Steps       []OfficeStep // the other office's steps, in order; empty means a single step for an officer
	Within      Budget
	WaitsFor    WaitsFor  // what the case waits for, or "" if Owner works; WaitsForAgency if At is set
	Agency      i18n.Text // the title of the outside office that the case waits for, if any
	Task        string    // the name of a task that a program does in this state, or ""; see also IsPayment
	Attempts    int       // how often Task is tried before it fails, or 0 for no limit
	ForwardTo   []string  // the roles to which the assignee may forward the case
	WarnAt      []sla.Warning
	Opens       []Child       // the child cases to open on entry, including the request to the office in At
	Transitions []*Transition // sorted by event; includes those declared under the key everywhere
	Outcome     Outcome       // "" for an open state
	// NationalStatus is the status that Viet Nam's national portal shows for a case in this state. Either every state
	// of a procedure has a status, or it is 0 for all.
	NationalStatus NationalStatus
	// RetryAfter is the delay after Task's first failed attempt, in minutes; see [State.RetryDelay]. It may be zero.
	RetryAfter calendar.Limit
}

// Child declares a child case that is opened when its parent case enters a state. There are three kinds:
//   - A case of another procedure, which has its own file.
//   - An opinion, in which another office agrees or objects; see [Child.IsOpinion].
//   - A series of steps that another office carries out; see [Child.IsSteps].
//
// The last two kinds are called requests. [Compile] generates their procedures.
type Child struct {
	Name      string
	Procedure string // the child's procedure; for a request, a name of the form PARENT--NAME
	At        string // the role whose unit first gets the child; if "", the child's procedure decides
	IsAtField bool   // At is not a role, but a field that holds the district to ask
	Within    Budget // the time limit of a request; for a series of steps, the state's limit
	Silence   string // "agrees" if an opinion that is not given in time counts as agreement
	When      *Guard
	// WarnAt says when to warn the office that is asked for an opinion. If it is empty, the default applies.
	WarnAt []sla.Warning
	With   []Pair // the documents and fields that the parent passes to the child, sorted by To
	// Returns lists the fields that are copied back to the parent, sorted by To. A series of steps also returns
	// documents.
	Returns []Pair
	// Answers lists the transitions of the parent case that the other office can trigger. The first is taken when that
	// office completes its last step; the rest are sorted. Answers is set only for a series of steps.
	Answers []string

	// ForEach names a list if the child stands for one request for each of its items; see [Child.ForItem].
	ForEach string
	// AtColumn names the column of that list which chooses the office, or is "".
	AtColumn string
	// Item is the number of the item if c is the request for one item, and otherwise 0.
	Item int

	followUp *Child // set if ForEach is; see [Child.FollowUp]
}

// Transition declares an event that a state accepts: who may send the event, which inputs it needs, and where it takes
// the case. The case takes the first of Branches whose condition is true. A transition with no choice to make has a
// single branch, without a condition.
//
// If After is set, the engine makes the transition automatically. A transition can also issue documents, extend timers
// or suspend the case. The procedure file may declare it once for many states, under the key "everywhere".
type Transition struct {
	Event    string
	Title    i18n.Text
	By       []string // roles, ByAssignee, ByApplicant, ByParent or ByProgram; see also IsFailure
	NotBy    []string // separation of duties: whoever performed one of these earlier events is barred
	When     *Guard
	Needs    []Need
	AtMost   int // how often the event may happen in one case; 0 means no limit
	After    *Trigger
	Branches []Branch // in the order of the procedure file
	Issues   []IssuedDocument
	Extends  []Extension
	Suspends *Suspension
	// NoTakeBack prevents the actor from undoing the transition.
	NoTakeBack bool
	// Contact lists optional inputs for the applicant's contact details; see [ContactFields]. It is set only for the
	// transition that opens a case. These inputs come from the official receipt form and not from the procedure, so
	// they do not affect [Machine.RulesHash].
	Contact []Need

	path       string // the location in the procedure file, for diagnostics
	everywhere bool
}

// Branch is one possible result of a transition. The case takes the first branch whose condition, When, is true. A
// branch does one of three things:
//
//   - If To is set, it moves the case to that state.
//   - If Refuse is set, it rejects the command with that message.
//   - Otherwise it leaves the case in its state.
//
// A branch can ask for inputs (the Needs field) and issue documents (the Issues field), in addition to those of the
// transition.
type Branch struct {
	When      *Guard
	To        string // "" if the case stays in its state or the command is refused
	Refuse    i18n.Text
	Needs     []Need
	Issues    []IssuedDocument
	SendsBack bool // the branch returns the case to an earlier step; may be inherited from the transition

	path string
}

// State returns the state with this name, or nil.
func (m *Machine) State(name string) *State { return m.states[name] }

// Timer returns the timer with this name, or nil.
func (m *Machine) Timer(name string) *Timer {
	for _, c := range m.Timers {
		if c.Name == name {
			return c
		}
	}
	return nil
}

// Deadlines returns the timers that set a due date. It omits timers that only measure time; see [Timer.IsPeriod].
func (m *Machine) Deadlines() []*Timer {
	return slices.DeleteFunc(slices.Clone(m.Timers), func(k *Timer) bool { return k.IsPeriod })
}

// IsPeriod reports whether the named timer only measures time and sets no deadline. It returns false if there is no
// such timer.
func (m *Machine) IsPeriod(name string) bool {
	timer := m.Timer(name)
	return timer != nil && timer.IsPeriod
}

// TotalName returns the name of the first timer that sets a deadline, or "" if there is none.
//
// It is needed when a step's time limit is a share of the case's total time, as in "8 of 40 working hours". A procedure
// with such shares has only one deadline, so the result names the timer for that total.
func (m *Machine) TotalName() string {
	for _, timer := range m.Timers {
		if !timer.IsPeriod {
			return timer.Name
		}
	}
	return ""
}

// Field returns the field with this name, or nil. Besides the declared fields, it finds the implicit [ContactFields],
// such as the applicant's address, if the procedure accepts them, and the cells of lists.
func (m *Machine) Field(name string) *Field {
	if field := findField(m.Fields, name); field != nil {
		return field
	}

	i := slices.IndexFunc(ContactFields, func(f Field) bool { return f.Name == name })
	if i < 0 || m.Open == nil {
		return nil
	}
	if !slices.Contains(m.Open.Contact, Need{Name: name, Optional: true}) {
		return nil
	}
	return &ContactFields[i]
}

// Document returns the document with this name, or nil.
func (m *Machine) Document(name string) *Document {
	for i := range m.Documents {
		if m.Documents[i].Name == name {
			return &m.Documents[i]
		}
	}
	return nil
}

// Role returns the role with this name, or nil.
func (m *Machine) Role(name string) *Named { return findNamed(m.Roles, name) }

// Event returns the name and title of the given event, or nil if no state has such a transition. It does not find
// [OpenEvent].
func (m *Machine) Event(name string) *Named { return findNamed(m.Events, name) }

// SupplementTransition returns the transition that resumes work once the applicant has supplied missing documents. The
// parameter s is the state in which the case waits for those documents.
//
// A procedure does not mark this transition, so it is inferred. It must lead to a state that is not final, and must be
// either manual or triggered by [TriggerSupplied]. The result is nil unless exactly one transition qualifies.
func (m *Machine) SupplementTransition(s *State) *Transition {
	var found *Transition
	for _, transition := range s.Transitions {
		hasOtherTrigger := transition.Automatic() && transition.After.Kind != TriggerSupplied
		if hasOtherTrigger || m.NextOpenState(transition) == nil {
			continue
		}

		if found != nil {
			return nil
		}
		found = transition
	}
	return found
}

// Withdraws reports whether any branch of the transition ends the case with the outcome [Withdrawn].
func (m *Machine) Withdraws(transition *Transition) bool {
	return slices.ContainsFunc(transition.Branches, func(branch Branch) bool {
		return branch.To != "" && m.State(branch.To).Outcome == Withdrawn
	})
}

// NextOpenState returns the first destination of the transition that is not a final state, or nil if there is none.
//
// Callers use it to tell why a case is waiting for the applicant. If work can continue afterwards, the applicant has
// something to supply. If the case can only end, the applicant has a result to collect.
//
// It always returns nil for [ReissueEvent], which sends an incorrect result back to be redone and needs nothing from
// the applicant.
func (m *Machine) NextOpenState(trans *Transition) *State {
	if trans.Event == ReissueEvent {
		return nil
	}

	for i := range trans.Branches {
		if to := m.State(trans.Branches[i].To); to != nil && !to.Final() {
			return to
		}
	}
	return nil
}

// Place is the name of a data field for applications that concern land or a business. The field holds the district
// where the land or business is located.
const Place = "place"

// HasPlace reports whether the procedure has a "place" field of type [District], which says which district a case
// concerns. Time limits can then depend on that district's classes (categories such as "remote").
//
// It returns false for the procedure of a request, because a request inherits its parent's classes.
func (m *Machine) HasPlace() bool {
	field := m.Field(Place)
	return field != nil && field.Type == District && !m.IsRequest()
}

// Reads reports whether the value of the named field can affect how a case runs. Callers use it to decide whether
// correcting the value needs approval. A field has an effect if:
//
//   - a condition or a time limit uses it, or uses a field that is computed from it;
//   - the procedure file explicitly passes it to a child case, and it is not personal data (which no rule may use);
//   - it selects the office that gets a child case, or is a list with a child case for each item; or
//   - it is the field [Place], and so decides which district classes (such as "remote") apply to the case.
func (m *Machine) Reads(field string) bool {
	field = ColumnOf(field)
	return m.readsItself(field) || m.feeds(field, m.readsItself)
}

// readsItself is Reads without the fields that are computed from field.
func (m *Machine) readsItself(field string) bool {
	if field == Place && m.HasPlace() && len(m.Classes) > 0 {
		return true
	}
	if m.Open.reads(field) || m.limitReadsItself(field) {
		return true
	}

	transitionReads := func(transition *Transition) bool { return transition.reads(field) }
	childReads := func(child Child) bool { return m.childReads(&child, field) }
	return slices.ContainsFunc(m.States, func(state *State) bool {
		return slices.ContainsFunc(state.Transitions, transitionReads) || slices.ContainsFunc(state.Opens, childReads)
	})
}

// childReads reports whether the named field of a parent case can affect the given child case. The field may decide
// whether the child is opened, or which district gets the child. The procedure file may also pass the field explicitly
// to the child, whose own rules can then read it.
func (m *Machine) childReads(child *Child, name string) bool {
	namesOffice := (child.IsAtField && child.At == name) || child.AtColumn == name
	if namesOffice || child.ForEach == name || child.When.Reads(name) {
		return true
	}

	// Conditions and time limits cannot read a field that holds personal data.
	field := m.Field(name)
	return field != nil && !field.Personal && child.isGiven(name)
}

// isGiven reports whether the procedure file explicitly passes the named field or document to this child case.
//
// A child that carries out steps at another office (see [Child.IsSteps]) automatically gets all of its parent's data,
// whether it needs the data or not. That does not count as explicit.
func (c *Child) isGiven(name string) bool {
	return !c.IsSteps() && slices.ContainsFunc(c.With, func(p Pair) bool {
		return p.From == name || p.From == FieldOf(name)
	})
}

// reads reports whether the transition depends on the named field. A condition may test the field. The field may also
// hold a date that says when the transition happens automatically, or when a suspended case resumes.
func (m *Transition) reads(field string) bool {
	branchReads := func(b Branch) bool { return b.When.Reads(field) }
	return m.When.Reads(field) || slices.ContainsFunc(m.Branches, branchReads) || m.lastsUntil(field)
}

// lastsUntil reports whether the named field holds a date that the transition waits for. That is either the date on
// which the transition happens automatically, or the date on which its suspension of the case ends.
func (m *Transition) lastsUntil(field string) bool {
	triggerReads := m.After != nil && m.After.Limit.Field() == field
	suspensionReads := m.Suspends != nil && m.Suspends.Limit.Field() == field
	return triggerReads || suspensionReads
}

// transitionsIssuing returns the transitions of all states that can issue the given document, such as a receipt. The
// result does not include m.Open, which belongs to no state.
func (m *Machine) transitionsIssuing(doc IssuedDocument) []*Transition {
	var transitions []*Transition
	for _, s := range m.States {
		for _, transition := range s.Transitions {
			if transition.MayIssue(doc) {
				transitions = append(transitions, transition)
			}
		}
	}
	return transitions
}

// arc is one arrow of a procedure's state diagram: a branch of a transition, together with its source and destination
// states. A branch that refuses the command has no arc.
type arc struct {
	from, to   string // from is "" when a case is opened; to equals from if the case stays in its state
	transition *Transition
	branch     int // index into transition.Branches
}

// arcs returns all arrows of the procedure's state diagram, one for each branch that does not refuse the command. The
// arrows that open a case come first. The rest are ordered by state, event and branch.
func (m *Machine) arcs() []arc {
	var all []arc
	add := func(from string, transition *Transition) {
		for i, branch := range transition.Branches {
			if branch.Refuse.IsZero() {
				all = append(all, arc{from: from, to: cmp.Or(branch.To, from), transition: transition, branch: i})
			}
		}
	}

	add("", m.Open)
	for _, state := range m.States {
		for _, transition := range state.Transitions {
			add(state.Name, transition)
		}
	}
	return all
}

// Transition returns the state's transition for the given event, or nil.
func (s *State) Transition(event string) *Transition {
	for _, m := range s.Transitions {
		if m.Event == event {
			return m
		}
	}
	return nil
}

// Child returns the declaration of the named child case that this state opens, or nil if there is none.
//
// If the item of a "for_each" chooses the role, a name such as "opinion.2" does not say which role that is. The result
// then asks the first. Package casefile finds the right one from a case's values.
func (s *State) Child(name string) *Child {
	request, isOfItem := ParseCell(name)
	for i := range s.Opens {
		switch child := &s.Opens[i]; {
		case child.Name == name, child.ForEach != "" && child.Key() == name:
			return child
		case isOfItem && child.ForEach != "" && child.Key() == request.List:
			return child.ForItem(request.Item)
		}
	}
	return nil
}

// Final reports whether a case ends in this state.
func (s *State) Final() bool { return s.Outcome != "" }

// Works reports whether the state's owner has work to do in this state. It returns false for a waiting state and for a
// final state.
func (s *State) Works() bool { return s.Outcome == "" && s.WaitsFor == "" }

// IsPayment reports whether the case waits in this state for the applicant to pay. The waiting time counts as the
// applicant's, but only an officer or the program that does the state's Task can confirm the payment.
func (s *State) IsPayment() bool { return s.Task != "" && s.WaitsFor == WaitsForApplicant }

// RetryDelay returns how long the state's task must wait after the given number of failed attempts. The delay starts at
// RetryAfter and doubles up to an hour, so 10 minutes gives 10, 20, 40, 60 and 60 minutes. A RetryAfter of an hour or
// more stays as it is. The result is 0 if the state has no RetryAfter, or if no attempt has failed.
func (s *State) RetryDelay(failed int) time.Duration {
	if failed < 1 {
		return 0
	}

	const maxDoublings = 6 // enough to take a minute past an hour
	first := time.Duration(s.RetryAfter.N) * time.Minute
	return max(first, min(first<<min(failed-1, maxDoublings), time.Hour))
}

// FailureTransition returns the transition that is made when the state's task fails for good, or nil if it has none.
func (s *State) FailureTransition() *Transition {
	if i := slices.IndexFunc(s.Transitions, (*Transition).IsFailure); i >= 0 {
		return s.Transitions[i]
	}
	return nil
}

// IsFailureEvent reports whether a program's transition with this event always means that its task has failed.
func (m *Machine) IsFailureEvent(event string) (isFailure bool) {
	for _, state := range m.States {
		if transition := state.Transition(event); transition != nil && slices.Contains(transition.By, ByProgram) {
			if !transition.IsFailure() {
				return false
			}
			isFailure = true
		}
	}
	return isFailure
}

// IsFailure reports whether the transition has "after: failure". A task's attempts are not in the journal, so no alarm
// fires such a transition. The engine sends it as a command of [ByProgram]. Other automatic transitions have no By.
func (m *Transition) IsFailure() bool { return m.triggeredBy(TriggerFailure) }

// Automatic reports whether the engine makes the transition itself, when the trigger in m.After occurs.
func (m *Transition) Automatic() bool { return m.After != nil }

// triggeredBy reports whether the transition is automatic and has a trigger of one of the given kinds.
func (m *Transition) triggeredBy(kinds ...TriggerKind) bool {
	return m.After != nil && slices.Contains(kinds, m.After.Kind)
}

// IssuesReceipt reports whether the transition or any of its branches gives the applicant a [Receipt].
func (m *Transition) IssuesReceipt() bool { return m.MayIssue(Receipt) }

// MayIssue reports whether the transition or any of its branches issues the document.
func (m *Transition) MayIssue(document IssuedDocument) bool {
	return slices.Contains(m.Issues, document) ||
		slices.ContainsFunc(m.Branches, func(b Branch) bool { return slices.Contains(b.Issues, document) })
}

// Extension returns the rule by which the transition extends a timer, or nil.
func (m *Transition) Extension(timer string) *Extension {
	for i := range m.Extends {
		if m.Extends[i].Timer == timer {
			return &m.Extends[i]
		}
	}
	return nil
}

// Stays reports whether the branch accepts the command but leaves the case in its current state.
func (b *Branch) Stays() bool { return b.To == "" && b.Refuse.IsZero() }

// IsInternal reports whether the procedure's cases are tasks within the office, and not applications. Statistics count
// such tasks apart. A procedure says so with the key "internal".
//
// Versions 1 to 3 of the shipped procedure "assigned-task" are internal too. They are older than the key, and a
// published version cannot change.
func (m *Machine) IsInternal() bool {
	return m.internal || (m.Name == "assigned-task" && m.Version <= 3)
}

// HasApplicant reports whether an applicant may open a case, gets a receipt, or is waited for.
func (m *Machine) HasApplicant() bool {
	waitsForApplicant := func(s *State) bool { return s.WaitsFor == WaitsForApplicant }
	return slices.Contains(m.Open.By, ByApplicant) ||
		m.Open.IssuesReceipt() ||
		len(m.transitionsIssuing(Receipt)) > 0 ||
		slices.ContainsFunc(m.States, waitsForApplicant)
}

// IsReceivedAnywhere reports whether the front desk of one district may receive an application on behalf of another
// district. For that, the procedure must be neither confidential nor internal, officers must be able to open its cases,
// and it must serve the public.
//
// A procedure serves the public if at least one of these is true:
//
//   - the applicant or the front desk (the role "one_stop" or "desk") may open a case;
//   - a transition after the opening issues a receipt;
//   - a state waits for the applicant.
func (m *Machine) IsReceivedAnywhere() bool {
	isRole := func(by string) bool { return m.Role(by) != nil }
	if m.Confidential || m.internal || !slices.ContainsFunc(m.Open.By, isRole) {
		return false
	}

	isApplicantOrDesk := func(by string) bool { return by == ByApplicant || by == "one_stop" || by == "desk" }
	waitsForApplicant := func(s *State) bool { return s.WaitsFor == WaitsForApplicant }
	return slices.ContainsFunc(m.Open.By, isApplicantOrDesk) ||
		len(m.transitionsIssuing(Receipt)) > 0 ||
		slices.ContainsFunc(m.States, waitsForApplicant)
}
