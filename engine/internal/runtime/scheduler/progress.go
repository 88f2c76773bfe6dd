package scheduler

import (
	"context"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/internal/runtime/cursor"
	"github.com/motcua/motcua/engine/internal/runtime/directory"
	"github.com/motcua/motcua/engine/internal/runtime/health"
	"github.com/motcua/motcua/engine/internal/runtime/summary"
)

// Progress reports where each named district's log ends, and how far background work has processed that log. With no
// names, it reports on all districts. The result is sorted by district, and omits districts that do not exist.
//
// If only some districts are unreachable, Progress returns the others together with a *directory.MissingError; see
// [directory.Gather].
func (s *Scheduler) Progress(ctx context.Context, names ...string) (logs []cursor.Log, err error) {
	if len(names) == 0 {
		names, err = s.Directory.Names(ctx)
		if err != nil {
			return nil, err
		}
	}

	parts, err := directory.Gather(ctx, s.Directory, names, s.readProgress)
	logs = slices.Concat(parts...)
	slices.SortFunc(logs, func(a, b cursor.Log) int { return strings.Compare(a.District, b.District) })
	return logs, err
}

// readProgress reads where the log of each named district ends, and how far the background tasks that deliver messages
// and update case summaries have got.
func (s *Scheduler) readProgress(ctx context.Context, names []string) (logs []cursor.Log, err error) {
	heads, err := s.Store.Districts(ctx, names...)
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

// Lags returns the background work that has been outstanding for more than a second, for use in alerts. That includes
// running jobs, and districts whose message delivery or case summaries are behind their log. A short lag is normal,
// because entries are processed in batches.
//
// A district's lag is measured from the call of Lags that first noticed it. The progress is read from the store, so it
// does not matter which process does the work. An unreachable district keeps its previous status.
//
// Lags returns nil unless [Scheduler.Run] is active and the clock is real.
func (s *Scheduler) Lags(ctx context.Context) ([]health.Stall, error) {
	// Lag is expected if the background loop is not running. It is also expected on a virtual clock, where summaries
	// wait until somebody advances the time.
	if !s.Health.IsRunning() || s.Clock.IsVirtual() {
		return nil, nil
	}

	logs, progressErr := s.Progress(ctx)
	for _, log := range logs {
		reached := min(log.Delivered, log.Summarised)
		// A district that has been relocated to another database gets no work here, so its cursors may stay behind for
		// ever.
		metadata := s.ConfigLogs.LastMetadata(log.District) // nil if this node has none cached
		hasLeft := metadata != nil && metadata.HasLeft
		if reached >= log.End || hasLeft {
			s.Health.EndReadersLag(log.District)
		} else {
			s.Health.AwaitReaders(log.District, reached, log.End)
		}
	}

	// Do not fail if only some districts are unreachable, because the background loop reports those.
	_, err := directory.Missing(progressErr)
	return s.Health.Lags(), err
}
