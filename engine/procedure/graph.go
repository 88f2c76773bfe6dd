package procedure

import (
	"slices"
	"strings"
)

// graph holds the moves that change the state, ignoring guards. States are identified by their
// index in Machine.States.
type graph struct {
	states   []*State
	openings []edge   // the branches of the opening
	out      [][]edge // by state, sorted by event and branch
	reached  []bool   // by state: reachable from the opening
}

// edge is a branch that leads to another state.
type edge struct {
	from, to   int
	transition *Transition
	branch     *Branch
}

// noState is the source of the opening's edges.
const noState = -1

// newGraph builds the graph of m. It also accepts a faulty machine, which may lack an opening or name unknown states.
func newGraph(m *Machine) *graph {
	edgesOf := func(from int, transition *Transition) []edge {
		var edges []edge
		for i := range transition.Branches {
			branch := &transition.Branches[i]

			// A stay or a refusal names no state, and so gets no edge. Nor does a branch that names its own state,
			// which is a fault (C11) and would also show as a cycle.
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

// starts returns the states that the opening can lead to.
func (g *graph) starts() []int { return mapSlice(g.openings, func(e edge) int { return e.to }) }

// reach marks the given states and those reachable from them over edges that use accepts. A
// nil use accepts every edge.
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

// reachBack marks the given states and those that can reach one of them over edges that use
// accepts.
func (g *graph) reachBack(to []bool, use func(edge) bool) []bool {
	seen := slices.Clone(to)

	// Edges are listed only by their source, so repeat until a pass marks nothing new.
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

// isEnteredFrom reports whether an edge leads to target from one of the states that sources marks.
func (g *graph) isEnteredFrom(sources []bool, target int) bool {
	for s, edges := range g.out {
		if sources[s] && slices.ContainsFunc(edges, func(e edge) bool { return e.to == target }) {
			return true
		}
	}
	return false
}

// shortestPath returns a shortest path from the opening to target over edges that use accepts,
// or nil.
func (g *graph) shortestPath(target int, use func(edge) bool) []int {
	var queue [][]int // of paths, breadth first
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

// cycle is a path that returns to its first state by the edge closing.
type cycle struct {
	states  []int // the first state is repeated at the end
	closing edge
}

// cycles returns one cycle for each back edge of a depth-first search over the reachable
// states and the edges that use accepts. The result is empty only if these form no cycle.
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

	// Begin where cases begin, so that the closing edge is the one that leads back. The other
	// states follow, because the edges that use accepts may not reach them.
	roots := g.starts()
	for s := range g.states {
		roots = append(roots, s)
	}
	for _, s := range roots {
		// No case can run into a cycle among unreachable states, and checkReachable reports those states.
		if g.reached[s] && !done[s] {
			visit(s)
		}
	}
	return found
}

// format writes a path as "draft → sign → draft".
func (g *graph) format(states []int) string {
	return strings.Join(mapSlice(states, func(s int) string { return g.states[s].Name }), " → ")
}
