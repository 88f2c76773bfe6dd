package main

import (
	"context"
	"slices"

	"github.com/spf13/cobra"

	"github.com/motcua/motcua/adapters/httppost"
	"github.com/motcua/motcua/cmd/internal/cli"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/notification/webhook"
)

func webhookCmd(app *app) *cobra.Command {
	return cli.Group("webhook", app.Tr("Manage webhooks, which notify other programs when a case changes"),
		webhookAddCmd(app), webhookChangeCmd(app), webhookListCmd(app), webhookRemoveCmd(app), webhookRetryCmd(app))
}

func webhookAddCmd(app *app) *cobra.Command {
	var district string
	var procedures []string
	cmd := &cobra.Command{
		Use:   "add URL",
		Short: app.Tr("Add a webhook and print its secret once"),
		Long: app.Tr(`Add a webhook. The server then posts each new journal entry of the district to URL, signed according to
Standard Webhooks. You do not need to restart the server.

Events contain the ids of officers, but no personal values and no confidential cases. To post to an
internal address, start the server with --allow-webhook.`),
		Example: "  motcua webhook add https://portal.example/motcua\n  motcua webhook add https://portal.example/motcua --procedure certified-copy",
		Args:    cobra.ExactArgs(1),
		RunE: app.withStore(cli.Existing, func(ctx context.Context, s *session, args []string) error {
			if err := s.within(ctx, &district); err != nil {
				return err
			}
			doc, err := webhook.For(s.Client).Add(ctx, webhook.Endpoint{URL: args[0], Procedures: procedures})
			if err != nil {
				return err
			}

			s.advise("Webhook %s is added. Give this secret to the receiver; it is never shown again.", doc.ID)
			// This command cannot see the server's flags. Remind the user of --allow-webhook if a server without that
			// flag would refuse the URL.
			if httppost.NewSender(nil).Check(args[0]) != nil {
				adviseAllowing(s)
			}
			return app.Print(doc)
		}),
	}

	flags := app.Flags(cmd)
	addDistrictFlag(flags, &district)
	flags.Add(&procedures, "--procedure NAME,...", "Post only the cases of these procedures")
	return cmd
}

func adviseAllowing(s *session) {
	s.advise("The server posts to an internal or http:// address only if --allow-webhook lists its IP address. If the address is not listed yet, add it and restart the server.")
}

func webhookListCmd(app *app) *cobra.Command {
	var district string
	cmd := &cobra.Command{
		Use:   "list",
		Short: app.Tr("List the webhooks and their failures"),
		Args:  cobra.NoArgs,
		RunE: app.withStore(cli.ReadOnly, func(ctx context.Context, s *session, _ []string) error {
			if err := s.within(ctx, &district); err != nil {
				return err
			}

			doc, err := webhook.For(s.Client).List(ctx)
			// Detect webhooks that failed because --allow-webhook does not cover their internal address. Compare the
			// wording, because List returns each failure as translated text and not as an error value.
			failedAsInternal := func(hook webhook.Webhook) bool {
				return hook.Failure != nil && hook.Failure.Error == i18n.ErrorText(httppost.ErrInternal).In(app.Lang)
			}
			// Give the advice even if List failed, because doc still holds the webhooks that were read before the
			// error.
			if slices.ContainsFunc(doc.Webhooks, failedAsInternal) {
				defer adviseAllowing(s)
			}
			return app.PrintResult(doc, err)
		}),
	}

	app.Flags(cmd).Add(&district, "--district DISTRICT", "Filter by district")
	return cmd
}

