package finding

// UnitIndex is the number of a unit. Whoever follows cases numbers the units met,
// from 0 up and without gaps: memory is as large as the highest number.
type UnitIndex int32

// Visit is what one visit adds to its sequence.
type Visit struct {
	Number      int  // its number, from 1
	Handover    bool // another unit held the case before: From
	From        UnitIndex
	Distance    int  // visits back to the latest visit of the same unit, 0: its first; any other is a return
	PingPong    bool // it closes a strict ping-pong: A-B-A
	Disjoint    bool // and that window shares no handover with the last disjoint one
	Alternation int  // length of the alternation it ends: 1 the first visit, 2 a plain handover, 3 A-B-A
}

// WalkStats is what the visits of one case add up to.
type WalkStats struct {
	Visits             int
	Handovers          int
	Units              int // different units
	Returns            int // visits of a unit visited before
	PingPongs          int // A-B-A, overlapping
	Disjoint           int // A-B-A, greedily from the left
	LongestAlternation int // longest alternation: 0 no visit, 1 one unit only, 2 a plain handover
	MaxDistance        int // largest distance of a return, 0 without one
}

// Walk follows the visits of one case after the other and remembers when each
// unit was visited last. The zero value is ready; it is not for two goroutines
// at once.
type Walk struct {
	stats WalkStats
	// Of the sequence: its visits so far, the unit of the present one, the length of
	// the alternation that it ends, and the visit that closed the last disjoint window.
	visits, alternation, lastDisjoint int
	current                           UnitIndex
	// seen holds for each unit the number of its latest visit, counted over all
	// cases, so that a new case has nothing to clear.
	seen                            []int64
	total, caseStart, sequenceStart int64 // visits over all cases, before this case, before this sequence
}

// Begin starts a new case.
func (w *Walk) Begin() {
	w.stats, w.caseStart = WalkStats{}, w.total
	w.Break()
}

// Break ends the sequence of visits within the case: what follows is no
// handover from what was before, and no return to it. The sum goes on.
func (w *Walk) Break() { w.visits, w.alternation, w.lastDisjoint, w.sequenceStart = 0, 0, 0, w.total }

// Enter tells that a unit holds the case. It is false, and nothing changes,
// when that unit held it already.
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

// visit reads a visit of a unit whose latest one in this sequence had that number,
// 0 for none. Windows overlap. Disjoint ones are taken greedily from the left, and
// the last visit of one may open the next.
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

// add counts a visit.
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
	x.LongestAlternation, x.MaxDistance = max(x.LongestAlternation, s.Alternation), max(x.MaxDistance, s.Distance)
}

// Stats adds up the present case so far. Over several sequences all is added but
// Units, which counts each unit once, and Longest and Farthest, which are the
// largest of any sequence.
func (w *Walk) Stats() WalkStats { return w.stats }
