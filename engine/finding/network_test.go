package finding_test

import (
	"fmt"
	"math"
	"testing"

	gocmp "github.com/google/go-cmp/cmp"
	"pgregory.net/rapid"

	"github.com/motcua/motcua/engine/finding"
)

// visit is one holder of a case, in a test.
type visit struct {
	unit           unit
	passed, worked bool
}

// naiveUnitStats reads whole cases, once for each unit and question.
func naiveUnitStats(cases [][]visit) []finding.UnitStats {
	var desks []finding.UnitStats
	for u := range unit(5) {
		d := finding.UnitStats{Unit: u}
		for _, c := range cases {
			here, swung := false, false
			for i, v := range c {
				here = here || v.unit == u
				if v.unit == u && i+1 < len(c) {
					d.Handovers++
					if !v.worked {
						d.Idle++
					}
				}
				if i < 2 || c[i-2].unit != v.unit || !v.passed {
					continue
				}
				if c[i-1].unit == u {
					d.Returned++
					swung = true
				}
				if v.unit == u {
					d.GotBack++
					swung = true
				}
			}
			if here {
				d.Cases++
			}
			if swung {
				d.PingPongCases++
			}
		}
		if d.Cases > 0 {
			desks = append(desks, d)
		}
	}
	return desks
}

func TestSurveyAgreesWithTheDefinitions(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		var s finding.Handovers
		var cases [][]visit
		handovers, passed := 0, 0
		for range rapid.IntRange(0, 5).Draw(t, "cases") {
			var c []visit
			s.Begin()
			for range rapid.IntRange(0, 12).Draw(t, "visits") {
				v := visit{unit(rapid.Int32Range(0, 4).Draw(t, "unit")), rapid.Bool().Draw(t, "passed"), rapid.Bool().Draw(t, "worked")}
				s.Enter(v.unit, v.passed)
				if v.worked {
					s.Work()
				}
				if n := len(c); n > 0 && c[n-1].unit == v.unit {
					c[n-1].worked = c[n-1].worked || v.worked
					continue
				}
				if len(c) > 0 {
					handovers++
					if v.passed {
						passed++
					}
				}
				c = append(c, v)
			}
			cases = append(cases, c)
		}
		if diff := gocmp.Diff(naiveUnitStats(cases), s.Stats()); diff != "" {
			t.Fatalf("%v: %s", cases, diff)
		}
		if a, b := total(&s.Network), total(&s.Deflected); a != handovers || b != passed {
			t.Errorf("%d and %d handovers, want %d and %d", a, b, handovers, passed)
		}
	})
}

func total(n *finding.Network) (sum int) {
	for _, e := range n.Edges() {
		sum += e.Count
	}
	return sum
}

// drawNetwork draws some handovers between few units, and their numbers.
func drawNetwork(t *rapid.T, size int32) (*finding.Network, map[[2]unit]int) {
	var n finding.Network
	counts := map[[2]unit]int{}
	for range rapid.IntRange(0, 30).Draw(t, "handovers") {
		from, to := unit(rapid.Int32Range(0, size-1).Draw(t, "from")), unit(rapid.Int32Range(0, size-1).Draw(t, "to"))
		if from != to {
			n.Add(from, to)
			counts[[2]unit{from, to}]++
		}
	}
	return &n, counts
}

// Betweenness agrees with the definition, computed from the distances and path counts of
// all pairs.
func TestCentralitiesAgreeWithTheDefinition(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		const size = 7
		n, counts := drawNetwork(t, size)
		least := rapid.IntRange(1, 2).Draw(t, "least")
		var far, ways [size][size]float64
		units := 0
		for i := range unit(size) {
			known := false
			for j := range unit(size) {
				known = known || counts[[2]unit{i, j}]+counts[[2]unit{j, i}] > 0
				far[i][j] = math.Inf(1)
			}
			if far[i][i], ways[i][i] = 0, 1; known {
				units++
			}
		}
		for d := range size { // all ways of d+1 steps
			for i := range size {
				for j := range size {
					for k := range size {
						if far[i][k] != float64(d) || counts[[2]unit{unit(k), unit(j)}] < least || far[i][j] < float64(d+1) {
							continue
						}
						far[i][j] = float64(d + 1)
						ways[i][j] += ways[i][k]
					}
				}
			}
		}
		brokers := n.Centralities(least, func(u unit) string { return fmt.Sprint(u % 2) })
		if len(brokers) != units {
			t.Fatalf("%d brokers of %d units", len(brokers), units)
		}
		for _, b := range brokers {
			want := 0.0
			for i := range size {
				for j := range size {
					if u := int(b.Unit); i != u && j != u && i != j && far[i][j] < size && far[i][u]+far[u][j] == far[i][j] {
						want += ways[i][u] * ways[u][j] / ways[i][j]
					}
				}
			}
			if units > 2 {
				want /= float64((units - 1) * (units - 2))
			}
			if math.Abs(want*1e6-float64(b.Betweenness)) > 2 {
				t.Errorf("%v: unit %d is between %v, want %v", counts, b.Unit, b.Betweenness, want)
			}
			ahead := 1
			for _, o := range brokers {
				if o.Role == b.Role && o.Betweenness > b.Betweenness {
					ahead++
				}
			}
			if b.Rank != ahead {
				t.Errorf("unit %d has place %d, want %d in %v", b.Unit, b.Rank, ahead, brokers)
			}
		}
	})
}

func TestMeasuresAgreeWithTheDefinitions(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		const size = 5
		n, counts := drawNetwork(t, size)
		var ties []finding.Dyad
		for a := range unit(size) {
			for b := a + 1; b < size; b++ {
				if there, back := counts[[2]unit{a, b}], counts[[2]unit{b, a}]; there+back > 0 {
					ties = append(ties, finding.Dyad{A: a, B: b, There: there, Back: back})
				}
			}
		}
		if diff := gocmp.Diff(ties, n.Dyads()); diff != "" {
			t.Error(diff)
		}
		for _, s := range n.FanOuts() {
			sum, logs, to := 0, 0.0, 0
			for p, c := range counts {
				if p[0] == s.Unit {
					sum, logs, to = sum+c, logs+float64(c)*math.Log2(float64(c)), to+1
				}
			}
			// log2 n - sum of c log2 c / n
			if want := math.Log2(float64(sum)) - logs/float64(sum); math.Abs(want*1000-float64(s.Entropy)) > 1 || s.Handovers != sum || s.Receivers != to {
				t.Errorf("%v: %+v, want entropy %v of %d to %d", counts, s, want, sum, to)
			}
		}
	})
}

func ExampleSurvey() {
	var s finding.Handovers
	for range 3 { // unit 0 sends to 1 by design, which gives it back unread
		s.Begin()
		s.Enter(0, false)
		s.Work()
		s.Enter(1, false)
		s.Enter(0, true)
	}
	d := s.Stats()[1]
	fmt.Printf("%d of %d cases, returned %d times, %d of %d visits without work\n", d.PingPongCases, d.Cases, d.Returned, d.Idle, d.Handovers)
	fmt.Println(s.Network.Dyads()[0].Reciprocity())
	// Output:
	// 3 of 3 cases, returned 3 times, 3 of 3 visits without work
	// 100
}
