package main

import (
	"context"
	"slices"

	"github.com/spf13/cobra"

	"github.com/motcua/motcua/adapters/httppost"
	"github.com/motcua/motcua/cmd/internal/cli"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/webhook"
)

func webhookCmd(a *app) *cobra.Command {
	return cli.Group("webhook", a.Say("Manage webhooks, which notify other programs when a case changes"),
		webhookAddCmd(a), webhookChangeCmd(a), webhookListCmd(a), webhookRemoveCmd(a), webhookRetryCmd(a))
}

func webhookAddCmd(a *app) *cobra.Command {
	var district string
	var procedures []string
	c := &cobra.Command{
		Use:   "add URL",
		Short: a.Say("Add a webhook and print its secret once"),
		Long: a.Say(`Add a webhook. The server then posts each new journal entry of the district to URL, signed according to
Standard Webhooks. You do not need to restart the server.

Events contain the ids of officers, but no personal values and no confidential cases. To post to an
internal address, start the server with --allow-webhook.`),
		Example: "  motcua webhook add https://portal.example/motcua\n  motcua webhook add https://portal.example/motcua --procedure certified-copy",
		Args:    cobra.ExactArgs(1),
		RunE: a.withStore(cli.Existing, func(ctx context.Context, s *session, args []string) error {
			if err := s.within(ctx, &district); err != nil {
				return err
			}
			doc, err := webhook.For(s.Client).Add(ctx, webhook.Endpoint{URL: args[0], Procedures: procedures})
			if err != nil {
				return err
			}
			s.advise("Webhook %s is added. Give this secret to the receiver; it is never shown again.", doc.ID)
			if httppost.NewSender(nil).Check(args[0]) != nil {
				adviseAllowing(s)
			}
			return a.Print(doc)
		}),
	}
	f := a.Flags(c)
	addDistrictFlag(f, &district)
	f.Add(&procedures, "--procedure NAME,...", "Post only the cases of these procedures")
	return c
}

func adviseAllowing(s *session) {
	s.advise("An internal or http:// address must be allowed. If the server does not run with --allow-webhook and that IP address yet, add them and restart it.")
}

func webhookListCmd(a *app) *cobra.Command {
	var district string
	c := &cobra.Command{
		Use:   "list",
		Short: a.Say("List the webhooks and their failures"),
		Args:  cobra.NoArgs,
		RunE: a.withStore(cli.ReadOnly, func(ctx context.Context, s *session, _ []string) error {
			if err := s.within(ctx, &district); err != nil {
				return err
			}
			doc, err := webhook.For(s.Client).List(ctx)
			if slices.ContainsFunc(doc.Webhooks, func(w webhook.Webhook) bool {
				return w.Failure != nil && w.Failure.Error == i18n.ErrorText(httppost.ErrInternal).In(a.Lang)
			}) {
				defer adviseAllowing(s)
			}
			return a.PrintResult(doc, err)
		}),
	}
	a.Flags(c).Add(&district, "--district DISTRICT", "Filter by district")
	return c
}

func webhookChangeCmd(a *app) *cobra.Command {
	var change webhook.Change
	c := oneWebhookCmd(a, &cobra.Command{
		Use:   "change ID",
		Short: a.Say("Change a webhook's URL or secret without losing events"),
		Long: a.Say(`Change a webhook's URL or secret. The webhook keeps its position, and undelivered events are posted at once.
A new secret is printed only once.

Changing a webhook, even without flags, makes you its author and ends any suspension.`),
		Example: "  motcua webhook change 0123456789ab --url https://new.portal.example/motcua\n  motcua webhook change 0123456789ab --new-secret",
	}, func(ctx context.Context, s *session, id string) error {
		doc, err := webhook.For(s.Client).Change(ctx, id, change)
		if err != nil {
			return err
		}
		if change.URL != "" && httppost.NewSender(nil).Check(change.URL) != nil {
			adviseAllowing(s)
		}
		if !change.NewSecret {
			defer s.advise("The secret is unchanged. If somebody who has left knows it, run motcua webhook change %s --new-secret.", id)
			return a.PrintEither(doc, a.Say("Webhook %s is changed.\n", id))
		}
		s.advise("Webhook %s is changed. Give this secret to the receiver, and then run motcua webhook retry %[1]s. The secret is never shown again.", id)
		return a.Print(doc)
	})
	f := a.Flags(c)
	f.Add(&change.URL, "--url URL", "Post to this address from now on")
	f.Add(&change.NewSecret, "--new-secret", "Replace the secret")
	return c
}

func webhookRemoveCmd(a *app) *cobra.Command {
	return oneWebhookCmd(a, &cobra.Command{
		Use:   "remove ID",
		Short: a.Say("Remove a webhook and discard its undelivered events"),
	}, func(ctx context.Context, s *session, id string) error {
		dropped, err := webhook.For(s.Client).Remove(ctx, id)
		if err != nil {
			return err
		}
		doc, err := webhook.For(s.Client).List(ctx)
		if doc.Dropped = &dropped; err != nil {
			return err
		}
		return a.PrintEither(doc, a.Say("Webhook %s is removed. Undelivered events that are dropped: %d.\n", id, dropped))
	})
}

func webhookRetryCmd(a *app) *cobra.Command {
	return oneWebhookCmd(a, &cobra.Command{
		Use:   "retry ID",
		Short: a.Say("Retry a webhook's undelivered events now"),
		Long: a.Say(`Retry a webhook's undelivered events now, including those that the receiver rejected permanently.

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
		return a.PrintEither(doc, a.Say("A running server now posts the parked cases of %s again.\n", id))
	})
}

// oneWebhookCmd completes a command whose argument is the id of a webhook.
func oneWebhookCmd(a *app, c *cobra.Command, run func(ctx context.Context, s *session, id string) error) *cobra.Command {
	var district string
	c.Args = cobra.ExactArgs(1)
	c.RunE = a.withStore(cli.Existing, func(ctx context.Context, s *session, ids []string) error {
		if err := s.within(ctx, &district); err != nil {
			return err
		}
		return run(ctx, s, ids[0])
	})
	a.Flags(c).Add(&district, "--district DISTRICT", "Look for the webhook only in this district")
	return c
}
