package report

import (
	"cmp"
	"maps"
	"slices"
	"time"
)

// timeSample collects the times that a step took, and the allowances that it had.
type timeSample struct {
	times   []time.Duration
	budgets map[time.Duration]int // how often each was given
}

func (s *timeSample) add(used time.Duration) { s.times = append(s.times, used) }

func (s *timeSample) addBudget(allowed time.Duration) {
	if s.budgets == nil {
		s.budgets = map[time.Duration]int{}
	}
	s.budgets[allowed]++
}

// describe returns the percentiles of the sample, and its commonest allowance.
func (s *timeSample) describe() StepTimes {
	described := StepTimes{Measured: len(s.times)}
	if len(s.times) > 0 {
		sorted := slices.Sorted(slices.Values(s.times))
		described.MedianSeconds = new(seconds(nearestRank(sorted, 50)))
		described.P90Seconds = new(seconds(nearestRank(sorted, 90)))
	}

	if len(s.budgets) > 0 {
		// Of equally common allowances MaxFunc returns the first. That is the shortest, and so the least extended.
		shortestFirst := slices.Sorted(maps.Keys(s.budgets))
		byFrequency := func(a, b time.Duration) int { return cmp.Compare(s.budgets[a], s.budgets[b]) }
		described.AllowedSeconds = new(seconds(slices.MaxFunc(shortestFirst, byFrequency)))
	}
	return described
}

// nearestRank returns the least of some sorted times that at least a percentage of them do not exceed. There must be
// at least one.
func nearestRank(sorted []time.Duration, percent int) time.Duration {
	rank := (len(sorted)*percent + 99) / 100 // rounded up, and counted from 1
	return sorted[rank-1]
}
