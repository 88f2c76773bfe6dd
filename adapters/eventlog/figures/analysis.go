package figures

import (
	"cmp"
	"slices"
	"strconv"

	"github.com/motcua/motcua/adapters/eventlog"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/finding"
)

// Analysis counts the cases added to it. It is not for two goroutines at once.
type Analysis struct {
	o        Options
	f        Figures
	units    []*unitCounter
	actors   []*unitCounter
	line     timeline
	repeats  repeats
	duration sample
	idle     sample
	margin   sample
}

// New makes an analysis of no cases yet.
func New(o Options) *Analysis {
	o.setDefaults()
	a := &Analysis{o: o, repeats: newRepeats()}
	for _, r := range o.Units {
		reading := newUnitCounter(r, &a.o)
		if o.Finding != nil {
			reading.finder = &finder{system: finding.ForeignSystem{Hours: o.Calendar, Indicators: o.Indicators}}
		}
		a.units = append(a.units, reading)
	}
	for _, r := range o.Actors {
		a.actors = append(a.actors, newUnitCounter(r, &a.o))
	}
	if o.Deadline != "" {
		a.f.Due = &Deadline{Attribute: o.Deadline}
	}
	return a
}

// TraceID is the name of a case; one that the log leaves out is its place among all
// cases, from 0.
func TraceID(t *eventlog.Trace) string {
	if id, ok := eventlog.LastText(t.Attrs, "concept:name"); ok {
		return id
	}
	return strconv.Itoa(t.Index)
}

// Add counts one case. It keeps nothing of it. The error is that of
// Options.Row or Options.Finding.
func (a *Analysis) Add(t *eventlog.Trace) error {
	id := TraceID(t)
	if a.o.Only != nil && *a.o.Only != id {
		return nil
	}
	a.line.read(t, &a.o)
	a.f.Cases++
	a.f.Events += len(a.line.events)
	a.f.LeftOut += a.line.leftOut
	a.f.Untimed += a.line.untimed
	if len(a.line.events) == 0 {
		a.f.EmptyCases++
	}
	if a.line.disordered {
		a.f.OutOfOrder++
	}
	if !a.o.FileOrder {
		a.line.sort()
	}
	a.countTimes(t)
	a.repeats.add(a.line.events, a.o.Repeats)
	var course *CaseDetail
	if a.o.Only != nil {
		course = a.line.detail(id)
	}
	for i, r := range a.units {
		row := r.add(t, id, a.line.events, course)
		if a.o.Row == nil {
			continue
		}
		if err := a.o.Row(i, row); err != nil {
			return err
		}
	}
	for _, r := range a.actors {
		r.add(t, id, a.line.events, course)
	}
	if course != nil {
		a.f.Details = append(a.f.Details, *course)
	}
	for _, r := range a.units {
		if err := r.finder.flush(a.o.Finding); err != nil {
			return err
		}
	}
	return nil
}

// countTimes counts what only instants decide.
func (a *Analysis) countTimes(t *eventlog.Trace) {
	timed, ties := 0, 0
	var first, last, widest int64
	for _, m := range a.line.events {
		if !m.timed {
			continue
		}
		if a.o.Calendar != nil && isOutside(a.o.Calendar, &m) {
			a.f.OutsideCalendar++
		}
		if timed++; timed == 1 {
			first = m.at
		} else {
			if m.at == last {
				ties++
			}
			if gap := m.at - last; timed == 2 || gap > widest {
				widest = gap
			}
		}
		last = m.at
	}
	a.f.Ties += ties
	if ties > 0 {
		a.f.CasesWithTies++
	}
	if timed > 0 {
		a.duration = append(a.duration, last-first)
	}
	if timed > 1 {
		a.idle = append(a.idle, widest)
	}
	if due, ok := a.line.due(t, &a.o); ok && timed > 0 {
		a.f.Due.Cases++
		end := a.line.end()
		if end > due {
			a.f.Due.Late++
		}
		a.margin = append(a.margin, due-end)
	}
}

// Figures are those of the cases added so far. log is the name they bear.
// Readings whose names are given are left out.
func (a *Analysis) Figures(log string, but ...string) *Figures {
	f := a.f
	f.Log = log
	f.Times = a.line.times
	f.Duration, f.Idle = a.duration.summary(day), a.idle.summary(day)
	f.RepeatedCases = a.repeats.cases
	f.RepeatedActivity, f.ImmediateSelfLoop = sortedByCases(a.repeats.repeated), sortedByCases(a.repeats.looped)
	if f.Due != nil {
		due := *f.Due
		due.Margin = a.margin.summary(day)
		f.Due = &due
	}
	f.Units = perspectives(a.units, but)
	f.Actors = perspectives(a.actors, nil)
	return &f
}

// MissingPolicy is what an event without a unit does to the visits of its case.
type MissingPolicy uint8

