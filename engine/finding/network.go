package finding

import (
	"cmp"
	"maps"
	"math"
	"math/bits"
	"slices"
)

// Pair is an ordered pair of units.
type Pair struct{ From, To UnitIndex }

// Edge is an ordered pair of units with its number of handovers.
type Edge struct {
	Pair
	Count int
}

// Network is a handover-of-work network: a directed graph of units, weighted by
// handovers. Its memory is bounded by the number of distinct pairs. The zero value is
// ready to use.
type Network struct{ counts map[Pair]int }

// Add counts one handover.
func (n *Network) Add(from, to UnitIndex) {
	if n.counts == nil {
		n.counts = map[Pair]int{}
	}
	n.counts[Pair{from, to}]++
}

// Edges returns all edges, sorted by From, then To.
func (n *Network) Edges() []Edge {
	edges := make([]Edge, 0, len(n.counts))
	for _, p := range slices.SortedFunc(maps.Keys(n.counts), comparePairs) {
		edges = append(edges, Edge{p, n.counts[p]})
	}
	return edges
}

func comparePairs(a, b Pair) int {
	return cmp.Or(cmp.Compare(a.From, b.From), cmp.Compare(a.To, b.To))
}

// Reciprocated returns the number of edges whose reverse also occurs, and the number of
// all edges.
func (n *Network) Reciprocated() (both, all int) {
	for _, e := range n.Edges() {
		if n.counts[Pair{e.To, e.From}] > 0 {
			both++
		}
	}
	return both, len(n.counts)
}

// Components returns the strongly connected components with more than one unit, over the
// edges with at least minCount handovers. Units ascend within a component, and
// components are sorted by their first unit.
func (n *Network) Components(minCount int) [][]UnitIndex {
	t := tarjan{next: map[UnitIndex][]UnitIndex{}, nodes: map[UnitIndex]*tarjanNode{}}
	var starts []UnitIndex // the keys of t.next in a fixed order, because that of a map is random
	for _, edge := range n.Edges() {
		if edge.Count < minCount {
			continue
		}
		if t.next[edge.From] == nil {
			starts = append(starts, edge.From)
		}
		t.next[edge.From] = append(t.next[edge.From], edge.To)
	}

	for _, unit := range starts {
		if t.nodes[unit] == nil {
			t.search(unit)
		}
	}

	slices.SortFunc(t.found, func(a, b []UnitIndex) int { return cmp.Compare(a[0], b[0]) })
	return t.found
}

// Dyad is an unordered pair of units, A < B, with the handovers in each direction.
type Dyad struct {
	A, B  UnitIndex
	There int // from A to B
	Back  int
}

// Reciprocity returns the smaller count as a percentage of the larger. It is high where
// one unit consults the other.
func (t Dyad) Reciprocity() int { return 100 * min(t.There, t.Back) / max(t.There, t.Back) }

// Dyads returns all pairs with a handover, sorted by A, then B.
func (n *Network) Dyads() []Dyad {
	var dyads []Dyad
	for _, edge := range n.Edges() {
		back := n.counts[Pair{edge.To, edge.From}]
		if edge.From < edge.To {
			dyads = append(dyads, Dyad{A: edge.From, B: edge.To, There: edge.Count, Back: back})
		} else if back == 0 { // otherwise the opposite edge gives the dyad
			dyads = append(dyads, Dyad{A: edge.To, B: edge.From, Back: edge.Count})
		}
	}

	slices.SortFunc(dyads, func(a, b Dyad) int { return cmp.Or(cmp.Compare(a.A, b.A), cmp.Compare(a.B, b.B)) })
	return dyads
}

// FanOut describes how predictable the next holder after a unit is.
type FanOut struct {
	Unit      UnitIndex
	Handovers int // the sample size
	Receivers int // distinct next units
	// Entropy is the entropy of the next unit in thousandths of a bit: 0 if it is always the
	// same, 1000 for a coin toss. It is low on a fixed path and high where nobody knows
	// where to send a case.
	Entropy int
}

// FanOuts returns the fan-out of every unit that handed work over, sorted by unit.
func (n *Network) FanOuts() []FanOut {
	var fanOuts []FanOut
	edges := n.Edges()
	for len(edges) > 0 {
		end := 1
		for end < len(edges) && edges[end].From == edges[0].From {
			end++
		}

		fanOuts = append(fanOuts, fanOutOf(edges[:end]))
		edges = edges[end:]
	}
	return fanOuts
}

