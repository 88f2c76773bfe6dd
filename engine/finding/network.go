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

// Edge is a pair and how often work went that way.
type Edge struct {
	Pair
	Count int
}

// Network counts handovers between units. Its memory is bounded by the pairs
// that occur, not by the handovers. The zero value is ready.
type Network struct{ counts map[Pair]int }

// Add counts one handover.
func (n *Network) Add(from, to UnitIndex) {
	if n.counts == nil {
		n.counts = map[Pair]int{}
	}
	n.counts[Pair{from, to}]++
}

// Edges are all pairs that occur, by the numbers of their units.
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

// Reciprocated counts the ordered pairs whose opposite occurs too, and all.
func (n *Network) Reciprocated() (both, all int) {
	for _, e := range n.Edges() {
		if n.counts[Pair{e.To, e.From}] > 0 {
			both++
		}
	}
	return both, len(n.counts)
}

// Components are the groups of more than one unit within which work can reach
// everyone from everyone, over edges that occur at least so often. Units
// ascend inside; groups come by their first unit.
func (n *Network) Components(least int) [][]UnitIndex {
	t := tarjan{next: map[UnitIndex][]UnitIndex{}, nodes: map[UnitIndex]*tarjanNode{}}
	var starts []UnitIndex
	for _, e := range n.Edges() {
		if e.Count < least {
			continue
		}
		if t.next[e.From] == nil {
			starts = append(starts, e.From)
		}
		t.next[e.From] = append(t.next[e.From], e.To)
	}
	for _, u := range starts {
		if t.nodes[u] == nil {
			t.search(u)
		}
	}
	slices.SortFunc(t.found, func(a, b []UnitIndex) int { return cmp.Compare(a[0], b[0]) })
	return t.found
}

// Dyad is a pair of units and how often work went either way; A is the lower
// number.
type Dyad struct {
	A, B  UnitIndex
	There int // from A to B
	Back  int
}

// Reciprocity is how far work goes both ways, in percent: the smaller number of
// handovers of the larger. It is high where one is asked for an opinion.
func (t Dyad) Reciprocity() int { return 100 * min(t.There, t.Back) / max(t.There, t.Back) }

// Dyads are all pairs that occur, by the numbers of their units.
func (n *Network) Dyads() []Dyad {
	var ties []Dyad
	for _, e := range n.Edges() {
		back := n.counts[Pair{e.To, e.From}]
		if e.From < e.To {
			ties = append(ties, Dyad{e.From, e.To, e.Count, back})
		} else if back == 0 {
			ties = append(ties, Dyad{e.To, e.From, 0, e.Count})
		}
	}
	slices.SortFunc(ties, func(a, b Dyad) int { return cmp.Or(cmp.Compare(a.A, b.A), cmp.Compare(a.B, b.B)) })
	return ties
}

// FanOut is how sure it is where a unit's work goes next.
type FanOut struct {
	Unit      UnitIndex
	Handovers int // handovers it rests on; few say little
	Receivers int // different next units
	// Entropy is that of the next unit, in thousandths of a bit: 0 is always the
	// same, 1000 like a coin. It is low on a fixed way, and high at a desk from
	// which nobody knows where to send.
	Entropy int
}

// FanOuts are those of all units that handed work over, by their numbers.
func (n *Network) FanOuts() []FanOut {
	var spreads []FanOut
	edges := n.Edges()
	for len(edges) > 0 {
		s := FanOut{Unit: edges[0].From}
		var sum uint64 // of c log c
		for s.Receivers < len(edges) && edges[s.Receivers].From == s.Unit {
			c := edges[s.Receivers].Count
			s.Handovers += c
			s.Receivers++
			sum += uint64(c) * log2(uint64(c))
		}
		// The sum of p log 1/p over p = c/n is log n less the sum of c log c, over n.
		whole := uint64(s.Handovers) * log2(uint64(s.Handovers))
		s.Entropy = int(((whole-min(sum, whole))/uint64(s.Handovers)*1000 + logScale/2) / logScale)
		spreads, edges = append(spreads, s), edges[s.Receivers:]
	}
	return spreads
}

// logScale is the 1 of log2: a fraction would differ between machines.
const logScale = 1 << 20

// log2 is the logarithm of x >= 1 to the base 2, in parts of one, cut off.
func log2(x uint64) uint64 {
	whole := bits.Len64(x) - 1
	log := uint64(whole) * logScale
	for m, bit := x<<(63-whole), uint64(logScale/2); bit > 0; bit /= 2 { // m stands for 1 to 2
		high, low := bits.Mul64(m, m)
		if high>>63 == 1 { // the square is 2 or more
			log += bit
			m = high
		} else {
			m = high<<1 | low>>63
		}
	}
	return log
}

// tarjan finds strongly connected components by Tarjan's algorithm of 1972,
// with a path of its own in place of recursion: a chain of a million units
// must not exhaust the stack.
type tarjan struct {
	next  map[UnitIndex][]UnitIndex
	nodes map[UnitIndex]*tarjanNode
	stack []*tarjanNode // visited, not yet in a component
	found [][]UnitIndex
}

type tarjanNode struct {
	unit    UnitIndex
	index   int // order of discovery, from 1
	low     int // the earliest node it reaches
	edge    int // of its edges, the next to follow
	onStack bool
}

func (t *tarjan) discover(u UnitIndex) *tarjanNode {
	n := &tarjanNode{unit: u, index: len(t.nodes) + 1, low: len(t.nodes) + 1, onStack: true}
	t.nodes[u] = n
	t.stack = append(t.stack, n)
	return n
}

