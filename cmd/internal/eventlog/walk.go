package eventlog

// UnitIndex identifies a unit in a [Walk]. Number the units from 0 without gaps, because a Walk's memory grows with the
// highest index.
type UnitIndex int32

// UnitVisit describes a case's arrival at a unit, as returned by [Walk.Enter]. The stay that follows is called a
// visit. The fields take account only of visits since the case began, or since the last [Walk.Break].
type UnitVisit struct {
	Number   int  // the position of this visit, from 1
	Handover bool // the case came from another unit, which is given in From
	From     UnitIndex
	// the number of visits since the case was last in this unit, such as 2 for A-B-A; 0 if it was not there before
	Distance int
	PingPong bool // the case came straight back to this unit, as in A-B-A
	Disjoint bool // a ping-pong that counts as new; in A-B-A-B, B-A-B does not, because it reuses a handover of A-B-A
	// how long the case has been alternating between two units, in visits: 1 for A, 2 for A-B, 3 for A-B-A, and so on
	Alternation int
}

// WalkStats summarises how one case passed between units. A visit is one stay in a unit, and a handover is a change of
// unit. A ping-pong is a case going to another unit and straight back. For example, the route A-B-A-B-A has 5 visits, 4
// handovers, 3 returns and 3 ping-pongs.
type WalkStats struct {
	Visits    int
	Handovers int
	Units     int // the number of distinct units
	Returns   int // visits to a unit that had the case before
	PingPongs int // occurrences of the pattern A-B-A, including overlapping ones
	Disjoint  int // ping-pongs counted so that no two share a handover: 2 for A-B-A-B-A
	// the longest run of visits that alternate between two units: 1 for A, 2 for A-B, 3 for A-B-A
	LongestAlternation int
	// the most visits that a case took to come back to a unit, such as 3 for A-B-C-A; 0 if it never did
	MaxDistance int
}

// Walk follows a case from unit to unit, and counts how often the case goes back. Call Begin for each case, Enter for
// each event that names a unit, and then Stats. A Walk ignores times and procedures.
//
// The terms come from the research literature on ticket routing:
//
//   - A visit is a run of consecutive events in the same unit.
//   - A handover is a change from one unit to another.
//   - A return is a visit to a unit that had the case before. Its distance is counted in visits: 2 for A-B-A, and 3 for
//     A-B-C-A.
//   - A ping-pong is a return with distance 2. Ping-pongs can overlap, so A-B-A-B has two.
//
// Memory use depends only on the number of units. The zero value is ready to use. A Walk is not safe for concurrent
// use.
type Walk struct {
	stats WalkStats
	// These counters are reset by [Walk.Begin] and [Walk.Break]:
	//
	//   - visits is the number of visits since the reset.
	//   - alternation is how many of the latest visits alternate between two units.
	//   - lastDisjoint is the visit that ended the last ping-pong counted in WalkStats.Disjoint.
	visits, alternation, lastDisjoint int
	current                           UnitIndex
	// seen holds the number of each unit's latest visit. These numbers run on across all cases, so that Begin does not
	// have to clear the slice.
	seen []int64
	// total counts the visits of all cases. Begin saves that count in caseStart. Both Begin and Break save it in
	// sequenceStart.
	total, caseStart, sequenceStart int64
}

// Begin resets the statistics for a new case.
func (w *Walk) Begin() {
	w.stats = WalkStats{}
	w.caseStart = w.total
	w.Break()
}

// Break makes the Walk forget where the case has been, but keeps the case's statistics. The next visit is not counted
// as a handover, and no later visit counts as a return to a visit before the break. Use Break where the case's route is
// unknown, such as at an event without a unit.
func (w *Walk) Break() {
	w.visits = 0
	w.alternation = 0
	w.lastDisjoint = 0
	w.sequenceStart = w.total
}

// Enter records that the case is now in the given unit. If the case has just arrived there, Enter updates the
// statistics, and returns a description of the new visit and true. If the case was already in that unit, Enter changes
// nothing and returns false.
func (w *Walk) Enter(u UnitIndex) (UnitVisit, bool) {
	// Check w.visits too, because w.current is stale after Begin or Break.
	if w.visits > 0 && w.current == u {
		return UnitVisit{}, false
	}

	for int(u) >= len(w.seen) {
		w.seen = append(w.seen, 0)
	}
	previous := w.seen[u]
	w.total++
	w.seen[u] = w.total

	isNewInCase := previous <= w.caseStart
	if isNewInCase {
		w.stats.Units++
	}

	previousInSequence := int(max(previous-w.sequenceStart, 0))
	visit := w.visit(u, previousInSequence)
	w.stats.add(visit)
	return visit, true
}

// visit records that the case has arrived at a unit, and works out whether this is a handover, a return or a ping-pong
// (A-B-A).
//
// Visits are numbered from 1, and each call of [Walk.Begin] or [Walk.Break] restarts the numbering. previous is the
// number of the case's previous visit to the same unit, or 0 if there was none.
func (w *Walk) visit(u UnitIndex, previous int) UnitVisit {
	w.visits++
	visit := UnitVisit{Number: w.visits, Handover: w.visits > 1}
	if visit.Handover {
		visit.From = w.current
	}
	if previous > 0 {
		visit.Distance = w.visits - previous
	}
	w.current = u

	// Track how long the case has been alternating between two units. For example, after A-B-A the length is 3. A visit
	// to B makes it 4, but a visit to C resets it to 2, for A-C.
	visit.PingPong = visit.Distance == 2
	if visit.PingPong {
		w.alternation++
	} else {
		w.alternation = min(w.visits, 2)
	}
	visit.Alternation = w.alternation

	visit.Disjoint = visit.PingPong && previous >= w.lastDisjoint
	if visit.Disjoint {
		w.lastDisjoint = w.visits
	}
	return visit
}

func (s *WalkStats) add(visit UnitVisit) {
	s.Visits++
	if visit.Handover {
		s.Handovers++
	}
	if visit.Distance > 0 {
		s.Returns++
	}
	if visit.PingPong {
		s.PingPongs++
	}
	if visit.Disjoint {
		s.Disjoint++
	}

	s.LongestAlternation = max(s.LongestAlternation, visit.Alternation)
	s.MaxDistance = max(s.MaxDistance, visit.Distance)
}

// Stats returns the statistics of the current case so far. They cover the whole case, including the visits before any
// [Walk.Break].
func (w *Walk) Stats() WalkStats { return w.stats }
