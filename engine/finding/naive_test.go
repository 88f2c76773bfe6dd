package finding_test

import (
	"slices"

	"github.com/motcua/motcua/engine/casefile"
)

// naive answers every question by rereading a task's journal from its first entry,
// straight from the definitions, without a history, a procedure or state. It has its own
// copy of what the procedure's events mean.
type naive struct {
	entries []casefile.Entry // until now
	visits  []int            // entries that gave the case to another unit
}

// later returns the reader after one more entry.
func (h naive) later(e casefile.Entry) naive {
	h.entries = append(h.entries[:len(h.entries):len(h.entries)], e)
	if n := len(h.visits); e.Holder.Unit != "" && (n == 0 || h.unit(n-1) != e.Holder.Unit) {
		h.visits = append(h.visits[:n:n], len(h.entries)-1)
	}
	return h
}

func (h naive) unit(v int) string  { return h.entries[h.visits[v]].Holder.Unit }
func (h naive) level(v int) string { return h.entries[h.visits[v]].Holder.Level }
func (h naive) event(v int) string { return h.entries[h.visits[v]].Event }
func (h naive) seqs(visits ...int) string {
	var s []int64
	for _, v := range visits {
		s = append(s, h.entries[h.visits[v]].Seq)
	}
	return cites(s)
}

// dodged reports whether visit v began with a deflection.
func (h naive) dodged(v int) bool {
	return slices.Contains([]string{"not_ours", "redo", "answer", "forward"}, h.event(v)) && h.entries[h.visits[v]].To != "ruled"
}

func (h naive) sentBack(v int) bool {
	return h.dodged(v) && h.event(v) != "forward" || h.event(v) == "send_back"
}

// fresh reports whether the case made progress between the starts of visits v and w.
func (h naive) fresh(v, w int) bool {
	for i := h.visits[v] + 1; i <= h.visits[w]; i++ {
		e := h.entries[i]
		back := slices.Contains([]string{"not_ours", "redo", "answer", "send_back"}, e.Event)
		first := e.To != "" && !slices.ContainsFunc(h.entries[:i], func(x casefile.Entry) bool { return x.To == e.To })
		if len(e.Documents) > 0 || e.Actor == "applicant" || e.Kind == casefile.Moved && !back && (first || len(e.Data) > 0) || e.Kind == casefile.ChildEnded {
			return true
		}
	}
	return false
}

// run is a finding of the naive reader, with the visits whose first entries it cites.
type run struct {
	isLoop bool
	visits []int
}

// found returns the findings so far, as "indicator cites".
func (h naive) found() (found []string) {
	var runs []run
	for last := 1; last < len(h.visits); last++ {
		r := h.proved(last)
		if len(r.visits) == 0 {
			continue
		}
		for n := len(runs) - 1; n >= 0 && !h.fresh(slices.Max(runs[n].visits), slices.Min(r.visits)); n-- {
			r = run{r.isLoop || runs[n].isLoop, append(r.visits, runs[n].visits...)}
			runs = runs[:n]
		}
		runs = append(runs, r)
	}
	for _, r := range runs {
		indicator := "passed-on "
		if r.isLoop {
			indicator = "ping-pong "
		}
		slices.Sort(r.visits)
		found = append(found, indicator+h.seqs(slices.Compact(r.visits)...))
	}
	return found
}

// proved returns what one handover proves.
func (h naive) proved(last int) run {
	loop := slices.Concat(h.cameBack(last), h.cycle(last), h.thrown(last))
	return run{len(loop) > 0, append(loop, h.passedOn(last)...)}
}

func between(from, to int) (list []int) {
	for i := from; i <= to; i++ {
		list = append(list, i)
	}
	return list
}

