package procedure

import (
	"fmt"
	"sync"
	"testing"

	"github.com/looplab/fsm"
	"pgregory.net/rapid"

	"github.com/motcua/motcua/engine/calendar"
)

// machines draws machines of any shape, with names that could clash with keywords of the FSM.
func machines(t *rapid.T) *Machine {
	name := rapid.SampledFrom([]string{"state", "event", "open", "end", "enter_state", "leave", "a", "b", "c", "d"})
	m := &Machine{states: map[string]*State{}}
	states := rapid.SliceOfNDistinct(name, 1, 8, rapid.ID).Draw(t, "states")
	events := rapid.SliceOfNDistinct(name, 1, 6, rapid.ID).Draw(t, "events")
	to := rapid.SampledFrom(append([]string{"", "!"}, states...))
	transition := func(event, own string) *Transition {
		x := &Transition{Event: event}
		for range rapid.IntRange(1, 3).Draw(t, "branches") {
			b := Branch{To: to.Draw(t, "to")}
			if b.To == "!" {
				b.To, b.Refuse = "", t2("no")
			} else if b.To == "" && own == "" { // an opening cannot stay
				b.To = states[0]
			} else if b.To == own {
				b.To = ""
			}
			x.Branches = append(x.Branches, b)
		}
		return x
	}
	m.Open = transition(OpenEvent, "")
	for _, e := range events {
		if e != OpenEvent {
			m.Events = append(m.Events, Named{Name: e})
		}
	}
	for _, s := range states {
		state := &State{Name: s}
		for _, e := range m.Events {
			if rapid.Bool().Draw(t, "offered") {
				state.Transitions = append(state.Transitions, transition(e.Name, s))
			}
		}
		m.States, m.states[s] = append(m.States, state), state
	}
	m.fsms = newFSMPool(m)
	return m
}

// written returns where the file says that a branch leads, as Next would.
func written(m *Machine, state, event string, branch int) (to string, ok bool) {
	var transition *Transition
	if state != "" {
		transition = m.State(state).Transition(event)
	} else if event == OpenEvent {
		transition = m.Open
	}
	if transition == nil || branch >= len(transition.Branches) {
		return "", false
	}
	return transition.Branches[branch].To, true
}

// askEverything calls Allows and Next for every state and event, also for the pairs and branches that
// the file does not have, and returns the first answer that differs from the file's.
func askEverything(m *Machine) error {
	states := []string{""}
	for _, s := range m.States {
		states = append(states, s.Name)
	}
	for _, state := range states {
		for _, e := range append([]Named{{Name: OpenEvent}, {Name: "unknown"}}, m.Events...) {
			if _, want := written(m, state, e.Name, 0); m.Allows(state, e.Name) != want {
				return fmt.Errorf("Allows(%q, %q) = %v, want %v", state, e.Name, !want, want)
			}
			if m.Allows(state, e.Name+"/2") {
				return fmt.Errorf("state %q allows the second branch of %q as an event of its own", state, e.Name)
			}
			for branch := range 4 {
				to, ok := m.Next(state, e.Name, branch)
				if want, allowed := written(m, state, e.Name, branch); to != want || ok != allowed {
					return fmt.Errorf("Next(%q, %q, %d) = %q, %v; want %q, %v", state, e.Name, branch, to, ok, want, allowed)
				}
			}
		}
	}
	return nil
}

func TestNextReturnsDestinationDeclaredInFile(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		if err := askEverything(machines(t)); err != nil {
			t.Fatal(err)
		}
	})
}

func TestNextTakesDestinationStateFromUnderlyingFSMLibrary(t *testing.T) {
	m, _ := Compile(permit(), children)
	m.fsms = &fsmPool{events: fsm.Events{{Name: "send_back", Src: []string{"sign"}, Dst: "collect"}}}
	if to, ok := m.Next("sign", "send_back", 0); to != "collect" || !ok {
		t.Errorf("a transition that was redirected gives %q, %v", to, ok)
	}
	if m.Allows("", OpenEvent) {
		t.Error("a transition that was removed is still allowed")
	}
	if to, ok := m.Next("", OpenEvent, 0); ok {
		t.Errorf("a transition that was removed leads to %q", to)
	}
}

func TestMachineIsSafeForManyCallersAtOnce(t *testing.T) {
	m, _ := Compile(permit(), children)
	var callers sync.WaitGroup
	for range 8 {
		callers.Go(func() {
			for range 50 {
				if err := askEverything(m); err != nil {
					t.Error(err)
					return
				}
			}
		})
	}
	callers.Wait()
}

func TestFSMMethodReturnsIndependentCopyOnEachCall(t *testing.T) {
	m, _ := Compile(permit(), children)
	first, _ := m.Next("", OpenEvent, 0)
	f := m.FSM()
	if err := f.Event(t.Context(), OpenEvent); err != nil || f.Current() != first {
		t.Fatalf("the opening leads to %q, not to %q: %v", f.Current(), first, err)
	}
	if err := askEverything(m); err != nil {
		t.Error(err)
	}
	if other := m.FSM(); f.Current() != first || other.Current() != initialState {
		t.Errorf("the first copy is in %q, the second in %q", f.Current(), other.Current())
	}
}

func BenchmarkCompile(b *testing.B) {
	d := permit()
	for b.Loop() {
		if m, diags := Compile(d, children); m == nil {
			b.Fatalf("Compile gave no machine: %v", diags)
		}
	}
}

func TestLookingUpStateTransitionTimerOrFieldDoesNotAllocate(t *testing.T) {
	m, _ := Compile(permit(), children)
	n := testing.AllocsPerRun(100, func() {
		if m.State("sign").Transition("send_back") == nil || m.Timer("legal") == nil || m.Field("floors") == nil {
			t.Fatal("nothing found")
		}
	})
	if n != 0 {
		t.Errorf("%v allocations", n)
	}
}

func TestFromEventsBuildsDefinitionFromFSMTransitions(t *testing.T) {
	d := FromEvents("check", fsm.Events{
		{Name: "approve", Src: []string{"check", "review"}, Dst: "granted"},
		{Name: "refer", Src: []string{"check"}, Dst: "review"},
		{Name: "visit", Src: []string{"check"}, Dst: "check"},
	})
	if m, diags := Compile(d, nil); m != nil || len(diags) == 0 {
		t.Fatal("it compiles without holders and limits")
	}
	d.Name, d.Title, d.Legal.Basis, d.Roles = "permit", t2("Permit"), []string{"An act"}, []Named{{"clerk", t2("Clerk")}}
	d.Open.By = []string{"clerk"}
	for _, name := range []string{"check", "review"} {
		s := d.State(name)
		s.Owner, s.Duty, s.Within = "clerk", t2(name), Within(5, calendar.WorkingDay)
	}
	m, diags := Compile(d, nil)
	if m == nil {
		t.Fatalf("Compile gave no machine: %v", diags)
	}
	for event, want := range map[string]string{"approve": "granted", "visit": ""} {
		if to, ok := m.Next("check", event, 0); !ok || to != want {
			t.Errorf("%s leads to %q", event, to)
		}
	}
}
