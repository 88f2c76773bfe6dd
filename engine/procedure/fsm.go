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
	f := m.fsms.get()
	defer m.fsms.put(f)
	f.SetState(cmp.Or(state, initialState))
	name := eventName(event, branch)
	if !f.Can(name) { // Event would scan all transitions to word its error
		return "", false
	}
	if err := f.Event(context.Background(), name); err != nil {
		_, stays := errors.AsType[fsm.NoTransitionError](err)
		return "", stays
	}
	return f.Current(), true
}

// FSM returns a new copy of the looplab/fsm machine that [Machine.Next] asks, for example to
// draw it. Nothing done to the copy affects a case.
//
// It starts in the state "/", which [OpenEvent] leaves. The branches of an event e are the
// events e, e/2, e/3 and so on, without those that refuse. A stay is a self-transition. There
// are no callbacks: guards, clocks and effects are data that package casefile evaluates.
func (m *Machine) FSM() *fsm.FSM { return m.fsms.build() }

// FromEvents begins a definition from the events of a looplab/fsm machine. The opening leads to
// initial, each event becomes a move of its sources, and a state that no event leaves is final, with
// the outcome done. Names serve as titles. The definition still needs a name, a title, a legal basis
// and roles; and an owner, a duty and a limit for each state that is not final. [Compile] lists what is missing.
func FromEvents(initial string, events fsm.Events) *Definition {
	d := &Definition{Language: 1, Version: 1, Open: &MoveDef{Title: i18n.T("Receive"), To: initial}}
	state := func(name string) *StateDef {
		if d.State(name) == nil {
			d.States = append(d.States, StateDef{Name: name, Title: i18n.Verbatim(name), Outcome: Done})
		}
		return d.State(name)
	}
	state(initial)
	for _, e := range events {
		for _, from := range e.Src {
			move := MoveDef{Event: e.Name, Title: i18n.Verbatim(e.Name)}
			if e.Dst != from {
				move.To = e.Dst
			}
			s := state(from)
			s.Moves, s.Outcome = append(s.Moves, move), ""
		}
		state(e.Dst)
	}
	return d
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
	for _, t := range m.transitions() {
		p.events = append(p.events, fsm.EventDesc{
			Name: eventName(t.move.Event, t.branch),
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
