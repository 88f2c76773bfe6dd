package main

import (
	"context"
	"strings"

	"github.com/spf13/cobra"

	"github.com/motcua/motcua/cmd/internal/cli"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/view"
)

func caseMigrateCmd(app *app) *cobra.Command {
	var migration engine.Migration
	var from, to, district, receivedFrom, at string
	var apply bool
	// Without --apply, open the database read-only, so that the command cannot change anything.
	open := func(ctx context.Context) (*session, error) {
		if apply {
			return app.openForUpdate(ctx, cli.Existing)
		}
		return app.open(ctx, app.DB, cli.ReadOnly)
	}

	cmd := &cobra.Command{
		Use:   "migrate PROCEDURE --from VERSION --to VERSION",
		Short: app.Tr("Migrate open cases from a faulty version of a procedure"),
		Long: app.Tr("Migrate open cases from a faulty version of a procedure to the version in force in their district.\n" +
			"Without --apply, the command only lists the cases.\n\nEach case keeps its step and its assignee. " +
			"Running time limits are recalculated from their start, but an\noverdue case stays overdue. A case " +
			"that does not fit the new version is listed with the reason, and\nkeeps its version. It is safe to " +
			"run the command again, including after an interruption."),
		Example: "  motcua case migrate tree-felling --from 1 --to 2 --apply --reason " + app.Tr("\"the limit was mistyped\""),
		Args:    cobra.ExactArgs(1),
		RunE: withSession(open, func(ctx context.Context, s *session, args []string) (err error) {
			if apply && migration.Reason == "" {
				return cli.MissingFlag("--reason")
			}
			if migration.From, err = parseVersion(from); err != nil {
				return err
			}
			if migration.To, err = parseVersion(to); err != nil {
				return err
			}
			if migration.Procedure, err = s.Resolve(ctx, errs.NounProcedure, engine.Scope{}, args[0]); err != nil {
				return err
			}
			if err := s.within(ctx, &district); err != nil {
				return err
			}
			if migration.ReceivedFrom, err = parseOptionalDate(receivedFrom, s.zoneOf(ctx, nil)); err != nil {
				return err
			}
			migration.DryRun = !apply
			return s.migrateCases(ctx, migration, at)
		}),
	}

	flags := app.Flags(cmd)
	flags.Require(&from, "--from VERSION", "Migrate the open cases of this version")
	flags.Require(&to, "--to VERSION", "Migrate the cases to this version, which must be in force")
	flags.Add(&migration.Reason, "--reason TEXT", "Record this reason in each case; required with --apply")
	flags.Add(&receivedFrom, "--received-from DATE", "Migrate only the cases that were received on this date or later")
	flags.Add(&migration.WaivedConditions, "--waive-condition STEP,...", "Migrate cases although the new version changes a condition in this step of the old version; the audit lists each such case")
	flags.Add(&migration.States, "--state OLD=NEW", "Move cases in the old version's state OLD to the new version's state NEW. If NEW is empty, cases that have not yet reached the step OLD no longer need that step")
	flags.Add(&apply, "--apply", "Record the migration; without this flag, nothing changes")
	flags.Add(&district, "--district DISTRICT", "Migrate only in this district (default: all)")
	flags.Add(&migration.By, "--as OFFICER", "Record the migration in this administrator's name (default: the operator). If the database has several districts, write DISTRICT:ID, such as tinh:lan")
	flags.Add(&at, "--at TIME", "With --apply, migrate at this time (virtual clock only)")
	return cmd
}

// migrateCases moves open cases to another version of their procedure, and prints the result. timeText is the value
// of --at.
//
// A case that does not fit the new version is listed with the reason, but does not fail the command. An unreadable
// district does fail the command, because its cases were not examined and the user must try again.
func (s *session) migrateCases(ctx context.Context, migration engine.Migration, timeText string) error {
	// --at advances the virtual clock, which is a write, but without --apply the database is read-only.
	if timeText != "" && migration.DryRun {
		return cli.BadInput("--at needs --apply")
	}

	if err := s.advanceTo(ctx, timeText); err != nil {
		return err
	}

	bar := s.app.Progress(-1, s.app.Tr("migrating cases"))
	migration.Progress = bar.Set
	doc, err := s.Migrate(ctx, migration)
	bar.Done()
	if err := s.app.PrintResult(doc, err); err != nil {
		return err
	}

	s.adviseOnMigration(&doc, migration.Reason != "")
	if len(doc.Missing) > 0 {
		return cli.ErrRejected
	}
	return nil
}

// adviseOnMigration names the flags that the user must add to `motcua case migrate` to migrate the cases in doc.
func (s *session) adviseOnMigration(doc *view.Migration, hasReason bool) {
	var steps []string
	for _, step := range doc.ChangedConditions {
		steps = append(steps, step.State)
	}
	if len(steps) > 0 {
		s.advise("If the old condition was a mistake, run the command again with --waive-condition %s.", strings.Join(steps, ","))
	}

	switch {
	case !doc.DryRun || doc.Migrated == 0: // in a dry run, Migrated counts the cases that would be migrated
	case hasReason:
		s.advise("To migrate these cases, run the command again with --apply.")
	default:
		s.advise("To migrate these cases, run the command again with --apply --reason TEXT.")
	}
}
