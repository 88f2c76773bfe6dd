package directory

import (
	"context"
	"errors"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/internal/configlog"
	"github.com/motcua/motcua/engine/journal"
)

// ConfigLogReader returns the register of a district. It is [Registers.Refresh] if a commit will rest on the result, and
// [Registers.Recent] in a query.
type ConfigLogReader func(ctx context.Context, district string) (*configlog.State, error)

// ConsentedFrom returns the first instant, not before from, at which the asked district consents to the lineage of
// another. It returns zero if there is no such instant yet.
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
		// The answer can change only when one of these registers does, so only those instants are tried.
		at = afterNextChange(at, asked, own, lineage)
	}
	return time.Time{}, nil
}

// AskersOf returns the askers of a child that a case of the district parent requests, and that opens at an instant.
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

// lineageAt returns the register of the district that continues another at an instant, which names the whole lineage.
// It returns own if there is no such district, or if that one is kept in another database.
func (read ConfigLogReader) lineageAt(ctx context.Context, own *configlog.State, at time.Time) (*configlog.State, error) {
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

// afterNextChange returns the first instant after at from which any of the registers says something else, or zero.
func afterNextChange(at time.Time, configLogs ...*configlog.State) (first time.Time) {
	for _, state := range configLogs {
		next := state.Timeline.NextChange(at)
		if !next.IsZero() {
			first = calendar.Earliest(first, next.Add(calendar.Tick))
		}
	}
	return first
}
