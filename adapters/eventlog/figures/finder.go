package figures

import (
	"cmp"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/finding"
	"github.com/motcua/motcua/engine/history"
)

// Finding is one stretch of a case in which work went round, or stood still, found
// by the detectors that read our own journals. It charges nobody: the procedure may
// ask for it.
type Finding struct {
	Case        string `json:"case"`
	Indicator   string `json:"indicator"` // its id in the framework
	Perspective string `json:"unit_key"`
	// Units had a part in it.
	Units []string `json:"units"`
	// Events prove it. Each is told by its place in the case, from 0, in the order
	// that was asked for.
	Events []int `json:"events"`
	// Working is the working time from From to To; null when the calendar does not
	// know those years.
	From       time.Time         `json:"from"`
	To         time.Time         `json:"to"`
	Working    *Float            `json:"working_seconds"`
	Parameters map[string]string `json:"parameters"`
}

// finder makes the histories of one case in one reading, and finds what they show.
// A nil finder was not asked to.
type finder struct {
	system              finding.ForeignSystem
	caseID, perspective string
	history             *history.History
	events              []int // what was observed, by its place in the case
	holder              string
	found               []Finding
	err                 error
}

// begin starts a case in a reading.
func (f *finder) begin(name, reading string) {
	if f != nil {
		f.caseID, f.perspective, f.holder, f.found = name, reading, "", f.found[:0]
		f.start()
	}
}

func (f *finder) start() { f.history, f.events = history.New(f.system, nil), f.events[:0] }

// restart starts anew within a case: nothing is found that spans this.
func (f *finder) restart() {
	if f != nil {
		f.find()
		f.start()
		f.holder = ""
	}
}

// maxHistoryEvents are the events of one history. Detectors compare each handover with all
// before it, and a file may call a year of work one case.
const maxHistoryEvents = 1000

// observe takes in an event, and the unit that has the case since; "" for the one that
// had it. What bears no instant proves nothing and is left out. What the file has
// behind a later event counts at that one's instant.
func (f *finder) observe(event int, m *timedEvent, unit string) {
	if f == nil || !m.timed || f.err != nil {
		return
	}
	f.holder = cmp.Or(unit, f.holder)
	if len(f.events) == maxHistoryEvents {
		f.find()
		f.start()
	}
	at := time.UnixMicro(m.at).UTC()
	if last := f.history.Case.At; at.Before(last) {
		at = last
	}
	f.events = append(f.events, event)
	f.err = f.history.Observe(history.Observation{At: at, State: m.activity, Holder: casefile.Holder{Unit: f.holder}})
}

// find keeps what the history shows so far.
func (f *finder) find() {
	f.history.Until = f.history.Case.At
	for _, x := range finding.Find(f.system, f.history, false) {
		out := Finding{Case: f.caseID, Indicator: x.Indicator, Perspective: f.perspective, Units: []string{}, From: x.From, To: x.To, Parameters: map[string]string{}}
		for _, p := range x.Parties {
			if p.Unit != "" {
				out.Units = append(out.Units, strings.TrimSpace(p.Unit))
			}
		}
		for _, seq := range x.Cites {
			out.Events = append(out.Events, f.events[seq-1])
		}
		if hours := f.system.Hours; hours.Covers(hours.DateOf(x.From)) && hours.Covers(hours.DateOf(x.To)) {
			out.Working = new(Float(x.Lost.Microseconds()) / second)
		}
		for _, p := range x.Parameters {
			out.Parameters[p.Name] = p.Value
		}
		f.found = append(f.found, out)
	}
}

// flush gives all that was found in the case.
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

// unnamedUnit stands for the unit of events that name none, where they have one. Names
// of units are trimmed, so that it is no other's.
const unnamedUnit = " "

// holder is the id of a unit in a history; "" for none.
func (r *unitCounter) holder(u finding.UnitIndex) string {
	if u == noUnit {
		return ""
	}
	return cmp.Or(r.names[u], unnamedUnit)
}
