package presenter

import (
	"cmp"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/finding"
	"github.com/motcua/motcua/engine/internal/history"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
)

// IsCirculating reports whether the cases of a group are open and in a loop.
func IsCirculating(g store.Group) bool {
	return g.Outcome == "" && slices.ContainsFunc(strings.Fields(g.Found), finding.IsLoop)
}

// IsCirculating reports whether the case is open and in a loop. It needs History.
func (c *Case) IsCirculating() bool {
	if c.File.Ended() {
		return false
	}
	return slices.ContainsFunc(c.Found(), func(f finding.Finding) bool { return finding.IsLoop(f.Indicator) })
}

// Loop returns the two units between which the case came back most often, among those that a
// finding of a loop names together. The first is the one that sent it first. Only Units, Titles,
// Cases, Sent and Returned are set, and none of them if there are no such units. It needs History.
func (c *Case) Loop() view.Loop {
	var loops []view.Loop
	periods := c.History.HoldingPeriods[history.Units]
	for i := 1; i < len(periods); i++ {
		loops = AddLoop(loops, view.Loop{Units: [2]string{periods[i-1].Holder, periods[i].Holder}, Sent: 1})
	}

	var worst view.Loop
	for _, loop := range loops {
		namesBothUnits := func(f finding.Finding) bool {
			return finding.IsLoop(f.Indicator) && hasParty(&f, loop.Units[0]) && hasParty(&f, loop.Units[1])
		}
		if loop.Returned > worst.Returned && slices.ContainsFunc(c.Found(), namesBothUnits) {
			worst = loop
			worst.Cases = 1
			worst.Titles = [2]string{c.PartyTitleAt(loop.Units[0], c.present()), c.PartyTitleAt(loop.Units[1], c.present())}
		}
	}
	return worst
}

func hasParty(f *finding.Finding, unit string) bool {
	return slices.ContainsFunc(f.Parties, func(p finding.Party) bool { return p.Unit == unit })
}

// IsBetween reports whether a loop is between two units, given in either order.
func IsBetween(l *view.Loop, units [2]string) bool {
	return sortedPair(l.Units[0], l.Units[1]) == sortedPair(units[0], units[1])
}

func sortedPair(a, b string) [2]string { return [2]string{min(a, b), max(a, b)} }

// AddLoop adds the figures of a loop to those of the same two units, or else appends it.
func AddLoop(loops []view.Loop, loop view.Loop) []view.Loop {
	for i := range loops {
		sum := &loops[i]
		if !IsBetween(sum, loop.Units) {
			continue
		}

		if sum.Units != loop.Units { // the same units in the other order
			loop.Sent, loop.Returned = loop.Returned, loop.Sent
		}
		sum.Cases += loop.Cases
		sum.Sent += loop.Sent
		sum.Returned += loop.Returned
		return loops
	}
	return append(loops, loop)
}

// WorstLoop returns the district's loop with the most cases, and then the most returns, or nil.
func (d *District) WorstLoop(loops []view.Loop) *view.Loop {
	if len(loops) == 0 {
		return nil
	}

	l := slices.MaxFunc(loops, func(a, b view.Loop) int {
		return cmp.Or(cmp.Compare(a.Cases, b.Cases), cmp.Compare(a.Returned, b.Returned))
	})

	l.District = d.Register.District
	l.DistrictTitle = d.Title()
	return &l
}
