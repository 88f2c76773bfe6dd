package main

import (
	"context"

	"github.com/spf13/cobra"

	"github.com/motcua/motcua/engine"
)

func casePayCmd(app *app) *cobra.Command {
	flags := newCommandFlags(engine.Pay)
	cmd := &cobra.Command{
		Use:     "pay CASE --amount AMOUNT",
		Short:   app.Tr("Record a fee, or a part of it, that you have just taken"),
		Example: `  motcua case pay 0001 --as gam --amount 20000 --reference BL-0042`,
		Args:    cobra.ExactArgs(1),
		RunE: app.update(func(ctx context.Context, s *session, args []string) error {
			if err := flags.complete(ctx, s, args[0]); err != nil {
				return s.printRefusal(err)
			}
			result, err := s.Do(ctx, flags.ref, flags.Command)
			return s.printAnswer(ctx, result, err)
		}),
	}
	flags.addForCase(app, cmd)
	app.Flags(cmd).Add(flags.setter(engine.KeyAmount), "--amount AMOUNT", "Give the amount that you take now, without any earlier payment")
	app.Flags(cmd).Add(flags.setter(engine.KeyReference), "--reference TEXT", "Give a reference, such as the number of the receipt")
	return cmd
}
