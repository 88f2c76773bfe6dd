package main

import (
	"context"
	"errors"

	"github.com/spf13/cobra"

	"github.com/motcua/motcua/adapters/render"
	"github.com/motcua/motcua/cmd/internal/cli"
	"github.com/motcua/motcua/engine/audit"
	"github.com/motcua/motcua/engine/errs"
)

func auditCheckpointCmd(app *app) *cobra.Command {
	var district string
	cmd := &cobra.Command{
		Use:   "checkpoint",
		Short: app.Tr("Print a signed checkpoint for a witness to keep"),
		Long: app.Tr("Print a checkpoint: a signed hash of the district log and the configuration log. A checkpoint is\na " +
			"few lines long and contains no personal data.\n\nSend the checkpoint to the witness before officers " +
			"record anything more. An entry that is recorded after\nthe checkpoint is made, but before the witness " +
			"receives the checkpoint, will look backdated in an audit."),
		Example: "  motcua audit checkpoint\n  motcua audit checkpoint --district phuong-hoan-kiem > today.txt",
		Args:    cobra.NoArgs,
		RunE: app.withStore(cli.ReadOnly, func(ctx context.Context, s *session, _ []string) error {
			if district != "" {
				return app.PrintResult(s.checkpointDistrict(ctx, district))
			}
			return app.PrintResult(s.checkpointAllDistricts(ctx))
		}),
	}

	app.Flags(cmd).Add(&district, "--district DISTRICT", "Print the checkpoint of only this district (default: all)")
	return cmd
}

// checkpointDistrict returns a checkpoint for one district. The district may be given by ID or by name.
func (s *session) checkpointDistrict(ctx context.Context, district string) (audit.Checkpoint, error) {
	// Try the text as an ID first. Name resolution would skip a district that has been merged into another, but such a
	// district still has its own log and checkpoints.
	checkpointer := audit.NewCheckpointer(s.engine)
	doc, err := checkpointer.Checkpoint(ctx, district, audit.CheckpointSizes{})
	if !errors.Is(err, errs.ErrNotFound) {
		return doc, err
	}

	if err := s.within(ctx, &district); err != nil {
		return audit.Checkpoint{}, err
	}
	return checkpointer.Checkpoint(ctx, district, audit.CheckpointSizes{})
}

// checkpointAllDistricts returns a checkpoint for every district in the database.
func (s *session) checkpointAllDistricts(ctx context.Context) (render.Checkpoints, error) {
	checkpointer := audit.NewCheckpointer(s.engine)
	logs, err := checkpointer.Logs(ctx)
	if err != nil {
		return render.Checkpoints{}, err
	}

	all := render.Checkpoints{Checkpoints: []audit.Checkpoint{}}
	for _, district := range logs.Districts {
		doc, err := checkpointer.Checkpoint(ctx, district, audit.CheckpointSizes{})
		// On Citus (distributed PostgreSQL), a new district is listed before its first record is stored, so it may have
		// no log yet. Skip it, so that the other districts still get their checkpoints.
		if errors.Is(err, errs.ErrNotFound) {
			continue
		}
		if err != nil {
			return render.Checkpoints{}, err
		}
		all.Checkpoints = append(all.Checkpoints, doc)
	}
	return all, nil
}
