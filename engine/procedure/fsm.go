package procedure

import (
	"cmp"
	"context"
	"errors"
	"strconv"

	"github.com/looplab/fsm"
)

// initialState is the FSM's state before a case is opened. It is not a valid state name.
const initialState = "/"

// eventName returns the FSM's name for a branch of event e: e, e/2, e/3 and so on.
func eventName(event string, branch int) string {
	if branch == 0 {
		return event
	}
	return event + "/" + strconv.Itoa(branch+1)
}

// newFSM builds a looplab/fsm machine with one event for each transition of m. A stay is a
// self-transition. There are no callbacks: guards, clocks and effects are data that package
// casefile evaluates.
func newFSM(m *Machine) *fsm.FSM {
	var events fsm.Events
	for _, t := range m.transitions() {
		events = append(events, fsm.EventDesc{
			Name: eventName(t.move.Event, t.branch),
			Src:  []string{cmp.Or(t.from, initialState)},
			Dst:  cmp.Or(t.to, initialState),
		})
	}
	return fsm.NewFSM(initialState, events, fsm.Callbacks{})
}

// fireFrom puts the FSM in a state and fires an event.
func fireFrom(f *fsm.FSM, state, event string) (string, bool) {
	f.SetState(state)
	return fire(f, event)
}

// fire sends an event to the FSM and returns the new state, or false if the FSM refuses. A
// self-transition is not a refusal.
func fire(f *fsm.FSM, event string) (string, bool) {
	err := f.Event(context.Background(), event)
	if err != nil && !errors.As(err, &fsm.NoTransitionError{}) {
		return "", false
	}
	return f.Current(), true
}

// checkAgainstFSM tries every pair of state and event on the FSM, including pairs that the
// file does not have, and reports each result that differs from the machine's (C39).
func (c *compiler) checkAgainstFSM() {
	for _, pair := range disagreements(newFSM(c.m), c.m) {
		c.fault("C39", "states."+pair[0]+".moves", pair[0], pair[1])
	}
}

// disagreements returns the pairs of state and event on which f and m differ.
func disagreements(f *fsm.FSM, m *Machine) [][2]string {
	branches := map[string]int{OpenEvent: len(m.Open.Branches)}
	for _, s := range m.States {
		for _, move := range s.Moves {
			branches[move.Event] = max(branches[move.Event], len(move.Branches))
		}
	}
	states, events := []string{initialState}, []string{OpenEvent}
	for _, s := range m.States {
		states = append(states, s.Name)
	}
	for _, e := range m.Events {
		events = append(events, e.Name)
	}
	var found [][2]string
	for _, state := range states {
		for _, event := range events {
			for i := range branches[event] + 1 { // include a branch that does not exist
				to, ok := fireFrom(f, state, eventName(event, i))
				want, allowed := m.destination(state, event, i)
				if to != want || ok != allowed {
					found = append(found, [2]string{state, eventName(event, i)})
				}
			}
		}
	}
	return found
}

// destination returns where a branch of an event leads from a state, or false if there is no
// such transition.
func (m *Machine) destination(state, event string, branch int) (string, bool) {
	move := m.Open
	if state != initialState {
		move = m.State(state).Move(event)
	} else if event != OpenEvent {
		move = nil
	}
	if move == nil || branch >= len(move.Branches) || !move.Branches[branch].Refuse.IsZero() {
		return "", false
	}
	return cmp.Or(move.Branches[branch].To, state), true
}
