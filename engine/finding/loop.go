package finding

import (
	"slices"

	"github.com/motcua/motcua/engine/history"
)

// pingPong: two holders throw a case back and forth (strict ping-pong, A-B-A,
// in the literature on ticket routing). It is proven in two ways:
//
//   - The case goes out once more to who returned it, after `returns` returns
//     in a row and with nothing new since the first of them: both sides have
//     only passed it on.
//   - One has returned it to the other for the `worked`-th time, whatever was
//     done in between. Returns of units are counted by casefile, in the entry:
//     the loop policy reads the same number.
//
// Four eyes may well send a draft back once or twice: what comes back for
// correction (Corrected) counts for the second way only. So does a round with
// which a paper or a fact came. Releases, claims and assignments hand over
// within a unit and are design, and so are all of leave and substitutes: the
// holder stays the same.
//
// Each level speaks of what the units do not show already: officers throw a
// case inside their unit, divisions do it through changing units.
//
// It cannot know who is right: the one who refuses, or the one who sends to the
// wrong place. Nor does it see officers who act on a case that nobody claimed.
type pingPong struct {
	level           history.Level
	returns, worked int
}

// rally is what a handover proves by itself.
type rally struct {
	count   int  // of returns; 0: nothing
	first   int  // who came by the first handover of them
	sentOut bool // the last one sent the case out again
}

func (d pingPong) find(s *search) {
	var said [2][]rally // by each handover, without and with what is designed in
	s.eachHandover(d.level, func(h chain, all bool) (f Finding, found bool) {
		known := &said[0]
		if all {
			known = &said[1]
		}
		for len(*known) < len(h) {
			*known = append(*known, d.newRally(s, h[:len(*known)+1], all))
		}
		end := len(h) - 1
		last := (*known)[end]
		if last.count == 0 {
			return f, false
		}
		returner, sender := &h[end-1], &h[end]
		if last.sentOut {
			returner, sender = sender, returner
		}
		if d.level == history.Officers && returner.Unit != sender.Unit {
			return f, false
		}
		// It goes on from what was said of the two before, if that overlaps.
		first := last.first
		for i := end - 1; i >= first; i-- {
			if before := (*known)[i]; before.count > 0 && h.isBetweenLastTwo(i) {
				first, last.count = min(first, before.first), max(last.count, before.count)
			}
		}
		f = Finding{Count: last.count, From: h[first].At, Parties: []Party{party(d.level, Returned, returner), party(d.level, Sent, sender)}}
		for i := first; i < end; i++ {
			if h.isBetweenLastTwo(i) {
				f.Cites = append(f.Cites, h[i].HandoverSeq)
			}
		}
		f.Cites = append(f.Cites, h[end].HandoverSeq)
		return f, true
	})
}

// newRally is what is proven with the last handover of a line; nothing for divisions
// when the units show it.
func (d pingPong) newRally(s *search, h chain, all bool) rally {
	b := d.rallyAt(d.level, h, all)
	if b.count > 0 && d.level == history.Divisions && d.rallyAt(history.Units, s.unitsBefore(h[len(h)-1].Seq+1), all).count > 0 {
		return rally{}
	}
	return b
}

// rallyAt is what the last handover of a line proves of the two between whom it is.
func (d pingPong) rallyAt(l history.Level, h chain, all bool) rally {
	if len(h) < 3 {
		return rally{}
	}
	if n := max(h.rallyLength(false, all), h.rallyLength(true, all)); n > 2*d.returns {
		return rally{n / 2, len(h) - n, n%2 == 1}
	}
	count, first := h.countReturns()
	if l == history.Units {
		count = h[len(h)-1].Return
	}
	if first == 0 || count < d.worked {
		return rally{}
	}
	return rally{count, first, false}
}

// rallyLength is how many handovers in a row, until the last, went to and fro between two
// holders with nothing new since the first return. back: the last one is taken for
// a return. Of forwards it may as well have sent the case out. All rounds count if
// so wished.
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
		n-- // it began by being sent out
	}
	return n
}

// countReturns is the number of the return with which the line ends, 0 if it ends
// with none: a move marked sends_back between two whose last handover went the
// other way. first is who came by the handover that the first return answers.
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

// isBetweenLastTwo reports whether the i-th got the case from one of the last two
// holders, and is the other.
func (h chain) isBetweenLastTwo(i int) bool {
	if i == 0 {
		return false
	}
	a, b := h[len(h)-2].Holder, h[len(h)-1].Holder
	return h[i-1].Holder == a && h[i].Holder == b || h[i-1].Holder == b && h[i].Holder == a
}

// cycle: a case comes again to a unit that had passed it on, after others have
// passed it on in their turn, and nothing new has come to it since (a k-cycle of
// the literature, k >= 3; two units are a ping-pong).
//
// Often the units do not hand to each other but back to a hub: who assigns the
// work sends it to A, which returns it, then to B, which returns it, then to A
// again. The hub only routes, as the procedure wants: it is skipped for the
// reading and shown, and what remains is a cycle from k = 2 on.
//
// Rotations are one cycle: its units are named beginning with the first in the
// alphabet, and whichever gets the case next, the finding goes on. A loop of
// progress is design. So is a consultation: it never hands the case over.
//
// It cannot know whose the case is: only that nobody has said so.
type cycle struct{ turns int }

func (d cycle) find(s *search) {
	s.eachHandover(history.Units, func(h chain, all bool) (f Finding, found bool) {
		passed, k := d.cycleAt(h, all)
		if k == 0 {
			return f, false
		}
		first := passed[len(passed)-1]
		f = Finding{Count: (len(passed) - 1) / k, From: h[first].At, Cites: h.cites(first + 1)}
		if !h.isIdle(first) {
			f.From = h[first+1].At
		}
		var hubs []Party
		for at := k; at > 0; at-- { // before that it was the same units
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

// cycleAt are the places of the last holder and, backwards, of those who passed
// the case on in a cycle of k different units; k is 0 when there is none.
func (d cycle) cycleAt(h chain, all bool) (passed []int, k int) {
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

// passers are the places of the last holder and, backwards, of those who passed
// the case on, to the next or to a hub that routed it there.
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

// isHub reports whether the i-th holder got the case back and sent it out as the
// procedure wants.
func (h chain) isHub(i int, all bool) bool {
	return i > 0 && !all && h[i].Route == history.SentBack && !h[i+1].Route.IsDetour()
}

// findCycle is the number of different units after which the last one comes again,
// and how many handovers in a row have closed such a circle, 0 for none.
func (h chain) findCycle(passed []int, all bool) (k, closed int) {
	who := func(i int) string { return h[passed[i]].Holder }
	end, last := passed[0], len(passed)-1
	for k = 1; k <= last && who(k) != who(0); k++ {
		for i := 1; i < k; i++ {
			if who(i) == who(k) {
				return 0, 0 // a smaller circle inside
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

// rotateToFirst turns a circle of parties until the first by name stands first.
func rotateToFirst(p []Party) []Party {
	first := 0
	for i := range p {
		if p[i].Unit < p[first].Unit {
			first = i
		}
	}
	return slices.Concat(p[first:], p[:first])
}
