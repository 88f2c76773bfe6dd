package city

import (
	"cmp"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
)

// labelLateCases gives the labels of overdue that only the whole journal of a case can decide.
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
		if !isReplaced[p] { // otherwise the replacement takes the delay over
			p.labelOverdue()
		}
	}
	return nil
}

// currentRun returns the latest start of an active timer or, once the case has ended, of any timer. It returns zero if
// there is none.
func (p *process) currentRun() (started time.Time) {
	for _, k := range p.latest.Timers {
		if k.Active || p.latest.Outcome != "" {
			started = calendar.Later(started, k.Started)
		}
	}
	return started
}

// mergeDelays leaves one label for each episode of delay: one run of a timer, for one unit. The engine gives such an
// episode one finding, so further labels would be scored as missed. It drops a delay that began during a loop of the
// same unit in that case.
func mergeDelays(labels []Label) []Label {
	// A delay that no unit is blamed for belongs to no unit's episode, and is kept as it is.
	isDelay := func(l Label) bool {
		return (l.Indicator == "overdue" || l.Indicator == "idle") && len(l.Units) > 0
	}

	merged := slices.DeleteFunc(slices.Clone(labels), isDelay)
	for _, label := range labels {
		// The engine reports a delay inside a loop as part of the loop's finding, so no finding would match its label.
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

// absorb adds another part to an episode of delay. The episode is ambiguous only if all its parts are.
func (l *Label) absorb(part *Label) {
	isSurelyOverdue := l.isSurelyOverdue() || part.isSurelyOverdue()
	switch {
	case isSurelyOverdue:
		l.Indicator = "overdue"
		l.Alternative = ""
	case l.Indicator != part.Indicator:
		// The unit was idle, and its share is close to a threshold. The engine reports the episode as overdue if the
		// share reaches it, and otherwise as idle.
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

// liesInside reports whether a delay began during a loop that its unit took part in.
func (l Label) liesInside(loop Label) bool {
	isOwnLoop := loop.Case == l.Case && loop.Indicator == "ping-pong" && slices.Contains(loop.Units, l.Units[0])
	return isOwnLoop && !l.From.Before(loop.From) && !l.From.After(loop.To)
}
