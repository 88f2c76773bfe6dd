package eventlog

import (
	"cmp"
	"slices"
	"strconv"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/finding"
)

// Analysis computes statistics about the cases in an event log, such as how long they take and how often they pass
// between units. Add cases with [Analysis.AddAll] or [Analysis.Add], and then call [Analysis.Figures]. It is not safe
// for concurrent use.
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

// NewAnalysis returns an analysis with the given options, to which no cases have been added yet.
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

// traceID returns the ID of the case that the trace records. If the log gives no ID, it returns the trace's position in
// the log, counted from 0.
func traceID(t *Trace) string {
	if id, ok := lastText(t.Attrs, "concept:name"); ok {
		return id
	}
	return strconv.Itoa(t.Index)
}

// Add adds one case, given as the trace of its events, to the statistics. It skips the case if AnalysisOptions.Only
// names a different one. The caller may reuse the trace afterwards.
//
// Add returns an [*Error] if an activity starts after its own completion. It also returns any error from detecting
// findings, or from the callbacks AnalysisOptions.Row and AnalysisOptions.Finding.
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

	// List the events only for a single requested case, because listing them for all cases would keep the whole log in
	// memory.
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
	// Count handovers between people too. Their per-case results are discarded, because the Row callback is only for
	// units.
	for _, counter := range a.actors {
		counter.add(trace, id, a.line.events, detail)
	}
	if detail != nil {
		a.f.Details = append(a.f.Details, *detail)
	}

	// Report any loops and stalls detected in this case. If the caller did not ask for them, the finder is nil and this
	// does nothing.
	for _, counter := range a.units {
		if err := counter.finder.flush(a.o.Finding); err != nil {
			return err
		}
	}
	return nil
}

// countEvents adds the current case to the log's counts of cases and events. The case's parsed events must be in
// a.line.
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

