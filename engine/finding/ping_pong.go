package finding

import (
	"cmp"
	"slices"

	"github.com/motcua/motcua/engine/internal/history"
	"github.com/motcua/motcua/engine/loop"
)

// pingPongs finds two holders in another system who throw a case back and forth (A-B-A, or strict ping-pong in the
// literature on ticket routing): the case goes out once more after "returns" returns in a row, or is returned for the
// "worked"-th time. "level" says whether the holders are units, or officers of one unit.
//
// A log shows neither why a case was handed over nor what came with it, so both holders are named.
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

// pingPong is the ping-pong that ends with one handover.
type pingPong struct {
	count   int  // the number of returns; 0 if there is no rally
	first   int  // the index of the holding period that its first handover began
	sentOut bool // the last handover sent the case out again
}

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
		if last.sentOut { // the last handover was not a return, so it is its receiver who has been returning the case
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

// exchange is what has passed between the two holders of a handover, up to and including that handover.
type exchange struct {
	// handovers are the indexes of the periods that began with a handover between the two, in either direction.
	handovers []int
	// returns counts those of them that send the case back ([history.Route.IsReturn]) and reverse the one before.
	returns int
	// first is the index of the period that began with the handover which the first return reversed.
	first int
	// endsWithReturn says whether the last of the handovers is a return.
	endsWithReturn bool
}

// exchanges returns the exchange that ends with the handover to each period. That of period 0 is empty. One pass finds
// them all, because looking back from every handover of a long loop would cost more than a whole work list.
func (c chain) exchanges() []exchange {
	var handovers []loop.Handover
	for i := 1; i < len(c); i++ {
		handover := loop.Handover{Seq: int64(i), From: c[i-1].Assignee, To: c[i].Assignee, SendsBack: c[i].Route.IsReturn()}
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

// mergePingPongs extends the rally that ends an exchange by the earlier rallies of the same two holders that overlap it.
// earlier[i] is the rally that ends with the handover to period i.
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

// evidenceOfPingPong returns the entries of the handovers of an exchange, from the start of the rally that ends it.
func (c chain) evidenceOfPingPong(r pingPong, x exchange) []int64 {
	start, _ := slices.BinarySearch(x.handovers, r.first)
	handovers := x.handovers[start:]

	seqs := make([]int64, len(handovers))
	for n, i := range handovers {
		seqs[n] = c[i].HandoverSeq
	}
	return seqs
}

// pingPongAt returns the rally that the last handover of a chain proves. x is the exchange that ends with that handover.
func (d pingPongs) pingPongAt(periods chain, x exchange) pingPong {
	// The condition "returns". Every second handover of a rally is a return.
	length := max(periods.pingPongLength(false), periods.pingPongLength(true))
	if length > 2*d.returns {
		return pingPong{count: length / 2, first: len(periods) - length, sentOut: length%2 == 1}
	}

	// The condition "worked". Between units, only a case that goes straight back is returned.
	count := x.returns
	if d.level == history.Units {
		count = periods[len(periods)-1].Return
	}
	if !x.endsWithReturn || count < d.worked {
		return pingPong{}
	}
	return pingPong{count: count, first: x.first}
}

// pingPongLength counts the consecutive handovers between the last two holders, back from the end, with no progress since
// the first return. endsWithReturn says whether to take the last handover as a return; a forward may be either.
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

	// A rally begins with sending the case out, so drop the earliest handover if it was taken as a return.
	if !isReturn && length > 0 {
		length--
	}
	return length
}
