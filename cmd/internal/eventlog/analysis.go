package eventlog

import (
	"cmp"
	"slices"
	"strconv"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/finding"
)

// Analysis accumulates the figures of the cases added to it. It is not safe for
// concurrent use.
type Analysis struct {
	o        AnalysisOptions
	f        Figures
	units    []*unitCounter
	actors   []*unitCounter
	line     timeline
	repeats  repeats
	duration sample
	idle     sample
	margin   sample
}

// NewAnalysis returns an empty analysis.
func NewAnalysis(o AnalysisOptions) *Analysis {
	o.setDefaults()
	a := &Analysis{o: o, repeats: newRepeats()}
	for _, r := range o.Units {
		counter := newUnitCounter(r, &a.o)
		if o.Finding != nil {
			counter.finder = &finder{system: finding.ForeignSystem{Hours: o.Calendar, Indicators: o.Indicators}}
		}
		a.units = append(a.units, counter)
	}
	for _, r := range o.Actors {
		a.actors = append(a.actors, newUnitCounter(r, &a.o))
	}
	if o.Deadline != "" {
		a.f.Due = &Deadline{Attribute: o.Deadline}
	}
	return a
}

// traceID returns the id of a case or, if the log gives none, its position among all
// cases, from 0.
func traceID(t *Trace) string {
	if id, ok := lastText(t.Attrs, "concept:name"); ok {
		return id
	}
	return strconv.Itoa(t.Index)
}

// Add counts one case, unless AnalysisOptions.Only names another, and does not keep the trace. An activity that starts
// after its completion gives an [*Error]. Other errors come from AnalysisOptions.Row and AnalysisOptions.Finding, or
// from building a history for the latter.
func (a *Analysis) Add(trace *Trace) error {
	id := traceID(trace)
	if a.o.Only != nil && *a.o.Only != id {
		return nil
	}

	a.line.read(trace, &a.o)
	if a.f.IsNewestFirst {
		a.line.reverse()
	}
	if err := a.line.addStarts(trace, &a.o); err != nil {
		return err
	}
	if !a.o.FileOrder {
		a.line.sort()
	}

	a.countEvents()
	a.countTimes(trace)
	a.repeats.add(a.line.events, a.o.Repeats)

	// Listing the events of every case would hold the whole log in memory, so only a case that was asked for has them.
	var detail *CaseDetail
	if a.o.Only != nil {
		detail = a.line.detail(id)
	}

	for i, counter := range a.units {
		row := counter.add(trace, id, a.line.events, detail)
		if a.o.Row == nil {
			continue
		}
		if err := a.o.Row(i, row); err != nil {
			return err
		}
	}
	// The table of cases is about units, so the rows of persons are not passed on.
	for _, counter := range a.actors {
		counter.add(trace, id, a.line.events, detail)
	}
	if detail != nil {
		a.f.Details = append(a.f.Details, *detail)
	}

	// A counter has a finder only if findings were asked for. Flushing a nil finder does nothing.
	for _, counter := range a.units {
		if err := counter.finder.flush(a.o.Finding); err != nil {
			return err
		}
	}
	return nil
}

// countEvents adds the current case and its events to the totals.
func (a *Analysis) countEvents() {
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
}

// countTimes adds the current case to the figures about time: its duration, its longest gap, its ties, its events
// outside the calendar and its deadline. A case without a timed event adds nothing.
func (a *Analysis) countTimes(trace *Trace) {
	var timed, ties int
	var first, last, widestGap int64
	for _, event := range a.line.events {
		if !event.timed {
			continue
		}
		// The calendar cannot give the working time of such an event, so the report says how many there are.
		if a.o.Calendar != nil && isOutside(a.o.Calendar, &event) {
			a.f.OutsideCalendar++
		}

		timed++
		if timed == 1 {
			first = event.at
			last = event.at
			continue
		}

		gap := event.at - last
		last = event.at
		if gap == 0 { // the times do not say which of the two events came first
			ties++
		}
		// In file order every gap may be negative, so the first one counts whatever its size.
		if isFirstGap := timed == 2; isFirstGap || gap > widestGap {
			widestGap = gap
		}
	}
	if timed == 0 {
		return
	}

	a.f.Ties += ties
	if ties > 0 {
		a.f.CasesWithTies++
	}
	a.duration = append(a.duration, last-first)
	if timed > 1 { // a single event has no gap, and a zero would pull the quantiles down
		a.idle = append(a.idle, widestGap)
	}

	// A case has no due date if no deadline was asked for, or if its attribute is missing or unreadable.
	if due, ok := a.line.due(trace, &a.o); ok {
		a.f.Due.Cases++
		end := a.line.end() // in file order, last need not be the latest instant
		if end > due {
			a.f.Due.Late++
		}
		a.margin = append(a.margin, due-end)
	}
}

// Figures returns the figures of the cases added so far, labelled with the name of the log. Unit perspectives named in
// except are left out, for a caller that learns only at the end of the log that it lacks their attribute.
func (a *Analysis) Figures(log string, except ...string) *Figures {
	figures := a.f
	figures.Log = log
	figures.Times = a.line.times
	figures.Duration = a.duration.summary(day)
	figures.Idle = a.idle.summary(day)
	if figures.Due != nil { // nil unless AnalysisOptions.Deadline is set
		due := *figures.Due // a copy, because Add goes on counting in the original
		due.Margin = a.margin.summary(day)
		figures.Due = &due
	}

	figures.RepeatedCases = a.repeats.cases
	figures.RepeatedActivity = sortedByCases(a.repeats.repeated)
	figures.ImmediateSelfLoop = sortedByCases(a.repeats.looped)

	figures.Units = perspectives(a.units, except)
	figures.Actors = perspectives(a.actors, nil)
	return &figures
}

