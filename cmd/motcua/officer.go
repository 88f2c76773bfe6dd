package main

import (
	"context"
	"net/url"

	"github.com/spf13/cobra"

	"github.com/motcua/motcua/cmd/internal/cli"
	"github.com/motcua/motcua/engine/access"
)

func officerCmd(a *app) *cobra.Command {
	return cli.Group("officer", a.Say("Mời công chức đặt mật khẩu, chọn thông báo họ nhận", "Invite officers and choose their notifications"),
		officerInviteCmd(a), officerNotificationsCmd(a))
}

func officerInviteCmd(a *app) *cobra.Command {
	var officer officerFlags
	server := "http://127.0.0.1:8080"
	c := &cobra.Command{
		Use:   "invite",
		Short: a.Say("Liên kết để một công chức tự đặt mật khẩu", "Create a link for an officer to set their password"),
		Long: a.Say(`In ra địa chỉ để công chức tự đặt mật khẩu, dùng một lần, trong ba ngày. Không ai khác biết mật khẩu ấy. Người quên mật khẩu hay mất điện thoại cũng dùng cách này.
Người đứng đầu đơn vị, người kiểm tra và quản trị viên còn cần ứng dụng xác thực trên điện thoại.`,
			`Print a link with which an officer sets their own password. The link works once and expires after three
days. Create a new link if the officer forgets the password or loses their phone.

Heads of units, auditors and administrators also need an authenticator app on their phone.`),
		Example: "  motcua officer invite --as an --server https://motcua.phuong.example",
		Args:    cobra.NoArgs,
		RunE: a.withAccess(cli.Existing, func(ctx context.Context, s *session, auth *access.Client, _ []string) error {
			if address, err := url.Parse(server); err != nil || address.Host == "" {
				return cli.BadInput("--server phải như https://motcua.phuong.example", "--server must be a URL like https://motcua.ward.example")
			}
			if err := officer.resolve(ctx, s); err != nil {
				return err
			}
			return a.PrintResult(auth.Invite(ctx, officer.district, officer.as, server))
		}),
	}
	officer.add(a, c)
	a.Flags(c).Add(&server, "--server URL", "địa chỉ máy chủ mà người ấy gõ", "Use this server address in the link")
	return c
}