// search finds all components that can be reached from u.
func (t *tarjan) search(u UnitIndex) {
	path := []*tarjanNode{t.discover(u)}
	for len(path) > 0 {
		n := path[len(path)-1]
		if n.edge < len(t.next[n.unit]) {
			to := t.next[n.unit][n.edge]
			n.edge++
			if m := t.nodes[to]; m == nil {
				path = append(path, t.discover(to))
			} else if m.onStack {
				n.low = min(n.low, m.index)
			}
			continue
		}
		path = path[:len(path)-1]
		if len(path) > 0 {
			above := path[len(path)-1]
			above.low = min(above.low, n.low)
		}
		if n.low == n.index {
			t.popComponent(n)
		}
	}
}

// popComponent takes the component whose first node is n off the stack.
func (t *tarjan) popComponent(n *tarjanNode) {
	from := len(t.stack) - 1
	for t.stack[from] != n {
		from--
	}
	var units []UnitIndex
	for _, m := range t.stack[from:] {
		m.onStack = false
		units = append(units, m.unit)
	}
	t.stack = t.stack[:from]
	if len(units) > 1 {
		slices.Sort(units)
		t.found = append(t.found, units)
	}
}

// Centrality is a unit through which the work of others goes.
type Centrality struct {
	Unit UnitIndex
	Role string
	// Betweenness is the unit's betweenness (Freeman 1977): the share of the
	// shortest ways between two others that lead through it, in millionths.
	Betweenness int
	// Rank is that among the Of units of its role, from 1; equals share one. A
	// registry is always on top of an office: only its like can be compared.
	Rank, Peers int
}

// Centralities are all units of the network, those of a role together, the one with
// most in between first. Handovers count that occur at least so often. It takes
// time with the units times the pairs.
func (n *Network) Centralities(least int, role func(UnitIndex) string) []Centrality {
	b := newBrandes(n.Edges(), least)
	for s := range b.units {
		b.accumulate(s)
	}
	brokers := make([]Centrality, len(b.units))
	for i, u := range b.units {
		brokers[i] = Centrality{Unit: u, Role: role(u)}
		if others := uint64(len(b.units) - 1); others > 1 {
			brokers[i].Betweenness = int((b.betweenness[i]/(others*(others-1)) + millionth/2) / millionth)
		}
	}
	slices.SortFunc(brokers, func(a, b Centrality) int {
		return cmp.Or(cmp.Compare(a.Role, b.Role), cmp.Compare(b.Betweenness, a.Betweenness), cmp.Compare(a.Unit, b.Unit))
	})
	for first := 0; first < len(brokers); {
		end := first
		for end < len(brokers) && brokers[end].Role == brokers[first].Role {
			end++
		}
		rankPeers(brokers[first:end])
		first = end
	}
	return brokers
}

// rankPeers numbers the units of one role.
func rankPeers(peers []Centrality) {
	for i := range peers {
		peers[i].Rank, peers[i].Peers = i+1, len(peers)
		if i > 0 && peers[i].Betweenness == peers[i-1].Betweenness {
			peers[i].Rank = peers[i-1].Rank
		}
	}
}

// brandes computes betweenness by the algorithm of Brandes, 2001: one breadth-
// first search from each unit, and the shares added up on the way back. A share
// of one pair is counted in parts of pair, cut off: a fraction would differ
// between machines.
type brandes struct {
	units       []UnitIndex // sorted
	next        [][]int
	betweenness []uint64

	// Of one search, by the place of the unit.
	order      []int // as they were reached
	distance   []int // steps from the start, -1 not reached
	paths      []uint64
	dependency []uint64
}

// pairScale is the whole of what one pair of units gives to those between it. Sums
// over all pairs of a million units fit.
const (
	pairScale = 1_000_000 * millionth
	millionth = 10
)

func newBrandes(edges []Edge, least int) *brandes {
	b := &brandes{}
	for _, e := range edges {
		b.units = append(b.units, e.From, e.To)
	}
	slices.Sort(b.units)
	b.units = slices.Compact(b.units)
	n := len(b.units)
	b.next, b.betweenness = make([][]int, n), make([]uint64, n)
	b.distance, b.paths, b.dependency = make([]int, n), make([]uint64, n), make([]uint64, n)
	for _, e := range edges {
		if e.Count >= least {
			from, _ := slices.BinarySearch(b.units, e.From)
			to, _ := slices.BinarySearch(b.units, e.To)
			b.next[from] = append(b.next[from], to)
		}
	}
	return b
}

// accumulate adds what the shortest ways from one unit say.
func (b *brandes) accumulate(start int) {
	for i := range b.distance {
		b.distance[i], b.paths[i], b.dependency[i] = -1, 0, 0
	}
	b.distance[start], b.paths[start] = 0, 1
	b.order = append(b.order[:0], start)
	for at := 0; at < len(b.order); at++ {
		u := b.order[at]
		for _, v := range b.next[u] {
			if b.distance[v] < 0 {
				b.distance[v] = b.distance[u] + 1
				b.order = append(b.order, v)
			}
			if b.distance[v] == b.distance[u]+1 {
				b.paths[v] = saturatingAdd(b.paths[v], b.paths[u])
			}
		}
	}
	for _, u := range slices.Backward(b.order) {
		for _, v := range b.next[u] {
			if b.distance[v] == b.distance[u]+1 {
				high, low := bits.Mul64(b.paths[u], pairScale+b.dependency[v])
				part, _ := bits.Div64(high, low, b.paths[v]) // fits: no more ways lead to u than to v
				b.dependency[u] += part
			}
		}
		if u != start {
			b.betweenness[u] += b.dependency[u]
		}
	}
}

// saturatingAdd adds two numbers of ways, up to the largest there is.
func saturatingAdd(a, b uint64) uint64 {
	if sum, over := bits.Add64(a, b, 0); over == 0 {
		return sum
	}
	return math.MaxUint64
}
