package presenter

import (
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/finding"
	"github.com/motcua/motcua/engine/internal/history"
	"github.com/motcua/motcua/engine/store"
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

// Loop counts the handovers between two units, in one case or in several.
type Loop struct {
	Units    [2]string // the ids of the unit that sent first, and of the one that returned
	Titles   [2]string // their names
	Cases    int       // the number of cases that are counted
	Sent     int       // the handovers from the first unit to the second
	Returned int       // the handovers back
}

// Loop returns the two units between which the case came back most often, among those that made and
// received a pass of its loop. It is zero if there are no such units. It needs History.
func (c *Case) Loop() Loop {
	var loops []Loop
	periods := c.History.HoldingPeriods[history.Units]
	for i := 1; i < len(periods); i++ {
		loops = AddLoop(loops, Loop{Units: [2]string{periods[i-1].Holder, periods[i].Holder}, Sent: 1})
	}

	// A case also returns to a unit in its ordinary course, as to the desk for the hand-over. So the returns alone do
	// not make a loop, and a finding must list a pass between the two.
	var worst Loop
	for _, loop := range loops {
		listsPass := func(f finding.Finding) bool {
			return finding.IsLoop(f.Indicator) && hasPassBetween(&f, &loop)
		}
		if loop.Returned > worst.Returned && slices.ContainsFunc(c.Found(), listsPass) {
			worst = loop
			worst.Cases = 1
			worst.Titles = [2]string{c.PartyTitleAt(loop.Units[0], c.present()), c.PartyTitleAt(loop.Units[1], c.present())}
		}
	}
	return worst
}

func hasPassBetween(f *finding.Finding, loop *Loop) bool {
	return slices.ContainsFunc(f.Passes, func(p finding.Pass) bool {
		return len(p.To) > 0 && IsBetween(loop, [2]string{p.By.Unit, p.To[0].Unit})
	})
}

// IsBetween reports whether a loop is between two units, given in either order.
func IsBetween(l *Loop, units [2]string) bool {
	return sortedPair(l.Units[0], l.Units[1]) == sortedPair(units[0], units[1])
}

func sortedPair(a, b string) [2]string { return [2]string{min(a, b), max(a, b)} }

// AddLoop adds the figures of a loop to those of the same two units, or else appends it.
func AddLoop(loops []Loop, loop Loop) []Loop {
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
