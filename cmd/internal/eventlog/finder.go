package eventlog

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/domain/finding"
)

// Finding reports that a case in another system's event log went round in a loop or stalled. It comes from the same
// detectors that motcua runs on its own journals. A finding does not imply blame, because the other system's procedure
// may require the loop or the wait.
type Finding struct {
	Case        string `json:"case"`
	Indicator   string `json:"indicator"` // the ID, in the indicator set, of the detection rule that matched
	Perspective string `json:"unit_key"`
	// Units are the units involved.
	Units []string `json:"units"`
	// Events identifies the events that prove the finding. A log with only these events would give the finding too.
	// Each element is a position within the case, from 0, after the events have been put in order for the analysis.
	Events []int `json:"events"`
	// From and To bound the period of the finding. Working is the working time that was lost in that period. It is null
	// if the calendar does not cover From or To.
	From       time.Time         `json:"from"`
	To         time.Time         `json:"to"`
	Working    *Decimal          `json:"working_seconds"`
	Parameters map[string]string `json:"parameters"`
}

// finder detects loops and stalls in the cases of an event log, one case at a time. For each case, call begin, then
// observe for each event, and then flush. These methods do nothing on a nil finder, which is used when the user has not
// asked for findings.
type finder struct {
	system              finding.ForeignSystem
	caseID, perspective string
	trace               *finding.Trace
	events              []evidence // one element for each event in trace
	named               int        // the position of the latest event that named a unit
	assignee            string
	found               []Finding
	err                 error
}

// evidence holds the positions, within a case, of the two events that a [Finding] must cite. The first shows what
// happened, and the second shows in which unit. Not every event states its unit, so the second is the most recent event
// that did.
type evidence struct{ event, named int }

// begin resets f for a new case. It takes the case's ID, and the name of the [UnitRule] that tells each event's unit.
// Both are copied into each [Finding].
func (f *finder) begin(name, perspective string) {
	if f != nil {
		f.caseID = name
		f.perspective = perspective
		f.assignee = ""
		f.found = f.found[:0]
		f.start()
	}
}

// start discards the events that f has collected, and begins an empty trace.
func (f *finder) start() {
	f.trace = finding.NewTrace(f.system)
	f.events = f.events[:0]
}

// restart runs the detectors of loops and stalls on the events seen so far, and then treats the rest of the case as a
// fresh history. No detected loop or stall can therefore span this point.
func (f *finder) restart() {
	if f != nil {
		f.find()
		f.start()
		f.assignee = ""
	}
}

// followParallel prepares f to observe an event of unit that is not an arrival there. If another unit acted last, the
// two have worked in parallel. f then restarts at unit, so that a later stall names it, but no handover is seen.
// arrival is the event of the case's latest arrival, or nil.
func (f *finder) followParallel(position int, event, arrival *timedEvent, unit string) {
	if f == nil || !event.timed || unit == "" || unit == f.assignee {
		return
	}
	if arrival != nil && arrival.at == event.at { // the log lists a start before the simultaneous end that it follows
		return
	}

	// A gap before any other event was spent on unit's own activity, and is no stall of the other unit.
	if event.startsActivity() {
		f.observe(position, event, "")
	}
	f.restart()
	f.assignee = unit
	f.named = position
}

// maxHistoryEvents is the most events that the detectors examine together. A longer case is split into parts of this
// size. The limit is needed because the detectors compare each handover with all earlier handovers, and a log may treat
// a year of work as one case.
const maxHistoryEvents = 1000

// observe records the next event of the case, for the detection of loops and stalls. It takes the event's index within
// the case, and the unit that holds the case after the event. An empty unit means that the unit is unchanged.
//
// An event without a time is ignored. An event that is dated before the previous event is given the previous event's
// time. Any error is kept in f.err, and returned by flush.
func (f *finder) observe(position int, event *timedEvent, unit string) {
	if f == nil || !event.timed || f.err != nil {
		return
	}
	// Remember which event named the current unit, so that a finding can cite it as evidence. Until some event names a
	// unit, each event cites only itself.
	if unit != "" || f.assignee == "" {
		f.assignee = unit
		f.named = position
	}
	if len(f.events) == maxHistoryEvents {
		f.find()
		f.start()
	}

	f.events = append(f.events, evidence{event: position, named: f.named})
	f.err = f.trace.Observe(time.UnixMicro(event.at).UTC(), event.activity, f.assignee)
}

// find runs the detectors of loops and stalls on the events in f.trace, and appends the results to f.found.
func (f *finder) find() {
	for _, detected := range f.trace.Findings() {
		out := Finding{
			Case:        f.caseID,
			Indicator:   detected.Indicator,
			Perspective: f.perspective,
			Units:       []string{},
			From:        detected.From,
			To:          detected.To,
			Parameters:  map[string]string{},
		}
		for _, parameter := range detected.Parameters {
			out.Parameters[parameter.Name] = parameter.Value
		}

		// List the units involved. The unit is "" if the case stalled before any event named a unit, so skip that. A
		// single space stands for a unit with an empty name (see unnamedUnit), so trim it.
		for _, party := range detected.Parties {
			if party.Unit != "" {
				out.Units = append(out.Units, strings.TrimSpace(party.Unit))
			}
		}

		// Cite the events that serve as evidence. An event need not name its unit, so with each one also cite the most
		// recent event that does.
		for _, seq := range detected.Evidence {
			cited := f.events[seq-1]
			out.Events = append(out.Events, cited.named, cited.event)
		}
		slices.Sort(out.Events)
		out.Events = slices.Compact(out.Events)

		// Working time is unknown for dates that the calendar does not cover. Leave Working nil then, because 0 would
		// mean that no time was lost.
		cal := f.system.Hours
		if cal.Covers(cal.DateOf(detected.From)) && cal.Covers(cal.DateOf(detected.To)) {
			out.Working = new(Decimal(detected.Lost.Microseconds()) / second)
		}
		f.found = append(f.found, out)
	}
}

// flush runs the detectors at the end of a case, and passes each of the case's findings to the callback. It returns the
// first error from the callback or from an earlier call to observe.
func (f *finder) flush(to func(Finding) error) error {
	if f == nil {
		return nil
	}
	f.find()
	for _, x := range f.found {
		if f.err == nil {
			f.err = to(x)
		}
	}
	return f.err
}

// unnamedUnit stands in for an empty unit name when detecting loops and stalls. With the option [MissingAsUnit], events
// that name no unit are grouped into an extra unit named "". The detectors would read "" as no unit at all, so they get
// a space instead. No real unit has that name, because names are trimmed.
const unnamedUnit = " "

// assignee returns a unit's name, for passing to the detectors of loops and stalls. The result "" is reserved for
// noUnit, so a real unit whose name is empty is returned as unnamedUnit.
func (r *unitCounter) assignee(u UnitIndex) string {
	if u == noUnit {
		return ""
	}
	return cmp.Or(r.names[u], unnamedUnit)
}
