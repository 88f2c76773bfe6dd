package finding_test

import (
	"fmt"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/casefile"
)

// naive answers every question by rereading a task's journal from its first entry,
// straight from the definitions, without a history, a procedure or state. It has its own
// copy of what the procedure's events mean.
type naive struct {
	calendar *calendar.Calendar
	entries  []casefile.Entry // until now
	visits   []int            // entries that gave the case to another unit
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
func (h naive) at(v int) time.Time { return h.entries[h.visits[v]].At }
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

// quick reports whether an ended visit took less than a working hour.
func (h naive) quick(v int) bool { return h.calendar.Between(h.at(v), h.at(v+1)) < time.Hour }

// found returns the findings that the last entry proves, as "indicator cites count".
func (h naive) found() (found []string) {
	last := len(h.visits) - 1
	add := func(indicator string, count int, visits ...int) {
		if count > 0 {
			found = append(found, fmt.Sprint(indicator, " ", h.seqs(visits...), " ", count))
		}
	}
	if e := h.entries[len(h.entries)-1]; e.Outcome != "" {
		for first := last; first >= 0; first-- { // the last time that it went round for nothing
			for end := last; end >= first; end-- {
				passed := slices.DeleteFunc(between(first, end), func(v int) bool { return !h.dodged(v) })
				threw := slices.ContainsFunc(passed, func(v int) bool { return h.unit(v-1) == h.unit(end) })
				if len(passed) >= 2 && !threw && !h.fresh(first, end) && (first == 0 || h.fresh(first-1, first)) && (end == last || h.fresh(end, end+1)) {
					return []string{fmt.Sprint("loop-broken ", h.seqs(passed...), ",", e.Seq, " ", len(passed))}
				}
			}
		}
		return nil
	}
	if last < 1 || h.visits[last] != len(h.entries)-1 {
		return nil
	}
	n, visits := h.hotPotato(last)
	add("hot-potato", n, visits...)
	n, visits = h.returnedUnread(last)
	add("return-to-sender", n, visits...)
	n, visits = h.pushedAcross(last)
	add("push-across", n, visits...)
	n, visits = h.pushedUp(last)
	add("push-up", n, visits...)
	n, visits = h.cycle(last)
	add("cycle", n, visits...)
	n, visits = h.pingPong(last)
	add("ping-pong", n, visits...)
	slices.Sort(found)
	return found
}

// atLeast returns n if it has reached the threshold, and otherwise 0.
func atLeast(n, threshold int) int {
	if n < threshold {
		return 0
	}
	return n
}

func between(from, to int) (list []int) {
	for i := from; i <= to; i++ {
		list = append(list, i)
	}
	return list
}

func (h naive) hotPotato(last int) (int, []int) {
	if n := h.row(last); n > h.row(last-1) {
		return atLeast(n, 3), between(last-n+1, last)
	}
	return 0, nil
}

func (h naive) row(last int) int {
	v := last
	for v > 0 && h.dodged(v) && h.quick(v-1) && !h.fresh(v-1, v) {
		seen := false
		for w := v; w < last; w++ {
			seen = seen || h.unit(w) == h.unit(v-1)
		}
		if seen {
			break
		}
		v--
	}
	return last - v
}

func (h naive) returnedUnread(last int) (int, []int) {
	var back []int
	for v := 2; v <= last; v++ {
		if h.unit(v) == h.unit(v-2) && h.unit(v-1) == h.unit(last-1) && h.dodged(v) && h.quick(v-1) && !h.fresh(v-1, v) {
			back = append(back, v)
		}
	}
	if len(back) == 0 || back[len(back)-1] != last {
		return 0, nil
	}
	return atLeast(len(back), 2), back
}

func (h naive) pushedAcross(last int) (int, []int) {
	if !h.dodged(last) || h.fresh(last-1, last) {
		return 0, nil
	}
	v := last
	for v > 1 && h.event(v-1) == "forward" && h.level(v-1) == h.level(v-2) && !h.fresh(v-2, v-1) {
		v--
	}
	if v == last {
		return 0, nil
	}
	return atLeast(last-v+1, 2), between(v, last)
}

func (h naive) pushedUp(last int) (int, []int) {
	if h.level(last) != "province" || h.level(last-1) != "commune" {
		return 0, nil
	}
	asked := []int{last}
	for v := last - 2; v > 0 && !h.fresh(v+1, last); v-- {
		if h.unit(v) != h.unit(last) {
			continue
		}
		if !h.dodged(v + 1) {
			break
		}
		asked = append([]int{v}, asked...)
	}
	if len(asked) == 1 && (h.event(last) != "forward" || h.fresh(last-1, last)) {
		return 0, nil
	}
	return atLeast(len(asked), 1), asked
}

// cycle looks for full turns of the same units, without those that only routed.
func (h naive) cycle(last int) (int, []int) {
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
			return 0, nil
		}
		return (closed-1)/k + 1, between(to[closed-1+k-1], last)
	}
	return 0, nil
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

// pingPong returns the ping-pong of the last handover, merged with earlier ones of the
// same two units that share a handover with it.
func (h naive) pingPong(last int) (count int, visits []int) {
	if n, _ := h.thrown(last); n == 0 {
		return 0, nil
	}
	for _, v := range h.handovers(last) {
		n, proof := h.thrown(v)
		switch {
		case n == 0:
		case count > 0 && proof[0] <= visits[len(visits)-1]:
			count = max(count, n)
			visits = slices.DeleteFunc(h.handovers(last), func(w int) bool { return w > v || w < visits[0] && w < proof[0] })
		default:
			count, visits = n, proof
		}
	}
	return count, visits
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
func (h naive) thrown(last int) (int, []int) {
	for first := 1; first+4 <= last; first++ {
		if h.toAndFro(first, last) {
			return (last - first + 1) / 2, between(first, last)
		}
	}
	both, returns := h.handovers(last), []int{}
	for i, v := range both {
		if i > 0 && h.sentBack(v) && h.unit(both[i-1]) == h.unit(v-1) {
			returns = append(returns, i)
		}
	}
	if len(returns) < 3 || both[returns[len(returns)-1]] != last {
		return 0, nil
	}
	return len(returns), both[returns[0]-1:]
}
