package eventlog

import "slices"

// startsActivity reports whether the event is the start of an activity that a later event may complete.
func (m *timedEvent) startsActivity() bool { return m.isStart || m.is("start") }

func (m *timedEvent) endsActivity() bool {
	return m.isEnd || m.is("complete") || m.is("ate_abort") || m.is("pi_abort")
}

// prepares reports whether m and next, two events of one activity, follow the order schedule, assign, start.
func (m *timedEvent) prepares(next *timedEvent) bool {
	if next.startsActivity() {
		return m.is("schedule") || m.is("assign")
	}
	return m.is("schedule") && next.is("assign")
}

// isPreparation reports whether the event only prepares an activity, and so is no part of the case's route. In a case
// without start events, an assignment is the best sign that a unit has the case, so it counts.
func (m *timedEvent) isPreparation(caseHasStarts bool) bool {
	return m.is("schedule") || (caseHasStarts && m.is("assign"))
}

func hasStarts(events []timedEvent) bool {
	return slices.ContainsFunc(events, func(event timedEvent) bool { return event.startsActivity() })
}

// An occurrence is one performance of an activity, given as the positions of its first and last event in the case.
type occurrence struct{ first, last int }

// occurrences groups the events of a case into occurrences, in the order in which they begin. A completion or an abort
// ends the earliest open start that has the same key. The events that prepare, suspend or resume an activity belong to
// its start too. Any other event is an occurrence by itself.
func occurrences[K comparable](events []timedEvent, key func(position int) K) []occurrence {
	list := make([]occurrence, 0, len(events))
	open := map[K][]int{} // indexes into list
	latest := map[K]int{} // likewise
	for i := range events {
		event := &events[i]
		k := key(i)
		started := open[k]
		isUnderWay := len(started) > 0 && !event.startsActivity()

		index, hasEarlier := latest[k]
		switch {
		case isUnderWay && event.endsActivity():
			index = started[0]
			open[k] = started[1:]
		case isUnderWay && (event.is("suspend") || event.is("resume")):
			index = started[0]
		case !hasEarlier || !events[list[index].last].prepares(event):
			index = len(list)
			latest[k] = index
			list = append(list, occurrence{first: i})
		}

		list[index].last = i
		if event.startsActivity() {
			open[k] = append(started, index)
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
