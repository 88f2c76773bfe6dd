package finding

// UnitIndex identifies a unit in a Walk or a Network. Callers number units from 0
// without gaps, because memory grows with the highest index.
type UnitIndex int32

// Visit describes one visit within its sequence.
type Visit struct {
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
	w.stats, w.caseStart = WalkStats{}, w.total
	w.Break()
}

// Break ends the current sequence of visits: the next visit is neither a handover from
// nor a return to an earlier one. The case's statistics continue.
func (w *Walk) Break() {
	w.visits, w.alternation, w.lastDisjoint = 0, 0, 0
	w.sequenceStart = w.total
}

// Enter records that a unit holds the case. If the unit already held it, nothing changes
// and the result is false.
func (w *Walk) Enter(u UnitIndex) (Visit, bool) {
	if w.visits > 0 && w.current == u {
		return Visit{}, false
	}
	for int(u) >= len(w.seen) {
		w.seen = append(w.seen, 0)
	}
	before := w.seen[u]
	w.total++
	w.seen[u] = w.total
	if before <= w.caseStart {
		w.stats.Units++
	}
	step := w.visit(u, int(max(before-w.sequenceStart, 0)))
	w.stats.add(step)
	return step, true
}

// visit describes a visit to u, whose previous visit in this sequence had the number
// latest (0 for none). Disjoint windows are taken greedily from the left, and the last
// visit of one may open the next.
func (w *Walk) visit(u UnitIndex, latest int) Visit {
	w.visits++
	s := Visit{Number: w.visits, Handover: w.visits > 1}
	if s.Handover {
		s.From = w.current
	}
	if latest > 0 {
		s.Distance = w.visits - latest
	}
	if s.PingPong = s.Distance == 2; s.PingPong {
		w.alternation++
		if s.Disjoint = latest >= w.lastDisjoint; s.Disjoint {
			w.lastDisjoint = w.visits
		}
	} else {
		w.alternation = min(w.visits, 2)
	}
	w.current, s.Alternation = u, w.alternation
	return s
}

func (x *WalkStats) add(s Visit) {
	x.Visits++
	if s.Handover {
		x.Handovers++
	}
	if s.Distance > 0 {
		x.Returns++
	}
	if s.PingPong {
		x.PingPongs++
	}
	if s.Disjoint {
		x.Disjoint++
	}
	x.LongestAlternation = max(x.LongestAlternation, s.Alternation)
	x.MaxDistance = max(x.MaxDistance, s.Distance)
}

// Stats returns the statistics of the current case so far. Across several sequences,
// counts add up, each unit is counted once, and the two maxima are those of any
// sequence.
func (w *Walk) Stats() WalkStats { return w.stats }
