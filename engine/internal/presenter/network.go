package presenter

import (
	"cmp"
	"math"
	"slices"

	"github.com/motcua/motcua/engine/finding"
	"github.com/motcua/motcua/engine/view"
)

func newNetwork(t *finding.Traffic, minCases int) *view.Network {
	return &view.Network{
		Units: newNetworkLevel(&t.Units, minCases), Divisions: newNetworkLevel(&t.Divisions, minCases),
		Officers: unranked(newNetworkLevel(&t.Officers, minCases)),
	}
}

// unranked sorts officers by id and clears their ranks: people are never ranked.
func unranked(doc view.NetworkLevel) view.NetworkLevel {
	slices.SortFunc(doc.Members, func(a, b view.NetworkMember) int { return cmp.Compare(a.ID, b.ID) })
	slices.SortFunc(doc.Pairs, func(a, b view.NetworkPair) int { return cmp.Or(cmp.Compare(a.A, b.A), cmp.Compare(a.B, b.B)) })
	for i := range doc.Members {
		doc.Members[i].Rank, doc.Members[i].Peers = 0, 0
	}
	return doc
}

func newNetworkLevel(g *finding.LevelTraffic, minCases int) view.NetworkLevel {
	doc := view.NetworkLevel{Members: []view.NetworkMember{}, Pairs: []view.NetworkPair{}, Cycles: [][]string{}}
	percent := func(part, whole, cases int) *float64 {
		if whole == 0 || cases < minCases {
			return nil
		}
		return new(math.Round(1000*float64(part)/float64(whole)) / 10)
	}
	at := map[finding.UnitIndex]int{}
	for _, d := range g.Stats() {
		at[d.Unit] = len(doc.Members)
		doc.Members = append(doc.Members, view.NetworkMember{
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
	slices.SortStableFunc(doc.Members, func(a, b view.NetworkMember) int {
		return cmp.Or(cmp.Compare(min(b.Cases/minCases, 1), min(a.Cases/minCases, 1)),
			cmp.Compare(b.Bounced*a.Cases, a.Bounced*b.Cases), cmp.Compare(b.Cases, a.Cases))
	})
	return doc
}

func addPairs(doc *view.NetworkLevel, g *finding.LevelTraffic) {
	passed := map[finding.Pair]int{}
	for _, e := range g.Deflected.Edges() {
		passed[e.Pair] = e.Count
	}
	for _, t := range g.Network.Dyads() {
		doc.Pairs = append(doc.Pairs, view.NetworkPair{
			A: g.Name(t.A), B: g.Name(t.B), There: t.There, Back: t.Back, Reciprocity: t.Reciprocity(),
			Passed: passed[finding.Pair{From: t.A, To: t.B}] + passed[finding.Pair{From: t.B, To: t.A}],
		})
	}
	slices.SortStableFunc(doc.Pairs, func(a, b view.NetworkPair) int {
		return cmp.Or(cmp.Compare(b.Passed, a.Passed), cmp.Compare(b.There+b.Back, a.There+a.Back))
	})
}

// minCyclePasses is how often a pair must pass cases on to be part of a cycle.
const minCyclePasses = 2
