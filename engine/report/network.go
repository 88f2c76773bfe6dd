package report

import (
	"cmp"
	"math"
	"slices"

	"github.com/motcua/motcua/engine/finding"
)

// Network describes how cases move at each level of an organisation.
type Network struct {
	Units     NetworkLevel `json:"units"`     // the handovers between units
	Divisions NetworkLevel `json:"divisions"` // the handovers between groups of units
	Officers  NetworkLevel `json:"officers"`  // the handovers between officers, who are never ranked
}

// NetworkLevel is the network of units, of divisions or of officers.
type NetworkLevel struct {
	// Members are all who held a case. Those whose cases most often went back and forth come first;
	// officers are sorted by id.
	Members []NetworkMember `json:"members"`
	// Pairs are the members that handed cases to each other. Those that most often did so without
	// advancing the case come first; officers are sorted by id.
	Pairs []NetworkPair `json:"pairs"`
	// Cycles holds the ids of groups of members in which a case can loop, along pairs that passed cases on at least twice.
	Cycles [][]string `json:"cycles"`
}

// NetworkMember describes what a unit, division or officer does with the cases it gets.
type NetworkMember struct {
	ID       string `json:"id"`       // the id of the unit, division or officer
	Role     string `json:"role"`     // the role in which it first held a case, which defines its peers
	Cases    int    `json:"cases"`    // the number of cases that it held
	Bounced  int    `json:"thrown"`   // how many of Cases went back and forth between it and another
	Returned int    `json:"returned"` // how often it sent a case straight back
	GotBack  int    `json:"got_back"` // how often a case came straight back to it
	Handed   int    `json:"handed"`   // the number of its visits that ended in a handover
	Idle     int    `json:"idle"`     // how many of Handed had no work in them
	// BouncedPercent is Bounced as a percentage of Cases. It is null if there are too few cases to
	// rank.
	BouncedPercent *float64 `json:"thrown_percent"`
	// IdlePercent is Idle as a percentage of Handed. It is null if there are too few cases to rank,
	// or no handovers.
	IdlePercent *float64 `json:"pass_through_percent"`
	// Entropy measures how unpredictable the next holder is, in bits: 0 if it is always the same, 1
	// for a coin toss. It is null whenever IdlePercent is.
	Entropy *float64 `json:"next_entropy_bits"`
	// Betweenness is the share of the shortest paths between two other members that lead through
	// this one, from 0 to 1.
	Betweenness float64 `json:"betweenness"`
	// Rank is its place by Betweenness among the members with its role, from 1 for the highest. It
	// is omitted for officers.
	Rank int `json:"place_in_role,omitempty"`
	// Peers is the number of members among which it has that place. It is omitted for officers.
	Peers int `json:"of_role,omitempty"`
}

// NetworkPair is two members that exchange cases.
type NetworkPair struct {
	A           string `json:"a"`                   // the id of one member
	B           string `json:"b"`                   // the id of the other
	There       int    `json:"there"`               // the number of handovers from A to B
	Back        int    `json:"back"`                // the number of handovers from B to A
	Passed      int    `json:"passed"`              // how many handovers, in either direction, did not advance the case
	Reciprocity int    `json:"reciprocity_percent"` // the smaller of There and Back as a percentage of the larger
}

func newNetwork(t *finding.Traffic, minCases int) *Network {
	return &Network{
		Units: newNetworkLevel(&t.Units, minCases), Divisions: newNetworkLevel(&t.Divisions, minCases),
		Officers: unranked(newNetworkLevel(&t.Officers, minCases)),
	}
}

// unranked sorts officers by id and clears their ranks: people are never ranked.
func unranked(doc NetworkLevel) NetworkLevel {
	slices.SortFunc(doc.Members, func(a, b NetworkMember) int { return cmp.Compare(a.ID, b.ID) })
	slices.SortFunc(doc.Pairs, func(a, b NetworkPair) int { return cmp.Or(cmp.Compare(a.A, b.A), cmp.Compare(a.B, b.B)) })
	for i := range doc.Members {
		doc.Members[i].Rank, doc.Members[i].Peers = 0, 0
	}
	return doc
}

func newNetworkLevel(g *finding.LevelTraffic, minCases int) NetworkLevel {
	doc := NetworkLevel{Members: []NetworkMember{}, Pairs: []NetworkPair{}, Cycles: [][]string{}}
	percent := func(part, whole, cases int) *float64 {
		if whole == 0 || cases < minCases {
			return nil
		}
		return new(math.Round(1000*float64(part)/float64(whole)) / 10)
	}
	at := map[finding.UnitIndex]int{}
	for _, d := range g.Stats() {
		at[d.Unit] = len(doc.Members)
		doc.Members = append(doc.Members, NetworkMember{
			ID: g.Name(d.Unit), Role: g.Role(d.Unit), Cases: d.Cases, Bounced: d.PingPongCases,
			Returned: d.Returned, GotBack: d.GotBack, Handed: d.Handovers, Idle: d.Idle,
			BouncedPercent: percent(d.PingPongCases, d.Cases, d.Cases), IdlePercent: percent(d.Idle, d.Handovers, d.Cases),
		})
	}
	for _, s := range g.Network.FanOuts() {
		if m := &doc.Members[at[s.Unit]]; m.Cases >= minCases {
			m.Entropy = new(float64(s.Entropy) / 1000)
		}
	}
	for _, b := range g.Network.Centralities(1, g.Role) {
		m := &doc.Members[at[b.Unit]]
		m.Betweenness = float64(b.Betweenness) / 1e6
		m.Rank = b.Rank
		m.Peers = b.Peers
	}
	addPairs(&doc, g)
	for _, group := range g.Deflected.Components(minCyclePasses) {
		doc.Cycles = append(doc.Cycles, mapSlice(group, g.Name))
	}
	slices.SortStableFunc(doc.Members, func(a, b NetworkMember) int {
		return cmp.Or(cmp.Compare(min(b.Cases/minCases, 1), min(a.Cases/minCases, 1)),
			cmp.Compare(b.Bounced*a.Cases, a.Bounced*b.Cases), cmp.Compare(b.Cases, a.Cases))
	})
	return doc
}

func addPairs(doc *NetworkLevel, g *finding.LevelTraffic) {
	passed := map[finding.Pair]int{}
	for _, e := range g.Deflected.Edges() {
		passed[e.Pair] = e.Count
	}
	for _, t := range g.Network.Dyads() {
		doc.Pairs = append(doc.Pairs, NetworkPair{
			A: g.Name(t.A), B: g.Name(t.B), There: t.There, Back: t.Back, Reciprocity: t.Reciprocity(),
			Passed: passed[finding.Pair{From: t.A, To: t.B}] + passed[finding.Pair{From: t.B, To: t.A}],
		})
	}
	slices.SortStableFunc(doc.Pairs, func(a, b NetworkPair) int {
		return cmp.Or(cmp.Compare(b.Passed, a.Passed), cmp.Compare(b.There+b.Back, a.There+a.Back))
	})
}

// minCyclePasses is how often a pair must pass cases on to be part of a cycle.
const minCyclePasses = 2
