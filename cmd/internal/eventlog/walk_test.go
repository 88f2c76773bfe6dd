package eventlog_test

import (
	"fmt"
	"slices"
	"testing"

	gocmp "github.com/google/go-cmp/cmp"
	"pgregory.net/rapid"

	"github.com/motcua/motcua/cmd/internal/eventlog"
)

type unit = eventlog.UnitIndex

// gap marks the end of a sequence in a random walk.
const gap unit = -1

// naiveWalkStats computes the statistics of a whole case straight from the definitions.
func naiveWalkStats(events []unit) eventlog.WalkStats {
	var sum eventlog.WalkStats
	var known []unit
	for _, visits := range collapse(events) {
		sum.Visits += len(visits)
		sum.Handovers += max(len(visits)-1, 0)
		for j := range visits {
			if !slices.Contains(known, visits[j]) {
				known = append(known, visits[j])
			}
			for i := j - 1; i >= 0; i-- {
				if visits[i] == visits[j] {
					sum.Returns++
					sum.MaxDistance = max(sum.MaxDistance, j-i)
					break
				}
			}
			for k := j; k < len(visits); k++ { // is visits[j..k] one alternation?
				if alternates(visits[j : k+1]) {
					sum.LongestAlternation = max(sum.LongestAlternation, k-j+1)
				}
			}
		}
		for i := 0; i+2 < len(visits); i++ {
			if visits[i] == visits[i+2] {
				sum.PingPongs++
			}
		}
		for i := 0; i+2 < len(visits); {
			if visits[i] == visits[i+2] {
				sum.Disjoint++
				i += 2
			} else {
				i++
			}
		}
	}
	sum.Units = len(known)
	return sum
}

// collapse turns the units of events into sequences of visits.
func collapse(events []unit) [][]unit {
	sequences := [][]unit{nil}
	for _, u := range events {
		last := &sequences[len(sequences)-1]
		switch {
		case u == gap:
			sequences = append(sequences, nil)
		case len(*last) == 0 || (*last)[len(*last)-1] != u:
			*last = append(*last, u)
		}
	}
	return sequences
}

func alternates(visits []unit) bool {
	for i := range visits {
		if visits[i] != visits[i%2] {
			return false
		}
	}
	return true
}

// One Walk is reused for several cases, and is fed one event at a time. It must agree with naiveWalkStats on each case.
func TestStreamingHandoverStatisticsMatchNaiveImplementation(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		var w eventlog.Walk
		for range rapid.IntRange(1, 4).Draw(t, "cases") {
			// Few units make many returns; sometimes there are more.
			most := rapid.SampledFrom([]unit{1, 2, 8}).Draw(t, "most")
			events := rapid.SliceOfN(rapid.Custom(func(t *rapid.T) unit {
				return unit(rapid.Int32Range(-1, int32(most)).Draw(t, "unit"))
			}), 0, 40).Draw(t, "events")
			w.Begin()
			for _, u := range events {
				if u == gap {
					w.Break()
				} else {
					w.Enter(u)
				}
			}
			if diff := gocmp.Diff(naiveWalkStats(events), w.Stats()); diff != "" {
				t.Fatalf("%v: %s", events, diff)
			}
		}
	})
}

func TestWalkEnterReportsHandoverAndPingPongForEachUnitVisited(t *testing.T) {
	var w eventlog.Walk
	w.Enter(3) // left over from an earlier case
	w.Begin()
	var got []eventlog.UnitVisit
	for _, u := range []unit{0, 0, 1, 0, 1, 2, 0} {
		if s, ok := w.Enter(u); ok {
			got = append(got, s)
		}
	}
	want := []eventlog.UnitVisit{
		{Number: 1, Alternation: 1},
		{Number: 2, Handover: true, From: 0, Alternation: 2},
		{Number: 3, Handover: true, From: 1, Distance: 2, PingPong: true, Disjoint: true, Alternation: 3},
		{Number: 4, Handover: true, From: 0, Distance: 2, PingPong: true, Alternation: 4},
		{Number: 5, Handover: true, From: 1, Alternation: 2},
		{Number: 6, Handover: true, From: 2, Distance: 3, Alternation: 2},
	}
	if diff := gocmp.Diff(want, got); diff != "" {
		t.Error(diff)
	}
}

func TestWalkAllocatesNothingPerVisit(t *testing.T) {
	var w eventlog.Walk
	visit := func() {
		w.Begin()
		for i := range unit(64) {
			w.Enter(i * i % 7)
		}
	}
	visit()
	if a := testing.AllocsPerRun(100, visit); a != 0 {
		t.Errorf("%v allocations for 64 visits", a)
	}
}

func BenchmarkEnter(b *testing.B) {
	var w eventlog.Walk
	b.ReportAllocs()
	w.Begin()
	i := unit(0)
	for b.Loop() {
		w.Enter(i * i % 7)
		i = (i + 1) % 64
	}
}

func ExampleWalk() {
	var w eventlog.Walk
	w.Begin()
	for _, u := range []unit{0, 1, 0, 1} {
		w.Enter(u)
	}
	s := w.Stats()
	fmt.Println(s.Handovers, s.Returns, s.PingPongs, s.Disjoint, s.LongestAlternation)
	// Output: 3 2 2 1 4
}
