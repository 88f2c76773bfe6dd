package history

import "github.com/motcua/motcua/engine/domain/casefile"

// IsBarred reports whether the procedure forbids the case to go on until one of its running periods has expired; see
// [procedure.Machine.IsBarred]. It returns false for a case that is waiting or suspended anyway.
func (h *History) IsBarred() bool {
	c := h.Case
	if len(c.Periods) == 0 || c.Ended() || c.Suspended() || c.Awaited() != "" {
		return false
	}

	var running []string
	for i := range c.Periods {
		if period := &c.Periods[i]; period.Active && !period.Expired {
			running = append(running, period.Name)
		}
	}
	state := h.Machine.State(c.State) // nil only in a forged journal
	facts := &casefile.Facts{Case: c, Instant: c.At, Calendar: h.Calendar}
	return len(running) > 0 && state != nil && h.Machine.IsBarred(state, facts, running)
}
