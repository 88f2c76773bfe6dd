package main

import (
	"context"
	"errors"

	"github.com/spf13/cobra"

	"github.com/motcua/motcua/adapters/render"
	"github.com/motcua/motcua/cmd/internal/cli"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/audit"
)

func auditSealCmd(a *app) *cobra.Command {
	var district string
	c := &cobra.Command{
		Use:   "seal",
		Short: a.Say("Print a seal (signed checkpoint) for a witness to keep"),
		Long: a.Say(`Print a seal: a signed checkpoint of a district's whole log and configuration history. A seal is a few
lines long and contains no personal data.

Send the seal to the witness before work continues. Entries that are recorded after the seal is made,
but before the witness receives it, will look backdated.`),
		Example: "  motcua audit seal\n  motcua audit seal --district phuong-hoan-kiem > today.txt",
		Args:    cobra.NoArgs,
		RunE: a.withStore(cli.ReadOnly, func(ctx context.Context, s *session, _ []string) error {
			sealer := audit.NewSealer(s.engine)
			if district != "" {
				doc, err := sealer.Seal(ctx, district, audit.SealSizes{})
				if errors.Is(err, engine.ErrNotFound) { // not an id; resolving it first would pass over a district that was merged
					if err := s.within(ctx, &district); err != nil {
						return a.PrintResult(doc, err)
					}
					doc, err = sealer.Seal(ctx, district, audit.SealSizes{})
				}
				return a.PrintResult(doc, err)
			}
			logs, err := sealer.Logs(ctx)
			all := render.Seals{Seals: []audit.Seal{}}
			for _, district := range logs.Districts {
				doc, err := sealer.Seal(ctx, district, audit.SealSizes{})
				if err == nil {
					all.Seals = append(all.Seals, doc)
				} else if !errors.Is(err, engine.ErrNotFound) {
					return err
				}
			}
			return a.PrintResult(all, err)
		}),
	}
	a.Flags(c).Add(&district, "--district DISTRICT", "Seal only this district (default: all)")
	return c
}
