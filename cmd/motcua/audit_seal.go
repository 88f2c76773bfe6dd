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

func auditSealCmd(app *app) *cobra.Command {
	var district string
	cmd := &cobra.Command{
		Use:   "seal",
		Short: app.Say("Print a seal (signed checkpoint) for a witness to keep"),
		Long: app.Say(`Print a seal: a signed checkpoint of a district's whole log and configuration history. A seal is a few
lines long and contains no personal data.

Send the seal to the witness before work continues. Entries that are recorded after the seal is made,
but before the witness receives it, will look backdated.`),
		Example: "  motcua audit seal\n  motcua audit seal --district phuong-hoan-kiem > today.txt",
		Args:    cobra.NoArgs,
		RunE: app.withStore(cli.ReadOnly, func(ctx context.Context, s *session, _ []string) error {
			if district != "" {
				return app.PrintResult(s.sealDistrict(ctx, district))
			}
			return app.PrintResult(s.sealAllDistricts(ctx))
		}),
	}

	app.Flags(cmd).Add(&district, "--district DISTRICT", "Seal only this district (default: all)")
	return cmd
}

// sealDistrict returns the seal of the district that the user typed.
func (s *session) sealDistrict(ctx context.Context, district string) (audit.Seal, error) {
	// Try the text as an id first. Resolving it would pass over a district that was merged,
	// whose log is still sealed by itself.
	sealer := audit.NewSealer(s.engine)
	doc, err := sealer.Seal(ctx, district, audit.SealSizes{})
	if !errors.Is(err, errs.ErrNotFound) {
		return doc, err
	}

	if err := s.within(ctx, &district); err != nil {
		return audit.Seal{}, err
	}
	return sealer.Seal(ctx, district, audit.SealSizes{})
}

// sealAllDistricts returns the seal of every district that has been created.
func (s *session) sealAllDistricts(ctx context.Context) (render.Seals, error) {
	sealer := audit.NewSealer(s.engine)
	logs, err := sealer.Logs(ctx)
	if err != nil {
		return render.Seals{}, err
	}

	all := render.Seals{Seals: []audit.Seal{}}
	for _, district := range logs.Districts {
		doc, err := sealer.Seal(ctx, district, audit.SealSizes{})
		// On Citus, a district's name is entered in the directory before its first record is stored. If that record is
		// still being written, or has failed, there is nothing to seal, and the other districts still need their seals.
		if errors.Is(err, errs.ErrNotFound) {
			continue
		}
		if err != nil {
			return render.Seals{}, err
		}
		all.Seals = append(all.Seals, doc)
	}
	return all, nil
}
