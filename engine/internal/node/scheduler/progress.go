package scheduler

import (
	"context"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/internal/node/cursor"
	"github.com/motcua/motcua/engine/internal/node/directory"
	"github.com/motcua/motcua/engine/internal/node/health"
	"github.com/motcua/motcua/engine/internal/node/summary"
)

// Progress returns the logs of the named districts that exist, sorted, or of all if none is named.
// Its errors are those of [directory.Gather].
func (s *Scheduler) Progress(ctx context.Context, names ...string) (logs []cursor.Log, err error) {
	if len(names) == 0 {
		if names, err = s.directory.Names(ctx); err != nil {
			return nil, err
		}
	}
	parts, err := directory.Gather(ctx, s.directory, names, func(ctx context.Context, names []string) (logs []cursor.Log, err error) {
		cursors, err := s.store.Cursors(ctx, names...)
		if err != nil {
			return nil, err
		}
		districts, err := s.store.Districts(ctx, names...)
		for _, d := range districts {
			own := cursors[d.Name]
			logs = append(logs, cursor.Log{
				District: d.Name, End: d.Log, Delivered: own[cursor.Delivery], Summarised: own[cursor.Summary],
				Renewed: summary.RenewedUpTo(own),
			})
		}
		return logs, err
	})
	logs = slices.Concat(parts...)
	slices.SortFunc(logs, func(a, b cursor.Log) int { return strings.Compare(a.District, b.District) })
	return logs, err
}

// Lags returns the calls of jobs that have not returned, and the districts whose messages or summaries have not reached
// the end that the log had at an earlier call. It reads the stored cursors, so it does not matter which node has the
// work, or why that is late. A cursor with nothing to do may be left unsaved for summary.RenewalInterval.
//
// Only a node that runs on a real clock has lags. Districts that do not answer stay as they were.
func (s *Scheduler) Lags(ctx context.Context) ([]health.Stall, error) {
	if !s.health.IsRunning() || s.clock.IsVirtual() {
		return nil, nil
	}
	logs, err := s.Progress(ctx)
	for _, l := range logs {
		reached := min(l.Delivered, l.Summarised)
		metadata := s.registers.LastMetadata(l.District)
		hasLeft := metadata != nil && metadata.HasLeft
		if reached >= l.End || hasLeft {
			s.health.EndReadersLag(l.District)
		} else {
			s.health.AwaitReaders(l.District, reached, l.End)
		}
	}
	_, err = directory.Missing(err)
	return s.health.Lags(), err
}
