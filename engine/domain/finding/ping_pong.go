package finding

import (
	"cmp"
	"slices"

	"github.com/motcua/motcua/engine/domain/history"
	"github.com/motcua/motcua/engine/domain/loop"
)

// pingPongs is the detector for a case that two assignees, A and B, send back and forth. The literature on ticket
// routing calls this strict ping-pong. The detector runs only on the event logs of other systems. A log does not show
// why a case was handed over, so a finding names both assignees.
//
// The level field says whether the assignees are units, or officers of one unit. The other two fields are thresholds on
// how often B sends the case back to A. Reaching either raises a finding:
//
//   - pingPongs.returns counts consecutive round trips without progress, and is reached only when A sends the case out
//     again. A value of 1 reports A-B-A-B.
//   - pingPongs.worked counts round trips even if work was done. A value of 1 reports A-B-A.
type pingPongs struct {
	level           history.Level
	returns, worked int
}

func buildPingPongs(p *params) any {
	return pingPongs{
		level:   history.Level(p.choice("level", "officer", "unit")),
		returns: p.times("returns"),
		worked:  p.times("worked"),
	}
}

// pingPong describes a series of handovers in which two assignees sent a case back and forth.
type pingPong struct {
	count   int  // the number of returns; 0 if there is no ping-pong
	first   int  // the index, among the case's successive assignees, of the one who received the first handover
	sentOut bool // whether the last handover sent the case out again, instead of returning it
}

// find adds a finding for each pair of assignees that sent the case back and forth. If the pair keeps doing so, its
// finding is updated. find does nothing unless the case comes from another system's event log.
//
// The assignees are either units or officers, according to d.level. Two officers are reported only if they belong to
// the same unit.
//
// The findings also go into s.loops, so that delays during the back-and-forth are not reported separately.
func (d pingPongs) find(s *search) {
	if !s.isObserved() {
		return
	}

	periods := chain(s.HoldingPeriods[d.level])
	exchanges := periods.exchanges()
	endingAt := make([]pingPong, len(periods))
	for end := 2; end < len(periods); end++ { // a return takes three periods, A-B-A
		last := d.pingPongAt(periods[:end+1], exchanges[end])
		endingAt[end] = last

		returner, sender := &periods[end-1], &periods[end]
		// In A-B-A, A is the sender and B the returner, so the sender normally holds the case last. Swap the two if the
		// case has been sent out again, as in A-B-A-B.
		if last.sentOut {
			returner, sender = sender, returner
		}
		isLeftToUnits := d.level == history.Officers && returner.Unit != sender.Unit
		if last.count == 0 || isLeftToUnits {
			continue
		}

		whole := exchanges[end].mergePingPongs(last, endingAt)
		s.reportOngoing(&s.Entries[periods[end].Seq-1], Finding{
			Count:    whole.count,
			Evidence: periods.evidenceOfPingPong(whole, exchanges[end]),
			From:     periods[whole.first].At,
			Parties:  []Party{party(d.level, Returned, returner), party(d.level, Sent, sender)},
		})
	}
	s.loops = append(s.loops, s.found[s.first:]...)
}

// exchange summarises how a case has gone back and forth between one pair of assignees so far.
//
// Handovers are numbered from 1 over the whole case. For example, if the case went C-A-B-A, the handovers between A and
// B are 2 and 3.
type exchange struct {
	// handovers lists the handovers between the two assignees, in either direction.
	handovers []int
	// The returns field counts the handovers that sent the case back, reversing the previous handover between the two.
	returns int
	// first is the number of the handover that began the pair's earliest round trip.
	first int
	// endsWithReturn reports whether the last handover is a return.
	endsWithReturn bool
}