// countTimes adds the current case, whose parsed events are in a.line, to the statistics about time. It records the
// case's duration, its longest gap between events, and whether it met its deadline. It also counts events with equal
// timestamps (ties), and events outside the calendar's range. A case with no timestamps adds nothing.
func (a *Analysis) countTimes(trace *Trace) {
	var timed, ties int
	var first, last, widestGap int64
	for _, event := range a.line.events {
		if !event.timed {
			continue
		}
		// Count the events on dates that the calendar does not cover, because their working time is unknown.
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
		// Start from the first gap rather than from 0. If the events are in file order and not sorted by time, every
		// gap may be negative.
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

	// A case has no due date if the user specified no deadline, or if the attribute that should hold the date is
	// missing or unreadable.
	if due, ok := a.line.due(trace, &a.o); ok {
		a.f.Due.Cases++
		end := a.line.end() // in file order, the last event need not be the latest
		if end > due {
			a.f.Due.Late++
		}
		a.margin = append(a.margin, due-end)
	}
}

// Figures returns the statistics of the cases added so far. log is the log's name, for display.
//
// Handovers between units are counted separately for each [UnitRule]. A rule defines what counts as a unit, such as a
// team or a department. except names rules to leave out, for example because the log lacks the attributes that they
// need.
func (a *Analysis) Figures(log string, except ...string) *Figures {
	figures := a.f
	figures.Log = log
	figures.Times = a.line.times
	figures.Duration = a.duration.summary(day)
	figures.Idle = a.idle.summary(day)
	if figures.Due != nil { // nil unless AnalysisOptions.Deadline is set
		due := *figures.Due // copy it, because later calls of Add update the original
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

// MissingPolicy says how to count handovers between units when an event does not name its unit.
type MissingPolicy uint8

// The ways of handling an event that does not name its unit. SkipMissing is the default.
const (
	SkipMissing    MissingPolicy = iota // ignore the event, so the case stays with the previous unit
	BreakAtMissing                      // break the sequence, so that no handover or return spans the event
	MissingAsUnit                       // treat all such events as one more unit, with an empty name
)

// AnalysisOptions configures an [Analysis].
//
// To count handovers, the analysis must know who handled each event. Each element of Units is one way of telling, such
// as by team or by department, and gets its own statistics. If Units and Actors are empty, handovers are not counted.
type AnalysisOptions struct {
	Units    []UnitRule
	Actors   []UnitRule // like Units, but for persons and reported separately
	Activity []string   // the attributes whose values, joined by "+", name the activity; default concept:name
	Instant  string     // the attribute with the event's time; default time:timestamp
	// Start, if set, is the attribute with the time at which an activity began. An event that has it counts as two
	// events, a start and a completion.
	Start string
	// Lifecycle is the attribute with the event's lifecycle transition, such as "start" or "complete". The default is
	// lifecycle:transition.
	Lifecycle string
	// Transitions lists, in lower case, the lifecycle transitions to analyse. Events with any other transition are left
	// out of all statistics. If it is empty, all events count.
	Transitions []string
	// Repeats, if set, is the only lifecycle transition that counts when looking for repeated activities. The
	// comparison ignores case.
	Repeats   string
	Missing   MissingPolicy
	FileOrder bool // do not sort events by time; durations may be negative
	// Calendar, if set, adds working time to the figures.
	Calendar *calendar.Calendar
	Local    calendar.Zone // the time zone of timestamps that have no offset
	Deadline string        // the attribute with the due date; the prefix "case:" selects an attribute of the case
	Only     *string       // if set, the ID of the only case to analyse, whose events are then listed
	// Row, if set, receives the statistics of each case. It is called once per case for each element of Units, with
	// that element's index.
	Row func(r int, row CaseRow) error
	// Finding, if set, is called for each loop or stall that the detection rules in Indicators find. It requires a
	// Calendar. Within a case, the calls follow the order of Units, and then the order in which the problems became
	// detectable.
	Finding    func(Finding) error
	Indicators *finding.IndicatorSet
}

// AttributeRule returns a rule that takes an event's unit directly from the attribute with the given key, such as
// "org:group".
func AttributeRule(key string) UnitRule {
	return UnitRule{Name: key, From: []string{key}}
}

// Attributes returns the sorted keys of the event attributes that the analysis reads, so that a log reader can skip all
// others. It also fills in the default values of o.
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

// perspectives returns each counter's statistics about cases passing between units. Each counter uses one [UnitRule] to
// tell an event's unit, and is skipped if except lists that rule's name.
func perspectives(counters []*unitCounter, except []string) Perspectives {
	var units Perspectives
	for _, r := range counters {
		if !slices.Contains(except, r.rule.Name) {
			units = append(units, r.perspective())
		}
	}
	return units
}

// repeats counts rework: cases in which the same activity occurs more than once. Activities that are never repeated are
// not stored.
type repeats struct {
	cases    int
	repeated map[string]int // by activity: cases in which it occurs at least twice
	looped   map[string]int // by activity: cases in which it directly follows itself
	names    []string       // scratch space for one case
	loops    []string
}

func newRepeats() repeats { return repeats{repeated: map[string]int{}, looped: map[string]int{}} }

// add counts the repeated activities of one case, whose events must be in order. If transition is not "", only events
// with that lifecycle transition (such as "complete") are considered. An event without an activity is never a repeat,
// but it keeps its two neighbours from counting as back to back.
func (r *repeats) add(events []timedEvent, transition string) {
	if transition == "" {
		events = oncePerOccurrence(events)
	}

	r.names = r.names[:0]
	r.loops = r.loops[:0]
	previous := ""
	for i := range events {
		event := &events[i]
		// An inserted start has the transition of its completion, so the filter alone would keep both.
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

	// Sort the names, so that repeats are adjacent and no map is needed. Count each repeated activity only once per
	// case.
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

// sortedByCases converts a map from activities to numbers of cases into a list, with the largest number first. Ties are
// sorted by activity.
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