// fanOutOf returns the fan-out of a unit, given all the edges that leave it.
func fanOutOf(edges []Edge) FanOut {
	fanOut := FanOut{Unit: edges[0].From, Receivers: len(edges)}
	var sum uint64 // of c log c, where c is the count of an edge
	for _, edge := range edges {
		fanOut.Handovers += edge.Count
		sum += uint64(edge.Count) * log2(uint64(edge.Count))
	}

	// With p = c/n, the sum of p log(1/p) is (n log n - sum of c log c) / n.
	n := uint64(fanOut.Handovers)
	whole := n * log2(n)
	entropy := (whole - min(sum, whole)) / n

	fanOut.Entropy = int((entropy*1000 + logScale/2) / logScale) // rounded to thousandths
	return fanOut
}

// logScale is the fixed-point 1 of log2. Floating point would differ between machines.
const logScale = 1 << 20

// log2 returns the binary logarithm of x >= 1 times logScale, truncated.
func log2(x uint64) uint64 {
	whole := bits.Len64(x) - 1
	log := uint64(whole) * logScale

	// The mantissa is in [1, 2), with 63 bits after the point. Squaring it doubles its logarithm, and so shows the
	// next bit of the fraction.
	mantissa := x << (63 - whole)
	for bit := uint64(logScale / 2); bit > 0; bit /= 2 {
		high, low := bits.Mul64(mantissa, mantissa)
		if high>>63 == 1 { // the square is 2 or more
			log += bit
			mantissa = high
		} else {
			mantissa = high<<1 | low>>63
		}
	}
	return log
}

// tarjan finds strongly connected components (Tarjan 1972). It keeps an explicit path
// instead of recursing, so that a chain of a million units cannot exhaust the stack.
type tarjan struct {
	next  map[UnitIndex][]UnitIndex
	nodes map[UnitIndex]*tarjanNode
	stack []*tarjanNode // visited, not yet in a component
	found [][]UnitIndex
}

type tarjanNode struct {
	unit    UnitIndex
	index   int // order of discovery, from 1
	low     int // the lowest index it can reach
	edge    int // the next of its edges to follow
	onStack bool
}

func (t *tarjan) discover(u UnitIndex) *tarjanNode {
	n := &tarjanNode{unit: u, index: len(t.nodes) + 1, low: len(t.nodes) + 1, onStack: true}
	t.nodes[u] = n
	t.stack = append(t.stack, n)
	return n
}

// search finds the components that are reachable from a unit, except those that an earlier search has found.
func (t *tarjan) search(start UnitIndex) {
	path := []*tarjanNode{t.discover(start)}
	for len(path) > 0 {
		node := path[len(path)-1]
		if edges := t.next[node.unit]; node.edge < len(edges) {
			to := edges[node.edge]
			node.edge++
			if target := t.nodes[to]; target == nil {
				path = append(path, t.discover(to))
			} else if target.onStack { // a node that has left the stack is in another component, and cannot lead back
				node.low = min(node.low, target.index)
			}
			continue
		}

		// All edges of the node have been followed. This is where the recursive algorithm returns.
		path = path[:len(path)-1]
		if len(path) > 0 {
			parent := path[len(path)-1]
			parent.low = min(parent.low, node.low)
		}
		// A node that reaches no earlier one on the stack is the root of a component.
		if node.low == node.index {
			t.popComponent(node)
		}
	}
}

// popComponent pops the component with that root, and keeps it if it has more than one unit.
func (t *tarjan) popComponent(root *tarjanNode) {
	from := len(t.stack) - 1
	for t.stack[from] != root {
		from--
	}

	var units []UnitIndex
	for _, node := range t.stack[from:] {
		node.onStack = false
		units = append(units, node.unit)
	}
	t.stack = t.stack[:from]

	if len(units) > 1 {
		slices.Sort(units)
		t.found = append(t.found, units)
	}
}

// Centrality measures how much of other units' work passes through a unit.
type Centrality struct {
	Unit UnitIndex
	Role string
	// Betweenness is the share of shortest paths between two other units that lead through
	// this one (Freeman 1977), in millionths.
	Betweenness int
	// Rank is the unit's rank, from 1, among the Peers units of its role; equal units share
	// a rank. Only units of one role are comparable: a registry always tops an office.
	Rank, Peers int
}

