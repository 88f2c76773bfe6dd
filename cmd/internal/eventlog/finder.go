package eventlog

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/finding"
)

// Finding is a part of a case in which work looped or stalled, found by the same detectors that
// read motcua's journals. It assigns no blame: the procedure may require it.
type Finding struct {
	Case        string `json:"case"`
	Indicator   string `json:"indicator"` // its id in the framework
	Perspective string `json:"unit_key"`
	// Units are the units involved.
	Units []string `json:"units"`
	// Events are the positions, from 0, of the events that prove it, in the order that
	// Options ask for. A log of these events alone shows the finding too.
	Events []int `json:"events"`
	// Working is the working time lost from From to To. It is null if the calendar does not
	// cover those years.
	From       time.Time         `json:"from"`
	To         time.Time         `json:"to"`
	Working    *Decimal          `json:"working_seconds"`
	Parameters map[string]string `json:"parameters"`
}

// finder builds the history of one case in one perspective and runs the detectors on it.
// A nil finder does nothing.
type finder struct {
	system              finding.ForeignSystem
	caseID, perspective string
	trace               *finding.Trace
	events              []evidence // for each history entry
	named               int        // the position of the last event that named a unit
	assignee            string
	found               []Finding
	err                 error
}

// evidence is the position of an event in its case, and that of the event which named its unit.
type evidence struct{ event, named int }

// begin starts a case.
func (f *finder) begin(name, perspective string) {
	if f != nil {
		f.caseID = name
		f.perspective = perspective
		f.assignee = ""
		f.found = f.found[:0]
		f.start()
	}
}

// start begins an empty history.
func (f *finder) start() {
	f.trace = finding.NewTrace(f.system)
	f.events = f.events[:0]
}

// restart starts a new history within a case, so that no finding spans this point.
func (f *finder) restart() {
	if f != nil {
		f.find()
		f.start()
		f.assignee = ""
	}
}

// maxHistoryEvents bounds the length of one history. Detectors compare each handover
// with all earlier ones, and a log may treat a year of work as one case.
const maxHistoryEvents = 1000

// observe adds an event and the unit that holds the case from then on; "" keeps the
// current holder. An event without an instant proves nothing and is ignored. One that is
// earlier than its predecessor gets the predecessor's instant.
func (f *finder) observe(position int, event *timedEvent, unit string) {
	if f == nil || !event.timed || f.err != nil {
		return
	}
	// While no unit holds the case, there is no earlier event to cite for the holder, so the event cites itself.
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

// find collects the findings of the current history.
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

		// A party may have no unit, as when a case lies idle before any event has named one, and is then left out.
		// Trimming turns unnamedUnit back into the empty name.
		for _, party := range detected.Parties {
			if party.Unit != "" {
				out.Units = append(out.Units, strings.TrimSpace(party.Unit))
			}
		}

		// The cited events must show the finding by themselves, so each comes with the event that named its unit.
		for _, seq := range detected.Evidence {
			cited := f.events[seq-1]
			out.Events = append(out.Events, cited.named, cited.event)
		}
		slices.Sort(out.Events)
		out.Events = slices.Compact(out.Events)

		// Outside the calendar's years the working time is unknown, and nil keeps that apart from no time lost.
		cal := f.system.Hours
		if cal.Covers(cal.DateOf(detected.From)) && cal.Covers(cal.DateOf(detected.To)) {
			out.Working = new(Decimal(detected.Lost.Microseconds()) / second)
		}
		f.found = append(f.found, out)
	}
}

// flush ends the case and passes its findings to a callback.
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

// unnamedUnit is the id that a history gives the empty unit under MissingAsUnit. Unit names
// are trimmed, so it cannot collide with one.
const unnamedUnit = " "

// assignee returns the id of a unit in a history, or "" for noUnit.
func (r *unitCounter) assignee(u UnitIndex) string {
	if u == noUnit {
		return ""
	}
	return cmp.Or(r.names[u], unnamedUnit)
}
