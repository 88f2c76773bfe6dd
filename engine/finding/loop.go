package finding

import (
	"cmp"
	"slices"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/history"
	"github.com/motcua/motcua/engine/loop"
)

// IsLoop reports whether an indicator of a shipped framework, named by its id, detects a loop,
// in which a case returns to a unit. Forwarding alone, however frequent, is not a loop.
func IsLoop(indicator string) bool {
	return indicator == "ping-pong" || indicator == "ping-pong-officers" || indicator == "cycle"
}

// pingPong finds a case that keeps coming back to a unit, a division or an officer:
//
//   - It comes back to the same party "returns" times without progress.
//   - It goes round three or more units "turns" times without progress.
//   - One party returns it to another for the "worked"-th time, whatever was done in between, so that a token document
//     in each round does not hide a loop. Between units this is the count that the loop policy also reads.
//   - The procedure's loop policy refuses a return.
//
// A condition whose parameter is not given does not apply, and "level" restricts the parties to officers or to units.
//
// A reviewer may well send a draft back once or twice, so a correction (history.Corrected) counts only for "worked".
// Releases, claims and assignments hand over within a unit by design, and with leave and substitutes the holder stays
// the same. Officers and divisions are reported only for what the units do not show: officers throw a case within their
// unit, and divisions do so through changing units.
//
// It cannot know who is right, the one who refuses or the one who sends to the wrong
// place. Nor does it see officers who act on a case that nobody claimed.
type pingPong struct {
	levels                 []history.Level
	returns, turns, worked int // 0 if not given
}

func buildPingPong(p *params) any {
	d := pingPong{
		levels:  []history.Level{history.Officers, history.Units, history.Divisions},
		returns: optional(p, "returns", p.times),
		turns:   optional(p, "turns", p.times),
		worked:  optional(p, "worked", p.times),
	}
	if p.isGiven("level") {
		d.levels = []history.Level{history.Level(p.choice("level", "officer", "unit"))}
	}
	return d
}

func (d pingPong) find(s *search) {
	var list []evidence
	for _, level := range d.levels {
		list = append(list, d.comebacks(s, level)...)
		if level != history.Divisions {
			list = append(list, d.rallies(s, level)...)
		}
	}

	s.reportEpisodes(slices.Concat(list, d.cycles(s), s.blockedReturns()))

	// This detector runs first, so all that has been found are loops. The detectors of delay ask for them.
	s.loops = slices.DeleteFunc(slices.Clone(s.found), func(f Finding) bool { return f.Designed })
}

var backAndForth = i18n.T("{returner} and {sender} passed the case back and forth: {count} returns since {from}, taking {lost} of working time")

// comebacks finds a party to which the case is deflected repeatedly, by anybody. A unit that only gets back what it
// pushed up is left to passedOn, so that the higher unit is not blamed for sending it back.
func (d pingPong) comebacks(s *search, level history.Level) []evidence {
	// Returns count only since the last progress, which the log or the lists of another system do not show.
	if d.returns == 0 || !s.showsProgress() {
		return nil
	}

	return s.eachHandover(level, func(periods chain, _ bool) (Finding, bool) {
		returns := periods.idleReturns(level)
		isDeflected := slices.ContainsFunc(returns, func(i int) bool { return !s.undoesPushUp(periods, i) })
		if len(returns) < d.returns || !isDeflected {
			return Finding{}, false
		}

		// A case that always comes back to the same unit is reported for that unit, and not for its division.
		if level == history.Divisions && !periods.changesUnits(returns) {
			return Finding{}, false
		}
		return periods.cameBack(level, returns), true
	})
}

// idleReturns returns the indexes of the periods with which the case came back to its last holder since it last made
// progress, in order. There are none unless the last period is one of them.
func (c chain) idleReturns(level history.Level) []int {
	var returns []int
	end := len(c) - 1
	for i := end; i > 0 && c[end].ProgressSeq <= c[i-1].Seq; i-- {
		isReturn := c[i].Holder == c[end].Holder && c[i].Route.IsDeflection() && c[:i].has(c[i].Holder)
		// A return between officers of different units is reported for their units.
		belongsToLevel := level != history.Officers || c[i-1].Unit == c[i].Unit
		if isReturn && belongsToLevel {
			returns = append(returns, i)
		} else if i == end {
			return nil
		}
	}

	slices.Reverse(returns)
	return returns
}

