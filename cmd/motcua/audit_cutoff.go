package main

import (
	"context"
	"slices"
	"time"

	"github.com/motcua/motcua/cmd/internal/cli"
	"github.com/motcua/motcua/engine/calendar/timetext"
	"github.com/motcua/motcua/engine/domain/checkpoint"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/engine/view/auditview"
)

// receivedUntil implements the flag --until of `motcua audit replay`. It filters the saved checkpoints, and hides those
// that the auditor received after the given time. This lets the auditor check an older copy of the database, which
// cannot match newer checkpoints. It is an error if no checkpoint remains.
func (a *app) receivedUntil(
	ctx context.Context, checkpoints checkpoint.Archive, until string,
) (checkpoint.Archive, cutoff, error) {
	if checkpoints == nil {
		return nil, cutoff{}, cli.MissingFlag("--checkpoints")
	}

	zone := a.storeZone(ctx)
	at, err := timetext.ParseAsOf(until, zone)
	if err != nil {
		return nil, cutoff{}, err
	}

	beforeRestore, err := a.lastBeforeRestore(ctx, checkpoints)
	if err != nil {
		return nil, cutoff{}, err
	}
	if beforeRestore.After(at) {
		at = beforeRestore
	}

	received := checkpoint.Until(checkpoints, at)
	districts, err := received.Districts()
	if err != nil {
		return nil, cutoff{}, err
	}
	// Show the UTC offset, because `motcua audit witness` prints the times of checkpoints in UTC.
	local := zone.Local(at)
	if len(districts) == 0 {
		return nil, cutoff{}, cli.BadInput("no checkpoint was received by %s; a copy that is older than every checkpoint cannot be checked against them, so ask for a newer copy",
			local.Format(time.RFC3339))
	}
	ignored, err := describeCutoff(checkpoints, local)
	return received, ignored, err
}

// lastBeforeRestore returns the time of the last checkpoint that is known to precede a restore which the database
// records, or the zero time. The database is newer than that checkpoint, so no cutoff may hide what the restore lost.
func (a *app) lastBeforeRestore(ctx context.Context, checkpoints checkpoint.Archive) (last time.Time, err error) {
	s, err := a.tryOpen(ctx, a.DB, cli.ReadOnly)
	if err != nil {
		return last, err
	}
	defer s.close()

	districts, err := checkpoints.Districts()
	if err != nil {
		return last, err
	}
	for _, name := range districts {
		district, err := s.engine.Operator().InDistrict(name).District(ctx)
		if err != nil { // the audit reports a missing or damaged district
			continue
		}
		all, err := checkpoints.Checkpoints(name)
		if err != nil {
			return last, err
		}
		for i := 1; i < len(all); i++ {
			isDeclared := func(epoch view.Epoch) bool { return epoch.ID == all[i].Epoch }
			if all[i].Epoch != all[i-1].Epoch && slices.ContainsFunc(district.Epochs, isDeclared) &&
				all[i-1].Received.After(last) {
				last = all[i-1].Received
			}
		}
	}
	return last, nil
}

// cutoff describes the checkpoints that --until hides from an audit.
type cutoff struct {
	text i18n.Text // says how many there are
	// contradiction is set if the witness marked one of them as a contradiction. The audit must then fail, because a
	// well-chosen cutoff would otherwise give a rewritten history a clean verdict.
	contradiction *auditview.Discrepancy
}

func describeCutoff(checkpoints checkpoint.Archive, until time.Time) (cutoff, error) {
	districts, err := checkpoints.Districts()
	if err != nil {
		return cutoff{}, err
	}

	var described cutoff
	var ignored int
	for _, district := range districts {
		all, err := checkpoints.Checkpoints(district)
		if err != nil {
			return cutoff{}, err
		}
		for _, kept := range all {
			if !kept.Received.After(until) {
				continue
			}
			ignored++
			if kept.Contradicts && described.contradiction == nil {
				why := i18n.T("the witness marked the checkpoint of %s as contradicting an earlier one, and --until cannot excuse that; audit a new copy without --until",
					kept.Received.In(until.Location()).Format(time.RFC3339))
				described.contradiction = &auditview.Discrepancy{
					Check: auditview.CheckCheckpointLog, District: district, Message: why, English: why.EN,
				}
			}
		}
	}

	described.text = i18n.T("Checkpoints received after %s and ignored because of --until: %d.",
		until.Format(time.RFC3339), ignored)
	return described, nil
}
