package finding

import (
	"slices"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/history"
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
	for _, l := range d.levels {
		list = append(list, d.comebacks(s, l)...)
		if l != history.Divisions {
			list = append(list, d.rallies(s, l)...)
		}
	}
	s.reportEpisodes(slices.Concat(list, d.cycles(s), s.blockedReturns()))
}

var backAndForth = i18n.T("{returner} and {sender} passed the case back and forth: {count} returns since {from}, taking {lost} of working time")

// comebacks finds a party to which the case is deflected repeatedly, by anybody. A unit that only gets back what it
// pushed up is left to passedOn, which does not name the higher unit.
func (d pingPong) comebacks(s *search, l history.Level) []evidence {
	if d.returns == 0 || !s.showsProgress() {
		return nil
	}
	return s.eachHandover(l, func(h chain, _ bool) (f Finding, found bool) {
		returns := h.idleReturns(l)
		isDeflected := slices.ContainsFunc(returns, func(i int) bool { return !s.undoesPushUp(h, i) })
		if len(returns) < d.returns || !isDeflected {
			return f, false
		}
		if l == history.Divisions && !h.changesUnits(returns) {
			return f, false
		}
		return h.cameBack(l, returns), true
	})
}

// idleReturns returns the holds with which the case came back to its last holder since it last made progress, in
// order. There are none unless the last hold is one of them.
func (h chain) idleReturns(l history.Level) (returns []int) {
	end := len(h) - 1
	for i := end; i > 0 && h[end].ProgressSeq <= h[i-1].Seq; i-- {
		isReturn := h[i].Holder == h[end].Holder && h[i].Route.IsDeflection() && h[:i].has(h[i].Holder)
		if isReturn && (l != history.Officers || h[i-1].Unit == h[i].Unit) {
			returns = append(returns, i)
		} else if i == end {
			return nil
		}
	}
	slices.Reverse(returns)
	return returns
}

// changesUnits reports whether some holds of a division began in different units.
func (h chain) changesUnits(holds []int) bool {
	return slices.ContainsFunc(holds, func(i int) bool { return h[i].Unit != h[holds[0]].Unit })
}

// cameBack builds the finding of the returns to the last holder. A hub that tried another unit each time is not
// responsible.
func (h chain) cameBack(l history.Level, returns []int) Finding {
	end := len(h) - 1
	first := returns[0] - 1
	f := Finding{Condition: backAndForth, Count: len(returns), From: h[first].At, Cites: h.cites(first)}
	part := Routed
	for n, i := range returns {
		returner := party(l, Returned, &h[i-1])
		if !slices.Contains(f.Parties, returner) {
			f.Parties = append(f.Parties, returner)
		}
		isRetry := n > 0 && h[returns[n-1]-1].Holder == h[i-1].Holder
		if isRetry || i < end && !h.isHub(i, false) {
			part = Sent
		}
	}
	if part == Routed {
		f.Condition = i18n.T("{returner} each sent the case back to {hub} with no work recorded, taking {lost} of working time since {from}")
	}
	f.Parties = append(f.Parties, party(l, part, &h[end]))
	return f
}

