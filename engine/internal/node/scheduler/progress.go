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
// Its errors are those of [directory.Directory.Names] and [directory.Gather].
func (s *Scheduler) Progress(ctx context.Context, names ...string) (logs []cursor.Log, err error) {
	if len(names) == 0 {
		names, err = s.directory.Names(ctx)
		if err != nil {
			return nil, err
		}
	}

	parts, err := directory.Gather(ctx, s.directory, names, s.readProgress)
	logs = slices.Concat(parts...)
	slices.SortFunc(logs, func(a, b cursor.Log) int { return strings.Compare(a.District, b.District) })
	return logs, err
}

// readProgress reads where the logs of districts end, and how far their readers have come.
func (s *Scheduler) readProgress(ctx context.Context, names []string) (logs []cursor.Log, err error) {
	heads, err := s.store.Districts(ctx, names...)
	for _, head := range heads {
		logs = append(logs, cursor.Log{
			District:   head.Name,
			End:        head.Log,
			Delivered:  head.Delivered,
			Summarised: head.Summarised,
			Renewed:    summary.RenewedUpTo(&head),
		})
	}
	return logs, err
}

// Lags returns what has been awaited for more than a second: the calls of jobs that have not returned, and the
// districts whose messages or summaries have not reached the end that the log had at an earlier call. It reads the
// stored cursors, so it does not matter which node has the work, or why that is late. A short lag is normal, because
// the scheduler lets entries accumulate for summaryPause.
//
// Only a node that runs on a real clock has lags. Districts that do not answer stay as they were.
func (s *Scheduler) Lags(ctx context.Context) ([]health.Stall, error) {
	// Lags are measured in real time. Without Run no loop is there to keep up, and on a virtual clock the summaries
	// wait until somebody advances it, so a delay would be no sign of trouble.
	if !s.health.IsRunning() || s.clock.IsVirtual() {
		return nil, nil
	}

	logs, progressErr := s.Progress(ctx)
	for _, log := range logs {
		reached := min(log.Delivered, log.Summarised)
		// A district that has moved to another database gets no work here, so its cursors may stay behind for good.
		metadata := s.configLogs.LastMetadata(log.District) // nil if this node has none cached
		hasLeft := metadata != nil && metadata.HasLeft
		if reached >= log.End || hasLeft {
			s.health.EndReadersLag(log.District)
		} else {
			s.health.AwaitReaders(log.District, reached, log.End)
		}
	}

	// It is no error if only some districts do not answer, because the scheduler's loop reports those.
	_, err := directory.Missing(progressErr)
	return s.health.Lags(), err
}