// Centralities returns the centrality of every unit, sorted by role and then by
// descending betweenness, over the edges with at least minCount handovers. It takes
// O(units × edges) time.
func (n *Network) Centralities(minCount int, role func(UnitIndex) string) []Centrality {
	b := newBrandes(n.Edges(), minCount)
	for start := range b.units {
		b.accumulate(start)
	}

	all := make([]Centrality, len(b.units))
	for i, unit := range b.units {
		all[i] = Centrality{Unit: unit, Role: role(unit), Betweenness: b.millionths(i)}
	}
	slices.SortFunc(all, func(a, b Centrality) int {
		return cmp.Or(cmp.Compare(a.Role, b.Role), cmp.Compare(b.Betweenness, a.Betweenness), cmp.Compare(a.Unit, b.Unit))
	})

	for first := 0; first < len(all); {
		end := first
		for end < len(all) && all[end].Role == all[first].Role {
			end++
		}
		rankPeers(all[first:end])
		first = end
	}
	return all
}

// rankPeers ranks the sorted units of one role.
func rankPeers(peers []Centrality) {
	for i := range peers {
		peers[i].Peers = len(peers)
		peers[i].Rank = i + 1
		if i > 0 && peers[i].Betweenness == peers[i-1].Betweenness {
			peers[i].Rank = peers[i-1].Rank
		}
	}
}

// brandes computes betweenness (Brandes 2001): a breadth-first search from each unit,
// then dependencies summed on the way back. It uses truncated fixed point, because
// floating point would differ between machines.
type brandes struct {
	units       []UnitIndex // sorted
	next        [][]int
	betweenness []uint64

	// State of one search, indexed like units.
	order      []int // in order of discovery
	distance   []int // from the start; -1 if not reached
	paths      []uint64
	dependency []uint64
}

// pairScale is the total that one pair of units contributes to the units between them.
// Sums over all pairs of a million units fit in a uint64.
const (
	pairScale = 1_000_000 * millionth
	millionth = 10
)

// newBrandes prepares the searches over the edges with at least minCount handovers. The units of the other edges are
// kept, so that they get a centrality too.
func newBrandes(edges []Edge, minCount int) *brandes {
	var units []UnitIndex
	for _, edge := range edges {
		units = append(units, edge.From, edge.To)
	}
	slices.Sort(units)
	units = slices.Compact(units)

	next := make([][]int, len(units))
	for _, edge := range edges {
		if edge.Count >= minCount {
			from, _ := slices.BinarySearch(units, edge.From)
			to, _ := slices.BinarySearch(units, edge.To)
			next[from] = append(next[from], to)
		}
	}

	return &brandes{
		units:       units,
		next:        next,
		betweenness: make([]uint64, len(units)),
		distance:    make([]int, len(units)),
		paths:       make([]uint64, len(units)),
		dependency:  make([]uint64, len(units)),
	}
}

// accumulate adds the contribution of the shortest paths from one unit.
func (b *brandes) accumulate(start int) {
	b.countPaths(start)

	// The farthest units come first, so that the dependency of v is complete when u needs it.
	clear(b.dependency)
	for _, u := range slices.Backward(b.order) {
		for _, v := range b.next[u] {
			if b.distance[v] == b.distance[u]+1 {
				high, low := bits.Mul64(b.paths[u], pairScale+b.dependency[v])
				part, _ := bits.Div64(high, low, b.paths[v]) // cannot overflow: paths[u] <= paths[v]
				b.dependency[u] += part
			}
		}

		if u != start {
			b.betweenness[u] += b.dependency[u]
		}
	}
}

// countPaths searches breadth first from one unit, and fills in order, distance and paths.
func (b *brandes) countPaths(start int) {
	for i := range b.distance {
		b.distance[i] = -1
		b.paths[i] = 0
	}
	b.distance[start] = 0
	b.paths[start] = 1

	b.order = append(b.order[:0], start)
	for at := 0; at < len(b.order); at++ {
		u := b.order[at]
		for _, v := range b.next[u] {
			if b.distance[v] < 0 {
				b.distance[v] = b.distance[u] + 1
				b.order = append(b.order, v)
			}
			if b.distance[v] == b.distance[u]+1 { // the edge is on a shortest path to v
				// The number of paths can double with each step, so it may exceed a uint64 in a long network.
				b.paths[v] = saturatingAdd(b.paths[v], b.paths[u])
			}
		}
	}
}

// millionths returns the betweenness of units[i] for each ordered pair of other units, rounded to millionths.
func (b *brandes) millionths(i int) int {
	others := uint64(len(b.units) - 1)
	if others < 2 {
		return 0
	}

	perPair := b.betweenness[i] / (others * (others - 1))
	return int((perPair + millionth/2) / millionth)
}

// saturatingAdd returns a+b, or the largest uint64 on overflow.
func saturatingAdd(a, b uint64) uint64 {
	if sum, over := bits.Add64(a, b, 0); over == 0 {
		return sum
	}
	return math.MaxUint64
}
