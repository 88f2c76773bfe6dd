package procedure

import (
	"cmp"
	"slices"

	"github.com/motcua/motcua/engine/i18n"
)

// Machine is a compiled procedure: what every case of it runs. It is read-only
// and safe for concurrent use. Lists are sorted by name unless said otherwise,
// so nothing that is decided with it depends on the order of the file.
type Machine struct {
	Language   int
	Name       string
	Version    int
	Code       string
	Title      i18n.Text
	Legal      Legal
	Fee        i18n.Text
	Roles      []Named
	Documents  []Document
	Fields     []Field
	Clocks     []*Clock
	Events     []Named // every event of a state, with its title
	Open       *Move   // from nothing; Event is "open"
	LoopPolicy *LoopPolicy
	States     []*State

	// Identity is the SHA-256, in hexadecimal, of what Decide reads.
	Identity string
	// Wording is the SHA-256, in hexadecimal, of what people read.
	Wording string

	states map[string]*State
}

// Clock is a time limit of the whole case. With no Starts it starts at the
// opening; a final state always ends it.
type Clock struct {
	Name     string
	Title    i18n.Text
	Basis    []string
	Within   Allowance
	Starts   []string
	Stops    []string
	PausedIn []string
	WarnAt   []Warning
}

// State is a stage of a case: open, with an owner and a duty, or final, with
// an Outcome.
type State struct {
	Name      string
	Title     i18n.Text // the duty when the file has no title
	Owner     string    // role
	Duty      i18n.Text
	Within    Allowance
	WaitsFor  WaitsFor
	ForwardTo []string // roles
	WarnAt    []Warning
	Opens     []Child
	Moves     []*Move // sorted by event; those of everywhere included
	Outcome   Outcome // "" while open
	// NationalStatus is what the national portal shows of a case here. Either
	// every state of a procedure has one, or none has and it is 0.
	NationalStatus NationalStatus
}

// Child is a child case ordered on entry.
type Child struct {
	Name      string
	Procedure string
	At        string // role of this procedure; "" the child's own binding
	When      *Guard
	With      []Pair // child's name <- own name, sorted by the child's
	Returns   []Pair // own field <- child's field, sorted by the own
}

// Move is one way on from a state. A move without choose has exactly one
// branch, without a guard.
type Move struct {
	Event    string
	Title    i18n.Text
	By       []string // roles, ByHolder, ByApplicant, ByParent; empty when automatic
	NotBy    []string // events
	When     *Guard
	Needs    []Need
	AtMost   int // 0: no bound
	After    *Trigger
	Branches []Branch // in the order of the file
	Issues   []IssuedDocument
	Extends  []Extension
	Suspends *Suspension
	// Contact are those of [Contact] that an opening takes, too. They are no part of the
	// identity, as they follow from the form of the receipt.
	Contact []Need

	path       string // where the file says it
	everywhere bool
}

// Branch is one outcome of a move. Needs and Issues are its own, beside the
// move's.
type Branch struct {
	When      *Guard
	To        string // "" stays
	Refuse    i18n.Text
	Needs     []Need
	Issues    []IssuedDocument
	SendsBack bool // also when the file says it of the move

	path string
}

// State returns the state of that name, or nil.
func (m *Machine) State(name string) *State { return m.states[name] }

// Clock returns the clock of that name, or nil.
func (m *Machine) Clock(name string) *Clock {
	for _, c := range m.Clocks {
		if c.Name == name {
			return c
		}
	}
	return nil
}

// Field returns the field of that name, or nil.
func (m *Machine) Field(name string) *Field {
	of := func(f Field) bool { return f.Name == name }
	if i := slices.IndexFunc(m.Fields, of); i >= 0 {
		return &m.Fields[i]
	}
	if i := slices.IndexFunc(ContactFields, of); i >= 0 && m.Open != nil && slices.Contains(m.Open.Contact, Need{Name: name, Optional: true}) {
		return &ContactFields[i]
	}
	return nil
}

// Document returns the document of that name, or nil.
func (m *Machine) Document(name string) *Document {
	for i := range m.Documents {
		if m.Documents[i].Name == name {
			return &m.Documents[i]
		}
	}
	return nil
}

// Role returns the role of that name, or nil.
func (m *Machine) Role(name string) *Named { return findNamed(m.Roles, name) }

// Event returns the event of that name, or nil; "open" is not among them.
func (m *Machine) Event(name string) *Named { return findNamed(m.Events, name) }

// SupplementMove returns the way on from a state in which papers are waited for, once
// they are there: its only move, by a person or after supplied, that leads to
// another open state. Nil: there is none, or several.
func (m *Machine) SupplementMove(s *State) *Move {
	var answer *Move
	for _, mv := range s.Moves {
		if mv.Automatic() && mv.After.Kind != TriggerSupplied || m.NextOpenState(mv) == nil {
			continue
		}
		if answer != nil {
			return nil
		}
		answer = mv
	}
	return answer
}

// NextOpenState returns the first open state to which a move may lead, or nil.
func (m *Machine) NextOpenState(mv *Move) *State {
	for i := range mv.Branches {
		if to := m.State(mv.Branches[i].To); to != nil && !to.Final() {
			return to
		}
	}
	return nil
}

// movesIssuing returns the moves of all states that can issue doc.
func (m *Machine) movesIssuing(doc IssuedDocument) []*Move {
	var moves []*Move
	for _, s := range m.States {
		for _, move := range s.Moves {
			if move.canIssue(doc) {
				moves = append(moves, move)
			}
		}
	}
	return moves
}

// transition is a branch that does not refuse, together with the states it connects.
type transition struct {
	from, to string // from is "" for the opening; a stay has to == from
	move     *Move
	branch   int // index in move.Branches
}

// transitions lists the opening's transitions, then the others by state, event and branch.
func (m *Machine) transitions() []transition {
	var all []transition
	add := func(from string, move *Move) {
		for i, b := range move.Branches {
			if b.Refuse.IsZero() {
				all = append(all, transition{from, cmp.Or(b.To, from), move, i})
			}
		}
	}
	add("", m.Open)
	for _, s := range m.States {
		for _, move := range s.Moves {
			add(s.Name, move)
		}
	}
	return all
}

// Move returns the state's move for that event, or nil: the table's answer to
// the pair (state, event).
func (s *State) Move(event string) *Move {
	for _, m := range s.Moves {
		if m.Event == event {
			return m
		}
	}
	return nil
}

// Final reports whether a case ends in this state.
func (s *State) Final() bool { return s.Outcome != "" }

// Works reports whether the owner's office works here: the state is open and
// waits for nobody.
func (s *State) Works() bool { return s.Outcome == "" && s.WaitsFor == "" }

// Automatic reports whether the move takes itself.
func (m *Move) Automatic() bool { return m.After != nil }

// triggeredBy reports whether the move is automatic and waits for one of kinds.
func (m *Move) triggeredBy(kinds ...TriggerKind) bool {
	return m.After != nil && slices.Contains(kinds, m.After.Kind)
}

func (m *Move) canIssue(paper IssuedDocument) bool {
	return slices.Contains(m.Issues, paper) ||
		slices.ContainsFunc(m.Branches, func(b Branch) bool { return slices.Contains(b.Issues, paper) })
}

// Stays reports whether the branch leaves the case where it is.
func (b *Branch) Stays() bool { return b.To == "" && b.Refuse.IsZero() }
