package finding

import (
	"github.com/motcua/motcua/engine/history"
)

// Traffic is how the cases of a district go between its people, units and
// divisions: the view of the organisation, where a finding is that of a case. Its
// memory is bounded by who occurs. The zero Traffic is ready.
//
//	var t Traffic
//	for each case {
//		t.Add(h) // its history
//	}
//	for _, d := range t.Units.Desks() {
//		fmt.Println(t.Units.Name(d.Unit), d.Swung, "of", d.Cases)
//	}
type Traffic struct{ Officers, Units, Divisions LevelTraffic }

// Add takes in the handovers of a case.
func (t *Traffic) Add(h *history.History) {
	for l, g := range []*LevelTraffic{&t.Officers, &t.Units, &t.Divisions} {
		holds := chain(h.Holds[l])
		g.Begin()
		for i := range holds {
			if i > 0 && (holds[i-1].Seq == 1 || !holds.isIdle(i-1)) { // to open a case is work
				g.Work()
			}
			g.Enter(g.index(holds[i].Holder, h.Entries[holds[i].Seq-1].Holder.Role), holds[i].Route.IsDeflection())
		}
	}
}

// LevelTraffic is a survey of one level, with the names behind its numbers. Handovers
// count as passed when somebody forwarded or returned a case who was to work on
// it; a visit counts as idle when nothing new came to the case in it.
type LevelTraffic struct {
	Handovers
	members []member
	indexes map[string]UnitIndex
}

type member struct{ name, role string }

// Name is the id of a member.
func (g *LevelTraffic) Name(u UnitIndex) string { return g.members[u].name }

// Role is the role in which a member had a case first: whom to compare it with.
func (g *LevelTraffic) Role(u UnitIndex) string { return g.members[u].role }

// index is that of a member, a new one if need be.
func (g *LevelTraffic) index(name, role string) UnitIndex {
	u, known := g.indexes[name]
	if !known {
		if g.indexes == nil {
			g.indexes = map[string]UnitIndex{}
		}
		u = UnitIndex(len(g.members))
		g.indexes[name] = u
		g.members = append(g.members, member{name, role})
	}
	return u
}

// Handovers adds up over many cases what units do with the work that comes to them.
// Whoever feeds it knows the procedure: which handovers pass a case on or back,
// and which visits saw any work. Its memory is bounded by the units and the pairs
// of them that occur. The zero value is ready; it is not for two goroutines at
// once.
type Handovers struct {
	// Network has all handovers, Passed those that passed a case on or back.
	Network   Network
	Deflected Network

	walk   Walk
	units  []unitCounter // by unit
	cases  int
	worked bool // in the present visit
}

// unitCounter is a Desk while it is counted.
type unitCounter struct {
	UnitStats
	lastCase, lastPingPongCase int // the latest case that was here; that was thrown to and fro here
}

// UnitStats is what a unit did with the cases that came to it. Every share has its
// denominator beside it: rank none below a caseload that means something.
type UnitStats struct {
	Unit  UnitIndex
	Cases int // that were here
	// Handovers is how many visits ended by a handover, Idle how many of them
	// without any work: the pass-through ratio is Idle / Handed.
	Handovers int
	Idle      int
	// PingPongCases is how many of the cases were thrown A-B-A with the unit in it: the
	// ping-pong share is Swung / Cases.
	PingPongCases int
	// Returned counts the windows A-B-A in which the unit was B, who returned the
	// case; End those in which it was A, who had sent it and got it back. A log
	// cannot say which of them was wrong.
	Returned int
	GotBack  int
}

// Begin starts a new case.
func (s *Handovers) Begin() {
	s.cases++
	s.walk.Begin()
}

// Enter tells that a unit holds the case, and whether it was passed there, on or
// back; else the procedure brought it.
func (s *Handovers) Enter(u UnitIndex, passed bool) {
	step, begun := s.walk.Enter(u)
	if !begun {
		return
	}
	for int(u) >= len(s.units) {
		s.units = append(s.units, unitCounter{UnitStats: UnitStats{Unit: UnitIndex(len(s.units))}})
	}
	if here := &s.units[u]; here.lastCase != s.cases {
		here.lastCase = s.cases
		here.Cases++
	}
	if step.Handover {
		s.countHandover(step, u, passed)
	}
	s.worked = false
}

// countHandover counts a handover.
func (s *Handovers) countHandover(step Visit, to UnitIndex, passed bool) {
	from := &s.units[step.From]
	from.Handovers++
	if !s.worked {
		from.Idle++
	}
	s.Network.Add(step.From, to)
	if !passed {
		return
	}
	s.Deflected.Add(step.From, to)
	if step.PingPong {
		from.Returned++
		s.units[to].GotBack++
		s.countPingPongCase(from)
		s.countPingPongCase(&s.units[to])
	}
}

// countPingPongCase counts the case, once, among those that were thrown to and fro at a desk.
func (s *Handovers) countPingPongCase(d *unitCounter) {
	if d.lastPingPongCase != s.cases {
		d.lastPingPongCase = s.cases
		d.PingPongCases++
	}
}

// Work tells that something was done in the present visit.
func (s *Handovers) Work() { s.worked = true }

// Stats are all units that had a case, by their numbers.
func (s *Handovers) Stats() []UnitStats {
	var list []UnitStats
	for i := range s.units {
		if s.units[i].Cases > 0 {
			list = append(list, s.units[i].UnitStats)
		}
	}
	return list
}
