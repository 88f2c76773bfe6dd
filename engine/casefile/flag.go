package casefile

import "time"

// EventFlag is the engine's command to write a [Flagged] entry. No procedure can declare a name with a dot.
const EventFlag = "case.flag"

// flag writes a Flagged entry, unless the case has changed since the sender read it. The newer entry then carries the
// finding, so several nodes that notice it write only one.
func (d *decider) flag(now time.Time) error {
	hasChanged := d.cmd.Expect != 0 && d.cmd.Expect != d.c.Seq
	isOpen := d.c.Started() && !d.c.Ended()
	if hasChanged || !isOpen || d.isEdition4() {
		return nil
	}
	return d.emit(d.draft(now, Flagged))
}
