package main

import (
	"context"
	"fmt"
	"slices"

	"github.com/spf13/cobra"

	"github.com/motcua/motcua/adapters/httppost"
	"github.com/motcua/motcua/cmd/internal/cli"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/engine/webhook"
)

func webhookCmd(a *app) *cobra.Command {
	return cli.Group("webhook", a.Say("Báo cho chương trình khác mỗi khi hồ sơ thay đổi", "Manage webhooks, which notify other programs when a case changes"),
		webhookAddCmd(a), webhookChangeCmd(a), webhookListCmd(a), webhookRemoveCmd(a), webhookRetryCmd(a))
}

func webhookAddCmd(a *app) *cobra.Command {
	var district string
	var procedures []string
	c := &cobra.Command{
		Use:   "add URL",
		Short: a.Say("Thêm webhook; khóa ký chỉ hiện một lần", "Add a webhook and print its secret once"),
		Long: a.Say(`Từ nay máy chủ (serve) gửi từng mục nhật ký của địa phương đến địa chỉ này, có chữ ký theo Standard Webhooks. Không gửi dữ liệu
cá nhân, không gửi hồ sơ bảo mật, nhưng có gửi mã của công chức.
Máy chủ đang chạy không cần khởi động lại. Địa chỉ nội bộ cần serve --allow-webhook.`,
			`Add a webhook. The server then posts each new journal entry of the district to URL, signed according to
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
			s.advise("Đã thêm webhook "+doc.ID+". Đưa khóa ký này cho bên nhận; nó không hiện lại lần nào nữa.",
				"Webhook "+doc.ID+" is added. Give this secret to the receiver; it is never shown again.")
			if httppost.NewSender(nil).Check(args[0]) != nil {
				adviseAllowing(s)
			}
			return a.Print(doc)
		}),
	}
	f := a.Flags(c)
	addDistrictFlag(f, &district)
	f.Add(&procedures, "--procedure NAME,...", "chỉ gửi hồ sơ của các thủ tục này", "Post only the cases of these procedures")
	return c
}

func adviseAllowing(s *session) {
	s.advise("Địa chỉ nội bộ hoặc địa chỉ http:// cần được cho phép. Nếu máy chủ chưa chạy với --allow-webhook và địa chỉ IP ấy, hãy thêm vào rồi khởi động lại.",
		"An internal or http:// address must be allowed. If the server does not run with --allow-webhook and that IP address yet, add them and restart it.")
}

func webhookListCmd(a *app) *cobra.Command {
	var district string
	c := &cobra.Command{
		Use:   "list",
		Short: a.Say("Các webhook, và hồ sơ chưa gửi được", "List the webhooks and their failures"),
		Args:  cobra.NoArgs,
		RunE: a.withStore(cli.ReadOnly, func(ctx context.Context, s *session, _ []string) error {
			if err := s.within(ctx, &district); err != nil {
				return err
			}
			doc, err := webhook.For(s.Client).List(ctx)
			if slices.ContainsFunc(doc.Webhooks, func(w view.Webhook) bool {
				return w.Failure != nil && w.Failure.Error == i18n.ErrorText(httppost.ErrInternal).In(a.Lang)
			}) {
				defer adviseAllowing(s)
			}
			return a.PrintResult(doc, err)
		}),
	}
	a.Flags(c).Add(&district, "--district DISTRICT", "chỉ địa phương này", "Filter by district")
	return c
}

func webhookChangeCmd(a *app) *cobra.Command {
	var change webhook.Change
	c := oneWebhookCmd(a, &cobra.Command{
		Use:   "change ID",
		Short: a.Say("Đổi địa chỉ hoặc khóa ký của webhook, không mất sự kiện nào", "Change a webhook's URL or secret without losing events"),
		Long: a.Say(`Webhook giữ nguyên vị trí, và những gì bên nhận chưa nhận được gửi lại ngay. Khóa ký mới chỉ hiện một lần.
Người sửa trở thành người đứng tên webhook, kể cả khi không đổi gì; nhờ đó webhook đang tạm ngừng chạy lại.`,
			`Change a webhook's URL or secret. The webhook keeps its position, and undelivered events are posted at once.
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
			defer s.advise("Khóa ký vẫn như cũ. Nếu người đã thôi việc biết khóa này, hãy chạy motcua webhook change "+id+" --new-secret.",
				"The secret is unchanged. If somebody who has left knows it, run motcua webhook change "+id+" --new-secret.")
			return a.PrintEither(doc, fmt.Sprintf(a.Say("Đã sửa webhook %s.\n", "Webhook %s is changed.\n"), id))
		}
		s.advise("Đã sửa webhook "+id+". Đưa khóa ký này cho bên nhận, rồi chạy motcua webhook retry "+id+". Khóa không hiện lại lần nào nữa.",
			"Webhook "+id+" is changed. Give this secret to the receiver, and then run motcua webhook retry "+id+". The secret is never shown again.")
		return a.Print(doc)
	})
	f := a.Flags(c)
	f.Add(&change.URL, "--url URL", "địa chỉ mới", "Post to this address from now on")
	f.Add(&change.NewSecret, "--new-secret", "cấp khóa ký mới", "Replace the secret")
	return c
}

func webhookRemoveCmd(a *app) *cobra.Command {
	return oneWebhookCmd(a, &cobra.Command{
		Use:   "remove ID",
		Short: a.Say("Xóa ngay một webhook, bỏ cả những gì chưa gửi được", "Remove a webhook and discard its undelivered events"),
	}, func(ctx context.Context, s *session, id string) error {
		dropped, err := webhook.For(s.Client).Remove(ctx, id)
		if err != nil {
			return err
		}
		doc, err := webhook.For(s.Client).List(ctx)
		if doc.Dropped = &dropped; err != nil {
			return err
		}
		return a.PrintEither(doc, fmt.Sprintf(a.Say("Đã xóa webhook %s. Số sự kiện chưa gửi được và bị bỏ: %d.\n", "Webhook %s is removed. Undelivered events that are dropped: %d.\n"), id, dropped))
	})
}

func webhookRetryCmd(a *app) *cobra.Command {
	return oneWebhookCmd(a, &cobra.Command{
		Use:   "retry ID",
		Short: a.Say("Gửi lại ngay những gì bên nhận chưa nhận", "Retry a webhook's undelivered events now"),
		Long: a.Say(`Khi bên nhận gặp lỗi, máy chủ tự gửi lại, thưa dần, và không bao giờ bỏ. Lệnh này bảo máy chủ đừng chờ nữa.
Nó cũng gửi lại những sự kiện mà bên nhận đã từ chối hẳn.`,
			`Retry a webhook's undelivered events now, including those that the receiver rejected permanently.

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
		return a.PrintEither(doc, fmt.Sprintf(a.Say("Máy chủ đang chạy sẽ gửi lại ngay các hồ sơ đang chờ của %s.\n", "A running server now posts the parked cases of %s again.\n"), id))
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
	a.Flags(c).Add(&district, "--district DISTRICT", "chỉ tìm trong địa phương này", "Look for the webhook only in this district")
	return c
}
