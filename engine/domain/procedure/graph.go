package procedure

import (
	"slices"
	"strings"
)

// graph represents a procedure as a directed graph of states, for reachability and cycle checks. It ignores conditions,
// and omits transitions that do not change the state. States are identified by their index in Machine.States.
type graph struct {
	states   []*State
	openings []edge   // the edges by which a new case enters its first state
	out      [][]edge // the outgoing edges of each state, sorted by event and branch
	reached  []bool   // whether a new case can ever reach each state
}

// edge is a branch of a transition that takes a case from one state to a different state. from and to are indexes into
// graph.states.
type edge struct {
	from, to   int
	transition *Transition
	branch     *Branch
}

// noState is the value of edge.from for the transition that opens a case.
const noState = -1

// newGraph builds the state graph of m. It also accepts a machine with compile errors, which may have no opening
// transition or may refer to unknown states.
func newGraph(m *Machine) *graph {
	edgesOf := func(from int, transition *Transition) []edge {
		var edges []edge
		for i := range transition.Branches {
			branch := &transition.Branches[i]

			// Skip a branch without a destination. Also skip a branch that leads back to its own state: that mistake is
			// reported elsewhere (C11), and should not be reported again as a cycle.
			to := slices.IndexFunc(m.States, func(s *State) bool { return s.Name == branch.To })
			if to >= 0 && to != from {
				edges = append(edges, edge{from: from, to: to, transition: transition, branch: branch})
			}
		}
		return edges
	}

	g := &graph{states: m.States, out: make([][]edge, len(m.States))}
	if m.Open != nil {
		g.openings = edgesOf(noState, m.Open)
	}
	for s, state := range m.States {
		for _, transition := range state.Transitions {
			g.out[s] = append(g.out[s], edgesOf(s, transition)...)
		}
	}

	g.reached = g.reach(g.starts(), nil)
	return g
}

// starts returns the states in which a new case can begin.
func (g *graph) starts() []int { return mapSlice(g.openings, func(e edge) int { return e.to }) }

// reach returns the set of states that are reachable from the given states, including those states. The result is
// indexed by state. It follows only the edges that the given filter accepts, or all edges if the filter is nil.
func (g *graph) reach(from []int, use func(edge) bool) []bool {
	seen := make([]bool, len(g.states))
	for queue := slices.Clone(from); len(queue) > 0; queue = queue[1:] {
		s := queue[0]
		if seen[s] {
			continue
		}
		seen[s] = true
		for _, e := range g.out[s] {
			if use == nil || use(e) {
				queue = append(queue, e.to)
			}
		}
	}
	return seen
}

// reachBack returns the set of states from which a case can reach one of the given target states, including the targets
// themselves. Both sets are indexed by state. It follows only the edges that the given filter accepts.
func (g *graph) reachBack(to []bool, use func(edge) bool) []bool {
	seen := slices.Clone(to)

	// There is no index of incoming edges, so repeat until a pass marks nothing new.
	for changed := true; changed; {
		changed = false
		for s := range g.states {
			for _, e := range g.out[s] {
				if !seen[s] && seen[e.to] && use(e) {
					seen[s] = true
					changed = true
				}
			}
		}
	}
	return seen
}

// isEnteredFrom reports whether a case can move directly to the target state from one of the given states. The sources
// parameter is a set of states, indexed by state.
func (g *graph) isEnteredFrom(sources []bool, target int) bool {
	for s, edges := range g.out {
		if sources[s] && slices.ContainsFunc(edges, func(e edge) bool { return e.to == target }) {
			return true
		}
	}
	return false
}

// shortestPath returns the states on a shortest path from the opening of a case to the target state, or nil if there is
// no path. It follows only the edges that the given filter accepts. The path serves as an example in error messages.
func (g *graph) shortestPath(target int, use func(edge) bool) []int {
	var queue [][]int // paths to extend, in breadth-first order
	for _, e := range g.openings {
		if use(e) {
			queue = append(queue, []int{e.to})
		}
	}

	seen := make([]bool, len(g.states))
	for ; len(queue) > 0; queue = queue[1:] {
		path := queue[0]
		last := path[len(path)-1]
		if last == target {
			return path
		}
		if seen[last] {
			continue
		}

		seen[last] = true
		for _, e := range g.out[last] {
			if use(e) {
				queue = append(queue, append(slices.Clone(path), e.to))
			}
		}
	}
	return nil
}

// cycle is a path through the state graph that returns to its first state. closing is the last edge of the path.
type cycle struct {
	states  []int // the first state is repeated at the end
	closing edge
}

// cycles finds loops in the state graph, following only the edges that the given filter accepts. It ignores states that
// no case can reach.
//
// It returns one cycle for each back edge of a depth-first search. The result may not include every cycle, but is empty
// only if there are none.
func (g *graph) cycles(use func(edge) bool) []cycle {
	var found []cycle
	var path []int
	done := make([]bool, len(g.states))

	var visit func(s int)
	visit = func(s int) {
		path = append(path, s)
		for _, e := range g.out[s] {
			if !use(e) {
				continue
			}

			if start := slices.Index(path, e.to); start >= 0 {
				states := append(slices.Clone(path[start:]), e.to)
				found = append(found, cycle{states: states, closing: e})
			} else if !done[e.to] {
				visit(e.to)
			}
		}

		path = path[:len(path)-1]
		done[s] = true
	}

	// Search from a new case's first states, so that the last edge of each cycle is the one that leads back to an
	// earlier step. Then search from all other states, which the filter may have cut off.
	roots := g.starts()
	for s := range g.states {
		roots = append(roots, s)
	}
	for _, s := range roots {
		// Skip unreachable states: no case can loop there, and checkReachable reports them.
		if g.reached[s] && !done[s] {
			visit(s)
		}
	}
	return found
}

// format returns the names of the states on a path, as in "draft → sign → draft".
func (g *graph) format(states []int) string {
	return strings.Join(mapSlice(states, func(s int) string { return g.states[s].Name }), " → ")
}
