package eventlog

// UnitIndex identifies a unit in a Walk. Callers number units from 0 without gaps, because memory grows with the
// highest index.
type UnitIndex int32

// StateVisit describes one visit within its sequence.
type StateVisit struct {
	Number      int  // from 1
	Handover    bool // another unit, From, held the case before
	From        UnitIndex
	Distance    int  // visits since this unit's previous visit; 0 for its first, otherwise this is a return
	PingPong    bool // it closes a strict ping-pong window, A-B-A
	Disjoint    bool // that window shares no handover with the last disjoint one
	Alternation int  // the length of the alternation it ends: 1 for the first visit, 2 for a plain handover, 3 for A-B-A
}

// WalkStats sums up the visits of one case.
type WalkStats struct {
	Visits             int
	Handovers          int
	Units              int // distinct units
	Returns            int // visits to a unit that was visited before
	PingPongs          int // A-B-A windows, overlapping
	Disjoint           int // A-B-A windows, taken greedily from the left
	LongestAlternation int // 0 without a visit, 1 with one unit only, 2 with plain handovers
	MaxDistance        int // the largest distance of a return, 0 without one
}

// Walk follows the visits of one case after another. A visit is a run of consecutive
// events of one unit. Its memory is bounded by the number of units, however long the
// log.
//
// The terms are those of the literature on ticket routing and handover of work. Strict ping-pong is
// A-B-A with overlapping windows, so A-B-A-B has two. A return is any revisit, and its distance is
// counted in visits: 2 for A-B-A, 3 for a triangle. A Walk ignores time and procedures.
//
// The zero value is ready to use. It is not safe for concurrent use.
type Walk struct {
	stats WalkStats
	// Within the current sequence: the number of visits, the length of the current
	// alternation, and the visit that closed the last disjoint window.
	visits, alternation, lastDisjoint int
	current                           UnitIndex
	// seen holds the number of each unit's latest visit. Visits are numbered across all
	// cases, so that a new case has nothing to clear.
	seen                            []int64
	total, caseStart, sequenceStart int64 // visits in all, before this case, before this sequence
}

// Begin starts a new case.
func (w *Walk) Begin() {
	w.stats = WalkStats{}
	w.caseStart = w.total
	w.Break()
}

// Break ends the current sequence of visits: the next visit is neither a handover from
// nor a return to an earlier one. The case's statistics continue.
func (w *Walk) Break() {
	w.visits = 0
	w.alternation = 0
	w.lastDisjoint = 0
	w.sequenceStart = w.total
}

// Enter records that a unit holds the case. If that unit is the current holder already, nothing changes and the result
// is false.
func (w *Walk) Enter(u UnitIndex) (StateVisit, bool) {
	// Before the first visit of a sequence, w.current is left over from the previous one, or is zero.
	if w.visits > 0 && w.current == u {
		return StateVisit{}, false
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

// visit describes a visit to u, whose previous visit in this sequence had the number
// previous (0 for none). Disjoint windows are taken greedily from the left, and the last
// visit of one may open the next.
func (w *Walk) visit(u UnitIndex, previous int) StateVisit {
	w.visits++
	visit := StateVisit{Number: w.visits, Handover: w.visits > 1}
	if visit.Handover {
		visit.From = w.current
	}
	if previous > 0 {
		visit.Distance = w.visits - previous
	}
	w.current = u

	// An A-B-A continues the alternation. Any other visit begins a new one, together with the visit before it, if any.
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

func (s *WalkStats) add(visit StateVisit) {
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

// Stats returns the statistics of the current case so far. Across several sequences,
// counts add up, each unit is counted once, and the two maxima are those of any
// sequence.
func (w *Walk) Stats() WalkStats { return w.stats }