// cameBack looks for two deflections to the last unit without progress.
func (h naive) cameBack(last int) []int {
	hasHeld := false
	for v := 0; v < last && h.dodged(last); v++ {
		if h.unit(v) != h.unit(last) {
			continue
		}
		if hasHeld && h.dodged(v) && !h.fresh(v-1, last) {
			counts := func(w int) bool { return h.unit(w) == h.unit(last) && h.dodged(w) && !h.sentDown(w) }
			if !slices.ContainsFunc(between(v, last), counts) {
				return nil
			}
			return between(v-1, last)
		}
		hasHeld = true
	}
	return nil
}

// pushedUp reports whether visit v began with a forward without work from a commune to the province.
func (h naive) pushedUp(v int) bool {
	return v > 0 && h.event(v) == "forward" && !h.fresh(v-1, v) && h.level(v) == "province" && h.level(v-1) == "commune"
}

// sentDown reports whether visit v undid a push to a unit that had first got the case by one.
func (h naive) sentDown(v int) bool {
	first := 0
	for h.unit(first) != h.unit(v-1) {
		first++
	}
	return h.pushedUp(first) && h.pushedUp(v-1) && h.unit(v) == h.unit(v-2)
}

// passedOn looks for a forward without work that went upwards, or was followed by deflections only.
func (h naive) passedOn(last int) []int {
	for v := 1; v <= last; v++ {
		visits := between(v, last)
		if h.event(v) != "forward" || h.fresh(v-1, last) || slices.ContainsFunc(visits, func(w int) bool { return !h.dodged(w) || h.sentDown(w) }) {
			continue
		}
		if v < last || h.pushedUp(v) {
			return visits
		}
	}
	return nil
}

// cycle looks for full turns of the same units, without those that only routed.
func (h naive) cycle(last int) []int {
	// Who passed it on, the latest first, and the visit that each began so.
	from, to := []int{}, []int{}
	for v := last; v > 0; {
		if v > 1 && h.dodged(v-1) && h.event(v-1) != "forward" && !h.dodged(v) && h.event(v) != "send_back" && h.unit(v-2) != h.unit(v) {
			v--
		} else if !h.dodged(v) {
			break
		}
		to = append(to, v)
		v--
		from = append(from, v)
	}
	for k := 2; k <= len(from); k++ {
		units := map[string]bool{}
		for _, v := range from[:k] {
			units[h.unit(v)] = true
		}
		if h.unit(from[k-1]) != h.unit(last) || len(units) < k || last-from[k-1] < 3 {
			continue
		}
		closed := 1
		for closed+k <= len(from) && h.unit(from[closed-1]) == h.unit(from[closed-1+k]) {
			closed++
		}
		for closed > 0 && h.fresh(to[closed-1+k-1], last) {
			closed--
		}
		if closed == 0 {
			return nil
		}
		return between(to[closed-1+k-1], last)
	}
	return nil
}

// toAndFro reports whether the visits from first to last began with handovers between
// the same two units, of which every second is a deflection, with no progress since the
// first of those.
func (h naive) toAndFro(first, last int) bool {
	for v := first; v <= last; v++ {
		if v > first && h.unit(v) != h.unit(v-2) || (v-first)%2 == 1 && !h.dodged(v) {
			return false
		}
	}
	return first == last || !h.fresh(first+1, last)
}

// handovers returns the handovers between the two units of the last one, in either
// direction.
func (h naive) handovers(last int) (both []int) {
	for v := 1; v <= last; v++ {
		from, to := h.unit(v-1), h.unit(v)
		if from == h.unit(last) && to == h.unit(last-1) || from == h.unit(last-1) && to == h.unit(last) {
			both = append(both, v)
		}
	}
	return both
}

// thrown returns the ping-pong that the last handover proves by itself.
func (h naive) thrown(last int) []int {
	for first := 1; first+4 <= last; first++ {
		if h.toAndFro(first, last) {
			return between(first, last)
		}
	}
	both, returns := h.handovers(last), []int{}
	for i, v := range both {
		if i > 0 && h.sentBack(v) && h.unit(both[i-1]) == h.unit(v-1) {
			returns = append(returns, i)
		}
	}
	if len(returns) < 3 || both[returns[len(returns)-1]] != last {
		return nil
	}
	return both[returns[0]-1:]
}
