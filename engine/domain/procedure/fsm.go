package procedure

import (
	"cmp"
	"context"
	"errors"
	"strconv"
	"strings"
	"sync"

	"github.com/looplab/fsm"

	"github.com/motcua/motcua/engine/i18n"
)

// initialState is the state of the looplab/fsm machine before a case is opened. It cannot clash with a procedure's
// states, because it is not a valid state name.
const initialState = "/"

// Allows reports whether the procedure's looplab/fsm machine accepts event in state. Pass "" as the state of a case
// that has not been opened yet. Guards may still refuse an event that the state allows.
func (m *Machine) Allows(state, event string) bool {
	if strings.Contains(event, branchSeparator) { // a command must not choose a branch, and so skip its guard
		return false
	}

	automaton := m.fsms.get(state)
	defer m.fsms.put(automaton)
	return automaton.Can(event)
}

// Next returns the state that a case enters when the given event happens in the given state. Pass "" as the state for
// the event that opens a case.
//
// A transition can have several branches, and branch is an index into [Transition.Branches]. Next evaluates no
// conditions; the caller chooses the branch.
//
// If the case stays in its state, as it does if the branch refuses the command, Next returns "", true. If the state
// does not allow the event, or there is no such branch, Next returns "", false.
func (m *Machine) Next(state, event string, branch int) (to string, ok bool) {
	automaton := m.fsms.get(state)
	defer m.fsms.put(automaton)

	if err := automaton.Event(context.Background(), eventName(event, branch)); err != nil {
		// The library reports a self-transition as an error.
		_, stays := errors.AsType[fsm.NoTransitionError](err)
		return "", stays
	}
	return automaton.Current(), true
}

// FSM returns the procedure as a new looplab/fsm machine, for example to draw it. [Machine.Next] uses an identical
// machine, but changes to this copy affect no case.
//
// The FSM starts in the state "/", and [OpenEvent] leaves that state. Each branch of a transition is a separate FSM
// event: the branches of "sign" are named "sign", "sign/2", "sign/3" and so on. A branch that stays in its state or
// refuses the command is a self-transition.
//
// The FSM has no callbacks, because package decider evaluates conditions and timers.
func (m *Machine) FSM() *fsm.FSM { return m.fsms.build() }

// FromEvents converts the events of a looplab/fsm machine into the skeleton of a [Definition]. A new case starts in the
// given initial state. Each event becomes a transition in each of its source states. A state with no outgoing
// transition becomes a final state with the outcome [Done]. Names are also used as titles.
//
// The caller must add the procedure's name, title, legal basis and roles, and say who may open a case. Each state that
// is not final also needs an owner, a duty and a time limit. [Compile] reports what is still missing.
func FromEvents(initial string, events fsm.Events) *Definition {
	def := &Definition{Language: 1, Version: 1, Open: &TransitionDef{Title: i18n.T("Receive"), To: initial}}

	// A state is declared as final, and stops being final when it gets its first transition.
	declare := func(name string) *StateDef {
		if def.State(name) == nil {
			def.States = append(def.States, StateDef{Name: name, Title: i18n.Verbatim(name), Outcome: Done})
		}
		return def.State(name)
	}

	declare(initial)
	isTitled := map[string]bool{} // keyed by event name
	for _, event := range events {
		for _, from := range event.Src {
			transition := TransitionDef{Event: event.Name}
			if !isTitled[event.Name] { // only one transition of an event may have a title (C05)
				transition.Title = i18n.Verbatim(event.Name)
				isTitled[event.Name] = true
			}
			if event.Dst != from { // a transition that stays in its state must leave To empty
				transition.To = event.Dst
			}

			state := declare(from)
			state.Transitions = append(state.Transitions, transition)
			state.Outcome = ""
		}
		declare(event.Dst)
	}
	return def
}

// branchSeparator separates an event from the number of a branch. It is not valid in the name of an event.
const branchSeparator = "/"

// eventName returns the looplab/fsm event name for a branch of a transition, given the branch's index. For the event
// "sign", branch 0 is "sign" and branch 1 is "sign/2".
func eventName(event string, branch int) string {
	if branch == 0 {
		return event
	}
	return event + branchSeparator + strconv.Itoa(branch+1)
}

// fsmPool is a pool of looplab/fsm machines for one procedure. An FSM has a current state, so concurrent callers
// cannot share one. The state is set before each use, so all FSMs in the pool are interchangeable.
type fsmPool struct {
	events fsm.Events
	idle   sync.Pool
}

// newFSMPool returns a pool of looplab/fsm machines for m. They have one event for each branch of each transition.
func newFSMPool(m *Machine) *fsmPool {
	p := &fsmPool{}
	p.add(initialState, m.Open)
	for _, state := range m.States {
		for _, transition := range state.Transitions {
			p.add(state.Name, transition)
		}
	}
	return p
}

func (p *fsmPool) add(from string, transition *Transition) {
	for i, branch := range transition.Branches {
		p.events = append(p.events, fsm.EventDesc{
			Name: eventName(transition.Event, i),
			Src:  []string{from},
			Dst:  cmp.Or(branch.To, from),
		})
	}
}

func (p *fsmPool) build() *fsm.FSM { return fsm.NewFSM(initialState, p.events, nil) }

// get returns an FSM that is in the given state, or in initialState if state is "".
func (p *fsmPool) get(state string) *fsm.FSM {
	f, ok := p.idle.Get().(*fsm.FSM)
	if !ok {
		f = p.build()
	}
	f.SetState(cmp.Or(state, initialState))
	return f
}

func (p *fsmPool) put(f *fsm.FSM) { p.idle.Put(f) }
