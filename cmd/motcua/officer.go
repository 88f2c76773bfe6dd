package main

import (
	"context"

	"github.com/spf13/cobra"

	"github.com/motcua/motcua/cmd/internal/cli"
	"github.com/motcua/motcua/engine/signin"
)

func officerCmd(app *app) *cobra.Command {
	return cli.Group("officer", app.Tr("Invite officers and choose their notifications"),
		officerInviteCmd(app), officerNotificationsCmd(app))
}

func officerInviteCmd(app *app) *cobra.Command {
	var officer officerFlags
	var isReset bool
	server := "http://127.0.0.1:8080"
	cmd := &cobra.Command{
		Use:   "invite",
		Short: app.Tr("Create a link for an officer to set their password"),
		Long: app.Tr(`Print a link with which an officer sets their own password. The link works once and expires after seven
days. If the officer has forgotten the password, create a new link, which lasts three days and signs them out.
The old password works until the link is used. If the officer has lost their phone, add --reset.

Heads of units, auditors and administrators also need an authenticator app on their phone.`),
		Example: "  motcua officer invite --as an --server https://motcua.phuong.example",
		Args:    cobra.NoArgs,
		RunE: app.withAccess(cli.Existing, func(ctx context.Context, s *session, access *signin.Client, _ []string) error {
			if parseServerURL(server) == nil {
				return cli.BadInput("--server must be a URL like https://motcua.ward.example")
			}
			if err := officer.resolve(ctx, s); err != nil {
				return err
			}

			issue := access.Invite
			if isReset {
				issue = access.Reset
			}
			return app.PrintResult(issue(ctx, officer.district, officer.as, server))
		}),
	}

	officer.add(app, cmd)
	app.Flags(cmd).Add(&server, "--server URL", "Use this server address in the link")
	app.Flags(cmd).Add(&isReset, "--reset", "End the officer's sessions, password, authenticator and tokens at once")
	return cmd
}
