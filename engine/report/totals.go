package report

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/internal/apicall"
	"github.com/motcua/motcua/engine/internal/convert/errmap"
	"github.com/motcua/motcua/engine/internal/runtime/directory"
	"github.com/motcua/motcua/engine/internal/runtime/node"
	"github.com/motcua/motcua/engine/store"
)

// StoreTotals holds case counts for all districts of a store together. [Totals] computes them for monitoring.
type StoreTotals struct {
	// Districts is the number of districts that were counted. A district is not counted if its database did not
	// respond, or if it has been relocated to another database.
	Districts int
	// Open is the number of open applications in those districts. Overdue is the number of open cases that have missed
	// the applicant's due date or the time limit of a step. Both come from the stored case summaries, which may lag
	// behind the journals.
	Open, Overdue int64
}

// totalsAtOnce is the number of districts that are counted in one read. The limit keeps each read short.
const totalsAtOnce = 200

// Totals counts the open and the overdue cases of all districts, for monitoring metrics. It checks no rights. It uses
// only the stored case summaries, so it reads no journal and keeps no district's configuration log in memory. It leaves
// out confidential cases, and cases that were voided and excluded from statistics (see [store.Uncounted]).
//
// A district that cannot be counted is skipped without an error; StoreTotals.Districts says how many were counted.
// Totals returns an error if the current time or the list of districts cannot be read, or if ctx is done. It can also
// fail if a configuration log is damaged.
func Totals(ctx context.Context, eng *engine.Engine) (totals StoreTotals, err error) {
	host := apicall.Unwrap(eng)
	now, err := host.Districts.Now(ctx)
	if err != nil {
		return StoreTotals{}, err
	}

	logs, err := host.Node.Districts.Logs(ctx)
	// Ignore an error that only says that some districts did not respond. The logs variable then lists the other
	// districts.
	if _, err = directory.Missing(err); err != nil {
		return StoreTotals{}, errmap.Wrap(err)
	}
	metadata, err := host.Node.Districts.ListMetadata(ctx, logs)
	// After an error, metadata still has the districts that could be read, so tolerate an outage. Fail on damage,
	// because damage lasts and would lower the figures permanently.
	if errors.Is(err, store.ErrCorrupt) {
		return StoreTotals{}, errmap.Wrap(err)
	}

	var names []string
	for _, meta := range metadata {
		// Skip a district that has been relocated to another database, because only its old copy is here.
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

	// The errors of Gather were ignored, so check ctx. Otherwise a cancellation would look like districts that did not
	// respond.
	if err := ctx.Err(); err != nil {
		return StoreTotals{}, errmap.Wrap(err)
	}
	return totals, nil
}

// count returns the total numbers of open applications and late cases in the named districts, from their stored case
// summaries.
func count(ctx context.Context, n *node.Node, names []string, now time.Time) (StoreTotals, error) {
	totals := StoreTotals{Districts: len(names)}
	byDistrict, err := n.Summaries.Count(ctx, names, now)
	for _, counts := range byDistrict {
		for _, group := range counts {
			// Do not use Group.IsApplication here. A transferred application has a case in each district, and
			// IsApplication counts only one of them, which may not be the open one. At most one is open, so count all
			// open cases except child cases and internal tasks.
			if isOpen := group.Outcome == ""; isOpen && !group.IsChild() && !group.IsTask() {
				totals.Open += group.Cases
			}
			totals.Overdue += group.Late
		}
	}
	return totals, err
}