func webhookChangeCmd(app *app) *cobra.Command {
	var change webhook.Change
	cmd := oneWebhookCmd(app, &cobra.Command{
		Use:   "change ID",
		Short: app.Tr("Change a webhook's URL or secret without losing events"),
		Long: app.Tr("Change a webhook's URL or secret. The webhook keeps its position in the district log, and " +
			"undelivered events\nare posted at once. A new secret is printed only once. The old one also signs for 24 hours.\n\nChanging a webhook, even " +
			"without flags, makes you its author and resumes the webhook if it was suspended."),
		Example: "  motcua webhook change 0123456789ab --url https://new.portal.example/motcua\n  motcua webhook change 0123456789ab --new-secret",
	}, func(ctx context.Context, s *session, id string) error {
		doc, err := webhook.For(s.Client).Change(ctx, id, change)
		if err != nil {
			return err
		}

		// This command cannot see the server's flags. Remind the user of --allow-webhook if a server without that flag
		// would refuse the new URL.
		if change.URL != "" && httppost.NewSender(nil).Check(change.URL) != nil {
			adviseAllowing(s)
		}

		// There is no new secret to print, so just confirm the change. The user may be taking the webhook over from
		// somebody who has left, so point out that this person may still know the secret.
		if !change.NewSecret {
			defer s.advise("The secret is unchanged. If a former member of staff knows the secret, run motcua webhook change %s --new-secret.", id)
			return app.PrintEither(doc, app.Tr("Webhook %s is changed.\n", id))
		}
		// Change retries undelivered events at once, but the receiver rejects their signatures until it has the new
		// secret. Tell the user to retry after handing the secret over.
		s.advise("Webhook %s is changed. Give this secret to the receiver, and then run motcua webhook retry %[1]s. The secret is never shown again.", id)
		return app.Print(doc)
	})

	flags := app.Flags(cmd)
	flags.Add(&change.URL, "--url URL", "Post to this address from now on")
	flags.Add(&change.NewSecret, "--new-secret", "Replace the secret")
	return cmd
}

func webhookRemoveCmd(app *app) *cobra.Command {
	return oneWebhookCmd(app, &cobra.Command{
		Use:   "remove ID",
		Short: app.Tr("Remove a webhook and discard its undelivered events"),
	}, func(ctx context.Context, s *session, id string) error {
		dropped, err := webhook.For(s.Client).Remove(ctx, id)
		if err != nil {
			return err
		}

		doc, err := webhook.For(s.Client).List(ctx)
		if err != nil {
			return err
		}
		doc.Dropped = &dropped
		return app.PrintEither(doc, app.Tr("Webhook %s is removed. Undelivered events discarded: %d.\n", id, dropped))
	})
}

func webhookRetryCmd(app *app) *cobra.Command {
	return oneWebhookCmd(app, &cobra.Command{
		Use:   "retry ID",
		Short: app.Tr("Retry a webhook's undelivered events now"),
		Long: app.Tr(`Retry a webhook's undelivered events now, including those that the receiver rejected permanently.

The server retries other failed deliveries by itself, with increasing delays and no limit on attempts.
Use this command to skip the delay after you have fixed the receiver.`),
	}, func(ctx context.Context, s *session, id string) error {
		if err := webhook.For(s.Client).Retry(ctx, id); err != nil {
			return err
		}
		doc, err := webhook.For(s.Client).List(ctx)
		if err != nil {
			return err
		}
		return app.PrintEither(doc, app.Tr("A running server will now retry the undelivered events of webhook %s.\n", id))
	})
}

// oneWebhookCmd sets up cmd as a command that takes one webhook ID as its argument, and returns cmd. It adds an
// optional --district flag. When the command is executed, it opens the database and calls run with the ID.
func oneWebhookCmd(
	app *app, cmd *cobra.Command, run func(ctx context.Context, s *session, id string) error,
) *cobra.Command {
	var district string
	cmd.Args = cobra.ExactArgs(1)
	cmd.RunE = app.withStore(cli.Existing, func(ctx context.Context, s *session, ids []string) error {
		if err := s.within(ctx, &district); err != nil {
			return err
		}
		return run(ctx, s, ids[0])
	})

	app.Flags(cmd).Add(&district, "--district DISTRICT", "Look for the webhook only in this district")
	return cmd
}
