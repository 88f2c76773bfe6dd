package main

import (
	"context"

	"github.com/spf13/cobra"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/view"
)

func caseOptionsCmd(app *app) *cobra.Command {
	var at, procedure, received string
	flags := newCommandFlags("")
	flags.isDraft = true // the command is never sent, so the files of --doc are not stored

	cmd := &cobra.Command{
		Use:   "options CASE [EVENT] | options --open PROCEDURE",
		Short: app.Tr("Show a case's possible transitions, what each needs, and why the others would be refused"),
		Example: `  motcua case options 0001 --as minh
  motcua case options --open birth-registration --as diep`,
		Args: func(cmd *cobra.Command, args []string) error {
			if procedure != "" { // --open asks about a case that does not exist yet
				return cobra.ExactArgs(0)(cmd, args)
			}
			return cobra.RangeArgs(1, 2)(cmd, args)
		},
		RunE: app.query(&at, func(ctx context.Context, s *session, args []string) (err error) {
			args = append(args, "", "") // CASE and EVENT may be absent
			flags.transition = args[1]
			if err := flags.complete(ctx, s, args[0]); err != nil {
				return err
			}
			if err := s.checkPast(ctx); err != nil {
				return err
			}
			if err := s.resolve(ctx, errs.NounProcedure, engine.Scope{}, &procedure); err != nil {
				return err
			}

			var doc view.Options
			if flags.ref == "" {
				opening := engine.Opening{Command: flags.Command, Procedure: procedure, Received: received}
				doc, err = s.OpeningOptions(ctx, opening)
			} else {
				doc, err = s.Options(ctx, flags.ref, flags.Command)
			}
			if err != nil {
				return s.printRefusal(err) // Options returns a refusal for an unknown event
			}
			if flags.ref != "" && flags.Actor != engine.ActorApplicant && !app.JSON {
				if err := s.printObjections(ctx, flags.ref); err != nil {
					return err
				}
			}
			return s.printAsOf(doc, doc.AsOf)
		}),
	}

	flags.addActor(app, cmd)
	flags.addReason(app, cmd)
	flags.addForAnyEvent(app, cmd)
	app.Flags(cmd).Add(&procedure, "--open PROCEDURE", "Show what is needed to open a case of this procedure")
	addReceivedFlag(app, cmd, &received)
	addAsOfFlag(app.Flags(cmd), &at)
	return cmd
}
