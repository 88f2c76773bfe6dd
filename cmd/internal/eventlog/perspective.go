package eventlog

import (
	"cmp"
	"slices"
	"strings"
)

// noUnit is the UnitIndex of an event that names no unit.
const noUnit UnitIndex = -1

// unitPair is an ordered pair of units.
type unitPair [2]UnitIndex

// unitCounter collects statistics on how the cases in a log pass between units, using one [UnitRule] to find each
// event's unit. Call [unitCounter.add] for each case, and then get the result from [unitCounter.perspective].
type unitCounter struct {
	rule    UnitRule
	o       *AnalysisOptions
	f       Perspective
	names   []string // unit names, by UnitIndex
	byName  map[string]UnitIndex
	byText  map[string]UnitIndex // caches the unit that the rule gives for each attribute value
	byLower map[string]string    // unit names, by their lower-case form
	cases   int

	walk      Walk
	handovers map[unitPair]int // counts, by sending and receiving unit
	pingpongs map[unitPair]int // counts of A-B-A, by the two units with the lower index first
	holding   sample
	working   sample
	finder    *finder // nil unless the user asked for findings
}

func newUnitCounter(rule UnitRule, o *AnalysisOptions) *unitCounter {
	return &unitCounter{
		rule: rule, o: o, byName: map[string]UnitIndex{}, byText: map[string]UnitIndex{}, byLower: map[string]string{},
		handovers: map[unitPair]int{}, pingpongs: map[unitPair]int{},
		f: Perspective{Name: rule.Name, PerCase: Histogram{}, Distances: Histogram{}, Longest: Histogram{}},
	}
}

// unit returns the unit that holds the case at an event, or noUnit if the event names none. The counter's [UnitRule]
// may be limited to certain events, such as completions. For any other event, unit returns noUnit and false.
func (r *unitCounter) unit(t *Trace, m *timedEvent) (UnitIndex, bool) {
	if !r.rule.Applies(m.transition, m.activity) {
		return noUnit, false
	}
	text := r.rule.Text(t, m.event)
	u, ok := r.byText[text]
	if !ok {
		u = noUnit
		if name, ok := r.rule.Unit(text); ok {
			u = r.index(name)
		}
		r.byText[text] = u
	}
	return u, true
}

// index returns the number of the named unit, and assigns the next free number if the unit is new. Names that look the
// same, such as names that differ only by an invisible character, count as one unit. The unit is reported under the
// first spelling seen.
func (r *unitCounter) index(name string) UnitIndex {
	plain := plainName(name)
	unit, known := r.byName[plain]
	if !known {
		unit = UnitIndex(len(r.names))
		r.names = append(r.names, name)
		r.byName[plain] = unit

		lower := strings.ToLower(plain)
		if other, exists := r.byLower[lower]; exists {
			r.f.Alike = [2]string{other, name}
		}
		r.byLower[lower] = name
	}
	return unit
}

// add follows one case from unit to unit, adds its handovers to the totals, and returns the statistics of that case.
// The events must already be in order. If the caller passes a [CaseDetail], each of the case's visits to a unit is also
// appended to it.
func (r *unitCounter) add(trace *Trace, id string, events []timedEvent, detail *CaseDetail) CaseRow {
	r.walk.Begin()
	r.finder.begin(id, r.rule.Name) // does nothing if r.finder is nil, as does observe below
	row := CaseRow{Case: id, Events: len(events)}
	arrives := r.arrivals(trace, events)

	var began *timedEvent // the first event of the current visit
	for i := range events {
		event := &events[i]
		unit, applies := r.unit(trace, event)
		if applies && unit != noUnit {
			row.WithUnit++
		}
		switch {
		case event.isPreparation(arrives != nil):
			unit = noUnit
		case applies && unit == noUnit:
			unit = r.countMissing(i, event)
		}
		if arrives != nil && !arrives[i] {
			r.finder.followParallel(i, event, began, r.assignee(unit))
			unit = noUnit
		}

		// The finder detects loops and stalls. Give it even the events that name no unit, because they show that the
		// case was not idle.
		r.finder.observe(i, event, r.assignee(unit))
		if unit == noUnit {
			continue
		}
		visit, isNewVisit := r.walk.Enter(unit)
		if !isNewVisit {
			continue
		}

		r.countVisit(unit, visit, began, event)
		if detail != nil {
			r.appendVisit(detail, unit, visit, began, event)
		}
		began = event
	}

	r.countCase(&row)
	return row
}

// arrivals applies [arrivals] to the units that r's rule gives. It returns nil for a case without start events, in
// which every event can bring the case to its unit.
func (r *unitCounter) arrivals(trace *Trace, events []timedEvent) []bool {
	if !hasStarts(events) {
		return nil
	}

	const unknownUnit = noUnit - 1
	units := make([]UnitIndex, len(events))
	for i := range events {
		unit, applies := r.unit(trace, &events[i])
		switch {
		case events[i].isPreparation(true):
			unit = noUnit
		case applies && unit == noUnit && r.o.Missing != SkipMissing:
			unit = unknownUnit
		}
		units[i] = unit
	}
	return arrivals(events, units)
}

