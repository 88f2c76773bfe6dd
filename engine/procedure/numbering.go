package procedure

import (
	"slices"
	"strconv"
)

// Paths orders the steps of a procedure for people to read: first the main path, and then the exceptions. Every open
// state is a step of exactly one path.
//
// The order depends on that of the file, which a [Machine] does not keep. No decision may therefore depend on it.
type Paths []Path

// Path is a chain of steps, of which each has a link to the next.
type Path struct {
	// Letter is "" for the main path, and "A", "B" and so on for the exceptions.
	Letter string
	// Steps is never empty, except in a main path on which the opening itself ends the case.
	Steps []Step
	// Next is where the last step leads: a final state, or a step that the path rejoins. It is nil if that step
	// has no forward link.
	Next *State
}

// Step is an open state with its place on a path.
type Step struct {
	*State
	// Number is "1", "2" and so on in the main path, and "A1", "A2" and so on in the exception A.
	Number string
	// Links are its ways to other states: those of its own moves in the order of the file, then those of everywhere.
	Links []Link
}

// Link is a branch of a move that leads to another state.
type Link struct {
	// Transition is the move that has the branch.
	Transition *Transition
	// To is the state that the branch leads to. It may be final.
	To *State
	// SendsBack reports whether the branch is a return.
	SendsBack bool

	asksForDocuments bool // it is a request for a supplement
}

// NewPaths finds the paths of a machine that was compiled from def.
//
// The main path is the first way to the outcome [Done] that a depth-first search finds. The search takes moves in
// the order of the file, and the branch without a condition first, unless the move only chooses an ending. It skips
// returns and requests for a supplement.
//
// A step that is on no path yet starts an exception, which follows the first forward link of each step until it ends
// or rejoins.
func NewPaths(m *Machine, def *Definition) Paths {
	finder := pathFinder{machine: m, def: def, placed: map[*State]bool{}}
	openings := linksOf(m, m.Open)

	if way := finder.searchResult(openings, map[*State]bool{}); way != nil {
		finder.add(way[:len(way)-1], way[len(way)-1])
	}

	// If the search found nothing, the first of these becomes the main path.
	finder.followAll(openings)
	for i := 0; i < len(finder.paths); i++ { // the list grows while it is read
		for _, step := range finder.paths[i].Steps {
			finder.followAll(step.Links)
		}
	}

	// The opening may end every case at once, and with another outcome than Done. Callers still expect a main path.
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

// Number returns the number of the step with this name, or "" if there is no such step.
func (p Paths) Number(name string) string {
	for _, path := range p {
		if step := find(path.Steps, func(s Step) bool { return s.Name == name }); step != nil {
			return step.Number
		}
	}
	return ""
}

// pathFinder collects the paths of a machine.
type pathFinder struct {
	machine *Machine
	def     *Definition
	paths   Paths
	placed  map[*State]bool // the steps of paths
}

// searchResult returns the states of the first way over one of links to the outcome Done, including the final
// state, or nil. tried holds the states that the search has entered.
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

// followAll starts a path at each target of links that is open and on no path yet.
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

// firstForward returns the target of the first link of a state that is not a return, or nil.
func (f *pathFinder) firstForward(state *State) *State {
	if link := find(f.linksFrom(state), func(l Link) bool { return !l.SendsBack }); link != nil {
		return link.To
	}
	return nil
}

// add numbers a chain of open states, and appends it as a path that leads to next.
func (f *pathFinder) add(chain []*State, next *State) {
	path := Path{Letter: pathLetter(len(f.paths)), Next: next}
	for i, state := range chain {
		f.placed[state] = true
		number := path.Letter + strconv.Itoa(i+1)
		path.Steps = append(path.Steps, Step{State: state, Number: number, Links: f.linksFrom(state)})
	}
	f.paths = append(f.paths, path)
}

// linksFrom returns the links of a state, in the order that [Step] describes.
func (f *pathFinder) linksFrom(state *State) []Link {
	var links []Link
	for _, written := range f.def.State(state.Name).Transitions {
		links = append(links, linksOf(f.machine, state.Transition(written.Event))...)
	}

	for _, written := range f.def.Everywhere {
		// The move is missing from final states and from those that it excepts, which may have their own for its event.
		if transition := state.Transition(written.Event); transition != nil && transition.everywhere {
			links = append(links, linksOf(f.machine, transition)...)
		}
	}
	return links
}

// linksOf returns the links of a move. The branch without a condition is taken for the usual one, so it comes first.
// If the move only chooses an ending, that branch is instead taken for what remains when the full result was not
// reached, such as a grant in part, and the order of the file is kept.
func linksOf(m *Machine, transition *Transition) []Link {
	// NextOpenState is nil for a reissue too, although that leads back to work.
	choosesEnding := m.NextOpenState(transition) == nil && transition.Event != ReissueEvent

	var links []Link
	for i := range transition.Branches {
		branch := &transition.Branches[i]
		to := m.State(branch.To)
		if to == nil { // the branch stays or refuses
			continue
		}

		link := Link{Transition: transition, To: to, SendsBack: branch.SendsBack, asksForDocuments: asksForDocuments(transition, branch)}
		if branch.When == nil && !choosesEnding {
			links = slices.Insert(links, 0, link)
		} else {
			links = append(links, link)
		}
	}
	return links
}

// pathLetter names the path at an index like a column of a spreadsheet: "", "A" to "Z", then "AA".
func pathLetter(index int) string {
	const letters = "ABCDEFGHIJKLMNOPQRSTUVWXYZ"
	if index == 0 {
		return ""
	}
	return pathLetter((index-1)/len(letters)) + string(letters[(index-1)%len(letters)])
}
