package main

import (
	"context"

	"github.com/spf13/cobra"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/errs"
)

func caseOptionsCmd(a *app) *cobra.Command {
	var at, procedure, received string
	f := newCommandFlags("")
	f.isDraft = true
	c := &cobra.Command{
		Use:   "options CASE [EVENT] | options --open PROCEDURE",
		Short: a.Say("Show the possible moves, what each move needs, and why others are refused"),
		Example: `  motcua case options 0001 --as minh
  motcua case options --open birth-registration --as diep`,
		Args: func(c *cobra.Command, args []string) error {
			if procedure != "" {
				return cobra.ExactArgs(0)(c, args)
			}
			return cobra.RangeArgs(1, 2)(c, args)
		},
		RunE: a.query(&at, func(ctx context.Context, s *session, args []string) error {
			args = append(args, "", "")
			f.move = args[1]
			if err := f.complete(ctx, s, args[0]); err != nil {
				return err
			}
			if err := s.resolve(ctx, errs.NounProcedure, engine.Scope{}, &procedure); err != nil {
				return err
			}
			doc, err := s.Options(ctx, f.ref, engine.Opening{Command: f.Command, Procedure: procedure, Received: received})
			if err != nil {
				return s.printRefusal(err)
			}
			return s.printAsOf(doc, doc.AsOf)
		}),
	}
	f.addActor(a, c)
	f.addReason(a, c)
	f.addForAnyEvent(a, c)
	a.Flags(c).Add(&procedure, "--open PROCEDURE", "Show what is needed to open a case of this procedure")
	addReceivedFlag(a, c, &received)
	addAsOfFlag(a.Flags(c), &at)
	return c
}