// countMissing handles an event that should name a unit but does not. It counts the event, and applies the user's
// [MissingPolicy]. Under [MissingAsUnit] it returns a placeholder unit with an empty name; otherwise it returns noUnit.
// The position parameter is the event's index within its case.
func (r *unitCounter) countMissing(position int, event *timedEvent) UnitIndex {
	r.f.Missing++
	switch r.o.Missing {
	case BreakAtMissing:
		r.walk.Break()
		r.finder.observe(position, event, "")
		r.finder.restart()
	case MissingAsUnit:
		return r.index("")
	}
	return noUnit
}

// countVisit updates the totals when a case arrives at a unit. It counts the handover from the previous unit, any
// return or ping-pong (A-B-A), and how long the previous unit kept the case. It does nothing if there is no previous
// unit.
//
// began is the first event in the previous unit, and m is the first event in the new unit.
func (r *unitCounter) countVisit(u UnitIndex, s UnitVisit, began, m *timedEvent) {
	if !s.Handover {
		return
	}
	r.handovers[unitPair{s.From, u}]++
	if s.Distance > 0 {
		r.f.Distances[s.Distance]++
	}
	if s.PingPong {
		r.pingpongs[unitPair{min(s.From, u), max(s.From, u)}]++
	}
	if !began.timed || !m.timed {
		return
	}
	r.holding = append(r.holding, m.at-began.at)
	if took, known := workingTime(r.o.Calendar, began, m); known {
		r.working = append(r.working, took.Microseconds())
	}
}

// countCase adds a finished case to the totals for the whole log. It takes the case's statistics from r.walk, and also
// copies them into the row. Call it after the last event of the case.
func (r *unitCounter) countCase(row *CaseRow) {
	stats := r.walk.Stats()
	row.WalkStats = stats

	totals := &r.f
	totals.WithUnit += row.WithUnit
	totals.Handovers += stats.Handovers
	totals.PerCase[stats.Handovers]++
	// Let the first case set the maximum even if it has no handovers, so that MaxHandoversCase names a case.
	if r.cases == 0 || stats.Handovers > totals.MaxHandovers {
		totals.MaxHandovers = stats.Handovers
		totals.MaxHandoversCase = row.Case
	}
	r.cases++

	totals.Returns += stats.Returns
	if stats.Returns > 0 {
		totals.Returning++
	}

	totals.Longest[stats.LongestAlternation]++
	totals.Windows += stats.PingPongs
	totals.Disjoint += stats.Disjoint
	if stats.PingPongs > 0 {
		totals.PingPongCases++
	}
}

// appendVisit adds a case's arrival at a unit to the case's detailed listing. It also fills in how long the previous
// unit kept the case, if both times are known. began is the first event in the previous unit, and m is the first event
// in the new unit.
func (r *unitCounter) appendVisit(c *CaseDetail, u UnitIndex, s UnitVisit, began, m *timedEvent) {
	visits := c.Visits[r.rule.Name]
	if s.Handover && began.timed && m.timed {
		visits[len(visits)-1].Holding = new(Decimal(m.at-began.at) / second)
	}
	c.Visits[r.rule.Name] = append(visits, CaseVisit{
		Unit: r.names[u], Event: m.event.Seq, At: m.text(), Distance: s.Distance, PingPong: s.PingPong,
	})
}

// perspective returns the statistics of all the cases that have been added so far.
func (r *unitCounter) perspective() *Perspective {
	f := r.f
	f.Units = len(r.names)
	f.Pairs = r.pairs()
	f.PingPongPairs = r.pingPongPairs()
	f.Holding = r.holding.summary(second)
	if r.o.Calendar != nil {
		f.Working = new(r.working.summary(second))
	}
	return &f
}

// pairs returns the number of handovers from each unit to each other unit, most frequent first. Equal counts are sorted
// by unit name.
func (r *unitCounter) pairs() []HandoverPair {
	list := []HandoverPair{}
	for pair, count := range r.handovers {
		list = append(list, HandoverPair{r.names[pair[0]], r.names[pair[1]], count})
	}
	slices.SortFunc(list, func(a, b HandoverPair) int {
		return cmp.Or(cmp.Compare(b.Count, a.Count), cmp.Compare(a.From, b.From), cmp.Compare(a.To, b.To))
	})
	return list
}

// pingPongPairs returns, for each pair of units, how often a case went from one unit to the other and straight back.
// The most frequent pair comes first. Equal counts are sorted by unit name.
func (r *unitCounter) pingPongPairs() []PingPongPair {
	list := []PingPongPair{}
	for pair, count := range r.pingpongs {
		a, b := r.names[pair[0]], r.names[pair[1]]
		list = append(list, PingPongPair{min(a, b), max(a, b), count})
	}
	slices.SortFunc(list, func(a, b PingPongPair) int {
		return cmp.Or(cmp.Compare(b.Count, a.Count), cmp.Compare(a.A, b.A), cmp.Compare(a.B, b.B))
	})
	return list
}
