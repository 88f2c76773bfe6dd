package city

import (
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

// currentRun returns when the clock that is running last started, or zero if none is running.
func (p *process) currentRun() (started time.Time) {
	for _, k := range p.latest.Clocks {
		if k.Active || p.latest.Outcome != "" {
			started = calendar.Later(started, k.Started)
		}
	}
	return started
}

// mergeDelays leaves one label for each episode of delay: one run of a clock, for one unit. The engine gives such an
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

		// If a share is close to its threshold, the episode may be reported under either indicator.
		if known := &merged[i]; isOverdueInDoubt(known, &label) {
			known.Ambiguous = nearThreshold
			label.Ambiguous = nearThreshold
			merged = append(merged, label)
			continue
		}

		// An episode is overdue if any part of it is, and ambiguous only if all parts are.
		episode := &merged[i]
		episode.From = calendar.Sooner(episode.From, label.From)
		episode.To = calendar.Later(episode.To, label.To)
		if label.Indicator == "overdue" {
			episode.Indicator = label.Indicator
		}
		if label.Ambiguous == "" {
			episode.Ambiguous = ""
		}
	}
	return merged
}

// isOverdueInDoubt reports whether a label of idleness is followed by an ambiguous one of overdue.
func isOverdueInDoubt(earlier, later *Label) bool {
	return earlier.Indicator == "idle" && later.Indicator == "overdue" && later.Ambiguous != ""
}

// liesInside reports whether a delay began during a loop that its unit took part in.
func (l Label) liesInside(loop Label) bool {
	isOwnLoop := loop.Case == l.Case && loop.Indicator == "ping-pong" && slices.Contains(loop.Units, l.Units[0])
	return isOwnLoop && !l.From.Before(loop.From) && !l.From.After(loop.To)
}
