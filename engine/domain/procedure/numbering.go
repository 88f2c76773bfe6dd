package procedure

import (
	"slices"
	"strconv"
)

// Paths arranges the states of a procedure as numbered lists of steps, for display. The first path is the main path,
// which a normal case follows. The other paths are exceptions, such as a request for missing documents. Every state
// that is not final appears in exactly one path.
//
// Use Paths only for display. Its order comes from the order of the procedure file, which must not affect how a case
// runs.
type Paths []Path

// Path is a sequence of steps in which each step has a transition to the next. See [Paths].
type Path struct {
	// Letter is "" for the main path, and "A", "B" and so on for the other paths.
	Letter string
	// Steps is empty only in the main path of a procedure whose cases end as soon as they are opened.
	Steps []Step
	// Next is the state that follows the last step. It is either a final state, or a step that already belongs to a
	// path. It is nil if the last step can only send the case back.
	Next *State
}

// Step is a state that is not final, together with its number in a [Path].
type Step struct {
	*State
	// Number is "1", "2" and so on in the main path, and "A1", "A2" and so on in path A.
	Number string
	// Links lists the ways from this state to other states, with the transitions in the order of the procedure file.
	// The state's own transitions come before the shared ones under the "everywhere" key.
	Links []Link
}

// Link is a branch of a transition that leads from a [Step] to another state.
type Link struct {
	// Transition is the transition that the branch belongs to.
	Transition *Transition
	// To is the state that the branch leads to. It may be final.
	To *State
	// SendsBack reports whether the branch returns the case to an earlier step.
	SendsBack bool

	asksForDocuments bool // the branch asks the applicant for missing documents
}

// NewPaths arranges the states of m as numbered steps, for example for a process map. m must have been compiled from
// def, which supplies the order of the procedure file.
//
// If possible, the main path leads to the outcome [Done] without sending the case back or asking for missing documents.
// Where there is a choice, it prefers the transition that comes first in the file. The remaining states form side
// paths.
func NewPaths(m *Machine, def *Definition) Paths {
	finder := pathFinder{machine: m, def: def, placed: map[*State]bool{}}
	openings := linksOf(m, m.Open)

	if way := finder.searchResult(openings, map[*State]bool{}); way != nil {
		finder.add(way[:len(way)-1], way[len(way)-1])
	}

	// If no route leads to Done, the first path that this adds becomes the main path.
	finder.followAll(openings)
	for i := 0; i < len(finder.paths); i++ { // the list grows during the loop
		for _, step := range finder.paths[i].Steps {
			finder.followAll(step.Links)
		}
	}

	// Callers expect a main path, even if every case ends as soon as it is opened, with an outcome other than Done.
	if len(finder.paths) == 0 {
		return Paths{{}}
	}
	return finder.paths
}

// Steps returns the steps of all paths, in order.
func (p Paths) Steps() []Step {
	var steps []Step
	for _, path := range p {
		steps = append(steps, path.Steps...)
	}
	return steps
}

// Number returns the step number of the named state, such as "3" or "A1". It returns "" for a final or unknown state.
func (p Paths) Number(name string) string {
	for _, path := range p {
		if step := find(path.Steps, func(s Step) bool { return s.Name == name }); step != nil {
			return step.Number
		}
	}
	return ""
}

// pathFinder holds the working state of [NewPaths].
type pathFinder struct {
	machine *Machine
	def     *Definition
	paths   Paths
	placed  map[*State]bool // the states that are already in a path
}

// searchResult searches depth first for a route to a final state with the outcome Done, starting with one of the given
// links. It returns the states on the first such route, including the final state, or nil if there is none.
//
// It skips links that send the case back or ask for missing documents. The map records the states already visited.
func (f *pathFinder) searchResult(links []Link, tried map[*State]bool) []*State {
	for _, link := range links {
		if link.SendsBack || link.asksForDocuments || tried[link.To] {
			continue
		}
		tried[link.To] = true

		if link.To.Outcome == Done {
			return []*State{link.To}
		}
		if rest := f.searchResult(f.linksFrom(link.To), tried); rest != nil {
			return slices.Insert(rest, 0, link.To)
		}
	}
	return nil
}

