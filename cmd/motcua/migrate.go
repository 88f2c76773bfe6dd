package main

import (
	"context"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/motcua/motcua/adapters/postgres"
	"github.com/motcua/motcua/adapters/render"
	"github.com/motcua/motcua/cmd/internal/cli"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/store"
)

func migrateCmd(app *app) *cobra.Command {
	var virtual bool
	cmd := &cobra.Command{
		Use:   "migrate",
		Short: app.Tr("Create or upgrade a database"),
		Long: app.Tr(`Create a database, or upgrade its schema to this version of motcua.

On PostgreSQL, use the URL of the database's owner. The tables are created in the schema motcua. Other
commands then work as the role motcua_app, which can only read tables and call functions. If the owner
cannot create roles, an administrator must first run "create role motcua_app nologin" and grant that
role to the owner.

If the database has the Citus extension, the tables and their data are distributed over the workers by
district. Stop the servers before you do this for the first time.

If the URL contains a password, put it in MOTCUA_DB. Other users of the machine can see a command line.`),
		Example: "  motcua migrate --db motcua.db\n  motcua migrate --db postgres://motcua@localhost/motcua",
		Args:    cobra.NoArgs,
		RunE:    func(cmd *cobra.Command, _ []string) error { return app.migrate(cmd.Context(), virtual) },
	}

	app.Flags(cmd).Add(&virtual, "--virtual-clock", "Create the database with a virtual clock, which advances only when a command gives --at")
	return cmd
}

// migrate creates the database named by --db, or upgrades its schema, and prints a summary. If virtual is true, a newly
// created database gets a virtual clock, which moves only when a command advances it.
func (a *app) migrate(ctx context.Context, virtual bool) error {
	created := a.IsStoreMissing(ctx) // check first, because opening creates the database
	st, err := a.OpenStore(ctx, a.DB, cli.Migrate, virtual)
	if err != nil {
		return err
	}
	defer st.Close()

	now, isVirtual, err := st.Now(ctx)
	if err != nil {
		return cli.Failed(err, "cannot read the database's clock")
	}
	doc := render.Database{Created: created, DB: cli.Redact(a.DB), VirtualClock: isVirtual}
	if upgradable, ok := st.(interface{ WasUpgraded() bool }); ok {
		doc.Upgraded = upgradable.WasUpgraded()
	}
	if doc.Upgraded && !cli.IsPostgres(a.DB) { // on PostgreSQL, the servers of earlier releases have done this
		a.markUpgradedAttachments(ctx, st)
	}
	// Show the time of a virtual clock, because it stands still until it is advanced.
	if isVirtual {
		doc.Now = &now
	}

	if server, ok := st.(*postgres.Store); ok {
		warnings, err := server.Warnings(ctx)
		if err != nil {
			return cli.Failed(err, "cannot read the PostgreSQL server's settings")
		}

		// Start with an empty list, so that JSON distinguishes a PostgreSQL server without warnings from SQLite, which
		// has no list.
		doc.Warnings = []render.ServerSetting{}
		for _, setting := range warnings {
			doc.Warnings = append(doc.Warnings, render.ServerSetting{
				Setting: setting.Name,
				Value:   setting.Value,
				Wanted:  setting.Wanted,
				Reason:  setting.Why.In(a.Lang),
				Message: setting.Text(),
				IsAlarm: setting.Alarm,
			})
		}
	}
	return a.Print(doc)
}

// markUpgradedAttachments ties a database that was just upgraded to its folder or bucket, if that holds the database's
// attachments. Otherwise it prints a warning. It marks nothing for a database without attachments, because the server
// may be given another --attachments than this command.
func (a *app) markUpgradedAttachments(ctx context.Context, st store.Store) {
	mark := func() error {
		attachments, err := a.Attachments(a.DB)
		if err != nil {
			return err
		}
		eng, err := a.newEngine(ctx, st, attachments, a.Lang)
		if err != nil {
			return err
		}
		if has, err := admin.HasAttachments(ctx, eng); !has {
			return err
		}
		return admin.MarkAttachments(ctx, eng, false)
	}
	if err := mark(); err != nil {
		fmt.Fprintln(a.Err, a.Tr("Warning: the database's attachments were not found. Files cannot be uploaded or erased until you name their folder or bucket with --attachments."))
	}
}