// changesUnits reports whether the periods of a division with these indexes began in different units.
func (c chain) changesUnits(indexes []int) bool {
	return slices.ContainsFunc(indexes, func(i int) bool { return c[i].Unit != c[indexes[0]].Unit })
}

// cameBack builds the finding of the returns to the last holder. That holder is not responsible if it only acted as a
// hub: [chain.isHub] holds at each return but the last, and no two returns in a row came from the same holder.
func (c chain) cameBack(level history.Level, returns []int) Finding {
	end := len(c) - 1
	first := returns[0] - 1
	f := Finding{Condition: backAndForth, Count: len(returns), From: c[first].At, Cites: c.cites(first)}

	lastHoldersPart := Routed
	for n, i := range returns {
		returner := party(level, Returned, &c[i-1])
		if !slices.Contains(f.Parties, returner) {
			f.Parties = append(f.Parties, returner)
		}

		// A holder who tries again with the one who has just returned the case takes part in the loop.
		triedSameAgain := n > 0 && c[returns[n-1]-1].Holder == c[i-1].Holder
		// The case has not left again after the last return, so only the earlier ones show where the holder sent it.
		leftDesignedPath := i < end && !c.isHub(i, false)
		if triedSameAgain || leftDesignedPath {
			lastHoldersPart = Sent
		}
	}

	if lastHoldersPart == Routed {
		f.Condition = i18n.T("{returner} each sent the case back to {hub} with no work recorded, taking {lost} of working time since {from}")
	}
	f.Parties = append(f.Parties, party(level, lastHoldersPart, &c[end]))
	return f
}

// blockedReturns finds the returns that the loop policy refused. Each entry names the two units and the earlier
// returns.
func (s *search) blockedReturns() []evidence {
	var list []evidence
	for e := range s.reportable() {
		if e.Kind != casefile.RefusedByPolicy {
			continue
		}

		f := Finding{
			Condition: i18n.T("{returner} tried to return the case to {sender} again, but the procedure blocked it (earlier returns: {count})"),
			Seq:       e.Seq,
			Count:     len(e.Cites),
			Cites:     slices.Clone(e.Cites),
			From:      e.EffectiveAt(),
			Parties:   []Party{{Part: Returned, Unit: e.Handover.From}, {Part: Sent, Unit: e.Handover.To}},
		}
		// The loop began with the first of the earlier returns. A policy allows at least one return, so the engine's
		// refusals cite one, and the test is a precaution.
		if len(f.Cites) > 0 {
			f.From = s.Entries[f.Cites[0]-1].EffectiveAt()
		}
		list = append(list, evidence{f, history.Units})
	}
	return list
}

// rally is the ping-pong that ends with one handover.
type rally struct {
	count   int  // the number of returns; 0 if there is no rally
	first   int  // the index of the holding period that its first handover began
	sentOut bool // the last handover sent the case out again
}

