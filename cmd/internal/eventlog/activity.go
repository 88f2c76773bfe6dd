package eventlog

import "slices"

// startsActivity reports whether the event is the start of an activity that a later event may complete.
func (m *timedEvent) startsActivity() bool { return m.isStart || m.is("start") }

func hasStarts(events []timedEvent) bool {
	return slices.ContainsFunc(events, func(event timedEvent) bool { return event.startsActivity() })
}

// An occurrence is one performance of an activity, given as the positions of its first and last event in the case.
type occurrence struct{ first, last int }

// occurrences groups the events of a case into occurrences, in the order in which they begin. A completion ends the
// earliest open start that has the same key, and a suspension or resumption belongs to that start too. Any other
// event is an occurrence by itself.
func occurrences[K comparable](events []timedEvent, key func(position int) K) []occurrence {
	list := make([]occurrence, 0, len(events))
	open := map[K][]int{} // indexes into list
	for i := range events {
		event := &events[i]
		k := key(i)
		started := open[k]

		switch {
		case event.startsActivity():
			open[k] = append(started, len(list))
			list = append(list, occurrence{i, i})
		case len(started) > 0 && (event.is("complete") || event.isEnd):
			list[started[0]].last = i
			open[k] = started[1:]
		case len(started) > 0 && (event.is("suspend") || event.is("resume")):
			list[started[0]].last = i
		default:
			list = append(list, occurrence{i, i})
		}
	}
	return list
}

// oncePerOccurrence returns the last event of each occurrence, in the order of events.
func oncePerOccurrence(events []timedEvent) []timedEvent {
	if !hasStarts(events) {
		return events
	}
	list := occurrences(events, func(i int) string { return events[i].activity })
	slices.SortFunc(list, func(a, b occurrence) int { return a.last - b.last })

	kept := make([]timedEvent, len(list))
	for i, o := range list {
		kept[i] = events[o.last]
	}
	return kept
}

// arrivals reports, for each event, whether it can bring the case to the event's unit. units holds each event's unit,
// or noUnit for an event to ignore.
//
// A case arrives when an activity starts. It comes back to a unit only if another unit did a whole activity in the
// meantime. For example, Fire works on 2–4 March and again on 9 March. The case came back to Fire if Land worked on
// 5–6 March, but not if Land worked on 3–6 March, in parallel with Fire.
func arrivals(events []timedEvent, units []UnitIndex) []bool {
	type key struct {
		activity string
		unit     UnitIndex
	}
	list := occurrences(events, func(i int) key { return key{events[i].activity, units[i]} })
	list = slices.DeleteFunc(list, func(o occurrence) bool { return units[o.first] == noUnit })

	// An activity that starts at the instant when another ends follows it, whichever the log lists first.
	precedes := func(i, j int) bool {
		isTie := events[i].timed && events[j].timed && events[i].at == events[j].at
		return i < j || isTie
	}

	arrives := make([]bool, len(events))
	latest := map[UnitIndex]int{}    // the index in list of each unit's latest occurrence
	busyUntil := map[UnitIndex]int{} // the position of the event that ends each unit's work so far
	for i, current := range list {
		unit := units[current.first]
		isInBetween := func(other occurrence) bool {
			return precedes(busyUntil[unit], other.first) && precedes(other.last, current.first)
		}
		previous, hasWorked := latest[unit]
		arrives[current.first] = !hasWorked || slices.ContainsFunc(list[previous+1:i], isInBetween)

		latest[unit] = i
		busyUntil[unit] = max(busyUntil[unit], current.last)
	}
	return arrives
}
