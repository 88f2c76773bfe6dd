package finding

import "github.com/motcua/motcua/engine/internal/history"

// Traffic describes how a district's cases move between officers, units and divisions.
// Its memory is bounded by the members and pairs that occur. The zero value is ready to
// use.
//
//	var t finding.Traffic
//	for _, h := range histories {
//		t.Add(h)
//	}
//	for _, u := range t.Units.Stats() {
//		fmt.Println(t.Units.Name(u.Unit), u.PingPongCases, "of", u.Cases)
//	}
type Traffic struct{ Officers, Units, Divisions LevelTraffic }

// Add counts the handovers of a case.
func (t *Traffic) Add(h *History) {
	t.Officers.addCase(h, history.Officers)
	t.Units.addCase(h, history.Units)
	t.Divisions.addCase(h, history.Divisions)
}

// addCase counts the handovers of a case at one level.
func (g *LevelTraffic) addCase(h *History, level history.Level) {
	g.Begin()

	periods := chain(h.HoldingPeriods[level])
	for i := range periods {
		// Another office is no peer of this district's units and officers. Who had the case before it did not hand the
		// case to whoever has it next, so the sequence begins again.
		if periods[i].IsAtOffice() {
			g.walk.Break()
			continue
		}
		// This is about the previous holder, whose handover Enter counts as idle unless it has been told of work.
		// Opening a case is work, even if the case made no further progress there.
		if i > 0 && (periods[i-1].Seq == openingSeq || !periods.isIdle(i-1)) {
			g.Work()
		}

		period := &periods[i]
		role := h.Entries[period.Seq-1].Holder.Role
		g.Enter(g.index(period.Holder, role), period.Route.IsDeflection())
	}
}

// LevelTraffic holds the handovers of one level and the names behind its unit indexes. A
// visit is idle if the case made no progress in it.
type LevelTraffic struct {
	Handovers
	members []member
	indexes map[string]UnitIndex
}

type member struct{ name, role string }

// Name returns the id of a member.
func (g *LevelTraffic) Name(u UnitIndex) string { return g.members[u].name }

// Role returns the role in which a member first held a case, which defines its peers.
func (g *LevelTraffic) Role(u UnitIndex) string { return g.members[u].role }

// index returns the index of a member, adding the member if it is new.
func (g *LevelTraffic) index(name, role string) UnitIndex {
	if index, known := g.indexes[name]; known {
		return index
	}

	if g.indexes == nil {
		g.indexes = map[string]UnitIndex{}
	}
	index := UnitIndex(len(g.members))
	g.indexes[name] = index
	g.members = append(g.members, member{name, role})
	return index
}

// Handovers sums up, over many cases, what units do with the work that reaches them. The
// caller knows the procedure and says which handovers are deflections and which visits
// saw work. Memory is bounded by the units and pairs that occur. The zero value is ready
// to use; it is not safe for concurrent use.
type Handovers struct {
	// Network has all handovers, Deflected those that passed a case on or back.
	Network   Network
	Deflected Network

	walk   Walk
	units  []unitCounter // by UnitIndex
	cases  int
	worked bool // in the current visit
}

// unitCounter is a UnitStats with the state that counts each case only once.
type unitCounter struct {
	UnitStats
	lastCase, lastPingPongCase int // the latest case counted in Cases, and in PingPongCases
}

// UnitStats describes what a unit did with the cases that reached it. Every share comes
// with its denominator, so that callers can avoid ranking units with few cases.
type UnitStats struct {
	Unit  UnitIndex
	Cases int // that it held
	// Handovers counts the visits that ended with a handover, Idle those of them without any
	// work. The pass-through ratio is Idle / Handovers.
	Handovers int
	Idle      int
	// PingPongCases counts the cases with an A-B-A that involves the unit. The ping-pong
	// share is PingPongCases / Cases.
	PingPongCases int
	// Returned counts the A-B-A windows in which the unit was B, GotBack those in which it
	// was A. A log cannot say which of the two was wrong.
	Returned int
	GotBack  int
}

// Begin starts a new case.
func (s *Handovers) Begin() {
	s.cases++
	s.walk.Begin()
}

// Enter records that a unit holds the case, and whether the case was deflected to it
// rather than brought by the procedure.
func (s *Handovers) Enter(u UnitIndex, deflected bool) {
	visit, begun := s.walk.Enter(u)
	if !begun {
		return
	}

	for int(u) >= len(s.units) {
		s.units = append(s.units, unitCounter{UnitStats: UnitStats{Unit: UnitIndex(len(s.units))}})
	}
	if counter := &s.units[u]; counter.lastCase != s.cases {
		counter.lastCase = s.cases
		counter.Cases++
	}

	if visit.Handover {
		s.countHandover(visit, u, deflected)
	}
	s.worked = false
}

// countHandover counts the handover that began a visit to a unit.
func (s *Handovers) countHandover(visit Visit, to UnitIndex, deflected bool) {
	sender, receiver := &s.units[visit.From], &s.units[to]
	sender.Handovers++
	if !s.worked {
		sender.Idle++
	}
	s.Network.Add(visit.From, to)

	// Only a deflection counts as ping-pong, because the procedure itself may prescribe an A-B-A.
	if !deflected {
		return
	}
	s.Deflected.Add(visit.From, to)

	if visit.PingPong {
		sender.Returned++
		receiver.GotBack++
		s.countPingPongCase(sender)
		s.countPingPongCase(receiver)
	}
}

// countPingPongCase counts the current case for a unit, at most once.
func (s *Handovers) countPingPongCase(counter *unitCounter) {
	if counter.lastPingPongCase != s.cases {
		counter.lastPingPongCase = s.cases
		counter.PingPongCases++
	}
}

// Work records that work was done in the current visit.
func (s *Handovers) Work() { s.worked = true }

// Stats returns the statistics of all units that held a case, sorted by index.
func (s *Handovers) Stats() []UnitStats {
	var list []UnitStats
	for i := range s.units {
		if s.units[i].Cases > 0 {
			list = append(list, s.units[i].UnitStats)
		}
	}
	return list
}