// followAll adds a new path for each link whose destination is neither final nor already in a path. The new path keeps
// following the first forward link of each state, until it reaches a final state or joins a path.
func (f *pathFinder) followAll(links []Link) {
	for _, link := range links {
		var chain []*State
		next := link.To
		for next != nil && !next.Final() && !f.placed[next] {
			f.placed[next] = true
			chain = append(chain, next)
			next = f.firstForward(next)
		}

		if len(chain) > 0 {
			f.add(chain, next)
		}
	}
}

// firstForward returns the state that follows the given state in a path. That is the destination of the state's first
// link that does not send the case back to an earlier step. It returns nil if there is no such link.
func (f *pathFinder) firstForward(state *State) *State {
	if link := find(f.linksFrom(state), func(l Link) bool { return !l.SendsBack }); link != nil {
		return link.To
	}
	return nil
}

// add appends a new path to f.paths. The states in chain become its numbered steps, and next is the state that follows
// the last step.
func (f *pathFinder) add(chain []*State, next *State) {
	path := Path{Letter: pathLetter(len(f.paths)), Next: next}
	for i, state := range chain {
		f.placed[state] = true
		number := path.Letter + strconv.Itoa(i+1)
		path.Steps = append(path.Steps, Step{State: state, Number: number, Links: f.linksFrom(state)})
	}
	f.paths = append(f.paths, path)
}

// linksFrom returns the links from the given state to other states, in the order of the procedure file. The state's own
// transitions come before the shared ones under the "everywhere" key.
func (f *pathFinder) linksFrom(state *State) []Link {
	var links []Link
	for _, written := range f.def.State(state.Name).Transitions {
		links = append(links, linksOf(f.machine, state.Transition(written.Event))...)
	}

	for _, written := range f.def.Everywhere {
		// A shared transition does not apply to final states or to states in its except list. An excepted state may
		// have its own transition for the event, which was added above.
		if transition := state.Transition(written.Event); transition != nil && transition.everywhere {
			links = append(links, linksOf(f.machine, transition)...)
		}
	}
	return links
}

// linksOf returns a [Link] for each branch of the transition that has a destination. Process maps show the first link
// as the normal route, so the default branch (the one without a condition) is moved to the front.
//
// The exception is a transition that can only end the case. Its branches keep their order, because its default is often
// an unusual ending, such as granting only part of the application.
func linksOf(m *Machine, transition *Transition) []Link {
	// NextOpenState returns nil if the transition can only end the case. It also returns nil for ReissueEvent, which
	// does not end the case, so exclude that event.
	choosesEnding := m.NextOpenState(transition) == nil && transition.Event != ReissueEvent

	var links []Link
	for i := range transition.Branches {
		branch := &transition.Branches[i]
		to := m.State(branch.To)
		if to == nil { // the branch stays in its state or refuses the command
			continue
		}

		link := Link{
			Transition:       transition,
			To:               to,
			SendsBack:        branch.SendsBack,
			asksForDocuments: asksForDocuments(transition, branch),
		}
		if branch.When == nil && !choosesEnding {
			links = slices.Insert(links, 0, link)
		} else {
			links = append(links, link)
		}
	}
	return links
}

// pathLetter returns the letter of the path at the given index. Index 0 is the main path, and gives "". Indexes 1 to 26
// give "A" to "Z", and 27 gives "AA".
func pathLetter(index int) string {
	const letters = "ABCDEFGHIJKLMNOPQRSTUVWXYZ"
	if index == 0 {
		return ""
	}
	return pathLetter((index-1)/len(letters)) + string(letters[(index-1)%len(letters)])
}
