package procedure

import (
	"cmp"
	"context"
	"errors"
	"strconv"
	"sync"

	"github.com/looplab/fsm"

	"github.com/motcua/motcua/engine/i18n"
)

// initialState is the FSM's state before a case is opened. It is not a valid state name.
const initialState = "/"

// Next asks looplab/fsm where a branch of an event leads from a state. state is "" before the
// opening, and branch is an index into [Move.Branches]. The destination is "" for a stay. ok
// is false if the FSM has no such transition, as for a branch that refuses.
//
// Next evaluates no guard: the caller chooses the branch.
func (m *Machine) Next(state, event string, branch int) (to string, ok bool) {
	automaton := m.fsms.get()
	defer m.fsms.put(automaton)
	automaton.SetState(cmp.Or(state, initialState))

	// Ask first, because Event would scan all transitions to word its error.
	name := eventName(event, branch)
	if !automaton.Can(name) {
		return "", false
	}

	if err := automaton.Event(context.Background(), name); err != nil {
		// The library reports a self-transition as an error.
		_, stays := errors.AsType[fsm.NoTransitionError](err)
		return "", stays
	}
	return automaton.Current(), true
}

// FSM returns a new copy of the looplab/fsm machine that [Machine.Next] asks, for example to
// draw it. Nothing done to the copy affects a case.
//
// It starts in the state "/", which [OpenEvent] leaves. The branches of an event e are the
// events e, e/2, e/3 and so on, without those that refuse. A stay is a self-transition. There
// are no callbacks: guards, timers and effects are data that package casefile evaluates.
func (m *Machine) FSM() *fsm.FSM { return m.fsms.build() }

// FromEvents begins a definition from the events of a looplab/fsm machine. The opening leads to
// initial, each event becomes a move of its sources, and a state that is the source of no event is final, with
// the outcome done. Names serve as titles. The definition still needs a name, a title, a legal basis, roles and who may
// open a case; and an owner, a duty and a limit for each state that is not final. [Compile] lists what is missing.
func FromEvents(initial string, events fsm.Events) *Definition {
	def := &Definition{Language: 1, Version: 1, Open: &TransitionDef{Title: i18n.T("Receive"), To: initial}}

	// A state begins as final, and becomes open when it gets its first move.
	declare := func(name string) *StateDef {
		if def.State(name) == nil {
			def.States = append(def.States, StateDef{Name: name, Title: i18n.Verbatim(name), Outcome: Done})
		}
		return def.State(name)
	}

	declare(initial)
	isTitled := map[string]bool{} // by event
	for _, event := range events {
		for _, from := range event.Src {
			transition := TransitionDef{Event: event.Name}
			if !isTitled[event.Name] { // only one move of an event may have the title (C05)
				transition.Title = i18n.Verbatim(event.Name)
				isTitled[event.Name] = true
			}
			if event.Dst != from { // a stay has no destination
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

// eventName returns the FSM's name for a branch of an event.
func eventName(event string, branch int) string {
	if branch == 0 {
		return event
	}
	return event + "/" + strconv.Itoa(branch+1)
}

// fsmPool lends out the FSMs of one machine. An FSM has a current state, so callers cannot
// share one. Each sets that state first, so no result depends on which FSM it gets.
type fsmPool struct {
	events fsm.Events
	idle   sync.Pool
}

// newFSMPool returns a pool of FSMs with one event for each transition of m.
func newFSMPool(m *Machine) *fsmPool {
	p := &fsmPool{}
	for _, t := range m.arcs() {
		p.events = append(p.events, fsm.EventDesc{
			Name: eventName(t.transition.Event, t.branch),
			Src:  []string{cmp.Or(t.from, initialState)},
			Dst:  t.to,
		})
	}
	return p
}

func (p *fsmPool) build() *fsm.FSM { return fsm.NewFSM(initialState, p.events, nil) }

func (p *fsmPool) get() *fsm.FSM {
	if f, ok := p.idle.Get().(*fsm.FSM); ok {
		return f
	}
	return p.build()
}

func (p *fsmPool) put(f *fsm.FSM) { p.idle.Put(f) }