// MissingPolicy says how an event without a unit affects the visits of its case.
type MissingPolicy uint8

// The policies. SkipMissing is the default.
const (
	SkipMissing    MissingPolicy = iota // ignore the event; the visit continues
	BreakAtMissing                      // end the sequence, so that nothing spans the event
	MissingAsUnit                       // treat all such events as one more unit, with an empty name
)

// AnalysisOptions configure an analysis. Each rule in Units and Actors gives one Perspective;
// the zero value has none.
type AnalysisOptions struct {
	Units    []UnitRule
	Actors   []UnitRule // like Units, but for persons and reported separately
	Activity []string   // attributes, joined by "+"; default concept:name
	Instant  string     // attribute; default time:timestamp
	// Start, if set, is the attribute with the time at which an activity began. An event that has it counts as two
	// events, a start and a completion.
	Start string
	// Lifecycle is the attribute with the transition. The default is lifecycle:transition.
	Lifecycle string
	// Transitions, in lower case, selects the events that count. The others are left out of
	// every figure. If empty, all count.
	Transitions []string
	// Repeats, if set, counts repetition only on events with this transition, ignoring case.
	// It affects no other figure.
	Repeats   string
	Missing   MissingPolicy
	FileOrder bool // do not sort events by time; durations may be negative
	// Calendar, if set, adds working time to the figures.
	Calendar *calendar.Calendar
	Local    calendar.Zone // for times without an offset
	Deadline string        // the attribute with the due date; "case:" selects one of the case
	Only     *string       // if set, the only case to analyse, in detail
	// Row, if set, is called for each case and each rule; r is the rule's index in Units.
	Row func(r int, row CaseRow) error
	// Finding, if set, is called with what the Indicators find in each case, ordered by rule
	// of Units, then by when it became true. It requires a Calendar.
	Finding    func(Finding) error
	Indicators *finding.IndicatorSet
}

// AttributeRule returns the rule that takes the unit from one attribute as it is.
func AttributeRule(key string) UnitRule {
	return UnitRule{Name: key, From: []string{key}}
}

// Attributes returns the event attributes that the options need. A reader may skip all
// others.
func (o *AnalysisOptions) Attributes() []string {
	o.setDefaults()
	keys := append([]string{o.Instant, o.Lifecycle}, o.Activity...)
	for _, r := range slices.Concat(o.Units, o.Actors) {
		keys = append(keys, r.From...)
	}
	if o.Deadline != "" {
		keys = append(keys, o.Deadline)
	}
	if o.Start != "" {
		keys = append(keys, o.Start)
	}
	slices.Sort(keys)
	return slices.Compact(keys)
}

func (o *AnalysisOptions) setDefaults() {
	if len(o.Activity) == 0 {
		o.Activity = []string{"concept:name"}
	}
	o.Instant = cmp.Or(o.Instant, "time:timestamp")
	o.Lifecycle = cmp.Or(o.Lifecycle, "lifecycle:transition")
}

// perspectives returns the figures of all counters except the named ones.
func perspectives(counters []*unitCounter, except []string) Perspectives {
	var units Perspectives
	for _, r := range counters {
		if !slices.Contains(except, r.rule.Name) {
			units = append(units, r.perspective())
		}
	}
	return units
}

// repeats counts rework: the cases in which an activity occurs again. It remembers only
// activities that do.
type repeats struct {
	cases    int
	repeated map[string]int // by activity: cases in which it occurs at least twice
	looped   map[string]int // by activity: cases in which it directly follows itself
	names    []string       // scratch space for one case
	loops    []string
}

func newRepeats() repeats { return repeats{repeated: map[string]int{}, looped: map[string]int{}} }

// add counts one case, given its events in order. If transition is set, other events are
// removed before neighbours are compared. An event without an activity repeats nothing
// but separates its neighbours.
func (r *repeats) add(events []timedEvent, transition string) {
	r.names = r.names[:0]
	r.loops = r.loops[:0]
	previous := ""
	for i := range events {
		event := &events[i]
		// A start that was read from a start column has its completion in the list too. Counting both would make every
		// such activity a repeat.
		if event.isStart || !event.is(transition) {
			continue
		}
		if event.activity != "" {
			r.names = append(r.names, event.activity)
			if event.activity == previous {
				r.loops = append(r.loops, previous)
			}
		}
		previous = event.activity
	}

	// Sorting makes equal names adjacent, which saves a map. The case counts once for each
	// repeated activity, at its second occurrence.
	slices.Sort(r.names)
	hasRepeat := false
	for i := 1; i < len(r.names); i++ {
		isRepeat := r.names[i] == r.names[i-1]
		isCounted := i >= 2 && r.names[i] == r.names[i-2]
		if isRepeat && !isCounted {
			r.repeated[r.names[i]]++
			hasRepeat = true
		}
	}
	if hasRepeat {
		r.cases++
	}

	slices.Sort(r.loops)
	for _, name := range slices.Compact(r.loops) {
		r.looped[name]++
	}
}

// sortedByCases lists the counts in descending order, then by activity.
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
