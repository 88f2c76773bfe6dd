package finding

import (
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/history"
	"github.com/motcua/motcua/engine/domain/journal"
)

// Trace is the history of one case in another workflow system, built from that system's event log so that the same
// detectors can examine it. Add the events with [Trace.Observe], and then call [Trace.Findings].
type Trace struct {
	system  ForeignSystem
	history *history.History
}

// NewTrace returns an empty trace for one case of the given system.
func NewTrace(system ForeignSystem) *Trace {
	return &Trace{system, history.New(system, nil)}
}

// Observe appends an event to the trace. The event says that, from the given time, the case is in the given state and
// is held by the given unit. Either name may be empty. If the time is before that of the previous event, the previous
// event's time is used instead.
//
// Observe returns any error from applying the event to the case; see casefile.Apply. After an error, the trace must not
// be used.
func (t *Trace) Observe(at time.Time, state, unit string) error {
	at = calendar.Later(at, t.history.Case.At)
	return t.history.Observe(history.Observation{At: at, State: state, Assignee: journal.Assignee{Unit: unit}})
}

// Findings returns the suspicious patterns in a case that was imported from another system's event log, as of its last
// event. Each finding's Evidence lists events by number, counted from 1. If a finding is about handovers between units,
// its Evidence also includes the earlier events that show who sent the case.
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

// withSenders completes the evidence for a finding about handovers between units. It takes the numbers of the handover
// events, adds the earlier events that show who sent the case, and returns them all sorted.
//
// An event in another system's log shows only who has the case, not who sent it. So for a handover from B to A,
// withSenders adds the event at which B received the case. If the handover was a return (A-B-A), it also adds A's
// earlier receipt.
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

// previousArrival returns the last event before e at which the case changed hands, or the first event of the trace if
// there is none.
func (t *Trace) previousArrival(e *history.Entry) *history.Entry {
	entries := t.history.Entries
	i := max(0, e.Seq-2) // the index of the event before e
	for i > 0 && entries[i].Assignee == entries[i].Before.Assignee {
		i--
	}
	return &entries[i]
}
