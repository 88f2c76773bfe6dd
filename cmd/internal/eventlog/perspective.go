package eventlog

import (
	"cmp"
	"slices"
)

// noUnit marks an event that names no unit.
const noUnit UnitIndex = -1

// unitPair is an ordered pair of units.
type unitPair [2]UnitIndex

// unitCounter accumulates the Perspective of one rule.
type unitCounter struct {
	rule   UnitRule
	o      *AnalysisOptions
	f      Perspective
	names  []string // by unit index
	byName map[string]UnitIndex
	byText map[string]UnitIndex // caches the rule's result for each raw text
	cases  int

	walk      Walk
	handovers map[unitPair]int // by sender and receiver
	pingpongs map[unitPair]int // A-B-A windows, with the lower index first
	holding   sample
	working   sample
	finder    *finder // nil unless findings are wanted
}

func newUnitCounter(rule UnitRule, o *AnalysisOptions) *unitCounter {
	return &unitCounter{
		rule: rule, o: o, byName: map[string]UnitIndex{}, byText: map[string]UnitIndex{},
		handovers: map[unitPair]int{}, pingpongs: map[unitPair]int{},
		f: Perspective{Name: rule.Name, PerCase: Histogram{}, Distances: Histogram{}, Longest: Histogram{}},
	}
}

// unit returns the unit of an event, or false if the rule does not apply to it.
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

// index returns the index of a unit. Names that look the same are one unit, in its first spelling.
func (r *unitCounter) index(name string) UnitIndex {
	plain := plainName(name)
	unit, known := r.byName[plain]
	if !known {
		unit = UnitIndex(len(r.names))
		r.names = append(r.names, name)
		r.byName[plain] = unit
	}
	return unit
}

// add counts one case, given its events in order. It appends the visits to detail, unless that is nil.
func (r *unitCounter) add(trace *Trace, id string, events []timedEvent, detail *CaseDetail) CaseRow {
	r.walk.Begin()
	r.finder.begin(id, r.rule.Name) // like observe below, this does nothing if the finder is nil
	row := CaseRow{Case: id, Events: len(events)}

	var began *timedEvent // the first event of the current visit
	for i := range events {
		event := &events[i]
		unit, applies := r.unit(trace, event)
		switch {
		case !applies: // the rule expects no unit here, so none is missing
		case unit == noUnit:
			unit = r.countMissing(i, event)
		default:
			row.WithUnit++
		}

		// The finder also gets the events that are left with noUnit, because they show that the case did not lie idle.
		// They begin no visit, and keep the holder unless BreakAtMissing has cleared it.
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

// countMissing counts an event that should name a unit and does not, and applies the MissingPolicy. It returns the
// unit that stands in, or noUnit.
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

// countVisit counts the handover, if there is one, of a visit that begins with the event m. began is the first event of
// the previous visit.
func (r *unitCounter) countVisit(u UnitIndex, s StateVisit, began, m *timedEvent) {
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

// countCase completes the row of a case and adds it to the totals.
func (r *unitCounter) countCase(row *CaseRow) {
	stats := r.walk.Stats()
	row.WalkStats = stats

	totals := &r.f
	totals.WithUnit += row.WithUnit
	totals.Handovers += stats.Handovers
	totals.PerCase[stats.Handovers]++
	// The first case sets the maximum even without handovers, so that MaxHandoversCase names a case.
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

// appendVisit adds a visit to the detail of a case.
func (r *unitCounter) appendVisit(c *CaseDetail, u UnitIndex, s StateVisit, began, m *timedEvent) {
	visits := c.Visits[r.rule.Name]
	if s.Handover && began.timed && m.timed {
		visits[len(visits)-1].Holding = new(Decimal(m.at-began.at) / second)
	}
	c.Visits[r.rule.Name] = append(visits, CaseVisit{
		Unit: r.names[u], Event: m.event.Seq, At: m.text(), Distance: s.Distance, PingPong: s.PingPong,
	})
}

// perspective returns the counts together with the figures derived from all cases.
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

// pairs lists the handover pairs by descending count, then by name.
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

// pingPongPairs lists the pairs with A-B-A windows by descending count, then by name.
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
