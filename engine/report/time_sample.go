package report

import (
	"cmp"
	"maps"
	"slices"
	"time"
)

// timeSample collects how long a step took in different cases, and how much time was allowed for it.
type timeSample struct {
	times   []time.Duration
	budgets map[time.Duration]int // how often each time budget occurred
}

func (s *timeSample) add(used time.Duration) { s.times = append(s.times, used) }

func (s *timeSample) addBudget(allowed time.Duration) {
	if s.budgets == nil {
		s.budgets = map[time.Duration]int{}
	}
	s.budgets[allowed]++
}

// describe returns the median and the 90th percentile of the collected durations, and the most common time budget. A
// field of the result is nil if there is no data for it.
func (s *timeSample) describe() StepTimes {
	described := StepTimes{Measured: len(s.times)}
	if len(s.times) > 0 {
		sorted := slices.Sorted(slices.Values(s.times))
		described.MedianSeconds = new(seconds(nearestRank(sorted, 50)))
		described.P90Seconds = new(seconds(nearestRank(sorted, 90)))
	}

	if len(s.budgets) > 0 {
		// If several budgets are equally common, choose the shortest. MaxFunc returns the first in a tie.
		shortestFirst := slices.Sorted(maps.Keys(s.budgets))
		byFrequency := func(a, b time.Duration) int { return cmp.Compare(s.budgets[a], s.budgets[b]) }
		described.AllowedSeconds = new(seconds(slices.MaxFunc(shortestFirst, byFrequency)))
	}
	return described
}

// nearestRank returns a percentile of a sorted, non-empty list, by the nearest-rank method. For example, the 50th
// percentile of 1, 2, 3 and 4 hours is 2 hours, and the 90th is 4 hours.
func nearestRank(sorted []time.Duration, percent int) time.Duration {
	rank := (len(sorted)*percent + 99) / 100 // rounded up, and counted from 1
	return sorted[rank-1]
}
