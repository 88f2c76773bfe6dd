package loop

import (
	"slices"
	"time"
)

// chain lists the passes of one application, oldest first. A pass is an act of sending a case away. If the application
// was transferred or filed again, the chain also covers its earlier cases.
//
// The other fields hold totals of the passes, so that judging one pass does not read all the others. A pass is counted
// for each party that [Pass.countsFor] accepts.
type chain struct {
	passes []Pass

	made     map[habit]int                 // the number of passes
	empty    map[habitTo]int               // the number of passes that added nothing
	held     map[partyInStep]time.Duration // how long the case was held before passes that added nothing
	disputes map[dispute]disputants
	naming   []string // the units of which an officer has personally passed the buck
}

type (
	habit struct {
		party Party
		kind  Kind
	}
	habitTo struct {
		habit
		to string
	}
	partyInStep struct {
		party Party
		step  string
	}
	dispute struct {
		kind Kind
		step string
	}
	// disputants lists the units that disowned the case in one dispute, and those of them that got the case back.
	disputants struct{ all, cameBackTo []string }
)

// disputeOf returns the dispute to which p would belong. Forwards in different steps belong to different disputes.
func disputeOf(p Pass) dispute {
	if p.Kind == Forward {
		return dispute{p.Kind, p.Step}
	}
	return dispute{kind: p.Kind}
}

func newChain(passes []Pass) *chain {
	m := &chain{
		passes: passes, made: map[habit]int{}, empty: map[habitTo]int{},
		held: map[partyInStep]time.Duration{}, disputes: map[dispute]disputants{},
	}
	for _, pass := range passes {
		m.count(pass, Party{Unit: pass.By.Unit})
		if pass.By.Officer != "" {
			m.count(pass, pass.By)
		}
		if pass.disowns() {
			m.addDisputant(pass)
		}
	}

	for _, pass := range passes {
		if pass.By.Officer != "" && (m.repeats(pass.By, pass) || m.heldTooLong(pass.By, pass)) {
			m.naming = including(m.naming, pass.By.Unit)
		}
	}
	return m
}

func (m *chain) count(pass Pass, party Party) {
	if !pass.countsFor(party) {
		return
	}

	m.made[habit{party, pass.Kind}]++
	if pass.IsEmpty {
		m.empty[habitTo{habit{party, pass.Kind}, pass.To}]++
		m.held[partyInStep{party, pass.Step}] += pass.heldBy(party)
	}
}

func (m *chain) addDisputant(pass Pass) {
	units := m.disputes[disputeOf(pass)]
	units.all = including(units.all, pass.By.Unit)
	if pass.CameBack {
		units.cameBackTo = including(units.cameBackTo, pass.By.Unit)
	}
	m.disputes[disputeOf(pass)] = units
}

func including(units []string, unit string) []string {
	if slices.Contains(units, unit) {
		return units
	}
	return append(units, unit)
}
