package directory

import (
	"context"
	"errors"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/configlog"
	"github.com/motcua/motcua/engine/domain/journal"
)

// ConfigLogReader is a function that returns a district's configuration. Use [ConfigLogs.Refresh] if a commit will
// depend on the result. Use [ConfigLogs.Recent], which may return a slightly older result, for a query.
type ConfigLogReader func(ctx context.Context, district string) (*configlog.State, error)

// ConsentedFrom returns the earliest time, at or after the given time, at which one district accepts child cases from
// another. It returns the zero time if there is none. Pass the receiver's configuration and the sender's name.
//
// A district accepts work only from senders to which it has consented, either explicitly or through a link such as a
// province or a merger. If the sender has been merged with other districts, consent for any of them counts.
func (read ConfigLogReader) ConsentedFrom(
	ctx context.Context, asked *configlog.State, asker string, from time.Time,
) (time.Time, error) {
	own, err := read(ctx, asker)
	if err != nil {
		return time.Time{}, err
	}

	for at := from; !at.IsZero(); {
		lineage, err := read.lineageAt(ctx, own, at)
		if err != nil {
			return time.Time{}, err
		}
		if asked.Timeline.At(at).ConsentsTo(lineage.District, lineage.Timeline.At(at)) {
			return at, nil
		}
		// The answer can change only when one of these configurations changes, so skip ahead to the next change.
		at = afterNextChange(at, asked, own, lineage)
	}
	return time.Time{}, nil
}

// AskersOf returns the ids of the officers who requested a review, and so must not carry it out themselves. The review
// is done in a child case, described by req. parent is the district of the parent case.
//
// Officer ids are local to a district, so the result includes only officers of the reviewing district, and of any
// districts merged with it by the given time.
func (read ConfigLogReader) AskersOf(
	ctx context.Context, parent string, req *journal.ChildRequest, at time.Time,
) ([]string, error) {
	if len(req.Askers) == 0 {
		return nil, nil
	}

	asked, err := read(ctx, req.District)
	if err != nil {
		return nil, err
	}
	lineage, err := read.lineageAt(ctx, asked, at)
	if err != nil {
		return nil, err
	}
	return req.AskersIn(append(lineage.Timeline.At(at).Continues(), lineage.District), parent), nil
}

// lineageAt takes a district's configuration, and returns the configuration of its successor at the given time. A
// successor is a district that has taken over others, as in a merger. If there is no successor in this database,
// lineageAt returns the configuration that it was given.
func (read ConfigLogReader) lineageAt(
	ctx context.Context, own *configlog.State, at time.Time,
) (*configlog.State, error) {
	successor := own.Timeline.At(at).ContinuedBy()
	if successor == "" {
		return own, nil
	}

	state, err := read(ctx, successor)
	if errors.Is(err, ErrNoDistrict) {
		return own, nil
	}
	return state, err
}

// afterNextChange returns the next time at which a change to staff or units takes effect in any of the given districts.
// The search starts at the given time. It returns the zero time if there are no more changes.
//
// A change takes effect one tick (a microsecond) after its timestamp, and the result includes that tick.
func afterNextChange(at time.Time, configLogs ...*configlog.State) (first time.Time) {
	for _, state := range configLogs {
		next := state.Timeline.NextChange(at)
		if !next.IsZero() {
			first = calendar.Earliest(first, next.Add(calendar.Tick))
		}
	}
	return first
}
