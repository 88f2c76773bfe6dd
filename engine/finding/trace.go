package finding

import (
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/internal/history"
	"github.com/motcua/motcua/engine/journal"
)

// Trace is a case of another system, as the events of its log show it.
type Trace struct {
	system  ForeignSystem
	history *history.History
}

// NewTrace returns a trace without events.
func NewTrace(system ForeignSystem) *Trace {
	return &Trace{system, history.New(system, nil)}
}

// Observe adds an event, after which the case is in a state and held by a unit. Either may be
// empty. An event that is earlier than its predecessor gets the predecessor's time. Errors come
// from casefile.Apply, and leave the trace unusable.
func (t *Trace) Observe(at time.Time, state, unit string) error {
	at = calendar.Later(at, t.history.Case.At)
	return t.history.Observe(history.Observation{At: at, State: state, Assignee: journal.Assignee{Unit: unit}})
}

// Findings returns the findings as of the last event. They cite events by number, from 1, and
// those events alone show them.
func (t *Trace) Findings() []Finding {
	t.history.Until = t.history.Case.At
	found := Find(t.system, t.history)

	for i := range found {
		f := &found[i]
		isAboutHandovers := len(f.Parties) > 0 && f.Parties[0].Part != Held
		if isAboutHandovers {
			f.Evidence = t.withSenders(f.Evidence)
		}
	}
	return found
}

// withSenders completes the evidence of handovers. An entry of a journal shows a whole handover,
// but an event shows only who has the case. It takes the event with which the sender got the case
// to show a handover, and the one before that to show a return.
func (t *Trace) withSenders(handovers []int64) []int64 {
	evidence := slices.Clone(handovers)
	for _, seq := range handovers {
		handover := &t.history.Entries[seq-1]
		sendersArrival := t.previousArrival(handover)
		evidence = append(evidence, sendersArrival.Seq)
		if handover.Route.IsReturn() {
			evidence = append(evidence, t.previousArrival(sendersArrival).Seq)
		}
	}

	slices.Sort(evidence)
	return slices.Compact(evidence)
}

// previousArrival returns the event with which the holder before e got the case, or else the first.
func (t *Trace) previousArrival(e *history.Entry) *history.Entry {
	entries := t.history.Entries
	i := max(0, e.Seq-2) // the index of the event before e
	for i > 0 && entries[i].Assignee == entries[i].Before.Assignee {
		i--
	}
	return &entries[i]
}