// rallies finds two holders who throw a case back and forth (A-B-A, or strict ping-pong in the literature on ticket
// routing): the case goes out once more after "returns" returns in a row, or is returned for the "worked"-th time.
// Unlike comebacks, it also applies to logs, lists and designed rounds.
func (d pingPong) rallies(s *search, level history.Level) []evidence {
	// These cache the rally that ends with each handover, without and with designed rounds.
	var plainRallies, designedRallies []rally
	exchanges := chain(s.HoldingPeriods[level]).exchanges()

	return s.eachHandover(level, func(periods chain, withDesigned bool) (Finding, bool) {
		end := len(periods) - 1
		last := d.rallyAt(level, periods, exchanges[end], withDesigned)
		if last.count == 0 {
			return Finding{}, false
		}

		returner, sender := &periods[end-1], &periods[end]
		if last.sentOut { // the last handover was not a return, so it is its receiver who has been returning the case
			returner, sender = sender, returner
		}
		if level == history.Officers && returner.Unit != sender.Unit { // that is left to the level of units
			return Finding{}, false
		}

		earlier := &plainRallies
		if withDesigned {
			earlier = &designedRallies
		}
		// The cache lacks the handovers at which this function returned early or was not called, so it is filled up first.
		for i := len(*earlier); i < end; i++ {
			*earlier = append(*earlier, d.rallyAt(level, periods[:i+1], exchanges[i], withDesigned))
		}
		whole := exchanges[end].mergeRallies(last, *earlier)
		*earlier = append(*earlier, last)

		return Finding{
			Condition: backAndForth,
			Count:     whole.count,
			Cites:     periods.citesOfRally(whole, exchanges[end]),
			From:      periods[whole.first].At,
			Parties:   []Party{party(level, Returned, returner), party(level, Sent, sender)},
		}, true
	})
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
		handover := loop.Handover{Seq: int64(i), From: c[i-1].Holder, To: c[i].Holder, SendsBack: c[i].Route.IsReturn()}
		handovers = append(handovers, handover)
	}

	all := make([]exchange, len(c))
	latest := map[loop.Pair]exchange{}
	for previous, returned := range loop.Returns(handovers) {
		i := previous + 1
		pair := loop.PairOf(c[previous].Holder, c[i].Holder)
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

// mergeRallies extends the rally that ends an exchange by the earlier rallies of the same two holders that overlap it.
// earlier[i] is the rally that ends with the handover to period i.
func (x exchange) mergeRallies(last rally, earlier []rally) rally {
	whole := last
	for n := len(x.handovers) - 2; n >= 0 && x.handovers[n] >= whole.first; n-- {
		if other := earlier[x.handovers[n]]; other.count > 0 {
			whole.first = min(whole.first, other.first)
			whole.count = max(whole.count, other.count)
		}
	}
	return whole
}

// citesOfRally returns the entries of the handovers of an exchange, from the start of the rally that ends it.
func (c chain) citesOfRally(r rally, x exchange) []int64 {
	start, _ := slices.BinarySearch(x.handovers, r.first)
	handovers := x.handovers[start:]

	seqs := make([]int64, len(handovers))
	for n, i := range handovers {
		seqs[n] = c[i].HandoverSeq
	}
	return seqs
}

// rallyAt returns the rally that the last handover of a chain proves. x is the exchange that ends with that handover.
func (d pingPong) rallyAt(level history.Level, periods chain, x exchange, withDesigned bool) rally {
	// A return takes at least three periods, A-B-A. The sum is 0 if the indicator gives neither condition.
	if len(periods) < 3 || d.returns+d.worked == 0 {
		return rally{}
	}

	// The condition "returns". Every second handover of a rally is a return.
	length := max(periods.rallyLength(false, withDesigned), periods.rallyLength(true, withDesigned))
	if d.returns > 0 && length > 2*d.returns {
		return rally{count: length / 2, first: len(periods) - length, sentOut: length%2 == 1}
	}

	// The condition "worked". Between units, it uses the count that the loop policy reads.
	count := x.returns
	if level == history.Units {
		count = periods[len(periods)-1].Return
	}
	if !x.endsWithReturn || d.worked == 0 || count < d.worked {
		return rally{}
	}
	return rally{count: count, first: x.first}
}

// rallyLength counts the consecutive handovers between the last two holders, back from the end, with no progress since
// the first return. endsWithReturn says whether to take the last handover as a return; a forward may be either. With
// withDesigned, every round counts.
func (c chain) rallyLength(endsWithReturn, withDesigned bool) int {
	end := len(c) - 1
	length := 0
	isReturn := endsWithReturn // whether the handover to period i is taken as a return

	for i := end; i > 0; i-- {
		involvesThirdHolder := i < end && c[i-1].Holder != c[i+1].Holder
		if involvesThirdHolder {
			break
		}
		isIdleDeflection := c[i].Route.IsDeflection() && c[end].ProgressSeq <= c[i].Seq
		if isReturn && !withDesigned && !isIdleDeflection {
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

// cycles finds a case that comes back to a unit that had passed it on, after others have
// passed it on in turn, with no progress since (a k-cycle with k >= 3; two units are a
// rally).
//
// Units often do not hand over to each other but back to a hub: the assigner sends the
// case to A, which returns it, then to B, which returns it, then to A again. The hub
// only routes, as the procedure prescribes. It is skipped when looking for the cycle but
// named in the finding, and the remainder is a cycle from k = 2 on.
//
// All rotations are the same cycle: its units are listed from the alphabetically first,
// and the finding continues whichever of them gets the case next. A loop with progress
// is by design, and so is a consultation, which never hands the case over.
//
// It cannot know whose case it is, only that nobody has said so.
func (d pingPong) cycles(s *search) []evidence {
	if d.turns == 0 {
		return nil
	}

	return s.eachHandover(history.Units, func(periods chain, withDesigned bool) (Finding, bool) {
		passers, size := d.cycleAt(periods, withDesigned)
		if size == 0 {
			return Finding{}, false
		}

		first := passers[len(passers)-1]
		f := Finding{
			Condition: i18n.T("The case went round between {sender}[, through {hub},] and came back unresolved, from {from} to {to}, taking {lost} of working time"),
			Count:     (len(passers) - 1) / size,
			Cites:     periods.cites(first + 1),
			From:      periods[first].At,
			Parties:   periods.partiesOfCycle(passers, size),
		}
		if !periods.isIdle(first) { // the first unit worked on the case, so its time was not lost
			f.From = periods[first+1].At
		}
		return f, true
	})
}

// partiesOfCycle returns the units of a cycle of that size, followed by its hubs. It looks only at the last turn,
// because earlier turns have the same units.
func (c chain) partiesOfCycle(passers []int, size int) []Party {
	var senders, hubs []Party
	for at := size; at > 0; at-- {
		passer, nextPasser := passers[at], passers[at-1]
		senders = append(senders, Party{Part: Sent, Unit: c[passer].Holder})

		wentThroughHub := nextPasser > passer+1
		hub := Party{Part: Routed, Unit: c[passer+1].Holder}
		if wentThroughHub && !slices.Contains(hubs, hub) {
			hubs = append(hubs, hub)
		}
	}
	return append(rotateToFirst(senders), hubs...)
}

// cycleAt returns the [chain.passers] that form a cycle, and the number of different units in it. size is 0 if there is
// no cycle with enough turns.
func (d pingPong) cycleAt(periods chain, withDesigned bool) (passers []int, size int) {
	if len(periods) < 4 { // the shortest cycle is A-B-C-A
		return nil, 0
	}

	passers = periods.passers(withDesigned)
	size, closings := periods.findCycle(passers, withDesigned)
	if closings == 0 {
		return nil, 0
	}

	turns := (closings-1)/size + 1
	if turns < d.turns {
		return nil, 0
	}
	return passers[:closings+size], size
}

// passers returns the index of the last holder and then, going backwards, those of the
// holders who passed the case on, directly or through a hub.
func (c chain) passers(withDesigned bool) []int {
	i := len(c) - 1
	list := []int{i}
	for i > 0 {
		switch {
		case c.isHub(i-1, withDesigned):
			i -= 2
		case withDesigned || c[i].Route.IsDeflection():
			i--
		default:
			return list
		}
		list = append(list, i)
	}
	return list
}

// isHub reports whether holder i got the case back and sent it out again as the procedure prescribes. If designed
// rounds count, no holder is a hub.
func (c chain) isHub(i int, withDesigned bool) bool {
	return i > 0 && !withDesigned && c[i].Route == history.SentBack && !c[i+1].Route.IsDetour()
}

// findCycle returns the number of different units after which the last holder recurs among the passers, and how many
// consecutive handovers have closed such a cycle (0 for none).
func (c chain) findCycle(passers []int, withDesigned bool) (size, closings int) {
	unit := func(i int) string { return c[passers[i]].Holder }
	end := passers[0]

	for size = 1; size < len(passers) && unit(size) != unit(0); size++ {
		for i := 1; i < size; i++ {
			if unit(i) == unit(size) {
				return 0, 0 // another unit recurs first, so the way back to the last holder is no single cycle
			}
		}
	}
	if size >= len(passers) { // the last holder does not recur
		return 0, 0
	}
	// A-B-A is a rally. The handovers to and from a hub count, so two units that alternate through one do form a cycle.
	if handovers := end - passers[size]; handovers < 3 {
		return 0, 0
	}

	// Follow the cycle back for as long as it repeats, and the case has made no progress since. A loop with progress is
	// by design, so with withDesigned progress does not end it.
	for closings+size < len(passers) && unit(closings) == unit(closings+size) {
		receiver := &c[passers[closings+size]+1]
		if !withDesigned && c[end].ProgressSeq > receiver.Seq {
			break
		}
		closings++
	}
	return size, closings
}

// rotateToFirst rotates a cycle of parties so that the alphabetically first unit leads.
func rotateToFirst(parties []Party) []Party {
	first := 0
	for i := range parties {
		if parties[i].Unit < parties[first].Unit {
			first = i
		}
	}
	return slices.Concat(parties[first:], parties[:first])
}