// The policies. Skip is the usual one.
const (
	Skip  MissingPolicy = iota // it is passed over, and breaks no visit
	Break                      // it ends the sequence: nothing spans it
	Own                        // all such events have one unit more, whose name is empty
)

// Options say how a log is read. The zero value counts no units.
type Options struct {
	Units    []eventlog.UnitRule
	Actors   []eventlog.UnitRule // readings of persons, told apart from those of units
	Activity []string            // attributes, joined by "+"; none: concept:name
	Instant  string              // attribute; "": time:timestamp
	// Lifecycle is the attribute of the transition; "": lifecycle:transition.
	Lifecycle string
	// Transitions, in lower case, are those of the events that count; none:
	// all do. The others are left out of every figure.
	Transitions []string
	// Repeats is the transition, in any case, on which repetition is counted;
	// "": on all. It affects no other figure.
	Repeats   string
	Missing   MissingPolicy
	FileOrder bool // every figure follows the file, and may be negative
	MinEdge   int  // handovers of a pair that counts for components; 0: 1
	// Calendar gives working time; nil: none is told.
	Calendar *calendar.Calendar
	Local    calendar.Offset // offset of times that bear none
	Deadline string          // attribute, with case: of the case; "" none
	Only     *string         // the one case that is looked at, and told event by event
	// Row, if there is one, is told of each case in each reading; r counts
	// Readings from 0.
	Row func(r int, row Row) error
	// Finding, if there is one, is told what the Indicators find in each case, by
	// reading as in Readings, then in the order in which it became true. It needs a
	// Calendar.
	Finding    func(Finding) error
	Indicators *finding.Framework
}

// AttributeRule is the reading of one attribute as it stands.
func AttributeRule(key string) eventlog.UnitRule {
	return eventlog.UnitRule{Name: key, From: []string{key}}
}

// Attributes are the attributes of events that the options ask for: a reader
// need keep no others.
func (o *Options) Attributes() []string {
	o.setDefaults()
	keys := append([]string{o.Instant, o.Lifecycle}, o.Activity...)
	for _, r := range slices.Concat(o.Units, o.Actors) {
		keys = append(keys, r.From...)
	}
	if o.Deadline != "" {
		keys = append(keys, o.Deadline)
	}
	slices.Sort(keys)
	return slices.Compact(keys)
}

// setDefaults replaces what is left out by what it stands for.
func (o *Options) setDefaults() {
	if len(o.Activity) == 0 {
		o.Activity = []string{"concept:name"}
	}
	o.Instant = cmp.Or(o.Instant, "time:timestamp")
	o.Lifecycle = cmp.Or(o.Lifecycle, "lifecycle:transition")
	o.MinEdge = max(o.MinEdge, 1)
}

// perspectives gives the figures of readings, but of some.
func perspectives(readings []*unitCounter, but []string) Perspectives {
	var units Perspectives
	for _, r := range readings {
		if !slices.Contains(but, r.rule.Name) {
			units = append(units, r.perspective())
		}
	}
	return units
}

// repeats counts the cases in which activities occur again. It remembers only
// activities that do.
type repeats struct {
	cases    int
	repeated map[string]int // cases in which it occurs twice or more
	looped   map[string]int // cases in which it follows itself at once
	names    []string       // of one case, reused
	loops    []string
}

func newRepeats() repeats { return repeats{repeated: map[string]int{}, looped: map[string]int{}} }

// add counts one case, its events in order. With a transition the others are
// taken out before neighbours are compared. An event without an activity
// repeats nothing, and stands between its neighbours.
func (r *repeats) add(moments []timedEvent, transition string) {
	r.names, r.loops = r.names[:0], r.loops[:0]
	before := ""
	for i := range moments {
		m := &moments[i]
		if !m.is(transition) {
			continue
		}
		if m.activity != "" {
			r.names = append(r.names, m.activity)
			if m.activity == before {
				r.loops = append(r.loops, before)
			}
		}
		before = m.activity
	}
	// Sorted, equal names are neighbours: no map of names must be held.
	slices.Sort(r.names)
	again := false
	for i := 1; i < len(r.names); i++ {
		if r.names[i] == r.names[i-1] && (i == 1 || r.names[i] != r.names[i-2]) {
			r.repeated[r.names[i]]++
			again = true
		}
	}
	if again {
		r.cases++
	}
	slices.Sort(r.loops)
	for _, name := range slices.Compact(r.loops) {
		r.looped[name]++
	}
}

// sortedByCases puts the most cases first, then the names by bytes.
func sortedByCases(counts map[string]int) []ActivityCases {
	list := make([]ActivityCases, 0, len(counts))
	for name, n := range counts {
		list = append(list, ActivityCases{name, n})
	}
	slices.SortFunc(list, func(a, b ActivityCases) int {
		return cmp.Or(cmp.Compare(b.Cases, a.Cases), cmp.Compare(a.Activity, b.Activity))
	})
	return list
}