// exchanges summarises how a case went back and forth between each pair of assignees. The chain c lists the successive
// assignees, and the result has the same length. Element i covers the handover from c[i-1] to c[i], and all earlier
// handovers between those two assignees. Element 0 is empty.
//
// All elements are computed in a single scan, because searching backwards from every handover would be too slow for a
// long loop.
func (c chain) exchanges() []exchange {
	var handovers []loop.Handover
	for i := 1; i < len(c); i++ {
		handover := loop.Handover{
			Seq: int64(i), From: c[i-1].Assignee, To: c[i].Assignee, SendsBack: c[i].Route.IsReturn(),
		}
		handovers = append(handovers, handover)
	}

	all := make([]exchange, len(c))
	latest := map[loop.Pair]exchange{}
	for previous, returned := range loop.Returns(handovers) {
		i := previous + 1
		pair := loop.PairOf(c[previous].Assignee, c[i].Assignee)
		current := latest[pair]

		current.endsWithReturn = returned.Number > 0
		if current.endsWithReturn {
			current.returns = returned.Number
			current.first = cmp.Or(current.first, int(returned.Reverses))
		}

		current.handovers = append(current.handovers, i)
		latest[pair] = current
		all[i] = current
	}
	return all
}

// mergePingPongs merges overlapping ping-pongs, so that they are reported as one finding. A ping-pong is a series of
// back-and-forth handovers between two assignees, and x lists all the handovers between those two.
//
// It returns the given ping-pong, extended backwards to include the earlier ones that overlap it. The slice holds the
// ping-pongs found so far, indexed by the number of their last handover.
func (x exchange) mergePingPongs(last pingPong, earlier []pingPong) pingPong {
	whole := last
	for n := len(x.handovers) - 2; n >= 0 && x.handovers[n] >= whole.first; n-- {
		if other := earlier[x.handovers[n]]; other.count > 0 {
			whole.first = min(whole.first, other.first)
			whole.count = max(whole.count, other.count)
		}
	}
	return whole
}

// evidenceOfPingPong returns the sequence numbers of the entries that a finding should cite for r, a series of
// back-and-forth handovers. The exchange x lists all the handovers between the same two assignees. The result has one
// entry for each of those handovers, from the start of r onwards.
func (c chain) evidenceOfPingPong(r pingPong, x exchange) []int64 {
	start, _ := slices.BinarySearch(x.handovers, r.first)
	handovers := x.handovers[start:]

	seqs := make([]int64, len(handovers))
	for n, i := range handovers {
		seqs[n] = c[i].HandoverSeq
	}
	return seqs
}

// pingPongAt checks whether the case has now gone back and forth between two assignees often enough to report. It
// returns that series of handovers, or the zero pingPong if neither of the detector's thresholds is reached.
//
// periods lists the case's successive assignees so far. x summarises the handovers between the last two of them.
func (d pingPongs) pingPongAt(periods chain, x exchange) pingPong {
	// The first threshold, d.returns, applies to the number of times in a row that the case is sent back without
	// progress. In such a series, every second handover sends it back.
	length := max(periods.pingPongLength(false), periods.pingPongLength(true))
	if length > 2*d.returns {
		return pingPong{count: length / 2, first: len(periods) - length, sentOut: length%2 == 1}
	}

	// The second threshold, d.worked, counts all returns, even with work in between. For units, use the history's own
	// count, which includes only direct returns (A-B-A).
	count := x.returns
	if d.level == history.Units {
		count = periods[len(periods)-1].Return
	}
	if !x.endsWithReturn || count < d.worked {
		return pingPong{}
	}
	return pingPong{count: count, first: x.first}
}

// pingPongLength counts how many of a case's latest handovers went back and forth between two assignees. The chain c
// lists the case's assignees in order. Counting runs backwards, and stops at a third assignee, or at a return after
// which the case made progress.
//
// Such handovers alternate between sending the case out and sending it back, and the first must send it out.
// endsWithReturn says whether to treat the last handover as going back. For the assignees A-B-A-B:
//
//   - false gives 3, for the whole of A-B-A-B (out, back, out);
//   - true gives 2, for B-A-B (out, back).
func (c chain) pingPongLength(endsWithReturn bool) int {
	end := len(c) - 1
	length := 0
	isReturn := endsWithReturn // whether the handover to period i is taken as a return

	for i := end; i > 0; i-- {
		involvesThirdAssignee := i < end && c[i-1].Assignee != c[i+1].Assignee
		if involvesThirdAssignee {
			break
		}
		if isReturn && c[end].ProgressSeq > c[i].Seq {
			break
		}
		length++
		isReturn = !isReturn
	}

	// A ping-pong begins by sending the case out, so drop the earliest handover if it was taken as a return.
	if !isReturn && length > 0 {
		length--
	}
	return length
}
