package report

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/internal/core"
	"github.com/motcua/motcua/engine/internal/node"
	"github.com/motcua/motcua/engine/internal/tenant"
	"github.com/motcua/motcua/engine/store"
)

// StoreTotals sums up all districts, for monitoring.
type StoreTotals struct {
	// Districts counts those that answered, and have not moved to another database.
	Districts int
	// Open counts their open cases, and Overdue those in which an office is late, as far as the
	// summaries have come.
	Open, Overdue int64
	// DecidedUntil is the first instant for which the days off of some district are provisional or
	// unknown, or zero without districts. Districts that have merged into another do not count.
	DecidedUntil time.Time
	// LastLoss is when the last epoch began before which work may have been lost, or zero.
	LastLoss time.Time
}

// totalsAtOnce is how many districts are counted in one read, which must be quick.
const totalsAtOnce = 200

// Totals sums up the districts that answer. It reads no case, and keeps no register in memory.
func Totals(ctx context.Context, eng *engine.Engine) (t StoreTotals, err error) {
	e := core.HostOf(eng)
	now, err := e.Now(ctx)
	if err != nil {
		return t, err
	}
	logs, err := e.Node.Logs(ctx)
	if _, err = node.Missing(err); err != nil {
		return t, tenant.Wrap(err)
	}
	outlines, err := e.Node.Outlines(ctx, logs) // Districts shows if some are missing
	if errors.Is(err, store.ErrCorrupt) {
		return t, tenant.Wrap(err)
	}
	var names []string
	for _, o := range outlines {
		if o.HasLeft {
			continue
		}
		names, t.LastLoss = append(names, o.District), calendar.Later(t.LastLoss, o.LastLoss)
		if o.ContinuedBy == "" && !o.DecidedUntil.IsZero() && (t.DecidedUntil.IsZero() || o.DecidedUntil.Before(t.DecidedUntil)) {
			t.DecidedUntil = o.DecidedUntil
		}
	}
	for some := range slices.Chunk(names, totalsAtOnce) {
		parts, _ := node.Gather(ctx, e.Node.Directory, some, func(ctx context.Context, names []string) (StoreTotals, error) {
			return count(ctx, e.Store, names, now)
		}) // Districts shows if some are missing
		for _, part := range parts {
			t.Districts, t.Open, t.Overdue = t.Districts+part.Districts, t.Open+part.Open, t.Overdue+part.Overdue
		}
	}
	return t, tenant.Wrap(ctx.Err())
}

// count counts the open and the overdue cases of districts.
func count(ctx context.Context, s store.Store, names []string, now time.Time) (StoreTotals, error) {
	t := StoreTotals{Districts: len(names)}
	byDistrict, err := s.Count(ctx, names, now, store.Grouping{Found: true})
	for _, counts := range byDistrict {
		for _, c := range counts {
			if c.Outcome == "" {
				t.Open, t.Overdue = t.Open+c.Cases, t.Overdue+c.Late
			}
		}
	}
	return t, err
}
