package eventlog

import (
	"iter"
	"slices"
)

// sampleEvents is roughly how many events [Analysis.AddAll] buffers to detect whether a log lists the newest event
// first. They must be buffered because a log is read only once.
const sampleEvents = 10_000

// AddAll adds all cases of a log to the statistics. It stops at the first error from the iterator or from
// [Analysis.Add].
//
// Some logs list the newest event first. Sorting by time does not fully correct that, because events with equal
// timestamps would stay reversed. Unlike Add, AddAll detects such a log from a sample of its first cases, and then
// reverses the events of every case.
func (a *Analysis) AddAll(traces iter.Seq2[*Trace, error]) error {
	var sample []*Trace
	events := 0
	for trace, err := range traces {
		if err != nil {
			return err
		}
		if events >= sampleEvents {
			if err := a.Add(trace); err != nil {
				return err
			}
			continue
		}

		sample = append(sample, trace.clone())
		events += max(len(trace.Events), 1) // an empty case takes memory too
		if events >= sampleEvents {
			if err := a.addSample(sample); err != nil {
				return err
			}
			sample = nil
		}
	}

	if len(sample) == 0 {
		return nil
	}
	return a.addSample(sample)
}

// addSample uses the first cases of a log to detect whether the log lists the newest event first, and then adds those
// cases to the statistics.
func (a *Analysis) addSample(sample []*Trace) error {
	a.f.IsNewestFirst = !a.o.FileOrder && isNewestFirst(sample, &a.o)
	for _, trace := range sample {
		if err := a.Add(trace); err != nil {
			return err
		}
	}
	return nil
}

// isNewestFirst reports whether the traces list their events from newest to oldest. Real logs have a few events out of
// order, so it is enough that three quarters of consecutive pairs go back in time. Pairs with equal timestamps are
// ignored.
func isNewestFirst(traces []*Trace, opts *AnalysisOptions) bool {
	var line timeline
	var forwards, backwards int
	for _, trace := range traces {
		line.read(trace, opts)
		timed := slices.DeleteFunc(line.events, func(e timedEvent) bool { return !e.timed })
		for i := 1; i < len(timed); i++ {
			switch {
			case timed[i].at > timed[i-1].at:
				forwards++
			case timed[i].at < timed[i-1].at:
				backwards++
			}
		}
	}
	return backwards > 0 && backwards >= 3*forwards
}
