package city

import (
	"cmp"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
)

// labelLateCases records which units the engine should blame for each late case, as "overdue" labels. It runs at the
// end of the simulation, because each unit's share of the delay depends on the case's whole journal.
func (c *City) labelLateCases() error {
	for _, p := range c.processes {
		if err := p.catchUp(); err != nil {
			return err
		}
	}

	isReplaced := map[*process]bool{}
	for _, p := range c.processes {
		isReplaced[p.replaced()] = true
	}
	for _, p := range c.processes {
		if !isReplaced[p] { // the delay of a voided case is counted in its replacement
			p.labelOverdue()
		}
	}
	return nil
}

// latestTimerStart returns when the case's clock last started: the latest start time among its active timers, or zero
// if none is active. For a case that has ended, it considers all timers. mergeDelays uses this time to tell whether two
// delays belong together.
func (p *process) latestTimerStart() (started time.Time) {
	for _, k := range p.latest.Timers {
		if k.Active || p.latest.Outcome != "" {
			started = calendar.Later(started, k.Started)
		}
	}
	return started
}

// mergeDelays returns a copy of the labels, with only one label for each delay. A label describes a problem in a
// simulated case that the engine is expected to detect. The engine reports each delay once, so a second label would
// count as an undetected problem.
//
//   - Labels for "idle" and "overdue" are merged if they have the same case and units, and no timer was restarted
//     between them.
//   - Such a label is dropped if the delay began during a "ping-pong" loop for which the same unit is blamed.
func mergeDelays(labels []Label) []Label {
	// Labels that blame no unit are never merged.
	isDelay := func(l Label) bool {
		return (l.Indicator == "overdue" || l.Indicator == "idle") && len(l.Units) > 0
	}

	merged := slices.DeleteFunc(slices.Clone(labels), isDelay)
	for _, label := range labels {
		// The engine reports a delay during a loop as part of the loop's finding, so no finding would match this label.
		if !isDelay(label) || slices.ContainsFunc(labels, label.liesInside) {
			continue
		}

		i := slices.IndexFunc(merged, func(other Label) bool {
			isSameRun := other.Case == label.Case && other.run.Equal(label.run)
			return isSameRun && isDelay(other) && slices.Equal(other.Units, label.Units)
		})
		if i < 0 {
			merged = append(merged, label)
			continue
		}
		merged[i].absorb(&label)
	}
	return merged
}

// absorb merges another label into l. Both labels must describe the same delay, which the engine reports as one
// finding. The merged label covers both periods. It is ambiguous, and so exempt from scoring, only if both labels were.
func (l *Label) absorb(part *Label) {
	isSurelyOverdue := l.isSurelyOverdue() || part.isSurelyOverdue()
	switch {
	case isSurelyOverdue:
		l.Indicator = "overdue"
		l.Alternative = ""
	case l.Indicator != part.Indicator:
		// One label is "idle". The other is "overdue", but is borderline, so the engine may report the delay under
		// either name. Accept both.
		l.Indicator = "idle"
		l.Alternative = "overdue"
	}

	l.From = calendar.Earliest(l.From, part.From)
	l.To = calendar.Later(l.To, part.To)
	l.Correction = cmp.Or(part.Correction, l.Correction)
	if part.Ambiguous == "" {
		l.Ambiguous = ""
	}
}

func (l *Label) isSurelyOverdue() bool { return l.Indicator == "overdue" && l.Ambiguous == "" }

// liesInside reports whether the delay that l describes began while its unit was passing the case back and forth. That
// is, loop must be a "ping-pong" label for the same case and unit, whose period includes l.From. l.Units must not be
// empty.
func (l Label) liesInside(loop Label) bool {
	isOwnLoop := loop.Case == l.Case && loop.Indicator == "ping-pong" && slices.Contains(loop.Units, l.Units[0])
	return isOwnLoop && !l.From.Before(loop.From) && !l.From.After(loop.To)
}
