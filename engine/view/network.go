package view

import (
	"cmp"
	"fmt"
	"math"
	"slices"

	"github.com/motcua/motcua/engine/finding"
)

// Network describes how cases circulate at each level of an organisation.
type Network struct {
	Units     NetworkLevel `json:"units"`
	Divisions NetworkLevel `json:"divisions"`
	Officers  NetworkLevel `json:"officers"`
}

// NetworkLevel is the network of units, of divisions or of officers.
type NetworkLevel struct {
	Members []NetworkMember `json:"members"`
	Pairs   []NetworkPair   `json:"pairs"` // the highest Passed first; officers by id
	// Cycles holds groups in which a case can go round, along pairs that passed cases on at
	// least twice.
	Cycles [][]string `json:"cycles"`
}

// NetworkMember describes what a unit, division or officer does with the cases it gets.
// Percentages and Entropy are null below --min-cases.
type NetworkMember struct {
	ID    string `json:"id"`
	Role  string `json:"role"`
	Cases int    `json:"cases"`
	// Bounced counts cases that went back and forth here. Returned counts the times this
	// member sent a case back, and GotBack the times a case was sent back to it.
	Bounced  int `json:"thrown"`
	Returned int `json:"returned"`
	GotBack  int `json:"got_back"`
	// Handed counts visits that ended in a handover, and Idle those of them without any work.
	Handed int `json:"handed"`
	Idle   int `json:"idle"`
	// BouncedPercent is Bounced over Cases, and IdlePercent is Idle over Handed.
	BouncedPercent *float64 `json:"thrown_percent"`
	IdlePercent    *float64 `json:"pass_through_percent"`
	// Entropy measures how unpredictable the next holder is, in bits. Betweenness measures how
	// much of the others' work passes through here, and Rank compares it among the Peers with
	// the same role.
	Entropy     *float64 `json:"next_entropy_bits"`
	Betweenness float64  `json:"betweenness"`
	Rank        int      `json:"place_in_role,omitempty"` // not for officers
	Peers       int      `json:"of_role,omitempty"`
}

// NetworkPair is two members that exchange cases. Passed counts the handovers that did not
// advance a case.
type NetworkPair struct {
	A           string `json:"a"`
	B           string `json:"b"`
	There       int    `json:"there"` // from A to B
	Back        int    `json:"back"`
	Passed      int    `json:"passed"`
	Reciprocity int    `json:"reciprocity_percent"`
}

// minCyclePasses is how often a pair must pass cases on to be part of a cycle.
const minCyclePasses = 2

func newNetwork(t *finding.Traffic, minCases int) *Network {
	return &Network{
		Units: newNetworkLevel(&t.Units, minCases), Divisions: newNetworkLevel(&t.Divisions, minCases),
		Officers: newNetworkLevel(&t.Officers, minCases).unranked(),
	}
}

// unranked sorts officers by id and clears their ranks: people are never ranked.
func (doc NetworkLevel) unranked() NetworkLevel {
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
		m.Betweenness, m.Rank, m.Peers = float64(b.Betweenness)/1e6, b.Rank, b.Peers
	}
	doc.addPairs(g)
	for _, group := range g.Deflected.Components(minCyclePasses) {
		doc.Cycles = append(doc.Cycles, mapSlice(group, g.Name))
	}
	slices.SortStableFunc(doc.Members, func(a, b NetworkMember) int {
		return cmp.Or(cmp.Compare(min(b.Cases/minCases, 1), min(a.Cases/minCases, 1)),
			cmp.Compare(b.Bounced*a.Cases, a.Bounced*b.Cases), cmp.Compare(b.Cases, a.Cases))
	})
	return doc
}

func (doc *NetworkLevel) addPairs(g *finding.LevelTraffic) {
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

// unitTitle returns the title of a unit, or its id.
func (d DistrictReport) unitTitle(unit string) string {
	for i := range d.Units {
		if d.Units[i].Unit == unit {
			return d.Units[i].Title
		}
	}
	return unit
}

func (p *reportPrinter) network(d *DistrictReport) {
	p.heading("LUÂN CHUYỂN GIỮA CÁC ĐƠN VỊ", "HANDOVERS BETWEEN UNITS")
	units := &d.Network.Units
	rows := Table{{"", p.Say("hồ sơ", "cases"), p.Say("chuyển qua chuyển lại", "back and forth"),
		p.Say("họ trả", "returns sent"), p.Say("bị trả", "returns received"),
		p.Say("chuyển tiếp ngay, chưa ghi nội dung xử lý", "passed on without work"), p.Say("nơi đến kế tiếp, bit", "next unit, bits")}}
	for _, m := range units.Members {
		rows.Row(truncate(d.unitTitle(m.ID), 40), FormatCount(m.Cases), FormatCount(m.Bounced)+p.percent(m.BouncedPercent),
			FormatCount(m.Returned), FormatCount(m.GotBack),
			fmt.Sprintf("%d/%d", m.Idle, m.Handed)+p.percent(m.IdlePercent), p.bits(m.Entropy))
	}
	p.Table("  ", 1, rows...)
	p.Line("")
	rows = Table{{"", "", p.Say("đi", "out"), p.Say("về", "back"), p.Say("chuyển tiếp, chưa xử lý", "passed on without progress")}}
	shown := firstN(units.Pairs, p.Top)
	for _, x := range shown {
		rows.Row(truncate(d.unitTitle(x.A), 40), truncate(d.unitTitle(x.B), 40),
			FormatCount(x.There), FormatCount(x.Back), FormatCount(x.Passed))
	}
	p.Table("  ", 2, rows...)
	p.more(len(units.Pairs) - len(shown))
	for _, group := range units.Cycles {
		p.Line("  %s: %s", p.Say("Hồ sơ có thể luân chuyển lòng vòng giữa", "Cases can go round in circles between"),
			joinMapped(group, ", ", d.unitTitle))
	}
}

// percent formats a percentage in parentheses, or returns "" for nil.
func (p *reportPrinter) percent(f *float64) string {
	if f == nil {
		return ""
	}
	return " (" + p.decimal(*f) + "%)"
}

func (p *reportPrinter) bits(f *float64) string {
	if f == nil {
		return "–"
	}
	return p.decimal(*f)
}
