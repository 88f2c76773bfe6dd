package eventlog

import (
	"iter"
	"slices"
)

// sampleEvents is how many events [Analysis.AddAll] reads ahead to find the direction of a log. It bounds the memory
// that this takes, because a log is read only once.
const sampleEvents = 10_000

// AddAll adds the cases of a whole log. It stops at the first error, which comes from traces or from [Analysis.Add].
//
// Unlike Add, it recognises a log that lists the newest event first, and then takes events with the same time in
// reverse file order. The direction is decided once, from the first cases, because a case whose events all have the
// same date does not show it.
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

// addSample decides the direction of the log from its first cases, and adds those cases.
func (a *Analysis) addSample(sample []*Trace) error {
	a.f.IsNewestFirst = !a.o.FileOrder && isNewestFirst(sample, &a.o)
	for _, trace := range sample {
		if err := a.Add(trace); err != nil {
			return err
		}
	}
	return nil
}

// isNewestFirst reports whether time runs backwards within the traces. Real logs have a few events out of order, so it
// is enough that three quarters of the changes of time between consecutive events go back.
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
