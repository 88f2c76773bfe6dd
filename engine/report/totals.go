package report

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/internal/core"
	"github.com/motcua/motcua/engine/internal/errmap"
	"github.com/motcua/motcua/engine/internal/node"
	"github.com/motcua/motcua/engine/internal/node/directory"
	"github.com/motcua/motcua/engine/store"
)

// StoreTotals are figures about all districts of a store, for monitoring.
type StoreTotals struct {
	// Districts is the number of districts that were counted. A district is missing if its database did not answer, or
	// if it has moved to another database.
	Districts int
	// Open is the number of open applications in those districts, and Overdue the number of open cases in which an
	// office is late. Both come from the stored summaries, which may lag behind the journals.
	Open, Overdue int64
}

// totalsAtOnce is how many districts are counted in one read. It keeps each read short.
const totalsAtOnce = 200

// Totals counts the open and the overdue cases of all districts, except confidential and [store.Uncounted] ones. It
// reads no case, and keeps no register in memory.
//
// It acts for nobody, and checks no right. A district that cannot be counted is left out without an error, which shows
// in StoreTotals.Districts. Totals fails if the time or the list of districts cannot be read, or if ctx ends. It can
// also fail on a damaged register.
func Totals(ctx context.Context, eng *engine.Engine) (totals StoreTotals, err error) {
	host := core.Unwrap(eng)
	now, err := host.Districts.Now(ctx)
	if err != nil {
		return StoreTotals{}, err
	}

	logs, err := host.Node.Districts.Logs(ctx)
	// Missing drops the error that says that only some districts did not answer. logs then has the others.
	if _, err = directory.Missing(err); err != nil {
		return StoreTotals{}, errmap.Wrap(err)
	}
	metadata, err := host.Node.Districts.ListMetadata(ctx, logs)
	// With an error, metadata still has the districts that could be read. Unlike an outage, damage lasts, so it
	// fails the call instead of lowering the figures for good.
	if errors.Is(err, store.ErrCorrupt) {
		return StoreTotals{}, errmap.Wrap(err)
	}

	var names []string
	for _, meta := range metadata {
		// A district that has left has moved to another database, and only its old copy is here.
		if !meta.HasLeft {
			names = append(names, meta.District)
		}
	}

	countPart := func(ctx context.Context, names []string) (StoreTotals, error) {
		return count(ctx, host.Node, names, now)
	}
	for batch := range slices.Chunk(names, totalsAtOnce) {
		parts, _ := directory.Gather(ctx, host.Node.Directory, batch, countPart)
		for _, part := range parts {
			totals.Districts += part.Districts
			totals.Open += part.Open
			totals.Overdue += part.Overdue
		}
	}

	// The errors of Gather were ignored, so an ended ctx would otherwise pass for districts that did not answer.
	if err := ctx.Err(); err != nil {
		return StoreTotals{}, errmap.Wrap(err)
	}
	return totals, nil
}

// count counts the open and the overdue cases of districts.
func count(ctx context.Context, n *node.Node, names []string, now time.Time) (StoreTotals, error) {
	totals := StoreTotals{Districts: len(names)}
	byDistrict, err := n.Summaries.Count(ctx, names, now)
	for _, counts := range byDistrict {
		for _, group := range counts {
			// An application has one open case at most, which need not be the one in which an overview counts it.
			if isOpen := group.Outcome == ""; isOpen && !group.IsChild() {
				totals.Open += group.Cases
			}
			totals.Overdue += group.Late
		}
	}
	return totals, err
}
