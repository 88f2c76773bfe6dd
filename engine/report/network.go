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
	// BouncedPercent is Bounced as a percentage of Cases. It is null for fewer than 20 cases.
	BouncedPercent *float64 `json:"thrown_percent"`
	// IdlePercent is Idle as a percentage of Handed. It is null for fewer than 20 cases, or without handovers.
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

func newNetwork(traffic *finding.Traffic) *Network {
	return &Network{
		Units:     newNetworkLevel(&traffic.Units),
		Divisions: newNetworkLevel(&traffic.Divisions),
		Officers:  unranked(newNetworkLevel(&traffic.Officers)),
	}
}

// unranked sorts officers by id and clears their ranks, because the network is not meant to rank people.
func unranked(doc NetworkLevel) NetworkLevel {
	slices.SortFunc(doc.Members, func(a, b NetworkMember) int { return cmp.Compare(a.ID, b.ID) })
	slices.SortFunc(doc.Pairs, func(a, b NetworkPair) int { return cmp.Or(cmp.Compare(a.A, b.A), cmp.Compare(a.B, b.B)) })

	for i := range doc.Members {
		doc.Members[i].Rank = 0
		doc.Members[i].Peers = 0
	}
	return doc
}

// newNetworkLevel describes the traffic of one level. Members with fewer than minNetworkCases cases come last, and
// get no percentages and no entropy.
func newNetworkLevel(traffic *finding.LevelTraffic) NetworkLevel {
	doc := NetworkLevel{Members: []NetworkMember{}, Pairs: []NetworkPair{}, Cycles: [][]string{}}
	// A share of a few cases says little: one case out of one would be 100%. whole is 0 for a member that has never
	// handed a case over.
	percent := func(part, whole, cases int) *float64 {
		if whole == 0 || cases < minNetworkCases {
			return nil
		}
		return new(math.Round(1000*float64(part)/float64(whole)) / 10)
	}

	memberIndex := map[finding.UnitIndex]int{}
	for _, stats := range traffic.Stats() {
		memberIndex[stats.Unit] = len(doc.Members)
		doc.Members = append(doc.Members, NetworkMember{
			ID:             traffic.Name(stats.Unit),
			Role:           traffic.Role(stats.Unit),
			Cases:          stats.Cases,
			Bounced:        stats.PingPongCases,
			Returned:       stats.Returned,
			GotBack:        stats.GotBack,
			Handed:         stats.Handovers,
			Idle:           stats.Idle,
			BouncedPercent: percent(stats.PingPongCases, stats.Cases, stats.Cases),
			IdlePercent:    percent(stats.Idle, stats.Handovers, stats.Cases),
		})
	}

	for _, fanOut := range traffic.Network.FanOuts() {
		if member := &doc.Members[memberIndex[fanOut.Unit]]; member.Cases >= minNetworkCases {
			member.Entropy = new(float64(fanOut.Entropy) / 1000) // from thousandths of a bit
		}
	}
	// Betweenness follows every edge, even that of a single handover, and is ranked among members of the same role.
	for _, centrality := range traffic.Network.Centralities(1, traffic.Role) {
		member := &doc.Members[memberIndex[centrality.Unit]]
		member.Betweenness = float64(centrality.Betweenness) / 1e6 // from millionths
		member.Rank = centrality.Rank
		member.Peers = centrality.Peers
	}

	addPairs(&doc, traffic)
	// Cycles follow only the handovers that passed a case on or back, because a procedure may itself prescribe a round.
	for _, group := range traffic.Deflected.Components(minCyclePasses) {
		doc.Cycles = append(doc.Cycles, mapSlice(group, traffic.Name))
	}

	slices.SortStableFunc(doc.Members, func(a, b NetworkMember) int {
		byBouncedShare := cmp.Compare(b.Bounced*a.Cases, a.Bounced*b.Cases)
		return cmp.Or(compareEnoughCases(a.Cases, b.Cases), byBouncedShare, cmp.Compare(b.Cases, a.Cases))
	})
	return doc
}

// addPairs adds the pairs of members that have a handover between them, in the order of [NetworkLevel.Pairs].
func addPairs(doc *NetworkLevel, traffic *finding.LevelTraffic) {
	passed := map[finding.Pair]int{}
	for _, edge := range traffic.Deflected.Edges() {
		passed[edge.Pair] = edge.Count
	}

	for _, dyad := range traffic.Network.Dyads() {
		doc.Pairs = append(doc.Pairs, NetworkPair{
			A:           traffic.Name(dyad.A),
			B:           traffic.Name(dyad.B),
			There:       dyad.There,
			Back:        dyad.Back,
			Passed:      passed[finding.Pair{From: dyad.A, To: dyad.B}] + passed[finding.Pair{From: dyad.B, To: dyad.A}],
			Reciprocity: dyad.Reciprocity(),
		})
	}

	slices.SortStableFunc(doc.Pairs, func(a, b NetworkPair) int {
		return cmp.Or(cmp.Compare(b.Passed, a.Passed), cmp.Compare(b.There+b.Back, a.There+a.Back))
	})
}

// minNetworkCases is the fewest cases for which a member's percentages mean something.
const minNetworkCases = 20

// compareEnoughCases orders a number of cases that reaches minNetworkCases before one that does not.
func compareEnoughCases(a, b int) int {
	return cmp.Compare(min(b/minNetworkCases, 1), min(a/minNetworkCases, 1))
}

// minCyclePasses is how often a pair must pass cases on to be part of a cycle.
const minCyclePasses = 2
