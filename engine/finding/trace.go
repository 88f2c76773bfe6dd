package finding

import (
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/internal/history"
)

// Trace is a case of a foreign system, as the events of its log show it.
type Trace struct {
	system  ForeignSystem
	history *history.History
}

// NewTrace returns a trace without events.
func NewTrace(system ForeignSystem) *Trace {
	return &Trace{system, history.New(system, nil)}
}

// Observe adds an event, after which the case is in a state and held by a unit. Either may be
// empty. An event that is earlier than its predecessor gets the predecessor's instant. Errors
// come from casefile.Apply, and leave the trace unusable.
func (t *Trace) Observe(at time.Time, state, unit string) error {
	at = calendar.Later(at, t.history.Case.At)
	return t.history.Observe(history.Observation{At: at, State: state, Holder: casefile.Holder{Unit: unit}})
}

// Findings returns the findings as of the last event. They cite events by number, from 1.
func (t *Trace) Findings() []Finding {
	t.history.Until = t.history.Case.At
	return Find(t.system, t.history, false)
}