// blockedReturns finds the returns that the loop policy refused. Each entry names the two units and the earlier returns.
func (s *search) blockedReturns() (list []evidence) {
	for e := range s.reportable() {
		if e.Kind != casefile.RefusedByPolicy {
			continue
		}
		f := Finding{
			Condition: i18n.T("{returner} tried to return the case to {sender} again, but the procedure blocked it (earlier returns: {count})"),
			Seq:       e.Seq,
			Count:     len(e.Entry.Cites),
			Cites:     slices.Clone(e.Entry.Cites),
			From:      e.EffectiveAt(),
			Parties:   []Party{{Part: Returned, Unit: e.Handover.From}, {Part: Sent, Unit: e.Handover.To}},
		}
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
func (d pingPong) rallies(s *search, l history.Level) []evidence {
	var rallies [2][]rally // by handover: without and with designed rounds
	return s.eachHandover(l, func(h chain, all bool) (f Finding, found bool) {
		last := d.rallyAt(l, h, all)
		if last.count == 0 {
			return f, false
		}
		known, end := &rallies[0], len(h)-1
		if all {
			known = &rallies[1]
		}
		for len(*known) < end {
			*known = append(*known, d.rallyAt(l, h[:len(*known)+1], all))
		}
		returner, sender := &h[end-1], &h[end]
		if last.sentOut {
			returner, sender = sender, returner
		}
		if l == history.Officers && returner.Unit != sender.Unit {
			return f, false
		}
		// Merge with earlier rallies of the same two holders that overlap this one.
		first := last.first
		for i := end - 1; i >= first; i-- {
			if before := (*known)[i]; before.count > 0 && h.isBetweenLastTwo(i) {
				first = min(first, before.first)
				last.count = max(last.count, before.count)
			}
		}
		f = Finding{Condition: backAndForth, Count: last.count, From: h[first].At, Parties: []Party{party(l, Returned, returner), party(l, Sent, sender)}}
		for i := first; i < end; i++ {
			if h.isBetweenLastTwo(i) {
				f.Cites = append(f.Cites, h[i].HandoverSeq)
			}
		}
		f.Cites = append(f.Cites, h[end].HandoverSeq)
		return f, true
	})
}

// rallyAt returns the rally that the last handover of a chain proves.
func (d pingPong) rallyAt(l history.Level, h chain, all bool) rally {
	if len(h) < 3 || d.returns+d.worked == 0 {
		return rally{}
	}
	if n := max(h.rallyLength(false, all), h.rallyLength(true, all)); d.returns > 0 && n > 2*d.returns {
		return rally{n / 2, len(h) - n, n%2 == 1}
	}
	count, first := h.countReturns()
	if l == history.Units {
		count = h[len(h)-1].Return
	}
	if first == 0 || d.worked == 0 || count < d.worked {
		return rally{}
	}
	return rally{count, first, false}
}

// rallyLength counts the consecutive handovers between the last two holders, back from
// the end, with no progress since the first return. back says whether to take the last
// handover as a return; a forward may be either. If all is set, every round counts.
func (h chain) rallyLength(back, all bool) (n int) {
	end := len(h) - 1
	for i := end; i > 0; i-- {
		if i < end && h[i-1].Holder != h[i+1].Holder ||
			back && !all && (!h[i].Route.IsDeflection() || h[end].ProgressSeq > h[i].Seq) {
			break
		}
		n++
		back = !back
	}
	if !back && n > 0 {
		n-- // a rally begins with a return, not with sending out
	}
	return n
}

// countReturns returns the number of the return that ends the chain, or 0 if it does not
// end with one. A return is a move marked sends_back between two holders whose previous
// handover went the other way. first is the index of the holding period from which the first
// return came.
func (h chain) countReturns() (n, first int) {
	if !h[len(h)-1].Route.IsReturn() {
		return 0, 0
	}
	last := 0 // the latest handover between the two
	for i := 1; i < len(h); i++ {
		if !h.isBetweenLastTwo(i) {
			continue
		}
		back := last > 0 && h[last].Holder == h[i-1].Holder && h[i].Route.IsReturn()
		if back {
			if n++; n == 1 {
				first = last
			}
		} else if i == len(h)-1 {
			return 0, 0
		}
		last = i
	}
	return n, first
}

// isBetweenLastTwo reports whether the handover that began hold i was between the
// chain's last two holders, in either direction.
func (h chain) isBetweenLastTwo(i int) bool {
	if i == 0 {
		return false
	}
	a, b := h[len(h)-2].Holder, h[len(h)-1].Holder
	return h[i-1].Holder == a && h[i].Holder == b || h[i-1].Holder == b && h[i].Holder == a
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
	return s.eachHandover(history.Units, func(h chain, all bool) (f Finding, found bool) {
		passed, k := d.cycleAt(h, all)
		if k == 0 {
			return f, false
		}
		first := passed[len(passed)-1]
		f = Finding{Count: (len(passed) - 1) / k, From: h[first].At, Cites: h.cites(first + 1)}
		f.Condition = i18n.T("The case went round between {sender}[, through {hub},] and came back unresolved, from {from} to {to}, taking {lost} of working time")
		if !h.isIdle(first) {
			f.From = h[first+1].At
		}
		var hubs []Party
		for at := k; at > 0; at-- { // earlier turns have the same units
			i := passed[at]
			f.Parties = append(f.Parties, Party{Part: Sent, Unit: h[i].Holder})
			if hub := (Party{Part: Routed, Unit: h[i+1].Holder}); passed[at-1] > i+1 && !slices.Contains(hubs, hub) {
				hubs = append(hubs, hub)
			}
		}
		f.Parties = append(rotateToFirst(f.Parties), hubs...)
		return f, true
	})
}

// cycleAt returns the passers that form a cycle of k different units. k is 0 if there is
// no cycle with enough turns.
func (d pingPong) cycleAt(h chain, all bool) (passed []int, k int) {
	if len(h) < 4 {
		return nil, 0
	}
	passed = h.passers(all)
	k, closed := h.findCycle(passed, all)
	if closed == 0 || (closed-1)/k+1 < d.turns {
		return nil, 0
	}
	return passed[:closed+k], k
}

// passers returns the index of the last holder and then, going backwards, those of the
// holders who passed the case on, directly or through a hub.
func (h chain) passers(all bool) []int {
	i := len(h) - 1
	list := []int{i}
	for i > 0 {
		switch {
		case h.isHub(i-1, all):
			i -= 2
		case all || h[i].Route.IsDeflection():
			i--
		default:
			return list
		}
		list = append(list, i)
	}
	return list
}

// isHub reports whether holder i got the case back and sent it out again as the
// procedure prescribes.
func (h chain) isHub(i int, all bool) bool {
	return i > 0 && !all && h[i].Route == history.SentBack && !h[i+1].Route.IsDetour()
}

// findCycle returns k, the number of different units after which the last holder recurs,
// and how many consecutive handovers have closed such a cycle (0 for none).
func (h chain) findCycle(passed []int, all bool) (k, closed int) {
	who := func(i int) string { return h[passed[i]].Holder }
	end, last := passed[0], len(passed)-1
	for k = 1; k <= last && who(k) != who(0); k++ {
		for i := 1; i < k; i++ {
			if who(i) == who(k) {
				return 0, 0 // it contains a smaller cycle
			}
		}
	}
	if k > last || end-passed[k] < 3 {
		return 0, 0
	}
	for closed+k <= last && who(closed) == who(closed+k) && (all || h[end].ProgressSeq <= h[passed[closed+k]+1].Seq) {
		closed++
	}
	return k, closed
}

// rotateToFirst rotates a cycle of parties so that the alphabetically first unit leads.
func rotateToFirst(p []Party) []Party {
	first := 0
	for i := range p {
		if p[i].Unit < p[first].Unit {
			first = i
		}
	}
	return slices.Concat(p[first:], p[:first])
}
